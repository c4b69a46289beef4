// seedbed list: what there is.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <memory>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/example_results.h"
#include "sim/driver/files/shell_words.h"
#include "sim/explore/campaign/store.h"
#include "sim/os/supervisor/catalogue/catalogue.h"
#include "sim/report/text.h"
#include "sim/run/suggest.h"
#include "sim/run/synonyms.h"
#include "tools/cli/catalogue.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

struct ListArguments {
  std::string what;
  std::string filter;
  std::optional<std::string> directory;
  std::optional<std::string> store;
  bool json = false;
};

constexpr std::string_view kFindings = "findings";
constexpr std::string_view kSyscalls = "syscalls";

bool matches(const Json& row, const std::string& filter) {
  return std::any_of(row.begin(), row.end(), [&](const Json& value) {
    return value.is_string() &&
           value.get_ref<const std::string&>().find(filter) != std::string::npos;
  });
}

bool is_declared_by_protocols(std::string_view list) {
  constexpr std::array<std::string_view, 5> kLists{"checks", "mutants", "options", "probes",
                                                   "versions"};
  return std::count(kLists.begin(), kLists.end(), list) > 0;
}

// Whether the arguments ask for what one protocol declares, as `list checks raft` does. Rows of
// other protocols that merely mention its name are then left out.
bool asks_about_one_protocol(const ListArguments& arguments, const Context& context) {
  return is_declared_by_protocols(arguments.what) &&
         std::any_of(context.protocols.begin(), context.protocols.end(),
                     [&](const ProtocolSpec& spec) { return spec.name == arguments.filter; });
}

void keep_matching(Catalogue& catalogue, const ListArguments& arguments, const Context& context) {
  const std::string& filter = arguments.filter;
  const bool by_protocol = asks_about_one_protocol(arguments, context);
  Json kept = Json::array();
  for (const Json& row : catalogue.rows) {
    if (by_protocol ? row["protocol"] == filter : matches(row, filter)) kept.push_back(row);
  }
  catalogue.rows = std::move(kept);
}

// Columns as wide as their widest entry. The last one, prose, is broken at the width of a report,
// and stands below the others where they leave it too little room.
std::string table(const Catalogue& catalogue, const Context& context) {
  size_t all = 2;
  std::vector<size_t> widths;
  for (const std::string& column : catalogue.columns) {
    size_t width = 0;
    for (const Json& row : catalogue.rows) {
      width = std::max(width, row[column].get_ref<const std::string&>().size());
    }
    widths.push_back(width);
    if (widths.size() < catalogue.columns.size()) all += width + 2;
  }
  const bool commands = catalogue.columns.back() == "reproduce";  // never broken
  const bool below = commands || all > report_width() / 2;
  Page page;
  for (const Json& row : catalogue.rows) {
    std::string lead = "  ";
    for (size_t i = 0; i + 1 < catalogue.columns.size(); ++i) {
      lead += fmt::format("{:<{}}  ", row[catalogue.columns[i]].get<std::string>(), widths[i]);
    }
    if (below) {
      page.line(lead.substr(0, lead.find_last_not_of(' ') + 1));
      lead.assign(6, ' ');
    }
    std::string prose = row[catalogue.columns.back()].get<std::string>();
    if (row.contains("caught_by"))
      prose += fmt::format("  [{}]", row["caught_by"].get<std::string>());
    if (commands) {
      page.line(lead + prose);
    } else if (prose.empty() && !below) {
      page.line(lead.substr(0, lead.find_last_not_of(' ') + 1));
    } else {
      page.hanging(lead, prose);
    }
    if (row.contains("replay") && !row["replay"].is_null()) {
      page.line(fmt::format("{:{}}{} replay {}", "", lead.size(), context.program.name,
                            row["replay"].get<std::string>()));
    }
  }
  return page.take();
}

void warn(const Catalogue& catalogue, const Context& context) {
  for (const std::string& warning : catalogue.warnings) {
    fmt::print(stderr, "{}: warning: {}\n", context.program.name, warning);
  }
}

// The protocols, and how much there is of everything else: one screen.
int list_everything(const ListArguments& arguments, const Context& context) {
  constexpr size_t kMostSummaries = 11;  // of protocols, to keep to one screen
  Json overview = Json::object();
  Page page;
  for (const std::string& name : catalogue_names()) {
    const Catalogue listed = catalogue(name, context, arguments.directory);
    warn(listed, context);
    overview[name] = listed.rows.size();
    if (name == "protocols" && listed.rows.size() > kMostSummaries) {
      std::vector<std::string> names;
      for (const Json& row : listed.rows) names.push_back(row["protocol"]);
      page.hanging(fmt::format("  {:<10} {:>4}  ", name, names.size()), join_with(names, ", "));
    } else if (name == "protocols") {
      page.append(table(listed, context));
      page.blank();
    } else if (name != "options") {  // the last line names them, to keep to one screen
      const std::string count =
          listed.lacks_other_protocols ? "" : std::to_string(listed.rows.size());
      page.hanging(fmt::format("  {:<10} {:>4}  ", name, count), listed.what);
    }
  }
  const std::string& program = context.program.name;
  page.line(fmt::format("More: {} list protocols, {} list options raft", program, program));
  fmt::print("{}", arguments.json ? dump(overview) : page.take());
  return kExitExpected;
}

