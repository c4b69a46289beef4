// Services that a node under test coordinates. They refuse one transaction or order in ten, and are
// idempotent.
#pragma once

#include "protocols/maelstrom/endpoint.h"

namespace seedbed::maelstrom {

// A participant of two-phase commit: `prepare {txn} -> {vote}`, `commit {txn}`, `abort {txn}`.
// After an abort it votes no. It obeys every decision, even a wrong one, and never asks for a
// decision.
void serve_participant(Endpoint& service);

// A step of a saga: `do {order} -> {done}`, `undo {order}`. After an `undo` it refuses `do`.
void serve_saga_step(Endpoint& service);

}  // namespace seedbed::maelstrom
