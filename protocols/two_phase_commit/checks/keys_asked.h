// KeysAsked: the keys that each round of work uses, read from its requests. The
// checks of locks share one instance (sim/check/shared_views.h).
//
//   asked->follow(event, *request);
//   asked->for_each({.machine = machine, .id = id, .number = round}, [&](KeysAsked::Key key) ...);
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/two_phase_commit/checks/tables.h"
#include "protocols/two_phase_commit/convert.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::two_phase_commit {

class KeysAsked {
 public:
  struct Round {
    NodeId machine{};
    TxnId id;
    uint32_t number = 0;
  };
  struct Key {
    uint32_t number = 0;    // keys are numbered from 0, in order of first use
    bool excludes = false;  // the round may write the key
  };

  // Records the `send` event of `work`, unless it was already processed.
  void follow(const TraceEvent& event, const wire::Work::Request& work) {
    if (event.index <= seen_ && event.index != kNoEvent) return;
    seen_ = event.index;
    const Round round{.machine = event.peer, .id = from_wire(work.id()), .number = work.round()};
    for (const wire::Step& step : work.steps()) {
      const auto [named, is_new] = numbers_.try_emplace(step.key(), names_.size());
      if (is_new) names_.push_back(step.key());
      add(round, {.number = named->second, .excludes = excludes(act_of(step))});
    }
  }
  // Calls `visit(key)`, for each key once.
  template <class Visit>
  void for_each(const Round& round, Visit visit) const {
    asked_.for_each(round.id, [&](const Asked& asked) {
      if (asked.is_of(round)) visit(asked.key);
    });
  }
  const std::string& name_of(uint32_t number) const { return names_[number]; }

 private:
  struct Asked {
    NodeId machine{};
    uint32_t round = 0;
    Key key;

    bool is_of(const Round& other) const {
      return machine == other.machine && round == other.number;
    }
  };

  void add(const Round& round, Key key) {
    Asked* const known = asked_.find(round.id, [&](const Asked& asked) {
      return asked.key.number == key.number && asked.is_of(round);
    });
    if (known == nullptr) return asked_.add(round.id, {round.machine, round.number, key});
    known->key.excludes |= key.excludes;
  }

  TxnLog<Asked> asked_;
  HashMap<std::string, uint32_t> numbers_;
  std::vector<std::string> names_;
  EventIndex seen_ = kNoEvent;
};

}  // namespace seedbed::two_phase_commit
