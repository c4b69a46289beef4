#include "protocols/dynamo/spec_workloads.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <utility>

#include "protocols/dynamo/client.h"
#include "sim/run/defaults.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::dynamo {
namespace {

// The workload "register" without cas, which a quorum cannot decide: each becomes a delete or a
// blind put.
class KeyValueWorkload final : public Workload {
 public:
  KeyValueWorkload(Env& env, const run::Workload& workload)
      : register_(make_workload("register", env.scheduler().choices(),
                                fmt::format("c{}", number(env.self())),
                                static_cast<uint64_t>(VALUE_OR_DEFAULT(workload, keys)),
                                {.odd_values = static_cast<uint64_t>(workload.odd_values_percent()),
                                 .at_once = static_cast<uint64_t>(workload.at_once_percent()),
                                 .odd_data = static_cast<uint64_t>(workload.odd_data_percent())})) {
  }

  Operation next(uint64_t number) override {
    Operation operation = register_->next(number);
    if (operation.function != kCas) return operation;
    if (operation.expected) return Operation::erase(operation.key);
    operation.function = kBlindPut;
    return operation;
  }
  bool follows_at_once(uint64_t number) const override {
    return register_->follows_at_once(number);
  }

 private:
  std::unique_ptr<Workload> register_;
};

class SharedCartWorkload final : public Workload {
 public:
  SharedCartWorkload(NodeId client, uint64_t updates)
      : article_(number(client) % 2 == 0 ? "apple" : "pear"), updates_(updates) {}

  Operation next(uint64_t number) override {
    return number <= updates_ ? Operation::increment("cart:ann/" + article_)
                              : Operation::read("cart:ann");
  }

 private:
  std::string article_;
  uint64_t updates_;
};

}  // namespace

std::vector<WorkloadSpec> own_workloads() {
  return {{.name = "key_value",
           .meaning = "get, put, delete, and put without a context, on a few keys",
           .make =
               [](Env& env, const Setup& setup, uint64_t) {
                 return std::make_unique<KeyValueWorkload>(env, setup.scenario->workload());
               }},
          {.name = "shared_cart",
           .meaning = "clients add articles to one cart, and read it after the faults",
           .make =
               [](Env& env, const Setup&, uint64_t operations) {
                 return std::make_unique<SharedCartWorkload>(env.self(), operations);
               },
           .ends_with_reads = true}};
}

}  // namespace seedbed::dynamo
