#include "protocols/outbox/invariants.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/parts/services/invariants_progress.h"
#include "protocols/parts/storage/invariants_checkpoint.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"

namespace seedbed::outbox {
namespace {

constexpr uint64_t kNumbersPerClient = 1'000'000;  // as ClientPlan::first_id counts

std::string in_words(const EventId& id) {
  return fmt::format("operation {} of client {}", id.operation, id.client);
}

// As people find it in messages and records.
std::string short_name(const EventId& id) { return fmt::format("c{}.{}", id.client, id.operation); }

std::optional<uint64_t> hash_of(const std::string* value) {
  return value == nullptr ? std::nullopt : std::optional(hash_bytes(*value));
}

// The events that a state holds for others, by number.
const std::map<uint64_t, Event>& events_of(const DatabaseState& state) { return state.rows(); }
const std::map<uint64_t, Event>& events_of(const QueueState& state) { return state.events(); }
const std::map<uint64_t, Event>& events_of(const ConsumerState& /*state*/) {
  static const std::map<uint64_t, Event> kNone;
  return kNone;
}

std::multiset<EventId> ids_in(const std::map<uint64_t, Event>& events) {
  std::multiset<EventId> ids;
  for (const auto& [number, event] : events) ids.insert(event.id);
  return ids;
}

class Outbox final : public Checker {
 public:
  Outbox(Disks disks, Parts parts)
      : Checker("Outbox"), disks_(std::move(disks)), parts_(std::move(parts)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart);
  }
  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    if (event.kind != EventKind::kDurable) return;
    if (event.node == parts_.consumer) look_at_effects(event);
    if (event.node == parts_.database || event.node == parts_.queue) look_for_lost(event);
  }
  void finish() override { evaluated(disks_->committed().size()); }

 private:
  void look_at_effects(const TraceEvent& event) {
    for (const EventId& id : disks_->changed()) {
      const auto effects = disks_->effects().find(id);
      if (effects == disks_->effects().end()) continue;
      const uint64_t times = effects->second;
      const auto committed = disks_->committed().find(id);
      if (committed == disks_->committed().end()) {
        violate(event,
                fmt::format("the consumer acted on {}, which the database has not committed",
                            in_words(id)),
                uncommitted(event, id),
                {.actual = fmt::format("{} was put into the queue before the database (n{}) had "
                                       "committed it",
                                       short_name(id), number(parts_.database)),
                 .expected = "only the outbox feeds the queue, with what is committed",
                 .decided = disks_->queued(id),
                 .keys = disks_->keys_of(id)});
      } else if (times > 1) {
        violate(event, fmt::format("the consumer acted {} times on {}", times, in_words(id)),
                and_now(disks_->firsts(id),
                        fact(event, fmt::format("writes the effect of {} again", short_name(id)))),
                {.actual = fmt::format("{} effects of one event", times),
                 .expected = "one: the queue may deliver an event again, and the consumer's inbox "
                             "knows it",
                 .keys = disks_->keys_of(id)});
      }
    }
    if (disks_->mistaken()) {
      violate(event,
              fmt::format("the consumer acted on {} as if it had changed {}",
                          in_words(disks_->mistaken()->id), in_quotes(disks_->mistaken()->key)),
              {fact(event, "writes the effect of something else")},
              {.actual = in_quotes(disks_->mistaken()->key),
               .expected = "the key that the transaction changed",
               .keys = disks_->keys_of(disks_->mistaken()->id)});
    }
    if (disks_->consumer().seen() != disks_->seen()) report_totals(event);
  }

  void report_totals(const TraceEvent& event) {
    std::map<std::string, std::pair<uint64_t, uint64_t>> totals;  // actual and expected
    for (const auto& [key, count] : disks_->consumer().seen()) totals[key].first = count;
    for (const auto& [key, count] : disks_->seen()) totals[key].second = count;
    for (const auto& [key, total] : totals) {
      if (total.first == total.second) continue;
      violate(
          event,
          fmt::format("the consumer's total for {} differs from the events that it has processed",
                      in_quotes(key)),
          {fact(event, "writes an effect")},
          {.actual = fmt::to_string(total.first),
           .expected = fmt::to_string(total.second),
           .keys = {key}});
    }
  }

