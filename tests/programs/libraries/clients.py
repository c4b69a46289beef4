"""The same program in each language, for servers_test.py. Its first argument says what it does.

client      reads and writes the register of SERVER, with the language's own sockets
facts       records what the node knows, and fails an assertion; it does not call run()
idle        calls run() with a timer, and without a turn handler
timer       ends each turn from a timer, after an operation that an exception leaves unknown
kinds       records the number, the width and the operator's flag of each turn
throws      throws in its last turn, after it has ended that turn where the library allows it
others      one mistake each, within a handler for exceptions where the language has those
"""

SERVER = """
import os, socket, sys
log = open("/data/log", "a+")
os.fsync(os.open("/data", os.O_RDONLY))
log.seek(0)
value = (log.read().split() or [""])[-1]
listener = socket.create_server(("", 7000))
while True:
    connection, _ = listener.accept()
    connection.settimeout(0.3)
    try:
        words = connection.recv(100).decode().split()
        if words[:1] == ["put"]:
            value = words[1]
            print(value, file=log, flush=True)
            if "sync" in sys.argv:
                os.fsync(log.fileno())
        connection.sendall(f"={value}".encode())
    except OSError:
        pass
    connection.close()
"""

PYTHON = """
import random, socket, sys, threading, time
from seedbed import Node, digest
n, mode = Node(), sys.argv[1]

def ask(text):
    with socket.create_connection((n.addresses("kv")[0], 7000), timeout=0.3) as connection:
        connection.sendall(text.encode())
        return connection.recv(100).split(b"=")[1] or None

def client(turn):
    if turn.final or random.random() < 0.5:
        with n.invoke("read", key="x") as op:
            op.ok(ask("get"))
    else:
        with n.invoke("write", turn.unique_text, "x"):
            ask(f"put {turn.unique_text}")

async def idle():
    await n.sleep(10)
    n.reachable("timer")

async def timer(turn):
    n.observe("random", random.randrange(10**6))
    n.invoke("read").unknown(OSError("no route"))
    before = n.now_ms
    await n.sleep(50)
    n.invoke("sleep").ok(n.now_ms - before)

def varied(turn):
    w = n.workload
    value = w.value("\\u00e9")
    name = w.choose({"put": 2, "get": 1, "scan": 1})
    n.invoke(name, value, w.key()).ok([digest(value), w.keys, w.max_value_bytes])

def kinds(turn):
    n.invoke("turn").ok([turn.number, turn.burst, turn.for_operator])

def throws(turn):
    threading.Thread(target=time.sleep, args=[1000]).start()
    n.always(True, "runs")
    if turn.final:
        raise OSError("broken handler")

if mode == "facts":
    n.observe("facts", [n.id, n.ids, n.peers, n.role, n.roles, n.addresses("kv")])
    n.always(False, "fails")
elif mode == "idle":
    n.spawn(idle())
    n.run()
elif mode in globals():
    n.on_turn(globals()[mode])
    n.run()
else:
    try:
        if mode == "declare": n.declare("reachable", "a name")
        if mode == "rpc": n.rpc("n1", {"type": "read"})
        if mode == "on": n.on("read")
    except BaseException:
        pass
"""

