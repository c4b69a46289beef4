#include "sim/report/scene.h"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "sim/report/highlights.h"
#include "sim/report/logs/exchanges.h"

namespace seedbed {
namespace {

constexpr int kFactScore = 1'000'000;
constexpr int kLossScore = kFactScore / 2;  // of a crash or a loss of data between two facts
constexpr int kNearestCause = 100;          // less 4 for each step further back
constexpr int kMostSteps = 200;             // back along a chain of causes
constexpr int kColumnSteps = 40;            // beyond them a cause earns its node no column
constexpr int kMostTopical = 90;
constexpr int kWorthAColumn = 30;  // of what is told
constexpr int kShortly = 6;        // so few steps back even what was said before matters
constexpr int kNeededFault = 200;
constexpr int kNewLeader = 160;  // between two facts
// Of real servers: what the client of a cited operation exchanged, and what else names its key.
constexpr int kOperationRequest = 400;
constexpr int kSubjectStatement = 300;  // more than a server's crash
constexpr int kOperationReply = 190;
constexpr int kSubjectRequest = 165;
constexpr int kSubjectReply = 140;
constexpr Duration kAfterwards =
    2s;  // a fact so long after the others only shows what came of them

struct Candidate {
  SceneRow row;
  int64_t score = 0;
};

bool is_message(EventKind kind) {
  return kind == EventKind::kSend || kind == EventKind::kReceive || kind == EventKind::kDrop;
}

// True for a fault that takes data from a disk although it was synced.
bool loses_stored_data(const StoredEvent& event) {
  constexpr std::array<std::string_view, 6> kFaults = {
      "lying_sync", "phantom_write", "misdirected_write", "bit_rot", "wiped_disk", "restored_disk"};
  return event.kind == EventKind::kFaultBegin && std::ranges::count(kFaults, event.name) > 0;
}

class Chooser {
 public:
  Chooser(std::span<const StoredEvent> events, const std::vector<Fact>& facts, EventIndex at,
          const std::vector<std::string>& names, const SceneLimits& limits)
      : events_(events), facts_(facts), at_(at), names_(names), limits_(limits) {}

  Scene choose() {
    cut_off();
    index_messages();
    find_topics();
    find_repetitions();
    for (const uint64_t index : focus_) trace_back(EventIndex{index});
    limits_.black_box ? find_requests() : find_first_requests();
    find_losses();
    find_due_write();
    scene_.columns = columns();
    add_facts();
    add_losses();
    add_others();
    select();
    return std::move(scene_);
  }

 private:
  // Nothing after the contradiction.
  void cut_off() {
    EventIndex end = at_;
    for (const Fact& fact : facts_) end = std::max(end, fact.event);
    if (end == kNoEvent) {
      while (!events_.empty() && events_.back().kind == EventKind::kEnd) {
        events_ = events_.first(events_.size() - 1);
      }
      if (events_.empty()) return;
      end = events_.back().index;
    }
    const auto after = std::partition_point(events_.begin(), events_.end(),
                                            [&](const StoredEvent& e) { return e.index <= end; });
    events_ = events_.first(static_cast<size_t>(after - events_.begin()));
    for (const Fact& fact : facts_) focus_.push_back(number(fact.event));
    // What is found missing at the end of a run has nothing to do with what happened last.
    const bool at_the_end =
        !facts_.empty() && !events_.empty() && events_.back().kind == EventKind::kEnd;
    if (at_ != kNoEvent && !at_the_end) focus_.push_back(number(at_));
    if (limits_.decided != kNoEvent) focus_.push_back(number(limits_.decided));
    if (limits_.broke_first != kNoEvent) focus_.push_back(number(limits_.broke_first));
    std::sort(focus_.begin(), focus_.end());
    if (!limits_.black_box || facts_.empty()) return;
    std::erase_if(focus_, [&](uint64_t index) {
      const StoredEvent* event = find(EventIndex{index});
      return event != nullptr && event->time > facts_.front().time + kAfterwards;
    });
  }

  // The first write of the value that was due shows where that value went.
  void find_due_write() {
    const std::vector<std::string> values = topics_of(limits_.due, names_);
    if (values.size() != 1) return;
    const auto write = std::ranges::find_if(events_, [&](const StoredEvent& event) {
      return event.kind == EventKind::kDurable && mentions(event.content, values.front());
    });
    if (write == events_.end()) return;
    due_write_ = write->index;
    involve(write->node, kNearestCause);
  }

