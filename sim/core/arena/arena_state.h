// What arena.cc and arena_new.cc share. Private to them, to the scheduler, which asks before every
// action whether the memory has run out, and to the guard, which looks up functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/core/arena/arena.h"
#include "sim/core/arena/arena_heap.h"

namespace seedbed::arena_state {

// Where new memory comes from. Plain, because a run has one thread.
extern constinit bool inside;
// The heap in use; null until there is an arena.
extern constinit ArenaHeap* heap;
// RunArena::kBytes, or 0 as long as the range is not ours.
extern constinit size_t bytes;

// ArenaOptions::may_free_outside, and whether this run has done so.
extern constinit bool may_free_outside;
extern constinit bool has_freed_outside;

inline bool contains(const void* address) {
  return reinterpret_cast<uintptr_t>(address) - RunArena::kBase < bytes;
}

// Defined beside the operators, so that whoever links the arena links them. False where they are
// left out.
bool operators_replaced();

}  // namespace seedbed::arena_state
