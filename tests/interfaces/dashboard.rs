//! The dashboard over a real socket, and in a real browser if one is installed.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::OnceLock;
use std::time::Duration;

use crate::interfaces::browser::Browser;
use crate::support::{directory, failing, vopr};

/// A dashboard process that ends with the test.
pub struct Dashboard {
    child: Child,
    address: SocketAddr,
}

impl Dashboard {
    pub fn of(data: &Path) -> Dashboard {
        Dashboard::by(Path::new(env!("CARGO_BIN_EXE_vopr")), data)
    }

    /// Starts the dashboard of another program.
    pub fn by(program: &Path, data: &Path) -> Dashboard {
        Dashboard::with(program, data, &[])
    }

    /// The same with more arguments.
    pub fn with(program: &Path, data: &Path, arguments: &[&str]) -> Dashboard {
        let mut child = Command::new(program)
            .args(["dashboard", "--port", "0", "--data-dir"])
            .arg(data)
            .args(arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("it starts");
        let mut line = String::new();
        BufReader::new(child.stdout.take().expect("a pipe")).read_line(&mut line).expect("its address");
        let address = line.trim().strip_prefix("http://").and_then(|it| it.strip_suffix('/')).expect("an address");
        Dashboard { address: address.parse().expect("an address"), child }
    }

    /// Sends a raw request and returns the raw response.
    fn send(&self, request: &str) -> String {
        let mut stream = TcpStream::connect(self.address).expect("it listens");
        stream.set_read_timeout(Some(Duration::from_mins(1))).expect("a timeout");
        stream.write_all(request.as_bytes()).expect("it takes the request");
        let mut answer = Vec::new();
        // If the request is rejected early, the connection may be reset.
        let _ = stream.read_to_end(&mut answer);
        String::from_utf8_lossy(&answer).into_owned()
    }

    fn get(&self, path: &str) -> String {
        let host = self.address;
        self.send(&format!("GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n"))
    }

    /// The response of a page that must exist.
    pub fn page(&self, path: &str) -> String {
        let page = self.get(path);
        assert!(page.starts_with("HTTP/1.1 200 "), "{path}: {page}");
        page
    }

    /// The words of a page, with a space in the place of each run of tags.
    pub fn text(&self, path: &str) -> String {
        let page = self.page(path);
        let parts = page.split('<').skip(1).filter_map(|part| Some(part.split_once('>')?.1));
        parts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
    }

    /// Sends a form as the dashboard's own page does.
    pub fn submit(&self, path: &str, form: &str) -> String {
        let (host, length) = (self.address, form.len());
        let head = format!("POST {path} HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}\r\nConnection: close");
        self.send(&format!("{head}\r\nContent-Length: {length}\r\n\r\n{form}"))
    }

    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }
}

