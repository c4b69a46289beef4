// BuildStage: what a stage of a Dockerfile amounts to if nothing is run, and only files of the
// build context are copied.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/programs/compose/containers/dockerfile.h"
#include "sim/programs/compose/project.h"

namespace seedbed::compose_file {

struct BuildStage {
  struct Copy {
    std::filesystem::path source;  // on the host
    std::filesystem::path target;
    std::string mode = {};  // in octal digits; may be empty
  };
  // CMD, ENTRYPOINT or HEALTHCHECK.
  struct Command {
    const BuildStep* step = nullptr;
    Words words = {};  // with the shell, if the step has a line for one
  };

  // The file of the host that the copies show at `path`.
  std::optional<std::filesystem::path> source_of(const std::filesystem::path& path) const;

  Variables variables;                                  // of ARG and ENV
  std::map<std::string, const BuildStep*> environment;  // the ENV that has set each variable
  std::filesystem::path folder = "/";                   // the WORKDIR
  Words shell{"/bin/sh", "-c"};
  Command command;
  Command entry_point;
  Command health_check;
  std::string stop_signal;
  std::vector<Copy> copies;
  std::vector<std::filesystem::path> missing_targets;  // of the copies that were ignored
  std::vector<const BuildStep*> ignored;
  bool lacks_files = false;  // an ignored step may have made some
};

// The target stage of the service's build. It points into `steps`. Throws ConfigError.
BuildStage target_stage(const std::vector<BuildStep>& steps, const Service& service);

// `path` without "." and "..", and without a final slash.
std::filesystem::path tidy_path(const std::filesystem::path& path);

}  // namespace seedbed::compose_file