  void look_for_lost(const TraceEvent& event) {
    for (const EventId& id : disks_->changed()) {
      if (!disks_->open().contains(id) || disks_->is_pending(id)) continue;
      violate(event,
              fmt::format("{} is committed, but neither outbox nor queue has its event, and the "
                          "consumer has not acted on it",
                          in_words(id)),
              and_now(disks_->firsts(id), loss(event, id)),
              {.actual = "no row in the outbox, no event in the queue, no effect",
               .expected = expected_of_loss(event),
               .keys = disks_->keys_of(id)});
    }
    for (const EventId& id : disks_->changed()) {
      const auto committed = disks_->committed().find(id);
      const uint64_t times = committed == disks_->committed().end() ? 0 : committed->second;
      if (times <= 1) continue;
      violate(event, fmt::format("{} was committed {} times", in_words(id), times),
              and_now(disks_->firsts(id),
                      fact(event, "commits it again: it came under another idempotency key")),
              {.actual = fmt::format("{} transactions", times),
               .expected = "one: a request that is sent again has the key of the first, and is "
                           "answered from the table",
               .keys = disks_->keys_of(id)});
    }
  }

  std::vector<Fact> uncommitted(const TraceEvent& event, const EventId& id) const {
    std::vector<Fact> facts;
    if (const auto queued = disks_->queued(id)) facts.push_back(*queued);
    facts.push_back(fact(event, "writes the effect of " + short_name(id)));
    return facts;
  }

  // How the last trace of it went.
  Fact loss(const TraceEvent& event, const EventId& id) const {
    if (event.node == parts_.queue) {
      return fact(event,
                  fmt::format("forgets {}: the consumer (n{}) had acknowledged it, and has no "
                              "effect of it on its disk",
                              short_name(id), number(parts_.consumer)));
    }
    const std::vector<Fact> firsts = disks_->firsts(id);
    const bool at_once = !firsts.empty() && firsts.front().event == event.index;
    return fact(event, at_once
                           ? fmt::format("puts no row for {} into the outbox", short_name(id))
                           : fmt::format("deletes the row of {}, which is not in the queue (n{})",
                                         short_name(id), number(parts_.queue)));
  }

  std::string expected_of_loss(const TraceEvent& event) const {
    return event.node == parts_.queue
               ? "an acknowledgement only when the effect is on the consumer's disk"
               : "a row in the outbox, by the same transaction, until the queue has the event";
  }

  static std::vector<Fact> and_now(std::vector<Fact> facts, Fact now) {
    facts.push_back(std::move(now));
    return facts;
  }

  Disks disks_;
  Parts parts_;
};

class Durability final : public Checker {
 public:
  explicit Durability(Disks disks) : Checker("Durability"), disks_(std::move(disks)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kReturn, EventKind::kSend);
  }
  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    last_ = {.index = event.index, .time = event.time, .kind = event.kind, .node = event.node};
    if (event.kind == EventKind::kStart) look_for_lost();
    if (event.kind == EventKind::kSend) look_for_shown(event);
    if (event.kind != EventKind::kReturn || event.name == kGet) return;
    if (outcome_from(event.value) != Outcome::kOk) return;
    const auto* answer = payload_if<history::Operation>(event);
    const EventId id{.client = static_cast<uint32_t>(event.id / kNumbersPerClient),
                     .operation = event.id % kNumbersPerClient};
    if (answer != nullptr && answer->output() == kMismatch) return look_for_event(event, id);
    evaluated();
    told_ = std::max(told_, disks_->place_of(id));
    if (disks_->place_of(id) != 0) return;
    violate(event,
            fmt::format("{} was acknowledged, but is not on the database's disk", in_words(id)),
            {fact(event, "is told that it is done")},
            {.actual = fmt::format("the database (n{}) says that {} is done, and its disk has no "
                                   "record of it",
                                   number(disks_->parts().database), short_name(id)),
             .expected = "its record on the disk before the database answers",
             .keys = disks_->keys_of(id)});
  }
  void finish() override { look_for_lost(); }

 private:
  void look_for_event(const TraceEvent& event, const EventId& id) {
    if (disks_->place_of(id) == 0) return;
    std::vector<Fact> facts = disks_->firsts(id);
    facts.push_back(fact(event, "receives a mismatch"));
    violate(event,
            fmt::format("{} ended in a mismatch, but the database has committed its event",
                        in_words(id)),
            std::move(facts),
            {.actual = "an event",
             .expected = "no event without a change",
             .keys = disks_->keys_of(id)});
  }

  void look_for_shown(const TraceEvent& event) {
    if (event.node != disks_->parts().database) return;
    const auto* row = payload_as<wire::Select::Response>(event);
    if (row == nullptr || !row->found()) return;
    evaluated();
    if (disks_->has_held(row->value())) return;
    violate(event,
            fmt::format("n{} is shown {}, which has never been on the database's disk",
                        number(event.peer), in_quotes(row->value())),
            {fact(event, "shows what a power cut would take back")},
            {.actual = in_quotes(row->value()), .expected = "a value that is on the disk"});
  }

  void look_for_lost() {
    if (told_ <= disks_->database_end()) return;
    violate(last_,
            fmt::format("the database's log ends with record {}, and clients were told of what "
                        "stood at {}",
                        disks_->database_end(), told_),
            {fact(last_, "the disk has lost what was durable")},
            {.actual = fmt::format("the last record is {}", disks_->database_end()),
             .expected = fmt::format("{} or a later one", told_)});
  }

  Disks disks_;
  uint64_t told_ = 0;  // of what clients know to be done, the last record
  TraceEvent last_;    // without its texts
};

