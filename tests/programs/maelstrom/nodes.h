// Runs a few lines of Python as the nodes of a scenario, through the command.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {

class WithNodes : public ::testing::Test {
 protected:
  // Python `code` can use our library's `node`.
  void cooperative(const std::string& code) const {
    shell.write("seedbed.py", shell.read(repository() + "/nodes/python/seedbed.py"));
    shell.write("node.py", "import os, time\nfrom seedbed import *\nnode = Node()\n" + code +
                               "\nnode.run()\n");
  }

  // `line` handles the request `m`, and knows nothing of Seedbed.
  void unmodified(const std::string& line) const {
    shell.write("node.py", R"(import json, os, sys, threading, time
def send(m): sys.stdout.write(json.dumps(m) + "\n"); sys.stdout.flush()
def echo(m):
  body = dict(m["body"], type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"], sim=None)
  send({"src": m["dest"], "dest": m["src"], "body": body})
echo(json.loads(input()))
for m in map(json.loads, sys.stdin):
  )" + line + "\n");
  }

  // `code` defines a function for each type of request. It gets the body, and returns the fields of
  // the reply, or None for no reply. `m` is the current message.
  void plain(const std::string& code) const {
    shell.write("node.py", R"(#!/usr/bin/env python3
import json, sys
kv, log = {}, []
def send(dest, **body): print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
def error(code): return {"type": "error", "code": code}
def init(b): return {}
def topology(b): return {}
def echo(b): return {"echo": b["echo"]}
)" + code + R"(
for m in map(json.loads, sys.stdin):
  b = m["body"]
  if b["type"] == "init": me, nodes = b["node_id"], b["node_ids"]
  reply = globals()["on_send" if b["type"] == "send" else b["type"]](b)
  if reply is not None:
    send(m["src"], **{"type": b["type"] + "_ok", "in_reply_to": b["msg_id"], **reply})
)");
    shell.run("chmod +x node.py");
  }

  void scenario(const std::string& workload,
                const std::string& more = "servers: 1 faults { end_ms: 1000 }") const {
    shell.write("s.textproto", "command: 'python3 node.py' workload { kind: '" + workload +
                                   "' operations: 60 } " + more);
  }
  Ran type(const std::string& words) const { return shell.run(program("seedbed") + " " + words); }
  Ran run(const std::string& options = "") const {
    return type("run s.textproto --seed 1 " + options);
  }

  // The result of `check`, as "violation: MESSAGE".
  std::string said_by(const std::string& check, const std::string& options = "") const {
    const nlohmann::json result = run("--json " + options).json();
    for (const auto& one : result["checks"]) {
      if (one["name"] == check) return one.value("status", "") + ": " + one.value("message", "");
    }
    return "";
  }

  static ::testing::AssertionResult has(const std::string& text, const std::string& part) {
    if (text.find(part) != std::string::npos) return ::testing::AssertionSuccess();
    return ::testing::AssertionFailure() << "no '" << part << "' in: " << text;
  }

  Shell shell;
};

}  // namespace seedbed
