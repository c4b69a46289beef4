// The libraries as packages of their languages.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "tests/places/places.h"
#include "tests/programs/libraries/user_shell.h"

namespace seedbed {
namespace {

// Makes the git repository "clone", with nodes/ and every manifest that npm or cargo may read.
void make_clone(const UserShell& shell) {
  const Ran ran = shell.run("set -e; mkdir clone; clone=$PWD/clone; cd '" + repository() + R"('
      cp -r --parents package.json nodes $(find tests -name Cargo.toml) "$clone"
      cd "$clone"; git init -q; git add -A
      git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm a)");
  ASSERT_EQ(ran.code, 0) << ran.out;
}

void expect_echo_to_pass(const UserShell& shell, const std::string& command) {
  const Ran ran = shell.run("seedbed run maelstrom/echo --seed 1 --set workload.operations=8 " +
                            ("--command \"" + command + "\""));
  EXPECT_EQ(ran.code, 0) << ran.out;
}

TEST(Packages, NpmInstallsTheLibraryByPathAndByGitUrl) {
  const UserShell shell;
  if (const std::string why = shell.missing_tools("javascript"); !why.empty()) GTEST_SKIP() << why;
  make_clone(shell);
  for (const auto& [folder, source] : {std::pair<std::string, std::string>("by_path", "../clone"),
                                       {"by_url", "git+file://" + shell.path("clone")}}) {
    shell.write(folder + "/package.json", "{}");
    const Ran ran = shell.run("cd " + folder + " && npm install --offline --no-audit --no-fund " +
                              "--cache ../cache " + source + R"( &&
        sed 's#./seedbed.js#seedbed#' ../clone/nodes/javascript/echo.js >echo.js &&
        test -f node_modules/seedbed/$(node -p 'require("seedbed/package.json").types'))");
    ASSERT_EQ(ran.code, 0) << ran.out;
    expect_echo_to_pass(shell, "node " + folder + "/echo.js");
  }
}

TEST(Packages, CargoInstallsTheLibraryByPathAndByGitUrl) {
  const UserShell shell;
  if (const std::string why = shell.missing_tools("rust"); !why.empty()) GTEST_SKIP() << why;
  make_clone(shell);
  for (const auto& [name, source] :
       {std::pair<std::string, std::string>("by_path", "--path ../clone/nodes/rust/seedbed"),
        {"by_url", "--git file://" + shell.path("clone")}}) {
    const Ran ran = shell.run("cargo new --vcs none " + name + " && cd " + name +
                              " && cargo add seedbed " + source + R"( &&
        grep -v '^mod ' ../clone/nodes/rust/echo.rs >src/main.rs && cargo build)");
    ASSERT_EQ(ran.code, 0) << ran.out;
    expect_echo_to_pass(shell, "'$CARGO_TARGET_DIR/debug/" + name + "'");
  }
}

TEST(Manifests, HaveTheVersionOfSeedbed) {
  const UserShell shell;
  const std::string version =
      nlohmann::json::parse(shell.read(repository() + "/package.json"))["version"];
  EXPECT_TRUE(mentions(shell.run("seedbed --version"), "seedbed " + version + " "));
  EXPECT_TRUE(mentions({.out = shell.read(repository() + "/nodes/rust/seedbed/Cargo.toml")},
                       "\nversion = \"" + version + "\"\n"));
}

TEST(GoModule, IsGeneratedFromThePresentLibrary) {
  const Ran ran = UserShell().run("cd '" + repository() +
                                  "' && tools/dev/go_module | diff - nodes/go/seedbed/node.go");
  EXPECT_EQ(ran.code, 0) << "run tools/dev/go_module > nodes/go/seedbed/node.go\n" << ran.out;
}

}  // namespace
}  // namespace seedbed
