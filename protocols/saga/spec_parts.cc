#include "protocols/saga/spec_parts.h"

#include "protocols/saga/checks/invariants.h"

namespace seedbed::saga {
namespace {

CheckSpec check_by_disks(std::string_view name, const DisksOf& disks_of) {
  const auto own = [&](const char* promise, std::unique_ptr<Checker> (*make)(DisksPtr)) {
    return CheckSpec{std::string(name), promise, Evidence::kWorld,
                     [=](const Setup& setup) { return make(disks_of(setup)); }};
  };
  if (name == "LogBeforeAct") {
    return own("write-ahead: a step is in the saga log before its service is asked",
               make_log_before_act);
  }
  if (name == "AnswerDurable") {
    return own("a service answers only when the step is durable", make_answer_durable);
  }
  if (name == "OneToken") {
    return own("fencing: services refuse an orchestrator that was replaced", make_one_token);
  }
  return checks_of_sagas({name}, disks_of).front();
}

}  // namespace

std::vector<CheckSpec> checks_by_disks(std::initializer_list<std::string_view> names,
                                       const DisksOf& disks_of) {
  std::vector<CheckSpec> specs;
  for (const std::string_view name : names) specs.push_back(check_by_disks(name, disks_of));
  return specs;
}

CheckSpec check_of_requests(const DisksOf& disks_of, InputMatches matches) {
  CheckSpec check = check_of_orders(disks_of);
  check.make = [=](const Setup& setup) { return make_as_requested(disks_of(setup), matches); };
  return check;
}

}  // namespace seedbed::saga
