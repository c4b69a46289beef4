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
constexpr Duration kRestAfterWork = 5s;
constexpr Duration kMaxWaitForWork = 60s;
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
  link.is_broken |= sender.self() == dying_.node && segment.connection != dying_.connection &&
                    scheduler_.now() < dying_.until;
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
  if (link.conversation.is_duplex())
    return admit_duplex(sender, link, {segment.connection, segment.from_opener}, text);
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
  if (is_in_days_ && !has_struck_ && has_form_in_trial(link, text))
    return strike(link, {connection, true});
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

examples::Exchange ServiceTraffic::exchange_on(const Link& link, const std::string& message,
                                               const std::string& reply) const {
  examples::Exchange exchange;
  exchange.set_role(role_name(link.opener));
  exchange.set_peer(role_name(link.acceptor));
  exchange.set_message(message);
  exchange.set_reply(reply);
  return exchange;
}

bool ServiceTraffic::has_form_in_trial(const Link& link, const std::string& message) const {
  return awaited_form_ &&
         examples::form_of_message(exchange_on(link, message, "")) == *awaited_form_;
}

// What a queue pushes to a waiting worker is held until the request is answered. Otherwise no
// request would ever be whole before its background work begins.
ServiceTraffic::Fate ServiceTraffic::delay_push(const Link& link, uint64_t connection) {
  const bool is_push = requests_.size() == 1 && !(has_struck_ && is_first_request_) &&
                       link.last_message < requests_.begin()->second.begin;
  if (!is_push) return Fate::kSent;
  pushes_.emplace_back(connection, false);
  return hold({connection, false}, kMaxDelayOfPush);
}

// Each message that publishes, delivers or acknowledges is a point by itself, in either direction.
ServiceTraffic::Fate ServiceTraffic::admit_duplex(Env& sender, Link& link, Direction direction,
                                                  const std::string& text) {
  const auto [connection, is_message] = direction;
  link.open.reset();
  const uint64_t executions = link.conversation.executions().value_or(0);
  if (std::exchange(link.answered_executions, executions) == executions) return Fate::kSent;
  if (is_message) {
    link.last_message = scheduler_.now();
    link.last_request = cause_of_message(link);
  }
  const Fate usual = is_message ? Fate::kSent : delay_push(link, connection);
  const auto request = link.last_request ? requests_.find(*link.last_request) : requests_.end();
  if (request == requests_.end() || link.last_message < request->second.begin) {
    const bool is_due =
        (is_message && is_in_days_ && !has_struck_ && has_form_in_trial(link, text)) ||
        note_exchange(sender, link, {.text = is_message ? text : "", .begin = scheduler_.now()},
                      is_message ? "" : text);
    return is_due ? strike(link, direction) : usual;
  }
  if (!trial_ || !has_tested_requests_) return usual;
  tell_step(sender, fmt::format("{}: {}{}", examples::letter_of(request->first),
                                is_message ? "" : " => ", text));
  return request->first == 0 && note_point(link, connection, text) ? strike(link, direction)
                                                                   : usual;
}

// Takes a message of the first request. Returns true if the trial is to strike there.
bool ServiceTraffic::note_point(const Link& link, uint64_t connection, const std::string& text) {
  sent_texts_.insert(text);
  if (!is_first_request_ || has_struck_) return false;
  messages_.push_back({link.acceptor, text, link.opener, connection});
  const Trial::Way way = trial_->way();
  return messages_.size() == trial_->point() &&
         (way == Trial::HOLD || way == Trial::DISCONNECT || way == Trial::KILL);
}

