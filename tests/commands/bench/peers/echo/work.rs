//! The work that every simulator does: each client calls a random other node with a number, waits
//! for the same number or a timeout, and calls again. Messages take about 1 ms, and none is lost.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

pub const NODES: usize = 5;
/// On each node.
pub const CLIENTS: usize = 4;
pub const PORT: u16 = 7;
pub const TIMEOUT: Duration = Duration::from_millis(100);
pub const MIN_LATENCY: Duration = Duration::from_micros(200);
pub const MAX_LATENCY: Duration = Duration::from_micros(1800);
/// In virtual time: long enough for the start of the process not to count.
pub const LENGTH: Duration = Duration::from_secs(30);

static MESSAGES: AtomicU64 = AtomicU64::new(0);

/// A request and its reply have arrived.
pub fn count_call() {
    MESSAGES.fetch_add(2, Ordering::Relaxed);
}

pub fn print_messages() {
    println!("{}", MESSAGES.load(Ordering::Relaxed));
}

/// Whom a client of `node` calls, in a pseudo-random order.
pub fn peers(node: usize, client: usize) -> impl Iterator<Item = usize> {
    let mut state = (node * CLIENTS + client) as u64;
    std::iter::repeat_with(move || {
        state = state.wrapping_mul(6364136223846793005).wrapping_add(1);
        (node + 1 + (state >> 33) as usize % (NODES - 1)) % NODES
    })
}
