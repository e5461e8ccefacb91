//! Tests of what is taken for a credential, and of what is not.

use super::*;
use crate::root::HERE;

fn of_file(name: &str, mode: u32, content: &str) -> (Option<&'static str>, Secrets) {
    let path = if name.starts_with('/') { name.into() } else { format!("{HERE}/{name}") };
    let (kind, secrets) = (FileKind::of(&path, mode, content.as_bytes()), Secrets::default());
    secrets.learn_file(kind, &path, content.as_bytes(), Moment::OutsideOfRuns);
    (kind.withheld, secrets)
}

fn blanked(secrets: &Secrets, text: &str) -> String {
    let mut bytes = text.as_bytes().to_vec();
    secrets.blank(&mut bytes);
    String::from_utf8(bytes).unwrap()
}

#[test]
fn a_variable_counts_by_its_name_or_by_its_look() {
    for (name, value, is_secret) in [
        ("DB_PASSWORD", "hunter2", true),
        ("PGPASSWORD", "swordfish", true),
        ("MYSQL_PWD", "two words", true),
        ("apiKey", "correct-horse", true),
        ("SECRET_KEY_BASE", "9f8e7d6c5b4a", true),
        ("TOKEN", "Zx81Qpw7Lm", true),
        ("LICENCE", "a81kd02MzQ7rt5Ve1", true),
        ("POSTGRES_PASSWORD", "postgres", false),
        ("PASSWORD_FILE", "/run/secrets/db", false),
        ("ALLOW_EMPTY_PASSWORD", "sometimes", false),
        ("SHARD_KEY", "customer_id", false),
        ("ETCD_INITIAL_CLUSTER_TOKEN", "etcd-cluster-1", false),
        ("TOKEN_TTL", "360000", false),
        ("RUST_LOG", "info,raft=debug", false),
        ("JAVA_OPTS", "-XX:+UseSerialGC", false),
    ] {
        let secrets = Secrets::default();
        secrets.learn_variable(name, value);
        let line = format!("it is {value}.");
        assert_eq!(secrets.text(line.as_bytes()), if is_secret { "it is ***." } else { &line }, "{name}");
    }
}

#[test]
fn a_command_gives_its_passwords_away() {
    for command in [
        "server --password=hunter2",
        "server --db-password hunter2 --port 80",
        "sh -c 'PGPASSWORD=hunter2 psql'",
        "java -Ddb.password=hunter2 Main",
        "redis-server --requirepass hunter2",
        "redis-cli -h n0 -a hunter2 ping",
        "mysql -uroot -phunter2",
        "curl -u app:hunter2 http://n0",
        "app postgres://app:hunter2@db/shop",
        "app app:hunter2@tcp(db)/shop",
        "psql -c \"CREATE USER app PASSWORD 'hunter2'\"",
    ] {
        let secrets = Secrets::default();
        secrets.learn_command(&shlex::split(command).unwrap());
        assert_eq!(blanked(&secrets, command), command.replace("hunter2", "XXXXXXX"));
    }
}

