#include "sim/os/supervisor/call_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/join.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/supervisor/code/places.h"
#include "sim/os/supervisor/trace/arch.h"
#include "sim/os/supervisor/trace/launch.h"

namespace seedbed::guest {
namespace {

// The cause when a program behaves differently although all its calls had the same results.
std::string cause_without_a_call(const std::set<std::string>& inputs) {
  if (!can_fix_addresses()) return "addresses are random here, and the program depends on them";
  std::vector<std::string> suspects;
  for (const std::string& path : inputs) {
    if (may_use_random_instruction(host_view().content_of(path)))
      suspects.push_back(std::filesystem::path(path).filename());
  }
  if (suspects.empty()) {
    return "an instruction that the supervisor cannot trap (rdrand in generated code, or cpuid), "
           "or a file that changed while it was open";
  }
  return fmt::format(
      "the instruction rdrand or rdseed, which the supervisor cannot trap; it appears in {}",
      join_with(suspects, ", "));
}

// The file that differed first may be harmless, so the others that differ are named too.
template <class Results>
std::string changed_files(const Results& first, const Results& second,
                          const std::string& earliest) {
  constexpr size_t kMaxNamed = 5;
  std::vector<std::string> paths{earliest};
  for (const auto& [key, result] : first) {
    const auto other = second.find(key);
    if (other != second.end() && other->second != result && paths.size() < kMaxNamed &&
        std::find(paths.begin(), paths.end(), key.first) == paths.end())
      paths.push_back(key.first);
  }
  return fmt::format("a changed file: {}", join_with(paths, ", "));
}

}  // namespace

CallLog::TextId CallLog::intern(const std::string& text) {
  if (entries_.size() == kMaxEntries) return 0;
  const auto [entry, is_new] = ids_.try_emplace(text, texts_.size());
  if (is_new) texts_.push_back(text);
  return entry->second;
}

void CallLog::add(const Entry& entry) {
  if (!abandoned_ && entries_.size() < kMaxEntries) entries_.push_back(entry);
}

void CallLog::abandon() {
  abandoned_ = true;
  entries_.clear();
}

std::string CallLog::describe(const Entry& entry) const {
  const std::string_view name = arch::call_name(entry.call);
  return fmt::format("{}({}) by thread {} of {} at {:.6f} s",
                     name.empty() ? fmt::format("call {}", entry.call) : name, texts_[entry.path],
                     entry.thread, texts_[entry.node],
                     static_cast<double>(entry.time.count()) / 1e9);
}

std::map<std::pair<std::string, int32_t>, uint64_t> CallLog::first_results() const {
  std::map<std::pair<std::string, int32_t>, uint64_t> results;
  for (const Entry& entry : entries_) {
    if (entry.path != 0) results.try_emplace({texts_[entry.path], entry.call}, entry.received);
  }
  return results;
}

std::string first_difference(const CallLog& first, const CallLog& second) {
  using Entry = CallLog::Entry;
  const auto same_request = [&](const Entry& a, const Entry& b) {
    return a.time == b.time && a.place == b.place && a.sent == b.sent && a.thread == b.thread &&
           a.call == b.call && first.texts_[a.path] == second.texts_[b.path];
  };
  if (first.entries_.empty() || second.entries_.empty()) return "";
  const auto [one, other] =
      std::mismatch(first.entries_.begin(), first.entries_.end(), second.entries_.begin(),
                    second.entries_.end(), [&](const Entry& a, const Entry& b) {
                      return same_request(a, b) && a.received == b.received;
                    });
  if (one == first.entries_.end() || other == second.entries_.end()) {
    return fmt::format("the programs agree in their first {} system calls\n",
                       one - first.entries_.begin());
  }
  const std::string call = first.describe(*one);
  const std::string other_call = second.describe(*other);
  const std::string how = same_request(*one, *other) ? "it has another result"
                          : call == other_call       ? "the program passes other data"
                                                     : "the other run has " + other_call;
  const bool read_a_change = same_request(*one, *other) && one->path != 0;
  return fmt::format("the first system call that differs is {}: {}\nlikely cause: {}\n", call, how,
                     read_a_change ? changed_files(first.first_results(), second.first_results(),
                                                   first.texts_[one->path])
                                   : cause_without_a_call(first.inputs()));
}

}  // namespace seedbed::guest
