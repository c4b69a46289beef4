// The arguments of `seedbed exec`, as typed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cli/hunt/arguments.h"

namespace seedbed {

struct ExecArguments {
  std::vector<std::string> command;
  std::optional<std::string> seed;
  std::optional<std::string> replay;
  std::string suite;  // empty: `command` is one test; "true": the flag has no value
  bool shuffle = false;
  bool alone = false;

  HuntArguments hunt{.twice = "0", .run_timeout = "1h"};
  std::optional<std::string> shrink_time;
  bool keep_going = false;
  bool no_shrink = false;
  std::optional<std::string> record;

  // These change the scenario.
  std::optional<std::string> time_limit;
  std::optional<std::string> step_limit;
  std::optional<std::string> memory_limit;
  std::optional<std::string> output_limit;
  std::optional<std::string> input;
  std::vector<std::string> shared_paths;
  std::vector<std::string> settings;

  std::vector<std::string> write_back;
  bool closed = false;
  bool strace = false;
  bool quiet = false;
  bool json = false;
};

}  // namespace seedbed
