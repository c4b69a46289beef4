// The protocol `saga` has two applications, the shop and the bank (spec_bank.h). The workload
// selects one.
#include "protocols/saga/spec.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "protocols/parts/shop/business.h"
#include "protocols/parts/shop/checks/reasons.h"
#include "protocols/parts/shop/provider.h"
#include "protocols/parts/shop/shop_places.h"
#include "protocols/saga/client.h"
#include "protocols/saga/spans.h"
#include "protocols/saga/spec_bank.h"
#include "protocols/saga/spec_parts.h"
#include "protocols/saga/spec_servers.h"

namespace seedbed::saga {
namespace {

constexpr Site kUndeliverable("saga.shipping.undeliverable", ChoiceClass::kAmbient);

bool is_bank(const Setup& setup) { return setup.workload == "bank"; }

Places places_for(const Setup& setup) {
  if (is_bank(setup)) return places_of_bank(setup);
  return places_of(setup.servers, options_of(setup).orchestrators());
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup, const Definition& definition) {
  if (is_bank(setup)) return make_bank_process(env, setup);
  const wire::Options& options = options_of(setup);
  const Places places = places_for(setup);
  if (places.is_orchestrator(env.self())) return make_orchestrator(env, setup, places, definition);
  if (env.self() == places.services.at(std::string(kInventory))) {
    const bool locks = !options.without_locks() && mutant_of(setup) != Mutant::kDirtyRefusal;
    return make_service(env, setup, inventory(options.pieces(), locks));
  }
  if (env.self() == places.services.at(std::string(kPayment))) {
    return make_service(env, setup, payment(), places.provider);
  }
  if (env.self() == places.services.at(std::string(kShipping))) {
    return make_service(env, setup,
                        shipping(chance(env, kUndeliverable, options.undeliverable_percent())));
  }
  if (env.self() == places.services.at(std::string(kNotification))) {
    return make_service(env, setup, notification());
  }
  return make_provider(env, provider(env, options.declined_percent()),
                       {.late_percent = options.late_percent(),
                        .silent_percent = options.silent_percent(),
                        .checkpoint_every = static_cast<uint64_t>(options.checkpoint_every())});
}

DisksPtr disks_of(const Setup& setup) { return setup.views->get<Disks>(places_for(setup)); }
Terms terms_of(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  return {.pieces = options.pieces(),
          .locks = !options.without_locks(),
          .visible_refusals_only = options.visible_refusals_only()};
}

// Adds the checks `more` to `specs`, for runs of the bank if `bank` is true, else for runs of the
// shop. If both have a check of the same name, each run uses its own application's version.
void add_checks_of(bool bank, std::vector<CheckSpec> more, std::vector<CheckSpec>& specs) {
  for (CheckSpec& spec : more) {
    const auto same = std::find_if(specs.begin(), specs.end(),
                                   [&](const CheckSpec& one) { return one.name == spec.name; });
    const auto otherwise = same == specs.end() ? nullptr : same->make;
    auto make = [bank, make = std::move(spec.make),
                 otherwise](const Setup& setup) -> std::unique_ptr<Checker> {
      if (is_bank(setup) == bank) return make(setup);
      return otherwise ? otherwise(setup) : nullptr;
    };
    if (same != specs.end()) {
      same->make = std::move(make);
    } else {
      spec.make = std::move(make);
      specs.push_back(std::move(spec));
    }
  }
}

CheckSpec check_of_reasons() {
  return {"TrueReason", kTrueReasonPromise, Evidence::kWorld, [](const Setup& setup) {
            const wire::Options& options = options_of(setup);
            return make_true_reason(disks_of(setup), clocks_of(setup),
                                    {.timeout = std::chrono::milliseconds(options.deadline_ms()),
                                     .declined_percent = options.declined_percent(),
                                     .undeliverable_percent = options.undeliverable_percent()});
          }};
}

// Checks that find a cause are listed before checks that find its consequences.
std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs =
      checks_by_disks({"LogBeforeAct", "AnswerDurable", "OneToken", "NoWayBack", "NoWayForward",
                       "ReverseOrder", "EndStays", "SameNextStep", "CheckpointOK"},
                      disks_of);
  add_checks_of(false, checks_of_shop(disks_of, terms_of), specs);
  add_checks_of(true, checks_of_bank(), specs);
  for (CheckSpec& spec : checks_by_disks({"ToldTrue", "AllEnd"}, disks_of)) {
    specs.push_back(std::move(spec));
  }
  for (CheckSpec& spec : checks_of_servers(disks_of)) specs.push_back(std::move(spec));
  add_checks_of(false,
                {check_of_requests(disks_of, is_order_for), check_of_outboxes(disks_of, nullptr),
                 check_of_reasons()},
                specs);
  add_checks_of(true, {check_of_requests(disks_of, is_transfer_for)}, specs);
  specs.push_back(check_of_progress(disks_of));
  return on_disks_that_keep(std::move(specs));
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec = orchestrated("saga", "orders across four services, with compensation");
  spec.workloads = {"purchases", "bank"};
  // A bank needs one branch; the shop has four services and the provider.
  assign_roles(spec, places_for,
               [](const Setup& setup) -> size_t { return is_bank(setup) ? 1 : 5; });
  spec.make_process = [](Env& env, const Setup& setup) {
    return make_process(env, setup, order_saga());
  };
  spec.earlier = {{"1", "it ships parcels without a step that books a courier",
                   [](Env& env, const Setup& setup) {
                     return make_process(env, setup, earlier_order_saga());
                   }}};
  spec.make_client = [](Env& env, const Setup& setup) -> std::unique_ptr<Client> {
    if (is_bank(setup)) return make_bank_client(env, setup);
    const auto timeout = std::chrono::milliseconds(options_of(setup).request_timeout_ms());
    return std::make_unique<SagaClient>(env, places_for(setup).orchestrators, timeout);
  };
  spec.entry_servers = [](const Setup& setup, const Operation&) {
    return is_bank(setup) ? std::vector<NodeId>() : places_for(setup).orchestrators;
  };
  spec.checks = checks();
  spec.guarantees = {{Guarantee::kCoherence, {"AddsUp", "MoneyTraced", "EachStepOnce"}, ""},
                     {Guarantee::kIsolation, {"Isolated", "Conservation"}, ""},
                     {Guarantee::kDurability, {"LogBeforeAct", "AnswerDurable", "ToldTrue"}, ""}};
  spec.make_spans = [](const Setup& setup, std::function<void(const Span&)> went_on) {
    return is_bank(setup) ? make_spans_of_bank(places_for(setup), std::move(went_on)) : nullptr;
  };
  spec.part = [](const Setup& setup, NodeId server) -> std::string {
    const Places places = places_for(setup);
    if (places.is_orchestrator(server)) return "orchestrator";
    const std::string service = places.service_at(server);
    return service.empty() ? "provider" : service;
  };
  return spec;
}

}  // namespace seedbed::saga
