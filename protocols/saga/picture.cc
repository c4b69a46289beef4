#include "protocols/saga/picture.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "sim/core/join.h"
#include "sim/world/shown_state.h"

namespace seedbed::saga {
namespace {

std::string_view shown_step_state(StepState state) {
  switch (state) {
    case StepState::kIdle: return "idle";
    case StepState::kBegun: return "running";
    case StepState::kDone: return "done";
    case StepState::kFailed: return "failed";
    case StepState::kUndoing: return "compensating";
    case StepState::kUndone: return "compensated";
  }
  return "unknown";
}

void show_saga(Env& env, const SagaId& id, const Saga& saga, bool has_ended) {
  std::vector<std::string> steps;
  std::string details;
  for (uint32_t index = 0; index < saga.definition().steps().size(); ++index) {
    const Step& step = saga.definition().steps()[index];
    const std::string name = shown_string(step.name);
    steps.push_back(fmt::format(R"({}:"{}")", name, shown_step_state(saga.state(index))));
    if (step.kind == StepKind::kPivot) details += R"(,"pivot":)" + name;
  }
  if (saga.back()) details += R"(,"reason":)" + shown_string(saga.why());
  if (has_ended) details += saga.back() ? R"(,"outcome":"aborted")" : R"(,"outcome":"completed")";
  show_state(env, fmt::format(R"({{"saga":"{}","steps":{{{}}}{}}})", to_string(id),
                              join_with(steps, ","), details));
}

}  // namespace

void show_sagas(Env& env, const std::map<SagaId, Saga>& open, const std::vector<Record>& records,
                std::map<SagaId, Saga>& shown) {
  // The orchestrator drops a saga when it ends, so its last records are applied to the copy.
  for (const Record& record : records) {
    const auto ended = shown.find(record.saga);
    if (ended == shown.end() || open.contains(record.saga)) continue;
    if (record.kind == Kind::kEnd) {
      show_saga(env, record.saga, ended->second, true);
      shown.erase(ended);
    } else {
      ended->second.take(record);
    }
  }
  for (const auto& [id, saga] : open) {
    const auto [copy, is_new] = shown.try_emplace(id, saga);
    if (!is_new && copy->second == saga) continue;
    copy->second = saga;
    show_saga(env, id, saga, false);
  }
}

}  // namespace seedbed::saga
