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
    ++requests_;
    // A request may come again, so the round may already have entries.
    asked_.for_each(round.id, [&](const Asked& asked) {
      if (asked.is_of(round)) latest_[asked.key.number] = {requests_, asked_.index_of(asked)};
    });
    for (const wire::Step& step : work.steps()) {
      const auto [named, is_new] = numbers_.try_emplace(step.key(), names_.size());
      if (is_new) {
        names_.push_back(step.key());
        latest_.emplace_back();
      }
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

  // The entry of a key in the last request that had it.
  struct Latest {
    uint64_t request = 0;
    size_t entry = 0;
  };

  void add(const Round& round, Key key) {
    Latest& latest = latest_[key.number];
    if (latest.request == requests_) {
      asked_.at(latest.entry).key.excludes |= key.excludes;
    } else {
      latest = {requests_, asked_.all().size()};
      asked_.add(round.id, {round.machine, round.number, key});
    }
  }

  TxnLog<Asked> asked_;
  std::vector<Latest> latest_;  // by the number of the key
  uint64_t requests_ = 0;
  HashMap<std::string, uint32_t> numbers_;
  std::vector<std::string> names_;
  EventIndex seen_ = kNoEvent;
};

}  // namespace seedbed::two_phase_commit
