// seedbed learn verify: tests an exercise against its skeleton, its reference solutions and its
// wrong solutions, which are graded like the submissions of a class.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/driver/load/scenario_files.h"
#include "sim/report/text.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/text.h"
#include "tools/cli/learn/exercise_folder.h"
#include "tools/cli/learn/solutions.h"
#include "tools/cli/learn/verbs.h"
#include "tools/cli/learn/wrong_solutions.h"

namespace seedbed::learn {
namespace {

namespace fs = std::filesystem;

// What the grade of a solution must show.
struct Expectation {
  enum class Kind { kSkeleton, kReference, kWrong };
  Kind kind = Kind::kWrong;
  const Mistake* mistake = nullptr;  // of the usual form of a mistake
  std::string part = {};             // that a wrong solution must fail; empty: any
};

bool has_broken_down(const Mark& mark) {
  return mark.check() == kBuilds || mark.check() == "ProgramRuns";
}

std::string failure_words(const Mark& mark) {
  return fmt::format("fails {} by '{}': {}", mark.part(), mark.check(), mark.message());
}

class Verification {
 public:
  Verification(const Course& course, const Assignment& assignment, const BatchOptions& options)
      : course_(course), assignment_(assignment), options_(options) {}

  int run(const fs::path& solutions) {
    const std::vector<Reference> references = references_in(course_, assignment_, solutions);
    for (const std::string& mistake : mistakes_in(course_, assignment_)) report(false, mistake);
    if (references.empty()) {
      report(false, fmt::format("there is no reference solution: write {}, with the extension of "
                                "its language",
                                (solutions / (assignment_.name + ".*")).string()));
    }
    if (problems_ > 0) return conclude();
    check_scenarios_folder(references);
    add_skeleton(references.front());
    for (const Reference& reference : references) add_solutions(reference);
    check_mistakes_are_covered();
    const InterruptGuard guard;
    grade_entries(course_, assignment_, options_, entries_);
    for (size_t i = 0; i < entries_.size(); ++i) judge(entries_[i], expectations_[i]);
    if (interrupted()) return kExitInterrupted;
    for (const Part& part : assignment_.exercise.part()) {
      if (!failed_parts_.contains(part.name()))
        report(false, fmt::format("no wrong solution fails the part {}", part.name()));
    }
    return conclude();
  }

 private:
  void check_scenarios_folder(const std::vector<Reference>& references) {
    std::set<fs::path> of_parts;
    for (const Part& part : assignment_.exercise.part())
      of_parts.insert(scenario_file(part.name()));
    for (const fs::path& file : files_of_scenarios(assignment_)) {
      const fs::path path = assignment_.exercise_folder / file;
      if (file.extension() == kScenarioSuffix && !of_parts.contains(file))
        report(false, path.string() + ": no part has the name of this scenario");
      const std::string text = read_file(path);
      for (const Reference& reference : references) {
        if (text == read_file(reference.file))
          report(false, path.string() + ": is the reference solution, and learners would get it");
      }
    }
  }

  void check_mistakes_are_covered() {
    const auto& mistakes = assignment_.exercise.mistake();
    const int own = mistakes.size() - course_.common().mistake_size();
    for (int i = 0; i < own; ++i) {
      const auto shows_it = [&](const Expectation& one) { return one.mistake == &mistakes[i]; };
      if (std::none_of(expectations_.begin(), expectations_.end(), shows_it))
        report(false, fmt::format("the mistake {} has no wrong solution", mistakes[i].name()));
    }
  }

  // Returns the folder for the solution.
  fs::path add_entry(const std::string& name, const Expectation& expectation) {
    entries_.push_back({.name = name, .path = scratch_.path() / std::to_string(entries_.size())});
    expectations_.push_back(expectation);
    return entries_.back().path;
  }

  void add_skeleton(const Reference& reference) {
    const fs::path folder = add_entry("skeleton", {.kind = Expectation::Kind::kSkeleton});
    write_attempt(course_, course_.attempt(assignment_, reference.language, folder));
  }

