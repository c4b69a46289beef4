// The client of dynamo. It sends each operation to any server. An update is a get, a merge of the
// siblings, and a put with the context of the get.
//
//   key                     functions
//   any                     get, put, delete, and blind_put, which writes without a context
//   "cart:ann", "set:tags"  those of the protocol crdt, with Values::kCrdt or Values::kUnionCarts
//
// A get that finds siblings returns all their values: {"a", "b"}. A write without a quorum is
// unknown, never failed, and is not retried: a second coordinator would make a second version.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "protocols/dynamo/options.pb.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::dynamo {

inline constexpr std::string_view kBlindPut = "blind_put";

// What the stored bytes mean. Servers do not know it.
enum class Values : uint8_t {
  kPlain,       // a put replaces them
  kUnionCarts,  // carts, merged as in section 4.4 of the paper: removed articles can return
  kCrdt,        // states of the protocol crdt, merged by their join
};

// `options` must be complete, as Setup::options is.
std::unique_ptr<Client> make_client(Env& env, std::vector<NodeId> servers,
                                    const wire::Options& options, Values values);

}  // namespace seedbed::dynamo
