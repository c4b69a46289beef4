// SocketAlarm: spares the scheduler from retrying a call that waits for sockets, until one of them
// changes. Without it, a server with a thread for each connection would cost quadratic time.
//
//   wait.alarm = SocketAlarm::make(call, {socket});
#pragma once

#include <memory>
#include <vector>

#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/net/socket.h"

namespace seedbed::guest {

class SocketAlarm final : public WaitAlarm, public net::SocketWatcher {
 public:
  using Sockets = std::vector<std::shared_ptr<net::Socket>>;

  static std::shared_ptr<WaitAlarm> make(const Call& call, const Sockets& sockets);

  SocketAlarm(const Call& call, const Sockets& sockets);

  void reset() override;
  void on_socket_change() override;

 private:
  ThreadIndex& index_;
  Thread& thread_;
  std::vector<std::weak_ptr<net::Socket>> sockets_;
};

}  // namespace seedbed::guest
