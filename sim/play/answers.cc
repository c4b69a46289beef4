#include "sim/play/answers.h"

#include "sim/core/check.h"
#include "sim/play/request_fields.h"

namespace seedbed::play {
namespace {

Json update_for(Session& session, std::string_view name, const Json& request) {
  const PagePosition position{
      .version = integer_field(request, "version"),
      .after = EventIndex{static_cast<uint64_t>(integer_field(request, "after"))}};
  if (name == "events") return session.events(position);
  const Time shown = kStart + std::chrono::microseconds(integer_field(request, "time_us"));
  const Json& action = field(request, "action");
  if (name == "preview") return session.preview(position, action, shown);
  return session.act(position, action, shown);
}

}  // namespace

Answer answer_request(Session& session, std::string_view name, std::string_view body) {
  if (name == "reproducer") return {.body = session.reproducer_text()};
  if (name == "page") return {.body = session.offline_page()};
  if (name == "puzzle") {
    return answer_with([&] {
      session.open_next_puzzle(text_field(parse_request(body), "name"));
      return json_text(session.title());
    });
  }
  if (name != "events" && name != "preview" && name != "act")
    return refused(404, "There is no request of that name.");
  return answer_with([&] { return json_text(update_for(session, name, parse_request(body))); });
}

Answer answer_with(const std::function<std::string()>& work) {
  try {
    return {.body = work()};
  } catch (const BadRequest& error) {
    return refused(400, error.what());
  } catch (const ConfigError& error) {
    return refused(409, error.what());
  }
}

Answer refused(unsigned status, std::string_view reason) {
  return {.status = status, .body = json_text({{"reason", reason}})};
}

Json parse_request(std::string_view body) {
  Json request = Json::parse(body, nullptr, /*allow_exceptions=*/false);
  if (!request.is_object()) throw BadRequest("The request is no JSON object.");
  return request;
}

std::string json_text(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace seedbed::play
