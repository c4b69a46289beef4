#include "protocols/parts/shop/provider.h"

#include <utility>

#include "protocols/parts/services/service.h"

namespace seedbed::saga {
namespace {

constexpr Site kDeclines("saga.provider.declines", ChoiceClass::kAmbient);
constexpr Site kManner("saga.provider.manner", ChoiceClass::kAmbient);
constexpr Site kLate("saga.provider.late", ChoiceClass::kAmbient);
constexpr Duration kLatest = 600ms;

}  // namespace

Chance chance(Env& env, const Site& site, int32_t percent) {
  return [&env, &site, percent] { return env.random(site, 100) < static_cast<uint64_t>(percent); };
}

services::Actions provider(Env& env, int32_t declined_percent) {
  return provider(chance(env, kDeclines, declined_percent));
}

std::unique_ptr<Process> make_provider(Env& env, services::Actions actions,
                                       const Manners& manners) {
  const auto late = static_cast<uint64_t>(manners.late_percent);
  const auto silent = static_cast<uint64_t>(manners.silent_percent);
  const auto answers = [&env, late, silent] {
    const uint64_t manner = env.random(kManner, 100);
    if (manner < silent) return false;
    if (manner < silent + late) {
      env.sleep(Duration(static_cast<int64_t>(
          env.random(kLate, static_cast<uint64_t>(Duration(kLatest).count())))));
    }
    return true;
  };
  return std::make_unique<services::Service>(
      env, services::ServiceOptions{.actions = std::move(actions),
                                    .checkpoint_every = manners.checkpoint_every,
                                    .answers = answers});
}

}  // namespace seedbed::saga