  // The arrival of the first message of each cited operation shows which server was asked.
  void find_first_requests() {
    for (const Fact& fact : facts_) {
      const StoredEvent* event = find(fact.event);
      if (event == nullptr || event->kind != EventKind::kInvoke) continue;
      const auto is_request = [&](const StoredEvent& one) {
        return one.kind == EventKind::kSend && one.node == fact.node;
      };
      const auto rest = events_.subspan(static_cast<size_t>(event - events_.data()));
      const auto send = std::ranges::find_if(rest, is_request);
      if (send == rest.end() || !receives_.contains(send->id)) continue;
      requests_[receives_.at(send->id)->index] = kOperationRequest;
      involve(send->peer, kNearestCause);
    }
  }

  // Of real servers: the requests about a cited operation, and their replies. Among equals the
  // earlier ones come first.
  void find_requests() {
    const FailureSubjects subjects(events_, {.facts = facts_});
    const Exchanges exchanges = exchanges_about(events_, subjects, limits_.rows);
    int position = 0;
    const auto add = [&](const Transmission& message, int score) {
      if (message.arrival == nullptr) return;
      requests_[message.arrival->index] = score - position;
      involve(message.send->node, kNearestCause);
      involve(message.send->peer, kNearestCause);
    };
    for (const TrafficExchange& exchange : exchanges.nearest) {
      const bool is_sql =
          exchange.request.send != nullptr && exchange.request.send->caption == "SQL";
      add(exchange.request, exchange.is_of_operation  ? kOperationRequest
                            : !exchange.names_subject ? kSubjectReply
                            : is_sql                  ? kSubjectStatement
                                                      : kSubjectRequest);
      if (!exchange.replies.empty())
        add(exchange.replies.front(), exchange.is_of_operation ? kOperationReply : kSubjectReply);
      ++position;
    }
  }

  // Groups the crashes and losses of data between two facts. A client matters only if it is cited.
  void find_losses() {
    const auto first = std::upper_bound(focus_.begin(), focus_.end(), number(kNoEvent));
    for (const StoredEvent& event : events_) {
      if (event.kind != EventKind::kCrash && !loses_stored_data(event)) continue;
      const auto next = std::lower_bound(first, focus_.end(), number(event.index));
      if (next == first || next == focus_.end() || *next == number(event.index)) continue;
      const bool is_client = number(event.node) > limits_.servers && clients_.contains(event.node);
      if (is_client && std::ranges::count(facts_, event.node, &Fact::node) == 0) continue;
      losses_[{*next, event.node, event.name}].push_back(&event);
      if (!event.lost_writes.empty()) involve(event.node, kNearestCause);
    }
  }

  // The event that is drawn for a group: the first that lost writes, or else the first.
  static const StoredEvent& representative(const std::vector<const StoredEvent*>& group) {
    const auto lossy = std::ranges::find_if(
        group, [](const StoredEvent* event) { return !event->lost_writes.empty(); });
    return lossy == group.end() ? *group.front() : **lossy;
  }

  void add_losses() {
    for (const auto& [key, group] : losses_) {
      const StoredEvent& event = representative(group);
      if (candidate_at(event.index) != nullptr) continue;
      const int of_writes = event.lost_writes.empty() ? 0 : kNeededFault;
      candidates_.push_back({row_of(event), kLossScore + of_writes + score_of(event)});
    }
  }

  // Cuts the sorted candidates to the limits, and counts the losses that have no row of their own.
  void keep_best() {
    std::vector<Candidate> kept;
    for (Candidate& candidate : candidates_) {
      const bool is_loss = candidate.score >= kLossScore && candidate.score < kFactScore;
      if (kept.size() < limits_.rows || (is_loss && kept.size() < limits_.rows_with_losses))
        kept.push_back(std::move(candidate));
    }
    candidates_ = std::move(kept);
    for (const auto& [key, group] : losses_) {
      Candidate* drawn = candidate_at(representative(group).index);
      for (const StoredEvent* event : group) {
        if (candidate_at(event->index) != nullptr) continue;
        scene_.hidden_losses.push_back(event);
        if (drawn != nullptr) ++drawn->row.alike;
      }
    }
  }

