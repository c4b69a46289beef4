#include "sim/run/mistakes.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/run/suggest.h"
#include "sim/workload/workload.h"

namespace seedbed {
namespace {

using Mistakes = std::vector<std::string>;

void look_at_functions(const ProtocolSpec& protocol, Mistakes& mistakes) {
  if (!protocol.make_process) {
    mistakes.push_back("make_process is not set: give it a function that makes a server's process");
  }
  if (!protocol.make_client && !protocol.make_client_program) {
    mistakes.push_back(
        "make_client is not set: give it a function that makes a client, or nobody asks anything");
  }
  if (!protocol.survives) {
    mistakes.push_back(
        "survives is not set: let it return which faults the protocol promises to survive "
        "(Tolerance{} is none)");
  }
}

void look_at_workloads(const ProtocolSpec& protocol, Mistakes& mistakes) {
  std::vector<std::string> known;
  for (const WorkloadKind& kind : workload_kinds()) known.emplace_back(kind.name);
  for (const WorkloadSpec& own : protocol.own_workloads) known.push_back(own.name);
  if (protocol.workloads.empty() && !protocol.make_client_program) {
    mistakes.push_back(
        "workloads is empty: name what its clients understand, such as \"register\" "
        "(seedbed list workloads)");
  }
  for (const std::string& workload : protocol.workloads) {
    if (std::find(known.begin(), known.end(), workload) != known.end()) continue;
    mistakes.push_back("workloads: " +
                       unknown_name("workload", workload, known, "seedbed list workloads"));
  }
}

// Checks that every row has a unique, non-empty name.
template <class Rows>
void look_at_names(std::string_view field, const Rows& rows, Mistakes& mistakes) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].name.empty()) {
      mistakes.push_back(fmt::format("{}[{}] has no name: give it one", field, i));
    } else if (!names.insert(rows[i].name).second) {
      mistakes.push_back(
          fmt::format("{}: two are called '{}': give one another name", field, rows[i].name));
    }
  }
}

}  // namespace

std::vector<std::string> mistakes_in(const ProtocolSpec& protocol) {
  Mistakes mistakes;
  look_at_functions(protocol, mistakes);
  look_at_workloads(protocol, mistakes);
  look_at_names("checks", protocol.checks, mistakes);
  look_at_names("mutants", protocol.mutants, mistakes);
  look_at_names("earlier", protocol.earlier, mistakes);
  look_at_names("options", protocol.options, mistakes);
  for (const OptionSpec& option : protocol.options) {
    if (options_of(protocol).GetDescriptor()->FindFieldByName(option.name) != nullptr) continue;
    mistakes.push_back(fmt::format("options: default_options has no field '{}'", option.name));
  }
  for (const CheckSpec& check : protocol.checks) {
    if (check.make) continue;
    mistakes.push_back(
        fmt::format("checks: '{}' has no function that makes its checker: set `make`", check.name));
  }
  for (const VersionSpec& version : protocol.earlier) {
    if (version.make_process) continue;
    mistakes.push_back(fmt::format(
        "earlier: version '{}' has no function that makes its process: set `make_process`",
        version.name));
  }
  return mistakes;
}

}  // namespace seedbed
