//! A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//!
//!     let mut node = Node::new(());     // its argument becomes node.state
//!     node.on("echo", |node, request| node.reply(&request, json!({"echo": request.body["echo"]})));
//!     node.run();
//!
//! One callback runs at a time. Use no threads and no clocks, and BTreeMap instead of HashMap,
//! whose order differs from run to run. Print with eprintln!: stdout carries the messages.
#![allow(dead_code)]

pub use serde_json::{json, Value};
use std::collections::BTreeMap;

/// The request may have taken effect, or not.
pub const TIMEOUT: i64 = 0;
pub const NOT_SUPPORTED: i64 = 10;
/// It had no effect; the client tries another node.
pub const UNAVAILABLE: i64 = 11;
pub const KEY_DOES_NOT_EXIST: i64 = 20;
pub const PRECONDITION_FAILED: i64 = 22;

/// The body of a reply that says what went wrong.
pub fn error(code: i64, text: &str) -> Value {
    json!({"type": "error", "code": code, "text": text})
}

#[derive(Clone)]
pub struct Message {
    pub src: String,
    pub body: Value,
    now_ms: i64,
    wall_ms: i64,
}

type Handler<S> = fn(&mut Node<S>, Message);
type Callback<S> = Box<dyn FnOnce(&mut Node<S>, Value)>;

pub struct Node<S> {
    pub state: S,
    pub id: String,
    /// Of all nodes.
    pub ids: Vec<String>,
    /// Of the others.
    pub peers: Vec<String>,
    /// Never goes back.
    pub now_ms: i64,
    /// The time of day, which may jump.
    pub wall_ms: i64,
    handlers: BTreeMap<String, Handler<S>>,
    calls: BTreeMap<u64, Callback<S>>,
    next_id: u64,
    dice: u64,
    init: Message,
}

impl<S> Node<S> {
    /// Waits until Seedbed has told the node its name.
    pub fn new(state: S) -> Self {
        let init = receive();
        let id = text(&init.body["node_id"]);
        let ids: Vec<String> = serde_json::from_value(init.body["node_ids"].clone()).expect("init");
        let node = Node {
            state,
            peers: ids.iter().filter(|other| **other != id).cloned().collect(),
            id,
            ids,
            now_ms: init.now_ms,
            wall_ms: init.wall_ms,
            handlers: BTreeMap::new(),
            calls: BTreeMap::new(),
            next_id: init.body["sim"]["first_msg_id"].as_u64().expect("init"),
            dice: init.body["sim"]["seed"].as_u64().expect("init"),
            init,
        };
        node.send("sim", json!({"type": "hello", "sim": {"v": 1}}));
        node
    }

    pub fn on(&mut self, kind: &str, handler: Handler<S>) {
        self.handlers.insert(kind.to_string(), handler);
    }

    /// Wants no reply. It may be lost, delayed or duplicated.
    pub fn send(&self, dest: &str, body: Value) {
        self.write(dest, body, None);
    }

    /// Without a type, the body gets the request's with "_ok".
    pub fn reply(&self, request: &Message, mut body: Value) {
        if body["type"].is_null() {
            body["type"] = json!(text(&request.body["type"]) + "_ok");
        }
        if let Some(id) = request.body.get("msg_id") {
            body["in_reply_to"] = id.clone();
            self.send(&request.src, body);
        }
    }

    /// Calls back with the reply, which after `timeout_ms` is the error TIMEOUT.
    pub fn rpc<F>(&mut self, dest: &str, mut body: Value, timeout_ms: Option<u64>, then: F)
    where
        F: FnOnce(&mut Self, Value) + 'static,
    {
        body["msg_id"] = json!(self.next_id);
        self.calls.insert(self.next_id, Box::new(then));
        self.next_id += 1;
        self.write(dest, body, timeout_ms);
    }

    /// Calls back once so much virtual time has passed.
    pub fn after(&mut self, ms: u64, then: impl FnOnce(&mut Self) + 'static) {
        let sleep = json!({"type": "sleep", "ms": ms});
        self.rpc("sim", sleep, None, |node, _| then(node));
    }

    /// A number below `bound`, by the seed of the run.
    pub fn random(&mut self, bound: u64) -> u64 {
        self.dice = self.dice.wrapping_mul(6364136223846793005).wrapping_add(1);
        (self.dice >> 11) % bound
    }

    /// Serves for good.
    pub fn run(self) {
        self.ready();
        self.run_when_ready();
    }

    /// Lets requests in.
    pub fn ready(&self) {
        self.reply(&self.init, json!({}));
    }

    /// As `run`, but requests wait until a callback calls `ready`: after recovery, say.
    pub fn run_when_ready(mut self) {
        loop {
            self.send("sim", json!({"type": "done"}));
            let message = receive();
            (self.now_ms, self.wall_ms) = (message.now_ms, message.wall_ms);
            if let Some(id) = message.body["in_reply_to"].as_u64() {
                if let Some(then) = self.calls.remove(&id) {
                    then(&mut self, message.body);
                }
            } else if let Some(&handler) = self.handlers.get(&text(&message.body["type"])) {
                handler(&mut self, message);
            } else {
                self.reply(&message, error(NOT_SUPPORTED, "no handler"));
            }
        }
    }

    fn write(&self, dest: &str, body: Value, timeout_ms: Option<u64>) {
        let message = json!({"src": self.id, "dest": dest, "body": body, "timeout_ms": timeout_ms});
        println!("{message}");
    }
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_string()
}

fn receive() -> Message {
    let mut line = String::new();
    if std::io::stdin().read_line(&mut line).expect("stdin") == 0 {
        std::process::exit(0);
    }
    let mut message: Value = serde_json::from_str(&line).expect("a message");
    Message {
        src: text(&message["src"]),
        body: message["body"].take(),
        now_ms: message["now_ms"].as_i64().unwrap_or_default(),
        wall_ms: message["wall_ms"].as_i64().unwrap_or_default(),
    }
}
