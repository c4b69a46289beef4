// Quorum calls: ask several nodes at once, and go on as soon as enough of them have answered.
//
//   const auto answers = call_quorum<Read>(env, replicas, majority_of(replicas), request, 300ms);
//   if (!answers) return Response::info("no majority");
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/core/wait.h"
#include "sim/world/env.h"

namespace seedbed::calls {

inline size_t majority_of(const std::vector<NodeId>& nodes) { return nodes.size() / 2 + 1; }

// Blocks. Runs `ask(node)` for each node on a fiber called `name`, a literal. `ask` may block, and
// returns an optional or a Result. Returns the answers in the order of their arrival once there are
// at least `needed`, or nothing as soon as too many nodes have failed.
//
// The slower fibers outlive this call, so `ask` must not refer to the caller's local variables.
template <class Ask>
auto gather(Env& env, std::string_view name, const std::vector<NodeId>& nodes, size_t needed,
            Ask ask) {
  using Answers = std::vector<std::remove_cvref_t<decltype(*ask(NodeId{}))>>;
  struct Round {
    Round(Scheduler& scheduler, Ask asks) : ask(std::move(asks)), changed(scheduler) {}
    Ask ask;
    Signal changed;
    Answers answers;
    size_t failures = 0;
  };
  const auto round = std::make_shared<Round>(env.scheduler(), std::move(ask));
  for (const NodeId node : nodes) {
    env.spawn(name, [round, node] {
      if (auto answer = round->ask(node)) {
        round->answers.push_back(*std::move(answer));
      } else {
        ++round->failures;
      }
      round->changed.notify_all();
    });
  }
  const size_t asked = nodes.size();
  while (round->answers.size() < needed) {
    if (asked - round->failures < needed) return std::optional<Answers>();
    round->changed.wait();
  }
  return std::optional<Answers>(std::exchange(round->answers, {}));
}

// Blocks. Sends `request` once to each node, and returns at least `needed` responses. Returns
// nothing if fewer arrive within `timeout`; any of the nodes may then have executed the request.
template <class Rpc>
std::optional<std::vector<typename Rpc::Response>> call_quorum(Env& env,
                                                               const std::vector<NodeId>& nodes,
                                                               size_t needed,
                                                               const typename Rpc::Request& request,
                                                               Duration timeout) {
  return gather(env, "call", nodes, needed, [&env, request, timeout](NodeId node) {
    return env.call<Rpc>(node, request, timeout);
  });
}

}  // namespace seedbed::calls
