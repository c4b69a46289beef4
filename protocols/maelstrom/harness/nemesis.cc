#include "protocols/maelstrom/harness/nemesis.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/core/join.h"

namespace seedbed::maelstrom::harness {
namespace {

constexpr Site kNemesisChoice("maelstrom.test.nemesis", ChoiceClass::kAmbient);

// Runs a function as an action of the scheduler, since no fiber may crash or start a node.
class OutsideFibers final : public Action {
 public:
  OutsideFibers(Scheduler& scheduler, std::function<void()> body)
      : scheduler_(scheduler), body_(std::move(body)), done_(scheduler) {}
  ~OutsideFibers() { scheduler_.cancel(*this); }

  // Blocks.
  void run() {
    scheduler_.schedule_in(*this, Duration::zero());
    done_.wait();
  }

 private:
  void fire() override {
    body_();
    done_.notify_all();
  }

  Scheduler& scheduler_;
  std::function<void()> body_;
  Signal done_;
};

Edn edn_of_grudge(const Grudge& grudge) {
  Edn map = Edn::map();
  for (const auto& [node, senders] : grudge) {
    Edn dropped = Edn::set();
    for (const std::string& sender : senders) dropped.add(Edn::string(sender));
    map.with_key(Edn::string(node), std::move(dropped));
  }
  return Edn::vector().add(Edn::keyword("isolated")).add(std::move(map));
}

// "n1 | n2 n3" for two sides; otherwise each group of nodes with the senders that it does not hear.
std::string text_of_grudge(const Grudge& grudge) {
  std::map<std::set<std::string>, std::vector<std::string>> receivers;  // by their lost senders
  for (const auto& [node, senders] : grudge) {
    if (!senders.empty()) receivers[senders].push_back(node);
  }
  if (receivers.size() == 2) {
    return fmt::format("{} | {}", join_with(receivers.rbegin()->second, " "),
                       join_with(receivers.begin()->second, " "));
  }
  std::vector<std::string> parts;
  for (const auto& [senders, nodes] : receivers) {
    parts.push_back(fmt::format("{} -/-> {}", join_with(senders, " "), join_with(nodes, " ")));
  }
  return join_with(parts, "; ");
}

bool hears(PartitionShape shape, size_t count, std::pair<size_t, size_t> receiver_and_sender) {
  const auto [receiver, sender] = receiver_and_sender;
  const auto on_one_side_of = [a = receiver, b = sender](size_t cut) {
    return (a < cut) == (b < cut);
  };
  switch (shape) {
    case PartitionShape::kOne: return on_one_side_of(1);
    case PartitionShape::kMinorityThird: return on_one_side_of((count - 1) / 3);
    case PartitionShape::kMajority: return on_one_side_of(count / 2);
    case PartitionShape::kMajoritiesRing: break;
  }
  // Each node hears a window of the ring around itself. In a ring of up to five the window is an
  // exact majority, so some links work in one direction only. In a larger ring it is symmetric.
  const size_t majority = count / 2 + 1;
  const size_t window = count <= 5 ? majority : majority / 2 * 2 + 1;
  return (sender + count + majority / 2 - receiver) % count < window;
}

}  // namespace

Grudge grudge_of(PartitionShape shape, const std::vector<std::string>& nodes) {
  Grudge grudge;
  for (size_t receiver = 0; receiver < nodes.size(); ++receiver) {
    std::set<std::string>& dropped = grudge[nodes[receiver]];
    for (size_t sender = 0; sender < nodes.size(); ++sender) {
      if (!hears(shape, nodes.size(), {receiver, sender})) dropped.insert(nodes[sender]);
    }
  }
  return grudge;
}

Nemesis::Nemesis(Env& env, World& world, Net& net, const Settings& settings,
                 std::function<void(Op op)> record)
    : env_(env), world_(world), net_(net), settings_(settings), record_(std::move(record)) {}

void Nemesis::run_until(NodeTime end_of_faults) {
  for (const NemesisFault fault : settings_.faults) {
    env_.spawn("nemesis", [this, fault, end_of_faults] {
      const auto longest = static_cast<uint64_t>(2 * settings_.nemesis_interval.count());
      for (bool begins = true; env_.now() < end_of_faults; begins = !begins) {
        begins ? begin(fault) : end(fault);
        env_.sleep(Duration(1 + env_.random(kNemesisChoice, longest)));
      }
    });
  }
}

void Nemesis::heal() {
  for (const NemesisFault fault : settings_.faults) end(fault);
}

std::vector<std::string> Nemesis::shuffled_nodes() {
  std::vector<std::string> nodes = settings_.nodes;
  for (size_t i = nodes.size(); i > 1; --i)
    std::swap(nodes[i - 1], nodes[env_.random(kNemesisChoice, i)]);
  return nodes;
}

void Nemesis::begin(NemesisFault fault) {
  std::vector<std::string> nodes = shuffled_nodes();
  if (fault == NemesisFault::kPartition) {
    Grudge grudge = grudge_of(static_cast<PartitionShape>(env_.random(kNemesisChoice, 4)), nodes);
    record_({.f = "start-partition",
             .nemesis_value = edn_of_grudge(grudge),
             .targets = text_of_grudge(grudge)});
    return net_.set_grudge(std::move(grudge));
  }
  const size_t all = nodes.size();
  const size_t victims[] = {1, (all - 1) / 3, (all - 1) / 2, all / 2 + 1, all};
  nodes.resize(victims[env_.random(kNemesisChoice, std::size(victims))]);
  record_({.f = fault == NemesisFault::kKill ? "kill" : "pause",
           .nemesis_value = Edn::of(nodes),
           .targets = join_with(nodes, " ")});
  if (fault == NemesisFault::kKill) {
    change_machines(nodes, [](Node& machine) { machine.crash(); });
  } else {
    change_machines(nodes, [](Node& machine) {
      if (machine.up()) machine.pause();
    });
  }
}

void Nemesis::end(NemesisFault fault) {
  if (fault == NemesisFault::kPartition) {
    record_({.f = "stop-partition", .nemesis_value = Edn::keyword("network-healed")});
    net_.set_grudge({});
  } else if (fault == NemesisFault::kKill) {
    record_({.f = "start", .nemesis_value = Edn::keyword("all")});
    change_machines(settings_.nodes, [](Node& machine) {
      if (!machine.up()) machine.start();
    });
  } else {
    record_({.f = "resume", .nemesis_value = Edn::keyword("all")});
    change_machines(settings_.nodes, [](Node& machine) {
      if (machine.paused()) machine.resume();
    });
  }
}

void Nemesis::change_machines(const std::vector<std::string>& nodes,
                              void (*change)(Node& machine)) {
  OutsideFibers(env_.scheduler(), [&] {
    for (uint32_t i = 0; i < settings_.nodes.size(); ++i) {
      if (std::find(nodes.begin(), nodes.end(), settings_.nodes[i]) != nodes.end())
        change(world_.node(NodeId{i + 1}));
    }
  }).run();
}

}  // namespace seedbed::maelstrom::harness
