#include "tools/cli/maelstrom/flags.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/services/standard.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/load/scenario_files.h"
#include "sim/run/suggest.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/help.h"
#include "tools/cli/slips/meant_command.h"

namespace seedbed::maelstrom {
namespace {

constexpr uint64_t kMaxNodes = 150;
constexpr uint64_t kMaxThreads = 5000;
constexpr uint64_t kDayInSeconds = 86'400;

// As they were typed, with Maelstrom's defaults.
struct TestFlags {
  std::string bin;
  std::vector<std::string> node_arguments;
  std::string workload = "lin-kv";
  std::optional<std::string> node_count;
  std::vector<std::string> node;
  std::optional<std::string> nodes;
  std::optional<std::string> nodes_file;
  std::string concurrency = "1n";
  std::string time_limit = "60";
  std::string rate = "5";
  std::string test_count = "1";
  std::string latency = "0";
  std::string latency_dist = "constant";
  std::optional<std::string> nemesis;
  std::string nemesis_interval = "10";
  std::string topology = "grid";
  std::string availability = "0";
  std::string consistency_models = "strict-serializable";
  std::string key_count = "10";
  std::string max_txn_length = "4";
  std::string max_writes_per_key = "16";
  std::optional<std::string> seed;
  std::optional<std::string> seeds;
  std::vector<std::string> set;
  bool real_time = false;
};

void add_maelstrom_flags(CLI::App& app, TestFlags& flags) {
  const auto add = [&](const char* name, auto& value, const char* type, const std::string& help) {
    return app.add_option(name, value, help)->type_name(type);
  };
  app.add_option("ARGUMENT", flags.node_arguments,
                 "Arguments for the program; put -- before any that begin with -");
  start_group(app, "Nodes");
  add("--bin", flags.bin, "FILE", "The program that each node runs");
  add("--node-count", flags.node_count, "N", "Run N nodes, named n0, n1 and so on");
  add("-n,--node", flags.node, "NAME", "The name of a node; may be repeated [n1 to n5]")
      ->allow_extra_args(false)
      ->take_all();
  add("--nodes", flags.nodes, "LIST", "The names of the nodes, separated by commas");
  add("--nodes-file", flags.nodes_file, "FILE",
      "Read the names of the nodes from FILE, one on each line");
  start_group(app, "Workload");
  add("-w,--workload", flags.workload, "NAME",
      fmt::format("One of {} [lin-kv]", join_with(harness::workload_names(), ", ")));
  add("--concurrency", flags.concurrency, "N",
      "The number of clients; 2n means two for each node [1n]");
  add("--time-limit", flags.time_limit, "SECONDS",
      "How long the clients send requests, in virtual time [60]");
  add("--rate", flags.rate, "RATE", "Operations per second, of all clients together [5]");
  add("--topology", flags.topology, "SPEC",
      "The neighbours that broadcast suggests to nodes: grid, line, total, tree, tree2, tree3 or "
      "tree4 [grid]");
  add("--key-count", flags.key_count, "N",
      "For txn and kafka: the number of keys in use at a time [10]");
  add("--max-txn-length", flags.max_txn_length, "N",
      "The maximum number of steps in a transaction [4]");
  add("--max-writes-per-key", flags.max_writes_per_key, "N",
      "For txn and kafka: the maximum number of writes to one key [16]");
  start_group(app, "Network and faults");
  add("--latency", flags.latency, "MILLIS",
      "The mean latency of messages between nodes and services [0]");
  add("--latency-dist", flags.latency_dist, "TYPE",
      "The distribution of latencies: constant, uniform or exponential [constant]");
  add("--nemesis", flags.nemesis, "FAULTS",
      "The faults to inject, separated by commas: partition, kill, pause");
  add("--nemesis-interval", flags.nemesis_interval, "SECONDS",
      "The mean time between the start and the end of a fault [10]");
  start_group(app, "Checks");
  add("--availability", flags.availability, "SHARE",
      "The share of operations that must succeed: total, or a number from 0 to 1");
  add("--consistency-models", flags.consistency_models, "MODELS",
      "The isolation levels that transactions must satisfy, separated by commas "
      "[strict-serializable]");
  start_group(app, "Runs");
  add("--test-count", flags.test_count, "N",
      "Run N tests, and stop at the first that is not valid [1]");
  // Jepsen's flags for real clusters. They are accepted, and have no effect.
  for (const char* name : {"--username", "--password", "--ssh-private-key"})
    app.add_option(name)->group("");
  for (const char* name :
       {"--logging-json", "--leave-db-running", "--no-ssh", "--strict-host-key-checking"})
    app.add_flag(name)->group("");
}

void add_other_flags(CLI::App& app, TestFlags& flags, TestRequest& request) {
  start_group(app, "Runs");
  app.add_option("--seed", flags.seed, "The seed of the first test [a random one]")->type_name("N");
  app.add_option("--seeds", flags.seeds,
                 "Run N seeds, starting at 1 or at --seed, or the seeds A to B. Stop at the first "
                 "test that is not valid")
      ->type_name("N|A..B");
  app.add_option("--set", flags.set, "Change a limit, as in options.memory_limit_mib=8192")
      ->type_name("options.NAME=VALUE")
      ->allow_extra_args(false)
      ->take_all();
  app.add_flag("--real-time", flags.real_time,
               "Run in real time. Such a test cannot be reproduced");
  start_group(app, "Output");
  app.add_flag("--log-stderr", request.log_stderr, "Print what the nodes write to stderr");
  app.add_flag("--log-net-send", request.log_net_send, "Print each message when it is sent");
  app.add_flag("--log-net-recv", request.log_net_recv, "Print each message when it is received");
  app.add_option("--html", request.html, "Write an HTML page of the last test to FILE")
      ->type_name("FILE");
}

// The parts of `text` between commas and white space.
std::vector<std::string> split_list(std::string_view text) { return split_words(text, ", \t\r\n"); }

template <class Value>
Value parse_choice(std::string_view option, std::string_view text,
                   std::initializer_list<std::pair<std::string_view, Value>> choices) {
  std::vector<std::string_view> names;
  for (const auto& [name, value] : choices) {
    if (name == text) return value;
    names.push_back(name);
  }
  throw ConfigError(fmt::format("{} {}: must be one of {}", option, text, join_with(names, ", ")));
}

double parse_real(std::string_view option, std::string_view text, double low, double high) {
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || !(low <= value && value <= high))
    throw ConfigError(
        fmt::format("{} {}: must be a number from {} to {}", option, text, low, high));
  return value;
}

Duration from_seconds(double seconds) {
  return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
}

void require_node_names(const std::vector<std::string>& nodes) {
  if (nodes.empty() || nodes.size() > kMaxNodes)
    throw ConfigError(fmt::format("{} nodes are named: name 1 to {}", nodes.size(), kMaxNodes));
  std::set<std::string_view> taken(kStandardServices.begin(), kStandardServices.end());
  for (const std::string& name : nodes) {
    const bool is_client = name.size() > 1 && name[0] == 'c' &&
                           name.find_first_not_of("0123456789", 1) == std::string::npos;
    // The name is also that of a log file.
    if (name.empty() || name.find_first_of("/ ") != std::string::npos)
      throw ConfigError(fmt::format("'{}' is not a valid node name: use letters and digits", name));
    if (is_client || !taken.insert(name).second)
      throw ConfigError(fmt::format("{} is the name of a client, a service or another node", name));
  }
}

std::vector<std::string> parse_nodes(const TestFlags& flags) {
  std::vector<std::string> nodes;
  if (flags.node_count) {
    const uint64_t count = parse_count("--node-count", *flags.node_count, 1, kMaxNodes);
    while (nodes.size() < count) nodes.push_back(fmt::format("n{}", nodes.size()));
    return nodes;
  }
  if (!flags.nodes_file && !flags.nodes && flags.node.empty()) return harness::Settings().nodes;
  nodes = split_list((flags.nodes_file ? read_file(*flags.nodes_file) : "") + "," +
                     flags.nodes.value_or(""));
  nodes.insert(nodes.end(), flags.node.begin(), flags.node.end());
  require_node_names(nodes);
  return nodes;
}

size_t parse_concurrency(std::string_view text, size_t nodes) {
  const size_t unit = text.ends_with('n') ? nodes : 1;
  if (text.ends_with('n')) text.remove_suffix(1);
  return unit * parse_count("--concurrency", text, 1, kMaxThreads / unit);
}

std::vector<harness::NemesisFault> parse_faults(const std::string& text) {
  using enum harness::NemesisFault;
  std::set<harness::NemesisFault> faults;
  for (const std::string& name : split_list(text)) {
    faults.insert(parse_choice<harness::NemesisFault>(
        "--nemesis", name, {{"partition", kPartition}, {"kill", kKill}, {"pause", kPause}}));
  }
  return {faults.begin(), faults.end()};
}

// A model of Elle that has no level of its own here is checked as the strongest level that it
// implies.
IsolationLevel parse_model(const std::string& name) {
  using enum IsolationLevel;
  constexpr std::pair<std::string_view, IsolationLevel> kImplied[] = {
      {"conflict-serializable", kSerializable},
      {"parallel-snapshot-isolation", kReadAtomic},
      {"update-atomic", kReadAtomic},
      {"consistent-view", kReadCommitted},
      {"cursor-stability", kReadCommitted},
      {"forward-consistent-view", kReadCommitted},
      {"monotonic-snapshot-read", kReadCommitted},
      {"monotonic-view", kReadCommitted},
      {"update-serializable", kReadCommitted}};
  if (const LevelInfo* info = find_level(name)) return info->level;
  for (const auto& [model, level] : kImplied) {
    if (model == name) return level;
  }
  throw ConfigError(
      fmt::format("--consistency-models {}: there is no such model (seedbed list levels)", name));
}

harness::Settings parse_settings(const TestFlags& flags) {
  using enum harness::LatencyDistribution;
  harness::Settings settings;
  settings.nodes = parse_nodes(flags);
  settings.concurrency = parse_concurrency(flags.concurrency, settings.nodes.size());
  settings.time_limit =
      std::chrono::seconds(parse_count("--time-limit", flags.time_limit, 1, kDayInSeconds));
  const double rate = parse_real("--rate", flags.rate, 0, 1e6);
  settings.mean_gap.reset();
  if (rate > 0) settings.mean_gap = from_seconds(std::min(1 / rate, 1e8));
  settings.latency =
      std::chrono::milliseconds(parse_count("--latency", flags.latency, 0, 1000 * kDayInSeconds));
  settings.latency_distribution = parse_choice<harness::LatencyDistribution>(
      "--latency-dist", flags.latency_dist,
      {{"constant", kConstant}, {"uniform", kUniform}, {"exponential", kExponential}});
  settings.faults = parse_faults(flags.nemesis.value_or(""));
  settings.nemesis_interval =
      from_seconds(parse_real("--nemesis-interval", flags.nemesis_interval, 0.001, kDayInSeconds));
  settings.availability =
      flags.availability == "total" ? 1 : parse_real("--availability", flags.availability, 0, 1);
  settings.levels.clear();
  for (const std::string& name : split_list(flags.consistency_models))
    settings.levels.push_back(parse_model(name));
  if (settings.levels.empty()) throw ConfigError("--consistency-models is empty: name a model");
  settings.key_count = parse_count("--key-count", flags.key_count, 1, 1'000'000);
  settings.max_txn_length = parse_count("--max-txn-length", flags.max_txn_length, 1, 10'000);
  settings.max_writes_per_key = static_cast<int64_t>(
      parse_count("--max-writes-per-key", flags.max_writes_per_key, 1, 1'000'000'000));
  return settings;
}

// Quotes `word` for words_of() of sim/os/process/command.h.
std::string command_word(std::string_view word) {
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? R"('"'"')" : std::string(1, c);
  return quoted + "'";
}

// Maelstrom resolves --bin as a path, through all links. If there is none, the PATH is tried.
std::string command_line_of(const TestFlags& flags) {
  if (flags.bin.empty()) throw ConfigError("--bin is missing: name the program to test");
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(flags.bin, error);
  std::string line = command_word(error ? flags.bin : file.string());
  for (const std::string& argument : flags.node_arguments) line += " " + command_word(argument);
  return line;
}

Scenario scenario_of(const TestFlags& flags, size_t nodes,
                     std::span<const ProtocolSpec> protocols) {
  const std::vector<std::string> workloads = harness::workload_names();
  if (std::find(workloads.begin(), workloads.end(), flags.workload) == workloads.end()) {
    throw ConfigError(fmt::format("--workload {}: must be one of {}", flags.workload,
                                  join_with(workloads, ", ")));
  }
  Scenario scenario =
      parse_scenario(fmt::format("protocol: 'maelstrom' servers: {} workload {{ kind: '{}' }}",
                                 nodes, flags.workload),
                     "maelstrom test", "maelstrom test", protocols);
  scenario.data.set_command(command_line_of(flags));
  scenario.data.set_real_time(flags.real_time);
  const auto topology = parse_choice<std::string_view>("--topology", flags.topology,
                                                       {{"grid", "GRID"},
                                                        {"line", "LINE"},
                                                        {"total", "TOTAL"},
                                                        {"tree", "TREE"},
                                                        {"tree2", "TREE"},
                                                        {"tree3", "TREE3"},
                                                        {"tree4", "TREE4"}});
  // Maelstrom has no limits. These only end a test that would never finish.
  std::vector<std::string> assignments{
      fmt::format("options.topology={}", topology), "options.step_limit_ms=20000",
      "options.memory_limit_mib=4096", "options.messages_per_second=100000"};
  for (const std::string& assignment : flags.set) {
    if (!assignment.starts_with("options."))
      throw ConfigError(fmt::format("--set {}: only options.NAME can be set here", assignment));
    // At the other levels no timer fires, so a correct program would be called invalid.
    if (assignment.starts_with("options.supervision.level"))
      throw ConfigError(fmt::format("--set {}: the only other level is --real-time", assignment));
    assignments.push_back(assignment);
  }
  set_fields(scenario, assignments);
  return scenario;
}

SeedRange seeds_of(const TestFlags& flags) {
  const uint64_t count = parse_count("--test-count", flags.test_count, 1, UINT32_MAX);
  if (!flags.seeds)
    return {.first = flags.seed ? parse_seed(*flags.seed) : fresh_seed(), .count = count};
  if (count != 1) throw ConfigError("--seeds and --test-count both count the tests: give one");
  SeedRange seeds = parse_seeds(*flags.seeds);
  if (seeds.count == 0) throw ConfigError(fmt::format("--seeds {}: names no seed", *flags.seeds));
  if (!flags.seed) return seeds;
  if (flags.seeds->find("..") != std::string::npos)
    throw ConfigError("--seed and a range of --seeds both name the first seed: give one");
  seeds.first = parse_seed(*flags.seed);
  return seeds;
}

}  // namespace

std::optional<TestRequest> parse_test_flags(const std::vector<std::string>& arguments,
                                            std::span<const ProtocolSpec> protocols) {
  CLI::App app("Test a program as Maelstrom does, but in virtual time and repeatably",
               "seedbed maelstrom test");
  app.set_help_flag("-h,--help", "Show this help");
  app.formatter(help_formatter());
  app.option_defaults()->take_last();
  app.footer(
      "Exit codes:\n"
      "  0  valid       2  unknown            255  a node crashed, or was not set up\n"
      "  1  invalid   254  wrong arguments\n\n"
      "Examples:\n"
      "  seedbed maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10\n"
      "  seedbed maelstrom test -w g-set --bin ./node --nemesis partition --seeds 20");
  TestFlags flags;
  TestRequest request;
  add_maelstrom_flags(app, flags);
  add_other_flags(app, flags, request);
  app.get_option("ARGUMENT")->take_all();
  try {
    app.parse(std::vector<std::string>(arguments.rbegin(), arguments.rend()));
  } catch (const CLI::CallForHelp&) {
    fmt::print("{}", app.help());
    return std::nullopt;
  } catch (const CLI::ParseError& error) {
    for (const std::string& extra : app.remaining()) {
      if (extra.starts_with('-'))
        throw ConfigError(unknown_name("option", extra, options_like(extra, app),
                                       "seedbed maelstrom test --help"));
    }
    throw ConfigError(fmt::format("{} (seedbed maelstrom test --help)", error.what()));
  }
  request.settings = parse_settings(flags);
  request.scenario = scenario_of(flags, request.settings.nodes.size(), protocols);
  request.seeds = seeds_of(flags);
  return request;
}

}  // namespace seedbed::maelstrom
