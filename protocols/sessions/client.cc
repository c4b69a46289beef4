#include "protocols/sessions/client.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "protocols/parts/calls/round_robin.h"
#include "protocols/parts/crypto/crypto.h"
#include "protocols/sessions/altered_token.h"
#include "protocols/sessions/core/functions.h"
#include "protocols/sessions/sessions.pb.h"

namespace seedbed::sessions {
namespace {

constexpr Site kWriter("sessions.writer", ChoiceClass::kAmbient);
constexpr int64_t kUnauthorized = 401;

Operation operation_of(std::string_view function, std::string user, int64_t amount = 0) {
  return {.function = std::string(function), .key = std::move(user), .amount = amount};
}

// Adds padding, cuts off the end, changes the last character, or flips one bit.
std::string damaged(const std::string& token, uint64_t damage) {
  std::string bytes = crypto::from_base64url(token).value_or("");
  if (bytes.empty() || damage % 8 == 0) return token + "=";
  const uint64_t place = damage / 8;
  if (damage % 8 == 1) return token.substr(0, place % token.size());
  if (damage % 8 == 2)
    return token.substr(0, token.size() - 1) + static_cast<char>(token.back() + 1);
  char& byte = bytes[place / 8 % bytes.size()];
  byte = static_cast<char>(byte ^ (1 << (place % 8)));
  return crypto::to_base64url(bytes);
}

class Browser final : public Client {
 public:
  Browser(Env& env, ClientOptions options)
      : env_(env),
        servers_(env, options.servers),
        options_(std::move(options)),
        writer_(env.random(kWriter, uint64_t{1} << 63)) {}

  Response attempt(const Operation& what, uint64_t operation) override {
    if (operation < latest_) return Response::info("a later operation has begun");
    latest_ = operation;
    const std::string& function = what.function;
    if (function == kPut && what.argument.size() > options_.max_data_bytes) {
      return Response::fail("the data exceeds options.max_data_bytes");
    }
    const std::optional<wire::Call::Request> request = request_for(what, operation);
    if (!request) return Response::fail("sessions have no operation '" + function + "'");
    if (request->token().empty() && function != kLogin && function != kSetRole) {
      return function == kLogout ? Response::done() : Response::number_is(kUnauthorized);
    }
    if (function == kSlowRequest) {
      env_.spawn("slow request", [this, request] {
        (void)servers_.call<wire::Call>(*request, options_.timeout + 1ms * request->work_ms());
      });
      return Response::done();
    }
    const auto answer = servers_.call<wire::Call>(*request, options_.timeout);
    // Even after a refusal, a copy that the network made may be executed.
    if (!answer) return Response::info(std::string(to_string(answer.error())));
    // A copy may still create a session, but this client never gets its token.
    if (answer->too_many_sessions()) return Response::refused("the user has too many sessions");
    if (answer->status() == wire::UNKNOWN) return Response::info("the store did not answer");
    if (function == kAlterField && request->action() == wire::LOGOUT)
      env_.reached("sessions.altered_logout");
    if (operation == latest_) keep_token(what, *answer);
    return response_to(what, *answer);
  }

  bool retries_are_safe() const override { return true; }

 private:
  struct Tokens {
    std::string current;
    std::string previous;
  };

  std::optional<wire::Call::Request> request_for(const Operation& what, uint64_t operation) {
    const Tokens& tokens = tokens_[what.key];
    const std::string& function = what.function;
    wire::Call::Request request;
    request.set_id(++calls_);
    request.set_writer(writer_);
    request.set_operation(operation);
    request.set_token(tokens.current);
    request.set_value(what.argument);
    if (function == kLogin || function == kSetRole) {
      request.set_action(function == kLogin ? wire::LOGIN : wire::SET_ROLE);
      request.set_user(what.key);
    } else if (function == kLogout || function == kPut) {
      request.set_action(function == kLogout ? wire::LOGOUT : wire::PUT);
    } else if (function == kSlowRequest) {
      request.set_work_ms(static_cast<uint32_t>(std::clamp<int64_t>(what.amount, 0, 10'000)));
    } else if (function == kReplay || function == kKeepAlive) {
      request.set_token(tokens.previous);
    } else if (function == kTamper) {
      request.set_token(damaged(tokens.current, static_cast<uint64_t>(what.amount)));
    } else if (function == kAlterField) {
      constexpr std::array kActions = {wire::AUTHORIZE, wire::PUT, wire::LOGOUT};
      const auto choice = static_cast<uint64_t>(what.amount);
      request.set_action(kActions[choice % kActions.size()]);
      request.set_token(
          with_altered_field(tokens.current, choice / kActions.size(), what.argument));
    } else if (function != kGet && function != kAuthorize) {
      return std::nullopt;
    }
    return request;
  }

  void keep_token(const Operation& what, const wire::Call::Response& answer) {
    const std::string& function = what.function;
    if (function == kReplay || function == kTamper || function == kAlterField) return;
    Tokens& tokens = tokens_[what.key];
    if (function == kKeepAlive) {
      if (!answer.token().empty()) tokens.previous = answer.token();
      return;
    }
    if (function == kLogin || function == kLogout || function == kPut) {
      if (!tokens.current.empty()) tokens.previous = tokens.current;
    }
    if (function == kLogout || !answer.token().empty()) tokens.current = answer.token();
  }

  static Response response_to(const Operation& what, const wire::Call::Response& answer) {
    const std::string& function = what.function;
    if (function == kLogout) return Response::done();
    if (answer.status() == wire::DENIED) return Response::number_is(kUnauthorized);
    if (function == kAuthorize) return Response::found(answer.role());
    if (function == kLogin || function == kPut || function == kSetRole) return Response::done();
    return answer.has_data() ? Response::found(answer.data()) : Response::absent();
  }

  Env& env_;
  calls::RoundRobin servers_;
  ClientOptions options_;
  uint64_t writer_;
  uint64_t calls_ = 0;
  uint64_t latest_ = 0;                   // the operation that was begun last
  std::map<std::string, Tokens> tokens_;  // by user
};

}  // namespace

Operation login(std::string user) { return operation_of(kLogin, std::move(user)); }
Operation logout(std::string user) { return operation_of(kLogout, std::move(user)); }
Operation authorize(std::string user) { return operation_of(kAuthorize, std::move(user)); }
Operation replay(std::string user) { return operation_of(kReplay, std::move(user)); }

Operation set_role(std::string user, std::string role) {
  Operation operation = operation_of(kSetRole, std::move(user));
  operation.argument = std::move(role);
  return operation;
}

Operation slow_request(std::string user, int64_t work_ms) {
  return operation_of(kSlowRequest, std::move(user), work_ms);
}

Operation tamper(std::string user, int64_t damage) {
  return operation_of(kTamper, std::move(user), damage);
}

bool is_denied(const Response& response) {
  return response.ok() && response.is_number && response.number == kUnauthorized;
}

std::unique_ptr<Client> make_client(Env& env, ClientOptions options) {
  return std::make_unique<Browser>(env, std::move(options));
}

}  // namespace seedbed::sessions