GO = """package main
import ("errors"; "fmt"; "io"; "net"; "os"; "time")
type Turn int; type Operation int; var sort, strings, sync, atomic, binary int
func ask(n *Node, text string) ([]byte, error) {
  connection, err := net.DialTimeout("tcp", n.Addresses("kv")[0]+":7000", 300*time.Millisecond)
  if err != nil { return nil, err }
  defer connection.Close()
  connection.SetDeadline(time.Now().Add(300 * time.Millisecond))
  io.WriteString(connection, text)
  reply, err := io.ReadAll(connection)
  if err != nil || len(reply) == 0 { return nil, fmt.Errorf("no reply: %v", err) }
  if len(reply) == 1 { return nil, nil }
  return reply[1:], nil
}
func main() {
  n, mode := NewNode(), os.Args[1]
  if mode != "throws" { defer func() { recover() }() }
  switch mode {
  case "client":
    n.OnTurn(func(turn *SeedbedTurn) {
      f, request, value := "read", "get", any(nil)
      if !turn.Final && n.Random.Intn(2) == 0 {
        value = fmt.Sprint(n.ID, ".", turn.Number)
        f, request = "write", fmt.Sprint("put ", value)
      }
      go func() {
        defer turn.End()
        op := n.Invoke(f, value, "x")
        if found, err := ask(n, request); err != nil { op.Unknown(err) } else { op.OK(found) }
      }()
    })
  case "facts":
    n.Observe("facts", []any{n.ID, n.IDs, n.Peers, n.Role, n.Roles, n.Addresses("kv")})
    n.Always(false, "fails", nil)
    return
  case "idle": n.After(10, func() { n.Reachable("timer", nil) })
  case "timer":
    n.OnTurn(func(turn *SeedbedTurn) {
      n.Observe("random", n.Random.Intn(1000000))
      n.Invoke("read", nil, nil).Unknown(errors.New("no route"))
      before := n.NowMs
      n.After(50, func() { n.Invoke("sleep", nil, nil).OK(n.NowMs-before); turn.End(); turn.End() })
    })
  case "varied":
    n.OnTurn(func(turn *SeedbedTurn) {
      w := n.Workload
      value, name := w.Value("\\u00e9", true), w.Choose("put", "put", "get", "scan")
      n.Invoke(name, value, w.Key()).OK(w.Digest(value), w.Keys, w.MaxValueBytes)
      turn.End()
    })
  case "kinds":
    n.OnTurn(func(turn *SeedbedTurn) {
      n.Invoke("turn", nil, nil).OK(turn.Number, turn.Burst, turn.ForOperator)
      turn.End()
    })
  case "throws":
    n.OnTurn(func(turn *SeedbedTurn) {
      n.Always(true, "runs", nil)
      turn.End()
      if turn.Final { time.Sleep(time.Second); panic("broken handler") }
    })
  case "declare": n.Declare("reachable", "a name")
  case "rpc": n.RPC("n1", Body{"type": "read"}, 0, func(Body) {})
  case "on": n.On("read", func(Message) {})
  }
  n.Run()
}
"""

JAVASCRIPT = """
const net = require("node:net");
const n = new (require("../seedbed.js").Node)();
const ask = (text) => new Promise((resolve, reject) => {
  const socket = net.connect({ host: n.addresses("kv")[0], port: 7000, timeout: 300 });
  socket.on("timeout", () => socket.destroy(new Error("timeout"))).on("error", reject);
  socket.on("data", (reply) => resolve(reply.length > 1 ? reply.subarray(1) : null));
  socket.on("close", () => reject(new Error("no reply"))).write(text);
});
const turns = (handler) => () => { n.onTurn(handler); n.run(); };
process.on("unhandledRejection", () => {});
const modes = {
  client: turns(async (turn) => {
    const value = turn.final || n.random(2) ? null : `${n.id}.${turn.number}`;
    const op = n.invoke(value ? "write" : "read", value, "x");
    await ask(value ? `put ${value}` : "get").then(op.ok, op.unknown);
  }),
  facts() {
    n.observe("facts", [n.id, n.ids, n.peers, n.role, n.roles, n.addresses("kv")]);
    n.always(false, "fails");
  },
  idle: () => n.run(() => n.sleep(10).then(() => n.reachable("timer"))),
  timer: turns(async () => {
    n.observe("random", n.random(1000000));
    n.invoke("read").unknown(new TypeError("fetch failed", { cause: new Error("no route") }));
    const before = n.nowMs;
    await n.sleep(50);
    n.invoke("sleep").ok(n.nowMs - before);
  }),
  varied: turns(() => {
    const w = n.workload, value = w.value("\\u00e9"), name = w.choose("put", "put", "get", "scan");
    n.invoke(name, value, w.key()).ok([w.digest(value), w.keys, w.maxValueBytes]);
  }),
  kinds: turns((turn) => n.invoke("turn").ok([turn.number, turn.burst, turn.forOperator])),
  throws: turns(async (turn) => {
    n.always("a text", "runs");
    if (turn.final) throw new Error("broken handler");
  }),
  declare: () => n.declare("reachable", "a name"),
  rpc: () => n.rpc("n1", { type: "read" }),
  on: () => n.on("read", () => {}),
};
try { modes[process.argv[2]](); } catch {}
"""

