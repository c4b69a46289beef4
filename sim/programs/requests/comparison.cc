#include "sim/programs/requests/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/core/utf8.h"
#include "sim/programs/requests/calls.h"
#include "sim/programs/requests/random_names.h"
#include "sim/programs/requests/records.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

using RecordList = google::protobuf::RepeatedPtrField<Record>;
using FieldList = std::vector<std::pair<std::string, std::string>>;  // names and values

constexpr size_t kMaxShownFields = 5;
constexpr size_t kMaxShownValueBytes = 48;
constexpr size_t kMaxPairedRecords = 16;  // of one subject, since pairing takes quadratic time

// "user.likes_count" and "likesCount" have the same key.
std::string key_of_field(std::string_view name) {
  std::string key = ascii_lower(name.substr(name.rfind('.') + 1));
  std::erase_if(key, [](unsigned char c) { return std::isalnum(c) == 0; });
  return key;
}

std::string fields_in_words(const FieldList& fields) {
  std::vector<std::string> parts;
  for (const auto& [name, value] : fields) {
    if (value == "null" && fields.size() > 1) continue;
    parts.push_back(name + " = " + cut_with_dots(value, kMaxShownValueBytes));
  }
  if (parts.size() > kMaxShownFields) {
    parts.resize(kMaxShownFields);
    parts.emplace_back("..");
  }
  return join_with(parts, ", ");
}

FieldList fields_only_in(const FieldList& one, const FieldList& other) {
  FieldList fields;
  std::ranges::set_difference(one, other, std::back_inserter(fields));
  return fields;
}

// The records that one outcome has more often than another, and those that it has less often.
class RecordBalance {
 public:
  explicit RecordBalance(const Masks& masks) : masks_(masks) {}

  void add(const Record& record, int sign, const std::set<std::string>& ignored_keys = {}) {
    if (masks_.hides(record.subject())) return;
    FieldList fields;
    for (const Field& field : record.field()) {
      if (!ignored_keys.empty() && ignored_keys.contains(key_of_field(field.name()))) continue;
      const std::string label = label_of(record, field);
      if (!masks_.hides(label) || (field.value() == "null" && !masks_.hides_null(label)))
        fields.emplace_back(field.name(), field.value());
    }
    if (fields.empty() && !ignored_keys.empty()) return;
    std::ranges::sort(fields);
    counts_[{record.source(), record.subject()}][fields] += record.is_gone() ? -sign : sign;
  }

  std::vector<Difference> differences() const {
    std::vector<Difference> all;
    for (const auto& [key, counts] : counts_) {
      for (Difference& one : differences_of(key.first, key.second, counts)) {
        one.is_further = one.kind == Difference::Kind::kFurther;
        if (key.first == Record::REPLY) one.kind = Difference::Kind::kInReply;
        one.is_in_rows = key.first == Record::ROW;
        all.push_back(std::move(one));
      }
    }
    return all;
  }

 private:
  using Counts = std::map<FieldList, int>;

  static std::vector<Difference> differences_of(Record::Source source, const std::string& subject,
                                                const Counts& counts) {
    std::vector<FieldList> further;
    std::vector<FieldList> missing;
    for (const auto& [fields, count] : counts) {
      std::vector<FieldList>& list = count > 0 ? further : missing;
      for (int i = 0; i < std::abs(count) && list.size() < kMaxPairedRecords; ++i)
        list.push_back(fields);
    }
    const char* const noun = source == Record::ROW       ? "row"
                             : source == Record::OUTSIDE ? "accepted request"
                                                         : "item";
    const auto described = [&](const FieldList& fields) {
      return fields.empty() ? noun : fmt::format("{} with {}", noun, fields_in_words(fields));
    };
    std::vector<Difference> all;
    for (const FieldList& seen : further) {
      if (missing.empty()) {
        all.push_back({Difference::Kind::kFurther, subject, subject,
                       fmt::format("{} has a further {}", subject, described(seen))});
        continue;
      }
      const auto due = std::ranges::min_element(
          missing, {}, [&](const FieldList& one) { return fields_only_in(seen, one).size(); });
      all.push_back(change_in(subject, seen, *due));
      missing.erase(due);
    }
    for (const FieldList& due : missing) {
      all.push_back(
          {Difference::Kind::kMissing, subject, subject,
           fmt::format("{} lacks {} {}", subject, due.empty() ? "one" : "the", described(due))});
    }
    return all;
  }

