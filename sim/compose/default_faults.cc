#include "sim/compose/default_faults.h"

#include <algorithm>
#include <array>
#include <utility>

namespace seedbed::compose_file {
namespace {

struct DefaultRate {
  const char* fault;
  const char* field;  // of `network`
  const char* permille;
};

constexpr std::array kDefaultRates{DefaultRate{"message_loss", "loss_permille", "0..30"},
                                   DefaultRate{"message_duplicate", "duplicate_permille", "0..30"},
                                   DefaultRate{"message_reorder", "reorder_permille", "0..100"}};
// For nodes on stdin: each fault with its slots.
constexpr std::array kDefaultDoses{std::pair{"crash", "3"}, std::pair{"pause", "2"},
                                   std::pair{"partition", "2"}};

// Returns false if `fields` has the field already.
bool set_if_absent(Tree& fields, const char* field, const char* value) {
  const bool is_absent = fields.find(field) == nullptr;
  if (is_absent) fields.set(field, value);
  return is_absent;
}

// True for a scenario, role or service that takes time to set up.
bool needs_setup(const Tree& message) {
  return std::ranges::any_of(std::array{"setup", "ready", "database"}, [&](const char* field) {
    return message[field].is_list() ? !message[field].children().empty()
                                    : !message[field].text().empty();
  });
}

// The times count from the end of a set-up, unless the scenario names one of its own.
void add_default_times(Tree& scenario) {
  const bool has_setup = needs_setup(scenario) ||
                         std::ranges::any_of(scenario["role"].as_list(), needs_setup) ||
                         std::ranges::any_of(scenario["options"]["service"].as_list(), needs_setup);
  Tree& faults = scenario.entry("faults");
  if (faults.find("end_ms") != nullptr) return;
  if (!faults["defaults"].flag()) faults.set("end_ms", "10000");
  if (faults.find("begin_ms") == nullptr && has_setup) set_if_absent(faults, "after_setup", "true");
}

// Returns the names of the added faults.
std::vector<std::string> add_rates_and_doses(Tree& scenario) {
  std::vector<std::string> added;
  Tree& network = scenario.entry("network");
  set_if_absent(network, "latency_mean_us", "5000");
  for (const DefaultRate& rate : kDefaultRates) {
    const auto is_same = [&](const Tree& own) { return own["fault"].text() == rate.fault; };
    if (std::ranges::none_of(scenario["faults"]["rate"].as_list(), is_same) &&
        set_if_absent(network, rate.field, rate.permille))
      added.emplace_back(rate.fault);
  }
  Tree& faults = scenario.entry("faults");
  if (faults.find("dose") != nullptr || faults["defaults"].flag()) return added;
  for (const auto& [fault, slots] : kDefaultDoses) {
    Tree& dose = faults.entry("dose").append({Tree::Kind::kMapping, faults.place});
    dose.set("fault", fault);
    dose.set("slots", slots);
    added.emplace_back(fault);
  }
  return added;
}

}  // namespace

std::vector<std::string> add_default_faults(Tree& scenario) {
  const Tree wanted = scenario["defaults"];
  scenario.erase_if(
      [](const Tree& e) { return e.key == "defaults" || e.key == "required_faults"; });
  if (wanted.is_null()) return {};
  const bool wants_faults = wanted.text() == "faults";
  if (!wants_faults && wanted.text() != "times") wanted.refuse(R"(expected "faults" or "times")");
  if (wants_faults && (scenario["swarm"].flag() || scenario["swarm_all"].flag())) return {};
  if (!scenario["options"]["kit"].is_null()) {
    // The kit for servers has defaults of its own, and any dose replaces its faults.
    if (!wants_faults && scenario["faults"]["dose"].is_null()) {
      Tree& dose =
          scenario.entry("faults").entry("dose").append({Tree::Kind::kMapping, wanted.place});
      dose.set("fault", "crash");
      dose.set("slots", "0");
    }
    return {};
  }
  const bool has_faults_of_servers = wants_faults && scenario["protocol"].text() == "servers" &&
                                     scenario["faults"].find("dose") == nullptr;
  if (has_faults_of_servers) scenario.entry("faults").set("defaults", "true");
  add_default_times(scenario);
  return wants_faults ? add_rates_and_doses(scenario) : std::vector<std::string>();
}

}  // namespace seedbed::compose_file
