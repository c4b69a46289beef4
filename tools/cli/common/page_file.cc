#include "tools/cli/common/page_file.h"

#include <fmt/format.h>

#include <filesystem>

#include "sim/explore/record.h"
#include "sim/os/secrets/secrets.h"
#include "sim/report/event_log.h"
#include "sim/report/page/document.h"
#include "sim/report/page/run_page.h"
#include "sim/report/text.h"
#include "sim/run/roles/scenario_inputs.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"

namespace seedbed {

namespace {

void mask_texts_in(Json& value) {
  if (value.is_string()) value = masked_quote(value.get<std::string>());
  if (!value.is_structured()) return;
  for (Json& inner : value) mask_texts_in(inner);
  if (!value.is_object()) return;
  // A program chooses the keys of the state that it shows.
  Json shown = Json::object();
  for (auto member = value.begin(); member != value.end(); ++member)
    shown[disguised(member.key())] = std::move(*member);
  value = std::move(shown);
}

}  // namespace

void mask_secrets_in(Json& data) {
  if (knows_secrets()) mask_texts_in(data);
}

RunResult write_run_page(const std::string& path, const Scenario& scenario, uint64_t seed,
                         const Context& context, const PageOptions& options) {
  PageFile file(path, /*quiet=*/true);
  std::string trace;
  Runner runner;
  Scenario tapped = scenario;
  own_inputs(tapped).stderr_tap = file.stderr_tap();
  RunResult result =
      record_run(runner, tapped, seed, {.revision = context.program.revision},
                 [&](std::string_view bytes) { trace += bytes; }, {.script = options.script});
  file.write(options.script == nullptr ? resolve(scenario, seed) : scenario, result, trace, context,
             options);
  return result;
}

PageFile::PageFile(const std::optional<std::string>& path, bool quiet)
    : file_(path ? std::make_unique<OutputFile>(*path, OutputKind::kPage,
                                                OutputFile::Content::kVerbatim)
                 : nullptr),
      quiet_(quiet) {}

void PageFile::write(const Scenario& scenario, const RunResult& result, std::string_view trace,
                     const Context& context, const PageOptions& options) {
  if (file_ == nullptr) return;
  TraceReader reader(trace, "the trace of the run");
  EventLog log(*scenario.protocol);
  replay(reader, {&log});
  const ReportFacts facts{.events = log.events(),
                          .reproduce = options.reproduce,
                          .reproducible = !scenario.data.real_time(),
                          .script = options.script};
  Json data = run_page(report_input(scenario, result, facts, context), reader, kMaxPageEvents,
                       shown_states_of(scenario, result, options.script, reader));
  data["explanation"] = options.explanation;
  for (const StderrChunk& chunk : stderr_.chunks()) {
    data["stderr"].push_back({{"node", number(chunk.node)},
                              {"event", number(chunk.event)},
                              {"time_ms", page_milliseconds(chunk.time)},
                              {"text", printable_lines(chunk.text)}});
  }
  write(data);
}

void PageFile::write(const Json& data) {
  if (file_ == nullptr) return;
  Json shown = data;
  mask_secrets_in(shown);  // the page compresses its data
  file_->write(page_html(shown));
  file_->commit();
  if (quiet_) return;
  Page line;
  line.verbatim("page", shell_word(file_->path()));
  fmt::print("{}", line.take());
}

std::string replay_command(const std::string& path, const Context& context) {
  return fmt::format("{} replay {}", shell_word(context.command()),
                     shell_word(std::filesystem::absolute(path).string()));
}

}  // namespace seedbed
