#include "sim/os/supervisor/descriptor_table.h"

#include <utility>

namespace seedbed::guest {

Descriptor* DescriptorTable::find(int number) {
  const auto found = entries_.find(number);
  return found == entries_.end() ? nullptr : &found->second;
}

int DescriptorTable::lowest_free(int minimum) const {
  return entries_.contains(minimum) ? *gaps_.upper_bound(minimum) : minimum;
}

void DescriptorTable::put(int number, Descriptor descriptor) {
  close(number);
  entries_[number] = std::move(descriptor);
  gaps_.erase(number);
  if (!entries_.contains(number + 1)) gaps_.insert(number + 1);
}

bool DescriptorTable::close(int number) {
  const auto closed = entries_.extract(number);
  if (!closed) return false;
  gaps_.erase(number + 1);
  if (entries_.contains(number - 1)) gaps_.insert(number);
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