  const StoredEvent* find(EventIndex index) const {
    if (index == kNoEvent) return nullptr;
    const auto found = std::partition_point(events_.begin(), events_.end(),
                                            [&](const StoredEvent& e) { return e.index < index; });
    return found != events_.end() && found->index == index ? &*found : nullptr;
  }

  void index_messages() {
    for (const StoredEvent& event : events_) {
      if (event.kind == EventKind::kInvoke && !limits_.clients_are_programs)
        clients_.insert(event.node);
      if (event.kind == EventKind::kSend) sends_[event.id] = &event;
      if (event.kind == EventKind::kDrop) drops_[event.id] = &event;
      if (event.kind == EventKind::kReceive) receives_.emplace(event.id, &event);
      if (event.kind == EventKind::kFaultEnd) ended_faults_.push_back(event.id);
      if (event.kind == EventKind::kProbe || event.kind == EventKind::kReceive) {
        ++shapes_[shape_of(event.caption)];
      }
    }
  }

  // What an event says to a reader; of a receipt, what was in the message.
  std::string_view words_of(const StoredEvent& event) const {
    if (event.kind == EventKind::kReceive || event.kind == EventKind::kDrop) {
      const auto sent = sends_.find(event.id);
      return sent == sends_.end() ? std::string_view() : sent->second->content;
    }
    return event.content.empty() ? event.caption : event.content;
  }

  // The keys and transactions of which the facts tell, and how often anybody speaks of them.
  void find_topics() {
    for (const std::string& topic : topics_of(limits_.about, names_)) topics_.emplace(topic, 0);
    for (const std::string& topic : limits_.topics) topics_.emplace(topic, 0);
    if (topics_.empty()) {
      for (const Fact& fact : facts_) {
        for (const std::string& topic : topics_of(fact.text, names_)) topics_.emplace(topic, 0);
      }
    }
    for (auto& [topic, count] : topics_) {
      for (const StoredEvent& event : events_) {
        if (mentions(words_of(event), topic)) ++count;
      }
      has_topic_ |= count > 0;
    }
  }

  int topical(const StoredEvent& event) const {
    const std::string_view words = words_of(event);
    int worth = 0;
    for (const auto& [topic, count] : topics_) {
      const int one = 60 - 6 * static_cast<int>(std::bit_width(count));
      if (one > 0 && mentions(words, topic)) worth += one;
    }
    return std::min(worth, kMostTopical);
  }

  // What says the same as the last time: polls, states that have not changed. Of messages the
  // second may be a request that was carried out twice; after that they are heartbeats.
  void find_repetitions() {
    using Speaker = std::tuple<EventKind, NodeId, NodeId, std::string_view>;
    std::map<Speaker, std::pair<std::string_view, int>> last;
    for (const StoredEvent& event : events_) {
      if (event.kind == EventKind::kDurable && !event.content.empty()) tells_of_writes_ = true;
      const bool message = event.kind == EventKind::kReceive;
      const bool speech = event.kind == EventKind::kProbe || event.kind == EventKind::kReached ||
                          event.kind == EventKind::kDurable;
      if ((!speech && !message) || (message && event.value != 0)) continue;
      const std::string_view what =
          event.kind == EventKind::kProbe ? std::string_view() : event.caption;
      auto& [words, times] = last[Speaker(event.kind, event.node, event.peer, what)];
      times = times > 0 && words == words_of(event) ? times + 1 : 1;
      words = words_of(event);
      if (times > (message ? 2 : 1)) repetitions_.insert(event.index);
    }
  }

  // Marks what led to an event. A message sent in the same step is no cause of what follows it
  // there.
  void trace_back(EventIndex from) {
    const StoredEvent* event = find(from);
    for (int steps = 0; event != nullptr && steps < kMostSteps;) {
      const StoredEvent* cause = event->cause < event->index ? find(event->cause) : nullptr;
      // What a client had asked before is no reason for what it asks next.
      if (cause == nullptr || event->kind == EventKind::kInvoke) return;
      const bool arrived = event->kind == EventKind::kReceive;
      const bool aside = cause->kind == EventKind::kSend || cause->kind == EventKind::kDrop;
      if (arrived || !aside) {
        const auto [known, added] = causes_.emplace(cause->index, ++steps);
        if (!added && known->second <= steps) return;
        known->second = steps;
      }
      event = cause;
    }
  }

