#include "tests/programs/libraries/user_shell.h"

#include <filesystem>
#include <map>

#include "tests/places/places.h"

namespace seedbed {

UserShell::UserShell() {
  std::filesystem::remove(path("bin/seedbed"));
  std::filesystem::create_symlink(program("seedbed"), path("bin/seedbed"));
}

Ran UserShell::run(const std::string& line) const {
  const std::filesystem::path build =
      std::filesystem::path(program("seedbed")).parent_path().parent_path();
  // Node.js takes three times as long to start if it must read certificates.
  return Shell::run("unset NODE_EXTRA_CA_CERTS; export CARGO_TARGET_DIR='" +
                    (build / "cargo").string() + "'; exec 2>&1; " + line);
}

std::string UserShell::missing_tools(std::string_view language) const {
  struct Tools {
    std::string probe;
    std::string packages;
  };
  const std::map<std::string_view, Tools> tools{
      {"cpp", {"c++ --version", "g++"}},
      {"go", {"go version", "golang-go"}},
      {"java", {"javac --version", "default-jdk-headless"}},
      {"javascript", {"node --version && npm --version", "nodejs and npm"}},
      {"rust",
       {"mkdir probe && cd probe && cp '" + repository() +
            "/nodes/rust/Cargo.toml' . && touch node.rs && cargo fetch",
        "cargo, with the crate serde_json,"}}};
  const Tools& needed = tools.at(language);
  return run(needed.probe).code == 0 ? "" : "package " + needed.packages + " is not installed";
}

::testing::AssertionResult mentions(const Ran& ran, std::string_view text) {
  if (ran.out.find(text) != std::string::npos) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << "expected \"" << text << "\" in:\n" << ran.out;
}

}  // namespace seedbed
