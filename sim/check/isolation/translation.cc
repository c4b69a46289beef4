// Invariants
// 1. Only the result of an ok operation becomes a read. Writes of other operations remain writes.
// 2. An absent value is represented as "nil" if some operation removes the object's value, and as
//    no value otherwise.
#include "sim/check/isolation/translation.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/isolation/written_again.h"
#include "sim/history/object.h"

namespace seedbed {
namespace {

constexpr std::string_view kNil = "nil";
constexpr std::string_view kAdded = "added";

// Whether `entry` is a nil read that the convention treats as an unknown result.
bool tells_nothing(const History& history, const Entry& entry) {
  return history.convention().nil_read == Convention::NilRead::kUnknown &&
         entry.operation.function == kRead && !entry.response.output && !entry.found_collection &&
         !history.parts().format.empty();
}

bool is_mismatch(const History& history, const Entry& entry) {
  const bool fails = history.convention().failed_cas == Convention::FailedCas::kMismatch;
  return entry.operation.function == kCas &&
         (entry.response.is_mismatch() || (fails && entry.outcome() == Outcome::kFail));
}

class Translator {
 public:
  Translator(const History& from, ObjectKind kind)
      : from_(from), kind_(kind), parts_(from.parts()), beginning_(&parts_) {
    parts_.steps.clear();
    // Sets and lists start empty, regardless of the initial value of registers.
    if (kind == ObjectKind::kSet || kind == ObjectKind::kList) parts_.convention.initial.reset();
  }

  std::optional<History> run(size_t most_steps) {
    look();
    if (count_steps() > most_steps) return std::nullopt;
    for (size_t i = 0; i < from_.size(); ++i) {
      Entry& entry = parts_.entries[i];
      const Entry& asked = from_.entries()[i];
      entry.operation = {.function = std::string(kTransaction)};
      if (entry.ok() || is_mismatch(from_, asked)) entry.response = Response::done();
      entry.found_collection = false;
      entry.elements = {};
      begin(&entry);
      translate(asked);
      entry.steps.count = static_cast<uint32_t>(parts_.steps.size()) - entry.steps.first;
    }
    beginning_.add(initial().value_or(std::string(kNil)));
    return History(std::move(parts_));
  }

 private:
  const std::optional<std::string>& initial() const { return parts_.convention.initial; }

  // Names an independently writable object: a key, or one element of the set at a key.
  using Name = std::string;

  struct Key {
    std::set<std::string_view> elements;  // for a set: every element that the history mentions
    size_t reads = 0;
    bool grows = false;  // strings are appended to its value
  };

  Name name_of(const std::string& key, std::string_view element) const {
    if (kind_ != ObjectKind::kSet) return key.empty() ? "x" : key;
    return key.empty() ? std::string(element) : key + ' ' + std::string(element);
  }

  // --- First pass: collect keys and elements ---

  void look() {
    for (const Entry& entry : from_.entries()) {
      const Operation& operation = entry.operation;
      Key& key = keys_[operation.key];
      if (kind_ == ObjectKind::kKeyValue && operation.function == kAppend) key.grows = true;
      if (kind_ == ObjectKind::kSet) look_at_set(entry, &key);
      if (kind_ == ObjectKind::kRegister || kind_ == ObjectKind::kKeyValue) {
        const bool writes = changes(entry);
        const bool empties = operation.function == kDelete || operation.argument == kNil;
        if (writes && (initial() ? operation.argument == *initial() : empties)) {
          beginning_.returns(name_of(operation.key, ""));
        }
        if (entry.ok() && entry.response.output && !writes) {
          found_.emplace(operation.key, *entry.response.output);
        }
        if (entry.ok() && operation.function == kCas && operation.expected) {
          found_.emplace(operation.key, *operation.expected);
        }
      }
    }
  }

  void look_at_set(const Entry& entry, Key* key) {
    const Operation& operation = entry.operation;
    for (const ValueId element : from_.elements(entry)) key->elements.insert(from_.text(element));
    if (operation.function == kRead) {
      key->reads += entry.ok() ? 1 : 0;
      return;
    }
    key->elements.insert(operation.argument);
    if (operation.function == kRemove && entry.outcome() != Outcome::kFail) {
      beginning_.returns(name_of(operation.key, operation.argument));
    }
  }

  size_t count_steps() const {
    size_t steps = 2 * from_.size();
    for (const auto& [name, key] : keys_) steps += key.reads * key.elements.size();
    return steps;
  }

