#include "sim/programs/requests/records.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "sim/core/strings.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

constexpr size_t kMaxFieldNameBytes = 200;  // this also bounds the depth of the recursion
constexpr std::string_view kListMark = " -> ";

void add_field(Record& record, const std::string& name, const nlohmann::json& value) {
  Field& field = *record.add_field();
  field.set_name(name);
  field.set_value(value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

void sort_fields(Record& record) {
  auto& fields = *record.mutable_field();
  std::sort(fields.begin(), fields.end(), [](const Field& one, const Field& other) {
    return std::tie(one.name(), one.value()) < std::tie(other.name(), other.value());
  });
}

// A segment or a member with a digit may be a generated id, which must not be part of a name.
std::string without_id(const std::string& word) {
  const bool is_version = word.size() == 2 && word.front() == 'v';
  return is_version || word.find_first_of("0123456789") == std::string::npos ? word : "*";
}

// The records are addressed by their positions, because the list grows.
struct JsonRecords {
  void add(size_t record, const std::string& name, const nlohmann::json& value) {
    if (name.size() + records[record].subject().size() > kMaxFieldNameBytes) return;
    if (value.is_object()) {
      for (const auto& [key, member] : value.items())
        add(record, (name.empty() ? "" : name + ".") + without_id(key), member);
    } else if (value.is_array()) {
      const std::string& outer = records[record].subject();
      const bool is_inner = outer.find(kListMark) != std::string::npos;
      const std::string subject = outer + std::string(is_inner ? "." : kListMark) + name + "[]";
      for (const nlohmann::json& element : value) add(begin(subject), "", element);
    } else {
      add_field(records[record], name.empty() ? "value" : name, value);
    }
  }

  size_t begin(const std::string& subject) {
    records.emplace_back().set_source(Record::REPLY);
    records.back().set_subject(subject);
    return records.size() - 1;
  }

  std::vector<Record> records;
};

std::string key_of_repetitions(const Request& request) {
  if (std::string key = idempotency_key_of(request); !key.empty()) return key;
  return has_idempotent_method(request) ? request.target() + ' ' + request.body() : "";
}

Record record_of_request(const std::string& role, const Request& request) {
  Record record;
  record.set_source(Record::OUTSIDE);
  std::string path;
  for (const std::string& segment : split_words(path_of(request), "/"))
    path += "/" + without_id(segment);
  record.set_subject(role + " " + request.method() + " " + (path.empty() ? "/" : path));
  bool has_fields_in_body = false;
  for (const Slot& slot : slots_of(request)) {
    const bool is_in_subject = slot.part == Slot::Part::kPath && without_id(slot.text) != "*";
    if (is_in_subject || slot.part == Slot::Part::kHeader) continue;
    add_field(record, without_id(slot.name), slot.text);
    has_fields_in_body |= slot.part != Slot::Part::kPath && slot.part != Slot::Part::kQuery;
  }
  if (!has_fields_in_body && !request.body().empty()) add_field(record, "body", request.body());
  sort_fields(record);
  return record;
}

}  // namespace

std::string idempotency_key_of(const Request& request) {
  for (const Header& header : request.header()) {
    if (ascii_lower(header.name()).find("idempoten") != std::string::npos) return header.value();
  }
  return "";
}

bool is_page(const Reply& reply) { return without_blanks(reply.body()).starts_with('<'); }

std::vector<Record> records_of_reply(const std::string& name, const Reply& reply) {
  JsonRecords made;
  made.begin(name);
  const std::string_view body = without_blanks(reply.body());
  if (!is_success(reply.status())) {
    add_field(made.records[0], "refusal", reply.status());
  } else if (const auto json = nlohmann::json::parse(body, nullptr, false); !json.is_discarded()) {
    made.add(0, "", json);
  } else if (!body.empty() && !is_page(reply)) {
    add_field(made.records[0], "text", body);
  }
  if (const std::string_view place = files::header_value(reply.header(), "location");
      !place.empty())
    add_field(made.records[0], "Location", place);
  for (Record& record : made.records) sort_fields(record);
  return std::move(made.records);
}

std::string_view name_in_subject(std::string_view subject) {
  return subject.substr(0, subject.find(kListMark));
}

std::vector<Record> records_of_accepted(const std::string& role,
                                        const std::vector<Request>& requests) {
  std::vector<Record> records;
  std::set<std::string> keys;
  for (const Request& request : requests) {
    if (has_safe_method(request) || !is_success(request.recorded().status())) continue;
    if (const std::string key = key_of_repetitions(request); key.empty() || keys.insert(key).second)
      records.push_back(record_of_request(role, request));
  }
  return records;
}

std::vector<Record> changes_between(const std::vector<Record>& before, std::vector<Record> after) {
  std::multimap<std::string, const Record*> old;
  for (const Record& record : before) old.emplace(record.SerializeAsString(), &record);
  std::erase_if(after, [&](const Record& record) {
    return !old.extract(record.SerializeAsString()).empty();
  });
  for (const auto& [bytes, record] : old) after.emplace_back(*record).set_is_gone(true);
  return after;
}

}  // namespace seedbed::examples
