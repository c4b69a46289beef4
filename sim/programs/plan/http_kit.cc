#include "sim/programs/plan/http_kit.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/os/process/quoted_word.h"
#include "sim/run/suggest.h"

namespace seedbed::programs {
namespace {

using servers::wire::HttpOperations;

struct HttpService {
  std::string authority;  // "api:8000"
  uint16_t port = 0;
  bool has_tls = false;
};

HttpService http_service_in(std::string_view text) {
  HttpService service{.has_tls = text.starts_with("https://")};
  if (service.has_tls || text.starts_with("http://")) text.remove_prefix(text.find('/') + 2);
  if (text.ends_with('/')) text.remove_suffix(1);
  service.authority = text;
  const size_t colon = text.find(':');
  const char* const end = text.data() + text.size();
  if (colon == 0 || colon == std::string_view::npos ||
      std::from_chars(text.data() + colon + 1, end, service.port).ptr != end || service.port == 0)
    throw ConfigError("`service` must name a service and the port on which it listens: api:8000");
  return service;
}

void check_http_operations(const HttpOperations& http) {
  const std::vector<std::string> models{"register", "set", "multiset", "counter"};
  if (std::ranges::count(models, http.model()) == 0)
    throw ConfigError(unknown_name("model", http.model(), models, join_with(models, ", ")));
  if (http.write().empty() || (http.read().empty() && http.read_item().empty()))
    throw ConfigError("declare the requests `write` and `read`");
  if (!http.read_item().empty() && !http.model().ends_with("set"))
    throw ConfigError("`read_item` is for the models set and multiset");
  if (http.read().empty() && http.model() == "multiset")
    throw ConfigError("a multiset needs `read`, because only a list can show a repetition");
  if (http.model() != "counter" && http.write().find("{value}") == std::string::npos)
    throw ConfigError("`write` must have the placeholder {value}");
  if (http.has_unit() && (http.model() != "counter" || !std::isnormal(http.unit())))
    throw ConfigError("`unit` is for the model counter, and is a number other than 0");
  if (!http.has_idempotent()) {
    throw ConfigError(
        "say `idempotent: true` if a client may send the same write again, as after a timeout, and "
        "otherwise `idempotent: false`");
  }
  if (std::ranges::any_of(http.unknown_status(), [](uint32_t one) { return one / 100 != 4; }))
    throw ConfigError(
        "an `unknown_status` is one of 400 to 499, since all others are unknown anyway");
  for (const std::string& line : http.header()) {
    if (line.find(':') == std::string::npos)
      throw ConfigError("a `header` has the form 'Name: value'");
  }
}

}  // namespace

void complete_http_kit(servers::wire::Kit& kit, run::Scenario& data) {
  const HttpOperations& http = kit.http();
  if (!kit.adapter().empty() || !kit.workload().empty())
    throw ConfigError("it replaces `adapter` and `workload`");
  const std::string authority = http_service_in(http.service()).authority;
  check_http_operations(http);
  if (kit.role().empty()) kit.set_role(authority.substr(0, authority.find(':')));
  run::HistoryCheck& history = *data.mutable_history();
  if (history.model().empty()) history.set_model(http.model() == "multiset" ? "set" : http.model());
  if (http.eventual() && history.consistency().empty()) history.set_consistency("eventual");
}

void pass_http_operations(const servers::wire::Kit& kit, int patience_ms, run::Role& clients) {
  const auto pass = [&](const char* field, const std::string& value) {
    if (value.empty()) return;
    clients.add_env(without_placeholders(
        fmt::format("SEEDBED_HTTP_{:04}={} {}", clients.env_size(), field, value)));
  };
  const HttpOperations& http = kit.http();
  const HttpService service = http_service_in(http.service());
  pass("role", kit.role());
  pass("host", service.authority);
  pass("port", std::to_string(service.port));
  pass("tls", service.has_tls ? "true" : "");
  pass("timeout_ms", std::to_string(kit.timeout_ms()));
  pass("patience_ms", std::to_string(patience_ms));
  pass("model", http.model());
  pass("idempotent", http.idempotent() ? "true" : "");
  pass("eventual", http.eventual() ? "true" : "");
  pass("write", http.write());
  pass("read", http.read());
  pass("read_item", http.read_item());
  pass("next", http.next());
  pass("unit", http.has_unit() ? fmt::format("{}", http.unit()) : "");
  for (const std::string& request : http.setup()) pass("setup", request);
  for (const std::string& request : http.login()) pass("login", request);
  for (const std::string& request : http.create()) pass("create", request);
  for (const std::string& line : http.header()) pass("header", line);
  for (const uint32_t status : http.unknown_status())
    pass("unknown_status", std::to_string(status));
}

}  // namespace seedbed::programs
