#include "protocols/parts/replicated/spec_state_machine.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/replicated/replicated.pb.h"
#include "protocols/raft/checks/differing_fields.h"
#include "protocols/raft/spec.h"
#include "protocols/raft/spec_group.h"
#include "sim/check/payload.h"
#include "sim/core/join.h"
#include "sim/run/progress/timing.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::replicated {
namespace {

class SameFingerprints final : public Checker {
 public:
  SameFingerprints() : Checker("Coherent") {}

  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override {
    return is_about<wire::Fingerprint>(topic) || is_about<world::StateReport>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (const auto* report = payload_as<world::StateReport>(event))
      report_ = report->SerializeAsString();
    const auto* now = payload_as<wire::Fingerprint>(event);
    if (now == nullptr) return;
    evaluated();
    const Seen seen{
        .hash = now->hash(), .fact = fact(event, ""), .report = std::exchange(report_, {})};
    const Seen& first = first_.try_emplace(now->commands(), seen).first->second;
    if (first.hash == seen.hash) return;
    Contrast contrast = contrast_of(first, seen);
    std::vector<Fact> facts{first.fact, seen.fact};
    facts[0].text = fmt::format("after {} commands, {}", now->commands(), contrast.expected);
    facts[1].text = fmt::format("after {} commands, {}", now->commands(), contrast.actual);
    violate(event,
            fmt::format("after {} commands, the state of n{} differs from the one that n{} had{}",
                        now->commands(), number(event.node), number(first.fact.node),
                        seen.report.empty() ? "; --set check_recovery=true shows the fields" : ""),
            std::move(facts), std::move(contrast));
  }

 private:
  struct Seen {
    uint64_t hash = 0;
    Fact fact;
    std::string report;  // a serialized StateReport; empty if the state was not described

    raft::FieldValues fields() const {
      world::StateReport parsed;
      (void)parsed.ParseFromString(report);
      return raft::fields_of(parsed);
    }
  };

  static Contrast contrast_of(const Seen& first, const Seen& second) {
    constexpr size_t kMostFields = 3;
    constexpr size_t kLongestValue = 1000;
    std::vector<raft::DifferingField> fields =
        raft::differing_fields(first.fields(), second.fields());
    if (fields.empty()) {
      return {.actual = fmt::format("its hash is {:016x}", second.hash),
              .expected = fmt::format("its hash is {:016x}", first.hash)};
    }
    if (fields.size() > kMostFields) fields.resize(kMostFields);
    std::vector<std::string> actual;
    std::vector<std::string> expected;
    for (const raft::DifferingField& field : fields) {
      actual.push_back(fmt::format("{} is {}", field.name, field.second.substr(0, kLongestValue)));
      expected.push_back(fmt::format("{} is {}", field.name, field.first.substr(0, kLongestValue)));
    }
    return {.actual = join_with(actual, "; "),
            .expected = join_with(expected, "; "),
            .keys = raft::keys_named(fields)};
  }

  std::string report_;              // a member describes its state right before its fingerprint
  std::map<uint64_t, Seen> first_;  // by the number of commands
};

}  // namespace

Duration election_timeout_for(const Setup& setup) {
  return kElectionTimeout + 3 * excess_delay(setup);
}

Duration excess_sync_time(const Setup& setup) {
  constexpr Duration kFastSync = 20ms;
  if (setup.scenario == nullptr) return {};
  const Duration sync = 1us * setup.scenario->disk().sync_mean_us().max();
  return std::max(sync, kFastSync) - kFastSync;
}

const std::vector<CheckSpec>& state_machine_checks() {
  static const std::vector<CheckSpec> kChecks = [] {
    std::vector<CheckSpec> checks = raft::group_checks([](const Setup& group) {
      return raft::Groups{.members = {group.servers}, .election_timeout = kElectionTimeout};
    });
    checks.push_back({.name = "Coherent",
                      .promise = "replicas that have applied the same entries have the same state",
                      .evidence = Evidence::kWorld,
                      .make = [](const Setup&) { return std::make_unique<SameFingerprints>(); },
                      .assumes = {Assumption::kDisksKeep}});
    return checks;
  }();
  return kChecks;
}

void describe_group(ProtocolSpec& spec) {
  // An empty text or optional is no answer.
  const auto extend = [](auto& own, const auto& of_raft) {
    own = [own, of_raft](const TraceEvent& event) {
      decltype(of_raft(event)) none;
      auto answer = own ? own(event) : none;
      return answer == none ? of_raft(event) : answer;
    };
  };
  const ProtocolSpec group = raft::spec();
  extend(spec.content, group.content);
  extend(spec.caption, group.caption);
  extend(spec.leads, group.leads);
}

}  // namespace seedbed::replicated
