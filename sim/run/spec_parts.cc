#include "sim/run/spec_parts.h"

namespace seedbed {
namespace {

using NextOperation = std::function<Operation(Env& env, uint64_t number)>;

class WorkloadOfFunction final : public Workload {
 public:
  WorkloadOfFunction(Env& env, NextOperation next) : env_(env), next_(std::move(next)) {}
  Operation next(uint64_t number) override { return next_(env_, number); }

 private:
  Env& env_;
  NextOperation next_;
};

}  // namespace

Tolerance minority_down(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>((setup.servers.size() - 1) / 2)};
}

void add_workload(ProtocolSpec& spec, std::string name, std::string meaning, NextOperation next) {
  const auto make = [next = std::move(next)](Env& env, const Setup&, uint64_t) {
    return std::make_unique<WorkloadOfFunction>(env, next);
  };
  spec.workloads.push_back(name);
  spec.own_workloads.push_back({std::move(name), std::move(meaning), make});
}

}  // namespace seedbed
