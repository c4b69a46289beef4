#include "sim/programs/requests/search/step_search.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/strings.h"
#include "sim/programs/requests/records.h"
#include "sim/programs/requests/search/experiment.h"
#include "sim/programs/requests/search/unseen_change.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

// For background work. The last one is Examples::wait_ms.
constexpr uint32_t kShortWaitMs = 3'000;
constexpr uint32_t kMediumWaitMs = 15'000;
constexpr size_t kMaxKindsOfUsers = 3;
constexpr size_t kMaxSingleNames = 12;
// A request is repeated this often. A larger number near it, such as a stock, raises that.
constexpr uint32_t kMinRepeats = 8;
constexpr uint32_t kMaxRepeats = 250;
constexpr uint32_t kTooManyRequests = 429;

// What a step does to the data.
struct Footprint {
  std::set<std::string> written;  // the subjects of records
  std::set<std::string> words;    // of its messages, among which are the tables that it reads
  std::set<std::string> peers;
  bool changes_rows = false;    // that were there before
  uint32_t largest_number = 0;  // in those rows, up to kMaxRepeats
  uint32_t wait_ms = 0;
  bool is_read_by_repetition = false;
  std::string unseen_change;    // why it seems to change something although `written` is empty
  std::vector<UserKind> kinds;  // of the other users that can take the step
};

// True if `reader` may read or write something that `writer` writes.
bool is_affected(const Footprint& reader, const Footprint& writer) {
  return std::ranges::any_of(writer.written, [&](const std::string& subject) {
    return reader.written.contains(subject) ||
           reader.words.contains(ascii_lower(subject.substr(subject.rfind('.') + 1)));
  });
}

void raise_to_number(uint32_t& largest, const std::string& text) {
  const double number = std::strtod(text.c_str() + (text.starts_with('"') ? 1 : 0), nullptr);
  if (number > largest && number <= kMaxRepeats) largest = static_cast<uint32_t>(number);
}

std::set<std::string> subjects_that_differ(const Outcome& one, const Outcome& other,
                                           const Masks& masks) {
  Trial trial;
  trial.set_way(Trial::KILL);  // so that the replies to the tested requests do not count
  *trial.add_allowed()->mutable_outcome() = other;
  std::set<std::string> subjects;
  for (const Difference& difference :
       mismatch_of(trial, one, masks).value_or(Mismatch()).differences)
    subjects.insert(difference.subject);
  return subjects;
}

void append(google::protobuf::RepeatedPtrField<Request>& list, const std::vector<Request>& more) {
  list.Add(more.begin(), more.end());
}

class StepSearch {
 public:
  StepSearch(SearchState& state, Visit visit)
      : state_(state), visit_(std::move(visit)), footprints_(visit_.steps.size()) {}

  void run() {
    for (step_ = 0; step_ < visit_.steps.size(); ++step_) {
      if (!step().has_succeeded) continue;
      state_.forget_results();
      state_.work = fmt::format("request {} of {}, {}", step_ + 1, visit_.steps.size(),
                                step().request.name());
      const Trial alone = trial_after(visit_.prefix_of(step_));
      state_.keep(alone, alone.before_size());
      if (examine_alone()) overlap_with_itself();
      // A read that asks a cache and a database can leave a stale value in the cache.
      if (step().writes || footprint().peers.size() > 1) overlap_with_earlier_steps();
    }
    // A read may come before the write that it can race with.
    for (step_ = 0; step_ < visit_.steps.size(); ++step_) {
      if (!step().writes && footprint().peers.size() > 1) overlap_with_later_steps();
    }
    try_scheduled_jobs();
    for (step_ = 0; step_ < visit_.steps.size(); ++step_) add_gap_of_control();
  }

 private:
  VisitStep& step() { return visit_.steps[step_]; }
  Footprint& footprint() { return footprints_[step_]; }

  // The present step after those of `prefix`.
  Trial trial_after(const std::vector<size_t>& prefix) {
    Trial trial;
    for (const size_t i : prefix) *trial.add_before() = visit_.steps[i].request;
    *trial.add_tested() = step().request;
    append(*trial.mutable_read(), visit_.reads());
    if (footprint().is_read_by_repetition) {
      *trial.add_read() = step().request;
      trial.mutable_read()->rbegin()->set_name(step().request.name() + " once more");
    }
    trial.set_wait_ms(std::min(std::max(footprint().wait_ms, kShortWaitMs), state_.long_wait_ms()));
    return trial;
  }

