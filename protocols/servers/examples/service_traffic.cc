#include "protocols/servers/examples/service_traffic.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/programs/plan/options.pb.h"
#include "sim/programs/requests/comparison.h"
#include "sim/programs/requests/http_stream.h"
#include "sim/programs/requests/records.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::servers {
namespace {

using examples::Trial;
using guest::net::Packet;

constexpr Duration kSilence = 50ms;
constexpr Duration kMaxWaitForSilence = 1s;
// A request may need the background work that it has caused, as in a call through a queue.
constexpr Duration kMaxDelayOfPush = 200ms;
constexpr Duration kTimeToDie = 50ms;
constexpr int kMaxExchanges = 20'000;
constexpr size_t kMaxOutsideStreamBytes = size_t{16} << 20;

// Without the name of its decoder.
std::string content_of_segment(const std::string& decoded, size_t bytes) {
  const size_t colon = decoded.find(": ");
  return colon == std::string::npos ? fmt::format("{} bytes", bytes) : decoded.substr(colon + 2);
}

}  // namespace

void tell_step(Env& env, const std::string& text) {
  examples::Step step;
  step.set_text(text);
  env.probe(step);
}

ServiceTraffic::ServiceTraffic(Scheduler* scheduler, const Setup* setup, programs::SharedRun* run)
    : scheduler_(*scheduler), setup_(*setup), run_(*run), released_(*scheduler) {}

std::string ServiceTraffic::role_name(NodeId node) const {
  return role_of(*setup_.scenario, node)->name();
}

ServiceTraffic::Link& ServiceTraffic::link_of(NodeId sender, const Packet& segment) {
  if (const auto known = links_.find(segment.connection); known != links_.end())
    return known->second;
  const NodeId receiver{segment.to.address - guest::net::kSubnet};
  const NodeId acceptor = segment.from_opener ? receiver : sender;
  const auto& outside = setup_.options_as<wire::Options>().examples().outside_role();
  const uint16_t port = segment.from_opener ? segment.to.port : segment.from.port;
  Link link{.conversation = programs::traffic::Conversation(port),
            .opener = segment.from_opener ? sender : receiver,
            .acceptor = acceptor,
            .is_outside = std::ranges::count(outside, role_name(acceptor)) > 0,
            .last_message = scheduler_.now()};
  return links_.emplace(segment.connection, std::move(link)).first->second;
}

ServiceTraffic::Fate ServiceTraffic::admit(Env& sender, const Packet& segment) {
  const NodeId receiver{segment.to.address - guest::net::kSubnet};
  if (std::ranges::count(setup_.servers, sender.self()) == 0 ||
      std::ranges::count(setup_.servers, receiver) == 0)
    return Fate::kSent;
  Link& link = link_of(sender.self(), segment);
  if (link.is_broken) return Fate::kDropped;
  using Side = programs::traffic::Side;
  const size_t side = segment.from_opener ? 0 : 1;
  const std::string decoded =
      link.conversation.read({.from = segment.from_opener ? Side::kClient : Side::kServer,
                              .offset = segment.sequence,
                              .bytes = segment.bytes,
                              .fin = segment.fin});
  const uint64_t end = segment.sequence + segment.bytes.size();
  if (end <= link.sent[side] || segment.bytes.empty()) return Fate::kSent;
  const size_t new_bytes = std::min<size_t>(end - link.sent[side], segment.bytes.size());
  if (link.is_outside && link.streams[side].size() < kMaxOutsideStreamBytes)
    link.streams[side] += segment.bytes.substr(segment.bytes.size() - new_bytes);
  link.sent[side] = end;
  last_data_ = scheduler_.now();
  const std::string text = content_of_segment(decoded, new_bytes);
  return segment.from_opener ? admit_message(link, segment.connection, text)
                             : admit_reply(sender, link, segment.connection, text);
}

// A request is at the service that works on its latest open message. If none is at the sender, the
// sender may be one that has several messages under way for the same request.
std::optional<uint32_t> ServiceTraffic::cause_of_message(const Link& link) const {
  std::optional<uint32_t> cause;
  int best = 0;
  for (const auto& [request, open] : requests_) {
    const auto is_sender = [&](uint64_t wait) { return links_.at(wait).acceptor == link.opener; };
    if (open.server != link.opener && std::ranges::none_of(open.waits, is_sender)) continue;
    const bool is_there =
        open.held_until <= scheduler_.now() && (open.waits.empty() || is_sender(open.waits.back()));
    const int fit = 1 + (is_there ? 2 : 0) + (link.last_request == request ? 1 : 0);
    if (fit <= best) continue;
    cause = request;
    best = fit;
  }
  return cause;
}

