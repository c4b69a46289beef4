// A replicated register, built outside the tree: docs/guide/your_own_protocol.md.
#include <map>
#include <memory>
#include <optional>
#include <tuple>

#include "protocols/parts/storage/wal.h"
#include "register.pb.h"
#include "sim/check/linear/linearizability_checker.h"
#include "sim/check/replicas/progress.h"
#include "tools/cli/cli.h"

using namespace seedbed;
using quorum::Offer;
using quorum::Version;

// ---
bool is_newer(const Version& a, const Version& b) {
  return std::tuple(a.counter(), a.writer(), a.operation()) >
         std::tuple(b.counter(), b.writer(), b.operation());
}

class Replica final : public Process {
 public:
  explicit Replica(Env& env) : env_(env), wal_(env.disk(), {.directory = "log"}) {}

  void start() override {
    const auto found = wal_.recover(number(env_.incarnation()));  // Blocks.
    if (!found) env_.fail_stop("the disk failed");
    for (const storage::Record& record : found->records) {
      if (Version version; version.ParseFromString(record.payload)) keep(version);
    }
    env_.serve<Offer>(
        [this](NodeId, const Offer::Request& request) { return take(request.offered()); });
  }

 private:
  Result<Offer::Response> take(const Version& offered) {
    if (is_newer(offered, held_[offered.key()])) {
      storage::Batch batch;
      batch.add(1, offered.SerializeAsString());
      if (!wal_.append(batch, env_.scheduler()).await()) env_.fail_stop("the disk failed");
      keep(offered);  // compares again: other requests ran while this one waited
    }
    Offer::Response response;
    *response.mutable_held() = held_[offered.key()];
    return response;
  }

  void keep(const Version& version) {
    if (is_newer(version, held_[version.key()])) held_[version.key()] = version;
  }

  Env& env_;
  storage::Wal wal_;
  std::map<std::string, Version> held_;
};
// ---

// ---
class QuorumClient final : public Client {
 public:
  QuorumClient(Env& env, const Setup& setup) : env_(env), setup_(setup) {}

  Response attempt(const Operation& what, uint64_t operation) override {
    Version version;
    version.set_key(what.key);
    if (!ask_majority(&version)) return Response::fail("no majority");  // nothing was written
    if (what.function == kPut) {
      version.set_value(what.argument);
      version.set_counter(version.counter() + 1);
      version.set_writer(number(env_.self()));
      version.set_operation(operation);
      return ask_majority(&version) ? Response::done() : Response::info("no majority");
    }
    const Response found =
        version.counter() == 0 ? Response::absent() : Response::found(version.value());
    if (setup_.mutant == "quorum.no-write-back") return found;
    return ask_majority(&version) ? found : Response::fail("no majority");
  }

  // A put that is attempted again takes a new counter, and could take effect twice.
  bool retries_are_safe() const override { return false; }

 private:
  // Blocks. Offers `version` to all, and replaces it by the newest that a majority holds.
  bool ask_majority(Version* version) {
    Offer::Request request;
    *request.mutable_offered() = *version;
    // Shared, because the slowest call outlives this function.
    const auto answers =
        std::make_shared<Mailbox<Version>>(env_.scheduler(), setup_.servers.size());
    for (const NodeId server : setup_.servers) {
      env_.spawn("call", [this, server, request, answers] {
        const auto response = env_.call<Offer>(server, request, 300ms);
        if (response) (void)answers->push(response->held());
      });
    }
    for (size_t count = 0; 2 * count <= setup_.servers.size(); ++count) {
      const std::optional<Version> held = answers->receive(300ms);
      if (!held) return false;
      if (is_newer(*held, *version)) *version = *held;
    }
    return true;
  }

  Env& env_;
  const Setup& setup_;
};
// ---

// ---
int main(int argc, char** argv) {
  ProtocolSpec spec{.name = "quorum", .summary = "a replicated register", .workloads = {"lookup"}};
  spec.survives = [](const Setup& setup) {
    return Tolerance{.servers_down = static_cast<uint32_t>((setup.servers.size() - 1) / 2)};
  };
  spec.make_process = [](Env& env, const Setup&) { return std::make_unique<Replica>(env); };
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<QuorumClient>(env, setup);
  };
  spec.checks = {
      {"Linearizable", "the replicas behave like one register", Evidence::kClients,
       [](const Setup&) {
         return std::make_unique<LinearizabilityChecker>("Linearizable", key_value_model());
       }},
      {"Progress", "clients are served once the faults are over", Evidence::kClients,
       [](const Setup& setup) {
         return std::make_unique<ProgressChecker>("Progress", setup.clients, setup.liveness_bound);
       }}};
  spec.mutants = {
      {"quorum.no-write-back", "A read returns what only a minority may hold.", "Linearizable"}};
  return run_command_line(argc, argv, std::vector{spec}, {.name = "register"});
}
// ---
