// Transcript: runs the orchestrator from a script, and lists the records that
// it logs and the requests that it sends.
//
//   Transcript("> order c7.1\n> done reserve c7.1\n").text()
//
//   > new [MUTANT]           starts with an empty log
//   > order SAGA             a client starts the saga
//   > done STEP SAGA         the service has executed or compensated the step
//   > refused STEP SAGA      the service refuses the step permanently
//   > cancel SAGA
//   > stuck STEP SAGA        the service does not answer: the step is escalated
//   > operator               an operator resolves every escalated step
//   > crash [later version]  a new orchestrator recovers from the log
//   > checkpoint             a checkpoint replaces the records so far
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocols/saga/core/orchestrator.h"

namespace seedbed::saga {

class Transcript {
 public:
  // Comments (#) and commands (>) are kept; all other lines are output, and are regenerated.
  explicit Transcript(const std::string& script);

  const std::string& text() const { return text_; }

 private:
  void perform(const std::string& command);
  void write_down(const Effects& effects);
  std::string step_name(const SagaId& id, uint32_t step) const;
  std::optional<Ask> find(const std::string& step, const SagaId& id, bool undo) const;

  std::string text_;
  Rules rules_;
  Definition definition_;
  std::optional<Orchestrator> orchestrator_;
  uint64_t token_ = 0;
  std::string checkpoint_;
  std::vector<Record> log_;
};

}  // namespace seedbed::saga
