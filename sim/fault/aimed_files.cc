#include "sim/fault/aimed_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/fault/program_faults.h"
#include "sim/world/disk_volume.h"

namespace seedbed {
namespace {

// Null before the node's first start, and for a built-in system.
DiskVolume* volume_of(const Stage& stage, NodeId target) {
  return DiskVolume::mounted_on(stage.world.node(target).disk());
}

// Returns false if a file of `volume` matches.
bool note_missing_files(const Stage& stage, const DiskVolume& volume) {
  const std::string complaint =
      volume.complaint_about(stage.fault.files, stage.fault.kind == FaultKind::kBitRot);
  if (complaint.empty()) return false;
  ++stage.programs->missing_files[{to_string(stage.fault.kind), complaint}];
  return true;
}

}  // namespace

std::string complaint_about_files(const FaultInfo& fault, std::string_view files) {
  using enum FaultKind;
  constexpr std::array kKinds{kBitRot, kLyingSync, kPhantomWrite, kMisdirectedWrite,
                              kMisdirectedRead};
  if (files.empty()) return "";
  if (std::ranges::count(kKinds, fault.kind) == 0) {
    return fmt::format(
        "{} cannot be aimed at files: only bit_rot, lying_sync, phantom_write, misdirected_write "
        "and misdirected_read can",
        fault.name);
  }
  if (files.ends_with('/'))
    return fmt::format("'{0}' names a folder: write '{0}**' for the files below it", files);
  const std::string path = fmt::format("{}{}/", files.starts_with('/') ? "" : "/", files);
  for (const char* part : {"//", "/./", "/../"}) {
    if (path.find(part) != std::string::npos)
      return fmt::format("'{}' can match no file: leave out '.', '..' and double slashes", files);
  }
  return "";
}

bool lacks_files(const Stage& stage) {
  if (stage.fault.files.empty()) return false;
  if (stage.programs == nullptr) return true;
  return std::ranges::any_of(stage.fault.targets, [&](NodeId target) {
    const DiskVolume* const volume = volume_of(stage, target);
    // A fault that lasts may meet a file that does not exist yet.
    return volume == nullptr ||
           (stage.fault.kind == FaultKind::kBitRot && note_missing_files(stage, *volume));
  });
}

void rot_files(const Stage& stage, NodeId target, uint64_t bits, uint64_t sectors) {
  volume_of(stage, target)->rot_files(stage.fault.files, bits, sectors);
}

void worsen_files(const Stage& stage, NodeId target, const DiskTrouble& trouble) {
  DiskVolume& volume = *volume_of(stage, target);
  volume.worsen_files(stage.fault.id, stage.fault.files, trouble);
  if (stage.fault.for_good) note_missing_files(stage, volume);
}

void ease_files(const Stage& stage, NodeId target) {
  DiskVolume& volume = *volume_of(stage, target);
  if (!volume.ease_files(stage.fault.id)) note_missing_files(stage, volume);
}

}  // namespace seedbed
