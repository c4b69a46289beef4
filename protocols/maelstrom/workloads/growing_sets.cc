// Grow-only sets. The two workloads differ in the names of their messages:
//
//   broadcast   topology {topology}; broadcast {message}; read -> {messages}
//   g-set       add {element}; read -> {value}
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "protocols/maelstrom/requests.h"
#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {
namespace {

// With kAddsAgain, clients now and then add an element a second time.
template <const requests::SetNames& kNames, bool kAddsAgain>
struct GrowingSet {
  static Operation draw(Draw& draw) {
    if (draw.reads()) return Operation::read("");
    // As in Maelstrom, one element is 0.
    if (draw.client == 0 && draw.last_argument.empty())
      return {.function = kNames.add, .argument = "0"};
    if (kAddsAgain && !draw.last_argument.empty() && draw.below(8) == 0)
      return {.function = kNames.add, .argument = draw.last_argument};
    return {.function = kNames.add, .argument = draw.unique_json(draw.unique())};
  }

  static Response ask(Session& session, const Operation& operation) {
    if (operation.function != kNames.add)
      return Response::found(to_line(session.result_of(requests::read_set(kNames))));
    session.result_of(requests::add_to_set(kNames, Json::parse(operation.argument)));
    return Response::done();
  }

  static Json serve(const Json& request, Json& state) {
    if (type_of(request) == "read") return {{kNames.elements, state.value("all", Json::array())}};
    state["all"].push_back(request[kNames.element]);
    return Json::object();
  }

  // An element that a read has returned is in the set, even if its addition was not acknowledged.
  static void keeps_what_was_read(const Observed& run, Judge& judge) {
    std::map<Json, const Call*> first_read;
    for (const Call* read : run.acknowledged("read")) {
      for (const Json& element : read->reply[kNames.elements]) first_read.emplace(element, read);
    }
    for (const Call* last : run.final_reads()) {
      const std::set<Json> found(last->reply[kNames.elements].begin(),
                                 last->reply[kNames.elements].end());
      for (const auto& [element, read] : first_read) {
        if (found.contains(element) || !judge.has_spread(*read, *last)) continue;
        return judge.find({fmt::format("{} returned {} {}, and {} lacks it {} s later",
                                       read->server, kNames.element, excerpt(element), last->server,
                                       (last->answered.time - read->answered.time) / 1s),
                           {read->answered, last->answered},
                           "every node has it, once the faults are over",
                           CheckStatus::kViolation,
                           {excerpt(element)}});
      }
    }
  }

  static void reaches_all(const Observed& run, Judge& judge) {
    for (const Call* read : run.final_reads()) {
      judge.evaluated();
      const std::set<Json> found(read->reply[kNames.elements].begin(),
                                 read->reply[kNames.elements].end());
      for (const Call* add : run.acknowledged(kNames.add)) {
        const Json& element = add->request[kNames.element];
        if (found.contains(element) || !judge.has_spread(*add, *read)) continue;
        return judge.find({fmt::format("{} acknowledged {} {}, and {} still lacks it {} s later",
                                       add->server, kNames.element, excerpt(element), read->server,
                                       (read->answered.time - add->answered.time) / 1s),
                           {add->answered, read->answered},
                           "every node has it, once the faults are over",
                           CheckStatus::kViolation,
                           {excerpt(element)}});
      }
    }
    keeps_what_was_read(run, judge);
  }

  static void nothing_invented(const Observed& run, Judge& judge) {
    std::map<Json, EventIndex> added;
    for (const Call* add : run.calls(kNames.add)) {
      if (add->may_have_happened()) added.emplace(add->request[kNames.element], add->arrived.event);
    }
    for (const Call* read : run.acknowledged("read")) {
      judge.evaluated();
      for (const Json& element : read->reply[kNames.elements]) {
        if (added.contains(element) && added[element] < read->answered.event) continue;
        return judge.find({fmt::format("{} returned {}, which no client had added", read->server,
                                       excerpt(element)),
                           {read->answered},
                           "only what clients have added"});
      }
    }
  }

  // Catches nodes that share a real file, or anything else outside the simulated network.
  static void spreads_by_messages(const Observed& run, Judge& judge) {
    std::map<Json, std::vector<const Call*>> adds;
    for (const Call* add : run.calls(kNames.add)) adds[add->request[kNames.element]].push_back(add);
    for (const Call* read : run.acknowledged("read")) {
      judge.evaluated();
      const auto may_be_known = [&](const Call* add) { return read->may_know(*add); };
      for (const Json& element : read->reply[kNames.elements]) {
        const auto found = adds.find(element);
        if (found == adds.end() ||
            std::any_of(found->second.begin(), found->second.end(), may_be_known))
          continue;
        const Call& add = *found->second.front();
        return judge.find({fmt::format("{} returned {}, which no message can have brought from {}",
                                       read->server, excerpt(element), add.server),
                           {read->answered, add.arrived},
                           "nodes share nothing but messages"});
      }
    }
  }

  static Kind kind(std::string name, std::string meaning) {
    return {
        .name = std::move(name),
        .meaning = std::move(meaning),
        .replies = requests::set_replies(kNames),
        .draw = draw,
        .ask = ask,
        .checks = {check("NothingInvented", "a read finds only what clients have written",
                         nothing_invented),
                   check("SpreadsByMessages", "a node knows only what messages have brought to it",
                         spreads_by_messages),
                   check("ReachesAll", "in the end every node has all that was acknowledged",
                         reaches_all),
                   each_type_is_served()},
        .serve = serve,
        .ends_with_reads = true,
        .unordered = kNames.elements};
  }
};

// `pair` has the indexes of two nodes, the smaller one first.
bool are_neighbours(wire::Topology topology, std::pair<size_t, size_t> pair, size_t nodes) {
  const auto [a, b] = pair;
  size_t side = 1;
  while (side * side < nodes) ++side;
  switch (topology) {
    case wire::LINE: return b == a + 1;
    case wire::TREE: return a == (b - 1) / 2;
    case wire::TREE3: return a == (b - 1) / 3;
    case wire::TREE4: return a == (b - 1) / 4;
    case wire::TOTAL: return true;
    default: return b == a + side || (b == a + 1 && b % side != 0);
  }
}

Json topology_request(const Directory& directory, const wire::Options& options) {
  const std::vector<std::string>& nodes = directory.servers();
  Json neighbours;
  for (size_t b = 0; b < nodes.size(); ++b) {
    neighbours[nodes[b]] = Json::array();
    for (size_t a = 0; a < b; ++a) {
      if (!are_neighbours(options.topology(), {a, b}, nodes.size())) continue;
      neighbours[nodes[a]].push_back(nodes[b]);
      neighbours[nodes[b]].push_back(nodes[a]);
    }
  }
  return {{"type", "topology"}, {"topology", neighbours}};
}

}  // namespace

Kind broadcast_kind() {
  Kind kind = GrowingSet<requests::kBroadcast, /*kAddsAgain=*/false>::kind(
      "broadcast", "a message sent to one node reaches all nodes");
  kind.briefing = topology_request;
  return kind;
}

Kind g_set_kind() {
  return GrowingSet<requests::kGSet, /*kAddsAgain=*/true>::kind("g-set", "a set that only grows");
}

}  // namespace seedbed::maelstrom
