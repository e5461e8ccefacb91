//! `vopr init` for a project whose programs run unmodified: a workflow for its cluster file, and an example if it has none.

use std::path::Path;

use super::{Arguments, Done, FOLDER};
use crate::commands::cluster_project::{self, CLUSTER, WORKFLOW};
use crate::commands::new::Kind;
use crate::commands::scaffold::within;
use engine::base::error::Error;
use engine::base::text;

pub(super) fn set_up(root: &Path, arguments: &Arguments) -> Result<Done, Error> {
    if arguments.kind.is_none() && root.read_dir().is_ok_and(|mut entries| entries.next().is_none()) {
        let (root, new) = (text::path(root), text::command("new NAME"));
        return Err(Error::usage(format!(
            "there is no Cargo.toml in {root}, nor any other file; begin a project with {new}"
        )));
    }
    let origin = arguments.origin.resolve()?;
    let own = [FOLDER, "."].into_iter().find(|folder| root.join(folder).join(CLUSTER).is_file());
    let folder = own.unwrap_or(FOLDER);
    let (mut files, cluster) = (cluster_project::for_ci(folder, &origin), within(folder, CLUSTER));
    let subject = if own.is_some() {
        format!("The system is that of {cluster}.")
    } else {
        files.extend(cluster_project::example(folder, arguments.kind != Some(Kind::Server)));
        format!("{cluster} is a working example with a planted bug. Replace its commands with yours.")
    };
    let next = cluster_project::first_commands(root.join("vopr.toml").exists().then_some(&cluster)).into();
    let mut done = Done { subject, next, ..Done::default() };
    done.write(root, files)?;
    done.notes.extend(cluster_project::warning(&origin).filter(|_| done.written.iter().any(|file| file == WORKFLOW)));
    Ok(done)
}
