#include "tests/programs/roles/project.h"

#include <algorithm>

#include "tests/places/places.h"

namespace seedbed::programs {

void Project::write(const std::string& code, const std::string& scenario) const {
  shell.run("cp " + repository() + "/nodes/python/seedbed.py .");
  shell.write("node.py", "import os, random\nfrom seedbed import Node\nnode = Node()\n" + code +
                             "\nnode.run()\n");
  shell.write("s.textproto", "command: 'python3 -S node.py' " + scenario);
}

Ran Project::seedbed(const std::string& words) const {
  return shell.run(program("seedbed") + " " + words);
}

nlohmann::json Project::run(const std::string& options) const {
  return seedbed("run s.textproto --seed 1 --json " + options).json();
}

::testing::AssertionResult ends(const nlohmann::json& run, const std::string& verdict,
                                const std::string& check, const std::string& part) {
  const auto text = [&](const char* name) {
    return run.contains(name) && run[name].is_string() ? run[name].get<std::string>() : "";
  };
  if (text("verdict") == verdict && text("check") == check && has(text("reason"), part))
    return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure()
         << text("verdict") << " [" << text("check") << "] " << text("reason");
}

// Reports wrap their lines, so any run of blanks and newlines counts as one blank.
::testing::AssertionResult has(const std::string& text, const std::string& part) {
  std::string line = text;
  std::replace(line.begin(), line.end(), '\n', ' ');
  line.erase(
      std::unique(line.begin(), line.end(), [](char a, char b) { return a == ' ' && b == ' '; }),
      line.end());
  if (line.find(part) != std::string::npos) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << "'" << part << "' is not in:\n" << text;
}

}  // namespace seedbed::programs
