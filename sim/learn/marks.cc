#include "sim/learn/marks.h"

#include <fmt/format.h>

#include <utility>

#include "sim/core/hash.h"

namespace seedbed::learn {

uint64_t nth_seed(const MarkingOptions& options, const std::string& scenario, uint64_t nth) {
  if (!options.key) return nth;
  return hash_bytes(fmt::format("{0}\n{1}\n{2}\n{0}", *options.key, scenario, nth)) >> 16;
}

Mark failure(const std::string& check, std::string message) {
  Mark mark;
  mark.set_check(check);
  mark.set_message(std::move(message));
  return mark;
}

Mark passing_mark() {
  Mark mark;
  mark.set_passed(true);
  return mark;
}

Mark grading_error(std::string message) {
  Mark mark = failure("Grading", std::move(message));
  mark.set_is_error(true);
  return mark;
}

const Mistake* mistake_behind(const Mark& mark, const Exercise& exercise) {
  const Mistake* best = nullptr;
  int best_fit = -1;
  for (const Mistake& mistake : exercise.mistake()) {
    if (mistake.check() != mark.check() || mark.message().find(mistake.says()) == std::string::npos)
      continue;
    const int fit = (mistake.says().empty() ? 0 : 2) + (mistake.part() == mark.part() ? 1 : 0);
    if (fit <= best_fit) continue;
    best = &mistake;
    best_fit = fit;
  }
  return best;
}

void assign_to_part(Mark& mark, const Part& part, const Exercise& exercise) {
  mark.set_part(part.name());
  if (const Mistake* mistake = mistake_behind(mark, exercise)) mark.set_mistake(mistake->name());
}

}  // namespace seedbed::learn
