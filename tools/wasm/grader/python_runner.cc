// The ProgramRunner of a browser, in the place of sim/programs/runner/runner.cc. Each program is a
// cooperative node in Python, and a step is one call of JavaScript.
#include <cstdlib>
#include <memory>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/programs/runner/runner.h"
#include "tools/wasm/grader/imports.h"

namespace seedbed::programs {
namespace {

std::string take_text(char* text) {
  const std::unique_ptr<char, decltype(&std::free)> owner(text, std::free);
  return text;
}

struct Step {
  std::string cause;        // the name of a Cause; empty if the program waits for its next line
  std::string failure;      // a verb phrase: "exited with status 1"
  std::string process_end;  // "status 1"
  std::string output;
  std::string errors;
};

Step parse_step(std::string_view text) {
  Step step;
  for (std::string* const field : {&step.cause, &step.failure, &step.process_end, &step.output}) {
    const size_t end = text.find('\x1e');
    CHECK(end != std::string_view::npos);
    *field = text.substr(0, end);
    text.remove_prefix(end + 1);
  }
  step.errors = text;
  return step;
}

class PythonRunner final : public ProgramRunner {
 public:
  explicit PythonRunner(const RunnerOptions& options)
      : options_(options), incarnation_(seedbed_start_node(options.name.c_str())) {}
  PythonRunner(const PythonRunner&) = delete;
  PythonRunner& operator=(const PythonRunner&) = delete;

  ~PythonRunner() override {
    std::string file = take_text(seedbed_end_node(incarnation_));
    if (!file.empty()) options_.run_state->results()->written_file = std::move(file);
  }

  std::optional<std::vector<Output>> try_to_greet(const Json& init) override {
    return run_step(init, ChildLimits::kStartFactor * options_.limits.step);
  }
  std::vector<Output> step(const Json& message, NodeId /*sender*/) override {
    return run_step(message, options_.limits.step);
  }
  std::vector<Output> advance() override { return {}; }
  std::optional<Level> level() const override { return Level::kCooperative; }
  // As under the supervisor, the program's clocks and files are simulated.
  bool is_under_supervisor() const override { return true; }
  bool may_have_timer() const override { return false; }
  std::string take_stderr() override { return std::exchange(errors_, {}); }
  std::string take_records() override { return ""; }
  void forbid_reuse() override {}
  std::vector<pid_t> freeze() override { return {}; }

 private:
  std::vector<Output> run_step(const Json& message, std::chrono::milliseconds limit) {
    const Step step = parse_step(take_text(seedbed_step_node(incarnation_, to_line(message).c_str(),
                                                             static_cast<int>(limit.count()))));
    errors_ += step.errors;
    if (!step.cause.empty())
      throw ChildFailure(step.failure, cause_named(step.cause), "", step.process_end);
    std::vector<Output> outputs;
    for (const std::string& line : split_words(step.output, "\n")) {
      Output output = parse_output(line);
      if (!is_hello(output) && !is_done(output)) outputs.push_back(std::move(output));
    }
    return outputs;
  }

  const RunnerOptions& options_;
  int incarnation_;
  std::string errors_;
};

}  // namespace

bool wants_supervisor(const RunnerOptions& /*options*/) { return true; }

const std::string& obstacle_to_supervisor(const RunnerOptions& options) {
  return options.supervision.obstacle();
}

std::unique_ptr<ProgramRunner> start_runner(Env& /*env*/, const RunnerOptions& options) {
  return std::make_unique<PythonRunner>(options);
}

std::vector<Output> greet(std::unique_ptr<ProgramRunner>& runner, const Json& init,
                          const RunnerOptions& /*options*/) {
  return runner->try_to_greet(init).value();
}

}  // namespace seedbed::programs