  static Difference change_in(const std::string& subject, const FieldList& seen,
                              const FieldList& due) {
    const FieldList wrong = fields_only_in(seen, due);
    const FieldList right = fields_only_in(due, seen);
    const std::string& name = (wrong.empty() ? right : wrong).front().first;
    const bool has_one_field = std::max(wrong.size(), right.size()) == 1;
    const bool is_one_value =
        has_one_field && wrong.size() == right.size() && right[0].first == name;
    const std::string label = subject + "." + (has_one_field ? name : "*");
    // A masked field is listed only if it is null.
    if (right.empty() && wrong.front().second != "null") {
      return {Difference::Kind::kValue, subject, label,
              fmt::format("{} also has {}", subject, fields_in_words(wrong))};
    }
    if (wrong.empty() && right.front().second != "null") {
      return {Difference::Kind::kValue, subject, label,
              fmt::format("{} lacks {}", subject, fields_in_words(right))};
    }
    const std::string instead = is_one_value    ? fields_in_words(right).substr(name.size() + 3)
                                : right.empty() ? "a value"
                                                : fields_in_words(right);
    return {Difference::Kind::kValue, subject, label,
            fmt::format("{} has {} instead of {}", subject,
                        wrong.empty() ? "a value for " + name : fields_in_words(wrong), instead)};
  }

  const Masks& masks_;
  std::map<std::pair<Record::Source, std::string>, Counts> counts_;
};

const Answer* answer_to(uint32_t request, const Outcome& outcome) {
  const auto found = std::ranges::find(outcome.answer(), request, &Answer::request);
  return found == outcome.answer().end() ? nullptr : &*found;
}

// After these, nobody knows whether the request has had its effect.
bool is_unknown(uint32_t status) { return status == 0 || status >= 500; }

bool is_same_request(Request one, Request other) {
  one.clear_capture();
  other.clear_capture();
  return one.SerializeAsString() == other.SerializeAsString();
}

class OutcomeComparison {
 public:
  OutcomeComparison(const Trial& trial, const Outcome& seen, const Masks& masks)
      : trial_(trial), seen_(seen), masks_(masks) {
    for (const Record& record : seen.record()) {
      if (record.source() == Record::REPLY) reads_.emplace(name_in_subject(record.subject()));
      for (const Field& field : record.field()) stored_keys_.insert(key_of_field(field.name()));
    }
  }

  // False if the order lacks a request that was acknowledged, or has one more often than it was
  // sent.
  bool may_explain(const Allowed& allowed) const {
    for (uint32_t request = 0; request < static_cast<uint32_t>(trial_.tested_size()); ++request) {
      const auto is_own = [&](const Answer& answer) { return answer.request() == request; };
      const bool was_acknowledged = std::ranges::any_of(seen_.answer(), [&](const Answer& answer) {
        return is_own(answer) && is_success(answer.status());
      });
      const auto times = std::ranges::count(allowed.order(), request);
      if (times > std::ranges::count_if(seen_.answer(), is_own) || (times == 0 && was_acknowledged))
        return false;
    }
    return true;
  }

  std::vector<Difference> differences_from(const Outcome& allowed) const {
    RecordBalance state(masks_);
    for (const Record& record : seen_.record()) state.add(record, 1);
    for (const Record& record : allowed.record()) {
      // A read is left out if it needs an id that a lost reply had.
      const std::string read(name_in_subject(record.subject()));
      if (record.source() != Record::REPLY || reads_.contains(read)) state.add(record, -1);
    }
    std::vector<Difference> all = state.differences();
    std::erase_if(all, [&](const Difference& one) { return is_cold_cache(one, allowed); });
    if (is_cut_of_work(trial_)) excuse_repeated_work(all);
    // A repetition may be refused, and the effect alone is promised.
    const bool compares_replies = !is_cut(trial_) && trial_.way() != Trial::TWICE;
    for (const Answer& answer : seen_.answer()) {
      const Answer* const due = answer_to(answer.request(), allowed);
      if (due != nullptr && compares_replies) compare(answer, *due, all);
    }
    std::ranges::stable_sort(all, {}, &Difference::kind);
    return all;
  }

 private:
  // A user can accept that work is done again, and still learn when it is lost.
  void excuse_repeated_work(std::vector<Difference>& all) const {
    for (Difference& one : all) {
      if (one.is_further) one.label = "again: " + one.subject;
    }
    std::erase_if(all,
                  [&](const Difference& one) { return one.is_further && masks_.hides(one.label); });
  }

  // A cache may lack a document at any time. A key counts as a cache if the requests have also
  // changed the rows of another database. Later reads show whether it is more than that.
  bool is_cold_cache(const Difference& difference, const Outcome& allowed) const {
    if (difference.kind != Difference::Kind::kMissing) return false;
    const std::string service = difference.subject.substr(0, difference.subject.find('.') + 1);
    const auto is_document = [&](const Record& record) {
      return record.may_be_cached() && record.subject() == difference.subject;
    };
    const auto is_elsewhere = [&](const Record& record) {
      return record.source() == Record::ROW && !record.subject().starts_with(service);
    };
    return (std::ranges::any_of(allowed.record(), is_document) ||
            std::ranges::any_of(seen_.record(), is_document)) &&
           std::ranges::any_of(seen_.record(), is_elsewhere);
  }

