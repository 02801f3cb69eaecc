//! Reading and checking an append-only file takes memory in proportion to its length.

use std::alloc::{GlobalAlloc, Layout, System};
use std::sync::atomic::{AtomicUsize, Ordering};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{ReadOptions, read_bytes};

/// All bytes that were ever allocated. They bound the bytes that were copied, too.
static ALLOCATED: AtomicUsize = AtomicUsize::new(0);

struct Counting;

// SAFETY: the system's allocator does all the work.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        ALLOCATED.fetch_add(layout.size(), Ordering::Relaxed);
        // SAFETY: as the caller promises.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: as the caller promises.
        unsafe { System.dealloc(block, layout) }
    }
}

#[global_allocator]
static ALLOCATOR: Counting = Counting;

/// The bytes that it takes to find out whether recovery kept all of `appends` appends, if it kept `kept`.
fn cost(appends: usize, kept: usize) -> usize {
    let append = "*3\r\n$6\r\nAPPEND\r\n$3\r\nlog\r\n$5\r\nentry\r\n";
    let text = format!(
        "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n{}recovered log={}\n",
        append.repeat(appends),
        "entry".repeat(kept)
    );
    let before = ALLOCATED.load(Ordering::Relaxed);

    let history =
        read_bytes(text.as_bytes(), "test", &ReadOptions::new()).unwrap().remove(0).history.unwrap();
    let verdict = check(&history, Model::Linearizable, &Options::default()).unwrap().verdict;
    assert_eq!(matches!(verdict, Decision::Consistent(_)), kept == appends, "{verdict:?}");
    ALLOCATED.load(Ordering::Relaxed) - before
}

#[test]
fn appends_to_one_key_take_linear_memory() {
    for lost in [0, 1] {
        let (short, long) = (cost(500, 500 - lost), cost(4_000, 4_000 - lost));
        assert!(long < 12 * short, "{short} bytes, and {long} for eight times as many commands");
    }
}
