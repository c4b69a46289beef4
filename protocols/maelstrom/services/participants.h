// Services that a node under test coordinates. They refuse one piece of work in ten, and answer a
// request that comes again as they did before.
#pragma once

#include "protocols/maelstrom/endpoint.h"

namespace seedbed::maelstrom {

// Of two-phase commit: `prepare {txn} -> {vote}`, `commit {txn}`, `abort {txn}`. After an abort it
// votes no. It obeys every decision, also a wrong one, and never asks for one.
void serve_participant(Endpoint& service);

// A step of a saga: `do {order} -> {done}`, `undo {order}`. After an undo it refuses to do.
void serve_saga_step(Endpoint& service);

}  // namespace seedbed::maelstrom
