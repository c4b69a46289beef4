#include "protocols/maelstrom/requests.h"

#include <fmt/format.h>

#include <string>
#include <utility>

namespace seedbed::maelstrom {

Json ClientRequest::result_in(Json reply) const {
  return result == nullptr ? Json() : std::move(reply[result]);
}

namespace requests {

ClientRequest echo(const Json& text) { return {"echo", {{"echo", text}}, "echo"}; }
Replies echo_replies() { return {{"echo", R"({"echo": null})"}}; }

ClientRequest generate_id() { return {.type = "generate", .result = "id"}; }
Replies id_replies() { return {{"generate", R"({"id": null})"}}; }

ClientRequest add_to_counter(const Json& delta) { return {"add", {{"delta", delta}}}; }
ClientRequest read_counter() { return {.type = "read", .result = "value"}; }
Replies counter_replies() { return {{"add", "{}"}, {"read", R"({"value": 0})"}}; }

ClientRequest read_register(const Json& key) { return {"read", {{"key", key}}, "value"}; }
ClientRequest write_register(const Json& key, const Json& value) {
  return {"write", {{"key", key}, {"value", value}}};
}
ClientRequest compare_and_set(const Json& key, const Json& from, const Json& to) {
  return {"cas", {{"key", key}, {"from", from}, {"to", to}}};
}
Replies register_replies() {
  return {{"read", R"({"value": null})"}, {"write", "{}"}, {"cas", "{}"}};
}

ClientRequest transaction(const Json& steps) { return {"txn", {{"txn", steps}}, "txn"}; }
Replies transaction_replies() { return {{"txn", R"({"txn": [["", null, null]]})"}}; }

ClientRequest send(const Json& key, const Json& message) {
  return {"send", {{"key", key}, {"msg", message}}, "offset"};
}
ClientRequest poll(const Json& offsets) { return {"poll", {{"offsets", offsets}}, "msgs"}; }
ClientRequest commit_offsets(const Json& offsets) {
  return {"commit_offsets", {{"offsets", offsets}}};
}
ClientRequest list_committed_offsets(const Json& keys) {
  return {"list_committed_offsets", {{"keys", keys}}, "offsets"};
}
Replies log_replies() {
  return {{"send", R"({"offset": 0})"},
          {"poll", R"({"msgs": {"*": [[0, null]]}})"},
          {"commit_offsets", "{}"},
          {"list_committed_offsets", R"({"offsets": {"*": 0}})"}};
}

ClientRequest add_to_set(const SetNames& names, const Json& element) {
  return {names.add, {{names.element, element}}};
}
ClientRequest read_set(const SetNames& names) { return {.type = "read", .result = names.elements}; }
Replies set_replies(const SetNames& names) {
  const std::string read_shape = fmt::format(R"({{"{}": [null]}})", names.elements);
  return {{names.add, "{}"}, {"read", read_shape.c_str()}};
}

}  // namespace requests
}  // namespace seedbed::maelstrom
