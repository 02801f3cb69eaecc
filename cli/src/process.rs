//! The program as its own process. Only then may it take the steps that enforce a limit whatever the work does.

// musl's allocator is slow, and all threads share its one lock.
#[cfg(target_env = "musl")]
use mimalloc::MiMalloc as Heap;
#[cfg(not(target_env = "musl"))]
use std::alloc::System as Heap;

use std::alloc::{GlobalAlloc, Layout};
use std::cell::Cell;
use std::io::{stderr, stdin, stdout};
use std::ptr::null_mut;
use std::sync::atomic::{AtomicBool, AtomicPtr, AtomicUsize, Ordering};
use std::thread::sleep;
use std::time::Duration;

/// The process is this program, and nothing else.
static IS_OWN: AtomicBool = AtomicBool::new(false);
/// The work holds more memory than it may, so threads that allocate have to wait.
static BRAKE: AtomicBool = AtomicBool::new(false);
/// The number of threads that wait for memory that the system does not give.
static STARVED: AtomicUsize = AtomicUsize::new(0);
/// Memory that is freed when the system has no more, so that the results can still be reported.
static RESERVE: AtomicPtr<u8> = AtomicPtr::new(null_mut());

const RESERVED: Layout = Layout::new::<[u8; 32 << 20]>();

/// How long a thread waits while the brake is on. It holds no lock much longer, and lets nothing grow much.
const PAUSE: Duration = Duration::from_millis(20);
/// It waits once for this many bytes. A wait for each allocation would keep work with many small ones from ever ending.
const GROWTH: usize = 32 << 10;

thread_local! {
    /// This thread reports results or watches the others, so it never waits for memory.
    static TELLS: Cell<bool> = const { Cell::new(false) };
    /// The bytes that this thread has gained under the brake since it last waited.
    static GROWN: Cell<usize> = const { Cell::new(0) };
}

/// Runs the program with the arguments and the streams of the process, and then exits.
pub fn main() -> ! {
    tells();
    // WebAssembly starts in the root folder. The caller passes the real working directory.
    #[cfg(target_os = "wasi")]
    if let Some(folder) = std::env::var_os("PWD") {
        _ = std::env::set_current_dir(folder);
    }

    // The memory limit counts resident pages. Those that one check has freed must not count against the next.
    #[cfg(target_env = "musl")]
    mimalloc::option_set(mimalloc::sys::mi_option_purge_delay, 0);

    // SAFETY: the layout has a size.
    RESERVE.store(unsafe { Heap.alloc(RESERVED) }, Ordering::Relaxed);
    IS_OWN.store(true, Ordering::Relaxed);

    // The shells of Windows leave wildcards to the program.
    #[cfg(windows)]
    let args = wild::args_os();
    #[cfg(not(windows))]
    let args = std::env::args_os();
    std::process::exit(super::run(args, stdin(), &mut stdout(), &mut stderr()));
}

/// Whether the process may be ended from here.
pub(crate) fn is_own() -> bool {
    IS_OWN.load(Ordering::Relaxed)
}

/// Marks this thread as one that need not wait for memory, because it reports the results of the others or stops them.
pub(crate) fn tells() {
    TELLS.set(true);
}

/// Whether this thread may be held up.
fn works() -> bool {
    is_own() && !TELLS.get()
}

/// Sets whether the work has to wait for memory.
pub(crate) fn brake(is_on: bool) {
    BRAKE.store(is_on, Ordering::Relaxed);
}

/// Whether some work waits for memory that the system does not give.
pub(crate) fn is_starved() -> bool {
    STARVED.load(Ordering::Relaxed) > 0
}

/// The system's allocator (mimalloc with musl), for a process that keeps its memory limits. When there is no memory, a working
/// thread waits, and the watching threads stop it. The process does not abort, and its results are reported.
///
/// # Examples
/// ```
/// #[global_allocator]
/// static ALLOCATOR: tribunal_cli::Allocator = tribunal_cli::Allocator;
/// assert_eq!(vec![7; 1 << 20].len(), 1 << 20);
/// ```
#[derive(Clone, Copy, Default, Debug)]
pub struct Allocator;

impl Allocator {
    #[inline]
    fn get(bytes: usize, ask: impl Fn() -> *mut u8) -> *mut u8 {
        if BRAKE.load(Ordering::Relaxed) && works() {
            Self::slow_down(bytes);
        }
        let found = ask();
        if found.is_null() { Self::wait(&ask) } else { found }
    }

    #[cold]
    fn slow_down(bytes: usize) {
        GROWN.set(GROWN.get().saturating_add(bytes));
        if GROWN.get() >= GROWTH {
            GROWN.set(0);
            sleep(PAUSE);
        }
    }

    #[cold]
    fn wait(ask: &dyn Fn() -> *mut u8) -> *mut u8 {
        STARVED.fetch_add(1, Ordering::Relaxed);
        // A working thread waits until others are stopped. If that does not help, it waits for ever, and the process ends without
        // it.
        let mut found: *mut u8 = null_mut();
        while works() && found.is_null() {
            sleep(PAUSE);
            found = ask();
        }
        if found.is_null() {
            let reserve = RESERVE.swap(null_mut(), Ordering::Relaxed);
            if !reserve.is_null() {
                // SAFETY: it was allocated with this layout, and only the thread that takes it out frees it.
                unsafe { Heap.dealloc(reserve, RESERVED) };
                found = ask();
            }
        }
        STARVED.fetch_sub(1, Ordering::Relaxed);
        found
    }
}

// The methods are inlined into the program, because this crate is optimised for size.
// SAFETY: `Heap` does all the work and has the same contract. Waiting does not unwind.
unsafe impl GlobalAlloc for Allocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: as the caller promises.
        Self::get(layout.size(), || unsafe { Heap.alloc(layout) })
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: as the caller promises.
        Self::get(layout.size(), || unsafe { Heap.alloc_zeroed(layout) })
    }

    #[inline]
    unsafe fn realloc(&self, old: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: as the caller promises; where this fails, the old block stays as it is.
        Self::get(size.saturating_sub(layout.size()), || unsafe { Heap.realloc(old, layout, size) })
    }

    #[inline]
    unsafe fn dealloc(&self, old: *mut u8, layout: Layout) {
        if BRAKE.load(Ordering::Relaxed) {
            GROWN.set(GROWN.get().saturating_sub(layout.size()));
        }
        // SAFETY: as the caller promises.
        unsafe { Heap.dealloc(old, layout) }
    }
}
