#include "tools/cli/play/routes.h"

#include <fmt/format.h>
#include <unistd.h>

#include <array>

#include "sim/core/check.h"
#include "sim/play/answers.h"
#include "sim/play/live_page.h"

namespace seedbed::play {
namespace {

std::string random_path() {
  std::array<uint64_t, 2> bits{};
  CHECK(getentropy(bits.data(), sizeof bits) == 0);
  return fmt::format("/{:016x}{:016x}/", bits[0], bits[1]);
}

// Its time does not tell how much of the secret was right.
bool begins_with_secret(std::string_view target, const std::string& secret) {
  if (secret.empty() || target.size() < secret.size()) return false;
  int difference = 0;
  for (size_t i = 0; i < secret.size(); ++i) difference |= target[i] ^ secret[i];
  return difference == 0;
}

HttpResponse download(const char* name, std::string content) {
  return {.type = "application/octet-stream",
          .body = std::move(content),
          .headers = {{"Content-Disposition", fmt::format("attachment; filename=\"{}\"", name)}}};
}

}  // namespace

Routes::Routes(Session& session, uint16_t port)
    : session_(session), port_(port), root_(random_path()) {}

std::string Routes::address() const { return fmt::format("http://127.0.0.1:{}{}", port_, root_); }

std::string Routes::one_time_address() {
  one_time_path_ = random_path();
  return fmt::format("http://127.0.0.1:{}{}", port_, one_time_path_);
}

// A foreign site can make its own name lead to 127.0.0.1, but the browser then sends that name.
bool Routes::is_local(const HttpRequest& request) const {
  constexpr uint16_t kDefaultPort = 80;
  const std::string port = port_ == kDefaultPort ? "" : fmt::format(":{}", port_);
  if (request.host != "127.0.0.1" + port && request.host != "localhost" + port) return false;
  return !request.origin || *request.origin == "http://" + request.host;
}

HttpResponse Routes::answer(const HttpRequest& request) {
  if (!is_local(request)) return refusal(403, "The request names a foreign host or origin.");
  if (begins_with_secret(request.target, one_time_path_)) {
    one_time_path_.clear();
    return {.status = 303, .headers = {{"Location", root_}}};
  }
  if (!begins_with_secret(request.target, root_))
    return refusal(403, "Open the whole address that `seedbed play` has printed.");
  one_time_path_.clear();
  const std::string name = request.target.substr(root_.size());
  if (request.method != "GET" && request.method != "POST")
    return refusal(405, "The server knows only GET and POST.");
  const bool is_download = name == "reproducer" || name == "page";
  if ((request.method == "GET") != (is_download || name.empty()))
    return refusal(404, "The server has nothing at this address.");
  if (name.empty()) {
    return {.type = "text/html; charset=utf-8",
            .body = live_page_html({{"kind", "play"}, {"title", session_.title()}})};
  }
  Answer answer = answer_request(session_, name, request.body);
  if (is_download)
    return download(name == "page" ? "play.html" : kSavedReproducer, std::move(answer.body));
  return {.status = answer.status, .body = std::move(answer.body)};
}

}  // namespace seedbed::play