  void involve(NodeId node, int weight) {
    if (node == kWorld) return;
    int& known = weights_[node];
    known = std::max(known, weight);
  }

  void weigh_nodes() {
    for (const Fact& fact : facts_) involve(fact.node, 1000);
    for (const uint64_t index : focus_) {
      const StoredEvent* event = find(EventIndex{index});
      if (event == nullptr) continue;
      involve(event->node, 1000);
      if (is_message(event->kind)) involve(event->peer, 500);
    }
    for (const auto& [index, steps] : causes_) {
      if (steps <= kColumnSteps) involve(find(index)->node, kNearestCause - steps);
    }
    for (const StoredEvent& event : events_) {
      if (event.kind == EventKind::kCrash || event.kind == EventKind::kPause) {
        involve(event.node, 10);
      }
      if (is_needed_fault(event)) {
        involve(event.node, kNearestCause);
        involve(event.peer, kNearestCause);
      }
      // Who speaks of the same has a part in it.
      const bool arrives = event.kind == EventKind::kReceive;
      if (limits_.black_box && arrives && !clients_.contains(event.node)) involve(event.node, 5);
      const int topic = arrives ? topical(event) : 0;
      if (topic < kWorthAColumn) continue;
      involve(event.node, topic / 2);
      involve(event.peer, topic / 2);
    }
  }

  std::vector<NodeId> columns() {
    weigh_nodes();
    if (facts_.empty()) {
      for (const StoredEvent& event : events_) {
        if (event.kind == EventKind::kProbe && !event.caption.empty()) involve(event.node, 1);
      }
    }
    if (weights_.empty()) {
      for (const StoredEvent& event : events_) involve(event.node, 1);
    }
    std::vector<std::pair<int, NodeId>> ranked;
    for (const auto& [node, weight] : weights_) ranked.emplace_back(-weight, node);
    std::sort(ranked.begin(), ranked.end());
    if (ranked.size() > limits_.columns) ranked.resize(limits_.columns);
    std::vector<NodeId> chosen;
    for (const auto& [weight, node] : ranked) chosen.push_back(node);
    std::sort(chosen.begin(), chosen.end());
    return chosen;
  }

  bool has_column(NodeId node) const {
    return std::binary_search(scene_.columns.begin(), scene_.columns.end(), node);
  }

  void add_facts() {
    for (size_t i = 0; i < facts_.size(); ++i) {
      const Fact& fact = facts_[i];
      Candidate* candidate = fact.event == kNoEvent ? nullptr : candidate_at(fact.event);
      if (candidate == nullptr) {
        candidate = &candidates_.emplace_back();
        candidate->row = {
            .time = fact.time, .index = fact.event, .node = fact.node, .event = find(fact.event)};
        complete(candidate->row);
        candidate->score = kFactScore + static_cast<int64_t>(i);
        if (says_less(candidate->row)) candidate->row.words = fact.text;
      }
      candidate->row.facts.push_back(i + 1);
    }
    add_decision();
    if (at_ == kNoEvent) return;
    Candidate* candidate = candidate_at(at_);
    const StoredEvent* event = find(at_);
    if (candidate == nullptr && event != nullptr) {
      candidate = &candidates_.emplace_back();
      candidate->row = row_of(*event);
    }
    if (candidate == nullptr) return;
    candidate->row.noticed = true;
    candidate->score = 2 * kFactScore;
  }

  // Than a fact about it.
  static bool says_less(const SceneRow& row) {
    if (row.event == nullptr || row.event->kind == EventKind::kReached) return true;
    const bool speech =
        row.event->kind == EventKind::kProbe || row.event->kind == EventKind::kDurable;
    return speech && row.event->content.empty() &&
           (row.event->kind == EventKind::kDurable || row.event->caption.empty());
  }

  void add_decision() {
    const StoredEvent* event = find(limits_.decided);
    if (event == nullptr || candidate_at(event->index) != nullptr) return;
    candidates_.push_back({row_of(*event), kFactScore});
  }

  Candidate* candidate_at(EventIndex index) {
    for (Candidate& candidate : candidates_) {
      if (candidate.row.index == index) return &candidate;
    }
    return nullptr;
  }

  SceneRow row_of(const StoredEvent& event) const {
    SceneRow row{.time = event.time, .index = event.index, .node = event.node, .event = &event};
    complete(row);
    return row;
  }

