#include "tests/systems/saga/transcript.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <sstream>

#include "protocols/parts/shop/order.h"

namespace seedbed::saga {

Transcript::Transcript(const std::string& script) {
  std::istringstream in(script);
  bool after_comment = true;
  for (std::string line; std::getline(in, line);) {
    const bool comment = line.starts_with('#');
    if (!comment && !line.starts_with("> ")) continue;
    if (comment && !after_comment) text_ += "\n";
    text_ += line + "\n";
    after_comment = comment;
    if (!comment) perform(line.substr(2));
  }
}

void Transcript::perform(const std::string& command) {
  std::istringstream in(command);
  std::string verb, first, second;
  in >> verb >> first >> second;
  if (verb == "new") {
    rules_ = Rules(find_mutant("saga." + first).value_or(Mutant::kNone));
    definition_ = earlier_order_saga();
    checkpoint_.clear();
    log_.clear();
    token_ = 0;
  }
  if (verb == "crash" && first == "later") definition_ = order_saga();
  if (verb == "new" || verb == "crash") {
    orchestrator_.emplace(definition_, rules_);
    EXPECT_TRUE(orchestrator_->recover(checkpoint_, log_)) << "no orchestrator can go on from here";
    write_down(orchestrator_->take_over(++token_));
  } else if (verb == "checkpoint") {
    checkpoint_ = orchestrator_->bytes();
    log_.clear();
  } else if (verb == "operator") {
    write_down(orchestrator_->write_off());
  } else if (verb == "order") {
    write_down(orchestrator_->start(*saga_from(first), "two apples"));
  } else if (verb == "cancel") {
    write_down(orchestrator_->turn(*saga_from(first), "cancelled"));
  } else {
    const SagaId id = *saga_from(second);
    const auto saga = orchestrator_->open().find(id);
    const bool undo = saga != orchestrator_->open().end() && saga->second.back();
    const std::optional<Ask> ask = find(first, id, undo);
    if (!ask) {
      text_ += "    nobody has asked for that\n";
    } else if (verb == "stuck") {
      write_down(orchestrator_->escalate(*ask));
    } else {
      write_down(orchestrator_->answered(*ask, {.done = verb == "done", .why = "refused"}));
    }
  }
}

void Transcript::write_down(const Effects& effects) {
  for (const Record& record : effects.records) {
    log_.push_back(record);
    text_ += fmt::format("    {}", to_string(record.kind));
    if (record.kind == Kind::kTakeOver) {
      text_ += fmt::format(" {}\n", record.token);
      continue;
    }
    const bool whole =
        record.kind == Kind::kStart || record.kind == Kind::kTurn || record.kind == Kind::kEnd;
    const std::string step = whole ? "" : " " + step_name(record.saga, record.step);
    text_ += fmt::format(" {}{}\n", to_string(record.saga), step);
  }
  for (const Ask& ask : effects.asks) {
    text_ += fmt::format("      -> {}{} {}\n", ask.undo ? "take back " : "",
                         step_name(ask.saga, ask.step), to_string(ask.saga));
  }
}

// Falls back on the log, because the orchestrator forgets a saga that has ended.
std::string Transcript::step_name(const SagaId& id, uint32_t step) const {
  const auto open = orchestrator_->open().find(id);
  if (open != orchestrator_->open().end()) return open->second.definition().steps().at(step).name;
  for (const Record& record : log_) {
    if (record.kind != Kind::kStart || record.saga != id) continue;
    return Definition::from(record.plan)->steps().at(step).name;
  }
  return definition_.steps().at(step).name;
}

std::optional<Ask> Transcript::find(const std::string& step, const SagaId& id, bool undo) const {
  const auto saga = orchestrator_->open().find(id);
  if (saga == orchestrator_->open().end()) return std::nullopt;
  const auto& steps = saga->second.definition().steps();
  for (uint32_t place = 0; place < steps.size(); ++place) {
    const Ask ask{.saga = id, .step = place, .undo = undo};
    if (steps[place].name == step && orchestrator_->wants(ask)) return ask;
  }
  return std::nullopt;
}

}  // namespace seedbed::saga