class PublishedDurable final : public Checker {
 public:
  explicit PublishedDurable(Disks disks) : Checker("PublishedDurable"), disks_(std::move(disks)) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kSend);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::Poll::Response, wire::Publish::Request, wire::Pull::Response>(topic);
  }

  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    if (event.kind != EventKind::kSend) return;
    if (const auto* poll = payload_as<wire::Poll::Response>(event)) {
      for (const auto& row : poll->rows())
        judge(event, row.event(), disks_->was_committed(from_wire(row.event())), "database");
    } else if (const auto* publish = payload_as<wire::Publish::Request>(event)) {
      for (const wire::Event& one : publish->events())
        judge(event, one, disks_->was_committed(from_wire(one)), "database");
    } else if (const auto* pull = payload_as<wire::Pull::Response>(event)) {
      for (const auto& one : pull->deliveries())
        judge(event, one.event(), disks_->was_queued(one.number(), from_wire(one.event())),
              "queue");
    }
  }

  void finish() override { evaluated(disks_->committed().size()); }

 private:
  void judge(const TraceEvent& event, const wire::Event& sent, bool durable,
             std::string_view owner) {
    evaluated();
    if (durable) return;
    const std::string name = short_name(from_wire(sent).id);
    violate(event,
            fmt::format("n{} sends the event {} to n{}, and the {}'s disk does not have it",
                        number(event.node), name, number(event.peer), owner),
            {fact(event, "sends " + name)},
            {.actual = fmt::format("{} is on its way, and a crash of the {} could still erase it",
                                   name, owner),
             .expected = "an event is passed on only once it is durable",
             .keys = {name, sent.key()}});
  }

  Disks disks_;
};

class PermitsOnce final : public Checker {
 public:
  explicit PermitsOnce(NodeId cache) : Checker("PermitsOnce"), cache_(cache) {}
  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  void on_event(const TraceEvent& event) override {
    if (event.node != cache_) return;
    const auto* answer = payload_as<wire::Remember::Response>(event);
    if (answer == nullptr || answer->permit() == 0) return;
    evaluated();
    const Fact gives = fact(event, fmt::format("gives permit {}", answer->permit()));
    const auto [first, is_new] = given_.try_emplace(answer->permit(), gives);
    if (is_new) return;
    violate(event,
            fmt::format("the cache gives n{} permit {}, which it has given before",
                        number(event.peer), answer->permit()),
            {first->second, gives},
            {.actual = fmt::format("permit {} twice", answer->permit()),
             .expected = "a new number, also after a restart: else a slow reader fills the cache "
                         "with an old value"});
  }

 private:
  NodeId cache_;
  std::map<uint64_t, Fact> given_;
};

