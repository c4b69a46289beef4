#include "tools/cli/common/crash.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/fcntl.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <iostream>
#include <string_view>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/crash/last_words.h"
#include "sim/core/guard.h"
#include "sim/core/host/out_of_memory.h"
#include "sim/core/sanitizers.h"
#include "sim/driver/files/output_file.h"
#include "sim/os/process/temporary_root.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/safe_output.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"

namespace seedbed {
namespace {

// A signal handler can reach only static data.
constinit const DeathNotice* current_crash = nullptr;
constinit const DeathNotice* current_hang = nullptr;
constinit const std::string* current_interrupt = nullptr;
// The descriptors for results and errors, valid even while stdout and stderr are redirected.
constinit int results = STDOUT_FILENO;
constinit int errors = STDERR_FILENO;
// A fiber that ran out of stack has none left for the handler.
constinit std::array<char, 64 << 10> handler_stack{};

void flush_both() {
  std::cout.flush();
  std::fflush(stdout);
  std::fflush(stderr);
}

// Redirects descriptor `file` to `other`, and saves a duplicate of the original in `place`.
void divert(int file, int other, int* place) {
  flush_both();
  const int copy = fcntl(file, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  if (copy < 0) return;  // `file` is closed
  *place = copy;
  dup2(other, file);
}

void restore(int file, int* place) {
  flush_both();
  if (*place == file) return;
  dup2(*place, file);
  close(std::exchange(*place, file));
}

void say(int file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(file, text.data(), text.size());
    if (written <= 0) return;
    text.remove_prefix(static_cast<size_t>(written));
  }
}

void say(int file, std::string_view text, std::string_view why) {
  const size_t place = text.find(kWhy);
  if (place == std::string_view::npos) return say(file, text);
  say(file, text.substr(0, place));
  for (const char c : why) {  // keep the text valid inside a JSON string
    const bool good = c >= ' ' && c <= '~' && c != '"' && c != '\\';
    say(file, good ? std::string_view(&c, 1) : "'");
  }
  say(file, text.substr(place + kWhy.size()));
}

void on_interrupt(int) {
  const RunArena::Outside outside;  // disables the guard
  if (current_interrupt != nullptr) say(errors, *current_interrupt);
  remove_unfinished_output();
  TemporaryRoot::remove();
  _exit(kExitInterrupted);
}

void on_fatal_signal(int signal, siginfo_t* info, void*) {
  const std::string_view words = last_words(signal, *info);
  const bool in_run = Guard::up() || signal == SIGXCPU;  // TurnWatch sends SIGXCPU
  const RunArena::Outside outside;                       // disables the guard
  const DeathNotice* notice = signal == SIGXCPU ? current_hang : current_crash;
  remove_unfinished_output();
  TemporaryRoot::remove();
  if (is_limit_of_processor_time(signal, *info)) {
    say(errors, "seedbed: error: @why@; nothing was decided\n",
        describe_shortage(Shortage::kProcessorTime));
    _exit(kExitInconclusive);
  }
  if (signal != SIGXCPU && has_run_out_of_memory()) {
    say(errors, "seedbed: error: @why@\n", kOutOfMemoryMessage);
    _exit(kExitInconclusive);
  }
  if (notice != nullptr) {
    const std::string_view why = words.empty() ? "it does not say why" : words;
    say(results, notice->out, why);
    say(errors, notice->error, why);
  } else if (in_run) {
    say(errors, "seedbed: error: the code under test crashed: @why@\n", words);
  } else if (signal != SIGABRT) {  // a failed CHECK has already printed its message
    say(errors, "seedbed: internal error: a fatal signal outside of any run\n");
  }
  _exit(notice != nullptr || in_run ? kExitFinding : kExitInternal);
}

}  // namespace

void install_crash_handler() {
  if (sanitizers::kAddress) return;
  stack_t stack{};
  stack.ss_sp = handler_stack.data();
  stack.ss_size = handler_stack.size();
  sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_sigaction = on_fatal_signal;
  action.sa_flags = SA_ONSTACK | SA_SIGINFO | SA_RESETHAND;
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGXCPU}) {
    sigaction(signal, &action, nullptr);
  }
}

CrashReport::CrashReport(std::string out, std::string error)
    : CrashReport(DeathNotice{out, error}, DeathNotice{out, error}) {}

CrashReport::CrashReport(DeathNotice crash, DeathNotice hang)
    : crash_(std::move(crash)), hang_(std::move(hang)) {
  // The signal handler writes to the descriptors, past SafeOutput.
  ControlFilter filter(Terminal{.colour = Terminal::detect().colour});
  for (std::string* text : {&crash_.out, &crash_.error, &hang_.out, &hang_.error}) {
    *text = filter.filter(*text, true);
  }
  current_crash = &crash_;
  current_hang = &hang_;
  divert(STDOUT_FILENO, STDERR_FILENO, &results);
}

void CrashReport::mute() {
  const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (nowhere < 0) return;
  divert(STDERR_FILENO, nowhere, &errors);
  dup2(nowhere, STDOUT_FILENO);
  close(nowhere);
}

CrashReport::~CrashReport() {
  current_crash = current_hang = nullptr;
  restore(STDOUT_FILENO, &results);
  restore(STDERR_FILENO, &errors);
}

InterruptReport::InterruptReport(std::string text) : text_(std::move(text)) {
  text_ = ControlFilter(Terminal{}).filter(text_, true);
  current_interrupt = &text_;
  struct sigaction action {};
  action.sa_handler = on_interrupt;
  action.sa_flags = SA_ONSTACK;  // the stack of a fiber may have no room left
  sigaction(SIGINT, &action, &before_int_);
  sigaction(SIGTERM, &action, &before_term_);
}

InterruptReport::~InterruptReport() {
  sigaction(SIGINT, &before_int_, nullptr);
  sigaction(SIGTERM, &before_term_, nullptr);
  current_interrupt = nullptr;
}

CrashReport report_crash(const Scenario& scenario, uint64_t seed, const std::string& reproduce,
                         const Context& context, bool json) {
  const auto notice = [&](std::string_view verdict, std::string_view what) {
    const Json object{{"scenario", scenario.name}, {"seed", seed},
                      {"mutant", scenario.mutant}, {"revision", context.program.revision},
                      {"verdict", verdict},        {"reason", kWhy},
                      {"reproduce", reproduce}};
    const std::string text =
        fmt::format("{}  {}  seed {}\n\n  The code under test {}: {}.\n\n  reproduce   {}\n",
                    verdict_text(verdict, context.terminal), scenario.name, seed_text(seed), what,
                    kWhy, reproduce);
    return DeathNotice{
        json ? dump(object) : text,
        fmt::format("{}: error: the code under test {} in {}, seed {}: {}\n", context.program.name,
                    what, scenario.name, seed_text(seed), kWhy)};
  };
  return {notice("crash", "crashed"), notice("hang", "hangs")};
}

}  // namespace seedbed