ServiceTraffic::Fate ServiceTraffic::admit_message(Link& link, uint64_t connection,
                                                   const std::string& text) {
  link.last_message = scheduler_.now();
  const std::optional<uint32_t> request = cause_of_message(link);
  if (link.open && (link.open->request || !request)) {
    link.open->text = text;  // the last segment of a message says most
    return Fate::kSent;
  }
  link.open = {request, text, scheduler_.now()};
  if (!request) return Fate::kSent;
  link.last_request = request;
  requests_[*request].waits.push_back(connection);
  const bool is_due = trial_ && is_first_request_ && !has_struck_ && request == 0 &&
                      trial_->way() == Trial::HOLD && trial_->point() == 0;
  return is_due ? strike(link, {connection, true}) : Fate::kSent;
}

ServiceTraffic::Fate ServiceTraffic::admit_reply(Env& sender, Link& link, uint64_t connection,
                                                 const std::string& text) {
  // What a queue pushes to a waiting worker is held until the request is answered. Otherwise no
  // request would ever be whole before its background work begins.
  const bool is_push = requests_.size() == 1 && !(has_struck_ && is_first_request_) &&
                       link.last_message < requests_.begin()->second.begin;
  if (is_push) pushes_.emplace_back(connection, false);
  const Fate usual = is_push ? hold({connection, false}, kMaxDelayOfPush) : Fate::kSent;
  // The segments of one reply leave together.
  const bool is_new = std::exchange(link.last_reply, scheduler_.now()) < scheduler_.now();
  if (!link.open) {
    const bool is_due = is_new && note_exchange(sender, link, {.begin = scheduler_.now()}, text);
    return is_due ? strike(link, {connection, false}) : usual;
  }
  const OpenMessage message = *std::exchange(link.open, std::nullopt);
  if (message.request && requests_.contains(*message.request))
    std::erase(requests_[*message.request].waits, connection);
  const std::optional<uint64_t> executions = link.conversation.executions();
  const bool has_only_prepared =
      executions && std::exchange(link.answered_executions, *executions) == *executions;
  if (has_only_prepared) return usual;
  if (!message.request && note_exchange(sender, link, message, text))
    return strike(link, {connection, false});
  if (!trial_ || !has_tested_requests_ || (!message.request && follows_work_)) return usual;
  // While neither of two requests is held, nothing tells their messages apart.
  const bool is_ambiguous = trial_->way() == Trial::AT_ONCE && requests_.size() > 1;
  const std::string cause = !message.request ? role_name(link.opener)
                            : is_ambiguous   ? "A or B"
                                             : examples::letter_of(*message.request);
  if (!is_push && (!requests_.empty() || scheduler_.now() < last_answer_ + kMaxWaitForSilence))
    tell_step(sender, fmt::format("{}: {}  => {}", cause, message.text, text));
  if (message.request == 0 && is_first_request_ && !has_struck_) {
    messages_.push_back({link.acceptor, message.text});
    if (messages_.size() == trial_->point() &&
        (trial_->way() == Trial::HOLD || trial_->way() == Trial::DISCONNECT ||
         trial_->way() == Trial::KILL))
      return strike(link, {connection, false});
  }
  if (!message.request || trial_->slow_reply_ms() == 0) return usual;
  return hold({connection, false}, trial_->slow_reply_ms() * 1ms);
}

// Returns true if the trial is to cut this exchange.
bool ServiceTraffic::note_exchange(Env& sender, const Link& link, const OpenMessage& message,
                                   const std::string& reply) {
  const auto last = last_exchange_.try_emplace(link.opener, scheduler_.now()).first;
  const Time previous = std::exchange(last->second, scheduler_.now());
  if (!trial_ || exchanges_.size() == kMaxExchanges) return false;
  examples::Exchange exchange;
  exchange.set_role(role_name(link.opener));
  exchange.set_peer(role_name(link.acceptor));
  exchange.set_node(static_cast<uint32_t>(link.opener));
  exchange.set_message(message.text);
  exchange.set_reply(reply);
  exchange.set_pause_ms(message.begin > previous ? (message.begin - previous) / 1ms : 0);
  exchange.set_has_waited(message.begin < begin_of_test_);
  // What the nodes of one service or of a database say to each other is their own business.
  const auto& databases = setup_.options_as<wire::Options>().examples().database();
  if (exchange.role() == exchange.peer() ||
      std::ranges::count(databases, exchange.role(), &examples::Database::role) > 0 ||
      !work_filter_.takes(exchange))
    return false;
  const bool is_due =
      examples::is_cut_of_work(*trial_) && std::cmp_equal(exchanges_.size() + 1, trial_->point());
  const bool looks_idle = exchange.is_routine() || examples::is_idle(exchange, unreported_);
  const bool ends_work = exchange.is_routine() && scheduler_.now() < previous + kSilence;
  if (follows_work_ && (is_due || ends_work || !looks_idle)) {
    tell_step(sender,
              message.text.empty()
                  ? fmt::format("{} gets from {}: {}", exchange.role(), exchange.peer(), reply)
                  : fmt::format("{}: {}  => {}", exchange.role(), message.text, reply));
  }
  *exchanges_.Add() = std::move(exchange);
  return is_due;
}

