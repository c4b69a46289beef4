// Faults of disks.
#include <algorithm>
#include <vector>

#include "sim/fault/aimed_files.h"
#include "sim/fault/catalogue.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

// What a fault means for the disk: filled in from its magnitude.
using Trouble = DiskTrouble (*)(const Stage& stage);

template <Trouble trouble>
void begin(Stage& stage) {
  for (const NodeId id : stage.fault.targets) {
    if (stage.fault.files.empty()) {
      stage.world.node(id).disk().worsen(trouble(stage));
    } else {
      worsen_files(stage, id, trouble(stage));
    }
  }
}

template <Trouble trouble>
void end(Stage& stage) {
  for (const NodeId id : stage.fault.targets) {
    if (stage.fault.files.empty()) {
      stage.world.node(id).disk().ease(trouble(stage));
    } else {
      ease_files(stage, id);
    }
  }
}

DiskTrouble slow(const Stage& stage) { return {.latency = stage.microseconds()}; }
DiskTrouble stalled(const Stage&) { return {.stalls = 1}; }
DiskTrouble full(const Stage&) { return {.full = 1}; }
DiskTrouble lying(const Stage& stage) { return {.lying_syncs = stage.fault.magnitude}; }
DiskTrouble forgetful(const Stage& stage) { return {.phantom_writes = stage.fault.magnitude}; }
DiskTrouble confused_writes(const Stage& stage) {
  return {.misdirected_writes = stage.fault.magnitude};
}
DiskTrouble confused_reads(const Stage& stage) {
  return {.misdirected_reads = stage.fault.magnitude};
}

constexpr Site kRottenSectors("fault.rotten_sectors", ChoiceClass::kAmbient);

void rot(Stage& stage) {
  for (const NodeId id : stage.fault.targets) {
    const uint64_t bits = stage.draw(kRottenSectors, number(id));
    const auto sectors = static_cast<uint64_t>(std::max<int64_t>(stage.fault.magnitude, 0));
    if (stage.fault.files.empty()) {
      stage.world.node(id).disk().rot(bits, sectors);
    } else {
      rot_files(stage, id, bits, sectors);
    }
  }
}

void wipe(Stage& stage) {
  for (const NodeId id : stage.fault.targets) {
    stage.world.node(id).cut_power();
    stage.world.node(id).disk().wipe();
  }
}

void start_again(Stage& stage) {
  for (const NodeId id : stage.fault.targets) stage.world.node(id).restore_power();
}

void make_image(Stage& stage) {
  for (const NodeId id : stage.fault.targets) {
    stage.world.node(id).disk().remember(stage.fault.id);
  }
}

void restore_image(Stage& stage) {
  std::vector<const SimDisk*> restored;  // the nodes of one machine have the same
  for (const NodeId id : stage.fault.targets) {
    Node& node = stage.world.node(id);
    if (std::ranges::count(restored, &node.disk()) > 0) continue;
    restored.push_back(&node.disk());
    node.cut_power();
    node.disk().restore(stage.fault.id);
    node.restore_power();
  }
}

