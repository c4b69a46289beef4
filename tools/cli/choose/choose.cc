// seedbed choose: names an approach for the user's requirements, with evidence from runs.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/check.h"
#include "sim/run/script.h"
#include "tools/cli/choose/answer.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace choose {
namespace {

struct ChooseArguments {
  Requirements requirements;
  std::optional<std::string> max_latency;
  std::string seeds = "10";
  std::vector<std::string> settings;
  bool json = false;
};

Duration parse_latency_bound(const std::string& text) {
  const std::optional<Duration> bound = duration_from_words(text);
  if (!bound || *bound <= Duration::zero()) {
    throw ConfigError(
        fmt::format("--max-latency {}: expected a positive time, as in 20ms or 1.5s", text));
  }
  return *bound;
}

int answer_question(const ChooseArguments& arguments, const Context& context) {
  Requirements requirements = arguments.requirements;
  if (arguments.max_latency) requirements.max_latency = parse_latency_bound(*arguments.max_latency);
  const SeedRange seeds = parse_seeds(arguments.seeds);
  if (seeds.count == 0)
    throw ConfigError(fmt::format("--seeds {}: an empty range", arguments.seeds));

  require_linked(kAllProtocols, context.program);
  Answer answer{.requirements = requirements, .advice = advise(requirements), .seeds = seeds};
  const InterruptGuard guard;
  for (const bool is_transactional : {true, false}) {
    if (std::ranges::count(answer.advice.parts, is_transactional, &Part::is_transactional) == 0)
      continue;
    answer.comparisons.push_back(compare_systems(
        is_transactional, requirements, {.seeds = seeds, .settings = arguments.settings}, context));
  }
  if (interrupted()) return kExitInterrupted;  // some systems have fewer runs than others
  fmt::print("{}", arguments.json ? dump(answer_json(answer)) : answer_text(answer));
  return is_met(answer) ? kExitExpected : kExitFinding;
}

void add_requirements(CLI::App& verb, Requirements& needs) {
  verb.add_flag("--transactions", needs.transactions, "Require transactions over several keys");
  verb.add_flag("--sql", needs.sql, "Require SQL");
  verb.add_flag("--available", needs.available,
                "Require answers on both sides of a network partition");
  verb.add_flag("--caching", needs.caching, "Require a cache");
  verb.add_flag("--streaming", needs.streaming, "Require a stream of changes");
  verb.add_flag("--replay", needs.replay, "Require that state can be rebuilt from past events");
  verb.add_flag("--allow-stale-reads", needs.allows_stale_reads,
                "Accept that a read may miss an acknowledged write for a while");
  verb.add_flag("--allow-lost-writes", needs.allows_lost_writes,
                "Accept that an acknowledged write may be lost; implies --allow-stale-reads");
}

}  // namespace
}  // namespace choose

void add_choose(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<choose::ChooseArguments>();
  CLI::App& verb =
      add_verb(app, "choose", "Recommend a design for your requirements, with measurements",
               "  seedbed choose --transactions --sql\n"
               "  seedbed choose --available --allow-stale-reads --max-latency 30ms\n"
               "  seedbed choose --caching --set network.latency_mean_us=5000 --json");
  start_group(verb, "Requirements");
  choose::add_requirements(verb, arguments->requirements);
  verb.add_option("--max-latency", arguments->max_latency,
                  "The highest acceptable 99th percentile of latency without faults, such as 20ms")
      ->type_name("TIME");
  start_group(verb, "Measurement");
  verb.add_option("--seeds", arguments->seeds, "Run the seeds 1 to N, or A to B [10]")
      ->type_name("N|A..B");
  verb.add_option(
          "--set", arguments->settings,
          "Change the network, disks, workload or faults of every candidate; may be repeated")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false);
  start_group(verb, "Output");
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  verb.callback([=, &context] {
    *chosen = [=, &context] { return choose::answer_question(*arguments, context); };
  });
}

}  // namespace seedbed
