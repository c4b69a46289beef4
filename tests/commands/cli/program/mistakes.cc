// One protocol for each mistake that a beginner may make.
// tests/commands/cli/mistakes_test.cc checks the diagnostics.
#include <google/protobuf/wrappers.pb.h>
#include <unistd.h>

#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <shared_mutex>
#include <thread>

#include "sim/check/replicas/progress.h"
#include "tools/cli/cli.h"

// Variables in Seedbed's namespace count as its own, and are not named.
std::vector<uint64_t> seen;

namespace seedbed {
namespace {

using Text = google::protobuf::StringValue;
using Deed = std::function<void(Env& env)>;

struct Echo {
  using Request = Text;
  using Response = Text;
};

class Does final : public Process {
 public:
  Does(Env& env, Deed deed) : env_(env), deed_(std::move(deed)) {}
  void start() override { deed_(env_); }

 private:
  Env& env_;
  Deed deed_;
};

class Asks final : public Client {
 public:
  Asks(Env& env, Deed deed) : env_(env), deed_(std::move(deed)) {}
  Response attempt(const Operation&, uint64_t) override {
    env_.sleep(1ms);
    deed_(env_);
    return Response::absent();
  }
  bool retries_are_safe() const override { return true; }

 private:
  Env& env_;
  Deed deed_;
};

void does_nothing(Env&) {}

// A correct protocol, from which all the others are derived.
ProtocolSpec good(std::string name) {
  ProtocolSpec spec{.name = std::move(name), .summary = "a mistake", .workloads = {"lookup"}};
  spec.survives = [](const Setup&) { return Tolerance{}; };
  spec.make_process = [](Env& env, const Setup&) {
    return std::make_unique<Does>(env, does_nothing);
  };
  spec.make_client = [](Env& env, const Setup&) {
    return std::make_unique<Asks>(env, does_nothing);
  };
  spec.checks = {{"Progress", "clients are served after the faults", Evidence::kClients,
                  [](const Setup& setup) {
                    return std::make_unique<ProgressChecker>("Progress", setup.clients,
                                                             setup.liveness_bound);
                  }}};
  return spec;
}

ProtocolSpec described(std::string name, const std::function<void(ProtocolSpec& spec)>& change) {
  ProtocolSpec spec = good(std::move(name));
  change(spec);
  return spec;
}

ProtocolSpec server(std::string name, const Deed& deed) {
  ProtocolSpec spec = good(std::move(name));
  spec.make_process = [deed](Env& env, const Setup&) { return std::make_unique<Does>(env, deed); };
  return spec;
}

ProtocolSpec client(std::string name, const Deed& deed) {
  ProtocolSpec spec = good(std::move(name));
  spec.make_client = [deed](Env& env, const Setup&) { return std::make_unique<Asks>(env, deed); };
  return spec;
}

// Protocols with a mistake in their ProtocolSpec.
std::vector<ProtocolSpec> badly_described() {
  return {
      described("no_process", [](ProtocolSpec& spec) { spec.make_process = nullptr; }),
      described("no_client", [](ProtocolSpec& spec) { spec.make_client = nullptr; }),
      described("no_survives", [](ProtocolSpec& spec) { spec.survives = nullptr; }),
      described("no_checks", [](ProtocolSpec& spec) { spec.checks.clear(); }),
      described("no_workloads", [](ProtocolSpec& spec) { spec.workloads.clear(); }),
      described("odd_workload",
                [](ProtocolSpec& spec) {
                  spec.workloads = {"lookup", "regster"};
                }),
      described("no_checker", [](ProtocolSpec& spec) { spec.checks[0].make = nullptr; }),
      described("same_checks", [](ProtocolSpec& spec) { spec.checks.push_back(spec.checks[0]); }),
      described(
          "no_check_asked",
          [](ProtocolSpec& spec) { spec.checks[0].make = [](const Setup&) { return nullptr; }; }),
      described("null_process",
                [](ProtocolSpec& spec) {
                  spec.make_process = [](Env&, const Setup&) { return nullptr; };
                }),
      described("null_client",
                [](ProtocolSpec& spec) {
                  spec.make_client = [](Env&, const Setup&) { return nullptr; };
                }),
      good("twins"),
      good("twins"),
  };
}

void catches_all(Env& env) {
  for (;;) {
    try {
      env.sleep(10ms);
    } catch (...) {  // also swallows the end of the process
    }
  }
}

void keeps_what_a_run_made(Env& env) {
  seen.push_back(env.random(Site("mistakes.seen", ChoiceClass::kAmbient), 9));
  env.sleep(std::chrono::microseconds(seen.size()));
}

// A lock that one task holds while it sleeps, and another wants.
void sleeps_with_a_lock(Env& env) {
  auto lock = std::make_shared<std::mutex>();
  env.spawn("second", [&env, lock] {
    env.sleep(1ms);
    const std::lock_guard<std::mutex> held(*lock);
  });
  const std::lock_guard<std::mutex> held(*lock);
  env.sleep(1s);
}

void waits_for_a_condition(Env&) {
  std::mutex mutex;
  std::condition_variable condition;
  std::unique_lock<std::mutex> lock(mutex);
  condition.wait(lock);
}

void uses_much_stack(Env&) {
  volatile char big[1 << 20];
  for (size_t i = 0; i < sizeof big; i += 512) big[i] = 1;
}

void blocks_in_a_handler(Env& env) {
  env.on<Text>([&env](NodeId, const Text&) { env.sleep(1ms); });
  env.send(env.self(), Text());
}

// Protocols with a mistake in their code.
std::vector<ProtocolSpec> badly_written() {
  return {
      server("blocks_in_on", blocks_in_a_handler),
      server("calls_in_on",
             [](Env& env) {
               env.on<Text>(
                   [&env](NodeId, const Text&) { (void)env.call<Echo>(env.self(), Text(), 1s); });
               env.send(env.self(), Text());
             }),
      server("thread", [](Env&) { std::thread([] {}).join(); }),
      server("throws", [](Env&) { throw std::runtime_error("my own exception"); }),
      server("throws_a_number", [](Env&) { throw 42; }),
      server("catches_all", catches_all),
      server("spins",
             [](Env&) {
               for (volatile int x = 0;;) x = x + 1;
             }),
      server("sends_and_sends",
             [](Env& env) {
               for (;;) env.send(env.self(), Text());
             }),
      server("prints", [](Env&) { std::printf("hello from a server\n"); }),
      server("global", keeps_what_a_run_made),
      server("deep", uses_much_stack),
      server("listens_twice",
             [](Env& env) {
               env.on<Text>([](NodeId, const Text&) {});
               env.on<Text>([](NodeId, const Text&) {});
             }),
      server("nobody_there", [](Env& env) { env.send(NodeId{99}, Text()); }),
      server("lock", sleeps_with_a_lock),
      server("condition", waits_for_a_condition),
      server("exits", [](Env&) { std::exit(0); }),
      server("executes", [](Env&) { execl("/bin/true", "true", nullptr); }),
      client("client_throws", [](Env&) { throw std::runtime_error("no answer"); }),
      client("client_null", [](Env&) { *static_cast<volatile int*>(nullptr) = 1; }),
  };
}

}  // namespace
}  // namespace seedbed

int main(int argc, char** argv) {
  std::vector<seedbed::ProtocolSpec> protocols{seedbed::good("good")};
  for (const auto& some : {seedbed::badly_described(), seedbed::badly_written()}) {
    protocols.insert(protocols.end(), some.begin(), some.end());
  }
  return seedbed::run_command_line(argc, argv, protocols, {.name = "mistakes"});
}
