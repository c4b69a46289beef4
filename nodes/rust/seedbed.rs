//! A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//!
//!     let mut node = Node::new(());     // its argument becomes node.state
//!     node.on("echo", |node, request| node.reply(&request, json!({"echo": request.body["echo"]})));
//!     node.run();
//!
//! A client takes turns, and records its operations:
//!
//!     node.on_turn(|node, turn| {
//!         let op = node.invoke("echo", json!("hi"), Value::Null);
//!         node.rpc("n1", json!({"type": "echo", "echo": "hi"}), Some(100), |node, reply| {
//!             if reply["type"] == "error" {
//!                 op.unknown(reply["text"].clone());
//!             } else {
//!                 op.ok(reply["echo"].clone());
//!                 node.always(reply["echo"] == "hi", "the echo is the request", reply);
//!             }
//!             turn.end();
//!         });
//!     });
//!
//! One callback runs at a time. Use no threads and no clocks, and BTreeMap instead of HashMap,
//! whose order differs from run to run. Print with eprintln!: stdout carries the messages.
//!
//! In a scenario with protocol "servers", a node sends no messages. Sockets, threads and clocks are
//! simulated there, so a handler may block. A thread that records makes a Node of its own.
//!
//!     node.on_turn(|node, turn| {
//!         let op = node.invoke("read", (), "x");
//!         match get(&node.addresses("store")[0], "x") {
//!             Ok(value) => op.ok(value),
//!             Err(error) => op.unknown(error.to_string()),
//!         }
//!         turn.end();
//!     });
#![allow(dead_code)]

pub use serde_json::{json, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Write};
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{mpsc, Arc};
use std::time::{Duration, Instant, SystemTime};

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

/// A client's turn. The next one comes only after `end`.
#[must_use = "the client gets no further turn until this one has ended"]
pub struct Turn {
    pub number: u64,
    /// All faults have ended.
    pub is_final: bool,
    /// How many operations the client may start at once: 1, except in some runs with workload.vary.
    pub burst: u64,
    /// In some of those runs: the client may give an operator's command.
    pub is_for_operator: bool,
    node_id: String,
    end: TurnEnd,
}

enum TurnEnd {
    Reply(Message),
    Event(mpsc::SyncSender<Event>),
}

impl Turn {
    pub fn end(self) {
        match self.end {
            TurnEnd::Reply(request) => {
                let reply = json!({"type": "turn_ok", "in_reply_to": request.body["msg_id"]});
                write_message(&self.node_id, &request.src, reply, None);
            }
            TurnEnd::Event(events) => events.send(Event::TurnEnded).expect("a running node"),
        }
    }
}

/// An operation that has begun. One that never ends counts as unknown.
#[must_use = "end the operation with ok, fail or unknown"]
pub struct Operation {
    recorder: Recorder,
    id: u64,
}

impl Operation {
    /// It happened, with this result. That of a write is the value written, and that of a read
    /// that found nothing is null.
    pub fn ok(self, result: impl Into<Value>) {
        self.end("ok", "value", result.into());
    }

    /// It did not happen, and never will.
    pub fn fail(self, error: impl Into<Value>) {
        self.end("fail", "error", error.into());
    }

    /// It may have happened, or may still happen, as after a timeout.
    pub fn unknown(self, error: impl Into<Value>) {
        self.end("unknown", "error", error.into());
    }

    fn end(self, outcome: &str, field: &str, value: Value) {
        let record = json!({"type": outcome, "id": self.id, field: value});
        self.recorder.record(record);
    }
}

/// The keys, values and operations that `workload { vary: true }` has drawn for this run. The
/// methods use the node's `random`, so call them within a turn.
pub struct Workload<'a, S> {
    node: &'a mut Node<S>,
}

