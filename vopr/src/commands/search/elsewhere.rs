//! Names the command for a scenario that does not apply to Kimberlite's consensus crate, but to its modules or to its server.

use scenarios::Scenario;

use engine::base::{project, text};
use engine::systems::SystemEntry;

const PARTS: &str = "kimberlite+parts";

/// The scenarios that are about the files of the server. The consensus crate has no disk.
const OF_THE_SERVER: [&str; 4] =
    ["corruption_bit_flip", "corruption_checksum_validation", "recovery_corrupt_log", "gray_failure_slow_disk"];

/// For each selected scenario, a line that says where it runs. `None` unless all of them run elsewhere and not on `system`.
pub(super) fn commands(system: &SystemEntry, selection: &[Scenario], iterations: u64) -> Option<Vec<String>> {
    let parts = SystemEntry::find(PARTS).ok().filter(|_| system.name == "kimberlite")?;
    // In a checkout, only the project's command contains the checkout's code.
    let own = project::Project::find().ok().flatten().and_then(|project| crate::defaults::command_here(&project));
    let program = own.map_or(text::program().to_string(), |command| text::printable(&command));
    let command = |scenario: &Scenario| {
        system.not_applicable(scenario)?;
        let name = Some(scenario.name).filter(|_| scenario.file.is_none())?;
        let options = format!("--scenario {name} --iterations");
        if OF_THE_SERVER.contains(&name) {
            return Some(format!(
                "{name} was NOT run: it needs the published server. In examples/servers/kimberlite of a checkout of vopr:\n    \
                 cargo build --release && vopr run --system one.toml {options} 10"
            ));
        }
        parts.not_applicable(&parts.scenario(Scenario::find(name)?)).is_none().then(|| {
            format!(
                "{name} was NOT run: it needs the system {PARTS}:\n    \
                 {program} run --system {PARTS} --known built-in {options} {iterations}"
            )
        })
    };
    selection.iter().map(command).collect::<Option<Vec<_>>>().filter(|lines| !lines.is_empty())
}
