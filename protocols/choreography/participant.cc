// Invariants:
//   1. An event is acknowledged only once it is durable in the inbox.
//   2. A step and the event that reports it are committed in one transaction.
//   3. Only durable events are published, in order of their numbers, up to the first open number.
#include "protocols/choreography/participant.h"

#include <algorithm>
#include <utility>

#include "protocols/choreography/wire.h"
#include "protocols/parts/services/calls.h"
#include "protocols/parts/services/outside.h"

namespace seedbed::choreography {
namespace {

using services::Answer;
using services::Reply;
using services::Request;
using services::Status;
using services::Transaction;

constexpr Site kWork("choreography.transaction.work", ChoiceClass::kAmbient);
constexpr Site kJitter("choreography.tell.jitter", ChoiceClass::kAmbient);
// The longest duration of a transaction. Transactions overlap.
constexpr uint64_t kLongestWork = 6'000;  // us

}  // namespace

Participant::Participant(Env& env, ParticipantOptions options)
    : env_(env),
      options_(std::move(options)),
      service_rules_(options_.rules.of_services()),
      machine_(env, "service", services::machine_options(options_.checkpoint_every)),
      committed_(env.scheduler()),
      freed_(env.scheduler()) {}

void Participant::start() {
  if (!machine_.recover()) return;
  const services::PackedStore& store = machine_.state();
  sequence_ = services::Sequence(std::max(store.last_told(), store.published()));
  env_.spawn("tell", [this] { keep_telling(); });
  for (const auto& [number, post] : store.posts()) {
    env_.spawn("post", [this, number = number] { ask_outside(number); });
  }
  if (options_.rules.resumes()) resume();
  if (options_.rules.keeps_timers()) resume_timers();
  env_.serve<wire::Deliver>(
      [this](NodeId, const wire::Deliver::Request& request) -> Result<wire::Deliver::Response> {
        return on_event(request);
      });
}

// --- Receiving events ---

wire::Deliver::Response Participant::on_event(const wire::Deliver::Request& request) {
  wire::Deliver::Response response;
  const NewsView news = view_of(request.event());
  services::Event event = news.event();
  if (!request.by_hand() && fails_with(event.key)) {
    response.set_failed(true);
    return response;
  }
  const bool again = machine_.state().heard().contains(event.key);
  if (again) env_.reached("choreography.heard_again");
  if (!again) {
    Transaction transaction;
    transaction.heard.push_back(std::move(event));
    (void)machine_.change(services::kTransaction, encode(transaction));
  }
  follow(news);
  if (service_rules_.waits_for_disk()) machine_.await();
  return response;
}

bool Participant::fails_with(const std::string& event) {
  if (!options_.fails) return false;
  const auto [place, is_new] = failing_.try_emplace(event, false);
  if (is_new) place->second = options_.fails();
  return place->second;
}

void Participant::follow(const NewsView& news) {
  const Known known(machine_.state(), news.order);
  for (const Deed& deed : deeds_for(options_.definition, options_.name, known, news)) {
    env_.spawn("deed", [this, news = copy_of(news), deed] { perform(news, deed); });
  }
}

void Participant::resume() {
  for (const auto& [key, body] : machine_.state().heard()) {
    const std::optional<NewsView> news = news_in(body);
    if (!news) continue;
    const Known known(machine_.state(), news->order);
    for (const Deed& deed : deeds_for(options_.definition, options_.name, known, *news)) {
      const Status now = status(request_for(copy_of(*news), deed).key);
      const bool stands = now == Status::kDone || now == Status::kWaits;
      const bool open = now == Status::kNone || (deed.undo && stands);
      if (!open) continue;
      env_.reached("choreography.resumed");
      env_.spawn("deed", [this, news = copy_of(*news), deed] { perform(news, deed); });
    }
  }
}

void Participant::resume_timers() {
  if (options_.expires.empty()) return;
  for (const auto& [key, entry] : machine_.state().inbox()) {
    if (entry.status != Status::kDone || !key.ends_with("/" + options_.expires)) continue;
    const Known known(machine_.state(), key.substr(0, key.find('/')));
    expire_later({.order = known.order(), .input = known.input()});
  }
}

// --- Executing steps ---

void Participant::perform(const News& cause, const Deed& deed) {
  const Request request = request_for(cause, deed);
  for (bool first = true;; first = false) {
    const uint64_t number = begin_transaction();
    const Answer answer = commit(request, deed.why, number);
    end_transaction(number);
    // Retry only if the step waits for goods that other orders have reserved. ask_outside()
    // finishes a step that waits for the provider.
    if (answer.reply != Reply::kLater || status(request.key) != Status::kNone) {
      if (!first) waiting_.erase(request.key);
      return;
    }
    // One fiber waits for each step. Otherwise every duplicate of the event would retry and request
    // an abort, too, and that load would cause more duplicates.
    if (first && !waiting_.insert(request.key).second) return;
    env_.reached("choreography.waited_for_others");
    if (first && request.action == options_.expires) expire_later(cause);
    freed_.wait();
  }
}

Answer Participant::commit(const Request& request, const std::string& why, uint64_t number) {
  const Status before = status(request.key);
  const bool withdraws = request.undo && is_pivot(request.action);
  // A request to abort has no effect once the pivot is decided.
  if (withdraws && before != Status::kNone) return Answer::done();
  if (request.undo && !withdraws && !options_.rules.minds_refusal(before != Status::kNone)) {
    return Answer::done();
  }
  services::Verdict verdict = decide(machine_.state(), options_.actions, request, service_rules_);
  const bool first = request.undo && before == Status::kNone;
  if (first) env_.reached("choreography.undone_before_it_came");
  if (!verdict.transaction && !first) return verdict.answer;
  Transaction transaction = std::move(verdict.transaction).value_or(Transaction());
  const Status after = transaction.key.empty() ? Status::kUndone : transaction.entry.status;
  const std::string reason = withdraws ? why : transaction.entry.reason;
  write(std::move(transaction), news_of(request, after, reason), number);
  return verdict.answer;
}

void Participant::ask_outside(uint64_t post) {
  machine_.await();
  const services::Outside outside{.who = options_.outside, .rules = service_rules_};
  const auto answer = services::ask_outside(env_, outside, machine_.state(), post);
  if (!answer) return;
  const uint64_t number = begin_transaction();
  const auto place = machine_.state().posts().find(post);
  if (place != machine_.state().posts().end()) {
    const Request request = place->second;
    auto transaction = settle(machine_.state(), options_.actions, post, *answer);
    const services::Entry entry = transaction->entry;
    write(*std::move(transaction), news_of(request, entry.status, entry.reason), number);
  }
  end_transaction(number);
}

void Participant::write(Transaction transaction, const std::optional<News>& news, uint64_t number) {
  const uint64_t before = machine_.state().last_post();
  const bool moves = !transaction.rows.empty();
  const bool tells = news && options_.rules.tells_in_transaction();
  if (tells) transaction.told[number] = to_event(*news);
  (void)machine_.change(services::kTransaction, encode(transaction));
  for (uint64_t post = before + 1; post <= machine_.state().last_post(); ++post) {
    env_.spawn("post", [this, post] { ask_outside(post); });
  }
  if (moves && options_.rules.wakes_waiters()) freed_.notify_all();
  if (!news) return;
  if (!tells) {
    env_.spawn("tell at once", [this, news = *news] {
      machine_.await();
      (void)env_.call_adaptive<wire::Publish>(options_.bus, publish(news),
                                              {.least = services::kAnswerTime});
    });
  }
  if (news->what == What::kDone && news->step == options_.expires) expire_later(*news);
}

void Participant::expire_later(const News& cause) {
  News reservation = cause;
  reservation.step = options_.expires;
  env_.spawn("expiry", [this, reservation] { watch_expiry(reservation); });
}

// Requests an abort if the order is undecided at the timeout, whether it holds its reservation or
// still waits for one.
void Participant::watch_expiry(const News& reservation) {
  env_.sleep(options_.expires_after);
  const Known known(machine_.state(), reservation.order);
  const Status now = status(reservation.order + "/" + reservation.step);
  const bool open = now == Status::kNone || now == Status::kDone;
  if (!open || is_certain(options_.definition, known) || known.refusal()) return;
  env_.reached("choreography.expired");
  const News unwanted{.order = reservation.order,
                      .what = What::kUnwanted,
                      .step = reservation.step,
                      .why = "it took too long",
                      .input = reservation.input};
  if (!options_.rules.asks_before_release()) {
    const uint32_t step = find_step(options_.definition, reservation.step);
    return perform(reservation, {.step = step, .undo = true});
  }
  const uint64_t number = begin_transaction();
  write(Transaction(), unwanted, number);
  end_transaction(number);
}

// --- Publishing events ---

uint64_t Participant::begin_transaction() {
  const uint64_t number = sequence_.begin();
  env_.sleep(std::chrono::microseconds(env_.random(kWork, kLongestWork)));
  return number;
}

void Participant::end_transaction(uint64_t number) {
  sequence_.end(number);
  committed_.notify_all();
}

void Participant::keep_telling() {
  for (;;) {
    const services::PackedStore& store = machine_.state();
    uint64_t to = service_rules_.reads_to(sequence_);
    wire::Publish::Request request;
    for (const auto& [number, event] : store.told().from(store.published() + 1)) {
      if (number > to) break;
      const std::optional<NewsView> news = news_in(event.body);
      if (news) to_wire(*news, request.add_events());
      if (request.events_size() == options_.batch_events) to = number;
    }
    if (request.events_size() == 0) {
      committed_.wait();
      continue;
    }
    if (service_rules_.publishes_only_durable()) machine_.await();
    services::Pauses pauses(env_, kJitter);
    while (
        !env_.call_adaptive<wire::Publish>(options_.bus, request, {.least = services::kAnswerTime}))
      pauses.wait();
    Transaction transaction;
    transaction.published = to;
    (void)machine_.change(services::kTransaction, encode(transaction));
  }
}

std::optional<News> Participant::news_of(const Request& request, Status status,
                                         const std::string& why) const {
  News news{.order = request.work, .step = request.action, .input = request.input};
  switch (status) {
    case Status::kDone: news.what = What::kDone; break;
    case Status::kRefused: news.what = What::kRefused; break;
    case Status::kUndone:
      news.what = is_pivot(request.action) ? What::kRefused : What::kUndone;
      break;
    default: return std::nullopt;
  }
  if (news.what == What::kRefused) news.why = why;
  return news;
}

// --- Helpers ---

Request Participant::request_for(const News& cause, const Deed& deed) const {
  const std::string& step = options_.definition.steps()[deed.step].name;
  return {.work = cause.order,
          .key = cause.order + "/" + step,
          .action = step,
          .undo = deed.undo,
          .input = cause.input};
}

bool Participant::is_pivot(const std::string& step) const {
  const uint32_t place = find_step(options_.definition, step);
  return options_.definition.steps().at(place).kind == saga::StepKind::kPivot;
}

Status Participant::status(const std::string& key) const {
  return machine_.state().entry(key).status;
}

}  // namespace seedbed::choreography