  // Whether `entry` may have changed a value.
  bool changes(const Entry& entry) const {
    const std::string& function = entry.operation.function;
    const bool reads = function == kRead || function == kGet || function == kContains;
    return !reads && entry.outcome() != Outcome::kFail && !is_mismatch(from_, entry);
  }

  // --- Steps ---

  void begin(Entry* entry) { entry->steps = {static_cast<uint32_t>(parts_.steps.size()), 0}; }

  void read(const Name& name, const std::optional<std::string_view>& found) {
    Step step{.kind = StepKind::kRead, .key = parts_.values.intern(name)};
    const bool value = found || beginning_.has(name) || initial();
    step.found = value ? Found::kValue : Found::kNothing;
    if (value) step.value = parts_.values.intern(found.value_or(kNil));
    parts_.steps.push_back(step);
  }
  void write(const Name& name, std::string_view value) {
    parts_.steps.push_back({.kind = StepKind::kWrite,
                            .key = parts_.values.intern(name),
                            .value = parts_.values.intern(value)});
  }
  void leave_out(const Name& name) {
    parts_.steps.push_back({.kind = StepKind::kPredicateRead, .key = parts_.values.intern(name)});
  }

  void translate(const Entry& entry) {
    if (entry.ok() && tells_nothing(from_, entry)) return;
    if (kind_ == ObjectKind::kSet) return translate_set(entry);
    if (kind_ == ObjectKind::kList) return translate_list(entry);
    const Operation& operation = entry.operation;
    const Name name = name_of(operation.key, "");
    if (keys_.at(operation.key).grows || is_mismatch(from_, entry)) return leave_out(name);
    if (operation.function == kRead || operation.function == kGet) {
      if (entry.ok()) read(name, entry.response.output);
      return;
    }
    beginning_.come_after(entry, name);
    if (operation.function == kCas) {
      if (entry.ok()) read(name, operation.expected);
      const bool seen = found_.count({operation.key, operation.argument}) > 0;
      if (entry.outcome() == Outcome::kInfo && seen) leave_out(name);
    }
    write(name, operation.function == kDelete ? kNil : std::string_view(operation.argument));
  }

  void translate_set(const Entry& entry) {
    const Operation& operation = entry.operation;
    const Name name = name_of(operation.key, operation.argument);
    if (operation.function == kAdd || operation.function == kRemove) {
      beginning_.come_after(entry, name);
      write(name, operation.function == kAdd ? kAdded : kNil);
    } else if (operation.function == kContains) {
      if (entry.ok()) read(name, there(entry.response.output == "true"));
    } else if (entry.ok()) {
      read_all(entry);
    }
  }
  static std::optional<std::string_view> there(bool is_there) {
    return is_there ? std::optional(kAdded) : std::nullopt;
  }

  void read_all(const Entry& entry) {
    std::map<std::string_view, size_t> found;
    for (const ValueId element : from_.elements(entry)) ++found[from_.text(element)];
    for (const std::string_view element : keys_.at(entry.operation.key).elements) {
      const auto at = found.find(element);
      const Name name = name_of(entry.operation.key, element);
      const bool twice = at != found.end() && at->second > 1;
      read(name, twice ? std::optional<std::string_view>("twice") : there(at != found.end()));
    }
  }

  void translate_list(const Entry& entry) {
    const Operation& operation = entry.operation;
    const ValueId key = parts_.values.intern(name_of(operation.key, ""));
    if (operation.function == kAppend) {
      parts_.steps.push_back({.kind = StepKind::kAppend,
                              .key = key,
                              .value = parts_.values.intern(operation.argument)});
    } else if (entry.ok()) {
      parts_.steps.push_back({.kind = StepKind::kRead,
                              .found = Found::kCollection,
                              .key = key,
                              .elements = entry.elements});
    }
  }

  const History& from_;
  ObjectKind kind_;
  HistoryParts parts_;
  std::map<std::string, Key> keys_;
  Beginning beginning_;
  std::set<std::pair<std::string, std::string>> found_;
};

}  // namespace

std::optional<History> as_transactions(const History& operations, size_t most_steps) {
  const ObjectKind kind = object_of(operations);
  switch (kind) {
    case ObjectKind::kRegister:
    case ObjectKind::kKeyValue:
    case ObjectKind::kSet:
    case ObjectKind::kList: return Translator(operations, kind).run(most_steps);
    case ObjectKind::kTransactions: return with_beginning(operations);
    default: return std::nullopt;
  }
}

}  // namespace seedbed
