// Each service provides its guarantees, and exhibits the anomalies that they allow.
#include "tests/programs/maelstrom/nodes.h"

namespace seedbed {
namespace {

class Services : public WithNodes {
 protected:
  std::string linearizable_over(const std::string& store, const std::string& nodes) {
    cooperative("async def ask(request): return await node.rpc('" + store +
                "', request)\nfor kind in 'read', 'write', 'cas': node.on(kind)(ask)");
    scenario("lin-kv", "servers: " + nodes);
    return said_by("Linearizable");
  }
};

TEST_F(Services, LinKvIsLinearizable) { EXPECT_EQ(linearizable_over("lin-kv", "3"), "pass: "); }

TEST_F(Services, SeqKvKeepsTheOrderOfOneNodeAndIsStaleForOthers) {
  EXPECT_EQ(linearizable_over("seq-kv", "1"), "pass: ");
  EXPECT_TRUE(has(linearizable_over("seq-kv", "3"), "violation"));
}

TEST_F(Services, LwwKvIsStaleEvenForOneNode) {
  EXPECT_TRUE(has(linearizable_over("lww-kv", "1"), "violation"));
}

TEST_F(Services, LwwKvNeverMergesItsReplicas) {
  cooperative(R"(async def start():
  await node.rpc("lww-kv", {"type": "write", "key": 1, "value": 2})
  reads = [await node.rpc("lww-kv", {"type": "read", "key": 1}) for _ in range(60)]
  assert {reply.get("code") for reply in reads[30:]} == {None, 20}
node.on("echo")(lambda request: {"echo": request["echo"]})
node.spawn(start()))");
  scenario("echo");
  EXPECT_EQ(said_by("ProgramRuns"), "pass: ");
}

TEST_F(Services, TimeStampsAreUniqueAndMissingFieldsAreNull) {
  cooperative(R"(@node.on("generate")
async def generate(request):
  await node.rpc("lin-kv", {"type": "write", "key": 1})
  assert (await node.rpc("lin-kv", {"type": "read", "key": 1}))["value"] is None
  return {"id": (await node.rpc("lin-tso", {"type": "ts"}))["ts"]})");
  scenario("unique-ids", "");
  EXPECT_EQ(run().code, 0);
}

TEST_F(Services, TheDiskLosesAndTearsOnlyWhatWasNotSynced) {
  cooperative(R"(def disk(kind, **fields): return node.rpc("disk", dict(fields, type=kind))
async def start():
  data = (await disk("read"))["data"]
  if data:
    node.log("found", {0: "nothing", 3000: "all"}.get(data.count("x"), "a part"))
    assert (await disk("recover"))["records"] in (["kept"], ["kept", "x" * 3000])
  await disk("truncate", size=0)
  await disk("append", record="kept")
  await disk("sync")
  await disk("append", record="x" * 3000)
node.on("echo")(lambda request: {"echo": request["echo"]})
node.spawn(start()))");
  scenario("echo", "faults { end_ms: 600000 dose { fault: 'crash' slots: 120 } }");
  const Ran ran = run("--json --trace run.seedtrace");
  EXPECT_EQ(ran.code, 0) << ran.out;
  const std::string found = type("show run.seedtrace | grep logs").out;
  for (const char* fate : {"found nothing", "found a part", "found all"})
    EXPECT_TRUE(has(found, fate));
}

}  // namespace
}  // namespace seedbed
