//! The program `tribunal`: all of it is in [`tribunal_cli`].

#[cfg(all(target_arch = "x86_64", target_env = "musl"))]
mod memmove;

#[global_allocator]
static ALLOCATOR: tribunal_cli::Allocator = tribunal_cli::Allocator;

fn main() {
    tribunal_cli::set_commit(tribunal_commit::commit!());
    tribunal_cli::main()
}