impl<S> Workload<'_, S> {
    /// All keys, for final reads.
    pub fn keys(&self) -> Vec<String> {
        let numbers = 0..self.shape("keys", 5);
        numbers.map(|number| format!("k{number}")).collect()
    }

    pub fn max_value_bytes(&self) -> u64 {
        self.shape("max_value_bytes", 0)
    }

    pub fn key(&mut self) -> String {
        format!("k{}", self.node.random(self.shape("keys", 5)))
    }

    /// One of the names; repeat a name to raise its odds. A run may leave out any but the first.
    pub fn choose<'n>(&mut self, names: &[&'n str]) -> &'n str {
        if names.is_empty() {
            misuse("choose() needs at least one name");
        }
        let omitted = self.shape("omitted_operations", 0);
        let (mut kept, mut positions) = (Vec::new(), BTreeMap::new());
        for &name in names {
            let next = positions.len();
            let position = *positions.entry(name).or_insert(next);
            if position == 0 || (omitted >> (position % 32)) & 1 == 0 {
                kept.push(name);
            } else if self.node.reported_omissions.insert(name.to_string()) {
                self.node.observe("omitted operation", name);
            }
        }
        kept[self.node.random(kept.len() as u64) as usize]
    }

    /// `text`, padded with letters to a drawn size. With `may_be_empty`, one value in 16 is "".
    pub fn value(&mut self, text: &str, may_be_empty: bool) -> String {
        let size = self.node.random(self.max_value_bytes() + 1) >> self.node.random(8);
        let mut dice = self.node.random(u64::MAX); // later draws do not depend on the size
        if roll(&mut dice, 16) == 0 && may_be_empty && self.max_value_bytes() > 0 {
            return String::new();
        }
        let letter = |_| char::from(b'a' + roll(&mut dice, 26) as u8);
        let padding = (text.len() as u64..size).map(letter);
        text.chars().chain(padding).collect()
    }

    /// What a history holds of a value. Past 64 bytes, that is "PREFIX#LENGTH#CRC32".
    pub fn digest(&self, value: impl AsRef<[u8]>) -> String {
        let bytes = value.as_ref();
        if bytes.len() <= 64 {
            return String::from_utf8_lossy(bytes).into_owned();
        }
        let mut crc = u32::MAX;
        for &byte in bytes {
            crc ^= u32::from(byte);
            for _ in 0..8 {
                crc = (crc >> 1) ^ ((crc & 1) * 0xedb88320);
            }
        }
        let shown = |&byte: &u8| if byte < 128 { char::from(byte) } else { '?' };
        let prefix: String = bytes[..12].iter().map(shown).collect();
        format!("{prefix}#{}#{:08x}", bytes.len(), !crc)
    }

    fn shape(&self, field: &str, default: u64) -> u64 {
        let shape = &self.node.init.body["workload"];
        shape[field].as_u64().unwrap_or(default)
    }
}

/// Sends records as messages of the node, or with real servers appends them to a file.
#[derive(Clone)]
enum Recorder {
    Messages(String),
    File(Arc<std::fs::File>),
}

impl Recorder {
    fn record(&self, record: Value) {
        match self {
            Recorder::Messages(node_id) => write_message(node_id, "sim", record, None),
            Recorder::File(file) => {
                // One call, so that records of different threads do not mix.
                let line = format!("{record}\n");
                file.as_ref().write_all(line.as_bytes()).expect("a record");
            }
        }
    }
}

/// What a node has only in a scenario with protocol "servers".
struct RealServers<S> {
    roles: Value,
    started: Instant,
    sender: mpsc::SyncSender<Event>,
    events: mpsc::Receiver<Event>,
    /// By the time that they are due, and then in the order in which they were set.
    timers: BTreeMap<(Instant, u64), Callback<S>>,
    ready: std::cell::Cell<bool>,
}

enum Event {
    /// A line of stdin, which is empty after the last turn.
    Turn(String),
    TurnEnded,
}

/// The number of operations of this process.
static OPERATIONS: AtomicU64 = AtomicU64::new(0);

/// The kinds of assertion, for `declare`.
#[derive(Clone, Copy, Debug)]
pub enum Assertion {
    Always,
    Sometimes,
    Reachable,
    Unreachable,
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
    /// Its role in the scenario, or "".
    pub role: String,
    /// The ids of each role's nodes.
    pub roles: BTreeMap<String, Vec<String>>,
    /// Never goes back.
    pub now_ms: i64,
    /// The time of day, which may jump.
    pub wall_ms: i64,
    handlers: BTreeMap<String, Handler<S>>,
    calls: BTreeMap<u64, Callback<S>>,
    describe_state: Option<fn(&S) -> Value>,
    turn_handler: Option<fn(&mut Node<S>, Turn)>,
    recorder: Recorder,
    servers: Option<RealServers<S>>,
    next_id: u64,
    dice: u64,
    reported_omissions: BTreeSet<String>,
    init: Message,
}

