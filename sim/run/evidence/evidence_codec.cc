// Each row of kStoredFields has the path from RunEvidence to a field, and the pattern of its names.
// A path consists of members and of the keys of maps by an enum. Each map by name on the way fills
// one "{}" of the pattern, and the length of a LongestTime fills the last.
//
// Invariants:
//   1. A released pattern never changes, whatever becomes of the wording of reports.
//   2. A text in a name ends at the character that follows its "{}". Where the text itself has that
//      character or kEscapeMark, the name has kEscapeMark and two hexadecimal digits instead.
//      Releases up to 0.6.0 escaped nothing, and replaced the control characters of programs.
//   3. A name belongs to the first row that it matches.
#include "sim/run/evidence/evidence_codec.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/check.h"

namespace seedbed {
namespace {

using std::chrono::milliseconds;

// One count of a field, with the texts for its pattern.
struct FieldEntry {
  std::vector<std::string> texts;
  uint64_t count = 0;
};
using FieldEntries = std::vector<FieldEntry>;
using EntryTexts = std::span<const std::string>;

// The entries of each type of field, and how one is added to it.

void list_leaf(uint64_t count, FieldEntries& entries) {
  if (count > 0) entries.push_back({.texts = {}, .count = count});
}
void add_to_leaf(uint64_t& sum, EntryTexts /*texts*/, uint64_t count) { sum += count; }

void list_leaf(milliseconds time, FieldEntries& entries) {
  list_leaf(static_cast<uint64_t>(time.count()), entries);
}
void add_to_leaf(milliseconds& sum, EntryTexts /*texts*/, uint64_t count) {
  sum = milliseconds(static_cast<uint64_t>(sum.count()) + count);
}

void list_leaf(const std::optional<milliseconds>& time, FieldEntries& entries) {
  if (time) entries.push_back({.texts = {}, .count = static_cast<uint64_t>(time->count())});
}
void add_to_leaf(std::optional<milliseconds>& sum, EntryTexts texts, uint64_t count) {
  add_to_leaf(sum ? *sum : sum.emplace(0), texts, count);
}

// Stores can only add counts, so a maximum has to be a part of the name.
void list_leaf(LongestTime longest, FieldEntries& entries) {
  if (longest.length > milliseconds::zero())
    entries.push_back({.texts = {std::to_string(longest.length.count())}, .count = 1});
}
void add_to_leaf(LongestTime& longest, EntryTexts texts, uint64_t /*count*/) {
  CHECK(texts.size() == 1);
  milliseconds::rep length = 0;
  std::from_chars(texts[0].data(), texts[0].data() + texts[0].size(), length);
  longest.length = std::max(longest.length, milliseconds(length));
}

template <class Value>
constexpr bool kIsByName = false;
template <class Record>
constexpr bool kIsByName<ByName<Record>> = true;

// The part of a value that one step of a path selects. Only part_to_add_to() makes a missing one.

template <class Record, class Part>
const Part* part_to_list(const Record& record, Part Record::*member) {
  return &(record.*member);
}
template <class Record, class Part>
Part& part_to_add_to(Record& record, Part Record::*member) {
  return record.*member;
}

template <class Key, class Part>
const Part* part_to_list(const std::map<Key, Part>& parts, Key key) {
  const auto found = parts.find(key);
  return found == parts.end() ? nullptr : &found->second;
}
template <class Key, class Part>
Part& part_to_add_to(std::map<Key, Part>& parts, Key key) {
  return parts[key];
}

// Appends the entries of the field at the end of `path`.
template <class Value, class... Path>
void list_entries(const Value& value, FieldEntries& entries, Path... path) {
  if constexpr (kIsByName<Value>) {
    for (const auto& [name, record] : value) {
      const size_t first = entries.size();
      list_entries(record, entries, path...);
      for (FieldEntry& entry : std::span(entries).subspan(first))
        entry.texts.insert(entry.texts.begin(), name);
    }
  } else if constexpr (sizeof...(Path) == 0) {
    list_leaf(value, entries);
  } else {
    [&](auto step, auto... rest) {
      if (const auto* part = part_to_list(value, step)) list_entries(*part, entries, rest...);
    }(path...);
  }
}

// Adds an entry to the field at the end of `path`.
template <class Value, class... Path>
void add_entry(Value& value, EntryTexts texts, uint64_t count, Path... path) {
  if constexpr (kIsByName<Value>) {
    CHECK(!texts.empty());
    add_entry(value[texts.front()], texts.subspan(1), count, path...);
  } else if constexpr (sizeof...(Path) == 0) {
    add_to_leaf(value, texts, count);
  } else {
    [&](auto step, auto... rest) {
      add_entry(part_to_add_to(value, step), texts, count, rest...);
    }(path...);
  }
}

struct StoredField {
  std::string_view pattern;
  FieldEntries (*entries_in)(const RunEvidence& evidence);
  void (*add)(RunEvidence& evidence, EntryTexts texts, uint64_t count);
};

template <auto... kPath>
constexpr StoredField stored_as(std::string_view pattern) {
  return {pattern,
          [](const RunEvidence& evidence) {
            FieldEntries entries;
            list_entries(evidence, entries, kPath...);
            return entries;
          },
          [](RunEvidence& evidence, EntryTexts texts, uint64_t count) {
            add_entry(evidence, texts, count, kPath...);
          }};
}

// The beginnings of paths that several rows share.
constexpr auto kInOperations = &RunEvidence::operations;
constexpr auto kInWrites = &RunEvidence::writes;
constexpr auto kInRoles = &RunEvidence::roles;
constexpr auto kInNodes = &RoleCounts::nodes;
constexpr auto kInFaults = &RunEvidence::faults;
constexpr auto kInCommands = &FaultCounts::commands;
constexpr auto kInQueries = &RunEvidence::queries;
constexpr auto kInDoubts = &RunEvidence::doubts;
constexpr auto kInPreconditions = &RunEvidence::preconditions;
constexpr auto kInUnmet = &PreconditionCounts::unmet_runs;
constexpr auto kInFailovers = &RunEvidence::failovers;

// Releases up to 0.6.0 began each name with a letter of its own. Begin a new pattern with a full
// stop and a word instead, as in ".failovers\t{}".
constexpr std::array kStoredFields{
    stored_as<kInOperations, &OperationKindCounts::tried>("t{}\t"),
    stored_as<kInOperations, &OperationKindCounts::ok>("o{}\t"),
    stored_as<kInOperations, &OperationKindCounts::errors>("e{}\t{}"),
    stored_as<&RunEvidence::unknown_operations>("u\t"),
    stored_as<&RunEvidence::unknown_errors>("y\t{}"),
    stored_as<&RunEvidence::omitted_operations>("x{}\t"),
    stored_as<&RunEvidence::declared_by_checkers>(".declared\t{}"),
    stored_as<&RunEvidence::reached_by_checkers>(".reached\t{}"),
    stored_as<&RunEvidence::struck_functions>(".function\t{}"),

    stored_as<kInWrites, &WriteCounts::acknowledged>("W\t"),
    stored_as<kInWrites, &WriteCounts::reads>("R\t"),
    stored_as<kInWrites, &WriteCounts::read_back>("B\t"),
    stored_as<kInWrites, &WriteCounts::ok_cut_off>("C\t"),
    stored_as<kInWrites, &WriteCounts::rolled_back>("Y\t"),
    stored_as<kInWrites, &WriteCounts::unanswered_reads>("F\t{}"),
    stored_as<kInWrites, &WriteCounts::ok_after_rollback>("A\t"),
    stored_as<kInWrites, &WriteCounts::last_write>("Uthe last write\t"),
    stored_as<kInWrites, &WriteCounts::last_operation>("Uthe last operation\t"),

    stored_as<kInRoles, kInNodes, &NodeCounts::server_runs>("v{}\t{}"),
    stored_as<kInRoles, kInNodes, &NodeCounts::client_runs>("c{}\t{}"),
    stored_as<kInRoles, kInNodes, &NodeCounts::listening_runs>("h{}\t{}"),
    stored_as<kInRoles, kInNodes, &NodeCounts::faults>("f{}\t{} {}"),
    stored_as<kInRoles, kInNodes, &NodeCounts::connections>("a{}\t{}"),
    stored_as<kInRoles, kInNodes, &NodeCounts::messages>("b{}\t{}"),
    stored_as<kInRoles, kInNodes, &NodeCounts::exits>("z{}\t{}"),
    stored_as<kInRoles, kInNodes, &NodeCounts::log_lines>("g{}\t{}"),
    stored_as<kInRoles, &RoleCounts::clients_left>("l{}\t"),
    stored_as<kInRoles, &RoleCounts::turns_taken>("n{}\t"),
    stored_as<kInRoles, &RoleCounts::turns_skipped>("k{}\t"),
    stored_as<kInRoles, &RoleCounts::sending_runs>("j{}\t{}"),
    stored_as<kInRoles, &RoleCounts::exit_loops>("3{}\t{}"),
    stored_as<kInRoles, &RoleCounts::storing_runs>("S{}\t"),
    stored_as<kInRoles, &RoleCounts::judges>("r{}\t"),
    stored_as<kInRoles, &RoleCounts::log_patterns>("6{}\t"),
    stored_as<kInRoles, &RoleCounts::note_patterns>("7{}\t"),
    stored_as<kInRoles, &RoleCounts::near_matches, &NearMatchCounts::literal_runs>(
        "X{} logged `{}`, but as a regular expression that pattern does not match its own text\t"),
    stored_as<kInRoles, &RoleCounts::near_matches, &NearMatchCounts::other_role_runs>(
        "X{} logged `{}`, but that pattern only searches the log of {}\t"),

    stored_as<&RunEvidence::machine_runs>("w\t"),
    stored_as<&RunEvidence::contact_runs>("0\t"),
    stored_as<&RunEvidence::contact_due_runs>("1\t"),
    stored_as<&RunEvidence::refusing_addresses>("2\t{}"),
    stored_as<&RunEvidence::unresolved_names, &HostNameCounts::look_ups>("4{}\t{}"),
    stored_as<&RunEvidence::unresolved_names, &HostNameCounts::needed_runs>("5{}\t"),
    stored_as<&RunEvidence::outside_data, &OutsideFiles::without_role>("da server\t{}"),
    stored_as<&RunEvidence::outside_data, &OutsideFiles::by_role>("da server of the role {}\t{}"),
    stored_as<&RunEvidence::private_data, &OutsideFiles::without_role>("pa server\t{}"),
    stored_as<&RunEvidence::private_data, &OutsideFiles::by_role>("pa server of the role {}\t{}"),

    stored_as<kInFaults, &FaultCounts::due_in_setup>("s{}\t"),
    stored_as<kInFaults, &FaultCounts::setup_time>("m{}\t"),
    stored_as<kInFaults, kInCommands, CommandUse::kFault, &CommandCounts::successful_runs>(
        "L{} f{}\t"),
    stored_as<kInFaults, kInCommands, CommandUse::kLeader, &CommandCounts::successful_runs>(
        "L{} l{}\t"),
    stored_as<kInFaults, kInCommands, CommandUse::kFault, &CommandCounts::failures>(
        "M{} f{}\t{}|{}"),
    stored_as<kInFaults, kInCommands, CommandUse::kLeader, &CommandCounts::failures>(
        "M{} l{}\t{}|{}"),

    stored_as<&RunEvidence::other_invariant_runs>("i\t"),
    stored_as<kInQueries, &QueryCounts::declared>("q{}\t"),
    stored_as<kInQueries, &QueryCounts::blind>("8{}\t{}"),
    stored_as<kInQueries, &QueryCounts::seeing>("9{}\t{}"),
    stored_as<&RunEvidence::tables, &TableCounts::empty>("-{}\t"),
    stored_as<&RunEvidence::tables, &TableCounts::filled>("+{}\t"),

    stored_as<kInDoubts, &DoubtCounts::examined_runs>("N\t"),
    stored_as<kInDoubts, &DoubtCounts::unasked_replicas>(
        "Dno client asked {}, so its answers were not checked\t"),
    stored_as<kInDoubts, &DoubtCounts::constant_value_runs>(
        "Deach client always writes the same value, so a stale read looks like a fresh one\t"),
    stored_as<kInDoubts, &DoubtCounts::resultless_runs>(
        "Dno operation has a result, so the checker sees nothing that a server answered\t"),
    stored_as<kInDoubts, &DoubtCounts::empty_results>("Devery `{}` returned {}\t"),
    stored_as<kInDoubts, &DoubtCounts::earlier_doubts>("D{}\t"),
    stored_as<kInDoubts, &DoubtCounts::earlier_near_matches>("X{}\t"),

    stored_as<kInPreconditions, &PreconditionCounts::examined_runs>("V\t"),
    stored_as<kInPreconditions, &PreconditionCounts::longest_partition>("P{}\t"),
    stored_as<kInPreconditions, kInUnmet, Precondition::kRepeatedRequest>(
        "Zduplicates (no request arrived twice)\t"),
    stored_as<kInPreconditions, kInUnmet, Precondition::kFaultDuringOperation>(
        "Zhalf-done work (no fault met an operation)\t"),
    stored_as<kInPreconditions, kInUnmet, Precondition::kOverlappingWrites>(
        "Zlost updates (no two writes of one key overlapped)\t"),
    stored_as<kInPreconditions, kInUnmet, Precondition::kReadAfterPowerCut>(
        "Zmissing syncs (no power cut came between a write and a read)\t"),
    stored_as<kInPreconditions, kInUnmet, Precondition::kSeparatedReplicas>(
        "Zsplit brain (replicas were never separated while both were asked)\t"),
    stored_as<kInPreconditions, kInUnmet, Precondition::kReadOfStaleReplica>(
        "Zstale reads (no replica was read both before and after a write through another)\t"),

    stored_as<kInFailovers, &FailoverCounts::examined_runs>(".failover_runs\t"),
    stored_as<kInFailovers, &FailoverCounts::leader_runs>(".leader_runs\t"),
    stored_as<kInFailovers, &FailoverCounts::seen>(".failovers\t"),
    stored_as<kInFailovers, &FailoverCounts::strikes_at_leader>(".strikes_at_leader\t"),
    stored_as<kInFailovers, &FailoverCounts::slowest>(".slowest_failover\t{}"),
    stored_as<kInFailovers, &FailoverCounts::vain_wait_runs>(".vain_wait_runs\t"),
    stored_as<kInFailovers, &FailoverCounts::vain_wait>(".vain_wait\t{}"),
};

constexpr std::string_view kPlaceholder = "{}";
constexpr char kEscapeMark = '\x1b';

// `end` is the character that follows the text, or empty at the end of a name.
std::string escaped_text(std::string_view text, std::string_view end) {
  CHECK(end.empty() || std::isalnum(static_cast<unsigned char>(end.front())) == 0);
  std::string escaped;
  for (const char c : text) {
    if (c == kEscapeMark || end.starts_with(c)) {
      escaped += fmt::format("{}{:02x}", kEscapeMark, static_cast<unsigned char>(c));
    } else {
      escaped += c;
    }
  }
  return escaped;
}

std::string unescaped_text(std::string_view escaped) {
  std::string text;
  for (size_t at = 0; at < escaped.size(); ++at) {
    auto byte = static_cast<unsigned char>(escaped[at]);
    if (escaped[at] == kEscapeMark && at + 2 < escaped.size()) {
      const char* const digits = &escaped[at + 1];
      unsigned char code = 0;
      if (std::from_chars(digits, digits + 2, code, 16).ptr == digits + 2) {
        byte = code;
        at += 2;
      }
    }
    text += static_cast<char>(byte);
  }
  return text;
}

std::string fill_pattern(std::string_view pattern, EntryTexts texts) {
  std::string name;
  for (const std::string& text : texts) {
    const size_t placeholder = pattern.find(kPlaceholder);
    CHECK(placeholder != std::string_view::npos);
    name += pattern.substr(0, placeholder);
    pattern.remove_prefix(placeholder + kPlaceholder.size());
    name += escaped_text(text, pattern.substr(0, 1));
  }
  CHECK(pattern.find(kPlaceholder) == std::string_view::npos);
  return name += pattern;
}

// The texts with which fill_pattern() gives `name`, if there are any.
std::optional<std::vector<std::string>> match_pattern(std::string_view pattern,
                                                      std::string_view name) {
  std::vector<std::string> texts;
  while (!pattern.empty()) {
    if (pattern.starts_with(kPlaceholder)) {
      pattern.remove_prefix(kPlaceholder.size());
      const std::string_view text = pattern.empty() ? name : name.substr(0, name.find(pattern[0]));
      texts.push_back(unescaped_text(text));
      name.remove_prefix(text.size());
    } else if (name.starts_with(pattern.front())) {
      pattern.remove_prefix(1);
      name.remove_prefix(1);
    } else {
      return std::nullopt;
    }
  }
  if (!name.empty()) return std::nullopt;
  return texts;
}

}  // namespace

Tally encode_evidence(const RunEvidence& evidence) {
  Tally tally;
  append_evidence(evidence, tally);
  return tally;
}

void append_evidence(const RunEvidence& evidence, Tally& stored) {
  for (const StoredField& field : kStoredFields) {
    for (const FieldEntry& entry : field.entries_in(evidence))
      stored.emplace_back(fill_pattern(field.pattern, entry.texts), entry.count);
  }
}

RunEvidence decode_evidence(const Tally& stored) {
  RunEvidence evidence;
  for (const auto& [name, count] : stored) {
    for (const StoredField& field : kStoredFields) {
      if (const auto texts = match_pattern(field.pattern, name)) {
        field.add(evidence, *texts, count);
        break;
      }
    }
  }
  return evidence;
}

RunEvidence& operator+=(RunEvidence& sum, const RunEvidence& more) {
  for (const StoredField& field : kStoredFields) {
    for (const FieldEntry& entry : field.entries_in(more)) field.add(sum, entry.texts, entry.count);
  }
  return sum;
}

}  // namespace seedbed
