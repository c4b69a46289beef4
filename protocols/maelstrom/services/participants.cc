#include "protocols/maelstrom/services/participants.h"

#include "protocols/maelstrom/services/effects.h"

namespace seedbed::maelstrom {
namespace {

constexpr Site kRefusal("maelstrom.refusal", ChoiceClass::kAmbient);

// The choice is keyed by `work`, not by order of arrival, so that a shrunk run has the same
// refusals.
bool refuses(Endpoint& service, const Json& work) {
  Choices& choices = service.env().scheduler().choices();
  return below(choices.ambient(kRefusal, choices.scope(service.id() + " " + to_line(work)), 0),
               10) == 0;
}

}  // namespace

void serve_participant(Endpoint& service) {
  std::map<Json, std::string_view> states;  // the last effect
  const auto become = [&](const Json& txn, std::string_view state) {
    if (std::exchange(states[txn], state) != state) tell_effect(service.env(), state, txn);
    return Json::object();
  };
  service.on("prepare", [&](const Request& request) {
    const Json& txn = request.body.at("txn");
    if (!states.contains(txn))
      become(txn, refuses(service, txn) ? effect::kRefuses : effect::kPrepares);
    return Json{{"vote", states[txn] == effect::kPrepares || states[txn] == effect::kCommits}};
  });
  service.on("commit", [&](const Request& request) {
    return become(request.body.at("txn"), effect::kCommits);
  });
  service.on("abort", [&](const Request& request) {
    return become(request.body.at("txn"), effect::kAborts);
  });
  service.run_as_service();
}

void serve_saga_step(Endpoint& service) {
  std::map<Json, bool> done;
  service.on("do", [&](const Request& request) {
    const Json& order = request.body.at("order");
    if (!done.contains(order)) {
      done[order] = !refuses(service, order);
      tell_effect(service.env(), done[order] ? effect::kDoes : effect::kRefuses, order);
    }
    return Json{{"done", done[order]}};
  });
  service.on("undo", [&](const Request& request) {
    const Json& order = request.body.at("order");
    if (std::exchange(done[order], false)) tell_effect(service.env(), effect::kUndoes, order);
    return Json::object();
  });
  service.run_as_service();
}

}  // namespace seedbed::maelstrom
