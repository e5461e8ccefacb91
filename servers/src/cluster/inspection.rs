//! What the nodes show to people besides their logs: copies of their files, their processes, and the versions of their programs.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;
use std::sync::Arc;

use libc::{S_IFDIR, S_IFREG};
use scenarios::described::{Inspection, NodeProcess};
use sim::ReplicaId;
use sim::base::time::SECOND;

use super::node::Node;
use super::shared::{BOOTED, EPOCH};
use crate::kernel::{Effect, Ending, Machine, prepare};
use crate::model::files::{Files, ROOT};
use crate::process::Launch;
use crate::root::Root;
use crate::secrets::{FileKind, Secrets};

/// The maximum size of all copies together.
const BYTES_MAX: usize = 256 << 20;
/// A program that is asked for its version gets this many turns, and this much time.
const VERSION_TURNS: u32 = 2_000;
const VERSION_TIME: sim::Time = 5 * SECOND;

/// Copies the files of a node as a process would read them, but without credentials, if copies are wanted.
pub(super) fn copy_files(inspection: &Inspection, secrets: &Secrets, files: &Files, node: ReplicaId, moment: &str) {
    let Some(all) = &inspection.files else { return };
    let all = &mut *all.borrow_mut();
    let top = PathBuf::from(format!("node-{}/{moment}", node.0));
    let mut directories = vec![(ROOT, top.join("root"))];
    while let Some((directory, path)) = directories.pop() {
        for (name, inode) in files.list(directory) {
            let (path, content) = (path.join(OsStr::from_bytes(&secrets.mask(name))), files.content(inode));
            match files.type_of(inode) {
                S_IFDIR if directory == ROOT && name == b"vopr" => directories.push((inode, top.clone())),
                S_IFDIR => directories.push((inode, path)),
                S_IFREG if content.end_of_data() > BYTES_MAX - all.bytes => all.left_out += 1,
                S_IFREG => {
                    let mut bytes = content.read(0, content.end_of_data());
                    if let Some(why) = FileKind::of_data(&name.escape_ascii().to_string(), &bytes) {
                        all.withheld.insert(path.strip_prefix(&top).unwrap_or(&path).into(), why);
                        continue;
                    }
                    secrets.blank(&mut bytes);
                    all.bytes += bytes.len();
                    all.copies.push((path, bytes, content.len() as u64));
                }
                _ => {}
            }
        }
    }
}

/// The same for a machine that runs. Also notes which files of the host it has read.
pub(super) fn copy_machine(inspection: &Inspection, machine: &mut Machine, node: ReplicaId, moment: &str) {
    let Some(all) = &inspection.files else { return };
    all.borrow_mut().read.extend(machine.host_files());
    copy_files(inspection, &machine.secrets(), machine.files(), node, moment);
}

/// Shows the processes of these commands to a debugger, if there is one.
pub(super) fn show_processes(inspection: &Inspection, node: &Node, is_late: bool) {
    let Some(show) = inspection.process else { return };
    for (name, process) in node.machine.real_processes(&node.commands()) {
        let machine = node.cluster.host_name(node.place.id);
        show(&NodeProcess { machine, is_late, name, id: process.id(), objects: process.objects() });
    }
}

/// The first line that a program prints for `--version`, if it then ends without an error. It runs on a simulated machine, since
/// a server that ignores the option would start.
pub(super) fn version((launch, root): (Launch, Arc<Root>)) -> Option<String> {
    let mut machine = Machine::new(0, 1, prepare(&[]), 0).with(root, Vec::new());
    machine.set_clocks(BOOTED, EPOCH);
    let id = machine.start(&Launch { arguments: vec!["--version".into()], ..launch }).ok()?;
    machine.close_input(id);
    let mut first = None;
    for _ in 0..VERSION_TURNS {
        for effect in machine.run().ok()? {
            match effect {
                Effect::Line(_, 1.., line) if line.contains(|it: char| it.is_ascii_digit()) => {
                    first.get_or_insert(line);
                }
                Effect::Sync(sync) => machine.synced(sync, true),
                _ => {}
            }
        }
        if let Some(ending) = machine.ending(id) {
            return first.filter(|_| ending == Ending::Exited(0));
        }
        let next = machine.deadline().filter(|next| *next < BOOTED + VERSION_TIME)?;
        machine.set_clocks(next, EPOCH + next - BOOTED);
    }
    None
}
