// A replicated register, built outside the tree: docs/reference/libraries/protocols_in_cpp.md.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

// ---
#include "protocols/parts/calls/quorum.h"
#include "protocols/parts/machine/durable_machine.h"
#include "register.pb.h"
#include "sim/core/codec.h"
#include "sim/run/standard_checks.h"
#include "tools/cli/cli.h"

using namespace seedbed;
using quorum::Offer;
using quorum::Version;
// ---

// ---
bool is_newer(const Version& a, const Version& b) {
  return std::tuple(a.counter(), a.writer(), a.operation()) >
         std::tuple(b.counter(), b.writer(), b.operation());
}

// The state of a replica. Each record of its log is one version.
struct Versions {
  std::map<std::string, Version> newest;

  Version of(const std::string& key) const {
    return newest.contains(key) ? newest.at(key) : Version();
  }
  bool take(uint8_t /*type*/, std::string_view record) {
    Version version;
    if (!version.ParseFromString(std::string(record))) return false;
    newest[version.key()] = version;
    return true;
  }
  std::string bytes() const {
    std::vector<std::string> records;
    for (const auto& [key, version] : newest) records.push_back(version.SerializeAsString());
    return Codec::encode(records);
  }
  bool restore(std::string_view checkpoint) {
    const auto records = Codec::decode<std::vector<std::string>>(checkpoint);
    return records && std::ranges::all_of(*records, [&](auto& one) { return take(1, one); });
  }
};

class Replica final : public Process {
 public:
  explicit Replica(Env& env) : env_(env), versions_(env, "log") {}

  void start() override {
    if (!versions_.recover()) return;  // Blocks.
    env_.serve<Offer>([this](NodeId, const Offer::Request& request) {
      const Version& offered = request.offered();
      if (is_newer(offered, versions_.state().of(offered.key()))) {
        versions_.change(1, offered.SerializeAsString());
      }
      Offer::Response response;
      *response.mutable_held() = versions_.state().of(offered.key());
      versions_.await();  // Blocks until everything in the response is durable.
      return response;
    });
  }

 private:
  Env& env_;
  machine::DurableMachine<Versions> versions_;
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
    const size_t majority = calls::majority_of(setup_.servers);
    const auto answers = calls::call_quorum<Offer>(env_, setup_.servers, majority, request, 300ms);
    if (!answers) return false;
    for (const Offer::Response& answer : *answers) {
      if (is_newer(answer.held(), *version)) *version = answer.held();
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
  spec.checks = checks_of_workloads(spec.workloads);  // Linearizable and Progress
  spec.mutants = {
      {"quorum.no-write-back", "A read returns what only a minority may hold.", "Linearizable"}};
  return run_command_line(argc, argv, std::vector{spec}, {.name = "register"});
}
// ---
