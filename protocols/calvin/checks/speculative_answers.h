// SpeculativeAnswers: the operations of a history that were answered from batches which never
// reached the logs (CAL-W1). The checks of histories share one (sim/check/shared_views.h).
//
//   answers->follow(event);                        // in on_event()
//   answers->cause_of(violation);                  // at the end
//   answers->replay_as_unknown(checker);
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "protocols/calvin/checks/lost_answers.h"
#include "protocols/calvin/checks/order.h"
#include "sim/check/cause_index.h"
#include "sim/check/checker.h"
#include "sim/check/run_history.h"
#include "sim/history/history.pb.h"

namespace seedbed::calvin {

class SpeculativeAnswers {
 public:
  explicit SpeculativeAnswers(OrderPtr order) : order_(std::move(order)) {}

  static EventKinds interests();
  static bool needs(Topic topic);
  void share(const std::shared_ptr<RunHistory>& history) { history_ = history; }
  // Processes `event`, unless it has been processed already.
  void follow(const TraceEvent& event);

  // After the last event: the latest such answer before the violation that touched its data; null
  // if there is none.
  const Fact* cause_of(const CheckResult& violation);
  // After the last event: shows `checker` the history, in which the outcome of each such operation
  // is unknown, and finishes it.
  void replay_as_unknown(Checker& checker);

 private:
  // An invocation, a return or a crash. The texts and the payload of `event` are not valid.
  struct ClientEvent {
    TraceEvent event;
    std::string name;
    history::Operation payload;
  };

  void find_answers();

  OrderPtr order_;
  LostAnswers answers_;
  std::shared_ptr<RunHistory> history_ = std::make_shared<RunHistory>();
  std::deque<ClientEvent> client_events_;
  EventIndex seen_ = kNoEvent;
  // Entry::id of the operation that each client runs, and of each (client, number) of a request.
  std::map<NodeId, uint64_t> running_;
  std::map<std::pair<uint32_t, uint64_t>, uint64_t> ids_;
  std::optional<std::map<uint64_t, Fact>> speculative_;  // by Entry::id; set by find_answers()
  CauseIndex<Fact> causes_;
};
using SpeculativeAnswersPtr = std::shared_ptr<SpeculativeAnswers>;

// A violation of `inner` is CAL-W1 if such an answer came before it and touched its data. `control`
// is null, or a second checker like `inner`: what it finds when the outcomes of these operations
// are unknown is a violation in any case.
std::unique_ptr<Checker> make_excused(std::unique_ptr<Checker> inner,
                                      std::unique_ptr<Checker> control,
                                      SpeculativeAnswersPtr answers);

}  // namespace seedbed::calvin
