// Test templates of Antithesis: folders of executables whose prefixes say when they run. See
// docs/reference/test_templates.md.
//
//   for (const TestTemplate& one : read_test_templates("antithesis/test/v1"))
//     for (const TestCommand& command : one.commands) start(command.command);
#pragma once

#include <string>
#include <vector>

#include "sim/os/process/command.h"

namespace seedbed {

struct TestCommand {
  enum class Kind {
    kFirst,
    kParallelDriver,
    kSerialDriver,
    kSingletonDriver,
    kAnytime,
    kEventually,
    kFinally,
  };

  bool is_driver() const {
    return kind == Kind::kParallelDriver || kind == Kind::kSerialDriver ||
           kind == Kind::kSingletonDriver;
  }

  Kind kind{};
  std::string name;      // of the file; "TEMPLATE/FILE" if there are several templates
  ChildCommand command;  // starts in the template's folder
};

struct TestTemplate {
  std::string name;
  std::string folder;                 // absolute
  std::vector<TestCommand> commands;  // in the order of their names
};

// `folder` is one template, or has a subfolder for each. Returns them in the order of their names.
// Throws ConfigError, which names the file and the remedy, if a template cannot be run.
std::vector<TestTemplate> read_test_templates(const std::string& folder);

}  // namespace seedbed
