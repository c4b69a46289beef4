// DescriptorTable: the descriptors of a process. As in Linux, it also owns the process's record
// locks: closing any descriptor of a file releases them, and a copy for fork(2) has none.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "sim/os/supervisor/description.h"

namespace seedbed::guest {

struct Descriptor {
  std::shared_ptr<Description> description;
  bool closes_on_exec = false;
};

class DescriptorTable {
 public:
  DescriptorTable() = default;
  DescriptorTable(const DescriptorTable& parent) : entries_(parent.entries_), gaps_(parent.gaps_) {}
  DescriptorTable& operator=(const DescriptorTable&) = delete;

  const std::map<int, Descriptor>& entries() const { return entries_; }
  // Null unless `number` is open.
  Descriptor* find(int number);
  // The lowest number that is not open, from `minimum` on.
  int lowest_free(int minimum) const;

  // Closes `number` first, if it is open.
  void put(int number, Descriptor descriptor);
  // Returns false if `number` was not open.
  bool close(int number);
  void close_on_exec();
  void close_all();

  // The locks of F_SETLK on `file`; null at first.
  std::shared_ptr<HeldLocks>& record_locks(FileId file) { return record_locks_[file]; }
  // The id of the process whose record lock this one waits for. The wait owns the number.
  std::weak_ptr<int> awaited_lock_holder;

 private:
  std::map<int, Descriptor> entries_;
  std::set<int> gaps_;  // each n that is not open, while n - 1 is
  std::map<FileId, std::shared_ptr<HeldLocks>> record_locks_;
};

}  // namespace seedbed::guest
