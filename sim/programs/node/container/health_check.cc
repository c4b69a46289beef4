#include "sim/programs/node/container/health_check.h"

#include <algorithm>
#include <csignal>
#include <string>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/os/process/quoted_word.h"
#include "sim/programs/node/node_setup.h"

namespace seedbed::programs {
namespace {

constexpr Duration kTimeoutOfReadyCommand = 5s;
constexpr Duration kHealthTimeoutOfDocker = 30s;

// Empty unless the image's check applies.
std::string health_check_of_image(const Machine& machine) {
  const container::Image* const image = machine.image_of_container();
  if (image == nullptr || !machine.plan().container->takes_image_health_check) return "";
  std::vector<std::string> words = image->health_test;
  if (words.size() < 2) return "";
  if (words.front() == "CMD-SHELL") words = {"CMD", "/bin/sh", "-c", words[1]};
  if (words.front() != "CMD") return "";
  words.erase(words.begin());
  for (std::string& word : words) word = as_one_word(word);
  return join_with(words, " ");
}

}  // namespace

bool has_health_check(const Machine& machine) {
  return !machine.role().ready().empty() || !health_check_of_image(machine).empty();
}

Duration health_timeout(const Machine& machine) {
  const std::optional<ContainerPlan>& plan = machine.plan().container;
  if (!plan) return kTimeoutOfReadyCommand;
  const container::Image* const image = machine.image_of_container();
  const bool image_has_one = image != nullptr && image->health_timeout_ns > 0;
  return plan->health_timeout.value_or(image_has_one ? Duration(image->health_timeout_ns)
                                                     : kHealthTimeoutOfDocker);
}

Duration start_period_of_image(const Machine& machine) {
  const container::Image* const image = machine.image_of_container();
  if (image == nullptr) return {};
  return std::clamp<Duration>(Duration(image->health_start_period_ns), {}, std::chrono::hours(24));
}

std::shared_ptr<Job> run_health_check(Machine& machine, Duration timeout) {
  JobOptions check = job_of_role(machine, machine.role().ready());
  if (check.line.empty()) check.line = health_check_of_image(machine);
  CHECK(!check.line.empty());
  check.is_logged = false;
  std::shared_ptr<Job> job = machine.run(std::move(check), timeout);
  if (!job->status) machine.send_signal(*job, SIGKILL);
  return job;
}

}  // namespace seedbed::programs
