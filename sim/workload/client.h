// Client: speaks a protocol for one client machine. Each protocol has its own.
//
//   class EchoClient final : public Client {
//     Response attempt(const Operation& what, uint64_t operation) override;
//     bool retries_are_safe() const override { return true; }
//   };
#pragma once

#include <cstdint>

#include "sim/core/ids.h"
#include "sim/history/operation.h"

namespace seedbed {

class Client {
 public:
  virtual ~Client() = default;

  // One attempt to execute the operation. Blocks. `operation` numbers the client's operations from
  // 1: another attempt of the same operation has the same number, so that the system may recognise
  // it. If retries are safe, one attempt may begin, on another fiber, while an earlier one of the
  // same operation is still waiting.
  virtual Response attempt(const Operation& what, uint64_t operation) = 0;

  // Whether an operation may be attempted again without happening twice.
  virtual bool retries_are_safe() const = 0;

  // The next operation, which has that number, is to go to `server` first. The server is one of
  // ProtocolSpec::entry_servers.
  virtual void ask_first(NodeId /*server*/, uint64_t /*operation*/) {}
};

}  // namespace seedbed
