#include "tools/cli/learn/variant.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/core/hash.h"
#include "sim/os/process/native/start.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/learn/students.h"

namespace seedbed::learn {
namespace {

// If one run in 20 suits an exercise, one student in 10^11 gets none.
constexpr int kMaxCandidates = 500;

// All rows with the greatest value of `field`.
std::vector<Json> greatest_rows(const Json& rows, const std::string& field) {
  std::map<Json, std::vector<Json>> ranked;
  for (const Json& row : rows) ranked[row.at(field)].push_back(row);
  return ranked.empty() ? std::vector<Json>() : ranked.rbegin()->second;
}

RightAnswers answers_in(const Json& output, const Answer& answer, const Variables& variables) {
  const Json::json_pointer pointer(answer.pointer());
  if (!output.contains(pointer)) return {};
  const Json& found = output.at(pointer);
  std::vector<Json> rows(1, found);
  RightAnswers right;
  if (!answer.greatest().empty()) {
    rows = greatest_rows(found, answer.greatest());
    for (const Json& row : found) {
      if (answer.formula().empty()) right.choices.push_back(row.at(answer.field()));
    }
  } else if (answer.kind() == Answer::RESULT && found.is_array()) {
    rows.assign(found.begin(), found.end());
  }
  for (const Json& row : rows) {
    const FormulaInputs inputs{.tables = output, .row = row, .variables = variables};
    if (!answer.condition().empty() && !(evaluate_formula(answer.condition(), inputs) > 0))
      return {};
    if (answer.formula().empty()) {
      right.values.push_back(answer.greatest().empty() ? row : row.at(answer.field()));
      continue;
    }
    const double value = evaluate_formula(answer.formula(), inputs);
    if (!std::isfinite(value)) return {};
    right.values.emplace_back(value);
  }
  return right;
}

}  // namespace

Variant::Variant(const Course& course, const Attempt& attempt)
    : course_(course), exercise_(attempt.exercise) {
  if (!exercise_.per_student()) return;
  std::map<std::string, int> misses;  // by part
  for (int tried = 0; tried < kMaxCandidates; ++tried) {
    candidate_ = (std::clamp(attempt.candidate, 0, kMaxCandidates) + tried) % kMaxCandidates;
    draw_variables(attempt);
    const Part* missed = part_without_answer();
    if (missed == nullptr) return;
    ++misses[missed->name()];
  }
  const auto most =
      std::ranges::max_element(misses, {}, [](const auto& one) { return one.second; });
  throw ConfigError(fmt::format("none of {} runs suits {}: in {} the part '{}' has no answer",
                                kMaxCandidates, attempt.name, most->second, most->first));
}

// Folders that students have started depend on every detail of this derivation.
void Variant::draw_variables(const Attempt& attempt) {
  const auto draw = [&](const std::string& name, int64_t count) {
    const uint64_t hash = hash_bytes(fmt::format("{}\n{}\n{}\n{}", attempt.name,
                                                 student_key(attempt.student), candidate_, name));
    return static_cast<int64_t>(hash % static_cast<uint64_t>(count));
  };
  constexpr int64_t kSeeds = 1'000'000'000;
  variables_["seed"] = 1 + draw("seed", kSeeds);
  for (const Variable& one : exercise_.variable())
    variables_[one.name()] = one.min() + draw(one.name(), int64_t{one.max()} - one.min() + 1);
  folder_.clear();
  outputs_.clear();
  excerpt_.reset();
}

const Part* Variant::part_without_answer() {
  for (const Part& part : exercise_.part()) {
    const Answer& answer = part.answer();
    if (is_about_excerpt(answer) ? excerpt(answer) == nullptr : look_up(answer).values.empty())
      return &part;
  }
  return nullptr;
}

std::string Variant::fill_in(std::string text) const {
  for (const auto& [name, value] : variables_) {
    const std::string placeholder = "{" + name + "}";
    for (size_t at = 0; (at = text.find(placeholder, at)) != std::string::npos;)
      text.replace(at, placeholder.size(), std::to_string(value));
  }
  return text;
}

void Variant::write_files(const std::filesystem::path& folder) const {
  for (const std::string& arguments : exercise_.prepare()) ask_seedbed(folder, arguments);
  if (excerpt_) write_text(folder / kExcerptFile, excerpt_->text());
}

RightAnswers Variant::look_up(const Answer& answer) {
  const Json& output = output_of(answer.arguments());
  try {
    return answers_in(output, answer, variables_);
  } catch (const Json::exception& error) {
    throw ConfigError(fmt::format("an answer does not fit the JSON of `{}`: {}", answer.arguments(),
                                  error.what()));
  }
}

const Excerpt* Variant::excerpt(const Answer& answer) {
  const Json& check = output_of(answer.arguments());
  if (!excerpt_) excerpt_ = Excerpt::find(check, folder_);
  return excerpt_ ? &*excerpt_ : nullptr;
}

const Json& Variant::output_of(const std::string& arguments) {
  if (folder_.empty()) {
    folder_ = scratch_.emplace().path();
    write_files(folder_);
  }
  if (outputs_.contains(arguments)) return outputs_.at(arguments);
  const Json output =
      Json::parse(ask_seedbed(folder_, arguments + " --json"), nullptr, /*allow_exceptions=*/false);
  if (output.is_discarded())
    throw ConfigError(fmt::format("`{} --json` has printed no JSON", fill_in(arguments)));
  return outputs_[arguments] = output;
}

std::string Variant::ask_seedbed(const std::filesystem::path& folder,
                                 const std::string& arguments) const {
  // The exercise may ask about a run of a protocol that this executable lacks.
  const Context& context = course_.context();
  const std::string& program =
      context.program.other_protocols.empty() ? context.executable : context.command();
  const std::string line = fmt::format("cd {} && {} {}", shell_word(absolute(folder).string()),
                                       shell_word(program), fill_in(arguments));
  return run_natively({"sh", "-c", line}).output;
}

}  // namespace seedbed::learn