  // Otherwise each trial would cost time for all reads of the file.
  void keep_affected_reads(Trial& trial, const std::vector<size_t>& tested) const {
    std::set<std::string_view> affected;
    for (const size_t i : tested) {
      for (const std::string& subject : footprints_[i].written)
        affected.insert(name_in_subject(subject));
    }
    const auto is_idle = [&](const Request& read) {
      return has_safe_method(read) && read.capture().empty() && !affected.contains(read.name());
    };
    auto& reads = *trial.mutable_read();
    reads.erase(std::remove_if(reads.begin(), reads.end(), is_idle), reads.end());
  }

  // Returns true if the step is worth overlapping with itself.
  bool examine_alone() {
    const bool is_safe = has_safe_method(step().request);
    Trial trial = trial_after(visit_.prefix_of(step_));
    if (is_safe && !has_effect_on_rows(trial)) return false;
    step().writes = true;
    Experiment first(state_, trial);
    if (!first.serial({0}).is_finished() || !first.serial({}).is_finished()) return false;
    trial.set_wait_ms(footprint().wait_ms = wait_for_background_work(trial));
    find_names(trial);
    bool is_visible = examine_effect(trial);
    if (!is_visible && !is_safe && !visit_.is_login(step_))
      footprint().unseen_change = sign_of_change(state_, trial);
    // A login is slow, and changes nothing that could be compared.
    if (!is_visible && visit_.is_login(step_)) return false;
    if (!is_visible) {
      // The reply to a repetition may show what no row and no read does.
      footprint().is_read_by_repetition = true;
      is_visible = examine_effect(trial = trial_after(visit_.prefix_of(step_)));
    }
    keep_affected_reads(trial, {step_});
    if (footprint().peers.size() > 1) Experiment(state_, trial).overlap();
    Experiment(state_, trial).crowd();
    if (!is_visible) return true;
    // A request that counts twice would fail its cuts for the same reason.
    if (!fails_when_repeated(trial)) Experiment(state_, trial).cut();
    try_work(trial);
    Experiment(state_, trial).read_other_replicas();
    return true;
  }

  void try_work(const Trial& trial) {
    Experiment alone(state_, trial);
    if (!alone.compare_with_single_workers()) alone.cut_work();
  }

  // A job finds the data of all steps, so the last one that leaves some is enough.
  void try_scheduled_jobs() {
    for (step_ = visit_.steps.size(); step_-- > 0;) {
      if (footprint().written.empty() || step().request.method() == "DELETE") continue;
      state_.forget_results();
      state_.work = "scheduled jobs";
      Experiment alone(state_, trial_after(visit_.prefix_of(step_)));
      if (const std::optional<Trial> days = alone.with_scheduled_jobs()) try_work(*days);
      return;
    }
  }

  bool fails_when_repeated(const Trial& trial) {
    Experiment alone(state_, trial);
    if (state_.promises_one_effect(step().request)) return alone.repeat();
    const TrialResult& twice = alone.serial({0, 0});
    if (twice.is_finished() &&
        !subjects_that_differ(twice.outcome(), alone.serial({0}).outcome(), state_.masks).empty())
      add_once(*state_.summary.mutable_counts_twice(), step().request.name());
    return false;
  }

  // An effect that only the user's `accept` hides is in `written`, and is no gap.
  void add_gap_of_control() {
    const std::string& name = step().request.name();
    if (footprint().unseen_change.empty() || !footprint().written.empty() ||
        std::ranges::count(state_.summary.noticed(), name) > 0)
      return;
    state_.add_gap(
        {.kind = Gap::Kind::kUnnoticedEffect,
         .subject = name,
         .cause =
             fmt::format("{} {}, but no row and no reply that is compared shows an effect of it",
                         name, footprint().unseen_change),
         .remedy = "Add a request that reads what it changes, or repair it if it changes nothing"});
  }

  // Returns true if the outcome shows the effect of the step.
  bool examine_effect(const Trial& trial) {
    Experiment alone(state_, trial);
    alone.learn_masks({0});
    note_footprint(alone.serial({0}));
    footprint().written =
        subjects_that_differ(alone.serial({0}).outcome(), alone.serial({}).outcome(), state_.masks);
    return passes_control(alone);
  }

  bool passes_control(Experiment& experiment) {
    Summary& summary = state_.summary;
    const std::string& name = step().request.name();
    const bool is_noticed = experiment.notices_dropped_effect();
    if (is_noticed) add_once(*summary.mutable_noticed(), name);
    auto& unnoticed = *summary.mutable_unnoticed();
    unnoticed.erase(std::remove(unnoticed.begin(), unnoticed.end(), name), unnoticed.end());
    if (std::ranges::count(summary.noticed(), name) == 0) *unnoticed.Add() = name;
    return is_noticed;
  }