  void add_solutions(const Reference& reference) {
    write_solution(course_, assignment_, reference, reference.text,
                   add_entry(reference.file.filename(), {.kind = Expectation::Kind::kReference}));
    const fs::path file = reference.wrong_file();
    if (!fs::exists(file)) return;
    const auto& mistakes = assignment_.exercise.mistake();
    for (const WrongSolution& wrong :
         wrong_solutions(reference.text, read_text(file), file.native())) {
      const auto mistake = std::find_if(mistakes.begin(), mistakes.end(), [&](const Mistake& one) {
        return one.name() == wrong.mistake;
      });
      if (mistake == mistakes.end()) {
        report(false, fmt::format("{}: {} has no mistake called '{}'", file.string(), kExerciseFile,
                                  wrong.mistake));
        continue;
      }
      const Expectation expectation =
          wrong.part.empty() ? Expectation{.mistake = &*mistake, .part = mistake->part()}
                             : Expectation{.part = wrong.part};
      write_solution(course_, assignment_, reference, wrong.text,
                     add_entry(wrong.title, expectation));
    }
  }

  void judge(const Entry& entry, const Expectation& expectation) {
    const Grade& grade = entry.grade;
    if (grade.status() == Grade::INTERRUPTED) return;
    if (grade.status() != Grade::GRADED)
      return report(false, fmt::format("{} could not be graded: {}", entry.name, grade.reason()));
    if (expectation.kind == Expectation::Kind::kWrong) return judge_wrong(entry, expectation);
    if (expectation.kind == Expectation::Kind::kReference) {
      const bool passes = grade.reason().empty();
      return report(passes, fmt::format("the reference {} {}", entry.name,
                                        passes ? "earns all points" : "fails: " + grade.reason()));
    }
    for (const Mark& mark : grade.mark()) {
      if (mark.passed()) return report(false, "the skeleton passes the part " + mark.part());
      if (has_broken_down(mark))
        return report(false, "the skeleton does not run: " + grade.reason());
    }
    report(true, "the skeleton fails every part");
  }

  void judge_wrong(const Entry& entry, const Expectation& expectation) {
    const Mark* first = nullptr;
    const Mark* named = nullptr;
    for (const Mark& mark : entry.grade.mark()) {
      if (mark.passed()) continue;
      // A program that does not run shows nothing about a scenario.
      if (!has_broken_down(mark)) failed_parts_.insert(mark.part());
      if (first == nullptr) first = &mark;
      if (named == nullptr && (expectation.part.empty() || expectation.part == mark.part()))
        named = &mark;
    }
    const auto refuse = [&](const std::string& what) { report(false, entry.name + " " + what); };
    if (first == nullptr) return refuse("earns all points");
    if (named == nullptr)
      return refuse(
          fmt::format("does not fail {}, but {}", expectation.part, failure_words(*first)));
    const Mistake* mistake = expectation.mistake;
    if (mistake == nullptr) {
      if (has_broken_down(*named) || named->check() == "SpeaksProtocol")
        return refuse("does not get to its mistake: it " + failure_words(*named));
    } else if (named->check() != mistake->check()) {
      return refuse(
          fmt::format("should fail by '{}', but {}", mistake->check(), failure_words(*named)));
    } else if (!options_.marking.key && first->mistake() != mistake->name()) {
      // Hints follow the first failure on the practice seeds.
      return refuse(
          fmt::format("would get {}: it {}",
                      first->mistake().empty() ? "no hints" : "the hints of " + first->mistake(),
                      failure_words(*first)));
    }
    report(true, fmt::format("{} fails {} by '{}'", entry.name, named->part(), named->check()));
  }

  void report(bool is_good, const std::string& text) {
    problems_ += is_good ? 0 : 1;
    Page page;
    page.hanging("      ", text);
    constexpr size_t kVerdictColumns = 4;
    fmt::print("{}{}", verdict_text(is_good ? "pass" : "fail", course_.context().terminal),
               page.take().substr(kVerdictColumns));
  }

  int conclude() const {
    fmt::print("\n{}: {}\n", assignment_.name,
               problems_ == 0 ? "verified" : count_text(problems_, "problem"));
    return problems_ == 0 ? kExitExpected : kExitFinding;
  }

  const Course& course_;
  const Assignment& assignment_;
  const BatchOptions& options_;
  ScratchFolder scratch_;
  std::vector<Entry> entries_;
  std::vector<Expectation> expectations_;  // one for each entry
  std::set<std::string> failed_parts_;     // by some wrong solution
  size_t problems_ = 0;
};

}  // namespace

int verify_exercise(const Course& course, const Assignment& assignment, const fs::path& solutions,
                    const BatchOptions& options) {
  return Verification(course, assignment, options).run(solutions);
}

}  // namespace seedbed::learn
