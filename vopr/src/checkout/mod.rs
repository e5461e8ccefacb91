//! In a checkout of Kimberlite, a command without `--system` is about the replica, the kernel, the modules and the
//! server. A process tests one system, so this starts vopr again for each subject that has something to do.

mod server;
mod shares;

use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::Ordering;

use serde_json::Value;

use crate::arguments::stop_at_interrupt;
use crate::subject::{Checkout, Subject};
use engine::base::error::Error;
use engine::base::{exit, project, system_file, terminal, text};
use shares::{Line, Share};

/// Builds what the command needs. Returns an exit code if other processes have carried the command out.
pub(crate) fn prepare(command: &clap::Command, words: &[OsString]) -> Result<Option<u8>, Error> {
    let Some(checkout) = Checkout::here() else { return Ok(None) };
    if words.get(1).is_some_and(|word| word == server::COMMAND) {
        return server::build_and_name(&checkout).map(|()| Some(exit::CLEAN));
    }
    let mut command = command.clone();
    // Mistakes in the line are reported when it is read again.
    let Ok(matches) = command.try_get_matches_from_mut(words) else { return Ok(None) };
    let is_users = |line: &Line| !line.has("here") && !line.names.iter().any(|name| name.starts_with("worker-"));
    let Some(line) = Line::of(&command, &matches).filter(is_users) else { return Ok(None) };
    if let Some(named) = system_file::named() {
        if checkout.is_server_named() {
            server::build(&checkout)?;
            if let (["regress"], [before]) = (&line.names[..], &line.values("before")[..]) {
                server::build_earlier(&checkout, Path::new(before), &named)?;
            }
        }
        return Ok(None);
    }
    if line.has("system") || project::system_variable().is_some() {
        return Ok(None);
    }
    match &line.shares(&checkout).unwrap_or_default()[..] {
        [] => Ok(None),
        [share @ Share { subject: Subject::Replica, .. }] => {
            announce(&checkout, share);
            Ok(None)
        }
        shares => run_all(&checkout, shares, line.has("json") || line.values("format") == ["json"]).map(Some),
    }
}

fn announce(checkout: &Checkout, Share { subject, work, .. }: &Share) {
    if !work.is_empty() {
        let (words, limit, system) = (subject.words(), subject.limit(), text::path(&checkout.system(*subject)));
        terminal::tell(&format!("running {work} on the {words} of this checkout (--system {system}), {limit}"));
    }
}

fn run_all(checkout: &Checkout, shares: &[Share], is_json: bool) -> Result<u8, Error> {
    let cannot_start = |error| Error::Io(format!("cannot start a process: {error}; try again"));
    let (stop, mut results) = (stop_at_interrupt()?, Vec::new());
    for share in shares {
        if stop.load(Ordering::Relaxed) {
            terminal::tell(&format!("interrupted before any test of the {}", share.subject.words()));
            results.push((share.subject, exit::VIOLATION, None));
            continue;
        }
        announce(checkout, share);
        let mut vopr = Command::new(std::env::current_exe().map_err(cannot_start)?);
        vopr.args(&share.arguments).env("VOPR_SYSTEM", checkout.system(share.subject));
        #[cfg(unix)]
        {
            use std::os::unix::process::CommandExt;
            vopr.arg0(text::program());
            // In the place of this process, so that signals and debuggers reach it.
            if shares.len() == 1 {
                return Err(cannot_start(vopr.exec()));
            }
        }
        if share.subject.has_own_list() && std::env::var_os("VOPR_KNOWN").is_some_and(|it| !it.is_empty()) {
            vopr.env_remove("VOPR_KNOWN");
        }
        vopr.stdout(if is_json { Stdio::piped() } else { Stdio::inherit() }).stderr(Stdio::inherit());
        let output = vopr.output().map_err(cannot_start)?;
        let code = output.status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(exit::INTERNAL);
        results.push((share.subject, code, serde_json::from_slice::<Value>(&output.stdout).ok()));
    }
    let codes: Vec<_> = results.iter().map(|(subject, code, _)| format!("{} {code}", subject.words())).collect();
    terminal::tell(&format!("exit codes: {}", codes.join(", ")));
    // The worst result comes first, so that a script which reads only the top of the document sees no false pass.
    results.sort_by_key(|(_, code, _)| (*code == exit::CLEAN, *code));
    let code = results[0].1;
    let mut documents = results.into_iter().map(|(.., document)| document);
    if let Some(Some(Value::Object(mut first))) = documents.next() {
        first.insert("others".into(), documents.flatten().collect());
        terminal::print(&(text::escape_json(Value::Object(first).to_string()) + "\n"))?;
    }
    Ok(code)
}