impl Drop for Dashboard {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A data directory with a failure, its minimized version, a log, and malicious files.
pub fn data_directory() -> tempfile::TempDir {
    static SMALL: OnceLock<Vec<u8>> = OnceLock::new();
    let here = directory();
    let original = &failing().files[0];
    let failure = here.path().join("failure-1.kmb");
    fs::copy(original, &failure).expect("copied");
    let small = SMALL.get_or_init(|| {
        vopr(here.path(), "minimize failure-1.kmb --output failure-1.min.kmb --time 5s --jobs 1").assert().success();
        fs::read(here.path().join("failure-1.min.kmb")).expect("a file")
    });
    fs::write(here.path().join("failure-1.min.kmb"), small).expect("written");
    let bytes = fs::read(original).expect("a file");
    fs::write(here.path().join("<script>alert(1).kmb"), "nonsense").expect("written");
    fs::write(here.path().join("cut.kmb"), &bytes[..bytes.len() / 2]).expect("written");
    fs::write(here.path().join("large.kmb"), vec![0; 2 << 20]).expect("written");
    fs::create_dir(here.path().join("folder.kmb")).expect("created");
    let log = "{\"at\":1795420437,\"kind\":\"started\",\"version\":\"0.1.0\",\"system\":\"vsr\",\
               \"system_version\":\"<b>vsr</b>\",\"bugs\":[],\"targets\":[\"combined\"],\"jobs\":1,\"seed\":\"1\"}\n";
    fs::write(here.path().join("campaign.jsonl"), log.to_string() + &progress(10_000, 500) + &progress(20_000, 700))
        .expect("written");
    here
}

/// A progress record of a campaign's log.
pub fn progress(milliseconds: u64, states: usize) -> String {
    let zeros = ["0"; 7].join(",");
    format!(
        "{{\"at\":1795420447,\"kind\":\"progress\",\"target\":\"combined\",\"milliseconds\":{milliseconds},\"runs\":1234,\
         \"violated\":1,\"states\":{states},\"once\":50,\"twice\":10,\"regions\":[{states},{zeros}],\"corpus\":9,\"checks\":[7]}}\n"
    )
}

/// One address for each kind of page.
fn pages(dashboard: &Dashboard) -> Vec<String> {
    let list = dashboard.page("/failures");
    let (_, rest) = list.split_once("href=\"/failures/").expect("a failure");
    let failure = format!("/failures/{}", &rest[..12]);
    let others = ["/", "/scenarios", "/scenarios/combined", "/failures", "/coverage", "/invariants"];
    others.into_iter().map(str::to_string).chain([failure]).collect()
}

#[test]
fn every_page_has_its_content_and_a_strict_policy() {
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    let failing = failing();
    for path in pages(&dashboard) {
        let page = dashboard.page(&path);
        let (head, body) = page.split_once("\r\n\r\n").expect("a head");
        let head = head.to_lowercase();
        for header in [
            "content-security-policy: default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self' data:; \
             connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
            "x-content-type-options: nosniff",
            "referrer-policy: same-origin",
            "cache-control: no-store",
        ] {
            assert!(head.contains(header), "{path}: {head}");
        }
        assert!(body.contains("<h1") && body.ends_with("</html>"), "{path}");
        assert!(
            !body.contains("style=") && !body.contains("<style") && !body.contains("onclick"),
            "{path} needs no more"
        );
        assert!(!body.contains("<script>") && !body.contains("<b>vsr"), "{path} escapes what files say");
        let says = match &*path {
            "/" => "1,234",
            "/scenarios" | "/scenarios/combined" => "dvc-inflated-commit",
            "/failures" => "&lt;script&gt;alert(1).kmb",
            "/coverage" => "700 after 20 s",
            "/invariants" => "vsr_prefix_property",
            _ => "reproduced: the same violation and the same digest",
        };
        assert!(path == "/scenarios" || body.contains(says), "{path} does not say {says}: {body}");
        assert!(path != "/scenarios" || body.contains("swizzle_clogging"), "{body}");
    }
    let failure = dashboard.page(&pages(&dashboard)[6]);
    assert!(failure.contains(&failing.bug) && failure.contains(&failing.scenario), "{failure}");
    let unreadable = dashboard.page("/failures");
    for file in ["cut.kmb", "large.kmb"] {
        assert!(unreadable.contains(file), "{file} is listed");
    }
    assert!(!unreadable.contains("folder.kmb"));
}

#[test]
fn more_time_is_advised_while_new_states_come() {
    let here = data_directory();
    let page = Dashboard::of(here.path()).page("/coverage");
    assert!(page.contains("Yes. The last 10 s added 200 of 700 states."), "{page}");
    let log = here.path().join("campaign.jsonl");
    fs::write(&log, fs::read_to_string(&log).expect("a log") + &progress(60_000, 702)).expect("written");
    let page = Dashboard::of(here.path()).page("/coverage");
    assert!(page.contains("Probably not. The last 40 s added 2 of 702 states."), "{page}");
}

#[test]
fn a_short_campaign_gives_no_advice() {
    let here = data_directory();
    let log = fs::read_to_string(here.path().join("campaign.jsonl")).expect("a log");
    let (first, _) = log.split_once('\n').expect("its beginning");
    let more = format!("{log}{first}\n{}{}", progress(100, 0), progress(900, 5_704));
    fs::write(here.path().join("campaign.jsonl"), more).expect("written");
    let page = Dashboard::of(here.path()).text("/coverage");
    assert!(page.contains("Too early to say") && !page.contains("Yes."), "{page}");
}

#[test]
fn two_campaigns_are_compared_after_equal_runs() {
    let here = data_directory();
    let log = fs::read_to_string(here.path().join("campaign.jsonl")).expect("a log");
    let (first, _) = log.split_once('\n').expect("its beginning");
    let more = format!("{log}{first}\n{}", progress(20_000, 1_400));
    fs::write(here.path().join("campaign.jsonl"), more).expect("written");
    let dashboard = Dashboard::of(here.path());
    let page = dashboard.page("/coverage");
    assert!(page.contains("after 1,234 runs, the second had reached +180.0 % states"), "{page}");
    for (query, change) in
        [("first=1&second=0", "-64.3 %"), ("first=0&second=0", "+0.0 %"), ("first=99&second=x&%00", "+180.0 %")]
    {
        let page = dashboard.page(&format!("/coverage?{query}"));
        assert!(page.contains(&format!("had reached {change}")), "{query}: {page}");
    }
}

#[test]
fn a_failure_that_cannot_be_run_still_has_a_page() {
    let here = directory();
    let bytes = fs::read(&failing().files[0]).expect("a file");
    let mut kmb = engine::stored::kmb::Failure::decode(&bytes).expect("a failure");
    kmb.case.system = "elsewhere".to_string();
    kmb.expected.as_mut().expect("a violation").seen = "<i>seen</i>\u{1b}[2J".to_string();
    fs::write(here.path().join("it's $(foreign).kmb"), kmb.encode().expect("bytes")).expect("written");
    let dashboard = Dashboard::of(here.path());
    let page = dashboard.page(&format!("/failures/{}", kmb.name()));
    assert!(page.contains("It could not be run again here: unknown system `elsewhere`"), "{page}");
    assert!(page.contains("&lt;i&gt;seen&lt;/i&gt;") && !page.contains('\u{1b}'), "{page}");
    assert!(page.contains(r"it'\''s $(foreign).kmb'"), "the shell takes the name literally: {page}");
}

#[test]
fn missing_pages_are_not_found_and_no_address_becomes_a_path() {
    let here = data_directory();
    fs::write(here.path().join("secret.txt"), "secret").expect("written");
    let dashboard = Dashboard::of(here.path());
    for path in [
        "/nothing",
        "/scenarios/nothing",
        "/failures/nothing",
        "/failures/failure-1.kmb",
        "/failures/..%2fsecret.txt",
        "/failures/../secret.txt",
        "/secret.txt",
        "/failures/%00",
    ] {
        let page = dashboard.get(path);
        assert!(page.starts_with("HTTP/1.1 404 ") && page.contains("same-origin"), "{path}: {page}");
    }
    assert!(dashboard.get("/failures/%ff").starts_with("HTTP/1.1 400 "), "no text at all");
}

#[test]
fn only_own_host_names_and_read_requests_are_accepted() {
    let here = directory();
    let dashboard = Dashboard::of(here.path());
    let port = dashboard.address.port();
    let with = |head: &str| dashboard.send(&format!("{head}\r\nConnection: close\r\n\r\n"));
    for host in ["localhost", &format!("localhost:{port}"), &format!("127.0.0.1:{port}"), "[::1]"] {
        assert!(with(&format!("GET / HTTP/1.1\r\nHost: {host}")).starts_with("HTTP/1.1 200 "), "{host}");
    }
    for head in [
        "GET / HTTP/1.1\r\nHost: evil.example",
        "GET / HTTP/1.1\r\nHost: 127.0.0.1.evil.example",
        "GET http://evil.example/ HTTP/1.1\r\nHost: localhost",
        "GET / HTTP/1.1\r\nHost: localhost\r\nHost: evil.example",
        "GET / HTTP/1.0",
        "POST / HTTP/1.1\r\nHost: evil.example\r\nContent-Length: 0",
    ] {
        assert!(
            with(head).starts_with("HTTP/1.1 421 ") || with(head).starts_with("HTTP/1.0 421 "),
            "{head}: {}",
            with(head)
        );
    }
    for method in ["POST", "PUT", "DELETE", "OPTIONS"] {
        let answer = with(&format!("{method} /failures HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0"));
        assert!(answer.starts_with("HTTP/1.1 405 ") && answer.contains("GET, HEAD"), "{method}: {answer}");
    }
    let head = with("HEAD / HTTP/1.1\r\nHost: localhost");
    assert!(head.starts_with("HTTP/1.1 200 ") && head.ends_with("\r\n\r\n"), "{head}");
    let long = with(&format!("GET / HTTP/1.1\r\nHost: localhost\r\nX: {}", "x".repeat(2 << 20)));
    assert!(!long.contains(" 200 "), "a request has bounds");
    assert!(with("GET / HTTP/1.1\r\nHost: localhost").starts_with("HTTP/1.1 200 "), "and nothing of it did harm");
}

#[test]
fn a_campaign_is_started_and_stopped_by_the_own_page_only() {
    let here = directory();
    let dashboard = Dashboard::of(here.path());
    let host = dashboard.address;
    let post = |path: &str, origin: &str, form: &str| {
        let length = form.len();
        let head = format!("POST {path} HTTP/1.1\r\nHost: {host}\r\nContent-Length: {length}\r\nConnection: close");
        dashboard.send(&format!("{head}\r\n{origin}\r\n{form}"))
    };
    let own = format!("Origin: http://{host}\r\n");
    let form = "target=baseline&minutes=5";
    for foreign in ["", "Origin: null\r\n", "Origin: http://127.0.0.1:1\r\n", "Origin: http://evil.example\r\n"] {
        assert!(post("/campaigns/start", foreign, form).starts_with("HTTP/1.1 403 "), "{foreign}");
    }
    for wrong in ["", "target=nothing&minutes=5", "target=baseline&minutes=0", "target=--help&minutes=5"] {
        assert!(post("/campaigns/start", &own, wrong).starts_with("HTTP/1.1 503 "), "{wrong}");
    }
    assert!(!here.path().join("campaign.jsonl").exists(), "nothing was started");
    assert!(post("/campaigns/start", &own, form).starts_with("HTTP/1.1 303 "));
    assert!(dashboard.page("/").contains("Stop</button>"));
    let wait_for = |wanted: &str| {
        let log = || fs::read_to_string(here.path().join("campaign.jsonl")).unwrap_or_default();
        (0..600).any(|_| {
            std::thread::sleep(Duration::from_millis(100));
            log().contains(wanted)
        })
    };
    assert!(wait_for("\"started\""), "it writes its log");
    assert!(post("/campaigns/start", &own, form).contains("is running"));
    assert!(post("/campaigns/stop", &own, "").starts_with("HTTP/1.1 303 "));
    assert!(wait_for("\"ended\""), "it ends in order");
}

#[test]
fn an_open_page_receives_updates() {
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    let stream = TcpStream::connect(dashboard.address).expect("it listens");
    stream.set_read_timeout(Some(Duration::from_mins(1))).expect("a timeout");
    (&stream).write_all(b"GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n").expect("it takes the request");
    let mut lines = BufReader::new(stream).lines();
    let mut next = |wanted: &str| lines.find(|line| line.as_ref().is_ok_and(|line| line.contains(wanted))).is_some();
    assert!(next("text/event-stream") && next("data: "));
    let mut log = fs::File::options().append(true).open(here.path().join("campaign.jsonl")).expect("the log");
    log.write_all(progress(30_000, 54_321).as_bytes()).expect("written");
    assert!(next("data: ") && dashboard.page("/").contains("54,321"), "the new number of states");
}

#[test]
fn unusable_addresses_and_directories_exit_with_3() {
    let here = directory();
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = taken.local_addr().expect("an address").port();
    for arguments in [
        format!("dashboard --data-dir . --port {port}"),
        "dashboard --data-dir . --port 0 --host 203.0.113.1".to_string(),
        "dashboard --data-dir nowhere --port 0".to_string(),
    ] {
        let output = vopr(here.path(), &arguments).assert().code(3).get_output().clone();
        let errors = String::from_utf8_lossy(&output.stderr);
        assert_eq!(errors.lines().count(), 1, "{arguments}: {errors}");
        assert!(errors.starts_with("error: ") && output.stdout.is_empty(), "{arguments}: {errors}");
    }
}

#[cfg(unix)]
#[test]
fn an_interrupt_ends_the_dashboard_while_a_page_is_open() {
    let here = data_directory();
    let mut dashboard = Dashboard::of(here.path());
    let mut stream = TcpStream::connect(dashboard.address).expect("it listens");
    stream.write_all(b"GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n").expect("it takes the request");
    assert!(stream.read(&mut [0; 16]).expect("an answer") > 0);
    Command::new("kill").args(["-INT", &dashboard.child.id().to_string()]).status().expect("kill runs");
    assert_eq!(dashboard.child.wait().expect("it ends").code(), Some(0));
}

/// True if the page is wider than the window, which no page may be.
pub const TOO_WIDE: &str = "document.documentElement.scrollWidth > innerWidth";

#[test]
fn every_page_works_in_a_browser_on_a_desktop_and_on_a_phone() {
    let Some(mut browser) = Browser::start() else { return };
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    for path in pages(&dashboard) {
        for (width, colours) in [(1280, "light"), (360, "dark")] {
            browser.look(width, 800, colours);
            browser.open(&dashboard.url(&path));
            assert_eq!(browser.value(TOO_WIDE), false, "{path} at {width}");
            let ground = browser.value("getComputedStyle(document.body).backgroundColor");
            assert_eq!(ground == "rgb(247, 248, 250)", colours == "light", "{path} in {colours}: {ground}");
            assert_eq!(browser.complaints(), [""; 0], "{path} at {width}");
        }
    }
}

#[test]
fn a_browser_shows_live_updates_and_filters_lists() {
    let Some(mut browser) = Browser::start() else { return };
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    browser.open(&dashboard.url("/"));
    browser.wait_for("document.getElementById('connection').textContent === 'live'");
    let mut log = fs::File::options().append(true).open(here.path().join("campaign.jsonl")).expect("the log");
    log.write_all(progress(30_000, 54_321).as_bytes()).expect("written");
    browser.wait_for("document.getElementById('live').textContent.includes('54,321')");
    browser.open(&dashboard.url("/scenarios"));
    browser.value("filter.value = 'swizzle'; filter.dispatchEvent(new Event('input')); true");
    let shown = "[...document.querySelectorAll('tbody tr')].filter((row) => row.checkVisibility()).length";
    assert_eq!(browser.value(shown), 1);
    assert_eq!(browser.complaints(), [""; 0]);
}

#[test]
fn the_timeline_of_a_failure_is_interactive_in_a_browser() {
    let Some(mut browser) = Browser::start() else { return };
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    browser.look(1280, 3_000, "light");
    browser.open(&dashboard.url(&pages(&dashboard)[6]));
    browser.wait_for("document.querySelector('.timeline-figure.answers') !== null");
    let place = "document.querySelector('svg.timeline .finding path').getAttribute('transform')";
    let middle = |browser: &mut Browser| {
        let value = browser.value(
            "(() => { const box = document.querySelector('svg.timeline').getBoundingClientRect(); \
                                   return [box.x + box.width / 2, box.y + box.height / 2]; })()",
        );
        (value[0].as_f64().expect("a number"), value[1].as_f64().expect("a number"))
    };
    // Zooms with the keyboard, then pans with the mouse. Each of them moves the violation.
    let before = browser.value(place);
    browser.value("document.querySelector('svg.timeline').focus(); true");
    browser.press("+");
    browser.press("+");
    browser.wait_for(&format!("{place} !== {before}"));
    let zoomed = browser.value(place);
    let (x, y) = middle(&mut browser);
    browser.drag((x, y), x + 150.0);
    browser.wait_for(&format!("{place} !== {zoomed}"));
    browser.press("0");
    browser.wait_for(&format!("{place} === {before}"));
    // Hovering over the bar of a replica shows its state.
    let bar = browser.value(
        "(() => { const box = document.querySelector('svg.timeline rect.span').getBoundingClientRect(); \
                             return [box.x + Math.min(box.width, 60) / 2, box.y + box.height / 2]; })()",
    );
    browser.point_at(bar[0].as_f64().expect("a number"), bar[1].as_f64().expect("a number"));
    browser.wait_for("!document.querySelector('.timeline-tip').hidden && document.querySelector('.timeline-tip').textContent.length > 3");
    // A filter hides all arrows of a kind.
    let shown = "[...document.querySelectorAll('svg.timeline .message')].filter((it) => getComputedStyle(it).display !== 'none').length";
    assert!(browser.value(shown).as_u64() > Some(0));
    browser.value("document.querySelectorAll('input[data-kind]:checked').forEach((box) => box.click()); true");
    assert_eq!(browser.value(shown), 0);
    assert_eq!(browser.complaints(), [""; 0]);
}
