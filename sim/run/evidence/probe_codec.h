// Probes with a detail, which are counted under the name "PROBE: DETAIL". Traces, hunt stores and
// the `probes` of --json have these names, and only probe_codec.cc knows how they are composed.
//
//   const std::string name = name_with_detail("servers.not_simulated", "ulimits");
//   detail_in(name, "servers.not_simulated")   // "ulimits"
//
// A detail is for people to read. Evidence by which code decides is a field of RunEvidence.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/evidence/run_evidence.h"
#include "sim/run/verdict.h"

namespace seedbed {

std::string name_with_detail(std::string_view probe, std::string_view detail);
// A view of the detail in `name`, if that is a name of `probe` with a detail.
std::optional<std::string_view> detail_in(std::string_view name, std::string_view probe);
// The details of `probe` with their counts, in the order of `probes`.
Tally counts_by_detail(const Tally& probes, std::string_view probe);

// A fault that was tried, and did not fire.
struct FailedFault {
  std::string_view fault;
  std::string_view reason;
};

std::string detail_of(const FailedFault& failed);
// The reasons that the details of `probe` give for the failures of `fault`.
TextCounts reasons_of_failed_fault(const Tally& probes, std::string_view probe,
                                   std::string_view fault);

inline constexpr char kHiddenCrashProbe[] = "servers.hidden_crash";

// A failure of a service after which its restart policy started it again. It fails no check, so
// reports show each different one.
struct HiddenCrash {
  std::string identity;  // "worker exited with status 1 (KeyError at jobs.py, take: jobs[id])"
  uint64_t times = 0;
  // Of one occurrence:
  std::vector<std::string> lines = {};
  std::optional<uint64_t> seed = {};  // only in a hunt
};

// The detail for kHiddenCrashProbe. Tabs in the texts become blanks.
std::string detail_of(const HiddenCrash& crash);
// True for the name of a probe that has such a detail.
bool is_hidden_crash(std::string_view name);

// Each different one, with the occurrence that has the lowest seed.
std::vector<HiddenCrash> hidden_crashes_in(const Tally& probes);

// Keeps one probe for each different crash, so that those of a long hunt stay few.
void add_hidden_crash(const HiddenCrash& crash, Tally& probes);

}  // namespace seedbed
