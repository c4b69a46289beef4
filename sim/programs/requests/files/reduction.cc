#include "sim/programs/requests/files/reduction.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/core/codes.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/history/formats/utf8.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/programs/requests/files/fields.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr size_t kMaxKeptReplyBytes = size_t{256} << 10;
constexpr size_t kMaxLinkedBytes = 4096;
// So many different segments after the name of a collection are names of its members.
constexpr size_t kLeastMembers = 8;

bool has_succeeded(const Request& request) {
  return request.recorded().status() >= 200 && request.recorded().status() < 400;
}

bool may_write(const Request& request) { return !is_among(request.method(), "GET HEAD OPTIONS"); }

std::vector<std::string> segments_of_path(std::string_view target) {
  return split_words(before(target, "?"), "/");
}

bool looks_like_id(std::string_view segment) {
  const bool is_version = segment.size() > 1 && segment[0] == 'v' && is_digit(segment[1]);
  return !is_version && std::ranges::any_of(segment, is_digit);
}

bool is_name_of_id(std::string_view name) {
  const std::string lower = ascii_lower(name);
  return lower.ends_with("id") || lower.ends_with("ids") || is_among(lower, "pk number");
}

// The names of a body's fields. Those that name an operation count with their values.
std::string shape_of_body(const Request& request) {
  std::set<std::string> names;
  for (const auto& [name, value] : fields_of_body(request.body(), request.header())) {
    const bool is_operation = is_among(name, "operationName method _method action") ||
                              (name == "query" && contains(value, '{'));
    names.insert(is_operation          ? fmt::format("{}={}", name, before(value, "("))
                 : looks_like_id(name) ? "*"
                                       : std::string(name));
  }
  return join_with(names, ",");
}

// Follows a recording from its beginning, and notes what each request takes from earlier ones.
class RecordingLinks {
 public:
  explicit RecordingLinks(const std::vector<Request>& requests) {
    for (const Request& request : requests) {
      const std::vector<std::string> segments = segments_of_path(request.target());
      for (size_t i = 1; i < segments.size(); ++i) {
        if (segments[i - 1].ends_with('s')) members_[segments[i - 1]].insert(segments[i]);
      }
    }
    for (const Request& request : requests) follow(request);
  }

  std::vector<std::string> shapes;
  std::vector<std::set<size_t>> needs;

 private:
  // A small number means something only together with the stem of its name.
  using Value = std::pair<std::string, std::string>;
  using Values = std::vector<Value>;

  static void add_fields(const NamedValues& fields, Values& values) {
    for (const auto& [name, value] : fields) {
      if (value.empty() || value.size() > kMaxLinkedBytes ||
          (is_switch_or_small_number(value) && !is_name_of_id(name)))
        continue;
      values.emplace_back(stem_of_name(name), percent_decoded(value));
    }
  }

  bool is_parameter(const std::vector<std::string>& segments, size_t i) {
    const std::string& segment = segments[i];
    if (looks_like_id(segment)) return true;
    const auto members = i == 0 ? members_.end() : members_.find(segments[i - 1]);
    if (members != members_.end() && members->second.size() >= kLeastMembers) return true;
    if (i > 0 && !literals_.contains(segment) && givers_.contains({"", percent_decoded(segment)}))
      return true;
    literals_.insert(segment);
    return false;
  }

  void follow(const Request& request) {
    const size_t index = shapes.size();
    const std::vector<std::string> segments = segments_of_path(request.target());
    std::string shape = fmt::format("{} {}:{} ", request.method(), request.role(), request.port());
    std::string collection;
    Values subjects;  // what the request is about, and for whom
    for (size_t i = 0; i < segments.size(); ++i) {
      const bool varies = is_parameter(segments, i);
      shape += "/" + (varies ? "*" : segments[i]);
      if (varies) subjects.emplace_back(collection, percent_decoded(segments[i]));
      if (!varies) collection = stem_of_name(segments[i]);
    }
    shapes.push_back(shape + " " + shape_of_body(request));
    add_fields(credentials_in(request.header()), subjects);
    add_fields(cookies_in(request.header()), subjects);
    Values used = subjects;
    add_fields(fields_of_target(request.target()), used);
    add_fields(fields_of_body(request.body(), request.header()), used);
    const std::string_view authorization = header_value(request.header(), "authorization");
    if (authorization.starts_with("Basic "))
      used.emplace_back("", before(from_base64(std::string(after(authorization, " "))), ":"));

    std::set<size_t>& needed = needs.emplace_back();
    for (const Value& value : used) {
      if (const std::optional<size_t> giver = giver_of(value)) needed.insert(*giver);
    }
    for (const Value& subject : subjects) {
      std::map<std::string, size_t>& writers = writers_[subject];
      for (const auto& [writer_shape, writer] : writers) needed.insert(writer);
      if (may_write(request) && has_succeeded(request) && writers.size() < kShortRecording)
        writers.emplace(shapes.back(), index);
    }
    if (!has_succeeded(request)) return;
    if (may_write(request)) give(used, index);
    note_reply(request, collection, used);
  }