#[test]
fn a_file_gives_its_passwords_away_and_keeps_all_else() {
    for (name, content) in [
        ("app.yml", "db:\n  user: application\n  password: hunter2 # ours\n"),
        ("app.json", r#"{"user": "application", "password": "hunter2"}"#),
        ("app.xml", "<user>application</user><password>hunter2</password>"),
        ("redis.conf", "# Set a password here\nrequirepass hunter2\nport 6379\n"),
        ("run.sh", "PASSWORD=${DB_PASSWORD:-hunter2}\nexec app --password \"$PASSWORD\" --no-password localhost\n"),
        (
            "app.py",
            "def login(password: bytes, token=next_token):\n    send(password=password_of(1))\nlogin(password='hunter2')\n",
        ),
        (
            "app.py",
            "KEYS = ['password', 'username']\nos.environ.get('DB_PASSWORD', 'hunter2')\nf'db://a:{password}@db'",
        ),
        ("app.rs", "const PASSWORD: &str = \"hunter2\";\nlet secret = derived;\n"),
        (".pgpass", "db:5432:shop:application:hunter2\n"),
        (".netrc", "machine database login application password hunter2\n"),
        ("db_password", "hunter2\n"),
        ("pod.yml", "env:\n  - name: DB_PASSWORD\n    value: hunter2\n  - name: DB_USER\n    value: application\n"),
        ("pod.json", r#"[{"name": "DB_PASSWORD", "value": "hunter2"}, {"name": "DB_USER", "value": "application"}]"#),
        (
            "site.xml",
            "<name>db.ConnectionPassword</name>\n<value>hunter2</value><name>user</name><value>reader</value>",
        ),
        ("beans.xml", r#"<property name="password" value="hunter2"/>"#),
        ("app.yml", "db:\n  secret: >-\n    hunter2\n  user: application\nsecrets:\n  - db_password\n"),
        ("app.toml", "password = 'hunter2'\npasswords = [\n  'hunter2',\n]\n"),
        ("app.py", "get(url, auth=('reader', 'hunter2'))\nsecrets['Production1']"),
        ("app.py", "HTTPBasicAuth(\"reader\", \"hunter2\")"),
        ("app.py", "send(\"X-API-Key: \" + settings.HEADERS[\"X-API-Key\"])"),
        ("app.toml", "auth = ['kerberos', 'digest']\n"),
        ("redis.conf", "user application on >hunter2 ~* +@all\n"),
        ("run.sh", "echo user application >started.log\n"),
    ] {
        assert_eq!(blanked(&of_file(name, 0o644, content).1, content), content.replace("hunter2", "XXXXXXX"), "{name}");
    }
}

#[test]
fn a_generated_password_is_found_in_any_format_and_a_name_or_an_id_is_not() {
    const WORD: &str = "Ku9bE4nV1aLx";
    for (name, content, is_secret) in [
        ("app.conf", "login application Ku9bE4nV1aLx", true),
        ("app.py", "connect('https://hooks.example.com/T01/Ku9bE4nV1aLx')", true),
        ("app.py", "def Ku9bE4nV1aLx(): pass", false),
        ("app.conf", "cluster.id = Ku9bE4nV1aLx", false),
        ("rows.csv", &"Ku9bE4nV1aLx,7\n".repeat(30), false),
        ("both.pem", "-----BEGIN CERTIFICATE-----\nKu9bE4nV1aLx\n-----END CERTIFICATE-----\nPRIVATE KEY-----", false),
    ] {
        assert_eq!(of_file(name, 0o644, content).1.text(WORD.as_bytes()) == MASK, is_secret, "{content}");
    }
    let names =
        "Log4j2Plugins Sha256WithRsaV2 Ed25519KeyPair I18nUtf8ToUtf16 3f786850e387550fdab836ed X509TrustManager";
    assert_eq!(blanked(&of_file("app.conf", 0o644, names).1, names), names);
    let (list, secrets) = ("api_keys:\n  - Copperkettle9\n", Secrets::default());
    assert_eq!(of_file("app.yml", 0o644, list).1.text(b"Copperkettle9"), MASK);
    secrets.learn_variable("HOOK", "https://hooks.example.com/T01/Ku9bE4nV1aLx");
    secrets.learn_variable("DSN", "https://7c1e9b52d04f4a86@example.com/42");
    assert_eq!(secrets.text(b"T01/Ku9bE4nV1aLx 7c1e9b52d04f4a86"), "T01/*** ***");
}

#[test]
fn a_value_is_masked_however_it_is_escaped() {
    for (value, spellings) in [
        ("Grüne-Wiese", &[r"Gr\u00fcne-Wiese", r"Gr\xc3\xbcne-Wiese", "Gr%C3%BCne-Wiese", "Gr&#252;ne-Wiese"][..]),
        ("purple monkey", &["purple+monkey", "purple%20monkey"]),
        ("#port/24!", &["%23port/24%21", "%23port%2F24!"]),
        (r#"fish\net"7"#, &[r#"fish\\net"7"#, r#"fish\\\\net\\\"7"#]),
    ] {
        let secrets = Secrets::default();
        secrets.learn_variable("PASSWORD", value);
        for spelling in spellings {
            assert_eq!(secrets.text(format!("({spelling})").as_bytes()), "(***)", "{spelling}");
        }
        assert_eq!(secrets.text(b"purple_monkey port/24"), "purple_monkey port/24");
    }
}

#[test]
fn hidden_and_private_files_and_keys_are_withheld_and_installed_software_is_not() {
    let key = "-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIGr0\n-----END PRIVATE KEY-----\n";
    for (name, mode, content, is_withheld) in [
        (".env", 0o644, "", true),
        (".aws/config", 0o644, "", true),
        ("prod.env", 0o644, "", true),
        ("secrets/db", 0o644, "", true),
        ("credentials.json", 0o644, "", true),
        ("userlist.txt", 0o644, "", true),
        ("server_jaas.conf", 0o644, "", true),
        ("tls.der", 0o644, "\x30\x05\x02\x01\x00\x30\x00", true),
        ("tls.der", 0o644, "\x30\x05\x30\x03\x02\x01\x00", false),
        ("settings.ini", 0o600, "", true),
        ("lib/tls.pem", 0o644, key, true),
        ("/etc/ssl/private/any", 0o640, "", true),
        ("/root/.cargo/credentials.toml", 0o644, "", true),
        ("settings.ini", 0o640, "", false),
        ("tls.pem", 0o644, "-----BEGIN CERTIFICATE-----", false),
        ("token.py", 0o644, "", false),
        ("server", 0o700, "\x7FELF", false),
        (".venv/lib/python3/a.txt", 0o644, "", false),
        ("/root/.pyenv/lib/python3/secrets.txt", 0o644, "", false),
        ("/etc/passwd", 0o644, "", false),
    ] {
        assert_eq!(of_file(name, mode, content).0.is_some(), is_withheld, "{name}");
    }
    assert_eq!(of_file("tls.pem", 0o644, key).1.text(b"bad MC4CAQAwBQYDK2VwBCIEIGr0"), "bad ***");
    let variables = of_file(".env", 0o600, "REGION=us-east-1\nLEVEL=verbose\nSTRIPE=Zx81Qpw7Lm\n").1;
    assert_eq!(variables.text(b"us-east-1 verbose Zx81Qpw7Lm"), "us-east-1 verbose ***");
}

#[test]
fn a_value_is_masked_in_the_forms_in_which_programs_print_it() {
    let secrets = Secrets::default();
    secrets.learn_variable("PASSWORD", "say\"Friend\"now");
    secrets.learn_variable("URL", "db://app:open%40sesame@db");
    secrets.learn_variable("DB_PASS", "tiger");
    secrets.learn_variable("SECRET", "banana");
    assert_eq!(secrets.text(br#"{"got":"say\"Friend\"now"} open@sesame"#), r#"{"got":"***"} ***"#);
    for user in ["a", "ab", "abc"] {
        let header = BASE64_STANDARD_NO_PAD.encode(format!("{user}:open@sesame"));
        assert!(secrets.text(header.as_bytes()).contains(MASK), "{header}");
    }
    assert_eq!(secrets.text(b"a tiger eats no banana, but bananas"), "a tiger eats no ***, but bananas");
    assert_eq!(blanked(&secrets, "DB_PASS = 'tiger'\nname = 'tiger'"), "DB_PASS = 'XXXXX'\nname = 'tiger'");
}

#[test]
fn what_a_line_calls_a_password_is_masked_without_being_known() {
    for (line, masked) in [
        ("no route to amqp://app:a@b@mq:5672/x", "no route to amqp://app:***@mq:5672/x"),
        ("host=db password=tiger port=1", "host=db password=*** port=1"),
        ("Authorization: Bearer Zx81Qpw7Lm", "Authorization: Bearer ***"),
    ] {
        assert_eq!(Secrets::default().text(line.as_bytes()), masked);
    }
    for line in ["http://n0:80/a@b", "password authentication failed", "Basic checks done", "need_password=false"] {
        assert_eq!(Secrets::default().text(line.as_bytes()), line);
    }
}

/// Otherwise the words of a run would depend on the runs before it.
#[test]
fn a_run_learns_no_plain_word() {
    let (secrets, content) = (Secrets::default(), b"password = leader\nsecret = hunter2\n");
    secrets.learn_file(FileKind::of("/etc/app.conf", 0o644, content), "app.conf", content, Moment::InRun);
    assert_eq!(secrets.text(b"leader hunter2"), "leader ***");
}

#[test]
fn a_value_that_is_cut_between_two_writes_is_masked_in_both() {
    let secrets = Secrets::default();
    secrets.learn_variable("DB_PASSWORD", "OpenSesame");
    let pieces = [&b"login OpenS"[..], b"esame ok", b"Ope", b"OpenS is no end"].map(|it| secrets.mask_piece(it));
    assert_eq!(pieces, [&b"login ***"[..], b"*** ok", b"Ope", b"OpenS is no end"]);
}
