#include "tools/cli/run/compared_bytes.h"

#include <fmt/format.h>

#include <vector>

#include "sim/core/join.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

std::vector<std::string> compared_parts(const ComparedBytes& compared) {
  using enum ByteComparison::Scope;
  std::vector<std::string> parts{"events"};
  if (compared.has_payloads) parts.emplace_back("payloads");
  if (compared.bytes.scope == kStderr) parts.emplace_back("stderr");
  if (compared.bytes.scope == kAll)
    parts.insert(parts.end(), {"sent bytes", "written bytes", "printed bytes"});
  return parts;
}

std::string note_on_bytes(const ByteComparison& bytes) {
  if (bytes.difference.empty() || bytes.fails()) return "";
  return fmt::format("{}. Bytes do not decide, because {}", bytes.difference, bytes.doubt);
}

}  // namespace

std::string ComparedBytes::text(bool details) const {
  if (!subject_of(scenario).is_users_code) return "";
  const std::string note = note_on_bytes(bytes);
  if (!details && !lacks_digest && note.empty()) return "";
  return fmt::format(
      "  compared    {}{}\n{}", join_with(compared_parts(*this), ", "),
      lacks_digest ? " only: the file has no digest of what was sent, written and printed" : "",
      note.empty() ? "" : fmt::format("  note        {}\n", plain(note)));
}

void ComparedBytes::add_to(Json& json) const {
  if (!subject_of(scenario).is_users_code) return;
  const bool has_bytes = has_payloads || bytes.scope != ByteComparison::Scope::kNone;
  json["comparison"] = {{"compared", compared_parts(*this)},
                        {"bytes_decide", has_bytes && bytes.doubt.empty()},
                        {"byte_difference", bytes.difference},
                        {"note", note_on_bytes(bytes)}};
}

}  // namespace seedbed