  // Joins the ends of a message.
  void complete(SceneRow& row) const {
    if (row.event == nullptr) return;
    const auto look = [&](const Messages& messages) {
      const auto found = messages.find(row.event->id);
      return found == messages.end() ? nullptr : found->second;
    };
    if (row.event->kind == EventKind::kReceive || row.event->kind == EventKind::kDrop)
      row.send = look(sends_);
    if (row.event->kind == EventKind::kSend) {
      row.receive = look(receives_);
      row.drop = look(drops_);
    }
  }

  void add_others() {
    std::vector<EventIndex> taken;
    for (const Candidate& candidate : candidates_) {
      taken.push_back(candidate.row.index);
      if (candidate.row.drop != nullptr) taken.push_back(candidate.row.drop->index);
    }
    std::sort(taken.begin(), taken.end());
    using Kind = std::tuple<NodeId, NodeId, std::string_view, uint64_t>;
    std::map<Kind, size_t> drops;
    for (const StoredEvent& event : events_) {
      if (std::binary_search(taken.begin(), taken.end(), event.index)) continue;
      if (event.kind == EventKind::kReceive && event.value == 0 &&
          std::binary_search(taken.begin(), taken.end(), event.cause)) {
        continue;  // its sending has a row, which says when it arrived
      }
      const int score = score_of(event);
      if (score == 0) continue;
      if (event.kind == EventKind::kDrop) {
        const Kind kind{event.node, event.peer, event.caption, event.value};
        const auto [known, added] = drops.emplace(kind, candidates_.size());
        if (!added) {
          Candidate& earlier = candidates_[known->second];
          const uint64_t alike = earlier.row.alike + 1;
          if (score >= earlier.score) earlier = {row_of(event), score};
          earlier.row.alike = alike;
          continue;
        }
      }
      candidates_.push_back({row_of(event), score});
    }
  }

  int nearness(const StoredEvent& event) const {
    const auto next = std::lower_bound(focus_.begin(), focus_.end(), number(event.index));
    const auto worth = [](uint64_t distance) {
      return std::max(0, 60 - 4 * static_cast<int>(std::bit_width(distance)));
    };
    if (next != focus_.end()) return worth(*next - number(event.index));
    return limits_.black_box && !focus_.empty() ? worth(number(event.index) - focus_.back()) : 0;
  }

  bool is_needed_fault(const StoredEvent& event) const {
    const bool lost =
        event.kind == EventKind::kDrop && event.value == static_cast<uint64_t>(DropReason::kLoss);
    return limits_.faults_are_needed &&
           (lost || (event.kind == EventKind::kReceive && event.value != 0));
  }

  // What a message is worth beside its causes and topics.
  int standing(const StoredEvent& event) const {
    if (is_needed_fault(event)) return kNeededFault;
    const bool is_of_client = clients_.contains(event.node) || clients_.contains(event.peer);
    if (!limits_.black_box || !is_message(event.kind) || is_of_client) return 0;
    return event.kind == EventKind::kDrop ? 90 : 60;
  }

  int rarity(std::string_view caption) const {
    const auto count = shapes_.find(shape_of(caption));
    if (count == shapes_.end()) return 0;
    return std::max(0, 30 - 5 * static_cast<int>(std::bit_width(count->second)));
  }

  // 0: not worth a line.
  int score_of(const StoredEvent& event) const {
    if (event.index == due_write_ && has_column(event.node) && follows_a_fact(event))
      return kSubjectStatement;
    const auto request = requests_.find(event.index);
    if (request != requests_.end() && has_column(event.node) && has_column(event.peer))
      return request->second;
    const auto cause = causes_.find(event.index);
    const bool led_there = cause != causes_.end();
    const bool message = event.kind == EventKind::kReceive;
    const bool at_once = message && led_there && cause->second <= kShortly;
    const int more = standing(event);
    const bool stands_out = more == kNeededFault;
    if (repetitions_.contains(event.index) && !at_once && !stands_out) return 0;
    const int topic = topical(event);
    const int own = own_score(event, led_there || topic > 0 || more > 0);
    if (own == 0) return 0;
    const int causal = led_there ? std::max(20, kNearestCause - 4 * cause->second) : 0;
    if (limits_.black_box) {
      const int score = own + causal / 2 + more + topic + nearness(event);
      return message && !stands_out && !requests_.empty() ? score / 2 : score;
    }
    const int score = own + std::max(causal, more) + topic + nearness(event);
    // Where the failure has a key, most traffic and most writes are about other keys.
    const bool is_routine = message || event.kind == EventKind::kDurable;
    const bool is_aside = has_topic_ && is_routine && topic == 0 && !at_once && !stands_out;
    return is_aside ? score / 2 : score;
  }

