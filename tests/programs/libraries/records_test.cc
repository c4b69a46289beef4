// The same program in each language makes every kind of record, with its library as a copied file.
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <ostream>
#include <sstream>
#include <string>
#include <vector>

#include "tests/places/places.h"
#include "tests/programs/libraries/user_shell.h"

namespace seedbed {
namespace {

using Json = nlohmann::json;

struct Library {
  std::string language;
  std::string source_file;
  std::string source;
  std::string build;
  std::string command;
};

void PrintTo(const Library& library, std::ostream* out) { *out << library.language; }

constexpr const char* kCpp = R"(#include "seedbed.h"
struct Turn {}; struct Operation {};
int main() {
  Node n;
  n.declare("never");
  n.on_turn([&](const Node::Turn& turn) {
    n.observe("random", n.random() % 1000000);
    n.observe("turn", Json::array({n.role, n.roles, turn.number, turn.is_final}));
    n.invoke("write", 5, "x").ok();
    n.invoke("read", 0, "y").ok(nullptr);
    n.invoke("cas", {1, 2}).fail("refused");
    n.invoke("read").unknown("timeout");
    n.always(true, "holds");
    n.always(false, "broken", {{"n", 1}});
    n.sometimes(true, "yes");
    n.sometimes(false, "no");
    n.reachable("reached");
    n.unreachable("forbidden", "why");
    n.near_miss("close", 2.5);
    n.after(1, [turn] { turn.end(); turn.end(); });
  });
  n.run();
})";

constexpr const char* kGo = R"(package main
import "errors"
type Turn int; type Operation int; var fmt, path, runtime int
func main() {
  n := NewNode()
  n.Declare("never", "reachable")
  n.OnTurn(func(turn *SeedbedTurn) {
    n.Observe("random", n.Random.Intn(1000000))
    n.Observe("turn", []any{n.Role, n.Roles, turn.Number, turn.Final})
    n.Invoke("write", 5, "x").OK()
    n.Invoke("read", 0, "y").OK(nil)
    n.Invoke("cas", []int{1, 2}, nil).Fail("refused")
    n.Invoke("read", nil, nil).Unknown(errors.New("timeout"))
    n.Always(true, "holds", nil)
    n.Always(false, "broken", Body{"n": 1})
    n.Sometimes(true, "yes", nil)
    n.Sometimes(false, "no", nil)
    n.Reachable("reached", nil)
    n.Unreachable("forbidden", map[bool]string{true: "why"}) // has no JSON
    n.NearMiss("close", 2.5)
    n.After(1, func() { turn.End(); turn.End() })
  })
  n.Run()
})";

constexpr const char* kJava = R"(import java.util.*;
class Main {
  enum Reason { timeout }
  public static void main(String[] arguments) {
    Node n = new Node();
    n.declare("never", "reachable");
    n.onTurn(turn -> {
      n.observe("random", n.random.nextInt(1000000));
      n.observe("turn", List.of(n.role, n.roles, turn.number, turn.isFinal));
      n.invoke("write", 5, "x").ok();
      n.invoke("read", 0, "y").ok(null);
      n.invoke("cas", new int[] {1, 2}).fail("refused");
      n.invoke("read", null).unknown(Reason.timeout);
      n.always(true, "holds");
      n.always(false, "broken", Map.of("n", 1));
      n.sometimes(true, "yes");
      n.sometimes(false, "no");
      n.reachable("reached");
      n.unreachable("forbidden", new Exception("why"));
      n.nearMiss("close", 2.5);
      n.after(1, () -> { turn.end(); turn.end(); });
    });
    n.run();
  }
})";

