// The kinds of files that commands write, and how to recognise an earlier file of each.
#pragma once

#include <cstdint>
#include <string_view>

namespace seedbed {

enum class OutputKind : uint8_t {
  kOwn,  // in a folder that Seedbed has made, under a name that it has chosen
  kReproducer,
  kTrace,
  kBundle,
  kPage,
  kPlot,
  kJUnit,
  kSarif,
  kAnnotations,
  kLcov,
  kCertificate,
  kCosts,
  kGrades,
  kGradescope,
  kHistory,
  kJepsenHistory,
  kPerfetto,
  kShiviz,
  kMermaid,
  kPcapng,
};

// As in "it is no trace".
std::string_view name_of(OutputKind kind);

inline constexpr size_t kOutputHeadBytes = size_t{64} << 10;
// True if a file whose first kOutputHeadBytes are `head` is of that kind.
bool is_of_kind(std::string_view head, OutputKind kind);

}  // namespace seedbed
