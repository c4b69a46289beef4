// What Calvin promises, held against a run: the logs on the disks of its servers, what these say
// that they do, and what clients were told.
#pragma once

#include <memory>

#include "protocols/calvin/checks/explanation.h"
#include "protocols/calvin/checks/order.h"
#include "protocols/calvin/checks/reports.h"
#include "sim/check/checker.h"

namespace seedbed::calvin {

// --- The logs: numbers.cc ---

// OneBatch: the log of each partition has one batch for every epoch: it leaves out none, and has no
// two of the same. Evaluates batches.
std::unique_ptr<Checker> make_one_batch(OrderPtr order);

// --- Execution: execution.cc ---

// OneOrder: every server takes the transactions that concern it, all of them, in the order of the
// logs. Evaluates epochs.
std::unique_ptr<Checker> make_one_order(ReportsPtr reports);
// GrantOrder: of two transactions that want the same key, and one of which writes it, the earlier
// one has its locks first, and gives them back before the later one has them. Evaluates
// transactions that have their locks.
std::unique_ptr<Checker> make_grant_order(ReportsPtr reports);
// Footprints: a transaction touches nothing that was not declared, or it changes nothing. Evaluates
// transactions that are run.
std::unique_ptr<Checker> make_footprints(ReportsPtr reports);

// --- States: states.cc ---

// EqualStates: behind the same epoch, all replicas of a partition hold the same, and none goes back
// while its process lives. Evaluates states.
std::unique_ptr<Checker> make_equal_states(ReportsPtr reports, ExplanationsPtr explanations);
// SerialOracle: behind every epoch, a server holds what the order makes if it is executed one
// transaction after the other. Evaluates states.
std::unique_ptr<Checker> make_serial_oracle(ReportsPtr reports, ExplanationsPtr explanations);

// --- Retention: retains.cc ---

// Retains: a server announces only checkpoints that it has written, and keeps batches and remote
// reads for `keep` epochs, and until a majority of each other partition has announced a checkpoint
// that includes them. Needs ServerOptions::reports_retention. Evaluates batches.
std::unique_ptr<Checker> make_retains(OrderPtr order, Epoch keep);

// --- In the end: ends.cc ---

// Finishes: after healing, every server that is up has executed all that the logs have, and no
// transaction waits for its restart. Many restarts of one transaction are the weakness CAL-W2,
// unless they go on after healing while nobody changes what it reads. Evaluates servers.
std::unique_ptr<Checker> make_finishes(ReportsPtr reports);

// --- Answers: answers.cc ---

// Durable: what a client is told of stands in a log that a majority of the group has on its disks.
// Evaluates answers.
std::unique_ptr<Checker> make_durable(OrderPtr order);
// TrueAnswers: a client is told what the order makes of its operation, if it is executed one
// transaction after the other. Evaluates answers.
std::unique_ptr<Checker> make_true_answers(OrderPtr order);
// Durable where replication is asynchronous: an answer that is not what the order makes, or of an
// operation that no log has, is the weakness CAL-W1.
std::unique_ptr<Checker> make_lost_answers(OrderPtr order);
// A violation of `inner` is the weakness CAL-W1 if such an answer came before it and touched its
// data (speculative_answers.h).
std::unique_ptr<Checker> make_excused(std::unique_ptr<Checker> inner, OrderPtr order);
// RestartsOnce: a transaction that must restart is put in order once for that. Evaluates restarts.
std::unique_ptr<Checker> make_restarts_once(OrderPtr order);

}  // namespace seedbed::calvin
