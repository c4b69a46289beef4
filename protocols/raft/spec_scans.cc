#include "protocols/raft/spec_scans.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "protocols/raft/checks/log_order.h"
#include "protocols/raft/client/scanning.h"
#include "sim/run/defaults.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::raft {
namespace {

class ScansWorkload final : public Workload {
 public:
  ScansWorkload(Env& env, const run::Workload& workload)
      : register_(make_workload("register", env.scheduler().choices(),
                                fmt::format("c{}", number(env.self())),
                                static_cast<uint64_t>(VALUE_OR_DEFAULT(workload, keys)),
                                {.odd_values = static_cast<uint64_t>(workload.odd_values_percent()),
                                 .at_once = static_cast<uint64_t>(workload.at_once_percent()),
                                 .odd_data = static_cast<uint64_t>(workload.odd_data_percent())})) {
  }

  // A cas of "register" writes one byte, which never exceeds max_value_bytes.
  Operation next(uint64_t number) override {
    constexpr uint64_t kLengths = 8;
    Operation operation = register_->next(number);
    if (operation.function == kCas && !operation.expected) {
      operation.argument.append(number % kLengths, '+');
    }
    return operation;
  }
  bool follows_at_once(uint64_t number) const override {
    return register_->follows_at_once(number);
  }

 private:
  std::unique_ptr<Workload> register_;
};

}  // namespace

WorkloadSpec scans_workload() {
  return {.name = std::string(kScans),
          .meaning = "get, put, cas and delete on a few keys; each get pages through a scan",
          .make = [](Env& env, const Setup& setup, uint64_t /*operations*/) {
            return std::make_unique<ScansWorkload>(env, setup.scenario->workload());
          }};
}

std::unique_ptr<Client> make_scanning_client(Env& env, const Setup& setup,
                                             const RaftClientOptions& options) {
  return std::make_unique<ScanningClient>(env, setup.servers, options);
}

CheckSpec linearizable_with_scans() {
  // The operations of a few clients are judged as they happen, and need not be kept.
  constexpr size_t kFewClients = 8;
  CheckSpec check = standard_check("Linearizable", [](const Setup& setup, const MakeChecker& make) {
    return setup.clients.size() <= kFewClients ? make() : make_linearizable_by_log("Linearizable");
  });
  check.make = [make = std::move(check.make)](Setup setup) {
    if (setup.workload == kScans) setup.workload = "register";
    return make(setup);
  };
  return check;
}

}  // namespace seedbed::raft
