// Periodic checkpoints, which keep a server's journal short.
//
//   env.spawn("checkpoint", [&] {
//     keep_checkpointing(env, journal, changed, 48, [&] { return encode(state); });
//   });
#pragma once

#include <functional>
#include <string>

#include "protocols/parts/machine/journal.h"
#include "sim/core/wait.h"
#include "sim/world/env.h"

namespace seedbed::journal {

// Blocks forever. After each `every` records, replaces the journal's records with a checkpoint.
// `state()` must return the encoded state after all appended records. The caller notifies `changed`
// after each append.
[[noreturn]] void keep_checkpointing(Env& env, Journal& journal, Signal& changed, uint64_t every,
                                     const std::function<std::string()>& state);

}  // namespace seedbed::journal
