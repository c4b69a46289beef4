// A replicated key-value service whose servers keep no state: they use another component as their
// store. gateway.textproto composes it with Raft.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "gateway.pb.h"
#include "protocols/raft/spec.h"
#include "sim/check/linear/linearizability_checker.h"
#include "sim/check/model/model.h"
#include "sim/run/components/component_client.h"
#include "tools/cli/cli.h"

using namespace seedbed;
using gateway::Access;

class Gateway final : public Process {
 public:
  Gateway(Env& env, const Setup& setup)
      : env_(env), store_(env, setup), caches_(setup.mutant == "gateway.stale-cache") {}

  void start() override {
    env_.serve<Access>([this](NodeId, const Access::Request& request) { return serve(request); });
  }

 private:
  Result<Access::Response> serve(const Access::Request& request) {
    const bool is_get = !request.has_value();
    if (is_get && cache_.contains(request.key())) return cache_[request.key()];
    const Response stored = store_.perform(is_get ? Operation::get(request.key())
                                                  : Operation::put(request.key(), request.value()));
    if (!stored.ok()) return Error::kTimeout;
    Access::Response response;
    if (is_get && stored.output) response.set_value(*stored.output);
    if (is_get && caches_) cache_[request.key()] = response;
    return response;
  }

  Env& env_;
  ComponentClient store_;
  bool caches_;
  std::map<std::string, Access::Response> cache_;
};

class GatewayClient final : public Client {
 public:
  GatewayClient(Env& env, const Setup& setup) : env_(env), servers_(setup.servers) {}

  Response attempt(const Operation& what, uint64_t /*operation*/) override {
    Access::Request request;
    request.set_key(what.key);
    if (what.function == kPut) request.set_value(what.argument);
    const auto answer = env_.call<Access>(servers_[++calls_ % servers_.size()], request, 1s);
    if (!answer) return Response::after(answer.error());
    if (what.function == kPut) return Response::done();
    return answer->has_value() ? Response::found(answer->value()) : Response::absent();
  }

  // Another gateway would execute a repeated put again.
  bool retries_are_safe() const override { return false; }

 private:
  Env& env_;
  std::vector<NodeId> servers_;
  size_t calls_ = 0;
};

int main(int argc, char** argv) {
  ProtocolSpec spec{.name = "gateway", .summary = "a stateless front", .workloads = {"lookup"}};
  spec.survives = [](const Setup& setup) {
    return Tolerance{.servers_down = static_cast<uint32_t>(setup.servers.size() - 1)};
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    return std::make_unique<Gateway>(env, setup);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<GatewayClient>(env, setup);
  };
  spec.checks = {
      {"Linearizable", "the gateways behave like one store", Evidence::kClients, [](const Setup&) {
         return std::make_unique<LinearizabilityChecker>("Linearizable", key_value_model());
       }}};
  spec.mutants = {{"gateway.stale-cache", "A gateway never refreshes a value.", "Linearizable"}};
  return run_command_line(argc, argv, std::vector{spec, raft::spec()}, {.name = "gateway"});
}