const FaultInfo kDiskFaults[] = {
    {
        .kind = FaultKind::kLostWrite,
        .name = "lost_write",
        .group = FaultGroup::kDisk,
        .meaning = "an unsynced write is lost in a crash, even if later writes survive",
        .models = "the page cache of an operating system when the power fails",
        .shown_by = "raft/crashes",
        .setting = "disk.lose_unsynced_percent",
        .fired = [](const World& world) { return world.disk_faults().lost_writes; },
        .unit = "percent of the writes",
        .magnitude = {0, 100},
    },
    {
        .kind = FaultKind::kTornWrite,
        .name = "torn_write",
        .group = FaultGroup::kDisk,
        .meaning = "only some sectors of an unsynced write survive a crash",
        .models = "a disk that writes sector by sector when the power fails",
        .shown_by = "raft/crashes",
        .setting = "disk.lose_unsynced_percent",
        .fired = [](const World& world) { return world.disk_faults().torn_writes; },
        .unit = "percent of the writes",
        .magnitude = {0, 100},
    },
    {
        .kind = FaultKind::kLostName,
        .name = "lost_name",
        .group = FaultGroup::kDisk,
        .meaning =
            "a file whose directory was not synced is gone after a crash, or has its old name",
        .models = "the metadata cache of a file system when the power fails",
        .shown_by = "raft/everything",
        .setting = "disk.lose_unsynced_percent",
        .fired = [](const World& world) { return world.disk_faults().lost_names; },
        .unit = "percent of the names",
        .magnitude = {0, 100},
    },
    {
        .kind = FaultKind::kReadError,
        .name = "read_error",
        .group = FaultGroup::kDisk,
        .meaning = "a read fails, and says so",
        .models = "a sector that cannot be read, a cable that drops out",
        .shown_by = "raft/disks",
        .setting = "disk.read_error_ppm",
        .site = sites::kReadError.name(),
        .of = 1'000'000,
        .fired = [](const World& world) { return world.disk_faults().read_errors; },
        .unit = "in a million reads",
        .magnitude = {0, 100'000},
    },
    {
        .kind = FaultKind::kWriteError,
        .name = "write_error",
        .group = FaultGroup::kDisk,
        .meaning = "a write fails, says so, and changes nothing",
        .models = "a file system that went read-only, a quota, a cable that drops out",
        .shown_by = "raft/disks",
        .setting = "disk.write_error_ppm",
        .site = sites::kWriteError.name(),
        .of = 1'000'000,
        .fired = [](const World& world) { return world.disk_faults().write_errors; },
        .unit = "in a million writes",
        .magnitude = {0, 5'000},
    },
    {
        .kind = FaultKind::kSyncError,
        .name = "sync_error",
        .group = FaultGroup::kDisk,
        .meaning = "a sync fails and drops some of the unsynced writes; the next one succeeds",
        .models = "fsync on Linux, which marks pages clean that it could not write (\"fsyncgate\")",
        .shown_by = "raft/disks",
        .setting = "disk.sync_error_ppm",
        .site = sites::kSyncError.name(),
        .of = 1'000'000,
        .fired = [](const World& world) { return world.disk_faults().sync_errors; },
        .unit = "in a million syncs",
        .magnitude = {0, 5'000},
    },
    {
        .kind = FaultKind::kSlowSync,
        .name = "slow_sync",
        .group = FaultGroup::kDisk,
        .meaning = "a single sync takes 20 ms to 2 s more, and later disk operations wait",
        .models =
            "a flash drive that tidies up, a journal that flushes for everybody on the volume",
        .shown_by = "raft/slow_syncs",
        .setting = "faults.rate",
        .site = sites::kSlowSync.name(),
        .of = 1000,
        .in_swarms = false,
        .unit = "in a thousand syncs",
        .magnitude = {0, 20},
    },
    {
        .kind = FaultKind::kSlowDisk,
        .name = "slow_disk",
        .group = FaultGroup::kDisk,
        .meaning = "a machine's disk takes longer to read and to sync",
        .models = "a noisy neighbour, a disk about to fail",
        .shown_by = "raft/everything",
        .aim = Aim::kServer,
        .line = "{targets}, +{magnitude} us",
        .begin = begin<slow>,
        .end = end<slow>,
        .unit = "microseconds more",
        .magnitude = {1'000, 100'000},
        .slots = 3,
        .duration_ms = {500, 4000},
    },
    {
        .kind = FaultKind::kDiskStall,
        .name = "disk_stall",
        .group = FaultGroup::kDisk,
        .meaning = "no operation of a machine's disk completes; then all of them do, in order",
        .models = "a controller that resets, a remote volume that hangs, SSD garbage collection",
        .shown_by = "raft/disks",
        .aim = Aim::kServer,
        .line = "{targets}",
        .stops = true,
        .begin = begin<stalled>,
        .end = end<stalled>,
        .slots = 3,
        .duration_ms = {50, 3000},
    },
    {
        .kind = FaultKind::kDiskFull,
        .name = "disk_full",
        .group = FaultGroup::kDisk,
        .meaning = "writes that would make a file longer fail, and say so",
        .models = "logs that were never deleted, a neighbour on the same volume",
        .shown_by = "raft/disks",
        .aim = Aim::kServer,
        .line = "{targets}",
        .stops = true,
        .begin = begin<full>,
        .end = end<full>,
        .slots = 2,
        .duration_ms = {200, 3000},
    },
    {
        .kind = FaultKind::kLyingSync,
        .name = "lying_sync",
        .group = FaultGroup::kDisk,
        .meaning = "a sync reports success, but nothing is durable until a later sync works",
        .models = "a drive with a volatile cache that ignores flushes",
        .shown_by = "raft/broken_disks",
        .fired = [](const World& world) { return world.disk_faults().lying_syncs; },
        .aim = Aim::kServer,
        .line = "{targets}, {magnitude} in a thousand",
        .cost = Cost::kDisk,
        .begin = begin<lying>,
        .end = end<lying>,
        .unit = "in a thousand syncs",
        .magnitude = {10, 1000},
        .slots = 2,
        .duration_ms = {500, 8000},
    },
    {
        .kind = FaultKind::kPhantomWrite,
        .name = "phantom_write",
        .group = FaultGroup::kDisk,
        .meaning = "a write that was confirmed, and synced, never reaches the disk",
        .models = "firmware that loses a write; the old content stays",
        .shown_by = "raft/broken_disks",
        .fired = [](const World& world) { return world.disk_faults().phantom_writes; },
        .aim = Aim::kServer,
        .line = "{targets}, {magnitude} in a thousand",
        .cost = Cost::kDisk,
        .begin = begin<forgetful>,
        .end = end<forgetful>,
        .unit = "in a thousand writes",
        .magnitude = {5, 200},
        .slots = 2,
        .duration_ms = {500, 8000},
    },
    {
        .kind = FaultKind::kMisdirectedWrite,
        .name = "misdirected_write",
        .group = FaultGroup::kDisk,
        .meaning = "a write goes to another sector, of the same or another file",
        .models = "firmware or a driver that gets an address wrong",
        .shown_by = "raft/broken_disks",
        .fired = [](const World& world) { return world.disk_faults().misdirected_writes; },
        .aim = Aim::kServer,
        .line = "{targets}, {magnitude} in a thousand",
        .cost = Cost::kDisk,
        .begin = begin<confused_writes>,
        .end = end<confused_writes>,
        .unit = "in a thousand writes",
        .magnitude = {5, 200},
        .slots = 2,
        .duration_ms = {500, 8000},
    },
    {
        .kind = FaultKind::kMisdirectedRead,
        .name = "misdirected_read",
        .group = FaultGroup::kDisk,
        .meaning = "a sector of what is read comes from another place",
        .models = "firmware or a driver that gets an address wrong",
        .shown_by = "raft/broken_disks",
        .fired = [](const World& world) { return world.disk_faults().misdirected_reads; },
        .aim = Aim::kServer,
        .line = "{targets}, {magnitude} in a thousand",
        .cost = Cost::kDisk,
        .begin = begin<confused_reads>,
        .end = end<confused_reads>,
        .unit = "in a thousand reads",
        .magnitude = {100, 1000},
        .slots = 2,
        .duration_ms = {500, 8000},
    },
    {
        .kind = FaultKind::kBitRot,
        .name = "bit_rot",
        .group = FaultGroup::kDisk,
        .meaning = "bits of durable data flip, and stay flipped until they are overwritten",
        .models = "flash cells that leak, a head that damaged a neighbouring track",
        .shown_by = "raft/broken_disks",
        .fired = [](const World& world) { return world.disk_faults().rotten_sectors; },
        .aim = Aim::kServer,
        .line = "{targets}, {magnitude} sectors",
        .cost = Cost::kDisk,
        .begin = rot,
        .unit = "sectors",
        .magnitude = {1, 4},
        .slots = 2,
        .duration_ms = {1, 1},
    },
    {
        .kind = FaultKind::kWipedDisk,
        .name = "wiped_disk",
        .group = FaultGroup::kDisk,
        .meaning = "a machine crashes and comes back with an empty disk",
        .models = "a disk that was replaced, a machine reinstalled under its old name",
        .shown_by = "raft/broken_disks",
        .aim = Aim::kServer,
        .line = "{targets}",
        .cost = Cost::kServerAndDisk,
        .begin = wipe,
        .end = start_again,
        .slots = 1,
        .duration_ms = {50, 2000},
    },
    {
        .kind = FaultKind::kRestoredDisk,
        .name = "restored_disk",
        .group = FaultGroup::kDisk,
        .meaning = "an image of a disk is made; at the end the machine crashes and goes back to it",
        .models = "a virtual machine that is rolled back to a snapshot, a backup played back",
        .shown_by = "raft/broken_disks",
        .aim = Aim::kServer,
        .line = "{targets}",
        .cost = Cost::kDisk,
        .begin = make_image,
        .end = restore_image,
        .slots = 1,
        .duration_ms = {200, 8000},
    },
};

}  // namespace

std::span<const FaultInfo> disk_faults() { return kDiskFaults; }

}  // namespace seedbed
