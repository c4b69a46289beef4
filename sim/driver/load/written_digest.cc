#include "sim/driver/load/written_digest.h"

#include <google/protobuf/text_format.h>

#include <filesystem>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/driver/load/example_requests.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/project.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

// A draft's data has only the options that were written. A field that is 0 shows only in `stated`.
uint64_t digest_of_fields(const Draft& draft) {
  run::Scenario data = draft.scenario.data;
  data.clear_description();
  data.clear_directory();
  for (run::Role& role : *data.mutable_role()) role.clear_directory();
  for (run::CheckerProgram& checker : *data.mutable_checker()) checker.clear_directory();
  google::protobuf::TextFormat::Printer printer;
  printer.SetExpandAny(true);
  std::string text;
  CHECK(printer.PrintToString(data, &text));
  return hash_bytes(concealed_fields(text) + join_with(draft.stated, " "));
}

bool comes_with_seedbed(const Draft& draft) {
  const std::string& ready = host_view().ready_scenarios;
  std::error_code ignored;
  return !ready.empty() &&
         lies_in(std::filesystem::weakly_canonical("." / draft.folder, ignored).native(), ready);
}

}  // namespace

uint64_t digest_of_written(const Draft& draft, const LoadRequest& request) {
  const uint64_t of_settings = hash_bytes(masked(join_with(stored_settings(request), "\n")));
  if (comes_with_seedbed(draft)) return of_settings | 1;
  const uint64_t of_file =
      draft.source == Draft::Source::kCompose ? draft.compose.written : digest_of_fields(draft);
  return mix(mix(of_file, digest_of_request_files(draft)), of_settings) | 1;
}

}  // namespace seedbed