impl<S> Node<S> {
    /// Waits until Seedbed has told the node its name.
    pub fn new(state: S) -> Self {
        let records = std::env::var_os("SEEDBED_RECORDS").filter(|path| !path.is_empty());
        let (init, servers) = match records {
            Some(_) => join_real_servers(),
            None => (receive(), None),
        };
        let id = text(&init.body["node_id"]);
        let recorder = match records {
            Some(path) => {
                let file = std::fs::OpenOptions::new().append(true).open(path);
                Recorder::File(Arc::new(file.expect("$SEEDBED_RECORDS")))
            }
            None => Recorder::Messages(id.clone()),
        };
        let ids: Vec<String> = serde_json::from_value(init.body["node_ids"].clone()).expect("init");
        let node = Node {
            state,
            peers: ids.iter().filter(|other| **other != id).cloned().collect(),
            id,
            ids,
            role: text(&init.body["role"]),
            roles: serde_json::from_value(init.body["roles"].clone()).unwrap_or_default(),
            now_ms: init.now_ms,
            wall_ms: init.wall_ms,
            handlers: BTreeMap::new(),
            calls: BTreeMap::new(),
            describe_state: None,
            turn_handler: None,
            recorder,
            servers,
            next_id: init.body["sim"]["first_msg_id"].as_u64().expect("init"),
            dice: init.body["sim"]["seed"].as_u64().expect("init"),
            reported_omissions: BTreeSet::new(),
            init,
        };
        if node.servers.is_none() {
            node.send("sim", json!({"type": "hello", "sim": {"v": 1}}));
        }
        node
    }

    /// With real servers: the IP addresses of a role's nodes. `roles` has their host names.
    pub fn addresses(&self, role: &str) -> Vec<String> {
        let servers = self.servers.as_ref().unwrap_or_else(|| {
            misuse("addresses() needs a scenario with protocol \"servers\": use roles and rpc()")
        });
        if !self.roles.contains_key(role) {
            let roles = self.roles.keys();
            misuse(&format!("there is no role {role}, only {roles:?}"));
        }
        of_each_node(&servers.roles[role], "address")
    }

    pub fn on(&mut self, kind: &str, handler: Handler<S>) {
        self.require_messages();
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
        if let Some(servers) = &mut self.servers {
            self.next_id += 1;
            let due = (Instant::now() + Duration::from_millis(ms), self.next_id);
            servers.timers.insert(due, Box::new(|node, _| then(node)));
            return;
        }
        let sleep = json!({"type": "sleep", "ms": ms});
        self.rpc("sim", sleep, None, |node, _| then(node));
    }

    /// A number below `bound`, by the seed of the run.
    pub fn random(&mut self, bound: u64) -> u64 {
        roll(&mut self.dice, bound)
    }

