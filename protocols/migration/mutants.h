// The planted bugs of migration. Their code is in protocols/parts/mover/core/rules.cc.
#pragma once

#include <array>

#include "protocols/parts/mover/core/rules.h"
#include "sim/core/planted_bug.h"

namespace seedbed::migration {

inline constexpr auto kMutants = std::to_array<PlantedBug<mover::Mutant>>({
    {mover::Mutant::kSwitchesBeforeFence, "migration.ch17-switch-before-fence",
     "Clients are switched to the target before the source stops taking writes.", "OneOwner",
     "https://github.com/vitessio/vitess/issues/6951"},
    {mover::Mutant::kDrainsBeforeFence, "migration.tail-lost",
     "The last changes are replayed before the fence, so a write in between is lost.",
     "NoLostWrite, DeletedStaysDeleted", "https://github.com/vitessio/vitess/pull/9481"},
    {mover::Mutant::kSkipsDeletes, "migration.deletes-skipped",
     "Replay leaves out the deletes, so the copy brings deleted keys back.", "DeletedStaysDeleted",
     "https://github.com/github/gh-ost/issues/1142"},
    {mover::Mutant::kReplaysFromLastChunk, "migration.replays-from-last-chunk",
     "Replay begins at the time of the last chunk, as if the copy had been one snapshot.",
     "NoLostWrite, DeletedStaysDeleted", "https://github.com/github/gh-ost/issues/1030"},
    {mover::Mutant::kRetriesWithoutRows, "migration.retry-skips-batch",
     "After a timeout the coordinator advances the cursor without sending the batch again.",
     "NoLostWrite, DeletedStaysDeleted", "https://github.com/github/gh-ost/issues/444"},
    {mover::Mutant::kBlamesLag, "migration.verifies-moving-data",
     "Verification compares the stores at different cuts, and blames any difference on lag.",
     "Verified", "https://github.com/github/gh-ost/issues/475"},
    {mover::Mutant::kRollbackKeepsFence, "migration.rollback-keeps-fence",
     "A rollback does not lift the fence, so the source refuses writes.", "OneOwner",
     "https://github.com/vitessio/vitess/issues/17620"},
    {mover::Mutant::kReleasesBeforeCommit, "migration.releases-before-commit",
     "The source gives up its keys before the switch is logged, so a rollback leaves no owner.",
     "SourceIntact", "https://github.com/vitessio/vitess/issues/17326"},
});

}  // namespace seedbed::migration