constexpr const char* kJavaScript = R"(const n = new (require("./seedbed.js").Node)();
n.declare("never");
n.onTurn(async (turn) => {
  n.observe("random", n.random(1000000));
  n.observe("turn", [n.role, n.roles, turn.number, turn.final]);
  n.invoke("write", 5, "x").ok();
  n.invoke("read", 0, "y").ok(undefined);
  n.invoke("cas", new Set([1, 2])).fail("refused");
  n.invoke("read").unknown("timeout");
  n.always("truthy", "holds");
  n.always(undefined, "broken", new Map([["n", 1]]));
  n.sometimes(1, "yes");
  n.sometimes(0, "no");
  n.reachable("reached");
  n.unreachable("forbidden", new Error("why"));
  n.nearMiss("close", 2.5);
  await n.sleep(1);
});
n.run();)";

constexpr const char* kRust = R"(mod seedbed;
use seedbed::*;
fn main() {
  let mut n = Node::new(());
  n.declare("never", Assertion::Reachable);
  n.on_turn(|n, turn| {
    let random = n.random(1000000);
    n.observe("random", random);
    n.observe("turn", json!([n.role, n.roles, turn.number, turn.is_final]));
    n.invoke("write", 5, "x").ok(5);
    n.invoke("read", 0, "y").ok(());
    n.invoke("cas", vec![1, 2], ()).fail("refused");
    n.invoke("read", (), ()).unknown("timeout");
    n.always(true, "holds", ());
    n.always(false, "broken", json!({"n": 1}));
    n.sometimes(true, "yes", ());
    n.sometimes(false, "no", ());
    n.reachable("reached", ());
    n.unreachable("forbidden", "why");
    n.near_miss("close", 2.5);
    n.after(1, |_| turn.end());
  });
  n.run();
})";

constexpr const char* kScenario = R"(
  role { name: "store" }
  role { name: "user" client: true }
  checker { command: "sh -c 'cat >input.json; echo {\\\"findings\\\":[]}'" }
  workload { operations: 1 final_operations: 1 minimum_ok_percent: 0 })";

void expect_history_and_observations(const Json& input) {
  Json history = Json::array();
  for (const Json& op : input["history"])
    history.push_back({op["f"], op["key"], op["value"], op["outcome"], op["result"], op["error"]});
  ASSERT_EQ(history.size(), 8U);
  history.erase(history.begin() + 4, history.end());
  EXPECT_EQ(history, Json::parse(R"([["write", "x", 5, "ok", 5, null],
                                     ["read", "y", 0, "ok", null, null],
                                     ["cas", null, [1, 2], "fail", null, "refused"],
                                     ["read", null, null, "unknown", null, "timeout"]])"));
  ASSERT_EQ(input["observations"].size(), 4U);
  const Json roles = Json::parse(R"({"store": ["n1"], "user": ["c2"]})");
  EXPECT_EQ(input["observations"][1]["value"], Json::array({"user", roles, 1, false}));
  EXPECT_EQ(input["observations"][3]["value"], Json::array({"user", roles, 2, true}));
  EXPECT_EQ(input["completed"], true);
}

// "Main.java:15": where the source has this assertion.
std::string place_of(const std::string& assertion, const Library& library) {
  std::istringstream lines(library.source);
  int number = 1;
  for (std::string line; std::getline(lines, line) && line.find(assertion) == std::string::npos;)
    ++number;
  return library.source_file + ":" + std::to_string(number);
}

void expect_assertions(const Json& result, const Library& library) {
  std::map<std::string, Json> checks;
  for (const Json& check : result["checks"]) checks[check["name"]] = check;
  for (const char* name : {"holds", "ProgramRuns", "SpeaksProtocol", "Progress"})
    EXPECT_EQ(checks[name]["status"], "pass") << name << ": " << checks[name];
  for (const auto& [name, details] : {std::pair("broken", "n=1"), {"forbidden", "why"}}) {
    EXPECT_EQ(checks[name]["status"], "violation") << name;
    const Ran message{.out = checks[name]["message"].dump()};
    EXPECT_TRUE(mentions(message, details));
    EXPECT_TRUE(mentions(message, " " + place_of(name, library)));
  }
  const Json& probes = result["probes"];
  EXPECT_EQ(probes.value("sometimes: yes", -1), 2) << probes;
  EXPECT_EQ(probes.value("reachable: reached", -1), 2);
  EXPECT_EQ(probes.value("sometimes: no", -1), 0);
  EXPECT_EQ(probes.value("reachable: never", -1), 0);
}

