// Invariants:
//   1. The replica's own entries in visible_ are on its disk.
//   2. Nobody, client or replica, is told anything that is not in visible_.
#include "protocols/crdt_counter/replica.h"

#include <fmt/format.h>

#include <utility>

#include "protocols/parts/final_reads/final_reads.pb.h"
#include "sim/core/join.h"
#include "sim/world/shown_state.h"

namespace seedbed::crdt_counter {
namespace {

constexpr Site kPartner("crdt_counter.gossip_partner", ChoiceClass::kAmbient);
// It gossips as version 1 does.
constexpr Site kTellAll("crdt_counter.tell_all", ChoiceClass::kFault);
// It tells nobody this time.
constexpr Site kSilent("crdt_counter.silent", ChoiceClass::kFault);
// It lets more requests gather, so many milliseconds, before it saves them.
constexpr Site kLateSave("crdt_counter.late_save", ChoiceClass::kFault);
constexpr Duration kRetrySave = 10ms;
constexpr Duration kConnect = 500ms;
// Rounds of gossip until it says again what it knows, even if that is nothing new.
constexpr uint64_t kReportEvery = 8;

// Reports the first counters to the page's picture, with [added, taken] for each replica.
[[gnu::cold]] void show_counters(Env& env, const StateReport& state) {
  constexpr size_t kMaxCounters = 4;
  std::vector<std::string> counters;
  for (const Counter& counter : state.counters()) {
    if (counters.size() == kMaxCounters) break;
    std::vector<std::string> entries;
    for (const auto& entry : counter.entries()) {
      entries.push_back(
          fmt::format(R"("n{}":[{},{}])", entry.replica(), entry.added(), entry.taken()));
    }
    counters.push_back(
        fmt::format("{}:{{{}}}", shown_string(counter.key()), join_with(entries, ",")));
  }
  show_state(env, fmt::format(R"({{"pn_counters":{{{}}}}})", join_with(counters, ",")));
}

}  // namespace

Replica::Replica(Env& env, ReplicaOptions options)
    : env_(env), options_(std::move(options)), changed_(env.scheduler()), saved_(env.scheduler()) {
  if (options_.version == Version::k2) news_.emplace(env.incarnation(), options_.rules);
  if (options_.escrow) escrow_.emplace(options_.replicas);
}

void Replica::start() {
  Result<OwnState> saved = load_own(env_.disk());
  if (saved && options_.rules.reads_change_files()) {
    saved = load_changes(env_.disk(), *std::move(saved));
  }
  if (!saved && saved.error() != Error::kCorrupt) env_.fail_stop("the disk failed");
  if (!saved) {
    // To begin again with less than others have seen would make them ignore the next increments.
    env_.reached("crdt_counter.refused_to_start");
    return;
  }
  if (options_.rules.secures_what_it_found() && !secure_own(env_.disk())) {
    env_.fail_stop("the disk failed");
  }
  own_ = *std::move(saved);
  if (!own_.counters.empty()) env_.reached("crdt_counter.recovered");
  saving_.merge(own_.counters);
  visible_.merge(own_.counters);
  if (news_) {
    if (!own_.learned.empty()) env_.reached("crdt_counter.knew_others_at_start");
    visible_.merge(own_.learned);
  }
  own_.learned.clear();
  report_recovery();
  report();

  env_.on<Gossip>([this](NodeId from, const Gossip& gossip) { take_in(from, gossip); });
  serve_counters();
  if (options_.version == Version::k2 && options_.accounts) serve_accounts();
  env_.spawn("save", [this] { keep_saving(); });
  if (options_.connections) {
    listen();
    const std::vector<NodeId> peers = others();
    const Duration interval = options_.gossip_interval * static_cast<int64_t>(peers.size());
    for (const NodeId peer : peers) {
      env_.spawn("gossip", [this, peer, interval] { keep_connected(peer, interval); });
    }
  } else {
    env_.spawn("gossip", [this] { keep_gossiping(); });
  }
}

void Replica::listen() {
  connections_ = std::make_unique<Connections>(env_);
  connections_->listen([this](Connection connection) {
    for (Gossip gossip; connection.receive_into(gossip);) take_in(connection.peer(), gossip);
  });
}

void Replica::serve_counters() {
  env_.serve<Read>([this](NodeId, const Read::Request& request) -> Result<Read::Response> {
    Read::Response response;
    response.set_value(value_of(request.key()));
    return response;
  });
  env_.serve<final_reads::Scan>([this](NodeId, const final_reads::Scan::Request& request) {
    final_reads::Scan::Response response;
    response.set_round(request.round());
    for (const Counter& counter : visible_.report().counters()) {
      final_reads::Row& row = *response.add_rows();
      row.set_key(counter.key());
      row.set_value(fmt::to_string(value_of(counter.key())));
    }
    return Result<final_reads::Scan::Response>(std::move(response));
  });
  env_.serve<Increment>(
      [this](NodeId from, const Increment::Request& request) -> Result<Increment::Response> {
        const auto counted = once(from, request.operation(), [&] {
          own(request.key()).increment(env_.self(), request.amount());
          return COUNTED;
        });
        if (!counted) return Error::kTimeout;
        Increment::Response response;
        response.set_operation(request.operation());
        return response;
      });
  env_.serve<Decrement>(
      [this](NodeId from, const Decrement::Request& request) -> Result<Decrement::Response> {
        const auto counted = once(from, request.operation(), [&] {
          own(request.key()).decrement(env_.self(), request.amount());
          return COUNTED;
        });
        if (!counted) return Error::kTimeout;
        Decrement::Response response;
        response.set_operation(request.operation());
        return response;
      });
}

std::optional<Answer> Replica::once(NodeId client, uint64_t operation,
                                    const std::function<Answer()>& change) {
  LastOperation& last = own_.last_operations[client];
  if (options_.rules.counts(last.number, operation)) {
    last = {.number = operation, .answer = change()};
    change_own();
  } else {
    env_.reached("crdt_counter.request_came_again");
    if (operation < last.number) return std::nullopt;
  }
  const Answer answer = last.answer;
  make_visible();
  return answer;
}

PNCounter& Replica::own(const std::string& key) {
  unsaved_.push_back(key);
  return own_.counters[key];
}

void Replica::change_own() {
  ++changes_;
  changed_.notify_all();
}

void Replica::make_visible() {
  const uint64_t mine = changes_;
  while (visible_changes_ < mine) saved_.wait();
}

void Replica::keep_saving() {
  for (;;) {
    while (visible_changes_ == changes_) changed_.wait();
    if (const uint64_t late = env_.buggify(kLateSave, 30)) {
      env_.sleep(std::chrono::milliseconds(late));
    }
    const uint64_t shown = saving_.version();
    for (const std::string& key : unsaved_) saving_.merge(key, own_.counters[key]);
    unsaved_.clear();
    const uint64_t changes = changes_;
    if (changes > visible_changes_ + 1) env_.reached("crdt_counter.saved_several_at_once");
    if (options_.rules.durable_before_visible()) save();
    visible_changes_ = changes;
    show_saved(shown);
    saved_.notify_all();
  }
}

void Replica::show_saved(uint64_t version) {
  if (!is_large()) return learned(visible_.merge(saving_, options_.rules));
  bool is_new = false;
  for (const Counter* counter : saving_.changed_since(version)) {
    is_new |= visible_.merge(counter->key(), counter_from(*counter), options_.rules);
  }
  learned(is_new);
}

// The main file is rewritten after one change file for each counter, which spreads its cost evenly.
uint64_t Replica::store_counters() {
  const uint64_t own_before = std::exchange(stored_own_, saving_.version());
  const uint64_t learned_before = std::exchange(stored_learned_, visible_.version());
  if (next_change_file_ == 0 || next_change_file_ > visible_.size()) {
    saving_.store(stored_.mutable_counters());
    if (news_) visible_.store(stored_.mutable_learned());
    if (is_large() || own_.generation > 0) {
      ++own_.generation;
      next_change_file_ = 1;
    }
    return 0;
  }
  env_.reached("crdt_counter.saved_only_changes");
  for (const Counter* counter : saving_.changed_since(own_before)) {
    (void)counter->SerializeToString(stored_.add_counters());
  }
  for (const Counter* counter : visible_.changed_since(learned_before)) {
    if (news_) (void)counter->SerializeToString(stored_.add_learned());
  }
  return next_change_file_++;
}

// There may be room again later. Any other failure leaves open what the disk holds, which a restart
// finds out.
void Replica::save() {
  stored_.Clear();
  const uint64_t file = store_counters();
  stored_.set_generation(own_.generation);
  if (options_.rules.saves_requests()) store(own_.last_operations, stored_.mutable_sessions());
  if (!options_.rules.saves_answers()) {
    for (Session& session : *stored_.mutable_sessions()) session.clear_answer();
  }
  const std::string content = stored_.SerializeAsString();
  for (;;) {
    const Status saved =
        file == 0 ? save_content(env_.disk(), content) : save_changes(env_.disk(), file, content);
    if (saved) return;
    if (saved.error() != Error::kNoSpace) {
      env_.reached("crdt_counter.stopped_for_disk");
      env_.fail_stop("the disk failed");
    }
    env_.sleep(kRetrySave);
  }
}

std::vector<NodeId> Replica::others() const {
  std::vector<NodeId> others;
  for (const NodeId replica : options_.replicas) {
    if (replica != env_.self()) others.push_back(replica);
  }
  return others;
}

void Replica::gossip_for(NodeId peer, Gossip* gossip) {
  if (news_ && !env_.buggify(kTellAll)) {
    if (is_large()) {
      news_->to_changed(peer, visible_, gossip);
    } else {
      news_->to_shared(peer, visible_.snapshot(), gossip);
    }
    if (gossip->counters_size() < static_cast<int>(visible_.size())) {
      env_.reached("crdt_counter.told_only_news");
    }
  } else {
    gossip->Clear();
    *gossip->mutable_counters() = visible_.report().counters();
  }
  INVARIANT(gossip->counters_size() <= static_cast<int>(visible_.size()),
            "a gossip has {} counters, but its sender has only {}", gossip->counters_size(),
            visible_.size());
}

bool Replica::take_in(NodeId peer, const Gossip& gossip) {
  if (news_) {
    if (gossip.number() == 0) env_.reached("crdt_counter.heard_version_1");
    const bool known = news_->heard(peer, gossip);
    if (options_.accounts && !options_.rules.takes_in(known)) {
      env_.reached("crdt_counter.news_for_an_earlier_life");
      return false;
    }
  }
  bool is_new = false;
  for (const Counter& told : gossip.counters()) {
    // Most is told several times, until it is confirmed.
    const PNCounter* mine = visible_.find(told.key());
    if (mine != nullptr && !is_news(told, *mine, options_.rules)) continue;
    const PNCounter theirs = counter_from(told);
    if (!options_.rules.merges(mine == nullptr ? 0 : mine->value(), theirs.value())) continue;
    is_new |= visible_.merge(told.key(), theirs, options_.rules);
  }
  learned(is_new);
  return true;
}

void Replica::keep_gossiping() {
  const std::vector<NodeId> peers = others();
  for (uint64_t round = 0;; ++round) {
    env_.sleep(options_.gossip_interval);
    if (round % kReportEvery == 0) report();
    if (peers.empty() || env_.buggify(kSilent)) continue;
    const NodeId partner = peers[env_.random(kPartner, peers.size())];
    Gossip gossip;
    gossip_for(partner, &gossip);
    env_.send(partner, std::move(gossip));
  }
}

void Replica::keep_connected(NodeId other, Duration interval) {
  Gossip gossip;  // the last one, kept for its memory
  for (bool again = false;; again = true) {
    Result<Connection> connection = connections_->open(other, kConnect);
    if (connection && again) env_.reached("crdt_counter.connected_again");
    do {
      env_.sleep(interval);
      report();
      if (connection) gossip_for(other, &gossip);
    } while (connection && connection->send(gossip));
  }
}

void Replica::learned(bool is_new) {
  env_.holds("counters", visible_.bytes());
  if (is_new) report();
}

// An occasional whole report lets the checks see a change that the partial ones have missed.
void Replica::report() {
  if (env_.shows_state()) show_counters(env_, visible_.report());
  const uint64_t before = std::exchange(reported_, visible_.version());
  if (!is_large() || partial_reports_left_ == 0) {
    partial_reports_left_ = 4 * visible_.size();
    env_.probe(visible_.report());
    return;
  }
  --partial_reports_left_;
  StateReport changes;
  changes.set_partial(true);
  for (const Counter* counter : visible_.changed_since(before)) *changes.add_counters() = *counter;
  env_.probe(changes);
}

// The file has no sequence number. The position of a state is the incarnation that must find it.
void Replica::report_recovery() {
  const uint64_t incarnation = number(env_.incarnation());
  env_.report_state(StateOrigin::kRecovered, [this, incarnation](StateFields& fields) {
    describe_own(fields, incarnation);
  });
  env_.report_state_at_crash([this, incarnation](StateFields& fields) {
    const bool all_is_saved = visible_changes_ == changes_;
    if (all_is_saved) describe_own(fields, incarnation + 1);
  });
}

void Replica::describe_own(StateFields& fields, uint64_t incarnation) const {
  fields.at("own entries", incarnation);
  const auto describe = [&](const GCounter& counter, const std::string& what) {
    for (const auto& [replica, amount] : counter.entries()) {
      fields.add(fmt::format("what n{} has {}", number(replica), what), fmt::to_string(amount));
    }
  };
  for (const auto& [key, counter] : own_.counters) {
    describe(counter.added(), "added to " + key);
    describe(counter.taken(), "taken from " + key);
    for (const auto& [to, given] : counter.rights().given()) {
      describe(given, fmt::format("given n{} of {}", number(to), key));
    }
  }
  for (const auto& [client, last] : own_.last_operations) {
    fields.add(fmt::format("the last request of c{}", number(client)),
               fmt::format("number {}, answered {}", last.number, Answer_Name(last.answer)));
  }
}

int64_t Replica::value_of(const std::string& key) const {
  const PNCounter* counter = visible_.find(key);
  return counter == nullptr ? 0 : counter->value();
}

}  // namespace seedbed::crdt_counter