  // `matters`: it led there, or tells of the same.
  int own_score(const StoredEvent& event, bool matters) const {
    const bool here = has_column(event.node);
    switch (event.kind) {
      case EventKind::kCrash: return here ? 60 + of_witness(event) : 0;
      case EventKind::kStart: return here && event.id > 1 ? 40 + of_witness(event) : 0;
      case EventKind::kPause: return here ? 55 + of_witness(event) : 0;
      case EventKind::kResume: return here ? 35 + of_witness(event) : 0;
      case EventKind::kFaultBegin: return fault_score(event, 60);
      case EventKind::kFaultEnd: return fault_score(event, 35);
      case EventKind::kFault: return here && (matters || limits_.faults_are_needed) ? 25 : 0;
      case EventKind::kHeal: return 50;
      case EventKind::kOutside: return here ? 45 : 0;
      case EventKind::kAssumption: return 70;
      case EventKind::kProbe:
        if (!here || event.caption.empty()) return 0;
        return 30 + rarity(event.caption) +
               (event.leads == true && follows_a_fact(event) ? kNewLeader : 0);
      case EventKind::kDrop:
        if (event.value == static_cast<uint64_t>(DropReason::kUnserved)) return 0;
        return here && has_column(event.peer) ? 30 : 0;
      case EventKind::kReceive:
        return matters && here && has_column(event.peer) ? 30 + rarity(event.caption) : 0;
      case EventKind::kInvoke:
      case EventKind::kReturn:
        if (limits_.clients_are_programs) return here && event.kind == EventKind::kReturn ? 30 : 0;
        return matters && here && !limits_.black_box ? 20 : 0;
      case EventKind::kClock: return here ? 20 : 0;
      case EventKind::kDurable:
        if (event.content.empty() && tells_of_writes_) return 0;
        return !matters || !here ? 0 : event.content.empty() ? 5 : 40;
      case EventKind::kReached: return matters && here && limits_.has_probes ? 5 : 0;
      default: return 0;
    }
  }

  bool follows_a_fact(const StoredEvent& event) const {
    return std::ranges::any_of(facts_, [&](const Fact& fact) { return fact.event < event.index; });
  }

  // What befell a node of which facts tell says more than any message, most of all between them.
  int of_witness(const StoredEvent& event) const {
    const auto told = [&](const Fact& fact) { return fact.node == event.node; };
    if (std::any_of(facts_.begin(), facts_.end(), told)) return follows_a_fact(event) ? 160 : 60;
    // No fact names a real server, because only its clients record anything.
    const auto is_log = [](const StoredEvent& other) { return other.is_log; };
    const bool is_real = limits_.black_box && std::any_of(events_.begin(), events_.end(), is_log);
    return is_real && follows_a_fact(event) ? 160 : 0;
  }

  // A crash or a pause speaks for itself; a fault that is still on says more than one that is over.
  int fault_score(const StoredEvent& event, int score) const {
    if (event.name == "crash" || event.name == "pause") return 0;
    const bool involved =
        std::any_of(scene_.columns.begin(), scene_.columns.end(), [&](NodeId column) {
          return event.node == column || (number(column) < names_.size() &&
                                          mentions(event.caption, names_[number(column)]));
        });
    if (!involved) return 0;
    const bool over =
        std::find(ended_faults_.begin(), ended_faults_.end(), event.id) != ended_faults_.end();
    const StoredEvent* first = focus_.empty() ? nullptr : find(EventIndex{focus_.front()});
    if (over && !limits_.faults_are_needed && first != nullptr &&
        event.time + kAfterwards < first->time)
      return 0;
    return over ? score : score + 60;
  }

