// Handlers for WithNodes::plain() that are correct on one node. A test redefines one of them to
// plant a bug.
#pragma once

#include <string>

namespace seedbed {

inline const std::string kSetNode = R"(
def broadcast(b): return log.append(b["message"]) or {}
def add(b): return log.append(b["element"]) or {}
def read(b): return {"messages" if "topology" in kv else "value": sorted(set(log))}
def topology(b): return kv.update(topology=b["topology"]) or {}
)";

inline const std::string kCounterNode = R"(
def add(b): return log.append(b["delta"]) or {}
def read(b): return {"value": sum(log)}
)";

inline const std::string kRegisterNode = R"(
def read(b): return {"value": kv[b["key"]]} if b["key"] in kv else error(20)
def write(b): return kv.update({b["key"]: b["value"]}) or {}
def cas(b):
  if kv.get(b["key"]) != b["from"]: return error(22 if b["key"] in kv else 20)
  return kv.update({b["key"]: b["to"]}) or {}
)";

inline const std::string kTxnNode = R"(
def found(key): return kv.get(key)
def txn(b):
  for step in b["txn"]:
    f, key, value = step
    if f == "r": step[2] = found(key)
    else: kv[key] = value if f == "w" else kv.get(key, []) + [value]
  return {"txn": b["txn"]}
)";

inline const std::string kLogNode = R"(
def next_offset(key): return len(kv.get(key, {}))
def first_offset(key, asked): return asked[key]
def on_send(b):
  offset = next_offset(b["key"])
  kv.setdefault(b["key"], {})[offset] = b["msg"]
  return {"offset": offset}
def poll(b):
  return {"msgs": {key: [p for p in sorted(kv.get(key, {}).items())
                         if p[0] >= first_offset(key, b["offsets"])] for key in b["offsets"]}}
def commit_offsets(b): return {}
def list_committed_offsets(b): return {"offsets": {}}
)";

// Of two sends with no poll between them, the later gets the lower offset.
inline const std::string kFallingOffsets = kLogNode + R"(
gaps, right_poll = {}, poll
def next_offset(key):
  if key in gaps: return gaps.pop(key)
  gaps[key] = max(kv.get(key, {}), default=-1) + 1
  return gaps[key] + 1
def poll(b): return gaps.clear() or right_poll(b)
)";

}  // namespace seedbed