ServiceTraffic::Fate ServiceTraffic::admit_reply(Env& sender, Link& link, uint64_t connection,
                                                 const std::string& text) {
  const Fate usual = delay_push(link, connection);
  const bool is_push = usual == Fate::kHeld;
  // The segments of one reply leave together.
  const bool is_new = std::exchange(link.last_reply, scheduler_.now()) < scheduler_.now();
  if (!link.open) {
    // A protocol that tells its executions sends nothing else unasked than news of the server.
    const bool is_due = is_new && !link.conversation.executions() &&
                        note_exchange(sender, link, {.begin = scheduler_.now()}, text);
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
  // A service that answers requests may poll too. Only the end of a transaction must not be hidden.
  const bool looks_idle = examples::is_idle(exchange_on(link, message.text, text), unreported_);
  if (!looks_idle) link.busy_until = scheduler_.now() + kSilence;
  if (!is_push && scheduler_.now() < link.busy_until &&
      (!requests_.empty() || scheduler_.now() < last_answer_ + kMaxWaitForSilence))
    tell_step(sender, fmt::format("{}: {}  => {}", cause, message.text, text));
  if (message.request == 0 && note_point(link, connection, message.text))
    return strike(link, {connection, false});
  const Time end_of_meeting = begin_of_test_ + trial_->hold_ms() * 1ms;
  if (trial_->way() == Trial::CROWD && scheduler_.now() < end_of_meeting &&
      has_form_in_trial(link, message.text))
    return hold({connection, false}, end_of_meeting - scheduler_.now());
  if (!message.request || trial_->slow_reply_ms() == 0) return usual;
  return hold({connection, false}, trial_->slow_reply_ms() * 1ms);
}

// Returns true if the trial is to cut this exchange.
bool ServiceTraffic::note_exchange(Env& sender, const Link& link, const OpenMessage& message,
                                   const std::string& reply) {
  const auto last = last_exchange_.try_emplace(link.opener, scheduler_.now()).first;
  const Time previous = std::exchange(last->second, scheduler_.now());
  if (!trial_ || exchanges_.size() == kMaxExchanges) return false;
  examples::Exchange exchange = exchange_on(link, message.text, reply);
  exchange.set_node(static_cast<uint32_t>(link.opener));
  if (!message.text.empty() && message.begin > previous)
    exchange.set_pause_ms((message.begin - previous) / 1ms);
  exchange.set_is_scheduled(is_in_days_);
  exchange.set_has_waited(message.begin < begin_of_test_);
  // What the nodes of one service or of a database say to each other is their own business.
  const auto& databases = setup_.options_as<wire::Options>().examples().database();
  if (exchange.role() == exchange.peer() ||
      std::ranges::count(databases, exchange.role(), &examples::Database::role) > 0 ||
      !work_filter_.takes(exchange))
    return false;
  last_work_ = scheduler_.now();
  const bool is_due = examples::has_point_in_work(*trial_) && !has_struck_ &&
                      std::cmp_equal(exchanges_.size() + 1, trial_->point());
  const bool looks_idle = exchange.is_routine() || examples::is_idle(exchange, unreported_);
  const bool ends_work = exchange.is_routine() && scheduler_.now() < previous + kSilence;
  if (follows_work_ && (is_due || ends_work || !looks_idle)) {
    tell_step(sender, message.text.empty()
                          ? fmt::format("{} gets: {}", exchange.role(), reply)
                          : fmt::format("{}: {}{}{}", exchange.role(), message.text,
                                        reply.empty() ? "" : "  => ", reply));
  }
  // A lost connection takes a message without a reply with it.
  if (!is_due || !reply.empty() || trial_->way() != Trial::DISCONNECT_WORK)
    *exchanges_.Add() = std::move(exchange);
  return is_due;
}

ServiceTraffic::Fate ServiceTraffic::strike(Link& link, Direction direction) {
  has_struck_ = true;
  release_pushes();
  const char* const what = direction.second ? "that message" : "that reply";
  if (trial_->way() == Trial::HOLD_WORK) {
    tell_step(*client_,
              fmt::format("The work of A is held here: {} takes {} ms", what, trial_->hold_ms()));
    return hold(direction, trial_->hold_ms() * 1ms);
  }
  if (trial_->way() == Trial::HOLD) {
    tell_step(*client_,
              fmt::format("A is held here: {} takes {} ms",
                          trial_->point() == 0 ? "its first message" : what, trial_->hold_ms()));
    requests_.at(0).held_until = scheduler_.now() + trial_->hold_ms() * 1ms;
    return hold(direction, trial_->hold_ms() * 1ms);
  }
  using enum programs::SharedRun::AfterFailure;
  run_.after_failure = trial_->repeats() ? kRestarts : kStaysDown;
  cut_role_ = role_name(link.opener);
  const char* const victim = examples::is_cut_of_work(*trial_) ? "The work" : "A";
  if (!examples::is_kill(*trial_)) {
    tell_step(*client_,
              fmt::format("{} is cut here: the connection breaks, and {} is lost", victim, what));
    link.is_broken = true;
    return Fate::kDropped;
  }
  const bool skips_job = trial_->point() == 0;
  const char* const moment = skips_job          ? "before it sends"
                             : direction.second ? "after it has sent"
                                                : "before it gets";
  tell_step(*client_,
            fmt::format("{} is cut here: {} is killed {} {}", victim, cut_role_, moment, what));
  run_.nodes[link.opener].kill_server();
  if (!direction.second) return hold(direction, kTimeToDie);
  dying_ = {link.opener, direction.first, scheduler_.now() + kTimeToDie};
  link.is_broken = skips_job;
  return skips_job ? Fate::kDropped : Fate::kSent;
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
      !trial.idle().empty() || !trial.unreported().empty() || examples::has_point_in_work(trial);
  work_filter_ = examples::WorkFilter({trial.idle().begin(), trial.idle().end()});
  unreported_ = {trial.unreported().begin(), trial.unreported().end()};
  const bool skips_job = trial.way() == Trial::KILL_WORK && trial.point() == 0;
  for (const examples::Exchange& exchange : trial.work()) {
    if (!awaited_form_ && (trial.way() == Trial::CROWD ||
                           (skips_job && exchange.is_scheduled() && !exchange.message().empty())))
      awaited_form_ = examples::form_of_message(exchange);
  }
  begin_of_test_ = scheduler_.now();
  has_tested_requests_ = is_first_request_ = true;
}

void ServiceTraffic::await_rest_since(const Time& last, Rest rest) {
  const Time latest = scheduler_.now() + rest.max_wait;
  for (Time end; (end = std::min(last + rest.length, latest)) > scheduler_.now();)
    scheduler_.sleep(end - scheduler_.now());
}

void ServiceTraffic::await_silence() {
  await_rest_since(last_data_, {.length = kSilence, .max_wait = kMaxWaitForSilence});
}

void ServiceTraffic::await_end_of_work() {
  await_rest_since(last_work_, {.length = kRestAfterWork, .max_wait = kMaxWaitForWork});
  await_silence();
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
