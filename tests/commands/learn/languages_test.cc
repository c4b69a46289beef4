// Each library, with its skeleton, its example, and a node that sleeps, times out and uses its
// disk.
#include <gtest/gtest.h>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

struct Language {
  std::string name;
  std::string source;
  std::string needs;  // a command that succeeds where it can be built
  std::string package;
  // A node that counts its incarnations on disk, lets a request to itself time
  // out, and gives out ids after a sleep.
  std::string unique_ids;
};

void PrintTo(const Language& language, std::ostream* out) { *out << language.name; }

constexpr const char* kJavaScript = R"(const node = new (require("./seedbed.js").Node)();
let life, count = 0;
node.on("mute", () => {});
node.on("generate", () => node.sleep(1 + node.random(3)).then(() => ({
  id: [node.id, life, ++count]})));
node.run(async () => {
  life = (await node.rpc("disk", {type: "recover"})).records.length;
  node.send("disk", {type: "append", record: life});
  await node.rpc("disk", {type: "sync"});
  await node.rpc(node.id, {type: "mute"}, 5);
});)";

constexpr const char* kGo = R"(package main
func main() {
  n, life, count := NewNode(), 0, 0
  n.On("generate", func(m Message) { n.After(1+n.Random.Intn(3), func() {
    count++; n.Reply(m, Body{"id": []any{n.ID, life, count}}) }) })
  n.RPC("disk", Body{"type": "recover"}, 0, func(found Body) {
    life = len(found["records"].([]any))
    n.Send("disk", Body{"type": "append", "record": life})
    n.RPC("disk", Body{"type": "sync"}, 0, func(Body) {
      n.RPC(n.ID, Body{"type": "mute"}, 5, func(Body) { n.Ready() }) })
  })
  n.RunWhenReady()
})";

constexpr const char* kJava = R"(import java.util.*;
class Main {
  static int life, count;
  public static void main(String[] arguments) {
    Node n = new Node();
    var odd = Arrays.asList("\"\\/\b\f\n\r\t\1é😀", -1.5e30, 7L, null, true, Map.of("", List.of()));
    n.on("generate", m -> n.after(1 + n.random.nextInt(3),
        () -> n.reply(m, Map.of("id", List.of(n.id, life, ++count)))));
    n.rpc("disk", Map.of("type", "recover"), 0, found -> {
      life = Collections.frequency(found.get("records"), odd);
      n.send("disk", Map.of("type", "append", "record", odd));
      n.rpc("disk", Map.of("type", "sync"), 0,
          synced -> n.rpc(n.id, Map.of("type", "mute"), 5, silence -> n.ready()));
    });
    n.runWhenReady();
  }
})";

constexpr const char* kRust = R"(mod seedbed;
use seedbed::*;
fn main() {
  let mut n = Node::new((0, 0));
  n.on("generate", |n, m| { let ms = 1 + n.random(3); n.after(ms, move |n| {
    n.state.1 += 1; n.reply(&m, json!({"id": [n.id, n.state]})) }) });
  n.rpc("disk", json!({"type": "recover"}), None, |n, found| {
    n.state.0 = found["records"].as_array().unwrap().len();
    n.send("disk", json!({"type": "append", "record": 1}));
    n.rpc("disk", json!({"type": "sync"}), None, |n, _| {
      n.rpc(&n.id.clone(), json!({"type": "mute"}), Some(5), |n, _| n.ready()) });
  });
  n.run_when_ready();
})";

constexpr const char* kCpp = R"(#include "seedbed.h"
int main() {
  Node n;
  size_t life = 0, count = 0;
  n.on("generate", [&](auto m) { n.after(1 + n.random() % 3, [&, m] {
    n.reply(m, {{"id", {n.id, life, ++count}}}); }); });
  n.rpc("disk", {{"type", "recover"}}, 0, [&](auto found) {
    life = found.body["records"].size();
    n.send("disk", {{"type", "append"}, {"record", 1}});
    n.rpc("disk", {{"type", "sync"}}, 0, [&](auto) {
      n.rpc(n.id, {{"type", "mute"}}, 5, [&](auto) { n.ready(); }); });
  });
  n.run_when_ready();
})";

class Languages : public ::testing::TestWithParam<Language> {};

TEST_P(Languages, TheSkeletonFailsAndTheExamplesPass) {
  const Language& language = GetParam();
  const Shell shell;
  const auto learn = [&](const std::string& words) {
    return shell.run(program("seedbed") + " learn " + words);
  };
  ASSERT_EQ(learn("start echo --dir work --lang " + language.name).code, 0);
  if (shell.run("cd work && " + language.needs).code != 0)
    GTEST_SKIP() << "package " << language.package << " is not installed";
  const Ran skeleton = learn("grade work --seeds 1");
  EXPECT_NE(skeleton.out.find("not written yet"), std::string::npos)
      << learn("watch work --once").out;
  const Ran shown = shell.run(
      "cd work && " + program("seedbed") +
      " run scenarios/one-node.textproto --seed 1 --set show_state=true --trace shown.trace; " +
      program("seedbed") + " show shown.trace --all");
  EXPECT_NE(shown.out.find("ShownState"), std::string::npos) << shown.err;

  shell.run("cp " + repository() + "/nodes/" + language.name + "/echo.* work/" + language.source);
  EXPECT_EQ(learn("grade work --seeds 1").code, 0) << learn("watch work --once").out;

  if (language.unique_ids.empty()) return;  // the reference solutions are written in it
  shell.run("sed -i s/echo/unique-ids/ work/learn.textproto");
  shell.write("work/" + language.source, language.unique_ids);
  EXPECT_EQ(learn("grade work --seeds 1").code, 0) << learn("watch work --once").out;
}

INSTANTIATE_TEST_SUITE_P(
    All, Languages,
    ::testing::Values(Language{"python", "node.py", "true"}, Language{"env", "node.cc", "true"},
                      Language{"cpp", "node.cc", "true", "", kCpp},
                      Language{"javascript", "node.js", "node --version", "nodejs", kJavaScript},
                      Language{"go", "node.go", "go version", "golang-go", kGo},
                      Language{"java", "Main.java", "javac --version", "default-jdk-headless",
                               kJava},
                      Language{"rust", "node.rs", "cargo fetch", "cargo", kRust}),
    [](const auto& info) { return info.param.name; });

}  // namespace
}  // namespace seedbed