  void select() {
    std::sort(candidates_.begin(), candidates_.end(), [](const Candidate& a, const Candidate& b) {
      return std::tuple(-a.score, b.row.index, b.row.time) <
             std::tuple(-b.score, a.row.index, a.row.time);
    });
    keep_best();
    for (Candidate& candidate : candidates_) scene_.rows.push_back(std::move(candidate.row));
    std::stable_sort(scene_.rows.begin(), scene_.rows.end(),
                     [](const SceneRow& a, const SceneRow& b) {
                       return std::tuple(a.time, a.index) < std::tuple(b.time, b.index);
                     });
    drop_idle_columns();
    count_hidden();
  }

  void drop_idle_columns() {
    std::erase_if(scene_.columns, [&](NodeId column) {
      return std::none_of(scene_.rows.begin(), scene_.rows.end(), [&](const SceneRow& row) {
        return row.node == column ||
               (row.event != nullptr && is_message(row.event->kind) && row.event->peer == column);
      });
    });
  }

  void count_hidden() {
    uint64_t first = ~uint64_t{0};
    uint64_t last = 0;
    for (const SceneRow& row : scene_.rows) {
      if (row.index == kNoEvent) continue;
      first = std::min(first, number(row.index));
      last = std::max(last, number(row.index));
    }
    uint64_t shown = 0;
    for (const SceneRow& row : scene_.rows) {
      if (row.index != kNoEvent) ++shown;
      for (const StoredEvent* end : {row.send, row.receive, row.drop}) {
        if (end != nullptr && number(end->index) > first && number(end->index) < last) ++shown;
      }
    }
    if (last >= first && last - first + 1 > shown) scene_.hidden = last - first + 1 - shown;
  }

  using Messages = std::unordered_map<uint64_t, const StoredEvent*>;

  std::span<const StoredEvent> events_;
  const std::vector<Fact>& facts_;
  const EventIndex at_;
  const std::vector<std::string>& names_;
  const SceneLimits limits_;
  std::vector<uint64_t> focus_;  // ascending
  Messages sends_;
  Messages receives_;
  Messages drops_;
  std::vector<uint64_t> ended_faults_;
  std::map<std::string, uint64_t> shapes_;
  std::map<EventIndex, int> causes_;  // and how many steps back
  std::map<NodeId, int> weights_;
  std::map<std::string, uint64_t> topics_;  // and how many events name them
  std::set<NodeId> clients_;
  std::map<EventIndex, int> requests_;  // the arrivals of find_requests(), and their scores
  // By the next fact, the node and the fault's name.
  std::map<std::tuple<uint64_t, NodeId, std::string_view>, std::vector<const StoredEvent*>> losses_;
  std::set<EventIndex> repetitions_;
  EventIndex due_write_ = kNoEvent;
  bool has_topic_ = false;        // some event names one of `topics_`
  bool tells_of_writes_ = false;  // the protocol says what is in them
  std::vector<Candidate> candidates_;
  Scene scene_;
};

}  // namespace

bool mentions(std::string_view text, std::string_view name) {
  const auto is_word = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  };
  if (name.empty()) return false;
  for (size_t at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const size_t end = at + name.size();
    if ((at == 0 || !is_word(text[at - 1])) && (end == text.size() || !is_word(text[end]))) {
      return true;
    }
  }
  return false;
}

std::vector<std::string> topics_of(std::string_view text, const std::vector<std::string>& nodes) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.";
  constexpr std::string_view kDigits = "0123456789";
  std::vector<std::string> topics;
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find_first_not_of(kLetters, at), text.size());
    std::string_view word = text.substr(at, end - at);
    at = end + 1;
    while (word.ends_with('.')) word.remove_suffix(1);
    const bool name = !word.empty() && kDigits.find(word.front()) == std::string_view::npos &&
                      word.find_first_of(kDigits) != std::string_view::npos &&
                      std::find(nodes.begin(), nodes.end(), word) == nodes.end();
    // "1.5" is a transaction, and "1.500 s" a time.
    const bool dotted = word.find('.') != std::string_view::npos &&
                        word.find_first_not_of("0123456789.") == std::string_view::npos &&
                        !mentions(text.substr(end, 3), "s");
    if (name || dotted) topics.emplace_back(word);
  }
  return topics;
}

Scene choose_scene(std::span<const StoredEvent> events, const std::vector<Fact>& facts,
                   EventIndex at, const std::vector<std::string>& node_names,
                   const SceneLimits& limits) {
  return Chooser(events, facts, at, node_names, limits).choose();
}

}  // namespace seedbed
