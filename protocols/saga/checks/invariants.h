// The checks of orchestrated sagas: those of all sagas, and these of messages against the disks.
#pragma once

#include <memory>

#include "protocols/parts/shop/checks/invariants.h"
#include "protocols/saga/checks/disks.h"
#include "sim/check/checker.h"

namespace seedbed::saga {

// LogBeforeAct: each request to a service was durably logged before it was sent. Evaluates
// requests.
std::unique_ptr<Checker> make_log_before_act(DisksPtr disks);
// AnswerDurable: a service confirms or refuses a request only once that is durable. Evaluates
// answers.
std::unique_ptr<Checker> make_answer_durable(DisksPtr disks);
// OneToken: a service that has seen a fencing token refuses all smaller ones. Evaluates requests.
std::unique_ptr<Checker> make_one_token(DisksPtr disks);

}  // namespace seedbed::saga
