// SharedRecords: a map from keys to bytes, in memory that a process shares with all its later
// forks. Any of them may be killed at any time.
//
//   SharedRecords records;
//   if (fork() == 0) records.find_or_add("flags", [] { return std::string(8, 0); })[3] = 1;
#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <span>
#include <string>

namespace seedbed::guest {

// All functions throw std::system_error. The bytes of a record stay mapped until the process ends.
class SharedRecords {
 public:
  using Records = std::map<std::string, std::span<char>>;

  SharedRecords();
  ~SharedRecords();
  SharedRecords(const SharedRecords&) = delete;
  SharedRecords& operator=(const SharedRecords&) = delete;

  // Calls `initial_value` only if no process has added `key`, which must not be empty.
  std::span<char> find_or_add(const std::string& key,
                              const std::function<std::string()>& initial_value);
  // The records that any process has added so far.
  const Records& all();

 private:
  // Both require the file's lock.
  void map_new_records();
  void append(const std::string& key, const std::string& value) const;

  int file_;
  off_t mapped_bytes_ = 0;  // the prefix of the file that `records_` covers
  Records records_;
};

}  // namespace seedbed::guest
