// The command line with the protocol `dice`: the server of kv, with checks whose results are drawn
// from the events of each run. A few seeds thus give every combination of results.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/hash.h"
#include "sim/core/random.h"
#include "tests/commands/cli/program/kv.h"
#include "tools/cli/cli.h"

namespace seedbed {
namespace {

class DiceChecker final : public Checker {
 public:
  explicit DiceChecker(std::string name) : Checker(std::move(name)) {}
  EventKinds interests() const override { return EventKinds(EventKind::kReceive); }

  void on_event(const TraceEvent& event) override {
    if (std::exchange(thrown_, true)) return;
    const auto time = static_cast<uint64_t>(nanoseconds(event.time));
    const uint64_t face = below(scramble(hash_bytes(name(), time)), 20);
    if (face == 0) return;  // it evaluates nothing
    evaluated();
    const std::vector<Fact> facts{fact(event, "receives a message")};
    if (face <= 3) violate(event, "the die fell badly", facts);
    if (face == 4) conclude(CheckStatus::kLiveness, "the die still rolls", facts, event.index);
    if (face == 5) excuse_by("DICE-1", CheckStatus::kViolation, "it is loaded", facts, event.index);
    if (face == 6) conclude(CheckStatus::kAssumptionBroken, "the table tilts", facts, event.index);
    if (face == 7) conclude(CheckStatus::kInconclusive, "the die stands on an edge");
  }

 private:
  bool thrown_ = false;
};

ProtocolSpec dice_spec() {
  ProtocolSpec spec = kv::spec();
  spec.name = "dice";
  spec.mutants.clear();
  spec.checks.clear();
  spec.weaknesses = {{"DICE-1", "a die may be loaded", std::nullopt}};
  // A run has one check for each of its servers.
  for (const std::string name : {"DieA", "DieB", "DieC", "DieD", "DieE", "DieF", "DieG"}) {
    const size_t place = spec.checks.size();
    spec.checks.push_back({name, "the die falls well", Evidence::kWorld,
                           [=](const Setup& setup) -> std::unique_ptr<Checker> {
                             if (place >= setup.servers.size()) return nullptr;
                             return std::make_unique<DiceChecker>(name);
                           }});
  }
  return spec;
}

}  // namespace
}  // namespace seedbed

int main(int argc, char** argv) {
  const std::vector<seedbed::ProtocolSpec> protocols{seedbed::dice_spec()};
  return seedbed::run_command_line(argc, argv, protocols, {.name = "dice", .revision = "r1"});
}
