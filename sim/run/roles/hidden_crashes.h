// Hidden crashes: failures of a service after which its restart policy started it again. They fail
// no check, so reports show each different one. A run counts them as details of a probe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/verdict.h"

namespace seedbed {

inline constexpr char kHiddenCrashProbe[] = "servers.hidden_crash";

struct HiddenCrash {
  std::string identity;  // "worker exited with status 1 (KeyError at jobs.py, take: jobs[id])"
  uint64_t times = 0;
  // Of one occurrence:
  std::vector<std::string> lines = {};
  std::optional<uint64_t> seed = {};  // only in a hunt
};

std::string detail_of(const HiddenCrash& crash);
// True for the name of a probe that has such a detail.
bool is_hidden_crash(const std::string& probe);

// Each different one, with the occurrence that has the lowest seed.
std::vector<HiddenCrash> hidden_crashes_in(const Tally& probes);

// Keeps one probe for each different crash, so that those of a long hunt stay few.
void add_hidden_crash(const HiddenCrash& crash, Tally& probes);

}  // namespace seedbed