class OutboxDrained final : public Checker, public WorkMeter {
 public:
  OutboxDrained(Disks disks, Parts parts)
      : Checker("OutboxDrained"),
        disks_(std::move(disks)),
        parts_(std::move(parts)),
        promised_(parts_.complete) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kOutside, EventKind::kHeal,
                      EventKind::kEnd, EventKind::kReached);
  }
  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    if (event.kind == EventKind::kReached && event.node == parts_.queue && !came_again_ &&
        event.name == "outbox.published_again") {
      came_again_ = fact(event, "is sent an event that it still holds, and keeps it twice");
    }
    if (event.kind == EventKind::kHeal) healed_ = true;
    if (event.kind == EventKind::kEnd) end_ = event.index;
    if (event.kind != EventKind::kOutside) return;
    const bool alone = event.node == parts_.database || event.node == parts_.queue ||
                       event.node == parts_.consumer;
    if (alone) promised_ = false;
  }
  WorkLeft work_left() const override {
    return {.unit = "unprocessed events", .amount = promised_ ? disks_->open().size() : 0};
  }
  void finish() override {
    evaluated(disks_->committed().size());
    if (!promised_ || !healed_ || disks_->open().empty()) return;
    const EventId& first = *disks_->open().begin();
    std::vector<Fact> facts = disks_->firsts(first);
    const std::string twice = held_twice();
    if (!twice.empty() && came_again_) facts.insert(facts.begin(), *came_again_);
    Contrast contrast{
        .actual = fmt::format("{} events wait; {} in the queue, {} in the outbox{}",
                              disks_->open().size(), disks_->queue().events().size(),
                              disks_->database().rows().size(), twice),
        .expected = twice.empty()
                        ? "none, some time after the faults"
                        : "each event in the queue once: what comes again is known there"};
    contrast.keys = disks_->keys_of(first);
    if (!twice.empty()) contrast.decided = came_again_;
    conclude(
        CheckStatus::kLiveness,
        fmt::format("in the end the consumer has not acted on {} of the events, the first of {}",
                    disks_->open().size(), in_words(first)),
        std::move(facts), end_, std::move(contrast));
  }

 private:
  // If the queue is longer than it need be: by how much, and the worst example.
  std::string held_twice() const {
    std::map<EventId, size_t> copies;
    for (const auto& [number, event] : disks_->queue().events()) ++copies[event.id];
    const auto most =
        std::max_element(copies.begin(), copies.end(),
                         [](const auto& a, const auto& b) { return a.second < b.second; });
    if (most == copies.end() || most->second < 2) return "";
    return fmt::format(
        ". The queue (n{}) holds {} events, some of them again and again: {} {} times",
        number(parts_.queue), copies.size(), short_name(most->first), most->second);
  }

  Disks disks_;
  Parts parts_;
  bool promised_;
  bool healed_ = false;
  EventIndex end_ = kNoEvent;
  std::optional<Fact> came_again_;
};

}  // namespace

template <class State>
auto PartDisks::apply(Disk<State>& disk, const storage::RecordView& record) {
  const std::map<uint64_t, Event>& events = events_of(disk.state);
  // A record that removes an event begins with its number.
  const auto named = events.find(ByteReader(record.payload).u64());
  const std::optional<std::pair<uint64_t, EventId>> before =
      named == events.end() ? std::nullopt
                            : std::optional(std::pair(named->first, named->second.id));
  const uint64_t last = events.empty() ? 0 : events.rbegin()->first;
  auto change = disk.state.take(record.type, record.payload);
  if (before && !events.contains(before->first)) {
    if (const auto held = disk.held.find(before->second); held != disk.held.end())
      disk.held.erase(held);
    changed_.insert(before->second);
  }
  if (!events.empty() && events.rbegin()->first > last)
    disk.held.insert(events.rbegin()->second.id);
  if (disk.held.size() != events.size()) {  // the record did more than that
    changed_.insert(disk.held.begin(), disk.held.end());
    disk.held = ids_in(events);
  }
  return change;
}

template <class State, class OnRecord>
void PartDisks::follow(Disk<State>& disk, const TraceEvent& event, OnRecord on_record) {
  const auto restart = [&](const std::optional<storage::CheckpointView>& checkpoint) {
    disk.state = State();
    if (checkpoint) {
      const State& due = disk.replay.behind(checkpoint->lsn);
      const bool same = disk.state.restore(checkpoint->state) && disk.state == due;
      note_checkpoint(same ? "" : storage::checkpoint_flaw(due, checkpoint->state), event.node,
                      checkpoint->lsn);
    }
    changed_.insert(disk.held.begin(), disk.held.end());
    disk.held = ids_in(events_of(disk.state));
  };
  disk.log.follow(event, restart, [&](const storage::RecordView& record) {
    disk.replay.add(record);
    const auto change = apply(disk, record);
    if (record.lsn <= disk.lsn) return;
    disk.lsn = record.lsn;
    on_record(change, record.payload);
  });
}

