#include "tests/systems/text/all_histories.h"

#include <set>
#include <string>

namespace seedbed::text {
namespace {

clocks::ReplicaId id(int replica) {
  return clocks::replica_of(NodeId{static_cast<uint32_t>(replica)}, 1);
}

class Visitor {
 public:
  Visitor(const Scope& scope, const std::function<bool(const History&)>& judge)
      : scope_(scope), judge_(judge) {}

  uint64_t visit() {
    go_on();
    return count_;
  }

 private:
  void go_on() {
    if (history_.definition.size() == scope_.edits) return;
    for (int replica = 1; replica <= scope_.replicas; ++replica) {
      for (const View& seen : views(replica)) {
        if (!is_told_in_order(replica, seen)) continue;
        const size_t length = history_.definition.text(seen).size();
        for (size_t at = 0; at <= length; ++at) edit(replica, seen, at, false);
        for (size_t at = 0; at < length; ++at) edit(replica, seen, at, true);
      }
    }
  }

  // The causally closed views that contain all of the replica's own edits.
  std::vector<View> views(int replica) const {
    const Definition& edits = history_.definition;
    std::vector<View> views;
    for (uint64_t set = 0; set < uint64_t{1} << edits.size(); ++set) {
      const View seen(set);
      bool whole = true;
      for (int edit = 0; edit < edits.size(); ++edit) {
        if (!seen[edit]) {
          whole = whole && edits.replica(edit) != replica;
        } else {
          whole = whole && (edits.seen_by(edit) & ~seen).none();
        }
      }
      if (whole) views.push_back(seen);
    }
    return views;
  }

  // Accepts only the canonical order of a history: no edit could be moved
  // before an edit of a greater replica.
  bool is_told_in_order(int replica, const View& seen) const {
    const Definition& edits = history_.definition;
    for (int edit = edits.size() - 1; edit >= 0 && !seen[edit]; --edit) {
      if (edits.replica(edit) > replica) return false;
    }
    return true;
  }

  void edit(int replica, const View& seen, size_t at, bool erases) {
    if (stopped_) return;
    const History before = history_;
    Text text(scope_.rules);
    for (int edit = 0; edit < before.definition.size(); ++edit) {
      if (seen[edit]) text.apply(before.changes[edit]);
    }
    const auto number = static_cast<uint64_t>(before.definition.size()) + 1;
    if (erases) {
      history_.definition.erase(replica, seen, at);
      history_.changes.push_back(text.erase({id(replica), number}, at, 1));
    } else {
      const int letter = history_.definition.insert(replica, seen, at);
      history_.changes.push_back(text.insert({id(replica), number}, at, letters({letter})));
    }
    ++count_;
    stopped_ = !judge_(history_);
    go_on();
    history_ = before;
  }

  Scope scope_;
  const std::function<bool(const History&)>& judge_;
  History history_;
  uint64_t count_ = 0;
  bool stopped_ = false;
};

}  // namespace

std::string letters(const std::vector<int>& edits) {
  std::string text;
  for (const int edit : edits) {
    const int letter = edit / 4;
    switch (edit % 4) {
      case 0: text += static_cast<char>('a' + letter); break;
      case 1: text += {'\xC3', static_cast<char>('\xA0' + letter)}; break;          // from à
      case 2: text += {'\xE4', '\xB8', static_cast<char>('\x80' + letter)}; break;  // from 一
      default: text += {'\xF0', '\x9F', '\x98', static_cast<char>('\x80' + letter)};
    }
  }
  return text;
}

uint64_t visit_histories(const Scope& scope, const std::function<bool(const History&)>& judge) {
  return Visitor(scope, judge).visit();
}

}  // namespace seedbed::text