ServiceTraffic::Fate ServiceTraffic::strike(Link& link, Direction direction) {
  has_struck_ = true;
  release_pushes();
  if (trial_->way() == Trial::HOLD) {
    tell_step(*client_, fmt::format("A is held here: {} takes {} ms",
                                    direction.second ? "its first message" : "that reply",
                                    trial_->hold_ms()));
    requests_.at(0).held_until = scheduler_.now() + trial_->hold_ms() * 1ms;
    return hold(direction, trial_->hold_ms() * 1ms);
  }
  using enum programs::SharedRun::AfterFailure;
  run_.after_failure = trial_->repeats() ? kRestarts : kStaysDown;
  cut_role_ = role_name(link.opener);
  const char* const victim = examples::is_cut_of_work(*trial_) ? "The work" : "A";
  if (!examples::is_kill(*trial_)) {
    tell_step(*client_,
              fmt::format("{} is cut here: the connection breaks, and that reply is lost", victim));
    link.is_broken = true;
    return Fate::kDropped;
  }
  tell_step(*client_, fmt::format("{} is cut here: {} is killed before it gets that reply", victim,
                                  cut_role_));
  run_.nodes[link.opener].kill_server();
  return hold(direction, kTimeToDie);
}

ServiceTraffic::Fate ServiceTraffic::hold(Direction direction, Duration length) {
  held_until_[direction] = scheduler_.now() + length;
  return Fate::kHeld;
}

void ServiceTraffic::await_release(const Packet& segment) {
  const Direction direction{segment.connection, segment.from_opener};
  while (held_until_[direction] > scheduler_.now())
    released_.wait_for(held_until_[direction] - scheduler_.now());
  held_until_.erase(direction);
  last_data_ = scheduler_.now();
}

void ServiceTraffic::release_pushes() {
  for (const Direction& push : std::exchange(pushes_, {})) held_until_.erase(push);
  released_.notify_all();
}

void ServiceTraffic::begin_request(uint32_t request, NodeId server) {
  requests_[request] = {.server = server, .begin = scheduler_.now()};
}

void ServiceTraffic::end_request(uint32_t request) {
  for (const uint64_t connection : requests_[request].waits) links_.at(connection).open.reset();
  requests_.erase(request);
  if (request == 0) is_first_request_ = false;
  last_answer_ = last_data_ = scheduler_.now();
  release_pushes();
}

void ServiceTraffic::begin_test(const Trial& trial, Env& client) {
  client_ = &client;
  trial_.emplace();
  trial_->set_way(trial.way());
  trial_->set_point(trial.point());
  trial_->set_hold_ms(trial.hold_ms());
  trial_->set_repeats(trial.repeats());
  trial_->set_slow_reply_ms(trial.slow_reply_ms());
  follows_work_ =
      !trial.idle().empty() || !trial.unreported().empty() || examples::is_cut_of_work(trial);
  work_filter_ = examples::WorkFilter({trial.idle().begin(), trial.idle().end()});
  unreported_ = {trial.unreported().begin(), trial.unreported().end()};
  begin_of_test_ = scheduler_.now();
  has_tested_requests_ = is_first_request_ = true;
}

void ServiceTraffic::await_silence() {
  const Time latest = scheduler_.now() + kMaxWaitForSilence;
  for (Time end; (end = std::min(last_data_ + kSilence, latest)) > scheduler_.now();)
    scheduler_.sleep(end - scheduler_.now());
}

std::vector<examples::Record> ServiceTraffic::accepted_outside() const {
  std::map<NodeId, std::vector<examples::Request>> requests;
  for (const auto& [connection, link] : links_) {
    if (!link.is_outside) continue;
    for (examples::Request& request : examples::requests_in({link.streams[0], link.streams[1]}))
      requests[link.acceptor].push_back(std::move(request));
  }
  std::vector<examples::Record> records;
  for (const auto& [node, own] : requests)
    std::ranges::move(examples::records_of_accepted(role_name(node), own), back_inserter(records));
  return records;
}

}  // namespace seedbed::servers
