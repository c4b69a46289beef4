// What sabotage does to the files of a disk.
#include <algorithm>
#include <iterator>

#include "sim/world/sim_disk_parts.h"

namespace seedbed {
namespace {

// Scope: disk; ordinal: the restart.
constexpr Site kForgotten("sabotage.forgotten_file", ChoiceClass::kAmbient);

// Ids of the sabotage's disk images. They avoid the ids that faults use, which count from 1.
constexpr uint32_t kOlder = UINT32_MAX;
constexpr uint32_t kNewer = kOlder - 1;
constexpr Duration kApart = 300ms;

}  // namespace

bool SimDisk::overlooks(const Request& request, Error error) {
  const bool failed = error == Error::kIo || error == Error::kNoSpace;
  return failed && (request.changes || request.syncs) && mistaken(Sabotage::kOverlookedError);
}

// Snapshots the durable files, at most once per kApart. The initial image is an empty disk.
void SimDisk::keep_files() {
  if (scheduler_.now() < files_kept_at_ + kApart) return;
  images_[kOlder] = std::move(images_[kNewer]);
  images_[kNewer].clear();
  remember(kNewer);
  files_kept_at_ = scheduler_.now();
}

void SimDisk::start_again() {
  // After a process crash, directory changes may still be pending: wait for a later restart.
  if (options_.sabotage == Sabotage::kNone || !name_changes_.empty()) return;
  ++starts_;
  if (options_.sabotage == Sabotage::kForgottenFile) forget_a_file();
  if (options_.sabotage == Sabotage::kOldFiles) take_old_files();
}

void SimDisk::forget_a_file() {
  if (durable_names_.empty() || !mistaken(Sabotage::kForgottenFile)) return;
  const uint64_t bits = scheduler_.choices().ambient(kForgotten, scope_, starts_);
  const auto name =
      std::next(durable_names_.begin(), static_cast<int64_t>(below(bits, durable_names_.size())));
  emit_durable(DurableChange::kUnlink, name->second, 0, name->first, {});
  durable_names_.erase(name);
  names_to_change() = durable_names_;
}

void SimDisk::take_old_files() {
  if (!images_.contains(kOlder) || !mistaken(Sabotage::kOldFiles)) return;
  restore(kOlder);
  images_[kNewer].clear();  // this image is newer than the restored state
  remember(kNewer);
  files_kept_at_ = scheduler_.now();
}

}  // namespace seedbed
