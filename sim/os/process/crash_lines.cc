#include "sim/os/process/crash_lines.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>

#include "sim/os/process/runtimes.h"

namespace seedbed {
namespace {

// Of C, C++ and logging libraries. The table of runtimes has the others.
constexpr std::string_view kCrashPrefixes[] = {"terminate called ", "Fatal "};
constexpr std::string_view kCrashPhrases[] = {"fatal error",
                                              "Assertion `",
                                              "Assertion failed",
                                              "ASSERTION FAILED",
                                              "Check failed: ",
                                              "uncaught exception",
                                              "FATAL",
                                              "PANIC",
                                              "[emerg]",
                                              R"("level":"fatal")",
                                              R"("level":"panic")",
                                              "level=fatal"};
// An error this many lines before the last one is taken to be part of the same failure.
constexpr size_t kMaxLinesBetweenErrors = 60;

// As in "KeyError: 1", "java.io.EOFException" and "Error [ERR_X]: text".
bool begins_with_exception(std::string_view line) {
  const std::string_view word = line.substr(0, line.find_first_of(": "));
  const std::string_view rest = line.substr(word.size());
  return (word.ends_with("Error") || word.ends_with("Exception")) &&
         (rest.empty() || rest.starts_with(':') || rest.starts_with(" ["));
}

bool announces_crash(std::string_view line) {
  const auto begins = [&](std::string_view text) { return line.starts_with(text); };
  const auto has = [&](std::string_view text) { return line.find(text) != std::string_view::npos; };
  const auto panics = [&](const KnownRuntime& runtime) { return runtime.shows_panic(line); };
  return begins_with_exception(line) || std::ranges::any_of(known_runtimes(), panics) ||
         std::ranges::any_of(kCrashPrefixes, begins) || std::ranges::any_of(kCrashPhrases, has);
}

// The positions of the last two errors, each with its innermost cause.
std::set<size_t> positions_of_errors(const std::vector<std::string>& lines) {
  std::set<size_t> positions;
  std::optional<size_t> last_error;
  bool has_cause = false;
  for (size_t i = lines.size(); i-- > 0;) {
    if (last_error && *last_error - i > kMaxLinesBetweenErrors) break;
    if (lines[i].starts_with("Caused by: ")) {
      if (!has_cause) positions.insert(i);
      has_cause = true;
    } else if (announces_crash(lines[i])) {
      positions.insert(i);
      // Rust and C++ print the message on a line of its own.
      if (lines[i].ends_with(':') || lines[i].starts_with("terminate called after"))
        positions.insert(i + 1);
      if (last_error) break;
      last_error = i;
      has_cause = false;
    }
  }
  return positions;
}

}  // namespace

std::vector<std::string> crash_lines(const std::vector<std::string>& lines, KeptEnds ends) {
  const std::set<size_t> errors = positions_of_errors(lines);
  std::vector<std::string> kept;
  for (size_t i = 0; i < lines.size(); ++i) {
    if (i < ends.first || i + ends.last >= lines.size() || errors.contains(i)) {
      kept.push_back(lines[i]);
    } else if (kept.empty() || kept.back() != "...") {
      kept.emplace_back("...");
    }
  }
  return kept;
}

}  // namespace seedbed
