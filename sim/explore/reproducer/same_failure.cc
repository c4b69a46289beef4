#include "sim/explore/reproducer/same_failure.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <string>

#include "sim/core/strings.h"
#include "sim/explore/reproducer.pb.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/explore/stored_diagnosis.h"
#include "sim/run/text/text_blocks.h"
#include "sim/run/text_error.h"

namespace seedbed {
namespace {

struct RecordedFailure {
  std::string scenario;
  std::string mutant;
  std::string verdict;
  FailureIdentity identity;
  std::string test_of_suite;
  // Of a program whose identity has only its exit status:
  std::string command = {};
  std::string last_words = {};

  bool operator==(const RecordedFailure&) const = default;
};

std::optional<RecordedFailure> failure_recorded_in(std::string_view text) {
  std::string head(text);
  const std::optional<std::string> scenario = take_block(head, "scenario");
  explore::Reproducer read;
  FirstError ignored("");
  if (!scenario || !TextParser(ignored).ParseFromString(head, &read)) return std::nullopt;
  const Diagnosis diagnosis = from_wire(read.diagnosis());
  const explore::TestBuild& build = read.origin().build();
  RecordedFailure failure{read.scenario_name(), read.mutant(), read.verdict(),
                          identity_of(read.check(), diagnosis), build.group() + build.test()};
  if (diagnosis.process_end.empty() || !diagnosis.test.empty() || !diagnosis.site.empty())
    return failure;
  for (const std::string& line : split_words(*scenario, "\n")) {
    // The command of a built test names a temporary folder.
    if (line.starts_with("  command: ") && !read.origin().has_build()) failure.command = line;
  }
  failure.last_words = diagnosis.output.substr(diagnosis.output.rfind('\n') + 1);
  std::erase_if(failure.last_words, [](unsigned char c) { return std::isdigit(c) != 0; });
  return failure;
}

}  // namespace

bool is_superseded(const ReproducerTexts& texts) {
  const std::optional<RecordedFailure> stored = failure_recorded_in(texts.stored);
  return stored && (stored->verdict == to_string(Verdict::kPass) ||
                    stored == failure_recorded_in(texts.fresh));
}

}  // namespace seedbed
