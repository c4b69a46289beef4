// CrashRules: how the file systems differ in what a power cut can lose. Those of ext4 and XFS are
// for the default options; tests/programs/data_directory/losses_test.py compares them with real
// images.
#pragma once

#include "sim/core/time.h"
#include "sim/os/supervisor/data/file_system_type.h"

namespace seedbed::programs {

struct CrashRules {
  // Changes of names become durable in order, across all directories.
  bool orders_names = true;
  // Sizes are in the same journal as names, and the sync of a file can commit it.
  bool journals_files = false;
  // The size after an append can survive without the data.
  bool appends_leave_zeros = false;
  // A size that is saved does not save the unsynced appends below it.
  bool range_syncs_leave_zeros = true;
  // A file that replaces another, by rename or truncation, is written early: auto_da_alloc.
  bool flushes_replacements = false;
  Duration commit_period = std::chrono::seconds(5);
};

constexpr CrashRules crash_rules_of(guest::FileSystemType type) {
  constexpr Duration kLongPeriod = std::chrono::seconds(30);
  switch (type) {
    case guest::FileSystemType::kExt4:
      return {.journals_files = true, .appends_leave_zeros = true, .flushes_replacements = true};
    case guest::FileSystemType::kXfs: return {.journals_files = true, .commit_period = kLongPeriod};
    case guest::FileSystemType::kPosix:
      return {.orders_names = false, .appends_leave_zeros = true, .commit_period = kLongPeriod};
    default: return {.range_syncs_leave_zeros = false};
  }
}

}  // namespace seedbed::programs
