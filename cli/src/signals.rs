//! The signals that stop the work. A signal that the caller ignores, as `nohup` does and a script for its background jobs, stays
//! ignored.

#[cfg(unix)]
use signal_hook::{consts::signal::*, flag};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};

/// The flag that SIGINT and SIGTERM raise. While it is up, they end the process.
pub(crate) fn stop_flag() -> Arc<AtomicBool> {
    static FLAG: OnceLock<Arc<AtomicBool>> = OnceLock::new();

    let stop = FLAG.get_or_init(|| {
        let stop = Arc::new(AtomicBool::new(false));
        #[cfg(unix)]
        for signal in [SIGINT, SIGTERM].into_iter().filter(|&signal| !is_ignored(signal)) {
            // Where a handler cannot be set, the signal ends the process: no verdict, but no false one.
            _ = flag::register_conditional_default(signal, Arc::clone(&stop));
            _ = flag::register(signal, Arc::clone(&stop));
        }
        stop
    });
    Arc::clone(stop)
}

/// The flag that stops the test of a live system. A second signal does not end the process, because faults must be healed first.
#[cfg(all(feature = "run", not(target_family = "wasm")))]
pub(crate) fn stop_flag_of_run() -> Arc<AtomicBool> {
    let stop = Arc::new(AtomicBool::new(false));

    #[cfg(unix)]
    {
        for signal in [SIGINT, SIGQUIT, SIGTERM, SIGHUP].into_iter().filter(|&signal| !is_ignored(signal)) {
            _ = flag::register(signal, Arc::clone(&stop));
        }
        // A limit on the size of files then gives an error, as a full disk does.
        _ = flag::register(SIGXFSZ, Arc::default());
    }
    stop
}

#[cfg(unix)]
fn is_ignored(signal: i32) -> bool {
    // SAFETY: zeroes are a valid `sigaction`. Without a new action, the call only fills in the current one.
    unsafe {
        let mut current: libc::sigaction = std::mem::zeroed();
        libc::sigaction(signal, std::ptr::null(), &raw mut current) == 0
            && current.sa_sigaction == libc::SIG_IGN
    }
}