  void compare(const Answer& seen, const Answer& due, std::vector<Difference>& all) const {
    const Request& request = trial_.tested(static_cast<int>(seen.request()));
    if (is_unknown(seen.status()) || has_safe_method(request)) return;
    if (is_success(seen.status()) != is_success(due.status())) {
      const std::string label = request.name() + ".status";
      if (masks_.hides(label) || masks_.hides(request.name()) || is_harmless_success(seen, due))
        return;
      all.push_back({Difference::Kind::kStatus, request.name(), label,
                     fmt::format("{} got status {} instead of {}", letter_of(seen.request()),
                                 seen.status(), status_in_words(due.status()))});
    } else if (is_success(seen.status()) && has_two_of_a_kind()) {
      // A reply may show stored values as they were at any moment. What counts is how they end.
      std::set<std::string> ignored = stored_keys_;
      ignored.insert("");
      RecordBalance body(masks_);
      for (const Record& record : seen.record()) body.add(record, 1, ignored);
      for (const Record& record : due.record()) body.add(record, -1, ignored);
      for (Difference& difference : body.differences()) {
        const std::string letter = letter_of(seen.request());
        difference.seen.replace(0, request.name().size(), "the reply to " + letter);
        if (difference.label == difference.subject && seen.text() != due.text())
          difference.seen = fmt::format("{} got {} instead of {}", letter, seen.text(), due.text());
        all.push_back(std::move(difference));
      }
    }
  }

  // `seen` is a success where `due` is a refusal, and the rest of the outcome is judged anyway.
  bool is_harmless_success(const Answer& seen, const Answer& due) const {
    constexpr uint32_t kUnauthorized = 401;
    constexpr uint32_t kNotFound = 404;
    if (!is_success(seen.status()) || trial_.tested_size() < 2) return false;
    const Request& own = trial_.tested(static_cast<int>(seen.request()));
    const Request& other = trial_.tested(static_cast<int>(1 - seen.request()));
    // Credentials count as they were when the request arrived.
    if (due.status() == kUnauthorized) return true;
    // The request has changed something that was then deleted.
    if (due.status() == kNotFound && other.method() == "DELETE") return true;
    // RFC 9110, section 9.2.2: the repetition of an idempotent request may get any reply.
    return is_same_request(own, other) && (has_idempotent_method(own) || only_sets_values());
  }

  // True if the requests have changed rows, and no number in them. So they have, for example,
  // closed a ticket, and have not taken something from a stock.
  bool only_sets_values() const {
    std::map<std::pair<std::string, std::string>, int> old_values;  // by label
    for (const Record& record : seen_.record()) {
      if (record.source() != Record::ROW) continue;
      for (const Field& field : record.field())
        old_values[{label_of(record, field), field.value()}] += record.is_gone() ? 1 : -1;
    }
    return !old_values.empty() && std::ranges::none_of(old_values, [&](const auto& entry) {
      const auto& [label, value] = entry.first;
      return entry.second > 0 && !masks_.hides(label) &&
             value.find_first_not_of("0123456789.-\"") == std::string::npos;
    });
  }

  // Two such replies can give away the same thing, such as a rebate or a number.
  bool has_two_of_a_kind() const {
    return trial_.tested_size() == 2 && trial_.tested(0).name() == trial_.tested(1).name();
  }

  const Trial& trial_;
  const Outcome& seen_;
  const Masks& masks_;
  std::set<std::string> reads_;        // that were sent
  std::set<std::string> stored_keys_;  // of the fields in rows and in the replies to those reads
};

}  // namespace

bool are_only_in_rows(const std::vector<Difference>& differences) {
  return !differences.empty() && std::ranges::all_of(differences, &Difference::is_in_rows);
}

std::optional<Mismatch> mismatch_of(const Trial& trial, const Outcome& seen, const Masks& masks) {
  CHECK(!trial.allowed().empty());
  std::optional<Mismatch> nearest;
  for (const Allowed& allowed : trial.allowed()) {
    const auto [own, due] = without_random_names(seen, allowed.outcome(), masks.labels);
    const OutcomeComparison comparison(trial, own, masks);
    if (!comparison.may_explain(allowed)) continue;
    std::vector<Difference> differences = comparison.differences_from(due);
    if (differences.empty()) return std::nullopt;
    if (!nearest || differences.size() < nearest->differences.size())
      nearest = {&allowed, std::move(differences)};
  }
  if (nearest) return nearest;
  const std::string& name = trial.tested(0).name();
  return Mismatch{
      &trial.allowed(0),
      {{Difference::Kind::kStatus, name, name + ".status", "the replies fit no order"}}};
}

}  // namespace seedbed::examples
