//! `vopr man`: a manual page for each command.

use std::io;
use std::path::Path;

use clap::Command;
use clap_mangen::Man;
use engine::base::files::{self, Existing};

/// Writes the pages of a program and of its visible commands.
pub(crate) fn write(program: Command, folder: &Path) -> io::Result<()> {
    let mut program = program.disable_help_subcommand(true);
    program.build();
    let mut left = vec![program];
    while let Some(command) = left.pop() {
        left.extend(command.get_subcommands().filter(|it| !it.is_hide_set()).cloned());
        let page = Man::new(command);
        files::stream(&folder.join(page.get_filename()), Existing::Own, |to| page.render(to))?;
    }
    Ok(())
}
