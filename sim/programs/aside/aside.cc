#include "sim/programs/aside/aside.h"

#include <fmt/format.h>

#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/programs/records/values.h"

namespace seedbed::programs {
namespace {

constexpr Duration kMaxAsideTime = std::chrono::minutes(10);

class FixedPort final : public guest::Port {
 public:
  Duration monotonic_time() override { return now; }
  Duration wall_time() override { return now - kMaxAsideTime; }
  uint64_t random_bits() override { return scramble(++draws_); }
  size_t choose_thread(size_t /*runnable*/) override { return 0; }
  void report(guest::Limitation limitation, std::string_view detail) override {
    if (limitation == guest::Limitation::kUnsupportedCall) refused.emplace(detail);
  }

  Duration now{};
  std::set<std::string> refused;

 private:
  uint64_t draws_ = 0;
};

}  // namespace

std::string AsideResult::describe_end() const {
  constexpr size_t kMaxBytes = 600;
  return fmt::format("{}{}{}",
                     command->status ? guest::describe_status(*command->status) : "did not end",
                     refused_calls.empty() ? "" : " after Seedbed refused it ",
                     one_line(join_with(refused_calls, ", "), kMaxBytes));
}

AsideResult run_aside(const ChildCommand& command, const guest::GuestOptions& machine,
                      std::string_view input) {
  FixedPort port;
  guest::Guest guest(machine, port, guest::Guest::WithoutProgram{});
  const std::shared_ptr<guest::Command> started = guest.start(command, port);
  started->input->append(input);
  started->close_input();
  for (std::optional<Duration> next; (next = guest.run(port)) && !started->status;) {
    if ((port.now = *next) > kMaxAsideTime) break;
  }
  // A copy, because the end of the machine kills what still runs.
  return {std::make_shared<guest::Command>(*started), std::move(port.refused)};
}

}  // namespace seedbed::programs
