// Calvin's checks. They compare the logs on the servers' disks with the servers' probes and with
// the answers that clients get.
#pragma once

#include <memory>

#include "protocols/calvin/checks/explanation.h"
#include "protocols/calvin/checks/order.h"
#include "protocols/calvin/checks/reports.h"
#include "sim/check/checker.h"

namespace seedbed::calvin {

// --- The logs: numbers.cc ---

// OneBatch: each partition's log has exactly one batch per epoch. Evaluates batches.
std::unique_ptr<Checker> make_one_batch(OrderPtr order);

// --- Execution: execution.cc ---

// OneOrder: every server schedules all transactions in which it participates, in log order.
// Evaluates epochs.
std::unique_ptr<Checker> make_one_order(ReportsPtr reports);
// GrantOrder: of two conflicting transactions, the earlier one acquires and releases its locks
// before the later one acquires them. Evaluates transactions that acquire their locks.
std::unique_ptr<Checker> make_grant_order(ReportsPtr reports);
// Footprints: a transaction accesses only declared keys, or else restarts. Evaluates executed
// transactions.
std::unique_ptr<Checker> make_footprints(ReportsPtr reports);

// --- States: states.cc ---

// EqualStates: after the same epoch, all replicas of a partition have the same state, and no
// running server returns to an earlier epoch. Evaluates states.
std::unique_ptr<Checker> make_equal_states(ReportsPtr reports, ExplanationsPtr explanations);
// SerialOracle: after every epoch, a server's state equals the result of a serial execution in log
// order. Evaluates states.
std::unique_ptr<Checker> make_serial_oracle(ReportsPtr reports, ExplanationsPtr explanations);

// --- Retention: retains.cc ---

// Retains: a server announces only checkpoints that it has written, and never resumes from an older
// one. It keeps batches and remote reads for `keep` epochs, and until a majority of each other
// partition has announced a checkpoint that includes them. Needs ServerOptions::reports_retention.
// Evaluates batches.
std::unique_ptr<Checker> make_retains(OrderPtr order, Epoch keep);

// --- Liveness: ends.cc ---

// Finishes: after healing, every running server has executed the logs to their end, and no restart
// is pending. Many restarts of one transaction are the weakness CAL-W2, unless they continue after
// healing while the keys that it reads do not change. Evaluates servers.
std::unique_ptr<Checker> make_finishes(ReportsPtr reports);

// --- Answers: answers.cc ---

// Durable: an operation is answered only after it is logged on the disks of a majority of its
// group. Evaluates answers.
std::unique_ptr<Checker> make_durable(OrderPtr order);
// TrueAnswers: a client gets the answer of a serial execution in log order. Evaluates answers.
std::unique_ptr<Checker> make_true_answers(OrderPtr order);
// Durable for asynchronous replication. A wrong or unlogged answer is the weakness CAL-W1 if its
// server had executed a batch that was lost, and a violation otherwise.
std::unique_ptr<Checker> make_lost_answers(OrderPtr order);
// A violation of `inner` is the weakness CAL-W1 if such an answer came before it and touched its
// data (speculative_answers.h).
std::unique_ptr<Checker> make_excused(std::unique_ptr<Checker> inner, OrderPtr order);
// RestartsOnce: each restart of a transaction is sequenced at most once. Evaluates transactions.
std::unique_ptr<Checker> make_restarts_once(OrderPtr order);

}  // namespace seedbed::calvin
