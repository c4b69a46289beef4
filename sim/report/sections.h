// The parts that reports of all verdicts have in common.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/report/report.h"
#include "sim/report/text.h"

namespace seedbed {

// "VIOLATION", "NO PROGRESS": how people call a verdict.
std::string_view headline(Verdict verdict);
// The same, but "CRASH" or "HANG" for a violation that is one.
std::string_view headline(const RunResult& result);

// The check behind the verdict; nullptr if none is.
const CheckResult* deciding_check(const RunResult& result);

// "raft/partitions  seed 42  mutant raft.b01-commit-old-term".
std::string run_name(const RunResult& result);
// "raft, 5 servers, 3 clients".
std::string cast(const ReportInput& input);
// "32.100 s simulated in 0.018 s, 48,211 events".
std::string extent(const ReportInput& input);
// "200 ok, 3 failed, 6 with unknown outcome".
std::string operations_text(const OperationCounts& counts);
// "raft, revision a1b2c3d, trace hash 0x00c0ffee00c0ffee".
std::string provenance(const ReportInput& input);
// "crash (3), message_loss (17)".
std::string tally_text(const Tally& tally);
// "n3"; "node 7" if it has no name.
std::string node_name(const ReportInput& input, NodeId node);

// The item "drawn", with the settings that the seed drew. Adds nothing if there are none.
void drawn_configuration(Page& page, const std::vector<std::string>& drawn);
// Also names the operations that a varied workload has left out.
void drawn_configuration(Page& page, const RunResult& result);
void omitted_operations(Page& page, const RunResult& result);

// A line of a script for a reader: "crash  n2  from 1.06s for 0.001s". It has the names of faults
// and messages in place of sites and types, and lacks the id of the fault.
std::string schedule_text(std::string_view line);

// Which files there are of the run now.
void written_files(Page& page, const ReportInput& input);

// "crash (3)", "message_loss (17)": what happened. No break of a line parts a name from its count.
std::vector<std::string> tally_entries(const Tally& tally);

// What to type next, the caller's or the usual steps.
void next_steps(Page& page, const ReportInput& input);
// These; each command on a line of its own, never broken.
void next_steps(Page& page, const std::vector<NextStep>& steps);

// What those of the reached probes mean that qualify a verdict, a paragraph each. A sentence may be
// followed by lines of a program's output.
std::vector<std::string> qualifying_sentences(const ProtocolSpec& protocol, const Tally& probes);
void qualifications(Page& page, const ProtocolSpec& protocol, const Tally& probes);

}  // namespace seedbed
