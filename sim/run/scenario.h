// Scenario: a file of scenarios/ (or a user's own), loaded, checked, and with what the seed decides
// about its shape filled in.
//
//   Scenario scenario = load_scenario("scenarios/raft/partitions.textproto", protocols);
//   set_field(scenario, "network.loss_permille=20");
//   Resolved resolved = resolve(scenario, seed);
//
// Whatever is wrong with a file is one ConfigError: place, what was found, what to do.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/suggest.h"

namespace seedbed {

struct ProgramInputs;

// A scenario that passed validation.
struct Scenario {
  std::string name;  // "raft/partitions", or the path of a file elsewhere
  run::Scenario data;
  const ProtocolSpec* protocol = nullptr;
  // The protocol's options: its defaults, with what the file sets merged in.
  std::shared_ptr<google::protobuf::Message> options;
  std::string mutant;                                 // empty: the correct protocol
  std::shared_ptr<const ProtocolSpec> composed = {};  // with components: owns `protocol`
  // The files, variables and observers of its programs. Null: those of this process.
  std::shared_ptr<const ProgramInputs> inputs = {};
  // A digest of what the user wrote, which no default of Seedbed changes. 0: no loader has set it.
  uint64_t written = 0;
};

// From a file's text; `place` is how messages call the file.
Scenario parse_scenario(std::string_view text, std::string_view name, std::string_view place,
                        std::span<const ProtocolSpec> protocols);

// Changes one field: "workload.operations=50", "faults.dose[1].slots=0", "options.batch=4",
// "network.loss_permille=20" (both ends of a range), "faults.rate[slow_sync].permille=5" (adds the
// rate, or the dose, if there is none of that fault), "workload.think_ms=0..50" (a range). The
// scenario no longer draws that field. Validates again.
void set_field(Scenario& scenario, std::string_view assignment);
// Changes several fields. Rules that involve more than one field are checked after the last change.
void set_fields(Scenario& scenario, std::span<const std::string> assignments);

// The mutant of that name, or ConfigError with the nearest one.
void set_mutant(Scenario& scenario, std::string_view name);

// The scenario with its configuration, its swarm and every rate fixed to what this seed draws; what
// a trace records.
Scenario resolve(const Scenario& scenario, uint64_t seed);

// Adds what the seed draws from all faults that the protocol promises to survive, that have
// somebody to hit, and that the scenario does not leave out. Part of resolve().
void draw_swarm(Scenario& scenario, uint64_t seed);

// The names of the faults that a scenario asks for: of its doses, and of the rates that it sets.
std::vector<std::string_view> configured_faults(const run::Scenario& data);

// As text that parse_scenario reads.
std::string to_text(const Scenario& scenario);

// Throws ConfigError if a value is impossible. `place` begins the message.
void validate(const Scenario& scenario, std::string_view place);
// The same; `place_of` says where a field stands: "faults.dose[0].slots".
void validate(const Scenario& scenario,
              const std::function<std::string(std::string_view field)>& place_of);

// What is possible, and can hardly be meant.
struct Doubt {
  std::string field;
  std::string what;  // in a sentence
};
std::vector<Doubt> doubts_about(const Scenario& scenario);

}  // namespace seedbed
