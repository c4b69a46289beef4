// seedbed export: a history, or a whole run, in another tool's format.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/run/suggest.h"
#include "sim/trace/reader.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/history_file.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/safe_output.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/trace/export_run.h"

namespace seedbed {
namespace {

constexpr size_t kShownKeys = 10;

struct ExportArguments {
  std::string history;
  std::string to;
  std::optional<std::string> format;
  std::optional<std::string> out;
  std::optional<std::string> key;
  ExcerptArguments excerpt;
};

const Format& target(const std::string& name) {
  std::vector<std::string_view> writable;
  for (const Format& format : history_formats()) {
    if (format.write == nullptr) continue;
    if (format.name == name) return format;
    writable.push_back(format.name);
  }
  for (const RunFormat& format : run_formats()) writable.push_back(format.name);
  throw ConfigError(fmt::format("--to {}: expected a format that can be written: {}", name,
                                join_with(writable, ", ")));
}

std::vector<std::string> keys_of(const History& history) {
  std::set<std::string> keys;
  for (const Entry& entry : history.entries()) {
    if (!entry.is_transaction()) keys.insert(entry.operation.key);
  }
  return {keys.begin(), keys.end()};
}

// Resolves `wanted` to a key: x also matches the keyword :x and the symbol 'x. Throws ConfigError.
std::string key_in(const History& history, const std::string& wanted) {
  const std::vector<std::string> keys = keys_of(history);
  if (keys.empty() || (keys.size() == 1 && keys[0].empty())) {
    throw ConfigError(fmt::format("--key {}: the history has no operations on keys", wanted));
  }
  for (const std::string& one : {wanted, ':' + wanted, '\'' + wanted}) {
    if (std::find(keys.begin(), keys.end(), one) != keys.end()) return one;
  }
  const auto end = keys.begin() + static_cast<std::ptrdiff_t>(std::min(keys.size(), kShownKeys));
  throw ConfigError(
      unknown_name("key", wanted, keys,
                   fmt::format("{}{}", join_with(std::vector(keys.begin(), end), ", "),
                               end == keys.end() ? "" : " ...")));
}

// Extracts the operations on one key as the history of a single unnamed object.
History only_key(History history, const std::string& wanted) {
  const std::string key = key_in(history, wanted);
  HistoryParts parts = std::move(history).parts();
  std::erase_if(parts.entries, [&](const Entry& entry) {
    return entry.is_transaction() || entry.operation.key != key;
  });
  for (Entry& entry : parts.entries) entry.operation.key.clear();
  return History(std::move(parts));
}

OutputKind kind_of_export(const std::string& format) {
  const std::map<std::string, OutputKind> kinds{
      {"seedbed", OutputKind::kHistory},   {"jepsen-edn", OutputKind::kJepsenHistory},
      {"perfetto", OutputKind::kPerfetto}, {"shiviz", OutputKind::kShiviz},
      {"mermaid", OutputKind::kMermaid},   {"pcapng", OutputKind::kPcapng}};
  return kinds.at(format);
}

int write_export(std::string_view bytes, const ExportArguments& arguments, const Context& context) {
  if (!arguments.out) {
    print_file_content(bytes);
    return kExitExpected;
  }
  OutputFile file(*arguments.out, kind_of_export(arguments.to));
  file.write(bytes);
  file.commit();
  fmt::print(stderr, "{}: wrote {}\n", context.program.name, *arguments.out);
  return kExitExpected;
}

std::optional<History> history_to_export(const ExportArguments& arguments, const Context& context) {
  const std::string path = find_reproducer(arguments.history, context);
  if (arguments.format || !path.ends_with(kReproducerSuffix))
    return load_history(arguments.history, arguments.format, context.program.name);
  const std::string trace = read_trace(path, context);
  TraceReader reader(trace, path);
  HistoryBuilder builder;
  replay(reader, {&builder});
  return builder.take();
}

int export_history(const ExportArguments& arguments, const Context& context) {
  const Format& format = target(arguments.to);
  if (arguments.excerpt.is_given()) {
    throw ConfigError(fmt::format(
        "--from, --until, --past-of and --max-events select events of a run, and --to {} writes a "
        "whole history",
        arguments.to));
  }
  if (format.name != "seedbed") require_optional_parts();  // a note may precede the writer
  std::optional<History> history = history_to_export(arguments, context);
  if (!history) return kExitUsage;
  if (arguments.key) {
    history = only_key(std::move(*history), *arguments.key);
  } else if (const size_t keys = keys_of(*history).size(); keys > 1 && arguments.to != "seedbed") {
    fmt::print(stderr,
               "{}: note: the history has {} keys, and its values are [key value]; Knossos and "
               "elle-cli judge one object: --key KEY writes the history of one\n",
               context.program.name, keys);
  }
  return write_export(format.write(*history), arguments, context);
}

int export_file(const ExportArguments& arguments, const Context& context) {
  const RunFormat* format = find_run_format(arguments.to);
  if (format == nullptr) return export_history(arguments, context);
  if (arguments.key || arguments.format) {
    throw ConfigError(fmt::format("--key and --format are for histories, and --to {} writes a run",
                                  arguments.to));
  }
  if (format->is_binary && !arguments.out && isatty(STDOUT_FILENO) != 0)
    throw ConfigError(fmt::format("--to {} is binary: name a file with --out", arguments.to));
  return write_export(export_run(arguments.history, *format, arguments.excerpt, context), arguments,
                      context);
}

}  // namespace

void add_export(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ExportArguments>();
  CLI::App& verb =
      add_verb(app, "export", "Write a run or a history in another tool's format",
               "  seedbed run raft/partitions --trace partitions.trace\n"
               "  seedbed export partitions.trace --to perfetto --out run.pftrace\n"
               "  seedbed export partitions.trace --to shiviz --from 1s --until 2s --out run.log\n"
               "  seedbed export raft.b01-commit-old-term --to mermaid\n"
               "  seedbed export servers.trace --to pcapng --out run.pcapng\n"
               "  seedbed export partitions.trace --to jepsen-edn --out history.edn\n"
               "  seedbed export partitions.trace --to jepsen-edn --key k1 --out k1.edn\n"
               "  seedbed export history.bincode --to seedbed --out run.history");
  verb.add_option("HISTORY", arguments->history,
                  "A trace, a history of clients' operations, or a reproducer, which is run first")
      ->required();
  start_group(verb, "Formats and output");
  verb.add_option("--to", arguments->to,
                  "The format to write: perfetto, shiviz, mermaid, pcapng, or a format of "
                  "histories (seedbed list formats); required")
      ->type_name("FORMAT")
      ->required();
  verb.add_option("--format", arguments->format,
                  "The format of HISTORY [detected from its content]")
      ->type_name("FORMAT");
  verb.add_option("--out", arguments->out, "Write to FILE [stdout]")->type_name("FILE");
  start_group(verb, "Part of a history");
  verb.add_option("--key", arguments->key,
                  "Export only the operations on this key, with plain values, for tools that check "
                  "a single object")
      ->type_name("KEY");
  start_group(verb, "Part of a run");
  arguments->excerpt.add_to(verb);
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return export_file(*arguments, context); }; });
}

}  // namespace seedbed
