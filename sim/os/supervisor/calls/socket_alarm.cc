#include "sim/os/supervisor/calls/socket_alarm.h"

#include <algorithm>

namespace seedbed::guest {

std::shared_ptr<WaitAlarm> SocketAlarm::make(const Call& call, const Sockets& sockets) {
  const auto alarm = std::make_shared<SocketAlarm>(call, sockets);
  for (const auto& socket : sockets) socket->add_watcher(alarm);
  return alarm;
}

SocketAlarm::SocketAlarm(const Call& call, const Sockets& sockets)
    : index_(call.kernel.index), thread_(call.thread), sockets_(sockets.begin(), sockets.end()) {}

void SocketAlarm::reset() {
  has_rung = !std::ranges::all_of(sockets_, [](const auto& weak) {
    const std::shared_ptr<net::Socket> socket = weak.lock();
    return socket != nullptr && socket->notifies_watchers();
  });
}

void SocketAlarm::on_socket_change() {
  if (has_rung) return;
  has_rung = true;
  index_.update(thread_);
}

}  // namespace seedbed::guest
