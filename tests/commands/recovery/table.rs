//! One server gets one verdict, whoever asks it.

use std::fmt::Write;

use super::Lab;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Server {
    InTime,
    Late,
    Never,
    Refusing,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Passed,
    Stalled,
    Other,
}

fn verdict(
    lab: &Lab,
    client: &str,
    server: Server,
    (heal_at, is_stated, loses_node): (u32, bool, bool),
) -> (Verdict, String) {
    let after_restart = match server {
        Server::InTime => "10",
        Server::Late if is_stated => "17",
        Server::Late => "90",
        Server::Never => "never",
        Server::Refusing => "refusing",
    };
    let nodes = 1 + u8::from(loses_node);
    let cluster = format!(
        "speed = 1\nwarm_up = '100ms'\nrestarts = true\nenvironment.HOSTS = '{{desk.addresses}}'\n{}\n{client}\n\
         [roles.desk]\nnode = './desk server {after_restart}'\nnodes = {nodes}\nsurvives = {}",
        if is_stated { "recovery = '12s'" } else { "" },
        nodes - 1
    );
    // The application's role comes first.
    let first = u8::from(client.contains("roles.app"));
    let crash = |id| format!("Crash = {{ target = {{ Replica = {id} }}, down = '200s' }}");
    let faults: Vec<_> = (first..first + nodes).map(|id| (300, crash(id))).collect();
    let (code, text) = lab.run(&cluster, &faults, heal_at * 1_000);
    let verdict = match code {
        0 if loses_node && !text.contains("failover: in 1 run") => Verdict::Other,
        0 => Verdict::Passed,
        1 if text.contains("1 failed") && text.contains("deadline:  ") => Verdict::Stalled,
        _ => Verdict::Other,
    };
    (verdict, text)
}

/// Tries each server under a short and a long fault, with and without a stated deadline and a node that stays away.
fn agrees(client: &str, may_lose_node: bool) {
    let (lab, mut wrong) = (Lab::with("desk"), String::new());
    lab.write("template/serial_driver_ask", "#!/bin/sh\nexec $DESK test");
    for cell in 0..if may_lose_node { 8 } else { 4 } {
        let circumstances = (if cell & 1 == 0 { 1 } else { 45 }, cell & 2 != 0, cell & 4 != 0);
        for (server, expected) in [
            (Server::InTime, Verdict::Passed),
            (Server::Late, Verdict::Stalled),
            (Server::Never, Verdict::Stalled),
            (Server::Refusing, Verdict::Stalled),
        ] {
            let (seen, text) = verdict(&lab, client, server, circumstances);
            if seen != expected {
                writeln!(wrong, "{server:?} with {circumstances:?}: {seen:?} instead of {expected:?}\n{text}").unwrap();
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn under_a_workload() {
    agrees("workload = 'echo'\nclient = './desk client {address}'", true);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn under_a_driver_that_states_its_check_after_each_attempt() {
    agrees("driver = './desk blind'", true);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn under_a_program_that_checks_itself() {
    agrees("[roles.app]\nfaults = false\nnode = './desk checks'", true);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn under_a_test() {
    agrees("test = './desk test'\nexpected_errors = ['no answer']", true);
}

/// A file with templates cannot have `survives`.
#[test]
#[ignore = "a sweep, for .ci/run"]
fn under_templates() {
    agrees("templates = 'template'\nexpected_errors = ['no answer']\nenvironment.DESK = '{here}/desk'", false);
}
