#include "sim/os/supervisor/coverage/block_collector.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/core/guard.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/os/supervisor/code/code_table.h"
#include "sim/os/supervisor/code/runtime_files.h"

namespace seedbed::guest {
namespace {

// The first character of a record's key.
constexpr char kIncompleteRecord = 'I';
constexpr char kLoadedRecord = 'L';        // a path follows
constexpr char kInterpreterRecord = 'R';   // a path follows
constexpr char kUnsupervisedRecord = 'U';  // a command follows
// A binary's hash follows these. Its flags are added last.
constexpr char kPathRecord = 'P';
constexpr char kContentRecord = 'C';
constexpr char kFlagsRecord = 'F';

std::string empty_record() { return {}; }

std::span<bool> as_block_flags(std::span<char> bytes) {
  return {reinterpret_cast<bool*>(bytes.data()), bytes.size()};
}

}  // namespace

BlockCollector::BlockCollector(std::vector<BinaryPattern> patterns)
    : patterns_(std::move(patterns)),
      is_incomplete_(
          records_.find_or_add({kIncompleteRecord}, [] { return std::string(1, '\0'); }).front()) {}

bool BlockCollector::includes(const std::string& path, bool is_interpreter) const {
  if (patterns_.empty()) return !is_interpreter && is_covered_by_default(path);
  return std::any_of(patterns_.begin(), patterns_.end(),
                     [&](const BinaryPattern& pattern) { return pattern.matches(path); });
}

std::span<bool> BlockCollector::reached_sites(const std::string& path,
                                              const std::string& host_path) {
  try {
    const bool is_interpreter = is_interpreter_binary(host_path);
    records_.find_or_add(kLoadedRecord + path, empty_record);
    if (is_interpreter) records_.find_or_add(kInterpreterRecord + path, empty_record);
    if (!includes(path, is_interpreter)) return {};
    const std::shared_ptr<const CodeTable> table = code_table_of(host_path);
    const std::string& hash = table->hash;
    // A node's private file disappears with its run.
    if (std::error_code ignored; !std::filesystem::equivalent(path, host_path, ignored))
      records_.find_or_add(kContentRecord + hash,
                           [&] { return file_bytes(host_path).value_or(""); });
    records_.find_or_add(kPathRecord + hash, [&] { return path; });
    return as_block_flags(records_.find_or_add(
        kFlagsRecord + hash, [&] { return std::string(table->sites.size(), '\0'); }));
  } catch (const std::system_error&) {  // the run must not notice
    is_incomplete_ = 1;
    return {};
  }
}

void BlockCollector::note_unsupervised(const std::string& command) {
  const ChildDoor door;
  try {
    records_.find_or_add(kUnsupervisedRecord + command, empty_record);
  } catch (const std::system_error&) {
    is_incomplete_ = 1;
  }
}

std::string BlockCollector::restore(std::span<const char> content) {
  FILE* const file = restored_.emplace_back(std::tmpfile(), &std::fclose).get();
  if (file == nullptr || std::fwrite(content.data(), 1, content.size(), file) != content.size() ||
      std::fflush(file) != 0) {
    throw std::system_error(errno, std::generic_category(), "a temporary file");
  }
  return fmt::format("/proc/self/fd/{}", fileno(file));
}

CollectedBlocks BlockCollector::finish() {
  CollectedBlocks collected{.is_incomplete = is_incomplete_ != 0};
  const SharedRecords::Records& records = records_.all();
  for (const auto& [key, value] : records) {
    const std::string name = key.substr(1);
    if (key.front() == kLoadedRecord) collected.loaded.push_back(name);
    if (key.front() == kInterpreterRecord) collected.interpreters.push_back(name);
    if (key.front() == kUnsupervisedRecord) collected.unsupervised.push_back(name);
    if (key.front() != kFlagsRecord) continue;
    const std::span<char> path_bytes = records.at(kPathRecord + name);
    const std::string path(path_bytes.begin(), path_bytes.end());
    const auto content = records.find(kContentRecord + name);
    collected.binaries.push_back(
        {.path = path,
         .host_path = content == records.end() ? path : restore(content->second),
         .hash = name,
         .reached = as_block_flags(value)});
  }
  std::stable_sort(collected.binaries.begin(), collected.binaries.end(),
                   [](const WatchedBinary& a, const WatchedBinary& b) { return a.path < b.path; });
  return collected;
}

}  // namespace seedbed::guest
