//! The program `tribunal`: all of it is [`tribunal::cli`].

#[cfg(all(target_arch = "x86_64", target_env = "musl"))]
mod memmove;

#[global_allocator]
static ALLOCATOR: tribunal::cli::Allocator = tribunal::cli::Allocator;

fn main() {
    tribunal::cli::set_commit(tribunal_commit::commit!());
    tribunal::cli::main()
}