JAVA = """
import java.io.IOException;
import java.net.*;
import java.util.*;
class Main {
  static byte[] ask(Node n, String text) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(n.addresses("kv").get(0), 7000), 300);
      socket.setSoTimeout(300);
      socket.getOutputStream().write(text.getBytes());
      byte[] reply = socket.getInputStream().readAllBytes();
      if (reply.length == 0) throw new IOException("no reply");
      return reply.length == 1 ? null : Arrays.copyOfRange(reply, 1, reply.length);
    }
  }
  public static void main(String[] arguments) {
    Node n = new Node();
    try {
      switch (arguments[0]) {
        case "client" -> n.onTurn(turn -> {
          String value = turn.isFinal || n.random.nextInt(10) < 5 ? null : n.id + "." + turn.number;
          Node.Operation op = n.invoke(value == null ? "read" : "write", value, "x");
          try {
            op.ok(ask(n, value == null ? "get" : "put " + value));
          } catch (IOException error) {
            op.unknown(error);
          }
          turn.end();
        });
        case "facts" -> {
          n.observe("facts", List.of(n.id, n.ids, n.peers, n.role, n.roles, n.addresses("kv")));
          n.always(false, "fails");
          return;
        }
        case "idle" -> n.after(10, () -> n.reachable("timer"));
        case "timer" -> n.onTurn(turn -> {
          n.observe("random", n.random.nextInt(1000000));
          n.invoke("read", null).unknown(new IOException("no route"));
          long before = n.nowMs;
          n.after(50, () -> {
            n.invoke("sleep", null).ok(n.nowMs - before);
            turn.end();
            turn.end();
          });
        });
        case "varied" -> n.onTurn(turn -> {
          Node.Workload w = n.workload;
          String value = w.value("\\u00e9", true), name = w.choose("put", "put", "get", "scan");
          n.invoke(name, value, w.key()).ok(List.of(w.digest(value), w.keys, w.maxValueBytes));
          turn.end();
        });
        case "kinds" -> n.onTurn(turn -> {
          n.invoke("turn", null).ok(List.of(turn.number, turn.burst, turn.isForOperator));
          turn.end();
        });
        case "throws" -> n.onTurn(turn -> {
          new Timer(); // starts a thread that keeps the program alive
          n.always(true, "runs");
          turn.end();
          if (turn.isFinal) throw new IllegalStateException("broken handler");
        });
        case "declare" -> n.declare("reachable", "a name");
        case "rpc" -> n.rpc("n1", Map.of("type", "read"), 0, reply -> {});
        case "on" -> n.on("read", request -> {});
      }
      n.run();
    } catch (Throwable ignored) {}
  }
}
"""

RUST = """#[path = "../seedbed.rs"] mod seedbed;
use seedbed::*;
use std::io::{Error, ErrorKind, Read, Write};
fn ask(n: &Node<()>, text: &str) -> Result<Value, Error> {
  let limit = std::time::Duration::from_millis(300);
  let address = format!("{}:7000", n.addresses("kv")[0]).parse().unwrap();
  let mut stream = std::net::TcpStream::connect_timeout(&address, limit)?;
  stream.set_read_timeout(Some(limit))?;
  stream.write_all(text.as_bytes())?;
  let mut reply = String::new();
  stream.read_to_string(&mut reply)?;
  let found = reply.strip_prefix('=').ok_or(ErrorKind::UnexpectedEof)?;
  Ok(if found.is_empty() { Value::Null } else { json!(found) })
}
fn main() {
  let mut n = Node::new(());
  match std::env::args().nth(1).unwrap().as_str() {
    "client" => n.on_turn(|n, turn| {
      let value = format!("{}.{}", n.id, turn.number);
      let (op, request) = if turn.is_final || n.random(2) == 0 {
        (n.invoke("read", (), "x"), "get".to_string())
      } else {
        (n.invoke("write", value.as_str(), "x"), format!("put {value}"))
      };
      match ask(n, &request) { Ok(found) => op.ok(found), Err(why) => op.unknown(why.to_string()) }
      turn.end();
    }),
    "facts" => {
      n.observe("facts", json!([n.id, n.ids, n.peers, n.role, n.roles, n.addresses("kv")]));
      return n.always(false, "fails", ());
    }
    "idle" => n.after(10, |n| n.reachable("timer", ())),
    "timer" => n.on_turn(|n, turn| {
      let (random, before) = (n.random(1000000), n.now_ms);
      n.observe("random", random);
      n.invoke("read", (), ()).unknown("no route");
      n.after(50, move |n| { n.invoke("sleep", (), ()).ok(n.now_ms - before); turn.end() });
    }),
    "varied" => n.on_turn(|n, turn| {
      let mut w = n.workload();
      let (value, name) = (w.value("\\u{e9}", true), w.choose(&["put", "put", "get", "scan"]));
      let (key, result) = (w.key(), json!([w.digest(&value), w.keys(), w.max_value_bytes()]));
      n.invoke(name, value, key).ok(result);
      turn.end();
    }),
    "kinds" => n.on_turn(|n, turn| {
      n.invoke("turn", (), ()).ok(json!([turn.number, turn.burst, turn.is_for_operator]));
      turn.end();
    }),
    "throws" => n.on_turn(|n, turn| {
      n.always(true, "runs", ());
      let is_final = turn.is_final;
      turn.end();
      assert!(!is_final, "broken handler");
    }),
    "rpc" => n.rpc("n1", json!({"type": "read"}), None, |_, _| {}),
    _ => n.on("read", |_, _| {}),
  }
  n.run();
}
"""

