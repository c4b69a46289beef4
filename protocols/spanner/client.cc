#include "protocols/spanner/client.h"

#include <utility>

#include "protocols/spanner/client_session.h"

namespace seedbed::spanner {
namespace {

class SpannerClient final : public Client {
 public:
  SpannerClient(Env& env, const ClientOptions& options)
      : session_{.env = env, .options = options, .router = ranges::Router(env, options.layout)} {}

  // All transactions of an attempt have the same age, so that one that is wounded again and again
  // becomes the oldest.
  Response attempt(const Operation& what, uint64_t operation) override {
    const bool is_read_only = ranges::is_read_only(what);
    const NodeTime begun = session_.env.now();
    bool is_single_group = true;
    return ranges::attempt(session_.env, {.timeout = session_.options.timeout}, what, operation,
                           [&](NodeTime deadline) {
                             return is_read_only
                                        ? begin_read_only(session_, is_single_group, deadline)
                                        : begin_read_write(session_, begun, deadline);
                           });
  }
  bool retries_are_safe() const override { return true; }

 private:
  Session session_;
};

}  // namespace

wire::Transaction Session::begin(NodeTime begun) {
  wire::Began began;
  const TxnId id{env.self(), number(env.incarnation()), ++transactions};
  to_wire(locks::Age{.begun = nanoseconds(begun), .id = id}, began.mutable_transaction());
  env.probe(began);
  return began.transaction();
}

std::map<GroupId, std::vector<std::string>> Session::missing(const std::vector<std::string>& keys,
                                                             const Rows& known,
                                                             const Rows& also_known) const {
  std::map<GroupId, std::vector<std::string>> groups;
  for (const std::string& key : keys) {
    std::string stored = ranges::stored_key(key);
    if (known.contains(stored) || also_known.contains(stored)) continue;
    const GroupId group = router.range_of(stored);
    groups[group].push_back(std::move(stored));
  }
  return groups;
}

std::unique_ptr<Client> make_client(Env& env, const ClientOptions& options) {
  return std::make_unique<SpannerClient>(env, options);
}

}  // namespace seedbed::spanner
