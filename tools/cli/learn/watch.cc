// seedbed learn watch, seedbed learn hint: the first failure on one screen, and help on demand.
#include <fmt/format.h>
#include <sys/poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <sstream>

#include "sim/report/text.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/learn/verbs.h"

namespace seedbed::learn {
namespace {

// The last failure, and how many hints were given on it.
constexpr const char* kLastMarkFile = ".last-mark";

Mark last_mark(const Attempt& attempt) {
  Mark mark;
  if (std::filesystem::exists(attempt.folder / kLastMarkFile))
    read_message(attempt.folder / kLastMarkFile, &mark);
  return mark;
}

void remember(const Attempt& attempt, Mark mark) {
  const Mark before = last_mark(attempt);
  if (before.mistake() == mark.mistake()) mark.set_hints_given(before.hints_given());
  mark.clear_explanation();
  write_message(attempt.folder / kLastMarkFile, mark);
}

void add_failure(Page& page, const Course& course, const Attempt& attempt, const Mark& mark) {
  if (mark.explanation().empty()) page.hanging(fmt::format("  {}: ", mark.check()), mark.message());
  std::istringstream lines(mark.explanation());
  size_t left = mark.check() == kBuilds ? kLinesToExplain : mark.explanation().size();
  for (std::string line; left > 0 && std::getline(lines, line); --left) page.line(line);
  page.blank();
  if (!mark.command().empty()) page.verbatim("repeat:", mark.command());
  if (!mark.has_seed()) return;
  const std::filesystem::path file =
      (attempt.folder / scenario_file(mark.part())).lexically_normal();
  page.verbatim(
      "in full:",
      fmt::format("{} run {} --seed {}{} --html run.html", course.context().called,
                  shell_word(file.string()), mark.seed(),
                  mark.wrote_files()
                      ? " --level supervised --set options.supervision.crash_discards_files=true"
                      : ""));
}

void add_success(Page& page, const Course& course, const Attempt& attempt) {
  page.line(fmt::format("  That is all of {}.", attempt.name));
  page.blank();
  page.verbatim("points:", course.command("grade", attempt.folder));
  if (!attempt.in_course) return;
  const std::vector<std::string> names = course.exercises();
  const auto next = std::find(names.begin(), names.end(), attempt.name) + 1;
  if (next == names.end()) return;
  const std::string language = attempt.has_program() ? " --lang " + attempt.language_name : "";
  page.verbatim("next:", course.command("start", *next) + language);
}

// Marks up to the first failure, and prints a screen. True if all passed.
bool one_round(const Course& course, const Attempt& attempt) {
  const Terminal& terminal = course.context().terminal;
  std::string passed;
  int count = 0;
  Mark last;
  const auto show_progress = [&](std::string_view text) {
    if (terminal.moving_progress) fmt::print(stderr, "\r\x1b[K{}", text);
  };
  show_progress("testing ...");
  mark_attempt(
      course, attempt, {.explain_in_lines = kLinesToExplain},
      [&](const Part& part, const Mark& mark) {
        last = mark;
        if (mark.passed()) passed += (count++ == 0 ? "" : ", ") + part.name();
        show_progress(fmt::format("{} of {} passed ...", count, attempt.exercise.part_size()));
        return mark.passed();
      });
  show_progress("");
  require_working_exercise(last);
  remember(attempt, last);
  Page page;
  if (count > 0) page.line(fmt::format("{}  {}", verdict_text("pass", terminal), passed));
  if (last.passed()) {
    add_success(page, course, attempt);
  } else {
    page.line(fmt::format("{}  {} (part {} of {})", verdict_text("fail", terminal), last.part(),
                          count + 1, attempt.exercise.part_size()));
    add_failure(page, course, attempt, last);
  }
  fmt::print("{}", page.take());
  return last.passed();
}

// Modification times of the learner's files. Skips build/ and editors' dot files.
std::map<std::string, std::filesystem::file_time_type> times_saved(const Attempt& attempt) {
  std::map<std::string, std::filesystem::file_time_type> times;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator file(attempt.folder, error); file != end(file);
       file.increment(error)) {
    const std::string name = file->path().filename();
    if (name.starts_with('.') || name == "build") {
      file.disable_recursion_pending();
    } else if (file->path().extension() == attempt.source().extension()) {
      times[file->path()] = file->last_write_time(error);
    }
  }
  return times;
}

// Returns the keys typed, waiting briefly for input.
std::string typed_keys(bool* input_open) {
  constexpr int kMomentMs = 200;
  pollfd input{*input_open ? STDIN_FILENO : -1, POLLIN, 0};
  if (poll(&input, 1, kMomentMs) <= 0) return "";
  std::array<char, 64> keys{};
  const ssize_t size = read(STDIN_FILENO, keys.data(), keys.size());
  *input_open = size > 0;
  return size > 0 ? std::string(keys.data(), static_cast<size_t>(size)) : "";
}

}  // namespace

int watch_attempt(const Course& course, const Attempt& attempt, bool once) {
  bool input_open = true;
  for (;;) {
    const auto saved = times_saved(attempt);
    if (!once && course.context().terminal.colour) fmt::print("\x1b[H\x1b[2J");
    std::fflush(stdout);
    const int status = one_round(course, attempt) ? kExitExpected : kExitFinding;
    Page page;
    if (!once) {
      page.paragraph(
          2, fmt::format("Save {} to test again. Enter {}q to quit.", attempt.source().string(),
                         status == kExitExpected ? "" : "h for a hint, "));
    }
    if (once && status != kExitExpected)
      page.verbatim("hint:", course.command("hint", attempt.folder));
    fmt::print("{}", page.take());
    if (once) return status;
    // An editor that replaces a file may remove it briefly.
    while (times_saved(attempt) == saved || !std::filesystem::exists(attempt.source())) {
      std::fflush(stdout);
      for (const char key : typed_keys(&input_open)) {
        if (key == 'h' || key == 'H') give_hint(course, attempt);
        if (key == 'q' || key == 'Q') return status;
      }
    }
  }
}

int give_hint(const Course& course, const Attempt& attempt) {
  if (last_mark(attempt).part().empty()) one_round(course, attempt);
  Mark mark = last_mark(attempt);
  const Mistake* mistake = mistake_behind(mark, attempt.exercise);
  Page page;
  if (mistake == nullptr) {
    page.paragraph(0, mark.passed()
                          ? "Nothing failed in the last test."
                          : "There is no hint on this failure. README.md says what is promised.");
  } else {
    mark.set_hints_given(std::clamp(mark.hints_given() + 1, 1, mistake->hint_size()));
    write_message(attempt.folder / kLastMarkFile, mark);
    page.hanging(fmt::format("Hint {} of {}: ", mark.hints_given(), mistake->hint_size()),
                 mistake->hint(mark.hints_given() - 1));
  }
  fmt::print("{}", page.take());
  return mistake == nullptr ? kExitNothing : kExitExpected;
}

}  // namespace seedbed::learn