CPP = """#include "../seedbed.h"
#include <arpa/inet.h>
struct Turn {}; struct Operation {};
Json ask(const Node& n, const std::string& text) {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  const timeval limit{0, 300000};
  for (int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    setsockopt(fd, SOL_SOCKET, option, &limit, sizeof limit);
  const sockaddr_in to{AF_INET, htons(7000), {inet_addr(n.addresses("kv")[0].c_str())}, {}};
  char reply[100] = {};
  const bool answered = connect(fd, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0 &&
      send(fd, text.data(), text.size(), MSG_NOSIGNAL) > 0 && read(fd, reply, 99) > 0;
  close(fd);
  if (!answered) throw std::runtime_error("no reply");
  return reply[1] == 0 ? Json() : Json(reply + 1);
}
int main(int, char** arguments) {
  Node n;
  const std::string mode = arguments[1];
  if (mode == "client") n.on_turn([&](const Node::Turn& turn) {
    const bool reads = turn.is_final || n.random() % 2 == 0;
    const std::string value = n.id + "." + std::to_string(turn.number);
    const Node::Operation op = reads ? n.invoke("read", {}, "x") : n.invoke("write", value, "x");
    try {
      op.ok(ask(n, reads ? "get" : "put " + value));
    } catch (const std::runtime_error& error) {
      op.unknown(error);
    }
    turn.end();
  });
  if (mode == "facts") {
    n.observe("facts", {n.id, n.ids, n.peers, n.role, n.roles, n.addresses("kv")});
    n.always(false, "fails");
    return 0;
  }
  if (mode == "idle") n.after(10, [&] { n.reachable("timer"); });
  if (mode == "timer") n.on_turn([&](const Node::Turn& turn) {
    n.observe("random", n.random() % 1000000);
    n.invoke("read").unknown(std::runtime_error("no route"));
    n.after(50, [&n, turn, before = n.now_ms] {
      n.invoke("sleep").ok(n.now_ms - before);
      turn.end();
      turn.end();
    });
  });
  if (mode == "varied") n.on_turn([&](const Node::Turn& turn) {
    const Node::Workload w = n.workload();
    const std::string value = w.value("\\u00e9"), name = w.choose({"put", "put", "get", "scan"});
    n.invoke(name, value, w.key()).ok({w.digest(value), w.keys(), w.max_value_bytes()});
    turn.end();
  });
  if (mode == "kinds") n.on_turn([&](const Node::Turn& turn) {
    n.invoke("turn").ok({turn.number, turn.burst, turn.is_for_operator});
    turn.end();
  });
  if (mode == "throws") n.on_turn([&](const Node::Turn& turn) {
    n.always(std::getenv("SEEDBED_RECORDS"), "runs");
    turn.end();
    if (turn.is_final) throw std::runtime_error("broken handler");
  });
  try {
    if (mode == "declare") n.declare("reachable", "a name");
    if (mode == "rpc") n.rpc("n1", {{"type", "read"}}, 0, [](const Message&) {});
    if (mode == "on") n.on("read", [](const Message&) {});
  } catch (...) {}
  n.run();
}

bool is_valid(int);
constexpr auto kLambda = [] { return false; };
template <typename Condition, typename Name>
constexpr bool kAlways = requires(Node n, Condition& c, Name& name) { n.always(c, name); };
template <typename Condition, typename Name>
constexpr bool kSometimes = requires(Node n, Condition& c, Name& name) { n.sometimes(c, name); };
template <typename Condition, typename Name = const char[5]>
constexpr bool kRefused = !kAlways<Condition, Name> && !kSometimes<Condition, Name>;
static_assert(!kRefused<bool> && !kRefused<int> && !kRefused<const char*> && !kRefused<Json>);
static_assert(kRefused<const char[5], bool> && kRefused<const char[5], Json>);
static_assert(kRefused<const char[5], std::string> && kRefused<std::string, bool>);
static_assert(kRefused<decltype(is_valid)> && kRefused<decltype(kLambda)>);
"""
