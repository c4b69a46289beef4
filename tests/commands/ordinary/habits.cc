// A correct echo server. Each of its mutants adds one habit of ordinary C++, or one bug that ends a
// program. $HABITS_FIXED takes the bugs out, as a fix would. The code lies outside of Seedbed's
// namespace, whose variables count as Seedbed's own.
#include <google/protobuf/wrappers.pb.h>

#include <cassert>
#include <cstdlib>
#include <ctime>
#include <map>
#include <memory>
#include <mutex>
#include <regex>
#include <set>
#include <sstream>
#include <stdexcept>

#include "sim/core/check.h"
#include "sim/run/spec_parts.h"
#include "tools/cli/cli.h"

// The guard knows a header-only logging library by its namespace.
namespace spdlog {
[[gnu::noinline]] std::time_t time_of_line() { return std::time(nullptr); }
}  // namespace spdlog

namespace habits {

using seedbed::Env;
using Number = google::protobuf::UInt64Value;
using namespace std::chrono_literals;

struct Echo {
  using Request = Number;
  using Response = Number;
};

const bool kIsFixed = std::getenv("HABITS_FIXED") != nullptr;
const std::string kLongName = "a name that is too long to lie in its string";

std::map<std::string, uint64_t> metrics;
std::vector<std::string> recent_names{kLongName};
std::set<const void*> registry;
std::mutex registry_mutex;
uint64_t requests_served = 0;
bool has_recovered = false;
bool has_booted = false;

int constant_table() {
  static const std::map<std::string, int> table{{kLongName, 1}};
  return table.at(kLongName);
}

std::string& singleton() {
  static std::string* instance = nullptr;
  if (instance == nullptr) instance = new std::string(kLongName);
  return *instance;
}

size_t cached_length(uint64_t number) {
  thread_local std::map<uint64_t, std::string> cache;
  if (cache.size() > 2) cache.erase(cache.begin());
  return cache.try_emplace(number, kLongName).first->second.size();
}

bool is_number(uint64_t number) {
  static const std::regex digits("[0-9]+");
  std::ostringstream text;
  text << number;
  return std::regex_match(text.str(), digits);
}

uint64_t read_through(const volatile uint64_t* pointer) { return *pointer; }

uint64_t descend(uint64_t depth) {  // NOLINT(misc-no-recursion)
  return depth == 0 ? 0 : descend(depth + 1) + 1;
}

void spin() {
  for (volatile uint64_t turns = 1; turns != 0;) turns = turns | 1;
}

class Server final : public seedbed::WithEnv<seedbed::Process> {
 public:
  using WithEnv::WithEnv;
  ~Server() override { registry.erase(this); }
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  void start() override {
    if (is("registry")) registry.insert(this);
    if (is("boots-once") && !has_restarted())
      INVARIANT(!std::exchange(has_booted, true), "it has booted before");
    env_.on<Number>([this](seedbed::NodeId, const Number&) { read_through(nothing_); });
    env_.serve<Echo>([this](seedbed::NodeId, const Number& request) {
      on_every_request();
      if (request.value() == 20 && has_restarted()) on_rare_path();
      if (request.value() == 20 && has_restarted() && !kIsFixed) fail();
      return request;
    });
  }

 private:
  bool is(const std::string& name) const { return setup_.mutant == "habits." + name; }
  bool has_restarted() const { return seedbed::number(env_.incarnation()) > 1; }

  void on_every_request() {
    if (is("counter")) env_.sleep(1ms * (++requests_served % 7));
    if (is("sticky-flag")) INVARIANT(!has_recovered || has_restarted(), "it recovered too early");
    if (is("registry")) INVARIANT(registry.size() == 1, "{} servers", registry.size());
  }

  void on_rare_path() {
    if (is("table")) INVARIANT(constant_table() == 1, "the table has changed");
    if (is("singleton")) INVARIANT(singleton() == kLongName, "the singleton has changed");
    if (is("regex")) INVARIANT(is_number(20), "20 is no number");
    if (is("cache")) {
      const uint64_t key = seedbed::nanoseconds(env_.now());
      INVARIANT(cached_length(key) == kLongName.size(), "the cache has changed");
    }
    if (is("metrics")) ++metrics[kLongName];
    if (is("replaces-global")) recent_names = {kLongName + "!", recent_names.front()};
    if (is("sticky-flag")) has_recovered = true;
    if (is("logging")) spdlog::time_of_line();
  }

  void fail() {
    if (is("null")) read_through(nothing_);
    if (is("null-in-handler")) env_.send(env_.self(), Number());
    if (is("null-under-lock")) {
      const std::scoped_lock lock(registry_mutex);
      read_through(nothing_);
    }
    if (is("assert")) assert(!has_restarted());
    if (is("throw")) throw std::out_of_range("no such session");
    if (is("recursion")) descend(1);
    if (is("spin")) spin();
  }

  const uint64_t* nothing_ = nullptr;
};

class Asker final : public seedbed::WithEnv<seedbed::Client> {
 public:
  using WithEnv::WithEnv;

  seedbed::Response attempt(const seedbed::Operation& /*what*/, uint64_t operation) override {
    Number request;
    request.set_value(operation);
    const auto answer = env_.call<Echo>(setup_.servers.front(), request, 2s);
    return answer ? seedbed::Response::done() : seedbed::Response::after(answer.error());
  }
  bool retries_are_safe() const override { return true; }
};

}  // namespace habits

int main(int argc, char** argv) {
  auto spec = seedbed::protocol_of<habits::Server, habits::Asker>("habits", "an echo");
  spec.workloads = {"counter"};
  spec.survives = [](const seedbed::Setup& setup) {
    return seedbed::Tolerance{.servers_down = 1, .vital = setup.servers};
  };
  for (const char* habit :
       {"table", "singleton", "regex", "cache", "metrics", "replaces-global", "registry", "logging",
        "counter", "sticky-flag", "boots-once", "null", "null-in-handler", "null-under-lock",
        "assert", "throw", "recursion", "spin"}) {
    spec.mutants.push_back({std::string("habits.") + habit, "A habit or a bug.", "Progress"});
  }
  return seedbed::run_command_line(argc, argv, std::vector{spec}, {.name = "habits"});
}
