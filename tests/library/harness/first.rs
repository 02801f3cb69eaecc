use std::collections::VecDeque;
use std::sync::Mutex;
use tribunal::Driver;
use tribunal::spec::{Queue, QueueOp};

/// Runs random scenarios on threads, checks each run, and shrinks one that fails.
#[test]
fn the_queue_is_linearizable() {
    Driver::new(Queue::new()).seed(1).run(Mutex::<VecDeque<_>>::default, |queue, op| match op {
        QueueOp::Enqueue { value } => {
            queue.lock().unwrap().push_back(value);
            None
        }
        QueueOp::Dequeue => queue.lock().unwrap().pop_front(),
    });
}
