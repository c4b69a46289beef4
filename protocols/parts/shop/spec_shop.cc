#include "protocols/parts/shop/spec_shop.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "protocols/parts/services/invariants_progress.h"
#include "protocols/parts/shop/checks/invariants.h"
#include "protocols/parts/shop/checks/isolated.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/core/check.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/phases.h"
#include "sim/run/progress/timing.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::saga {
namespace {

struct Row {
  std::string_view name;
  std::string_view promise;
  std::unique_ptr<Checker> (*make)(DisksPtr disks);
};

// A run gives the servers at least this time after the clients have finished.
Duration settling_time(const Setup& setup) {
  if (setup.scenario == nullptr) return Duration::zero();
  return settle_time(*setup.scenario) + 20 * excess_delay(setup);
}

constexpr std::array kRows = {
    Row{"StepsInOrder", "a step starts once, and only after the steps that it depends on",
        make_steps_in_order},
    Row{"TurnsFirst", "nothing is compensated unless a step was refused", make_turns_first},
    Row{"NoWayBack", "a saga is not rolled back after its pivot, the point of no return",
        make_no_way_back},
    Row{"NoWayForward", "once compensation has begun, no further step starts", make_no_way_forward},
    Row{"ReverseOrder", "steps are compensated in reverse order", make_reverse_order},
    Row{"EndStays", "a finished saga is never changed again", make_end_stays},
    Row{"SameNextStep", "each record in the log is the one that the saga's definition demands next",
        make_same_next_step},
    Row{"CheckpointOK", "a checkpoint equals the state that replaying the log before it gives",
        make_checkpoint_ok},
    Row{"EachStepOnce",
        "each step takes effect exactly once or, if the saga was compensated, not at all",
        make_each_step_taken_once},
    Row{"SameAnswer", "a service decides a request once, and gives a retry the original answer",
        make_same_answer},
    Row{"AnswerLogged", "the log records for each step the outcome that its service has stored",
        make_answer_logged},
    Row{"ToldTrue", "clients are told only outcomes that are durable", make_told_true},
    Row{"AllEnd", "once the faults are over, every saga ends, or is reported as a dead letter",
        make_all_end},
};

}  // namespace

Tolerance survives(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>(setup.servers.size()),
          .servers_lost = 0,
          .survives_power_loss = true,
          .clock_drift_ppm = 1'000'000,
          .clock_error = 24h};
}

std::vector<CheckSpec> checks_of_sagas(std::initializer_list<std::string_view> names,
                                       const DisksOf& disks_of) {
  std::vector<CheckSpec> specs;
  for (const std::string_view name : names) {
    const auto row =
        std::find_if(kRows.begin(), kRows.end(), [&](const Row& one) { return one.name == name; });
    CHECK(row != kRows.end());
    specs.push_back(
        {.name = std::string(name),
         .promise = std::string(row->promise),
         .evidence = Evidence::kWorld,
         .make = [make = row->make, disks_of](const Setup& setup) { return make(disks_of(setup)); },
         .assumes = {}});
    if (row->make != make_all_end) continue;
    specs.back().make = [disks_of](const Setup& setup) {
      return metered(make_all_end_within(disks_of(setup), settling_time(setup)), *setup.views);
    };
  }
  return specs;
}

std::vector<CheckSpec> checks_of_shop(const DisksOf& disks_of,
                                      const std::function<Terms(const Setup& setup)>& terms_of) {
  return {
      {"EachStepOnce",
       "each step takes effect exactly once or, if the saga was compensated, not at all",
       Evidence::kWorld, [=](const Setup& setup) { return make_each_step_once(disks_of(setup)); }},
      {"AddsUp", "goods and money are conserved at every moment", Evidence::kWorld,
       [=](const Setup& setup) { return make_adds_up(disks_of(setup), terms_of(setup).pieces); }},
      {"MoneyTraced",
       "every charge of the payment provider is in the shop's books, or being reconciled",
       Evidence::kWorld, [=](const Setup& setup) { return make_money_traced(disks_of(setup)); }},
      {"Isolated", "no customer is refused goods that were only reserved, and released later",
       Evidence::kWorld,
       [=](const Setup& setup) {
         const Terms terms = terms_of(setup);
         const auto make = terms.visible_refusals_only ? make_isolated_as_seen : make_isolated;
         return make(disks_of(setup), terms.pieces, terms.locks);
       }},
      {"WithinStock", "no more is shipped than was in stock, nor than customers paid for",
       Evidence::kClients,
       [=](const Setup& setup) { return make_within_stock(terms_of(setup).pieces); }},
      {"MatchesModel", "with check_recovery: sagas and stores agree with a second implementation",
       Evidence::kWorld,
       [=](const Setup& setup) {
         const bool is_wanted = setup.scenario != nullptr && setup.scenario->check_recovery();
         return is_wanted ? make_matches_model(disks_of(setup)) : nullptr;
       }},
  };
}

CheckSpec check_of_orders(const DisksOf& disks_of) {
  return {"AsRequested", "a saga does what its client asked for, and replies say what the log has",
          Evidence::kWorld, [=](const Setup& setup) {
            return std::make_unique<InputsAsRequested>(disks_of(setup), is_order_for);
          }};
}

CheckSpec check_of_outboxes(const DisksOf& disks_of,
                            const std::function<BusView(const Setup& setup)>& bus_of) {
  return {"PublishedDurable",
          "events and requests to the provider are sent only once they are durable",
          Evidence::kWorld, [=](const Setup& setup) {
            return make_published_durable(disks_of(setup), bus_of ? bus_of(setup) : BusView());
          }};
}

ClockBounds clocks_of(const Setup& setup) {
  return ClockBounds(setup.scenario == nullptr ? 0 : setup.scenario->clocks().max_drift_ppm());
}

CheckSpec check_of_progress(const DisksOf& disks_of) {
  return standard_check("Progress", [=](const Setup& setup, const MakeChecker&) {
    return std::make_unique<services::ServedAgain>(
        disks_of(setup)->places().complete, setup.clients, setup.liveness_bound, setup.patience);
  });
}

std::vector<CheckSpec> on_disks_that_keep(std::vector<CheckSpec> specs) {
  add_assumption(specs, Assumption::kDisksKeep);
  return specs;
}

std::vector<OptionSpec> options_of_shop() {
  return {
      {"pieces", "the initial stock of each item", 0, 1'000'000'000, 60},
      {"without_locks", "reserved goods count as sold (SAGA-W1)"},
      {"visible_refusals_only", "a refusal counts as SAGA-W1 only if it has aborted its order"},
      {"declined_percent", "the share of charges that the provider declines", 0, 100, 10},
      {"late_percent", "the share of the provider's answers that are delayed", 0, 100, 10},
      {"silent_percent", "the share of the provider's answers that are lost", 0, 100, 5},
      {"undeliverable_percent", "the share of bookings and parcels that shipping refuses", 0, 100,
       5},
      {"request_timeout_ms", "how long a client waits for one attempt", 0, kLongestTimeMs, 2500},
      {"checkpoint_every", "records between two checkpoints", 1, 1'000'000'000, 48},
  };
}

std::optional<seedbed::Objection> too_few_servers(const Setup& setup, size_t needed,
                                                  std::string_view roles) {
  if (setup.servers.size() >= needed) return std::nullopt;
  return seedbed::Objection{"servers", fmt::format("servers = {} is too few: {} need at least {}",
                                                   setup.servers.size(), roles, needed)};
}

}  // namespace seedbed::saga
