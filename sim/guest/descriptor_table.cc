#include "sim/guest/descriptor_table.h"

#include <algorithm>
#include <utility>

namespace seedbed::guest {

Descriptor* DescriptorTable::find(int number) {
  const auto found = entries_.find(number);
  return found == entries_.end() ? nullptr : &found->second;
}

int DescriptorTable::lowest_free(int minimum) {
  int number = std::max(minimum, all_open_below_);
  for (auto next = entries_.find(number); next != entries_.end() && next->first == number; ++next)
    ++number;
  if (minimum <= all_open_below_) all_open_below_ = number;
  return number;
}

void DescriptorTable::put(int number, Descriptor descriptor) {
  close(number);
  entries_[number] = std::move(descriptor);
}

bool DescriptorTable::close(int number) {
  const auto closed = entries_.extract(number);
  if (!closed) return false;
  all_open_below_ = std::min(all_open_below_, number);
  const Description& description = *closed.mapped().description;
  if ((description.flags & O_PATH) == 0) record_locks_.erase(description.id);
  return true;
}

void DescriptorTable::close_on_exec() {
  for (auto next = entries_.begin(); next != entries_.end();) {
    if (const auto entry = next++; entry->second.closes_on_exec) close(entry->first);
  }
}

void DescriptorTable::close_all() {
  while (!entries_.empty()) close(entries_.begin()->first);
  record_locks_.clear();
}

}  // namespace seedbed::guest
