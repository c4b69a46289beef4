// Programs that use the SDKs of Antithesis, which the tests install from their registries.
#include <string>

#include "sim/os/supervisor/guest.h"
#include "tests/places/places.h"
#include "tests/programs/roles/project.h"

namespace seedbed::programs {
namespace {

// Ordinary Maelstrom nodes, without our library.
constexpr const char* kPythonNode = R"(import json, sys
from antithesis.assertions import always, reachable, sometimes
from antithesis.lifecycle import send_event, setup_complete
setup_complete({})
for count, message in enumerate(map(json.loads, sys.stdin)):
    body = message["body"]
    always(count < 4, "few requests", {"count": count})
    sometimes(count < 0, "negative count", {})
    reachable("serves", {})
    send_event("request", {"count": count})
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
    print(json.dumps({"src": "n1", "dest": message["src"], "body": reply}), flush=True)
)";
constexpr const char* kGoNode = R"(package main

import (
	"encoding/json"
	"os"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for count := 0; ; count++ {
		var message struct {
			Src  string
			Body map[string]any
		}
		if input.Decode(&message) != nil {
			return
		}
		assert.AlwaysLessThan(count, 4, "few requests", map[string]any{"count": count})
		assert.Sometimes(count < 0, "negative count", nil)
		assert.Reachable("serves", nil)
		body := message.Body
		output.Encode(map[string]any{"dest": message.Src, "body": map[string]any{
			"type": body["type"].(string) + "_ok", "in_reply_to": body["msg_id"], "echo": body["echo"]}})
	}
}
)";

class Antithesis : public Project {
 protected:
  void expect_assertions_in_report(const std::string& command, const std::string& source) const {
    shell.write("s.textproto", "command: '" + command +
                                   "' servers: 1 workload { kind: 'echo' operations: 6 } "
                                   "faults { end_ms: 1000 }");
    for (const std::string level : {"auto", "unmodified"}) {
      const nlohmann::json result = run("--level " + level);
      EXPECT_TRUE(
          ends(result, "violation", "few requests", "n1 found it false at " + source + ":"));
      EXPECT_TRUE(has(result["reason"], "count=4"));
      EXPECT_EQ(result["probes"]["sometimes: negative count"], 0);
      EXPECT_EQ(result["probes"]["reachable: serves"], 1);
    }
  }
};

TEST_F(Antithesis, ThePythonSdkReportsHere) {
  if (shell.run("python3 -m venv venv").code != 0)
    GTEST_SKIP() << "package python3-venv is not installed";
  shell.write("node.py", kPythonNode);
  // The older one truncates its file, and does not append.
  for (const std::string version : {"0.2.0", "0.4.0"}) {
    if (shell.run("venv/bin/pip install antithesis==" + version).code != 0)
      GTEST_SKIP() << "package antithesis is not installed";
    expect_assertions_in_report("venv/bin/python node.py", "node.py");
  }
  // With our library, which forks for each life, and with a catalog that is read before the fork.
  write(R"(@node.on_turn
def turn(turn):
    always(True, "holds", {})
    if turn.number < 0: reachable("dead code", {}))");
  shell.write("node.py",
              "from antithesis.assertions import always, reachable\n" + shell.read("node.py"));
  const std::string hunt =
      " hunt s.textproto --seeds 3 --workers 1 --twice 1000 --command "
      "'venv/bin/python node.py'";
  EXPECT_EQ(seedbed(hunt).code, 0);
  ASSERT_EQ(shell.run("venv/bin/python -m antithesis.catalog node.py >catalog.json").code, 0);
  const Ran with_catalog =
      shell.run("ANTITHESIS_ASSERTION_CATALOG=catalog.json " + program("seedbed") + hunt);
  EXPECT_EQ(with_catalog.code, 7) << with_catalog.out;
  EXPECT_TRUE(has(with_catalog.out, "none of 3 runs met reachable: dead code"));
}

TEST_F(Antithesis, TheGoSdkReportsHere) {
  if (shell.run("go version").code != 0) GTEST_SKIP() << "package golang-go is not installed";
  shell.write("node.go", kGoNode);
  if (shell.run("go mod init node && go get github.com/antithesishq/antithesis-sdk-go@v0.9.0")
          .code != 0)
    GTEST_SKIP() << "package antithesis-sdk-go is not installed";
  // Without cgo, the SDK fails an assertion of its own.
  const Ran built = shell.run("CGO_ENABLED=0 go build -o node .");
  ASSERT_EQ(built.code, 0) << built.err;
  expect_assertions_in_report("./node", "node.go");
}

TEST_F(Antithesis, AProgramWithoutAnSdkAppendsToTheOutputFolder) {
  if (!guest::support().obstacle.empty()) GTEST_SKIP() << guest::support().obstacle;
  const auto appending = [&](const std::string& line) {
    write("with open(os.environ['ANTITHESIS_OUTPUT_DIR'] + '/sdk.jsonl', 'a') as f: print('" +
          line + "', file=f)");
    return run("--level supervised");
  };
  EXPECT_TRUE(
      ends(appending(R"({"antithesis_assert": {"assert_type": "reachability", "hit": true, )"
                     R"("must_hit": false, "message": "by hand"}})"),
           "violation", "by hand"));
  EXPECT_TRUE(ends(appending("nonsense"), "violation", "SpeaksProtocol", "no JSON object"));
  EXPECT_TRUE(ends(appending(R"({"antithesis_assert": 7})"), "violation", "SpeaksProtocol"));
}

}  // namespace
}  // namespace seedbed::programs
