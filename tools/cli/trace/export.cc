// seedbed export: a history in another format.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <set>

#include "sim/core/check.h"
#include "sim/run/suggest.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/history_file.h"
#include "tools/cli/common/output_file.h"
#include "tools/cli/common/safe_output.h"

namespace seedbed {
namespace {

constexpr size_t kShownKeys = 10;

struct ExportArguments {
  std::string history;
  std::string to;
  std::optional<std::string> format;
  std::optional<std::string> out;
  std::optional<std::string> key;
};

const Format& target(const std::string& name) {
  std::vector<std::string_view> writable;
  for (const Format& format : history_formats()) {
    if (format.write == nullptr) continue;
    if (format.name == name) return format;
    writable.push_back(format.name);
  }
  throw ConfigError(fmt::format("--to {}: expected a format that can be written: {}", name,
                                fmt::join(writable, ", ")));
}

std::vector<std::string> keys_of(const History& history) {
  std::set<std::string> keys;
  for (const Entry& entry : history.entries()) {
    if (!entry.is_transaction()) keys.insert(entry.operation.key);
  }
  return {keys.begin(), keys.end()};
}

// The key that is meant: x also means the keyword :x, and a symbol. Throws ConfigError.
std::string key_in(const History& history, const std::string& wanted) {
  const std::vector<std::string> keys = keys_of(history);
  if (keys.empty() || (keys.size() == 1 && keys[0].empty())) {
    throw ConfigError(fmt::format("--key {}: the history has no operations on keys", wanted));
  }
  for (const std::string& one : {wanted, ':' + wanted, '\'' + wanted}) {
    if (std::find(keys.begin(), keys.end(), one) != keys.end()) return one;
  }
  const auto end = keys.begin() + static_cast<std::ptrdiff_t>(std::min(keys.size(), kShownKeys));
  throw ConfigError(unknown_name(
      "key", wanted, keys,
      fmt::format("{}{}", fmt::join(keys.begin(), end, ", "), end == keys.end() ? "" : " ...")));
}

// The operations on one key, as those of an object without a name.
History only_key(History history, const std::string& wanted) {
  const std::string key = key_in(history, wanted);
  HistoryParts parts = std::move(history).parts();
  std::erase_if(parts.entries, [&](const Entry& entry) {
    return entry.is_transaction() || entry.operation.key != key;
  });
  for (Entry& entry : parts.entries) entry.operation.key.clear();
  return History(std::move(parts));
}

int export_history(const ExportArguments& arguments, const Context& context) {
  const Format& format = target(arguments.to);
  std::optional<History> history =
      load_history(arguments.history, arguments.format, context.program.name);
  if (!history) return kExitUsage;
  if (arguments.key) {
    history = only_key(std::move(*history), *arguments.key);
  } else if (const size_t keys = keys_of(*history).size(); keys > 1 && arguments.to != "seedbed") {
    fmt::print(stderr,
               "{}: note: the history has {} keys, and its values are [key value]; Knossos and "
               "elle-cli judge one object: --key KEY writes the history of one\n",
               context.program.name, keys);
  }
  const std::string bytes = format.write(*history);
  if (!arguments.out) {
    print_file_content(bytes);
    return kExitExpected;
  }
  OutputFile file(*arguments.out);
  file.write(bytes);
  file.commit();
  fmt::print(stderr, "{}: wrote {}\n", context.program.name, *arguments.out);
  return kExitExpected;
}

}  // namespace

void add_export(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ExportArguments>();
  CLI::App& verb =
      add_verb(app, "export", "Write a history in another tool's format",
               "  seedbed run raft/partitions --trace partitions.trace\n"
               "  seedbed export partitions.trace --to jepsen-edn --out history.edn\n"
               "  seedbed export partitions.trace --to jepsen-edn --key k1 --out k1.edn\n"
               "  seedbed export history.bincode --to seedbed --out run.history");
  verb.add_option("HISTORY", arguments->history,
                  "A trace, or a history in any format of 'list formats'")
      ->required();
  verb.add_option("--to", arguments->to, "The format that is written")
      ->type_name("FORMAT")
      ->required();
  verb.add_option("--format", arguments->format, "That of HISTORY [detected from its content]")
      ->type_name("FORMAT");
  verb.add_option(
          "--key", arguments->key,
          "Only the operations on this key, with plain\nvalues, for tools that judge one object")
      ->type_name("KEY");
  verb.add_option("--out", arguments->out, "Where to [stdout]")->type_name("FILE");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return export_history(*arguments, context); }; });
}

}  // namespace seedbed
