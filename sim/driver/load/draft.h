// Draft: what the user wrote about a scenario, in any kind of source, without any default. It is
// the result of the first stage of loader.h.
//
//   if (!draft.states("workload.operations")) ...
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/compose/tree.h"
#include "sim/programs/plan/service_ports.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed {

struct Draft {
  enum class Source : uint8_t { kText, kJson, kCompose, kExec };

  // What only a JSON file can say.
  struct Json {
    enum class Defaults : uint8_t { kNone, kTimes, kFaults };  // the key `defaults`

    Defaults defaults = Defaults::kNone;
    std::vector<std::string> required_faults = {};
    // The fields that have a key or a setting. Unlike `stated`, these include the keys whose value
    // is null, and exclude the fields inside a `textproto` string.
    FieldPaths keys = {};
  };

  // What the translation of a Compose file knows beside the fields of the scenario.
  struct Compose {
    int64_t start_periods_ms = 0;                 // the sum over all health checks
    std::vector<std::string> outside_hosts = {};  // the roles of their stand-ins
    bool has_only_tests = false;                  // the file has `tests`, and no `clients`
    bool lacks_env_file = false;                  // see LoadedScenario
    std::vector<examples::ServicePorts> ports = {};
    uint64_t written = 0;  // see Project
  };

  // True if the file or a setting gives `field` a value, even 0, false or an empty list.
  bool states(std::string_view field) const { return stated.contains(field); }

  Source source = Source::kText;
  Scenario scenario;  // not validated
  FieldPaths stated = {};
  FieldPaths defaulted = {};          // the fields that completion has filled in so far
  std::filesystem::path folder = {};  // of the file, in which its programs start
  // The file and line of a field, such as "role[1].command".
  std::function<std::string(std::string_view field)> place_of = {};
  compose_file::Place place_of_options = {};
  Json json = {};
  Compose compose = {};
  // What record_requests() has recorded, by the names of the files. Copies of a draft share it.
  std::shared_ptr<std::map<std::string, std::string>> recordings =
      std::make_shared<std::map<std::string, std::string>>();
  bool may_lack_requests = false;  // a file has not been run, or its run has ended early
};

}  // namespace seedbed