void PartDisks::follow(const TraceEvent& event) {
  if (event.kind != EventKind::kDurable && event.kind != EventKind::kStart) return;
  if (event.index <= seen_ && event.index != kNoEvent) return;
  seen_ = event.index;
  changed_.clear();
  if (event.node == parts_.database) {
    follow(database_, event, [&](const auto& change, std::string_view) {
      if (!change || !change->committed) return;
      ++committed_[*change->committed];
      changed_.insert(*change->committed);
      Place& place = places_[*change->committed];
      place.lsn = database_.lsn;
      if (place.event == kNoEvent) place = {database_.lsn, event.index, event.time};
      keys_[*change->committed] = change->key;
      const std::string* value = database_.state.store().value(change->key);
      if (value != nullptr) held_.insert(hash_bytes(*value));
      versions_[change->key].push_back({.durable = event.time, .hash = hash_of(value)});
      if (!effects_.contains(*change->committed)) open_.insert(*change->committed);
    });
  } else if (event.node == parts_.queue) {
    follow(queue_, event, [&](bool, std::string_view) {
      if (queue_.state.last() > published_.size()) {
        published_.push_back({queue_.lsn, event.index, event.time});
        if (!queue().events().empty()) ever_queued_.insert(*queue().events().rbegin());
      }
    });
  } else if (event.node == parts_.consumer) {
    follow(consumer_, event, [&](bool is_effect, std::string_view payload) {
      if (!is_effect) return;
      ByteReader in(payload);
      Event effect = read_event(in);
      ++effects_[effect.id];
      changed_.insert(effect.id);
      open_.erase(effect.id);
      acted_.try_emplace(effect.id, Place{consumer_.lsn, event.index, event.time});
      ++seen_by_key_[effect.key];
      const auto key = keys_.find(effect.id);
      if (key != keys_.end() && key->second != effect.key) mistaken_ = std::move(effect);
    });
  }
}

bool PartDisks::held_since(const std::string& key, const std::string* value, Time since) const {
  const auto versions = versions_.find(key);
  if (versions == versions_.end()) return value == nullptr;
  const std::optional<uint64_t> hash = hash_of(value);
  for (auto version = versions->second.rbegin(); version != versions->second.rend(); ++version) {
    if (version->hash == hash) return true;
    if (version->durable < since) return false;
  }
  return value == nullptr;
}

bool PartDisks::was_queued(uint64_t number, const Event& event) const {
  const auto queued = ever_queued_.find(number);
  return queued != ever_queued_.end() && queued->second == event;
}

bool PartDisks::was_committed(const Event& event) const {
  const auto key = keys_.find(event.id);
  return key != keys_.end() && key->second == event.key;
}

uint64_t PartDisks::place_of(const EventId& cause) const {
  const auto place = places_.find(cause);
  return place == places_.end() ? 0 : place->second.lsn;
}

std::vector<std::string> PartDisks::keys_of(const EventId& cause) const {
  std::vector<std::string> keys{short_name(cause)};
  if (const auto key = keys_.find(cause); key != keys_.end()) keys.push_back(key->second);
  return keys;
}

std::optional<Fact> PartDisks::queued(const EventId& cause) const {
  for (const auto& [number, event] : queue_.state.events()) {
    if (event.id != cause || number > published_.size()) continue;
    const Place& place = published_[number - 1];
    return Fact{place.event, place.time, parts_.queue,
                fmt::format("has c{}.{} in the queue", cause.client, cause.operation)};
  }
  return std::nullopt;
}

std::vector<Fact> PartDisks::firsts(const EventId& cause) const {
  std::vector<Fact> facts;
  if (const auto place = places_.find(cause); place != places_.end()) {
    facts.push_back(
        {place->second.event, place->second.time, parts_.database,
         fmt::format("commits c{}.{} for the first time", cause.client, cause.operation)});
  }
  if (const auto place = acted_.find(cause); place != acted_.end()) {
    facts.push_back(
        {place->second.event, place->second.time, parts_.consumer,
         fmt::format("acts on c{}.{} for the first time", cause.client, cause.operation)});
  }
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event < b.event; });
  return facts;
}

std::unique_ptr<Checker> make_outbox(Disks disks, const Parts& parts) {
  return std::make_unique<Outbox>(std::move(disks), parts);
}
std::unique_ptr<Checker> make_checkpoint_ok(Disks disks) {
  return std::make_unique<storage::CheckpointOk<PartDisks>>(
      std::move(disks), [](const PartDisks& view) { return view.committed().size(); });
}
std::unique_ptr<Checker> make_durability(Disks disks) {
  return std::make_unique<Durability>(std::move(disks));
}
std::unique_ptr<Checker> make_published_durable(Disks disks) {
  return std::make_unique<PublishedDurable>(std::move(disks));
}

std::unique_ptr<Checker> make_permits_once(NodeId cache) {
  return std::make_unique<PermitsOnce>(cache);
}
std::unique_ptr<Checker> make_drained(Disks disks, const Parts& parts) {
  return std::make_unique<OutboxDrained>(std::move(disks), parts);
}
std::unique_ptr<Checker> make_progress(const Parts& parts, const std::vector<NodeId>& clients,
                                       Duration bound, Duration patience) {
  return std::make_unique<services::ServedAgain>(parts.complete, clients, bound, patience);
}

}  // namespace seedbed::outbox
