// Merging, serialization and parsing of the full state of a text.
//
// A State numbers the runs from 1 in the order of their dots, which is the same on all replicas:
//   replicas  per replica: its id and its number of runs.
//   runs      per run: its update number minus that of the replica's previous run, then its left
//             and its right origin. An origin is 0 if absent. Otherwise it is 1 + the distance to
//             the origin's run, followed by the offset in that run.
//   pieces    per piece, in text order: the distance from the previous piece's run, then twice the
//             length, plus 1 for a tombstone. The pieces of a run appear in order of offset.
// A distance is a difference of run numbers in zigzag encoding: 0, -1, 1, -2 become 0, 1, 2, 3.
#include <algorithm>
#include <tuple>
#include <utility>

#include "protocols/parts/text/characters.h"
#include "protocols/parts/text/text.h"

namespace seedbed::text {
namespace {

using Numbers = google::protobuf::RepeatedField<uint64_t>;

uint64_t to_zigzag(int64_t distance) {
  return distance < 0 ? ~static_cast<uint64_t>(distance) * 2 + 1
                      : static_cast<uint64_t>(distance) * 2;
}
int64_t from_zigzag(uint64_t number) {
  const auto half = static_cast<int64_t>(number / 2);
  return number % 2 == 0 ? half : ~half;
}

}  // namespace

class StateWriter {
 public:
  explicit StateWriter(const Text& text) : text_(text), numbers_(text.runs_.size()) {}

  State write() {
    uint32_t number = 0;
    for (const auto& [replica, runs] : text_.runs_by_replica_) {
      state_.add_replicas(clocks::number(replica));
      state_.add_replicas(runs.size());
      for (const uint32_t run : runs) numbers_[run] = ++number;
    }
    for (const auto& [replica, runs] : text_.runs_by_replica_) write_runs(runs);
    write_pieces();
    state_.set_text(text_.content());
    for (const auto& [missing, changes] : text_.waiting_) {
      for (const auto& [name, change] : changes) *state_.add_waiting() = change;
    }
    for (const auto& [first, count] : text_.erased_ahead_.ranges()) {
      Erased& erased = *state_.add_erased_ahead();
      erased.set_replica(clocks::number(first.run.replica));
      erased.set_number(first.run.number);
      erased.set_offset(first.offset);
      erased.set_count(count);
    }
    return std::move(state_);
  }

 private:
  void write_runs(const std::vector<uint32_t>& runs) {
    uint64_t previous = 0;
    for (const uint32_t number : runs) {
      const Text::Run& run = text_.runs_[number];
      state_.add_runs(run.dot.number - previous);
      previous = run.dot.number;
      for (const Place& origin : {run.left, run.right}) {
        state_.add_runs(origin.run == 0 ? 0 : 1 + to_zigzag(distance(number, origin.run)));
        if (origin.run != 0) state_.add_runs(origin.offset);
      }
    }
  }

  void write_pieces() {
    const Pieces& pieces = text_.pieces_;
    uint32_t previous = 0;
    for (Pieces::Item at = pieces[0].next; at != 0;) {
      const Pieces::Piece& first = pieces[at];
      uint64_t length = 0;
      do {
        length += pieces[at].length;
        at = pieces[at].next;
      } while (pieces[at].first ==
                   Place{first.first.run, first.first.offset + static_cast<uint32_t>(length)} &&
               pieces[at].erased() == first.erased());
      state_.add_pieces(to_zigzag(distance(previous, first.first.run)));
      state_.add_pieces(length * 2 + (first.erased() ? 1 : 0));
      previous = first.first.run;
    }
  }

  int64_t distance(uint32_t from, uint32_t to) const {
    return int64_t{numbers_[to]} - int64_t{numbers_[from]};
  }

  const Text& text_;
  std::vector<uint32_t> numbers_;  // maps the text's run numbers to the state's
  State state_;
};

// Parses and validates a state, which may be malformed.
class StateReader {
 public:
  explicit StateReader(const State& state, Text& text) : state_(state), text_(text) {}

  bool read() {
    if (!read_runs() || !read_pieces() || !add_runs()) return false;
    std::string_view left = state_.text();
    Pieces::Item last = 0;
    for (const Part& part : parts_) {
      const size_t bytes = part.erased ? 0 : bytes_of(left, part.length);
      last = text_.pieces_.insert(last, {numbers_[part.run], part.offset}, part.length,
                                  left.substr(0, bytes));
      left.remove_prefix(bytes);
    }
    for (const Change& change : state_.waiting()) text_.apply(change);
    Change erased;
    *erased.mutable_erased() = state_.erased_ahead();
    text_.apply(erased);
    return true;
  }

 private:
  struct Part {
    uint32_t run = 0;
    uint32_t offset = 0;
    uint32_t length = 0;
    bool erased = false;
  };
  // Returns the number at `at` and advances `at`; nullopt at the end of the list.
  static std::optional<uint64_t> next(const Numbers& numbers, int& at) {
    if (at >= numbers.size()) return std::nullopt;
    return numbers[at++];
  }

  bool read_runs() {
    int at = 0;
    runs_.emplace_back();
    for (int i = 0; i + 1 < state_.replicas_size(); i += 2) {
      Dot dot{clocks::ReplicaId{state_.replicas(i)}, 0};
      for (uint64_t left = state_.replicas(i + 1); left > 0; --left) {
        const auto step = next(state_.runs(), at);
        if (!step || *step == 0 || dot.number + *step < dot.number) return false;
        dot.number += *step;
        Text::Run run{.dot = dot};
        if (!read_origin(at, run.left) || !read_origin(at, run.right)) return false;
        runs_.push_back(run);
      }
    }
    return at == state_.runs_size();
  }

