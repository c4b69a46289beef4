// Invariants:
//   1. In runs_, a run comes after the runs of its origins. pieces_ holds all characters of a run
//      up to its length.
//   2. A change in waiting_ waits for a missing character, and has not been integrated.
#include "protocols/parts/text/text.h"

#include <algorithm>
#include <utility>

#include "protocols/parts/text/characters.h"
#include "sim/core/check.h"

namespace seedbed::text {
namespace {

void write(const Dot& run, uint32_t offset, Name& name) {
  name.set_replica(clocks::number(run.replica));
  name.set_number(run.number);
  name.set_offset(offset);
}

Dot dot_of(uint64_t replica, uint64_t number) { return {clocks::ReplicaId{replica}, number}; }

}  // namespace

Character Text::named(const Name& name) {
  return {dot_of(name.replica(), name.number()), name.offset()};
}

uint32_t Text::run_of(const Dot& dot) const {
  const auto found = runs_by_replica_.find(dot.replica);
  if (found == runs_by_replica_.end()) return 0;
  const std::vector<uint32_t>& runs = found->second;
  const auto at = std::lower_bound(
      runs.begin(), runs.end(), dot.number,
      [&](uint32_t run, uint64_t number) { return runs_[run].dot.number < number; });
  return at != runs.end() && runs_[*at].dot == dot ? *at : 0;
}

bool Text::is_here(const Character& character) const {
  return character.offset < runs_[run_of(character.run)].length;
}

Place Text::place_of(const Character& character) const {
  if (!is_here(character)) return {};
  return {run_of(character.run), character.offset};
}

uint32_t Text::add_run(const Run& run) {
  const auto number = static_cast<uint32_t>(runs_.size());
  std::vector<uint32_t>& runs = runs_by_replica_[run.dot.replica];
  const auto at = std::find_if(runs.rbegin(), runs.rend(), [&](uint32_t other) {
                    return runs_[other].dot.number < run.dot.number;
                  }).base();
  runs.insert(at, number);
  runs_.push_back(run);
  return number;
}

Change Text::insert(const Dot& update, size_t position, std::string_view text) {
  Change change;
  if (is_ascii(text)) {
    change.set_text(text.data(), text.size());
  } else {
    change.set_text(whole_characters(text));
  }
  const auto count = static_cast<uint32_t>(count_characters(change.text()));
  if (count == 0) return change;
  // Algorithm 1: the origins are the character before `position` and its successor, which may be a
  // tombstone.
  Pieces::Item before = 0;
  if (position > 0 && size() > 0) {
    const auto spot = pieces_.at(static_cast<uint32_t>(std::min(position, size())) - 1);
    before = pieces_.split(spot.piece, spot.offset + 1);
  }
  const Place left = before == 0 ? Place() : pieces_[before].last();
  const Place right = pieces_[pieces_[before].next].first;
  uint32_t run = left.run;
  const bool extends_run = runs_[run].dot.replica == update.replica && runs_[run].right == right &&
                           runs_[run].length == left.offset + 1;
  if (!extends_run) {
    INVARIANT(run_of(update) == 0, "{} has typed already", clocks::to_string(update));
    run = add_run({.dot = update, .left = left, .right = right});
    if (left.run != 0) write(runs_[left.run].dot, left.offset, *change.mutable_left());
    if (right.run != 0) write(runs_[right.run].dot, right.offset, *change.mutable_right());
  }
  change.set_replica(clocks::number(runs_[run].dot.replica));
  change.set_number(runs_[run].dot.number);
  change.set_offset(runs_[run].length);
  pieces_.insert(before, {run, runs_[run].length}, count, change.text());
  runs_[run].length += count;
  return change;
}

Change Text::erase(const Dot& /*update*/, size_t position, size_t count) {
  Change change;
  change.set_position(position);
  while (count > 0 && position < size()) {
    const auto spot = pieces_.at(static_cast<uint32_t>(position));
    const Pieces::Piece& piece = pieces_[spot.piece];
    const auto some = static_cast<uint32_t>(std::min<size_t>(count, piece.length - spot.offset));
    append_erased({piece.first.run, piece.first.offset + spot.offset}, some, change);
    pieces_.erase(spot.piece, spot.offset, some);
    count -= some;
  }
  return change;
}

void Text::append_erased(const Place& first, uint32_t count, Change& change) const {
  const Dot& dot = runs_[first.run].dot;
  if (change.erased_size() > 0) {
    Erased& last = *change.mutable_erased(change.erased_size() - 1);
    if (dot_of(last.replica(), last.number()) == dot &&
        last.offset() + last.count() == first.offset) {
      last.set_count(last.count() + count);
      return;
    }
  }
  Erased& more = *change.add_erased();
  more.set_replica(clocks::number(dot.replica));
  more.set_number(dot.number);
  more.set_offset(first.offset);
  more.set_count(count);
}

bool Text::apply(const Change& change) {
  std::vector<Change> ready;
  bool changed = !change.text().empty() && integrate(change, ready);
  integrate_all(std::move(ready));
  for (const Erased& erased : change.erased()) {
    if (!rules_.erases_by_name()) {
      return erase({}, change.position(), erased.count()).erased_size() > 0;
    }
    changed |=
        erase_range({dot_of(erased.replica(), erased.number()), erased.offset()}, erased.count());
  }
  return changed;
}

std::optional<Character> Text::missing_for(const Change& change) const {
  if (change.offset() > 0) {
    const Character before{dot_of(change.replica(), change.number()), change.offset() - 1};
    if (!is_here(before)) return before;
  }
  for (const Name* origin : {&change.left(), &change.right()}) {
    if (origin->number() != 0 && !is_here(named(*origin)) && rules_.waits()) return named(*origin);
  }
  return std::nullopt;
}

bool Text::integrate(const Change& change, std::vector<Change>& ready) {
  const Dot dot = dot_of(change.replica(), change.number());
  uint32_t run = run_of(dot);
  const auto count = static_cast<uint32_t>(count_characters(change.text()));
  if (change.offset() + count <= runs_[run].length) return false;
  if (const auto missing = missing_for(change)) {
    return waiting_[*missing].emplace(Character{dot, change.offset()}, change).second;
  }
  if (run == 0) {
    run = add_run({.dot = dot,
                   .left = place_of(named(change.left())),
                   .right = place_of(named(change.right()))});
  }
  const uint32_t known = runs_[run].length - change.offset();
  const std::string_view text = change.text();
  extend_run(run, count - known, text.substr(bytes_of(text, known)), ready);
  return true;
}

void Text::integrate_all(std::vector<Change> ready) {
  while (!ready.empty()) {
    const Change change = std::move(ready.back());
    ready.pop_back();
    integrate(change, ready);
  }
}

void Text::extend_run(uint32_t run, uint32_t count, std::string_view text,
                      std::vector<Change>& ready) {
  const Place first{run, runs_[run].length};
  Run more = runs_[run];
  more.left = left_origin(first);
  Pieces::Item left = 0;
  if (more.left.run != 0) {
    left = pieces_.holder(more.left);
    pieces_.split(left, more.left.offset + 1 - pieces_[left].first.offset);
  }
  pieces_.insert(place(more, left), first, count, text);
  pieces_.join(left);
  runs_[run].length += count;
  wake(run, first.offset, ready);
}

bool Text::erase_range(const Character& first, uint32_t count) {
  bool changed = false;
  Place at{run_of(first.run), first.offset};
  const uint32_t end = first.offset + std::min(count, UINT32_MAX - first.offset);
  const uint32_t known = std::min(end, runs_[at.run].length);
  while (at.offset < known) {
    const Pieces::Item holder = pieces_.holder(at);
    const Pieces::Piece& piece = pieces_[holder];
    const uint32_t offset = at.offset - piece.first.offset;
    const uint32_t some = std::min(known - at.offset, piece.length - offset);
    at.offset += some;
    if (piece.erased()) continue;
    pieces_.erase(holder, offset, some);
    changed = true;
  }
  return erased_ahead_.add({first.run, at.offset}, end - at.offset) || changed;
}

void Text::wake(uint32_t run, uint32_t from, std::vector<Change>& ready) {
  const Character first{runs_[run].dot, from};
  const Character end{runs_[run].dot, runs_[run].length};
  while (const auto erased = erased_ahead_.take(first, end.offset - from)) {
    erase_range(erased->first, erased->second);
  }
  for (auto at = waiting_.lower_bound(first); at != waiting_.end() && at->first < end;
       at = waiting_.erase(at)) {
    for (auto& [name, change] : at->second) ready.push_back(std::move(change));
  }
}

size_t Text::waiting() const {
  size_t count = erased_ahead_.size();
  for (const auto& [missing, changes] : waiting_) {
    for (const auto& [name, change] : changes) count += count_characters(change.text());
  }
  return count;
}

}  // namespace seedbed::text
