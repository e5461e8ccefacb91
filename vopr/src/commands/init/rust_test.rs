//! `vopr init --kind test`: adds the example of an ordinary test to a package.

use std::path::Path;

use super::{Arguments, Done};
use crate::commands::test_project::{self, EXAMPLE, TEST};
use crate::commands::{cluster_project, scaffold};
use engine::base::error::Error;
use engine::base::{files, text};

pub(super) fn set_up(root: &Path, arguments: &Arguments) -> Result<Done, Error> {
    let path = root.join("Cargo.toml");
    let manifest: Option<toml::Table> = files::read_toml(&path, "a manifest")?.parse().ok();
    if !manifest.is_some_and(|manifest| manifest.contains_key("package")) {
        let path = text::path(&path);
        return Err(Error::usage(format!("{path} has no [package]; name the folder of the package to test")));
    }
    let origin = arguments.origin.resolve()?;
    let (mut written, mut kept) = scaffold::write(root, vec![(TEST.into(), EXAMPLE.into())])?;
    // GitHub finds workflows only at the top of a repository.
    let whole = root.canonicalize().map_err(|error| Error::io("read", root, &error, "check the path"))?;
    let top = whole.ancestors().find(|folder| folder.join(".git").exists()).unwrap_or(&whole);
    let folder = whole.strip_prefix(top).unwrap_or(&whole);
    let (is_new, is_there) = scaffold::write(top, vec![test_project::workflow(&folder.to_string_lossy(), &origin)])?;
    let warning = cluster_project::warning(&origin).filter(|_| !is_new.is_empty());
    let from_root = |file: String| "../".repeat(folder.iter().count()) + &file;
    written.extend(is_new.into_iter().map(from_root));
    kept.extend(is_there.into_iter().map(from_root));
    let enter = (root != Path::new(".")).then(|| format!("cd {}", text::path_argument(root)));
    let next = enter.into_iter().chain(test_project::additions(&origin)).chain(["cargo test --test vopr".into()]);
    let subject =
        format!("{TEST} is a working example with a planted bug. Replace its host and its client with yours.");
    let notes = origin.warning().into_iter().chain(warning).collect();
    Ok(Done { subject, written, kept, next: next.collect(), notes, ..Done::default() })
}