  bool read_origin(int& at, Place& origin) {
    const auto distance = next(state_.runs(), at);
    if (!distance) return false;
    if (*distance == 0) return true;
    const auto offset = next(state_.runs(), at);
    if (!offset || *offset > UINT32_MAX) return false;
    return step(runs_.size(), *distance - 1, origin.run) &&
           (origin.offset = static_cast<uint32_t>(*offset), true);
  }

  // Sets `run` to `from` plus the encoded `distance`. Returns false if that is out of range.
  static bool step(size_t from, uint64_t distance, uint32_t& run) {
    const int64_t to = static_cast<int64_t>(from) + from_zigzag(distance);
    run = static_cast<uint32_t>(to);
    return to > 0 && to <= UINT32_MAX;
  }

  bool read_pieces() {
    int at = 0;
    uint32_t run = 0;
    uint64_t visible = 0;
    while (const auto distance = next(state_.pieces(), at)) {
      const auto length = next(state_.pieces(), at);
      if (!length || *length < 2 || !step(run, *distance, run) || run >= runs_.size()) return false;
      const uint64_t all = runs_[run].length + *length / 2;
      if (*length / 2 > UINT32_MAX || all > UINT32_MAX) return false;
      parts_.push_back({.run = run,
                        .offset = runs_[run].length,
                        .length = static_cast<uint32_t>(*length / 2),
                        .erased = *length % 2 == 1});
      runs_[run].length = static_cast<uint32_t>(all);
      if (!parts_.back().erased) visible += parts_.back().length;
    }
    return visible == count_characters(state_.text());
  }

  // Adds the runs in topological order of their origins. Returns false if a run is empty, or if an
  // origin is invalid or part of a cycle.
  bool add_runs() {
    enum class Mark : uint8_t { kNew, kBegun, kDone };
    std::vector<Mark> marks(runs_.size(), Mark::kNew);
    numbers_.resize(runs_.size());
    marks[0] = Mark::kDone;
    std::vector<uint32_t> open;
    for (uint32_t first = 1; first < runs_.size(); ++first) {
      open.push_back(first);
      while (!open.empty()) {
        const uint32_t number = open.back();
        Text::Run run = runs_[number];
        if (marks[number] != Mark::kNew) {
          open.pop_back();
          if (marks[number] == Mark::kDone) continue;
          run.left.run = numbers_[run.left.run];
          run.right.run = numbers_[run.right.run];
          numbers_[number] = text_.add_run(run);
          marks[number] = Mark::kDone;
          continue;
        }
        marks[number] = Mark::kBegun;
        if (run.length == 0) return false;
        for (const Place& origin : {run.left, run.right}) {
          if (origin.run == 0) continue;
          if (origin.run >= runs_.size() || origin.offset >= runs_[origin.run].length) return false;
          if (marks[origin.run] == Mark::kBegun) return false;
          if (marks[origin.run] == Mark::kNew) open.push_back(origin.run);
        }
      }
    }
    return true;
  }

  const State& state_;
  Text& text_;
  std::vector<Text::Run> runs_;  // indexed by the state's run numbers
  std::vector<Part> parts_;
  std::vector<uint32_t> numbers_;  // maps the state's run numbers to the text's
};

State Text::state() const { return StateWriter(*this).write(); }

std::optional<Text> Text::from(const State& state, Rules rules) {
  Text text(rules);
  if (!StateReader(state, text).read()) return std::nullopt;
  return text;
}

bool Text::operator==(const Text& other) const {
  return state().SerializeAsString() == other.state().SerializeAsString();
}

bool Text::merge(const Text& other) {
  std::vector<Pieces::Item> pieces;
  for (Pieces::Item at = other.pieces_[0].next; at != 0; at = other.pieces_[at].next) {
    pieces.push_back(at);
  }
  // In the order of the run numbers of `other`, every run comes after its origins.
  std::sort(pieces.begin(), pieces.end(), [&](Pieces::Item a, Pieces::Item b) {
    const Place& first = other.pieces_[a].first;
    const Place& second = other.pieces_[b].first;
    return std::tie(first.run, first.offset) < std::tie(second.run, second.offset);
  });
  bool changed = false;
  std::vector<Change> ready;
  std::vector<uint32_t> numbers(other.runs_.size());
  const auto here = [&](const Place& place) { return Place{numbers[place.run], place.offset}; };
  for (const Pieces::Item item : pieces) {
    const Pieces::Piece& piece = other.pieces_[item];
    const Run& run = other.runs_[piece.first.run];
    uint32_t& number = numbers[piece.first.run];
    if (number == 0) number = run_of(run.dot);
    if (number == 0) {
      number = add_run({.dot = run.dot, .left = here(run.left), .right = here(run.right)});
    }
    const uint32_t end = piece.first.offset + piece.length;
    const uint32_t known = std::clamp(runs_[number].length, piece.first.offset, end);
    if (known < end) {
      const std::string_view text = other.pieces_.text_of(piece);
      extend_run(number, end - known, text.substr(bytes_of(text, known - piece.first.offset)),
                 ready);
      changed = true;
    }
    if (piece.erased()) {
      changed |= erase_range({run.dot, piece.first.offset}, known - piece.first.offset);
    }
  }
  integrate_all(std::move(ready));
  for (const auto& [missing, changes] : other.waiting_) {
    for (const auto& [name, change] : changes) changed |= apply(change);
  }
  for (const auto& [first, count] : other.erased_ahead_.ranges())
    changed |= erase_range(first, count);
  return changed;
}

size_t Text::memory() const {
  return pieces_.bytes() + runs_.capacity() * sizeof(Run) + runs_.size() * sizeof(uint32_t);
}

}  // namespace seedbed::text
