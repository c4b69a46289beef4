// StackPool in WebAssembly, which can neither reserve addresses nor protect pages. Each stack is
// allocated when it is first needed, and `base_` points to the table of their addresses.
// fiber_switch.js notices overflows. There are no snapshots, so save() and restore() are missing.
#include "sim/core/stack_pool.h"

#include <cstdlib>

#include "sim/core/check.h"

namespace seedbed {
namespace {

constexpr size_t kAlignment = 64;

std::byte** table_at(std::byte* base) { return reinterpret_cast<std::byte**>(base); }

}  // namespace

StackPool::StackPool(const StackPoolOptions& options)
    : wanted_(nullptr),
      base_(static_cast<std::byte*>(std::calloc(options.limit, sizeof(std::byte*)))),
      stride_((options.usable_bytes + kAlignment - 1) / kAlignment * kAlignment),
      limit_(options.limit),
      stack_pointers_(limit_) {}

StackPool::~StackPool() {
  for (uint32_t slot = 0; slot < mapped_; ++slot) std::free(slot_low(slot));
  std::free(base_);
}

bool StackPool::map_next() {
  if (base_ == nullptr || mapped_ == limit_) return false;
  void* const memory = std::aligned_alloc(kAlignment, stride_);
  if (memory != nullptr) table_at(base_)[mapped_++] = static_cast<std::byte*>(memory);
  return memory != nullptr;
}

StackPool::Stack StackPool::acquire() {
  if (free_.empty()) {
    CHECK(next_ < mapped_ || map_next());
    return stack(next_++);
  }
  const uint32_t slot = free_.back();
  free_.pop_back();
  return stack(slot);
}

void StackPool::release(uint32_t slot) {
  CHECK(slot < next_ && free_.size() < next_);
  free_.push_back(slot);
}

// No run in a browser looks for uninitialised variables.
void StackPool::repaint(uint64_t) {}

StackPool::Stack StackPool::stack(uint32_t slot) const {
  return {.low = slot_low(slot), .top = slot_low(slot) + stride_, .slot = slot};
}

std::byte* StackPool::slot_low(uint32_t slot) const { return table_at(base_)[slot]; }

}  // namespace seedbed
