#include "protocols/choreography/bus.h"

#include <optional>
#include <utility>
#include <vector>

#include "protocols/choreography/core/reactions.h"
#include "protocols/choreography/wire.h"
#include "protocols/parts/services/calls.h"

namespace seedbed::choreography {
namespace {

constexpr Site kDelay("choreography.bus.delay", ChoiceClass::kAmbient);
constexpr Site kDetour("choreography.bus.detour", ChoiceClass::kAmbient);
constexpr Site kBusJitter("choreography.bus.jitter", ChoiceClass::kAmbient);
// A buggify site: the bus repeats an acknowledged delivery, as it would after a crash.
constexpr Site kTwice("choreography.bus.delivers_twice", ChoiceClass::kFault);
constexpr uint64_t kMostFailures = 3;

}  // namespace

Bus::Bus(Env& env, BusOptions options)
    : env_(env),
      options_(std::move(options)),
      machine_(env, kBusDirectory, services::machine_options(options_.checkpoint_every)) {
  machine_.checkpoint_with(
      [this](const PackedLetters& letters) { return options_.rules.checkpoint(letters); });
}

void Bus::start() {
  if (!machine_.recover()) return;
  send_behind(0);
  env_.serve<wire::Publish>(
      [this](NodeId, const wire::Publish::Request& request) -> Result<wire::Publish::Response> {
        take(request);
        machine_.await();
        return wire::Publish::Response();
      });
}

void Bus::operate(std::string_view order, NodeId /*about*/) {
  if (order != kReviveOrder || !options_.rules.obeys_operator()) return;
  env_.spawn("operator", [this] {
    std::vector<uint64_t> dead;
    for (const auto& [number, letter] : machine_.state().all()) {
      if (letter.state == LetterState::kDead) dead.push_back(number);
    }
    if (dead.empty()) return;
    env_.reached("choreography.revived");
    operated_ = true;
    (void)machine_.change(kRevived, {});
    for (const uint64_t number : dead) {
      env_.spawn("letter", [this, number] { deliver(number); });
    }
  });
}

void Bus::take(const wire::Publish::Request& request) {
  std::vector<services::Event> events;  // `letters` has views into it, so it must not reallocate
  events.reserve(static_cast<size_t>(request.events_size()));
  std::vector<LetterView> letters;
  letters.reserve(events.capacity() * options_.listeners.size());
  for (const wire::Event& event : request.events()) {
    const NewsView news = view_of(event);
    const services::Event& told = events.emplace_back(news.event());
    std::vector<std::string_view> listeners = listeners_of(options_.definition, news);
    listeners.emplace_back(options_.all);
    for (const std::string_view listener : listeners) {
      // Skip duplicates: otherwise each retried Publish would add another copy of every delivery.
      if (machine_.state().has(listener, told.key)) continue;
      letters.push_back({.to = listener, .event = {.key = told.key, .body = told.body}});
    }
  }
  if (letters.empty()) return;
  const uint64_t before = machine_.state().last();
  (void)machine_.change(kTaken, encode_views(letters));
  send_behind(before);
}

void Bus::send_behind(uint64_t before) {
  for (const auto& [number, letter] : machine_.state().all().from(before + 1)) {
    if (letter.state == LetterState::kDead) continue;
    env_.spawn("letter", [this, number = number] { deliver(number); });
  }
}

void Bus::deliver(uint64_t number) {
  if (options_.rules.delivers_only_durable()) machine_.await();
  // Most deliveries are delayed briefly, and one in twenty for much longer.
  const uint64_t longest = env_.random(kDetour, 20) == 0 ? 400'000 : 3'000;
  env_.sleep(std::chrono::microseconds(env_.random(kDelay, longest)));
  services::Pauses pauses(env_, kBusJitter);
  for (uint64_t failures = 0;;) {
    const std::optional<LetterView> letter = machine_.state().all().find(number);
    if (!letter) return;
    const auto answer = hand_over(*letter);
    if (answer && !answer->failed() && !env_.buggify(kTwice)) {
      (void)machine_.change(kDelivered, encode_number(number));
      return;
    }
    if (answer && answer->failed() && ++failures == kMostFailures) {
      env_.reached("choreography.dead_letter");
      const bool keeps = options_.rules.keeps_dead_letters();
      (void)machine_.change(keeps ? kDied : kDelivered, encode_number(number));
      return;
    }
    pauses.wait();
  }
}

Result<wire::Deliver::Response> Bus::hand_over(const LetterView& letter) {
  wire::Deliver::Request request;
  const std::optional<NewsView> news = news_in(letter.event.body);
  if (news) to_wire(*news, request.mutable_event());
  request.set_by_hand(options_.rules.is_fixed(letter.state, operated_));
  return env_.call_adaptive<wire::Deliver>(options_.listeners.at(std::string(letter.to)),
                                           std::move(request), {.least = services::kAnswerTime});
}

}  // namespace seedbed::choreography
