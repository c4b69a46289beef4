// ClosedEnvironment: what a scenario's programs get instead of the variables and paths that differ
// between machines. See docs/reference/portable_runs.md.
//
//   const ClosedEnvironment closed{.project = "/srv/shop", .passed = {"REGION"}};
//   closed.shown("/srv/shop/app.py")   // "/simulated/project/app.py"
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/command.h"

namespace seedbed {

// The usual folders, and before them those in which the user's PATH finds a program that the
// command or its first line "#!" names.
std::string closed_search_path(const ChildCommand& command);

struct ClosedEnvironment {
  static constexpr std::string_view kRoot = "/simulated";
  static constexpr std::string_view kHome = "/simulated/home";
  static constexpr std::string_view kProject = "/simulated/project";
  static constexpr std::string_view kScenarios = "/simulated/scenarios";

  // "NAME=VALUE", with paths of the host.
  std::vector<std::string> variables_for(const ChildCommand& command) const;

  // `text` with the paths that programs see in place of the host's.
  std::string shown(std::string text) const;
  // The inverse, for a canonical path. Empty unless it lies in kProject or kScenarios.
  std::string on_host(const std::string& path) const;

  std::string project = {};              // canonical; may be empty
  std::string ready_scenarios = {};      // likewise
  std::vector<std::string> passed = {};  // the names of the variables that programs inherit
};

}  // namespace seedbed
