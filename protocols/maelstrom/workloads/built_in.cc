#include "protocols/maelstrom/workloads/built_in.h"

namespace seedbed::maelstrom {
namespace {

Json serve_from_store(Endpoint& node, const Kind& kind, const Json& request) {
  constexpr Duration kStoreTimeout = 200ms;
  for (;;) {
    const Json read = node.call("lin-kv", {{"type", "read"}, {"key", "state"}}, kStoreTimeout);
    if (is_error(read, ErrorCode::kTimeout))
      return error(ErrorCode::kUnavailable, "lin-kv is silent");
    const Json before = read.value("value", Json::object());
    Json after = before;
    Json reply = kind.serve(request, after);
    if (after == before) return reply;
    Json swapped = node.call("lin-kv",
                             {{"type", "cas"},
                              {"key", "state"},
                              {"from", before},
                              {"to", after},
                              {"create_if_not_exists", true}},
                             kStoreTimeout);
    if (!is_error(swapped)) return reply;
    if (!is_error(swapped, ErrorCode::kPreconditionFailed)) return swapped;
  }
}

}  // namespace

void run_built_in_node(Endpoint& node, const Kind& kind) {
  for (const auto& [type, shape] : kind.replies.shapes()) {
    node.on(type,
            [&](const Request& request) { return serve_from_store(node, kind, request.body); });
  }
  node.run();
}

}  // namespace seedbed::maelstrom
