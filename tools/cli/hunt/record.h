// hunt --record and --shrink: a reproducer for each kind of finding.
#pragma once

#include <string>

#include "sim/driver/cycle.h"
#include "tools/cli/common/context.h"
#include "tools/cli/hunt/arguments.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

// Records the first seed of each group of findings in the folder, and shrinks it if asked to. Says
// on stderr what it wrote. What died or hung has nothing to record: the line that runs it again is
// in the hunt's own report. Throws ConfigError if the folder cannot be made.
void record_findings(const Hunt& hunt, const HuntArguments& arguments, const Context& context);

// Before a guided hunt: throws ConfigError if its reproducers could not be written.
void require_record_folder(const HuntArguments& arguments);

// Before the report of a guided hunt: writes a reproducer for each scenario, verdict and check, and
// names it in the findings. record_findings() then only shrinks those of the groups. In any other
// hunt, it does so for a failed calm run that its seed does not repeat.
void write_reproducers(Hunt& hunt, const HuntArguments& arguments, const Context& context);

// Writes the reproducer of one finding of a guided hunt, and returns its path. Empty if only its
// seed can show the finding.
std::string write_reproducer_of(const Hunt& hunt, const CampaignFinding& finding,
                                const HuntArguments& arguments, const Context& context);

// The command that writes the reproducers of a store's last hunt.
std::string extract_command(const Selection& selection, const std::string& store);

// Writes one reproducer into the folder of --record, and shrinks it if asked to.
// A `number` above 1 tells apart the failures of one check and seed.
void keep_reproducer(Cycle& cycle, Reproducer reproducer, const Selection& selection,
                     const HuntArguments& arguments, const Context& context, int number = 1);

// Few of the faults in a run of real servers matter. For the report, a short search removes others
// from the first finding, which then has a reproducer in the default folder. It does nothing if
// the arguments ask for reproducers, or if the runs are too slow. Blocks.
void shrink_first_finding(Hunt& hunt, const HuntArguments& arguments, const Context& context);

}  // namespace seedbed
