// The operations.json of etcd's robustness tests (https://github.com/etcd-io/etcd,
// tests/robustness/report): a JSON object for each request, with the times of its call and return.
// A test writes one such file for each client, in client-N/ of its directory.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/etcd_words.h"
#include "sim/history/formats/jepsen/edn_ops.h"
#include "sim/history/formats/jepsen/edn_parser.h"
#include "sim/history/formats/lines.h"
#include "sim/history/formats/readers.h"

namespace seedbed {
namespace {

int64_t required_number(const Datum& value, const Datum& record, std::string_view name) {
  if (value.is(DatumKind::kInteger) && value.integer() >= 0) return value.integer();
  throw BadInput(FindingKind::kWrongType, record.offset(),
                 fmt::format("{} for {}", shown(value), name), "a whole number, from 0 on");
}

// After an error nobody knows whether the request took effect. etcd refuses a request with a
// client error before any effect.
Response etcd_response(const Datum& output) {
  const auto is_set = [&](std::string_view name) {
    const std::string text = canonical_text(field_of(output, name));
    return !text.empty() && text != "nil" && text != "false";
  };
  if (is_set("Error")) return Response::info(canonical_text(field_of(output, "Error")));
  for (const std::string_view name : {"Err", "Persisted", "PartialResponse", "ResultUnknown"}) {
    if (is_set(name)) return Response::info("no response was recorded");
  }
  if (is_set("ClientError")) return Response::fail(canonical_text(field_of(output, "ClientError")));
  return Response::found(canonical_text(output));
}

Entry etcd_entry(const Datum& record) {
  const Datum input = field_of(record, "Input");
  const Datum output = field_of(record, "Output");
  if (!input.is(DatumKind::kMap) || !output.is(DatumKind::kMap)) {
    throw BadInput(FindingKind::kSyntax, record.offset(), shown(record),
                   "an object with ClientId, Input, Call, Output and Return");
  }
  const Datum id = field_of(record, field_of(record, "ClientId") ? "ClientId" : "ClientID");
  const int64_t client = required_number(id, record, "ClientId");
  if (client > INT32_MAX) {
    throw BadInput(FindingKind::kWrongType, id.offset(), shown(id), "a client below 2^31");
  }
  Entry entry{.client = NodeId{static_cast<uint32_t>(client)}, .response = etcd_response(output)};
  etcd_operation_of(input, entry.ok() ? output : Datum());  // throws if it is malformed
  entry.operation.function = fmt::format("{}{}", kEtcdPrefix, field_of(input, "Type").text());
  entry.operation.argument = canonical_text(input);
  entry.invoked_at = Time(Duration(required_number(field_of(record, "Call"), record, "Call")));
  entry.returned_at = entry.invoked_at;
  // The return of a request with an error bounds nothing, and some versions invent one.
  if (entry.outcome() == Outcome::kInfo) return entry;
  entry.returned_at = Time(Duration(required_number(field_of(record, "Return"), record, "Return")));
  if (entry.returned_at < entry.invoked_at) {
    throw BadInput(FindingKind::kWrongType, record.offset(), "a Return before its Call");
  }
  return entry;
}

void read_etcd_file(std::string_view text, std::vector<Entry>* entries, Findings* findings) {
  LineNumbers lines(text);
  try {
    EdnParser parser(text, Notation::kJson);
    const bool listed = parser.enter();
    for (Form form; parser.next(&form);) {
      Entry& entry = entries->emplace_back(etcd_entry(form.root()));
      entry.place = entry.returned_place = lines.at(form.root().offset());
    }
    if (listed) parser.leave();
    if (parser.offset() < text.size()) {
      throw BadInput(FindingKind::kSyntax, parser.offset(), "text after the array of operations");
    }
  } catch (const BadInput& bad) {
    findings->add(bad.kind, lines.at(bad.offset), bad.found, bad.expected);
  }
}

// Numbers the events of entries that are sorted by their calls.
void number_etcd_events(std::vector<Entry>* entries, Findings* findings) {
  std::map<NodeId, const Entry*> previous;
  std::vector<std::tuple<Time, size_t, bool>> events;  // time, entry, whether it is the return
  for (size_t i = 0; i < entries->size(); ++i) {
    Entry& entry = (*entries)[i];
    entry.id = i + 1;
    const Entry* before = std::exchange(previous[entry.client], &entry);
    if (before != nullptr && entry.invoked_at < before->returned_at) {
      findings->add(FindingKind::kBusyProcess, entry.place,
                    fmt::format("client {} calls again", number(entry.client)),
                    fmt::format("the return of its request on line {} first", before->place));
    }
    events.emplace_back(entry.invoked_at, i, false);
    events.emplace_back(entry.returned_at, i, true);
  }
  std::sort(events.begin(), events.end());
  uint64_t count = 0;
  for (const auto& [time, i, returns] : events) {
    (returns ? (*entries)[i].returned : (*entries)[i].invoked) = EventIndex{++count};
  }
}

}  // namespace

bool detect_etcd_robustness(const Input& input) {
  const std::string_view text = input.files[0].bytes;
  std::string_view after;
  char first = first_character(text, &after);
  if (first == '[') first = first_character(after, &after);
  return first == '{' && begins_with_text(text, "\"Input\"") &&
         (begins_with_text(text, "\"ClientId\"") || begins_with_text(text, "\"ClientID\""));
}

HistoryParts read_etcd_robustness(const Input& input, Findings* findings) {
  findings->set_places(Places::kLines);
  HistoryParts parts;
  for (const InputFile& file : input.files) {
    findings->set_file(file.name);
    read_etcd_file(file.bytes, &parts.entries, findings);
  }
  findings->set_file(input.name);
  std::stable_sort(parts.entries.begin(), parts.entries.end(), [](const Entry& a, const Entry& b) {
    return std::tie(a.invoked_at, a.returned_at) < std::tie(b.invoked_at, b.returned_at);
  });
  number_etcd_events(&parts.entries, findings);
  return parts;
}

}  // namespace seedbed
