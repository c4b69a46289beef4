#include "sim/explore/reproducer/replay/byte_comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/explore/reproducer/replay/moved_stalls.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

using guest::OutputLog;

constexpr size_t kChecksumDigits = 4;

ByteComparison comparison_under(OutputLog::Doubt doubt) {
  using Doubt = OutputLog::Doubt;
  using enum ByteComparison::Scope;
  switch (doubt) {
    case Doubt::kSharedPath: return {kAll, "", "the scenario has a shared_path"};
    case Doubt::kRandomAddresses: return {kAll, "", "addresses are random here"};
    case Doubt::kReused: return {kAll, "", "a cooperative program was kept from an earlier start"};
    case Doubt::kUnsupervised: return {kStderr, "", "a program ran without the supervisor"};
    default: return {kAll, "", ""};
  }
}

// "other bytes were sent and printed"; empty if the digests are equal.
std::string differing_kinds(const OutputLog::Digests& first, const OutputLog::Digests& second) {
  constexpr std::array kNames{"sent", "written", "printed"};
  std::vector<std::string> kinds;
  for (size_t kind = 0; kind < kNames.size(); ++kind) {
    if (first[kind] != second[kind]) kinds.emplace_back(kNames[kind]);
  }
  return kinds.empty() ? "" : fmt::format("other bytes were {}", join_with(kinds, " and "));
}

std::string describe_output(const OutputLog::Output& output) {
  if (output.is_mapping) return fmt::format("{}'s mapping of {}", output.node, output.target);
  return fmt::format("{}'s write of {} bytes to {} at {:.6f} s", output.node, output.size,
                     output.target, static_cast<double>(output.time.count()) / 1e9);
}

// Quotes the surroundings of byte `offset`.
std::string bytes_around(std::string_view bytes, size_t offset) {
  constexpr size_t kContext = 16;
  std::string text;
  for (const char byte : bytes.substr(offset - std::min(offset, kContext), 2 * kContext)) {
    const bool is_plain = byte >= ' ' && byte <= '~' && byte != '\\';
    text += is_plain ? std::string(1, byte) : fmt::format("\\x{:02x}", static_cast<uint8_t>(byte));
  }
  return '"' + text + '"';
}

std::string first_differing_output(const OutputLog& first, const OutputLog& second) {
  const auto [one, other] = std::ranges::mismatch(
      first.outputs(), second.outputs(), {}, &OutputLog::Output::hash, &OutputLog::Output::hash);
  const bool has_one = one != first.outputs().end();
  const bool has_other = other != second.outputs().end();
  if (!has_one && !has_other) return fmt::format("after {} equal writes", first.outputs().size());
  const std::string place = "first in " + describe_output(has_one ? *one : *other);
  if (!has_one || !has_other) return place + ", which only one run has";
  if (one->node != other->node || one->target != other->target)
    return place + "; the other run has " + describe_output(*other);
  const std::string_view ours = first.bytes_of(*one);
  const std::string_view theirs = second.bytes_of(*other);
  if (ours == theirs) return place;
  const auto offset = static_cast<size_t>(std::ranges::mismatch(ours, theirs).in1 - ours.begin());
  return fmt::format("{}; at byte {} one run has {}, the other {}", place, offset,
                     bytes_around(ours, offset), bytes_around(theirs, offset));
}

std::string checksums_of(const OutputLog& log, size_t outputs_per_checksum) {
  std::string checksums;
  uint64_t hash = 0;
  size_t count = 0;
  for (const OutputLog::Output& output : log.outputs()) {
    hash = mix(hash, output.hash);
    if (++count % outputs_per_checksum == 0 || count == log.outputs().size())
      checksums += fmt::format("{:0{}x}", static_cast<uint16_t>(hash), kChecksumDigits);
  }
  return checksums;
}

std::string first_differing_output(const trace::OutputDigest& recorded, const OutputLog& log) {
  const size_t group = std::max<size_t>(recorded.outputs_per_checksum(), 1);
  const std::string checksums = checksums_of(log, group);
  const auto equal_digits = static_cast<size_t>(
      std::ranges::mismatch(checksums, recorded.checksums()).in1 - checksums.begin());
  const size_t index = equal_digits / kChecksumDigits * group;
  if (index >= log.outputs().size())
    return fmt::format("after {} equal writes", log.outputs().size());
  return fmt::format("first in {}{}", describe_output(log.outputs()[index]),
                     group == 1 ? "" : fmt::format(", or within the next {} writes", group - 1));
}

}  // namespace

ProgramOutput output_of_run(const Scenario& scenario, const RunResult& result) {
  if (!subject_of(scenario).is_users_code || was_starved(result) || exceeded_a_limit(result))
    return nullptr;
  return guest::output_in(result.programs);
}

trace::OutputDigest digest_of(const OutputLog& output, const RunResult& result,
                              size_t max_checksums) {
  trace::OutputDigest digest;
  digest.set_light_hash(result.trace_hash);
  digest.set_sent(output.digests()[OutputLog::kSent]);
  digest.set_written(output.digests()[OutputLog::kWritten]);
  digest.set_printed(output.digests()[OutputLog::kPrinted]);
  digest.set_must_repeat(output.doubt() == OutputLog::Doubt::kNone);
  digest.set_outputs_per_checksum(output.outputs().size() / max_checksums + 1);
  digest.set_checksums(checksums_of(output, digest.outputs_per_checksum()));
  return digest;
}

void note_manifest(Reproducer& reproducer, const RunResult& result) {
  if (!subject_of(reproducer.scenario).is_users_code) return;
  reproducer.manifest = manifest_of_run(reproducer.scenario, result);
  reproducer.is_edited = false;
  add_sites_of_stalls(reproducer, result);
}

void note_output(Reproducer& reproducer, const RunResult& result) {
  constexpr size_t kChecksums = 64;  // they fill one line
  if (const ProgramOutput output = output_of_run(reproducer.scenario, result))
    reproducer.output = digest_of(*output, result, kChecksums);
  note_manifest(reproducer, result);
}

ByteComparison compare_bytes(const ProgramOutput& first, const ProgramOutput& second) {
  if (first == nullptr || second == nullptr) return {};
  ByteComparison bytes = comparison_under(std::max(first->doubt(), second->doubt()));
  if (const std::string kinds = differing_kinds(first->digests(), second->digests());
      !kinds.empty())
    bytes.difference = kinds + ", " + first_differing_output(*first, *second);
  return bytes;
}

ByteComparison compare_bytes(const trace::OutputDigest& recorded, const ProgramOutput& replayed) {
  if (replayed == nullptr) return {};
  ByteComparison bytes = comparison_under(replayed->doubt());
  if (recorded.light_hash() == 0) return {ByteComparison::Scope::kNone, "", bytes.doubt};
  if (bytes.doubt.empty() && !recorded.must_repeat())
    bytes.doubt = "the bytes of the recorded run did not have to repeat";
  const OutputLog::Digests digests{recorded.sent(), recorded.written(), recorded.printed()};
  if (const std::string kinds = differing_kinds(digests, replayed->digests()); !kinds.empty())
    bytes.difference = kinds + ", " + first_differing_output(recorded, *replayed);
  return bytes;
}

}  // namespace seedbed
