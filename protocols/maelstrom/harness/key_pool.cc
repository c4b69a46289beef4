#include "protocols/maelstrom/harness/key_pool.h"

#include "protocols/maelstrom/harness/workload.h"

namespace seedbed::maelstrom::harness {

KeyPool::KeyPool(const Settings& settings) : max_writes_(settings.max_writes_per_key) {
  while (slots_.size() < settings.key_count) slots_.push_back({.key = next_key_++});
}

KeyPool::Access KeyPool::draw(Env& env) {
  for (;;) {
    // Wrapping around keeps the odds of the slots in the ratio 1 : 2 : 4 and so on.
    size_t from_end = 0;
    while (draw_below(env, 2) == 0) from_end = (from_end + 1) % slots_.size();
    Slot& slot = slots_[slots_.size() - 1 - from_end];
    if (draw_below(env, 2) == 0) return {.key = slot.key};
    if (slot.writes < max_writes_) return {.key = slot.key, .written = ++slot.writes};
    slot = {.key = next_key_++};
  }
}

}  // namespace seedbed::maelstrom::harness
