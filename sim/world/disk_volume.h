// DiskVolume: a file system that keeps its own contents on a simulated disk. The volume defines
// what its operations mean. The disk queues them, delays them, and decides which fail and which
// unsynced changes survive, with the same choices and faults as for its own files.
//
//   DiskVolume* volume = DiskVolume::mounted_on(env.disk());
//   if (volume == nullptr) volume = &DiskVolume::mount(std::make_unique<MyVolume>(env.disk()));
//
// A volume belongs to the disk, so it outlives the node's processes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "sim/core/event.h"
#include "sim/core/result.h"
#include "sim/core/scheduler.h"
#include "sim/world/disk.h"

namespace seedbed {

class SimDisk;
struct DiskTrouble;

class DiskVolume {
 public:
  // True if `disk` is the whole simulated disk of a node. Only such a disk can have a volume.
  static bool fits(Disk& disk);
  // Null if `disk` has no volume.
  static DiskVolume* mounted_on(Disk& disk);
  static DiskVolume& mount(std::unique_ptr<DiskVolume> volume);

  virtual ~DiskVolume() = default;
  DiskVolume(const DiskVolume&) = delete;
  DiskVolume& operator=(const DiskVolume&) = delete;

  // The disk calls these from its functions of the same names (sim_disk.h).
  virtual void crash() = 0;
  virtual void rot(uint64_t bits, uint64_t sectors) = 0;
  virtual void remember(uint32_t image) = 0;
  virtual void restore(uint32_t image) = 0;
  virtual void wipe() = 0;

  // As SimDisk's rot(), worsen() and ease(), for the files that match the pattern `files`.
  // ease_files() returns true if an operation has met such a file since worsen_files().
  virtual void rot_files(std::string_view files, uint64_t bits, uint64_t sectors) = 0;
  virtual void worsen_files(uint32_t fault, std::string_view files, const DiskTrouble& more) = 0;
  virtual bool ease_files(uint32_t fault) = 0;
  // Empty if a file matches, which with `needs_durable_data` must have some. Otherwise a phrase
  // that names files which exist.
  virtual std::string complaint_about(std::string_view files, bool needs_durable_data) const = 0;

 protected:
  enum class Access { kRead, kChange, kSync };
  struct Request {
    std::string_view kind;  // a literal, such as "write"
    std::string_view path;
    uint64_t bytes = 0;
    Access access = Access::kRead;
  };
  enum class SyncFate { kWorks, kLies, kFails };
  enum class Destination { kHome, kNowhere, kElsewhere };
  enum class Survival { kWhole, kNothing, kPrefix, kSomeSectors };
  // A fault that the volume has carried out, for the counts of the run.
  enum class Damage { kLost, kTorn, kPhantom, kMisdirectedWrite, kMisdirectedRead, kRot };

  explicit DiskVolume(Disk& disk);

  // Queues an operation. `effect` gets its number when the disk serves it. If the node's process
  // ends first, the future is never resolved, and the effect of a kChange may still happen.
  Future<Nothing> submit(const Request& request, std::function<Status(uint64_t operation)> effect);
  // A number for a change that is no operation, such as a store to a mapped file.
  uint64_t take_operation_number();

  // The disk's decisions about the operation with that number. Each counts the fault that it finds.
  bool read_fails(uint64_t operation);
  bool change_fails(uint64_t operation);
  bool refuses_growth();
  bool name_is_lost(uint64_t operation);
  // `has_changes`: the sync has something to make durable. `aimed` adds to the disk's trouble.
  SyncFate fate_of_file_sync(uint64_t operation, bool has_changes, const DiskTrouble& aimed);
  SyncFate fate_of_name_sync(uint64_t operation, bool has_changes);
  // The volume reports the outcomes of these with count().
  bool read_is_misdirected(uint64_t operation, const DiskTrouble& aimed);
  Destination destination_of_write(uint64_t operation, const DiskTrouble& aimed);
  // At a crash. A change that cannot tear survives whole or not at all.
  Survival survival_of(uint64_t operation, bool can_tear);
  void count(Damage damage);

  // Random bits for the details of those faults.
  uint64_t bits_for_tear(uint64_t operation);
  uint64_t bits_for_failed_sync(uint64_t operation);
  uint64_t bits_for_place(uint64_t operation);

  bool is_full() const;
  bool is_stalled() const;
  Scheduler& scheduler() const;
  // Emits a `durable` event (sim/core/event.h).
  void emit_durable(DurableChange what, uint64_t file, uint64_t value, std::string_view path,
                    std::string_view bytes);

 private:
  SyncFate fate_of_sync(uint64_t operation, const DiskTrouble& aimed);

  SimDisk& disk_;
};

}  // namespace seedbed
