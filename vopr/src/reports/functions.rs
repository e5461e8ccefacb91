//! Which functions of servers the campaigns of a data directory have reached.

use std::fmt::Write;

use engine::base::format::printable;
use engine::base::table::Table;
use engine::base::terminal::grouped;
use engine::campaigns::functions::{PackageReach, ProgramReach};
use serde_json::{Value, json};

/// How many functions of these packages were reached, and how many they have.
fn counts(packages: &[PackageReach]) -> (usize, usize) {
    let reached = packages.iter().map(|package| package.reached).sum();
    (reached, reached + packages.iter().map(|package| package.unreached.len()).sum::<usize>())
}

/// Such as "412 of 1,100".
fn share(packages: &[PackageReach]) -> String {
    let (reached, all) = counts(packages);
    format!("{} of {}", grouped(reached as u64), grouped(all as u64))
}

/// A line about a program.
pub(crate) fn line(ProgramReach { path, problem, packages }: &ProgramReach) -> String {
    match problem {
        Some(why) => {
            format!(
                "{} has no injection points in functions: {}; its others are searched\n",
                printable(path),
                printable(why)
            )
        }
        None => format!("{}: {} functions reached\n", printable(path), share(packages)),
    }
}

/// Its packages; empty if it has at most one, since its line then says it all.
pub(crate) fn table(program: &ProgramReach) -> String {
    let mut table = Table::new(["package", "functions reached"]);
    for package in &program.packages {
        table.add_row([printable(&package.name), share(std::slice::from_ref(package))]);
    }
    if program.packages.len() > 1 { format!("{table}\n") } else { String::new() }
}

/// Its functions that no run has entered.
pub(crate) fn unreached(program: &ProgramReach) -> String {
    let mut text = String::new();
    for package in program.packages.iter().filter(|package| !package.unreached.is_empty()) {
        let _ = writeln!(text, "not reached in {}:", printable(&package.name));
        package.unreached.iter().for_each(|name| _ = writeln!(text, "    {}", printable(name)));
    }
    text
}

/// A program as JSON, without its packages.
pub(crate) fn summary(program: &ProgramReach) -> Value {
    let (reached, all) = counts(&program.packages);
    json!({ "program": program.path, "problem": program.problem, "reached": reached, "all": all })
}

/// The same with its packages and, with `has_names`, their functions that no run has entered.
pub(crate) fn json(program: &ProgramReach, has_names: bool) -> Value {
    let package = |package: &PackageReach| {
        let (reached, all) = counts(std::slice::from_ref(package));
        let mut value = json!({ "name": package.name, "reached": reached, "all": all });
        if has_names {
            value["unreached"] = json!(package.unreached);
        }
        value
    };
    let mut value = summary(program);
    value["packages"] = program.packages.iter().map(package).collect();
    value
}
