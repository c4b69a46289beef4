#include "tools/cli/common/trace_file.h"

#include <fmt/format.h>

#include <fstream>

#include "sim/core/hash.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/report/text.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"

namespace seedbed {
namespace {

constexpr std::string_view kBuildNote = "build";

std::string build_of(const Context& context) {
  // In pieces: a program has tens of megabytes, and every hunt of a changed work tree asks.
  std::ifstream file(context.executable, std::ios::binary);
  if (!file) throw ConfigError(fmt::format("{}: cannot be read", context.executable));
  std::string piece(size_t{64} << 10, '\0');
  uint64_t hash = 0;
  while (file.read(piece.data(), std::ssize(piece)).gcount() > 0) {
    hash = quick_hash({piece.data(), static_cast<size_t>(file.gcount())}, hash);
  }
  return hash_text(hash);
}

// A revision that stands for one text of the source.
bool identifies(std::string_view revision) {
  return !revision.empty() && revision != "unknown" && !revision.ends_with("-dirty");
}

// The root is the last; how many were left out before it is in no program's interest.
Json chain_json(const CauseChain& chain) {
  Json causes = Json::array();
  for (const DescribedEvent& cause : chain.nearest) causes.push_back(cause.text);
  if (chain.root) causes.push_back(chain.root->text);
  return causes;
}

}  // namespace

Provenance provenance(const Context& context) {
  return {.revision = context.program.revision,
          .notes = {{std::string(kBuildNote), build_of(context)}},
          .has_manifest = true};
}

std::string read_trace(const std::string& wanted, const Context& context) {
  const std::string path = find_reproducer(wanted, context);
  std::string content = read_run_file(path);
  if (!looks_like_reproducer(content)) return content;
  const Reproducer reproducer = read_reproducer(path, context);
  const std::string again = fmt::format("{} replay {}", context.called, shell_word(path));
  const CrashReport report =
      report_crash(reproducer.scenario, reproducer.seed, again, context, /*json=*/false);
  std::string trace;
  Runner runner;
  const RunResult result =
      record_run(runner, reproducer.scenario, reproducer.seed, provenance(context),
                 [&](std::string_view bytes) { trace += bytes; }, {.script = &reproducer.script});
  for (const std::string& line : result.stale) {
    fmt::print(stderr, "{}: warning: {} is stale, this line matches nothing: {}\n",
               context.program.name, path, plain(line));
  }
  return trace;
}

SameCode same_code(const trace::Header& header, const Context& context) {
  for (const trace::Note& note : header.notes()) {
    if (note.name() == kBuildNote && note.text() == build_of(context)) return SameCode::kYes;
  }
  if (header.revision() != context.program.revision) return SameCode::kNo;
  return identifies(header.revision()) ? SameCode::kYes : SameCode::kUnknown;
}

std::string code_identity(const Context& context) {
  const std::string& revision = context.program.revision;
  if (identifies(revision)) return revision;
  return fmt::format("{}+{}", revision.empty() ? "unknown" : revision, build_of(context));
}

Json divergence_json(const std::optional<Divergence>& divergence) {
  Json json{{"same", !divergence.has_value()}};
  if (!divergence) return json;
  const auto side = [](const DivergingSide& side) {
    return side.event ? Json(side.event->text) : Json(nullptr);
  };
  json["position"] = divergence->position;
  json["fields"] = divergence->fields;
  json["first"] = side(divergence->first);
  json["second"] = side(divergence->second);
  json["first_causes"] = chain_json(divergence->first.causes);
  json["second_causes"] = chain_json(divergence->second.causes);
  json["shared_causes"] = chain_json(divergence->shared);
  return json;
}

}  // namespace seedbed
