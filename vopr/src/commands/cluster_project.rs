//! What `vopr new` and `vopr init` write for a project that tests servers, and so needs no Cargo: an example, and a workflow.

use std::path::Path;

use crate::commands::origin::Origin;
use crate::commands::scaffold::{Files, NO_KNOWN, string, within};
use engine::base::text;

pub(crate) const CLUSTER: &str = "cluster.toml";
pub(crate) const WORKFLOW: &str = ".github/workflows/vopr.yml";

const SERVER: &[(&str, &str)] = &[
    (CLUSTER, include_str!("../../templates/server/cluster.toml")),
    ("server.py", include_str!("../../templates/server/server.py")),
    ("client.py", include_str!("../../templates/server/client.py")),
];
const SERVICE: &[(&str, &str)] = &[
    (CLUSTER, include_str!("../../templates/service/cluster.toml")),
    ("database.py", include_str!("../../templates/service/database.py")),
    ("service.py", include_str!("../../templates/service/service.py")),
    ("check_payments.py", include_str!("../../templates/service/check_payments.py")),
];

/// A cluster file and its programs, in this folder of the project.
pub(crate) fn example(folder: &str, is_service: bool) -> Files {
    // The `python3` in PATH is often a script of a version manager, which would run at each start of a process.
    let python = if Path::new("/usr/bin/python3").is_file() { "\"/usr/bin/python3 " } else { "\"python3 " };
    let files = if is_service { SERVICE } else { SERVER };
    files.iter().map(|(name, content)| (within(folder, name), content.replace("\"python3 ", python))).collect()
}

/// The workflow for the cluster file in this folder, its list of known bugs, and `vopr.toml`.
pub(crate) fn for_ci(folder: &str, origin: &Origin) -> Files {
    let variables = "      VOPR_SYSTEM: @FOLDER@cluster.toml\n      VOPR_KNOWN: @FOLDER@known.toml\n";
    let workflow = workflow(include_str!("../../templates/server/workflow.yml"), variables, origin)
        .replace("@FOLDER@", &within(folder, ""));
    let known = within(folder, "known.toml");
    let project = format!(
        "# Every command of vopr reads this file. Options and variables outrank it.\n\
         system = \"{}\"\nknown = \"{known}\"\ndata-dir = \"failures\"\n",
        within(folder, CLUSTER)
    );
    vec![("vopr.toml".into(), project), (known, NO_KNOWN.into()), (WORKFLOW.into(), workflow)]
}

/// Puts the triggers, these variables and the steps that install vopr into the template of a workflow.
pub(crate) fn workflow(template: &str, variables: &str, origin: &Origin) -> String {
    let (url, revision) = public_source(origin).unwrap_or_default();
    let install = include_str!("../../templates/install.yml").replace("@VARIABLES@", variables);
    template.replace("@INSTALL@", &install).replace("@URL@", &string(url)).replace("@REVISION@", &string(revision))
}

fn public_source(origin: &Origin) -> Option<(&str, &str)> {
    match origin {
        Origin::Git { url, revision } if origin.warning().is_none() => Some((url, revision)),
        _ => None,
    }
}

/// What the user has to do before the workflow can install vopr.
pub(crate) fn warning(origin: &Origin) -> Option<String> {
    public_source(origin)
        .is_none()
        .then(|| format!("CI needs a source for vopr. Enter an archive or a Git URL at the top of {WORKFLOW}."))
}

/// The first two commands to run in the project. `cluster` is its file, if `vopr.toml` may not name it.
pub(crate) fn first_commands(cluster: Option<&str>) -> [String; 2] {
    // A relative path to this program does not work after `cd`.
    let whole = std::path::absolute(text::started_as()).ok().filter(|_| text::program().contains('/'));
    let program = whole.map_or_else(text::program_name, |path| text::path_argument(&path));
    let system = cluster.map_or_default(|file| format!(" --system {file}"));
    [
        format!("{program} run{system} --scenario baseline --iterations 3"),
        format!("{program} fuzz{system} --time 60s --stop-on-first"),
    ]
}
