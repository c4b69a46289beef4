#include "sim/run/native/globals.h"

#include <fcntl.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string_view>

#include "sim/run/native/own_code.h"

namespace seedbed {
namespace {

// The state of Seedbed, of the libraries that it uses, and of the code that protoc generates.
bool is_foreign_name(std::string_view name) {
  constexpr std::array<std::string_view, 12> kPrefixes{
      "seedbed::", "std::",    "google::",          "absl::",      "fmt::",     "boost::",
      "testing::", "nlohmann", "descriptor_table_", "file_level_", "scc_info_", "guarded_"};
  // The counters of sanitizers and of gcov have reserved names.
  if (name.starts_with("__")) return name != "__tls_guard";
  const auto starts = [name](std::string_view prefix) { return name.starts_with(prefix); };
  return std::ranges::any_of(kPrefixes, starts) || name.ends_with("_default_instance_") ||
         name.ends_with("::lambda::known");  // the guard's pointers to the C library
}

std::string read_to_end(int file) {
  std::string text;
  std::array<char, 256> buffer{};
  for (;;) {
    const ssize_t count = read(file, buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return text;
    text.append(buffer.data(), static_cast<size_t>(count));
  }
}

}  // namespace

bool Globals::Variable::differs() const {
  return !is_foreign && std::memcmp(begin, seen.data(), seen.size()) != 0;
}

bool Globals::Variable::is_users() {
  if (name.empty()) {
    name = source_name_of_symbol(symbol);
    // A symbol with a version is a shared library's variable that the linker has moved here.
    is_foreign = is_foreign_name(name) || std::strchr(symbol, '@') != nullptr;
  }
  return !is_foreign;
}

Globals& Globals::of_process() {
  static auto* const globals = new Globals();
  return *globals;
}

Globals::Globals() {
  for (const OwnVariable& variable : own_variables()) {
    // Most variables are Seedbed's own, and that shows without demangling.
    if (std::string_view(variable.symbol).starts_with("_ZN7seedbed")) continue;
    variables_.push_back({.begin = variable.begin,
                          .symbol = variable.symbol,
                          .seen = {variable.begin, variable.begin + variable.size}});
  }
}

// A variable that changed between two runs was set by the caller, and begins anew.
void Globals::begin_run() {
  for (Variable& variable : variables_) {
    if (!variable.differs()) continue;
    std::memcpy(variable.seen.data(), variable.begin, variable.seen.size());
    variable.first.clear();
    variable.changing_runs = 0;
  }
}

void Globals::end_run() {
  for (Variable& variable : variables_) {
    if (!variable.differs() || !variable.is_users()) continue;
    if (variable.changing_runs++ == 0) variable.first = variable.seen;
    std::memcpy(variable.seen.data(), variable.begin, variable.seen.size());
  }
}

bool Globals::has_run_changed_any() {
  return std::ranges::any_of(variables_,
                             [](Variable& one) { return one.differs() && one.is_users(); });
}

std::set<std::string> Globals::changed() const {
  std::set<std::string> names;
  for (const Variable& variable : variables_) {
    // The compiler's flag for the thread-local variables of a file is no name of the source.
    if (variable.changing_runs > 0 && variable.name != "__tls_guard") names.insert(variable.name);
  }
  return names;
}

std::set<std::string> Globals::suspects() const {
  std::set<std::string> names = convicted_;
  for (const Variable& variable : variables_) {
    if (variable.changing_runs > 1) names.insert(variable.name);
  }
  return names;
}

std::string Globals::with_first_values(const std::function<std::string()>& work,
                                       const std::string& kept) const {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return {};
  itimerval watch{};  // of a TurnWatch, which a child does not inherit
  getitimer(ITIMER_PROF, &watch);
  const pid_t child = fork();
  if (child == 0) {
    setitimer(ITIMER_PROF, &watch, nullptr);
    const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
    for (const int output : {STDOUT_FILENO, STDERR_FILENO}) dup2(nowhere, output);
    // The parent's handlers would report a failure, and remove the parent's files.
    for (const int fatal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGXCPU, SIGINT, SIGTERM})
      std::signal(fatal, [](int) { _exit(1); });
    for (const Variable& variable : variables_) {
      if (variable.changing_runs > 0 && variable.name != kept)
        std::memcpy(variable.begin, variable.first.data(), variable.first.size());
    }
    const std::string text = [&]() noexcept { return work(); }();
    _exit(write(ends[1], text.data(), text.size()) < 0 ? 1 : 0);
  }
  close(ends[1]);
  std::string text = read_to_end(ends[0]);
  close(ends[0]);
  while (child > 0 && waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  return text;
}

}  // namespace seedbed
