#include "protocols/parts/services/outside.h"

#include "protocols/parts/services/calls.h"
#include "protocols/parts/services/service.h"

namespace seedbed::services {
namespace {

constexpr Site kJitter("services.post.jitter", ChoiceClass::kAmbient);
// A buggify site: the service repeats a request that the provider has just answered.
constexpr Site kPostsTwice("services.posts_twice", ChoiceClass::kFault);

}  // namespace

std::optional<Answer> ask_outside(Env& env, const Outside& outside, const PackedStore& store,
                                  uint64_t post) {
  Pauses pauses(env, kJitter);
  for (uint64_t attempt = 1;; ++attempt) {
    const auto place = store.posts().find(post);
    if (place == store.posts().end()) return std::nullopt;
    Request request = place->second;
    request.key = outside.rules.key(request.key, attempt);
    request.token = 0;
    if (attempt > 1) env.reached("services.asked_outside_again");
    const auto answer =
        env.call_adaptive<wire::Perform>(outside.who, to_wire(request), {.least = kAnswerTime});
    const std::optional<Answer> decided = answer ? from_wire(*answer) : std::nullopt;
    const bool final =
        decided && (decided->reply == Reply::kDone || decided->reply == Reply::kRefused);
    if (final && !env.buggify(kPostsTwice)) return decided;
    if (!outside.rules.asks_again()) return std::nullopt;
    pauses.wait();
  }
}

}  // namespace seedbed::services
