// What a direct-style log reports while its disk fails.
#include "protocols/parts/storage/direct_wal.h"

#include <gtest/gtest.h>

#include "protocols/parts/storage/invariants_durable_log.h"
#include "tests/engine/world/fixture.h"

namespace seedbed::storage {
namespace {

// Follows the disk, as checks do.
class DiskFollower final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override {
    image_.apply(event);
    log_.look(image_);
    while (log_.next()) {
    }
    image_.settle();
  }
  Lsn end() const { return log_.end().lsn; }

 private:
  DurableImage image_;
  DurableLog log_{"log"};
};

constexpr Duration kCheckpoint = 900ms;

// A machine pauses while it writes a checkpoint. When it resumes, the disk's answer arrives
// together with the next batch. Returns the number of batches that were confirmed but are not
// durable.
int confirmed_in_vain(uint64_t failing_operation) {
  DiskFollower disk;
  SmallWorld small;
  small.scheduler.stream().watch(disk);
  small.choices.override_with(
      {{.site = "disk.write_error", .scope = "n1 disk", .ordinal = failing_operation, .value = 1}});
  Lsn confirmed = 0;  // a record each
  int in_vain = 0;
  const NodeId node = small.add("n1", [&](Env& env) {
    // A failed checkpoint unwinds this fiber while the writer still waits in the log.
    const auto wal =
        std::make_shared<DirectWal>(env, WalOptions{.directory = "log", .preallocate = false});
    if (number(env.incarnation()) > 1 || !wal->recover()) return;
    const auto write = [&, wal] {
      Batch batch;
      batch.add(1, "x");
      wal->await(wal->commit(batch));
      if (disk.end() < ++confirmed) ++in_vain;
    };
    const auto sleep_until = [&](Duration time) { env.sleep(NodeTime(time) - env.now()); };
    write();
    env.spawn("writer", [=] {
      sleep_until(kCheckpoint + 20us);
      write();
    });
    sleep_until(kCheckpoint);
    (void)wal->checkpoint(wal->end(), "state");
    env.sleep(10s);
  });
  small.at(kCheckpoint + 10us, [&] {
    if (small.world.node(node).up()) small.world.node(node).pause();
  });
  small.at(2s, [&] {
    if (small.world.node(node).paused()) small.world.node(node).resume();
  });
  small.start_all();
  small.scheduler.run();
  return in_vain;
}

TEST(DirectWalTest, ConfirmsNothingAtTheMomentAtWhichItsCheckpointFails) {
  for (uint64_t operation = 1; operation <= 12; ++operation) {
    EXPECT_EQ(confirmed_in_vain(operation), 0) << "operation " << operation << " fails";
  }
}

}  // namespace
}  // namespace seedbed::storage
