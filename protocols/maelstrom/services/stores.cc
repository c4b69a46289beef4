#include "protocols/maelstrom/services/stores.h"

#include <algorithm>
#include <array>
#include <deque>

#include "protocols/maelstrom/services/effects.h"

namespace seedbed::maelstrom {
namespace {

constexpr Site kStaleState("maelstrom.stale_state", ChoiceClass::kAmbient);
constexpr Site kReplica("maelstrom.replica", ChoiceClass::kAmbient);
constexpr Site kReplicasMeet("maelstrom.replicas_meet", ChoiceClass::kAmbient);
constexpr Site kDatabaseDelay("maelstrom.database_delay", ChoiceClass::kAmbient);

using Values = std::map<Json, std::optional<Json>>;

void serve_keys(Endpoint& service, const Endpoint::Handler& handler) {
  for (const char* type : {"read", "write", "cas"}) service.on(type, handler);
  service.run_as_service();
}

class SequentialStore {
 public:
  Json handle(Env& env, const Request& request) {
    const Json& key = request.body.at("key");
    uint64_t& seen = seen_[request.src];
    seen = std::max(seen, version_ - undo_.size());
    seen += env.random(kStaleState, version_ - seen + 1);
    const std::optional<Json> then = value_at(key, seen);
    std::optional<Json> value = then;
    Json reply = apply_to_key(request.body, &value);
    if (value == then) return reply;
    undo_.emplace_front(key, latest_[key]);
    if (undo_.size() == kStates) undo_.pop_back();
    seen = ++version_;
    return apply_to_key(request.body, &latest_[key]);
  }

 private:
  static constexpr size_t kStates = 32;

  std::optional<Json> value_at(const Json& key, uint64_t version) {
    for (size_t back = version_ - version; back-- > 0;) {
      if (undo_[back].first == key) return undo_[back].second;
    }
    return latest_[key];
  }

  Values latest_;
  uint64_t version_ = 0;
  std::deque<std::pair<Json, std::optional<Json>>> undo_;  // overwritten values, newest first
  std::map<std::string, uint64_t> seen_;
};

class LastWriterStore {
 public:
  Json handle(Env& env, const Request& request) {
    if (env.random(kReplicasMeet, 2) == 0) merge();
    const uint64_t replica = env.random(kReplica, 2);
    const Json& key = request.body.at("key");
    Cell& cell = cells_[key][replica];
    Json reply = apply_to_key(request.body, &cell.value);
    if (type_of(request.body) == "read" || is_error(reply)) return reply;
    cell.stamp = ++clocks_[replica];
    unmerged_.push_back(key);
    return reply;
  }

 private:
  struct Cell {
    std::optional<Json> value;
    uint64_t stamp = 0;
  };

  void merge() {
    for (const Json& key : std::exchange(unmerged_, {})) {
      std::array<Cell, 2>& both = cells_[key];
      const size_t winner = both[0].stamp < both[1].stamp ? 1 : 0;
      both[1 - winner] = both[winner];
    }
    clocks_[0] = clocks_[1] = std::max(clocks_[0], clocks_[1]);
  }

  std::map<Json, std::array<Cell, 2>> cells_;
  std::array<uint64_t, 2> clocks_{};
  std::vector<Json> unmerged_;
};

}  // namespace

Json apply_to_key(const Json& request, std::optional<Json>* value) {
  const std::string type = type_of(request);
  const bool may_create =
      type == "write" || (type == "cas" && field(request, "create_if_not_exists") == true);
  if (!*value && !may_create) return error(ErrorCode::kNoSuchKey, "no such key");
  if (type == "read") return {{"value", **value}};
  if (type == "cas" && *value && **value != field(request, "from")) {
    return error(ErrorCode::kPreconditionFailed, "it holds " + excerpt(**value));
  }
  value->emplace(Json(request.at(type == "cas" ? "to" : "value")));
  return Json::object();
}

void serve_lin_kv(Endpoint& service) {
  Values values;
  serve_keys(service, [&](const Request& request) {
    return apply_to_key(request.body, &values[request.body.at("key")]);
  });
}

void serve_seq_kv(Endpoint& service) {
  SequentialStore store;
  serve_keys(service, [&](const Request& request) { return store.handle(service.env(), request); });
}

void serve_lww_kv(Endpoint& service) {
  LastWriterStore store;
  serve_keys(service, [&](const Request& request) { return store.handle(service.env(), request); });
}

void serve_lin_tso(Endpoint& service) {
  uint64_t next = 0;
  service.on("ts", [&](const Request&) { return Json{{"ts", next++}}; });
  service.run_as_service();
}

void serve_database(Endpoint& service) {
  Values values;
  Env& env = service.env();
  serve_keys(service, [&](const Request& request) {
    std::optional<Json>& value = values[request.body.at("key")];
    Json reply = apply_to_key(request.body, &value);
    if (type_of(request.body) == "read") {
      tell_effect(env, effect::kLooksUp, request.body["key"]);
    } else if (!is_error(reply)) {
      tell_effect(env, effect::kStores, *value);
    }
    env.sleep(std::chrono::milliseconds(env.random(kDatabaseDelay, 40)));
    return reply;
  });
}

}  // namespace seedbed::maelstrom