    pub fn workload(&mut self) -> Workload<'_, S> {
        Workload { node: self }
    }

    /// Sets what a client does in a turn. The handler, or one of its callbacks, must end the turn.
    /// `random` is seeded anew for each turn, so that the shrinker can remove the other turns.
    pub fn on_turn(&mut self, handler: fn(&mut Node<S>, Turn)) {
        self.turn_handler = Some(handler);
        if self.servers.is_some() {
            return;
        }
        self.on("turn", |node, request| {
            node.dice = request.body["seed"].as_u64().expect("turn");
            let turn = Turn {
                number: request.body["number"].as_u64().expect("turn"),
                is_final: request.body["final"] == true,
                burst: request.body["burst"].as_u64().unwrap_or(1),
                is_for_operator: request.body["operator"] == true,
                node_id: node.id.clone(),
                end: TurnEnd::Reply(request),
            };
            node.turn_handler.expect("on_turn")(node, turn);
        });
    }

    /// Records that the operation `f` begins. `value` and `key` may be null, or `()`.
    pub fn invoke(&mut self, f: &str, value: impl Into<Value>, key: impl Into<Value>) -> Operation {
        let mut id = OPERATIONS.fetch_add(1, Ordering::Relaxed) + 1;
        if self.servers.is_some() {
            // The processes of a node share the file of records.
            id += u64::from(std::process::id()) * 1_000_000_000;
        }
        let (value, key) = (value.into(), key.into());
        let record = json!({"type": "invoke", "id": id, "f": f, "value": value, "key": key});
        self.recorder.record(record);
        let recorder = self.recorder.clone();
        Operation { recorder, id }
    }

    /// The run fails if `condition` is false, and the report shows `details`. The node goes on.
    /// Keep `name` constant, and put what varies into `details`, which may be `()`.
    #[track_caller]
    pub fn always(&self, condition: bool, name: &str, details: impl Into<Value>) {
        let record = json!({"kind": "always", "name": name, "holds": condition});
        self.send_assertion(record, !condition, details);
    }

    /// A hunt has a gap in its coverage unless `condition` is true at least once.
    pub fn sometimes(&self, condition: bool, name: &str, details: impl Into<Value>) {
        let record = json!({"kind": "sometimes", "name": name, "holds": condition});
        self.send_assertion(record, false, details);
    }

    /// Hunts count the runs that get here. After `declare`, one of them must.
    pub fn reachable(&self, name: &str, details: impl Into<Value>) {
        self.send_assertion(json!({"kind": "reachable", "name": name}), false, details);
    }

    /// The run fails if it gets here. The node goes on.
    #[track_caller]
    pub fn unreachable(&self, name: &str, details: impl Into<Value>) {
        self.send_assertion(json!({"kind": "unreachable", "name": name}), true, details);
    }

    /// Announces an assertion, so that a hunt that never reaches it has a gap.
    pub fn declare(&self, name: &str, kind: Assertion) {
        let kind = format!("{kind:?}").to_lowercase();
        let record = json!({"type": "declare", "kind": kind, "name": name});
        self.recorder.record(record);
    }

    /// Records a fact for the scenario's checker.
    pub fn observe(&self, name: &str, value: impl Into<Value>) {
        let record = json!({"type": "observe", "name": name, "value": value.into()});
        self.recorder.record(record);
    }

    /// Shows the object that `describe` makes of `state` in `seedbed play`, after each step of the
    /// node. It is called only if the scenario sets show_state.
    pub fn show_state(&mut self, describe: fn(&S) -> Value) {
        if self.servers.is_some() {
            misuse(r#"with protocol "servers", use observe("state", ...)"#);
        }
        if self.init.body["sim"]["show_state"] == true {
            self.describe_state = Some(describe);
        }
    }

    /// Tells guided hunts how far the node is from something rare: smaller is nearer.
    pub fn near_miss(&self, name: &str, distance: f64) {
        let record = json!({"type": "near_miss", "name": name, "distance": distance});
        self.recorder.record(record);
    }

    /// Serves for good. A client of real servers exits after its last turn and its last timer.
    pub fn run(self) {
        self.ready();
        self.run_when_ready();
    }

    /// Lets requests in.
    pub fn ready(&self) {
        match &self.servers {
            Some(servers) => servers.ready.set(true),
            None => self.reply(&self.init, json!({})),
        }
    }

    /// As `run`, but requests wait until a callback calls `ready`: after recovery, say.
    pub fn run_when_ready(mut self) {
        if self.servers.is_some() {
            self.run_with_real_servers();
        }
        loop {
            if let Some(describe) = self.describe_state {
                let record = json!({"type": "observe", "name": "state", "page_only": true,
                                    "value": describe(&self.state)});
                self.recorder.record(record);
            }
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

    // A turn is requested only between callbacks.
    fn run_with_real_servers(mut self) -> ! {
        let (mut busy, mut finished) = (false, false);
        loop {
            let servers = self.servers.as_mut().expect("real servers");
            if servers.ready.get() && self.turn_handler.is_some() && !busy {
                busy = true;
                self.recorder.record(json!({"type": "turn", "kinds": true}));
                let sender = servers.sender.clone();
                std::thread::spawn(move || {
                    let mut line = String::new();
                    std::io::stdin().read_line(&mut line).expect("stdin");
                    sender.send(Event::Turn(line))
                });
            }
            let timer = servers.timers.keys().next().copied();
            let event = match timer {
                None if finished => std::process::exit(0),
                None => servers.events.recv().ok(),
                Some((due, _)) => {
                    let timeout = due.saturating_duration_since(Instant::now());
                    servers.events.recv_timeout(timeout).ok()
                }
            };
            (self.now_ms, self.wall_ms) = (servers.started.elapsed().as_millis() as i64, wall_ms());
            match event {
                Some(Event::TurnEnded) => busy = false,
                Some(Event::Turn(line)) if line.is_empty() => finished = true,
                Some(Event::Turn(line)) => {
                    let end = TurnEnd::Event(servers.sender.clone());
                    self.begin_turn(&line, end);
                }
                None => {
                    let then = timer.and_then(|timer| servers.timers.remove(&timer));
                    then.expect("a timer")(&mut self, Value::Null);
                }
            }
        }
    }

    fn begin_turn(&mut self, line: &str, end: TurnEnd) {
        let words: Vec<&str> = line.split_whitespace().collect();
        self.dice = words[2].parse().expect("turn");
        let kind = words.get(3).copied().unwrap_or("");
        let burst = kind.strip_prefix("burst=");
        let turn = Turn {
            number: words[0].parse().expect("turn"),
            is_final: words[1] == "final",
            burst: burst.map_or(1, |count| count.parse().expect("turn")),
            is_for_operator: kind == "operator",
            node_id: self.id.clone(),
            end,
        };
        self.turn_handler.expect("on_turn")(self, turn);
    }

    fn require_messages(&self) {
        if self.servers.is_some() {
            misuse(
                "a scenario with protocol \"servers\" has no messages between nodes: instead of \
                 on(), send() and rpc(), use files, and sockets to addresses(role)",
            );
        }
    }

    // Reports show details only of a violation, so no others are sent.
    #[track_caller]
    fn send_assertion(&self, mut record: Value, violated: bool, details: impl Into<Value>) {
        record["type"] = json!("assert");
        if violated {
            let caller = std::panic::Location::caller();
            let file = source_path(Path::new(caller.file()));
            record["place"] = json!(format!("{file}:{}", caller.line()));
            record["details"] = details.into();
        }
        self.recorder.record(record);
    }

    fn write(&self, dest: &str, body: Value, timeout_ms: Option<u64>) {
        self.require_messages();
        write_message(&self.id, dest, body, timeout_ms);
    }
}

/// Advances the generator `dice`, and returns a number below `bound`.
fn roll(dice: &mut u64, bound: u64) -> u64 {
    *dice = dice.wrapping_mul(6364136223846793005).wrapping_add(1);
    (*dice >> 11) % bound
}

/// Ends the program. A panic could be caught or end only its thread, and the run would then pass.
fn misuse(what: &str) -> ! {
    eprintln!("seedbed: {what}");
    std::process::exit(2)
}

/// The path from the working directory if the file lies below that, and otherwise its base name.
fn source_path(file: &Path) -> String {
    let directory = std::env::current_dir().unwrap_or_default();
    let shown = match file.strip_prefix(directory).unwrap_or(file) {
        path if path.is_relative() && !path.starts_with("..") && path.exists() => path.as_os_str(),
        path => path.file_name().unwrap_or_default(),
    };
    shown.to_string_lossy().into_owned()
}

/// Also returns what the message `init` says in other scenarios.
fn join_real_servers<S>() -> (Message, Option<RealServers<S>>) {
    let description = std::fs::read("/proc/seedbed/node.json").expect("node.json");
    let mut node: Value = serde_json::from_slice(&description).expect("node.json");
    let mut roles = BTreeMap::new();
    for (role, members) in node["roles"].as_object().expect("roles") {
        roles.insert(role.clone(), of_each_node(members, "name"));
    }
    let mut ids: Vec<&String> = roles.values().flatten().collect();
    ids.retain(|id| id.starts_with('n'));
    ids.sort_by_key(|id| (id.len(), *id));
    let mut seed = [0; 8]; // /dev/urandom follows the seed of the run
    let mut entropy = std::fs::File::open("/dev/urandom").expect("/dev/urandom");
    entropy.read_exact(&mut seed).expect("/dev/urandom");
    let init = Message {
        src: "sim".to_string(),
        body: json!({"node_id": node["name"], "node_ids": ids, "role": node["role"], "roles": roles,
                     "workload": node["workload"],
                     "sim": {"first_msg_id": 0, "seed": u64::from_le_bytes(seed)}}),
        now_ms: 0,
        wall_ms: wall_ms(),
    };
    let (sender, events) = mpsc::sync_channel(1); // a turn's two events never wait together
    let servers = RealServers {
        roles: node["roles"].take(),
        started: Instant::now(),
        sender,
        events,
        timers: BTreeMap::new(),
        ready: false.into(),
    };
    (init, Some(servers))
}

fn of_each_node(members: &Value, field: &str) -> Vec<String> {
    let members = members.as_array().into_iter().flatten();
    members.map(|member| text(&member[field])).collect()
}

fn wall_ms() -> i64 {
    let since_epoch = SystemTime::UNIX_EPOCH.elapsed();
    since_epoch.unwrap_or_default().as_millis() as i64
}

fn write_message(src: &str, dest: &str, body: Value, timeout_ms: Option<u64>) {
    let message = json!({"src": src, "dest": dest, "body": body, "timeout_ms": timeout_ms});
    println!("{message}");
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
