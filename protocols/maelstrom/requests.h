// The requests of Maelstrom's workloads, and the shapes of their replies. Both the clients of
// scenarios (workloads/) and those of Maelstrom's own tests (harness/) send these.
//
//   const Json count = client.result_of(requests::read_counter());
#pragma once

#include "protocols/maelstrom/body.h"
#include "protocols/maelstrom/replies.h"

namespace seedbed::maelstrom {

struct ClientRequest {
  const char* type = nullptr;
  Json fields = Json::object();
  const char* result = nullptr;  // the field of the reply that holds the result, if there is one

  // The result in a valid `reply`. Null if this request has none.
  Json result_in(Json reply) const;
};

namespace requests {

// echo
ClientRequest echo(const Json& text);
Replies echo_replies();

// unique-ids
ClientRequest generate_id();
Replies id_replies();

// g-counter and pn-counter
ClientRequest add_to_counter(const Json& delta);
ClientRequest read_counter();
Replies counter_replies();

// lin-kv
ClientRequest read_register(const Json& key);
ClientRequest write_register(const Json& key, const Json& value);
ClientRequest compare_and_set(const Json& key, const Json& from, const Json& to);
Replies register_replies();

// txn-list-append and txn-rw-register
ClientRequest transaction(const Json& steps);
Replies transaction_replies();

// kafka
ClientRequest send(const Json& key, const Json& message);
ClientRequest poll(const Json& offsets);
ClientRequest commit_offsets(const Json& offsets);
ClientRequest list_committed_offsets(const Json& keys);
Replies log_replies();

// broadcast and g-set, which differ only in these names
struct SetNames {
  const char* add;       // the type of the request that adds
  const char* element;   // the field of that request
  const char* elements;  // the field of the reply to a read
};
inline constexpr SetNames kBroadcast{"broadcast", "message", "messages"};
inline constexpr SetNames kGSet{"add", "element", "value"};
ClientRequest add_to_set(const SetNames& names, const Json& element);
ClientRequest read_set(const SetNames& names);
Replies set_replies(const SetNames& names);

}  // namespace requests
}  // namespace seedbed::maelstrom