  bool has_effect_on_rows(Trial trial) {
    trial.clear_read();
    const TrialResult& result = state_.run(trial);
    note_footprint(result);
    if (result.outcome().record().empty()) return false;
    trial.clear_tested();
    return !subjects_that_differ(result.outcome(), state_.run(trial).outcome(), state_.masks)
                .empty();
  }

  void note_footprint(const TrialResult& result) {
    Footprint& own = footprint();
    for (const Message& message : result.message()) {
      for (std::string& word : words_in_message(message.text())) own.words.insert(std::move(word));
      own.peers.insert(message.peer());
    }
    for (const Record& record : result.outcome().record()) {
      if (!record.is_gone()) continue;
      own.changes_rows = true;
      for (const Field& field : record.field()) raise_to_number(own.largest_number, field.value());
    }
  }

  // The shortest wait after which the step has no further effect.
  uint32_t wait_for_background_work(Trial trial) {
    const auto outcome_after = [&](uint32_t wait_ms, bool sends) -> const Outcome& {
      Trial other = trial;
      other.set_wait_ms(wait_ms);
      if (!sends) other.clear_tested();
      return state_.run(other).outcome();
    };
    const uint32_t longest = state_.long_wait_ms();
    for (const uint32_t wait_ms : {kShortWaitMs, kMediumWaitMs}) {
      if (wait_ms >= longest) break;
      const auto later_changes = [&](bool sends) {
        return subjects_that_differ(outcome_after(wait_ms, sends), outcome_after(longest, sends),
                                    state_.masks);
      };
      const std::set<std::string> changes = later_changes(true);
      if (changes.empty() || std::ranges::includes(later_changes(false), changes)) return wait_ms;
    }
    return longest;
  }

  // The trial only has to show whether its request succeeds.
  bool succeeds(Trial trial) {
    trial.clear_read();
    trial.clear_wait_ms();
    const auto& answers = state_.run(trial).outcome().answer();
    return !answers.empty() && is_success(answers[0].status());
  }

  // A text is a name if the service also accepts another in its place.
  void find_names(Trial trial) {
    const auto takes_others = [&](const std::set<std::string>& texts) {
      *trial.mutable_tested(0) = visit_.renamed(step().request, texts, 1);
      return succeeds(trial);
    };
    std::set<std::string> texts = visit_.new_texts_of(step_, /*of_path=*/false);
    if (!texts.empty() && takes_others(texts)) step().names = std::exchange(texts, {});
    texts.merge(visit_.new_texts_of(step_, /*of_path=*/true));
    size_t tried = 0;
    for (const std::string& text : texts) {
      if (tried++ < kMaxSingleNames && takes_others({text})) step().names.insert(text);
    }
  }

  void overlap_with_itself() {
    const std::vector<size_t> prefix = visit_.prefix_of(step_);
    std::vector<UserKind>& kinds = footprint().kinds;
    for (const size_t root : visit_.roots_of(step_)) {
      for (const bool repeats_all : {false, true}) {
        if (kinds.size() == kMaxKindsOfUsers) break;
        const OtherUser other = visit_.other_user(step_, {root, repeats_all}, 1);
        Trial trial = trial_after(prefix);
        append(*trial.mutable_before(), other.before);
        *trial.mutable_tested(0) = other.tested;
        if (!succeeds(trial)) continue;
        kinds.push_back({root, repeats_all});
        break;
      }
    }
    std::vector<UserKind> all{UserKind()};
    all.insert(all.end(), kinds.begin(), kinds.end());
    if (std::ranges::any_of(all, [&](const UserKind& kind) { return overlap_users(kind, 1); }))
      return;
    std::set<uint32_t> limits;
    for (const UserKind& kind : all) {
      const uint32_t refused = first_refused_user(kind);
      if (refused > 1 && limits.insert(refused).second && overlap_users(kind, refused)) return;
    }
  }

  // The first user has the number 0.
  OtherUser user_of(const UserKind& kind, uint32_t number) {
    return number == 0 ? OtherUser{.tested = step().request}
                       : visit_.other_user(step_, kind, number);
  }

