// DiskVolume::submit() is in sim_disk.cc, beside the queue of operations.
#include "sim/world/disk_volume.h"

#include <utility>

#include "sim/world/sim_disk_parts.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

Ratio odds_of_trouble(int64_t permille) { return Ratio::permille(static_cast<uint64_t>(permille)); }

}  // namespace

bool DiskVolume::fits(Disk& disk) { return dynamic_cast<SimDisk*>(&disk) != nullptr; }

DiskVolume* DiskVolume::mounted_on(Disk& disk) {
  return dynamic_cast<SimDisk&>(disk).volume_.get();
}

DiskVolume& DiskVolume::mount(std::unique_ptr<DiskVolume> volume) {
  SimDisk& disk = volume->disk_;
  CHECK(disk.volume_ == nullptr);
  disk.volume_ = std::move(volume);
  return *disk.volume_;
}

DiskVolume::DiskVolume(Disk& disk) : disk_(dynamic_cast<SimDisk&>(disk)) {}

uint64_t DiskVolume::take_operation_number() { return ++disk_.operations_; }

bool DiskVolume::read_fails(uint64_t operation) { return disk_.fails_to_read(operation); }
bool DiskVolume::change_fails(uint64_t operation) { return disk_.fails_to_change(operation); }
bool DiskVolume::refuses_growth() { return disk_.is_full(); }

bool DiskVolume::name_is_lost(uint64_t operation) {
  return disk_.strikes(sites::kUnsyncedName, disk_.options_.lose_unsynced_name, operation,
                       disk_.faults_.lost_names);
}

DiskVolume::SyncFate DiskVolume::fate_of_file_sync(uint64_t operation, bool has_changes,
                                                   const DiskTrouble& aimed) {
  if (has_changes && disk_.mistaken(Sabotage::kSkippedSync)) return SyncFate::kLies;
  return fate_of_sync(operation, aimed);
}

DiskVolume::SyncFate DiskVolume::fate_of_name_sync(uint64_t operation, bool has_changes) {
  if (has_changes && disk_.mistaken(Sabotage::kSkippedNameSync)) return SyncFate::kLies;
  return fate_of_sync(operation, {});
}

DiskVolume::SyncFate DiskVolume::fate_of_sync(uint64_t operation, const DiskTrouble& aimed) {
  DiskFaultCounts& counts = disk_.faults_;
  const Ratio odds = odds_of_trouble(disk_.trouble_.lying_syncs + aimed.lying_syncs);
  if (disk_.strikes(sites::kLyingSync, odds, operation, counts.lying_syncs)) return SyncFate::kLies;
  const bool fails = disk_.strikes(sites::kSyncError, operation, counts.sync_errors);
  return fails ? SyncFate::kFails : SyncFate::kWorks;
}

bool DiskVolume::read_is_misdirected(uint64_t operation, const DiskTrouble& aimed) {
  const Ratio odds = odds_of_trouble(disk_.trouble_.misdirected_reads + aimed.misdirected_reads);
  return scheduler().choices().fault(sites::kMisdirectedRead, disk_.scope_, operation, odds) != 0;
}

DiskVolume::Destination DiskVolume::destination_of_write(uint64_t operation,
                                                         const DiskTrouble& aimed) {
  const auto strikes = [&](const Site& site, int64_t permille) {
    return scheduler().choices().fault(site, disk_.scope_, operation, odds_of_trouble(permille)) !=
           0;
  };
  const DiskTrouble& own = disk_.trouble_;
  if (strikes(sites::kPhantomWrite, own.phantom_writes + aimed.phantom_writes))
    return Destination::kNowhere;
  return strikes(sites::kMisdirectedWrite, own.misdirected_writes + aimed.misdirected_writes)
             ? Destination::kElsewhere
             : Destination::kHome;
}

DiskVolume::Survival DiskVolume::survival_of(uint64_t operation, bool can_tear) {
  const uint64_t fate = scheduler().choices().fault(sites::kUnsyncedWrite, disk_.scope_, operation,
                                                    disk_.options_.lose_unsynced, can_tear ? 3 : 1);
  if (fate == 0) return Survival::kWhole;
  if (fate == 1 || !can_tear) return Survival::kNothing;
  return fate == 2 ? Survival::kPrefix : Survival::kSomeSectors;
}

void DiskVolume::count(Damage damage) {
  DiskFaultCounts& counts = disk_.faults_;
  switch (damage) {
    case Damage::kLost: ++counts.lost_writes; return;
    case Damage::kTorn: ++counts.torn_writes; return;
    case Damage::kPhantom: ++counts.phantom_writes; return;
    case Damage::kMisdirectedWrite: ++counts.misdirected_writes; return;
    case Damage::kMisdirectedRead: ++counts.misdirected_reads; return;
    case Damage::kRot: ++counts.rotten_sectors; return;
  }
}

uint64_t DiskVolume::bits_for_tear(uint64_t operation) {
  return scheduler().choices().ambient(sites::kTornSectors, disk_.scope_, operation);
}

uint64_t DiskVolume::bits_for_failed_sync(uint64_t operation) {
  return scheduler().choices().ambient(sites::kSyncedBeforeError, disk_.scope_, operation);
}

uint64_t DiskVolume::bits_for_place(uint64_t operation) {
  return scheduler().choices().ambient(sites::kElsewhere, disk_.scope_, operation);
}

bool DiskVolume::is_full() const { return disk_.trouble_.full > 0; }
bool DiskVolume::is_stalled() const { return disk_.trouble_.stalls > 0; }
Scheduler& DiskVolume::scheduler() const { return disk_.scheduler_; }

void DiskVolume::emit_durable(DurableChange what, uint64_t file, uint64_t value,
                              std::string_view path, std::string_view bytes) {
  disk_.emit_durable(what, file, value, path, bytes);
}

}  // namespace seedbed
