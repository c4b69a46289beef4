//! Other libraries for shared text replay the traces of tests/commands/bench/text_bench.cc.
//!
//!     peers diamond-types|yrs TRACE [TIMES]
//!
//! Prints one line of JSON: the least processor time in milliseconds that it took to write the
//! trace, and to merge what both authors had written; the memory that the first author's text takes,
//! its size when it is stored, and a hash of it.

use std::alloc::{GlobalAlloc, Layout, System};
use std::sync::atomic::{AtomicUsize, Ordering};

use diamond_types::list::{encoding::EncodeOptions, ListCRDT};
use diamond_types::AgentId;
use yrs::{Doc, GetString, ReadTxn, StateVector, Text, TextRef, Transact, Update};
use yrs::updates::decoder::Decode;

/// The system's heap, with a count of the bytes in use.
struct Counted;
static IN_USE: AtomicUsize = AtomicUsize::new(0);

unsafe impl GlobalAlloc for Counted {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        IN_USE.fetch_add(layout.size(), Ordering::Relaxed);
        System.alloc(layout)
    }
    unsafe fn dealloc(&self, at: *mut u8, layout: Layout) {
        IN_USE.fetch_sub(layout.size(), Ordering::Relaxed);
        System.dealloc(at, layout)
    }
}

#[global_allocator]
static HEAP: Counted = Counted;

struct Edit {
    author: usize,
    position: usize,
    erased: usize,
    typed: String,
}

fn read_trace(path: &str) -> Vec<Edit> {
    let text = std::fs::read_to_string(path).expect("the trace cannot be read");
    text.lines()
        .map(|line| {
            let fields: Vec<&str> = line.split(' ').collect();
            let digits = fields[3];
            let bytes = (0..digits.len())
                .step_by(2)
                .map(|at| u8::from_str_radix(&digits[at..at + 2], 16).unwrap())
                .collect();
            Edit {
                author: fields[0].parse().unwrap(),
                position: fields[1].parse().unwrap(),
                erased: fields[2].parse().unwrap(),
                typed: String::from_utf8(bytes).unwrap(),
            }
        })
        .collect()
}

/// One author's copy of the text. Positions are those of ASCII text: bytes are characters.
trait Copy {
    fn new(author: usize) -> Self;
    fn erase(&mut self, position: usize, count: usize);
    fn insert(&mut self, position: usize, typed: &str);
    fn merge(&mut self, other: &Self);
    fn content(&self) -> String;
    fn stored(&self) -> usize;
}

struct Diamond {
    text: ListCRDT,
    agent: AgentId,
}

impl Copy for Diamond {
    fn new(author: usize) -> Self {
        let mut text = ListCRDT::new();
        let agent = text.get_or_create_agent_id(&author.to_string());
        Diamond { text, agent }
    }
    fn erase(&mut self, position: usize, count: usize) {
        self.text.delete_without_content(self.agent, position..position + count);
    }
    fn insert(&mut self, position: usize, typed: &str) {
        self.text.insert(self.agent, position, typed);
    }
    fn merge(&mut self, other: &Self) {
        self.text.oplog.add_missing_operations_from(&other.text.oplog);
        let version = self.text.oplog.local_version();
        self.text.branch.merge(&self.text.oplog, &version);
    }
    fn content(&self) -> String {
        self.text.branch.content().to_string()
    }
    fn stored(&self) -> usize {
        self.text.oplog.encode(EncodeOptions::default()).len()
    }
}

struct Yrs {
    doc: Doc,
    text: TextRef,
}

impl Copy for Yrs {
    fn new(author: usize) -> Self {
        let doc = Doc::with_client_id(author as u64);
        let text = doc.get_or_insert_text("text");
        Yrs { doc, text }
    }
    fn erase(&mut self, position: usize, count: usize) {
        self.text.remove_range(&mut self.doc.transact_mut(), position as u32, count as u32);
    }
    fn insert(&mut self, position: usize, typed: &str) {
        self.text.insert(&mut self.doc.transact_mut(), position as u32, typed);
    }
    fn merge(&mut self, other: &Self) {
        let seen = self.doc.transact().state_vector();
        let news = other.doc.transact().encode_state_as_update_v1(&seen);
        self.doc.transact_mut().apply_update(Update::decode_v1(&news).unwrap()).unwrap();
    }
    fn content(&self) -> String {
        self.text.get_string(&self.doc.transact())
    }
    fn stored(&self) -> usize {
        self.doc.transact().encode_state_as_update_v1(&StateVector::default()).len()
    }
}

/// Processor time in milliseconds.
fn now() -> f64 {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    unsafe { libc::clock_gettime(libc::CLOCK_THREAD_CPUTIME_ID, &mut time) };
    time.tv_sec as f64 * 1e3 + time.tv_nsec as f64 / 1e6
}

/// FNV-1a, 64 bits.
fn hash(text: &str) -> u64 {
    text.bytes().fold(0xcbf29ce484222325, |hash, byte| {
        (hash ^ byte as u64).wrapping_mul(0x100000001b3)
    })
}

fn write<T: Copy>(trace: &[Edit]) -> [T; 2] {
    let mut copies = [T::new(1), T::new(2)];
    for edit in trace {
        let copy = &mut copies[edit.author - 1];
        if edit.erased > 0 {
            copy.erase(edit.position, edit.erased);
        }
        if !edit.typed.is_empty() {
            copy.insert(edit.position, &edit.typed);
        }
    }
    copies
}

fn replay<T: Copy>(trace: &[Edit], times: usize) {
    let (mut writing, mut merging) = (f64::MAX, f64::MAX);
    let (mut memory, mut stored, mut content) = (0, 0, String::new());
    for _ in 0..times {
        let before = IN_USE.load(Ordering::Relaxed);
        let start = now();
        let [mut first, second] = write::<T>(trace);
        writing = writing.min(now() - start);
        memory = IN_USE.load(Ordering::Relaxed) - before;
        let start = now();
        first.merge(&second);
        merging = merging.min(now() - start);
        stored = first.stored();
        content = first.content();
    }
    println!(
        "{{\"write_ms\": {writing}, \"merge_ms\": {merging}, \"memory\": {memory}, \
         \"stored\": {stored}, \"hash\": \"{:016x}\"}}",
        hash(&content)
    );
}

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, library, path, rest @ ..] = &arguments[..] else {
        eprintln!("usage: peers diamond-types|yrs TRACE [TIMES]");
        std::process::exit(2);
    };
    let trace = read_trace(path);
    let times = rest.first().map_or(1, |times| times.parse().unwrap());
    match library.as_str() {
        "diamond-types" => replay::<Diamond>(&trace, times),
        "yrs" => replay::<Yrs>(&trace, times),
        _ => panic!("no such library: {library}"),
    }
}