// What hunts have kept: no part of the overview, because it is not of this program.
Catalogue findings(const ListArguments& arguments, const Context& context) {
  const std::string path = arguments.store.value_or(context.program.store);
  if (path.empty()) throw ConfigError("list findings: in which store? (--store FILE)");
  Catalogue listed{.name = std::string(kFindings),
                   .columns = {"verdict", "scenario", "check", "reproduce"}};
  std::vector<StoredFinding> all = read_findings(path);
  for (StoredFinding& stored : read_example_findings(path)) {
    // `merge` writes the reproducer again.
    const std::string& file = stored.finding.reproducer_file;
    stored.reproduce = shell_word(context.command()) + (std::filesystem::exists(file)
                                                            ? " replay " + shell_word(file)
                                                            : " merge " + shell_word(path));
    all.push_back(std::move(stored));
  }
  for (const StoredFinding& stored : all) {
    listed.rows.push_back(with_diagnosis({{"scenario", stored.scenario},
                                          {"mutant", stored.mutant},
                                          {"revision", stored.revision},
                                          {"seed", stored.finding.seed},
                                          {"verdict", stored.finding.verdict},
                                          {"check", stored.finding.check},
                                          {"message", stored.finding.message},
                                          {"faults", stored.finding.shape},
                                          {"reproduce", stored.reproduce}},
                                         stored.finding.diagnosis));
  }
  return listed;
}

Catalogue system_calls() {
  Catalogue listed{.name = std::string(kSyscalls), .columns = {"syscall", "support", "note"}};
  for (const guest::CallDeclaration& call : guest::call_declarations()) {
    listed.rows.push_back({{"syscall", call.name},
                           {"number", call.number},
                           {"support", guest::name_of_support(call.support)},
                           {"note", call.note}});
  }
  return listed;
}

// Builds the protocols whose code the list needs. An installed program lists those that it has.
void require_listed_protocols(const ListArguments& arguments, const Context& context) {
  const std::string& what = arguments.what;
  if (is_declared_by_protocols(what)) require_linked(arguments.filter, context.program);
  if (!can_build_protocols(context.program) || asks_about_one_protocol(arguments, context)) return;
  // The JSON of these lists has fields that only a protocol's code knows, and filters read them.
  const bool needs_fields =
      (arguments.json && (what.empty() || what == "protocols" || what == "scenarios")) ||
      (what == "protocols" && !arguments.filter.empty());
  if (is_declared_by_protocols(what) || what == "workloads" || needs_fields)
    require_linked(kAllProtocols, context.program);
}

// "list bugs" is "list mutants", and "list raft" is "list scenarios raft".
ListArguments in_names_of_lists(ListArguments arguments, const Context& context) {
  std::vector<std::string> names = catalogue_names();
  names.emplace_back(kFindings);
  const auto name_of_list = [&](const std::string& word) {
    return std::ranges::count(names, word) > 0 ? word : synonym_among(word, names);
  };
  if (arguments.what.empty()) return arguments;
  if (const std::string name = name_of_list(arguments.what); !name.empty()) {
    arguments.what = name;
  } else if (!context.scenario_files(arguments.directory).of_system(arguments.what).empty()) {
    const std::string list =
        arguments.filter.empty() ? "scenarios" : name_of_list(arguments.filter);
    if (!list.empty()) arguments.filter = std::exchange(arguments.what, list);
    if (arguments.what == "scenarios" && !arguments.filter.ends_with('/')) arguments.filter += '/';
  }
  return arguments;
}

int list(const ListArguments& arguments, const Context& context) {
  require_listed_protocols(arguments, context);
  if (arguments.what.empty()) return list_everything(arguments, context);
  std::vector<std::string> names = catalogue_names();
  names.emplace_back(kSyscalls);
  const bool of_a_store = arguments.what == kFindings;
  if (!of_a_store && std::find(names.begin(), names.end(), arguments.what) == names.end()) {
    throw ConfigError(unknown_name("list", arguments.what, names, "seedbed list --help"));
  }
  Catalogue listed = of_a_store ? findings(arguments, context)
                     : arguments.what == kSyscalls
                         ? system_calls()
                         : catalogue(arguments.what, context, arguments.directory);
  warn(listed, context);
  if (!arguments.filter.empty()) keep_matching(listed, arguments, context);
  fmt::print("{}", arguments.json ? dump(listed.rows) : table(listed, context));
  if (!listed.rows.empty() || arguments.filter.empty()) return kExitExpected;
  fmt::print(stderr, "{}: error: no {} match '{}'\n", context.program.name, arguments.what,
             arguments.filter);
  return kExitNothing;
}

}  // namespace

void add_list(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ListArguments>();
  CLI::App& verb =
      add_verb(app, "list", "List the systems, scenarios, faults, checks or planted bugs",
               "  seedbed list\n"
               "  seedbed list scenarios raft\n"
               "  seedbed list mutants raft\n"
               "  seedbed list faults --json");
  verb.add_option(
      "WHAT", arguments->what,
      fmt::format("One of {}, syscalls and findings. Protocols are also called systems, and "
                  "mutants bugs. Levels are "
                  "isolation levels, and findings are the failures of earlier hunts [an overview]",
                  join_with(catalogue_names(), ", ")));
  verb.add_option("FILTER", arguments->filter,
                  "List only the entries of this protocol, or those that contain this text");
  verb.add_option("--scenarios", arguments->directory, "Look up the names of scenarios only in DIR")
      ->type_name("DIR");
  verb.add_option("--store", arguments->store,
                  "Read the findings from this store [the default store of hunt]")
      ->type_name("FILE");
  verb.add_flag("--json", arguments->json, "Print the list as a JSON array of objects");
  verb.callback([=, &context] {
    *chosen = [=, &context] { return list(in_names_of_lists(*arguments, context), context); };
  });
}

}  // namespace seedbed
