#include "sim/world/sabotage.h"

#include <algorithm>
#include <array>

#include "sim/core/check.h"
#include "sim/core/event_stream.h"
#include "sim/core/hash.h"

namespace seedbed {
namespace {

constexpr std::array kSabotages{
    SabotageInfo{Sabotage::kSkippedSync, "sabotage.skipped-sync",
                 "does not sync files: what it takes for durable is in the page cache",
                 "it never syncs a file that it wrote"},
    SabotageInfo{
        Sabotage::kSkippedNameSync, "sabotage.skipped-name-sync",
        "does not sync folders: a file that is new, renamed or removed may not be so later",
        "it never syncs a folder in which names changed"},
    SabotageInfo{Sabotage::kEarlyAnswer, "sabotage.early-answer",
                 "does not wait for its disk: it goes on, and answers, before anything is written",
                 "it never writes to a disk"},
    SabotageInfo{Sabotage::kOverlookedError, "sabotage.overlooked-error",
                 "does not look whether a write or a sync has failed",
                 "none of its writes and syncs ever failed"},
    SabotageInfo{Sabotage::kForgottenFile, "sabotage.forgotten-file",
                 "overlooks one of its files when it starts again, and removes it",
                 "it never started again with a file on its disk"},
    SabotageInfo{Sabotage::kOldFiles, "sabotage.old-files",
                 "starts again with its files as they were some 300 ms earlier or more",
                 "it never started again with files that had been there for so long"},
    SabotageInfo{
        Sabotage::kLateAnswer, "sabotage.late-answer",
        "takes an answer that comes too late for the one to its next question of that kind",
        "no answer came after its call had given up while the same was being asked again"},
    SabotageInfo{Sabotage::kNewIdentity, "sabotage.new-identity",
                 "retries under a new identity, so servers cannot recognise the duplicate",
                 "no client ever asked again"},
    SabotageInfo{Sabotage::kWallClock, "sabotage.wall-clock",
                 "measures time by the time of day, which others set",
                 "it never looked at the clock when the time of day was another"},
};

}  // namespace

std::span<const SabotageInfo> sabotages() { return kSabotages; }

const SabotageInfo* find_sabotage(std::string_view name) {
  const auto found = std::find_if(kSabotages.begin(), kSabotages.end(),
                                  [&](const SabotageInfo& info) { return info.name == name; });
  return found == kSabotages.end() ? nullptr : &*found;
}

void strike(EventStream& stream, NodeId victim, Sabotage sabotage) {
  const auto info = std::find_if(kSabotages.begin(), kSabotages.end(),
                                 [&](const SabotageInfo& one) { return one.sabotage == sabotage; });
  CHECK(info != kSabotages.end());
  stream.emit({.kind = EventKind::kReached,
               .node = victim,
               .id = hash_bytes(info->name),
               .name = info->name});
}

}  // namespace seedbed