// Gives the program three turns without Seedbed, and never lets its timers fire.
void expect_turns_to_reseed_and_stay_open(const UserShell& shell, const Library& library) {
  std::string input;
  const auto add = [&](const Json& body) {
    input += Json{{"src", "sim"}, {"now_ms", 0}, {"wall_ms", 0}, {"body", body}}.dump() + "\n";
  };
  add(Json::parse(R"({"type": "init", "msg_id": 1, "node_id": "c2", "node_ids": ["n1"],
                      "sim": {"v": 1, "seed": 1, "first_msg_id": 1}})"));
  for (const int seed : {7, 8, 7})
    add({{"type", "turn"}, {"msg_id", 2}, {"number", 1}, {"final", false}, {"seed", seed}});
  shell.write("turns.jsonl", input);
  std::istringstream lines(shell.run(library.command + " <turns.jsonl").out);
  std::vector<Json> randoms;
  int near_misses = 0;
  for (std::string line; std::getline(lines, line);) {
    const Json body = Json::parse(line)["body"];
    EXPECT_NE(body["type"], "turn_ok");
    if (body.value("name", "") == "random") randoms.push_back(body["value"]);
    if (body["type"] == "near_miss" && body["name"] == "close" && body["distance"] == 2.5)
      ++near_misses;
  }
  EXPECT_EQ(near_misses, 3);
  ASSERT_EQ(randoms.size(), 3U);
  EXPECT_NE(randoms[0], randoms[1]);
  EXPECT_EQ(randoms[0], randoms[2]);
}

class Records : public ::testing::TestWithParam<Library> {};

TEST_P(Records, SeedbedUnderstandsEveryKind) {
  const Library& library = GetParam();
  const UserShell shell;
  if (const std::string why = shell.missing_tools(library.language); !why.empty())
    GTEST_SKIP() << why;
  shell.write(library.source_file, library.source);
  const Ran built =
      shell.run("from='" + repository() + "/nodes/" + library.language + "'; " + library.build);
  ASSERT_EQ(built.code, 0) << built.out;

  shell.write("all.textproto", "command: '" + library.command + "'" + kScenario);
  const Ran ran = shell.run(
      "seedbed run all.textproto --seed 1 --json --set options.supervision.shared_path=input.json");
  ASSERT_EQ(ran.code, 1) << ran.out;
  expect_assertions(ran.json(), library);
  expect_history_and_observations(Json::parse(shell.read("input.json")));
  expect_turns_to_reseed_and_stay_open(shell, library);
}

INSTANTIATE_TEST_SUITE_P(
    All, Records,
    ::testing::Values(
        Library{"cpp", "node.cc", kCpp,
                R"(c++ -std=c++20 -Wall -Wextra -Werror -I"$from" -o node node.cc)", "./node"},
        Library{"go", "node.go", kGo, R"(cp "$from/seedbed.go" . && go build -o node *.go)",
                "./node"},
        Library{"java", "Main.java", kJava, R"(javac -d . "$from/Node.java" Main.java)",
                "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp . Main"},
        Library{"javascript", "main.js", kJavaScript, R"(cp "$from/seedbed.js" .)", "node main.js"},
        Library{"rust", "node.rs", kRust,
                R"(cp "$from/seedbed.rs" "$from/Cargo.toml" . && cargo build &&
                   cp "$CARGO_TARGET_DIR/debug/node" .)",
                "./node"}),
    [](const auto& info) { return info.param.language; });

}  // namespace
}  // namespace seedbed