  // Overlaps the step of the user `last` with that of the user before, after all others had theirs.
  bool overlap_users(const UserKind& kind, uint32_t last) {
    Trial trial = trial_after(visit_.prefix_of(step_));
    keep_affected_reads(trial, {step_});
    trial.clear_tested();
    for (uint32_t number = 0; number <= last; ++number) {
      const OtherUser user = user_of(kind, number);
      append(*trial.mutable_before(), user.before);
      *(number + 1 < last ? trial.add_before() : trial.add_tested()) = user.tested;
      if (number == last) append(*trial.mutable_read(), user.reads);
    }
    state_.summary.set_pairs(state_.summary.pairs() + 1);
    Experiment pair(state_, trial);
    // At its limit, even a request without any other visible effect changes the reply to the next.
    if (last > 1 && footprint().written.empty()) passes_control(pair);
    return pair.overlap();
  }

  // Lets one user after another take the step. 0 if none is refused.
  uint32_t first_refused_user(const UserKind& kind) {
    const uint32_t repeats = number_of_repeats();
    for (const uint32_t users : std::set{std::min(kMinRepeats, repeats), repeats}) {
      Trial trial = trial_after(visit_.prefix_of(step_));
      std::vector<int> positions;
      for (uint32_t number = 0; number <= users; ++number) {
        const OtherUser user = user_of(kind, number);
        append(*trial.mutable_before(), user.before);
        positions.push_back(trial.before_size());
        *trial.add_before() = user.tested;
      }
      trial.clear_tested();
      trial.clear_read();
      const auto& statuses = state_.run(trial).status_before();
      for (uint32_t number = 0; number <= users && positions[number] < statuses.size(); ++number) {
        const uint32_t status = statuses[positions[number]];
        if (!is_success(status)) return status == kTooManyRequests ? 0 : number;
      }
      // Each of these users needs several requests, and uses nothing up that the others share.
      if (kind.root && *kind.root != step_ && visit_.roots_of(step_).size() == 1) break;
    }
    return 0;
  }

  uint32_t number_of_repeats() {
    if (state_.examples().has_max_repeats()) return state_.examples().max_repeats();
    uint32_t largest = footprint().largest_number;
    for (const size_t i : visit_.prefix_of(step_)) {
      const std::vector<size_t> roots = visit_.roots_of(step_);
      if (!visit_.needs(step_, i) && std::ranges::count(roots, i) == 0) continue;
      for (const Slot& slot : slots_of(visit_.steps[i].request)) {
        if (slot.part == Slot::Part::kJsonValue) raise_to_number(largest, slot.text);
      }
    }
    return std::max(largest, kMinRepeats);
  }

  void overlap_with_earlier_steps() {
    const std::vector<size_t> prefix = visit_.prefix_of(step_);
    for (size_t i = prefix.size(); i-- > 0;) {
      const size_t earlier = prefix[i];
      const Footprint& other = footprints_[earlier];
      if (!is_affected(footprint(), other) && !is_affected(other, footprint())) continue;
      std::vector<size_t> rest = prefix;
      std::erase_if(rest, [&](size_t one) { return one == earlier || visit_.needs(one, earlier); });
      Trial trial = trial_after(rest);
      *trial.add_tested() = visit_.steps[earlier].request;
      if (visit_.needs(step_, earlier)) {
        // The earlier step must come first, so another user takes it once more.
        if (!other.changes_rows) continue;
        const OtherUser user =
            visit_.other_user(earlier, other.kinds.empty() ? UserKind() : other.kinds.back(), 1);
        trial = trial_after(prefix);
        append(*trial.mutable_before(), user.before);
        *trial.add_tested() = user.tested;
      }
      trial.set_wait_ms(std::max(trial.wait_ms(), other.wait_ms));
      overlap_both_ways(std::move(trial), earlier);
    }
  }

  void overlap_with_later_steps() {
    const size_t read = step_;
    for (++step_; step_ < visit_.steps.size(); ++step_) {
      if (!is_affected(footprints_[read], footprint())) continue;
      state_.forget_results();
      Trial trial = trial_after(visit_.prefix_of(step_));
      *trial.add_tested() = visit_.steps[read].request;
      overlap_both_ways(std::move(trial), read);
    }
    step_ = read;
  }

  void overlap_both_ways(Trial trial, size_t other_step) {
    keep_affected_reads(trial, {step_, other_step});
    state_.summary.set_pairs(state_.summary.pairs() + 1);
    if (Experiment(state_, trial).overlap()) return;
    trial.mutable_tested()->SwapElements(0, 1);
    Experiment(state_, trial).overlap();
  }

  SearchState& state_;
  Visit visit_;
  std::vector<Footprint> footprints_;  // of each step so far
  size_t step_ = 0;
};

}  // namespace

void search_steps(SearchState& state, Visit visit) { StepSearch(state, std::move(visit)).run(); }

}  // namespace seedbed::examples
