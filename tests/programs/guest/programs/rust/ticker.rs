//! A node for unique-ids whose ids depend on threads, timers, entropy and addresses.
use std::collections::hash_map::RandomState;
use std::hash::{BuildHasher, Hasher};
use std::io::BufRead;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, SystemTime};

static TICKS: Mutex<u32> = Mutex::new(0);

/// The JSON text of a field whose value is a string or a number.
fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let (_, rest) = line.split_once(&format!("\"{name}\":")).unwrap();
    rest.split([',', '}']).next().unwrap()
}

fn reply(request: &str, fields: &str) {
    let [src, dest, id] = ["dest", "src", "msg_id"].map(|name| field(request, name));
    println!(r#"{{"src":{src},"dest":{dest},"body":{{"in_reply_to":{id},{fields}}}}}"#);
}

/// The keys of a hash table come from the operating system.
fn random() -> u64 {
    RandomState::new().build_hasher().finish()
}

fn generate(request: &str) {
    thread::sleep(Duration::from_micros(random() % 50_000));
    let (now, process, ticks) = (SystemTime::now(), std::process::id(), TICKS.lock().unwrap());
    let id = format!("{now:?} {} {process} {request:p} {ticks}", random());
    reply(request, &format!(r#""type":"generate_ok","id":"{id}""#));
}

fn main() {
    for worker in 1..4 {
        thread::spawn(move || loop {
            thread::sleep(Duration::from_millis(100));
            let mut ticks = TICKS.lock().unwrap();
            *ticks = *ticks % 100_000 * 10 + worker;
        });
    }
    for line in std::io::stdin().lock().lines() {
        let line = line.unwrap();
        if field(&line, "type") == "\"init\"" {
            reply(&line, r#""type":"init_ok""#);
        } else {
            thread::spawn(move || generate(&line));
        }
    }
}
