// SocketOptions: what a program has set with setsockopt(2). The defaults are those of socket(7) and
// tcp(7), except for the buffers, which Linux sizes as a connection runs.
#pragma once

#include <map>
#include <utility>

#include "sim/core/time.h"
#include "sim/os/supervisor/net/packet.h"

namespace seedbed::guest::net {

struct SocketOptions {
  int reuse_address = 0;
  int reuse_port = 0;
  int send_buffer = 256 << 10;  // in bytes
  int receive_buffer = 256 << 10;
  Duration send_timeout{};  // zero: none
  Duration receive_timeout{};
  int lingers = 0;
  int linger_seconds = 0;
  int urgent_inline = 0;

  int keep_alive = 0;
  int keep_idle_seconds = 7200;
  int keep_interval_seconds = 75;
  int keep_probes = 9;
  int syn_retries = 6;
  int user_timeout_ms = 0;  // 0: none

  int ipv6_only = 0;
  int free_bind = 0;
  int pass_credentials = 0;
  int packet_info = 0;
  int ipv6_packet_info = 0;

  int ttl = kDefaultHopLimit;
  int tos = 0;
  int hop_limit = kDefaultHopLimit;
  int traffic_class = 0;
  int receives_ttl = 0;
  int receives_tos = 0;
  int receives_hop_limit = 0;
  int receives_traffic_class = 0;

  // Options that change nothing in a simulation, by level and name. A program can read them back.
  std::map<std::pair<int, int>, int> inert;
};

}  // namespace seedbed::guest::net
