#include "protocols/servers/examples/database_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/core/hash.h"
#include "sim/programs/records/json.h"

namespace seedbed::servers {
namespace {

using RowSet = std::multiset<std::string>;

constexpr size_t kMaxColumnBytes = 1000;
constexpr size_t kKeptColumnBytes = 100;
constexpr int kMaxFlattenedLevels = 8;

std::string text_of_column(const programs::Json& value) {
  std::string text = programs::to_line(value);
  if (text.size() <= kMaxColumnBytes) return text;
  const std::string& whole = value.is_string() ? value.get_ref<const std::string&>() : text;
  return programs::to_line(
      fmt::format("{}... (hash {:016x})", whole.substr(0, kKeptColumnBytes), hash_bytes(whole)));
}

void add_column(const std::string& name, const programs::Json& value, int level,
                std::map<std::string, std::string>& fields) {
  programs::Json parsed;
  if (value.is_string() && value.get_ref<const std::string&>().starts_with('{'))
    parsed = programs::parse_object(value.get_ref<const std::string&>());
  const programs::Json& object = parsed.is_object() ? parsed : value;
  if (!object.is_object() || object.empty() || level == kMaxFlattenedLevels) {
    fields[name] = text_of_column(object);
    return;
  }
  for (const auto& member : object.items())
    add_column(name + "." + member.key(), member.value(), level + 1, fields);
}

const RowSet& rows_of_subject(const DatabaseRows& rows, const std::string& subject) {
  static const RowSet kNone;
  const auto found = rows.find(subject);
  return found == rows.end() ? kNone : found->second;
}

std::string role_of_subject(const std::string& subject) {
  return subject.substr(0, subject.find('.'));
}

struct RowsOfSubject {
  const RowSet& before;
  const RowSet& after;
};

void add_changed_rows(const std::string& subject, const RowsOfSubject& rows,
                      std::vector<examples::Record>& changes) {
  std::vector<std::string> gone;
  std::vector<std::string> added;
  std::ranges::set_difference(rows.before, rows.after, std::back_inserter(gone));
  std::ranges::set_difference(rows.after, rows.before, std::back_inserter(added));
  // Two texts of one row can differ, as in the order of their members. They cancel out here.
  std::map<std::string, std::pair<examples::Record, int>> balances;
  for (const std::vector<std::string>* side : {&gone, &added}) {
    for (const std::string& row : *side) {
      const bool is_marked = row.starts_with(kMarkOfGoneRow);
      examples::Record record = record_of_row(subject, row.substr(is_marked ? 1 : 0));
      auto& [kept, balance] = balances[record.SerializeAsString()];
      kept = std::move(record);
      balance += (side == &gone) != is_marked ? -1 : 1;
    }
  }
  for (auto& [text, entry] : balances) {
    auto& [record, balance] = entry;
    record.set_is_gone(balance < 0);
    changes.insert(changes.end(), static_cast<size_t>(std::abs(balance)), record);
  }
}

}  // namespace

std::string with_valid_encoding(std::string row) {
  const auto is_ascii = [](unsigned char byte) { return byte < 0x80; };
  if (std::ranges::all_of(row, is_ascii) || programs::parse_object(row).is_object()) return row;
  std::string escaped;
  for (const unsigned char byte : row) {
    escaped += is_ascii(byte) ? std::string(1, static_cast<char>(byte))
                              : fmt::format("\\u{:04x}", unsigned{byte});
  }
  return escaped;
}

examples::Record record_of_row(const std::string& subject, const std::string& row) {
  std::map<std::string, std::string> fields;
  if (const programs::Json object = programs::parse_object(row); object.is_object()) {
    for (const auto& column : object.items()) add_column(column.key(), column.value(), 0, fields);
  } else {
    fields["(row)"] = text_of_column(row);  // it is nested too deeply, for example
  }
  examples::Record record;
  record.set_subject(subject);
  record.set_may_be_cached(fields.erase("(document)") > 0);  // see scripts/read_redis.lua
  for (const auto& [name, value] : fields) {
    examples::Field& field = *record.add_field();
    field.set_name(name);
    field.set_value(value);
  }
  return record;
}

bool expires(const examples::Record& record) {
  return std::ranges::count(record.field(), "(expires)", &examples::Field::name) >
         0;  // see read_redis.lua
}

std::vector<examples::Record> changed_rows(const TwoReadings& readings) {
  const auto is_unread = [&](const std::string& subject) {
    return rows_of_subject(readings.before, subject).contains(kUnreadRow) ||
           rows_of_subject(readings.after, subject).contains(kUnreadRow);
  };
  std::set<std::string> subjects;
  for (const DatabaseRows* side : {&readings.before, &readings.after}) {
    for (const auto& [subject, rows] : *side) subjects.insert(subject);
  }
  std::vector<examples::Record> changes;
  for (const std::string& subject : subjects) {
    if (is_unread(subject) || is_unread(role_of_subject(subject))) continue;
    add_changed_rows(subject,
                     {.before = rows_of_subject(readings.before, subject),
                      .after = rows_of_subject(readings.after, subject)},
                     changes);
  }
  return changes;
}

}  // namespace seedbed::servers
