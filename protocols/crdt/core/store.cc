// Invariant: seen_ is causally closed. So seen_ determines the content of a store, and two stores
// with equal versions are equal.
#include "protocols/crdt/core/store.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/core/check.h"

namespace seedbed::crdt {
namespace {

// Removes from `mine` the entries that the other store has seen and no longer holds.
void drop_removed_entries(const Entries* theirs, const VersionVector& they_saw, Entries* mine) {
  std::erase_if(*mine, [&](const Entry& entry) {
    if (!they_saw.contains(entry.dot)) return false;
    return theirs == nullptr ||
           !std::binary_search(theirs->begin(), theirs->end(), entry,
                               [](const Entry& a, const Entry& b) { return a.dot < b.dot; });
  });
}

void add(const Entry& entry, Entries* entries) {
  const auto place =
      std::lower_bound(entries->begin(), entries->end(), entry.dot,
                       [](const Entry& other, const Dot& dot) { return other.dot < dot; });
  entries->insert(place, entry);
}

}  // namespace

Update Store::make(ReplicaId replica, Change change) {
  Update update{.dot = seen_.next(replica), .after = {}, .change = std::move(change)};
  VersionVector::Entries news;
  for (const auto& [other, number] : seen_.entries()) {
    if (other != replica && number > last_made_after_.of(other)) news.emplace_back(other, number);
  }
  update.after = VersionVector(std::move(news));
  last_made_after_ = seen_;
  for (auto& [path, part] : update.change) {
    if (part.edit) part.edited = edit(update.dot, *part.edit, &text_at(path));
  }
  apply(update);
  if (!rules_.tells_what_was_taken()) {
    std::erase_if(update.change,
                  [](const auto& part) { return !part.second.put && !part.second.edited; });
  }
  return update;
}

text::Change Store::edit(const Dot& dot, const Edit& edit, text::Text* text) {
  text::Change change = text->erase(dot, edit.position, edit.erased);
  if (!edit.typed.empty()) change.MergeFrom(text->insert(dot, edit.position, edit.typed));
  return change;
}

text::Text& Store::text_at(const std::string& path) {
  return texts_.try_emplace(path, rules_.of_text()).first->second;
}

bool Store::is_ready_for(const Update& update) const {
  const bool is_next = update.dot.number <= seen_.of(update.dot.replica) + 1;
  const bool is_edit = !update.change.empty() && update.change.begin()->second.edited;
  if (is_edit && !rules_.edits_wait()) return is_next;
  return rules_.may_take_in(is_next && seen_.contains(update.after));
}

bool Store::apply(const Update& update) {
  if (seen_.contains(update.dot)) return false;
  CHECK(is_ready_for(update));
  for (const auto& [path, part] : update.change) carry_out(update.dot, path, part);
  seen_.add(update.dot);
  return true;
}

void Store::carry_out(const Dot& dot, const std::string& path, const Part& part) {
  if (part.edited) {
    text_at(path).apply(*part.edited);
    return;
  }
  const auto place = paths_.try_emplace(path).first;
  Entries& entries = place->second;
  take(part.taken, &entries);
  if (part.put) add({dot, *part.put}, &entries);
  if (entries.empty()) paths_.erase(place);
  if (rules_.dot_is_key()) take_everywhere(part.taken);
}

void Store::take(const std::vector<Dot>& taken, Entries* entries) const {
  if (taken.empty()) return;
  std::erase_if(*entries, [&](const Entry& entry) {
    return std::find(taken.begin(), taken.end(), entry.dot) != taken.end();
  });
}

void Store::take_everywhere(const std::vector<Dot>& taken) {
  for (auto& [path, entries] : paths_) take(taken, &entries);
  std::erase_if(paths_, [](const auto& path) { return path.second.empty(); });
}

bool Store::join(const Store& other) {
  if (seen_.contains(other.seen_)) return false;
  for (auto& [path, mine] : paths_) {
    const auto theirs = other.paths_.find(path);
    drop_removed_entries(theirs == other.paths_.end() ? nullptr : &theirs->second, other.seen_,
                         &mine);
  }
  for (const auto& [path, theirs] : other.paths_) {
    for (const Entry& entry : theirs) {
      if (!seen_.contains(entry.dot)) add(entry, &paths_[path]);
    }
  }
  std::erase_if(paths_, [](const auto& path) { return path.second.empty(); });
  for (const auto& [path, text] : other.texts_) text_at(path).merge(text);
  seen_.merge(other.seen_);
  return true;
}

const Entries& Store::at(std::string_view path) const {
  static const Entries kNothing;
  const auto place = paths_.find(path);
  return place == paths_.end() ? kNothing : place->second;
}

Store Store::restored(Paths paths, Texts texts, VersionVector seen, Rules rules) {
  Store store(rules);
  store.paths_ = std::move(paths);
  store.texts_ = std::move(texts);
  store.seen_ = std::move(seen);
  return store;
}

}  // namespace seedbed::crdt