  std::optional<size_t> giver_of(const Value& value) const {
    auto found = is_number(value.second) ? givers_.find(value) : givers_.end();
    if (found == givers_.end()) found = givers_.find({"", value.second});
    return found == givers_.end() ? std::nullopt : std::optional(found->second);
  }

  void give(const Values& values, size_t index) {
    for (const Value& value : values) {
      givers_.emplace(value, index);
      givers_.emplace(Value("", value.second), index);
    }
  }

  // Tests that empty their database get the same ids again, so the latest creation counts.
  void note_reply(const Request& request, const std::string& collection, const Values& used) {
    const size_t index = shapes.size() - 1;
    const Reply& reply = request.recorded();
    Values given;
    add_fields(fields_of_body(reply.body(), reply.header()), given);
    if (given.empty()) add_fields({{"id", without_blanks(reply.body(), "\" \r\n")}}, given);
    add_fields({{"id", after_last(header_value(reply.header(), "location"), "/")}}, given);
    add_fields(cookies_in(reply.header()), given);
    add_fields(credentials_in(reply.header()), given);
    bool may_be_new = request.method() == "POST";
    for (Value& value : given) {
      if (!value.first.empty()) continue;
      value.first = collection;
      if (std::exchange(may_be_new, false) && std::ranges::count(used, value) == 0) {
        givers_[value] = index;
        writers_.erase(value);
      }
    }
    give(given, index);
  }

  std::map<std::string, std::set<std::string>> members_;  // by the segment before them
  std::set<std::string> literals_;
  std::map<Value, size_t> givers_;
  // The first request of each shape that has changed a subject. A checkout needs a filled cart.
  std::map<Value, std::map<std::string, size_t>> writers_;
};

std::vector<bool> needed_requests(const std::vector<Request>& requests) {
  const RecordingLinks links(requests);
  std::map<std::string, size_t> examples;  // by shape
  for (size_t i = 0; i < requests.size(); ++i) {
    size_t& example = examples.try_emplace(links.shapes[i], i).first->second;
    if (!has_succeeded(requests[example]) && has_succeeded(requests[i])) example = i;
  }
  std::vector<bool> is_kept(requests.size());
  for (const auto& [shape, example] : examples) is_kept[example] = true;
  for (size_t i = requests.size(); i-- > 0;) {
    if (!is_kept[i]) continue;
    for (const size_t needed : links.needs[i]) is_kept[needed] = true;
  }
  return is_kept;
}

}  // namespace

std::string stem_of_name(std::string_view name) {
  const std::string lower = ascii_lower(name);
  std::string_view stem = lower;
  for (const std::string_view ending : {"s", "id", "_", "e", "i", "y"}) {
    if (stem.ends_with(ending)) stem.remove_suffix(ending.size());
  }
  return std::string(stem);
}

bool is_stream_or_preflight(const Request& request) {
  const Reply& reply = request.recorded();
  return reply.status() == 101 || media_type(reply.header()) == "text/event-stream" ||
         !header_value(request.header(), "sec-websocket-key").empty() ||
         !header_value(request.header(), "access-control-request-method").empty();
}

void reduce_recording(std::vector<Request>& requests, std::string_view name,
                      std::vector<std::string>& left_out) {
  for (Request& request : requests) {
    const std::string& body = request.recorded().body();
    if (body.size() > kMaxKeptReplyBytes || !is_utf8(body))
      request.mutable_recorded()->clear_body();
  }
  const std::vector<bool> is_kept = kept_requests(requests, name, left_out);
  std::vector<Request> kept;
  for (size_t i = 0; i < requests.size(); ++i) {
    if (is_kept[i]) kept.push_back(std::move(requests[i]));
  }
  requests = std::move(kept);
}

std::vector<bool> kept_requests(const std::vector<Request>& requests, std::string_view name,
                                std::vector<std::string>& left_out) {
  std::vector<bool> is_kept = requests.size() <= kShortRecording
                                  ? std::vector(requests.size(), true)
                                  : needed_requests(requests);
  if (const auto dropped = std::ranges::count(is_kept, false); dropped > 0) {
    left_out.push_back(
        fmt::format("{} of the {} requests of {} {} left out, as repetitions of others", dropped,
                    requests.size(), name, dropped == 1 ? "is" : "are"));
  }
  return is_kept;
}

}  // namespace seedbed::examples::files
