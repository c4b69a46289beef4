// Server-side sessions: the token names a session in its user's record.
//
// Invariants:
// 1. Only a login adds a session to a record, and always with a new id.
// 2. A record is replaced only by compare-and-set, so no request undoes another.
#include <algorithm>
#include <utility>

#include "protocols/parts/crypto/crypto.h"
#include "protocols/sessions/server.h"
#include "protocols/sessions/token.h"

namespace seedbed::sessions {
namespace {

class ServerSide final : public Server {
 public:
  using Server::Server;

 private:
  Reply login(const Request& request) override {
    Reference reference{.user = request.user(), .id = draw_id()};
    if (const auto presented = parse_reference(request.token(), rules());
        presented && !rules().draws_new_id()) {
      reference.id = presented->id;
    }
    bool has_room = false;
    const auto user = store().update<User>(user_key(reference.user), [&](User& record) {
      const int64_t time = now();
      std::erase_if(record.sessions, [&](const Session& session) {
        return rules().is_removed_at_login(session, time);
      });
      has_room = std::cmp_less(record.sessions.size(), options().max_sessions());
      record.sessions.push_back(
          {.id = crypto::sha256(reference.id), .created = time, .last_active = time, .data = {}});
      return has_room;
    });
    if (!user || !has_room) {
      Reply failure = reply(wire::UNKNOWN);
      failure.set_too_many_sessions(user.has_value());
      return failure;
    }
    Reply answer = accept(reference.user, role_of(*user), user->sessions.back());
    answer.set_token(token_of(reference));
    return answer;
  }

  Reply logout(const Request& request) override {
    const std::optional<Reference> reference = parse_reference(request.token(), rules());
    if (!reference) return reply(wire::DENIED);
    const std::string hash = crypto::sha256(reference->id);
    const auto user = store().update<User>(user_key(reference->user), [&](User& record) {
      return std::erase_if(record.sessions, [&](const Session& one) { return one.id == hash; }) > 0;
    });
    return reply(rules().acknowledges_logout(user.has_value()) ? wire::ACCEPTED : wire::UNKNOWN);
  }

  Reply use(const Request& request) override {
    const std::optional<Reference> reference = parse_reference(request.token(), rules());
    if (!reference) return reply(wire::DENIED);
    const std::string key = user_key(reference->user);
    const std::string hash = crypto::sha256(reference->id);
    for (int conflicts = 0; conflicts < backing::kMaxConflicts; ++conflicts) {
      const auto seen = store().read<User>(key);
      if (!seen) break;
      User next = seen->value;
      const auto session = std::find_if(next.sessions.begin(), next.sessions.end(),
                                        [&](const Session& one) { return one.id == hash; });
      const int64_t time = now();
      if (session == next.sessions.end() || rules().is_expired(*session, time)) {
        return reply(wire::DENIED);
      }
      if (conflicts == 0) work(request);
      touch(*session, request, time);
      const backing::Swap swap = rules().writes_conditionally() ? store().replace(key, *seen, next)
                                                                : store().overwrite(key, next);
      if (swap == backing::Swap::kDone) return accept(reference->user, role_of(next), *session);
      if (swap == backing::Swap::kUnknown) break;
      env().reached("sessions.write_conflict");
    }
    return reply(wire::UNKNOWN);
  }
};

}  // namespace

std::unique_ptr<Server> make_server_side(Env& env, const Setup& setup, Rules rules) {
  return std::make_unique<ServerSide>(env, setup, rules);
}

}  // namespace seedbed::sessions
