#include "protocols/migration/spec_stores.h"

#include <utility>

#include "protocols/migration/client.h"
#include "protocols/migration/invariants.h"
#include "protocols/migration/migration.pb.h"
#include "protocols/migration/raft_target.h"
#include "protocols/migration/source_host.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/primary_backup/spec.h"
#include "protocols/primary_backup/spec_options.h"
#include "protocols/raft/server/replica.h"
#include "protocols/raft/spec_group.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::migration {
namespace {

// Without the checks of clients' writes, which here span both stores: NoLostWrite and ExecutedOnce
// take the place of Durability and ExactlyOnce. A store that is shut down has no SteadyState.
const ProtocolSpec& primary_backup_spec() {
  static const ProtocolSpec kSpec = [] {
    ProtocolSpec spec = judged_by(Evidence::kWorld, primary_backup::spec());
    std::erase_if(spec.checks, [](const CheckSpec& check) {
      return check.name == "Durability" || check.name == "ExactlyOnce" ||
             check.name == "SteadyState";
    });
    for (CheckSpec& check : spec.checks) {
      if (check.name != "ReplicasAgree") continue;
      check.make = [original = check.make](const Setup& store) {
        return original(store) == nullptr ? nullptr : make_agree_until_stopped();
      };
    }
    return spec;
  }();
  return kSpec;
}

const std::vector<CheckSpec>& raft_checks() {
  static const std::vector<CheckSpec> kChecks = raft::store_checks(
      [](const Setup& store) { return raft::Groups{.members = {store.servers}}; });
  return kChecks;
}

// `run` with other servers, and without its clients, options and views.
Setup setup_within(const Setup& run, std::vector<NodeId> servers) {
  return {.servers = std::move(servers),
          .mutant = run.mutant,
          .workload = run.workload,
          .liveness_bound = run.liveness_bound,
          .scenario = run.scenario,
          .patience = run.patience};
}

struct PrimaryBackupPlace {
  std::string name;
  std::vector<NodeId> authority;  // their numbers are less than those of the replicas
  std::vector<NodeId> replicas;
  movable::Ranges owned;
};

class PrimaryBackupStore final : public Store {
 public:
  PrimaryBackupStore(const Setup& run, PrimaryBackupPlace place)
      : place_(std::move(place)),
        options_(primary_backup::default_options()),
        setup_(setup_within(run, place_.authority)) {
    options_.set_authority(static_cast<int32_t>(number(place_.authority.back())));
    options_.set_checkpoint_every(run.options_as<wire::Options>().snapshot_entries());
    const auto excess_ms = static_cast<int32_t>(excess_delay(run) / 1ms);
    options_.set_lease_ms(options_.lease_ms() + 8 * excess_ms);
    options_.set_request_timeout_ms(options_.request_timeout_ms() + 8 * excess_ms);
    setup_.servers.insert(setup_.servers.end(), place_.replicas.begin(), place_.replicas.end());
    setup_.options = &options_;
  }

  Embedded system() const override { return {place_.name, setup_, &primary_backup_spec().checks}; }
  std::unique_ptr<Process> make_process(Env& env) const override {
    return primary_backup_spec().make_process(env, setup_);
  }
  std::unique_ptr<Client> make_client(Env& env) const override {
    return primary_backup_spec().make_client(env, setup_);
  }
  std::unique_ptr<mover::ManagedStore> make_managed(Env& env) const override {
    return std::make_unique<mover::ManagedTable>(env, place_.replicas);
  }
  std::unique_ptr<mover::StoreView> make_view() const override {
    return make_primary_backup_view(place_.replicas, place_.owned);
  }

 private:
  PrimaryBackupPlace place_;
  primary_backup::wire::Options options_;
  Setup setup_;
};

class RaftStore final : public Store {
 public:
  RaftStore(const Setup& run, std::vector<NodeId> members)
      : setup_(setup_within(run, std::move(members))) {
    options_.config.voters = setup_.servers;
    options_.config.election_timeout = replicated::election_timeout_for(run);
    options_.rules = raft::group_rules(run);
    const auto& options = run.options_as<wire::Options>();
    options_.snapshot_entries = static_cast<uint64_t>(options.snapshot_entries());
    as_target_ = {.page_rows = static_cast<uint32_t>(options.page_rows()),
                  .dual_writes = options.dual_writes(),
                  .rules = rules_of(run),
                  .timeout = mover::kStoreTimeout + 10 * excess_delay(run)};
  }

  Embedded system() const override { return {"target", setup_, &raft_checks()}; }
  std::unique_ptr<Process> make_process(Env& env) const override {
    return std::make_unique<raft::Replica>(env, options_);
  }
  std::unique_ptr<Client> make_client(Env& env) const override {
    return std::make_unique<RaftTargetClient>(env, setup_.servers, as_target_.timeout);
  }
  std::unique_ptr<mover::ManagedStore> make_managed(Env& env) const override {
    return std::make_unique<RaftTarget>(env, setup_.servers, as_target_);
  }
  std::unique_ptr<mover::StoreView> make_view() const override {
    return make_raft_view(setup_.servers);
  }

 private:
  Setup setup_;
  raft::ReplicaOptions options_;
  RaftTargetOptions as_target_;
};

}  // namespace

Rules rules_of(const Setup& setup) {
  return Rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
}

Stores::Stores(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  const auto group = [&](auto first) {
    return std::vector<NodeId>(first, first + options.replicas());
  };
  const std::vector<NodeId> authority = group(setup.servers.begin());
  const std::vector<NodeId> second = group(setup.servers.begin() + options.replicas());
  const std::vector<NodeId> last = group(setup.servers.end() - options.replicas());
  source_ = std::make_unique<PrimaryBackupStore>(
      setup,
      PrimaryBackupPlace{std::string(kSourceComponent), authority, second, movable::everything()});
  if (options.target() == wire::RAFT) {
    target_ = std::make_unique<RaftStore>(setup, last);
  } else {
    target_ = std::make_unique<PrimaryBackupStore>(
        setup, PrimaryBackupPlace{"target", authority, last, {}});
  }
}

std::vector<CheckSpec> checks_of_stores() {
  return join_checks({primary_backup_spec().checks, raft_checks()});
}

}  // namespace seedbed::migration
