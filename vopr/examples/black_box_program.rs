//! The program that `vopr new --kind black-box` writes.

#[path = "../templates/black-box/lib.rs"]
mod black_box;

fn main() -> std::process::ExitCode {
    vopr::main_with::<black_box::Replica>()
}
