// TcpConnection: one end of a TCP connection (RFC 9293), with the timeouts of Linux.
//
//   connection.write("PING\r\n");
//   connection.poll(now, packets);     // appends the segments that are due
//   connection.receive(segment, now);
//
// Only poll() makes segments, so several writes and an acknowledgement can share one. There is no
// congestion control, except that a connection sends no new bytes while it retransmits. Errors are
// negative errno values, and nothing here blocks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/supervisor/net/options.h"
#include "sim/os/supervisor/net/packet.h"
#include "sim/os/supervisor/stream.h"

namespace seedbed::guest::net {

class TcpConnection {
 public:
  static constexpr size_t kMaxSegmentBytes = 16 << 10;

  enum class State {
    kConnecting,  // SYN-SENT
    kAccepting,   // SYN-RECEIVED
    kOpen,        // ESTABLISHED, and the states in which one direction has ended
    kClosed,
  };
  struct Identity {
    Endpoint local;
    Endpoint peer;
    uint64_t number = 0;
    uint32_t acceptance = 0;   // 0: this end opens the connection
    bool is_loopback = false;  // both ends are on this node, so acknowledgements are not delayed
  };

  TcpConnection(const Identity& identity, SocketOptions socket_options);

  // --- For the socket ---

  // Both return a number of bytes. read() returns 0 at the end of the stream.
  int64_t write(std::string_view bytes, bool is_urgent = false);
  int64_t read(size_t max_bytes, bool peeks, std::string& bytes);
  // These do what their namesakes in socket.h do.
  int64_t read_urgent(bool peeks, std::string& byte);
  bool is_at_mark() const { return urgent_ && urgent_->offset == consumed(); }
  bool take_urgent_notice() { return std::exchange(has_urgent_notice_, false); }
  void shut_down_reading();
  void shut_down_writing();
  // The last descriptor is closed. Unread bytes or a linger time of 0 cause a reset.
  void close();
  void abort();
  // The pending error as a positive errno, or 0. Reading it clears it, as SO_ERROR does.
  int take_error();

  uint32_t events() const;
  uint64_t wakeups() const { return wakeups_; }
  size_t unread_bytes() const { return inbox_.unread().size(); }
  // The unread bytes, but only those before an urgent byte that read() would skip.
  size_t readable_bytes() const;
  size_t unacknowledged_bytes() const { return outbox_.unread().size(); }
  State state() const { return state_; }
  // The state as Linux numbers it, such as TCP_CLOSE_WAIT.
  uint8_t linux_state() const;
  bool is_opener() const { return is_opener_; }
  bool was_established() const { return was_established_; }
  const Identity& identity() const { return identity_; }

  // --- For the stack ---

  // False if `segment` belongs to another acceptance of the same SYN.
  bool matches(const Packet& segment) const;
  void receive(const Packet& segment, Duration now);
  // A second call does nothing, until the connection has changed or next_deadline() is due.
  void poll(Duration now, std::vector<Packet>& segments);
  // When poll() has work again, unless something is written or received first.
  std::optional<Duration> next_deadline() const;
  // The answer to a segment that arrives after the connection was closed.
  Packet refusal(const Packet& segment) const;
  // From when no refusal can overtake the last bytes. Nothing unless the connection is closed.
  std::optional<Duration> forgettable_at() const {
    return state_ == State::kClosed ? std::optional(remembered_until_) : std::nullopt;
  }
  // The last segment of a killed process: a FIN with the unacknowledged bytes. It is a reset if
  // bytes are unread, or if one segment cannot complete the stream.
  std::optional<Packet> farewell() const;

  SocketOptions options;
  // Of the socket. The stack calls it whenever the connection may have changed. May be empty.
  std::function<void()> on_change;

 private:
  bool is_writable() const;
  bool has_unsent_bytes() const { return sent_ < outbox_.bytes_written(); }
  bool has_sent_fin() const { return sent_ > outbox_.bytes_written(); }
  bool has_received_fin() const { return received_ > inbox_.bytes_written(); }
  uint64_t consumed() const { return inbox_.bytes_written() - unread_bytes(); }
  // True if the next byte is urgent, and is no part of the stream.
  bool skips_next_byte() const { return is_at_mark() && options.urgent_inline == 0; }
  bool has_urgent_byte() const {
    return urgent_ && !urgent_->was_read && urgent_->offset < inbox_.bytes_written();
  }
  uint64_t window_end() const;

  void check_invariants() const;
  void establish(Duration now);
  void fail(int error);
  void on_reset(const Packet& reset, Duration now);
  void obey_reset();
  void on_acknowledgement(const Packet& segment);
  void on_urgent_pointer(uint64_t offset);
  void on_data(const Packet& segment, Duration now);
  void reassemble();

  Duration retry_interval() const;
  std::optional<Duration> user_deadline() const;
  std::optional<Duration> idle_deadline() const;
  void expire_timers(Duration now, std::vector<Packet>& segments);
  void send_data(std::vector<Packet>& segments);
  Packet header(Packet::Kind kind) const;
  // The segment that begins at `offset`, and ends at `limit` or earlier.
  Packet data_segment(uint64_t offset, uint64_t limit) const;
  void emit(Packet segment, std::vector<Packet>& segments);

  Identity identity_;
  bool is_opener_;
  State state_;
  bool was_established_ = false;
  bool is_orphan_ = false;  // no descriptor refers to this end
  bool owes_reset_ = false;
  std::vector<Packet> before_reset_;  // what had been written when the connection was aborted
  int error_ = 0;
  uint64_t wakeups_ = 0;

  // Sending. acknowledged_ <= sent_, and outbox_ holds the bytes from acknowledged_ on.
  Channel outbox_{Channel::kUnlimited};
  uint64_t acknowledged_ = 0;
  uint64_t sent_ = 0;
  uint64_t peer_window_end_ = 0;
  uint64_t urgent_end_ = 0;  // behind the last urgent byte
  bool writing_ended_ = false;
  bool writer_waits_ = false;  // the buffer was full, so room in it wakes the pollers

  // Retransmission, and probes of a closed window.
  bool must_resend_ = true;
  std::optional<Duration> retry_at_;
  Duration waiting_since_{};   // since when retry_at_ is set without progress
  int backoff_ = 0;            // timeouts since the last progress
  int unanswered_ = 0;         // of these, those that count towards giving up
  uint64_t recovery_end_ = 0;  // sent_ at the last timeout
  Duration round_trip_{};      // of the handshake

  // Receiving.
  Channel inbox_{Channel::kUnlimited};
  uint64_t received_ = 0;                  // everything below has arrived
  std::map<uint64_t, std::string> early_;  // bytes behind a gap, by their offset
  std::optional<uint64_t> fin_offset_;
  bool reading_ended_ = false;
  uint64_t announced_received_ = 0;  // what the last segment said
  uint64_t announced_window_end_ = 0;
  std::optional<Duration> acknowledge_at_;

  // The latest urgent byte, from its announcement until read() has passed it. It stays in inbox_.
  struct UrgentByte {
    uint64_t offset = 0;
    bool was_read = false;
  };
  std::optional<UrgentByte> urgent_;
  bool has_urgent_notice_ = false;

  // Segments overtake each other even without a fault, which they hardly do on a real link. So a
  // probe or a reset takes effect when the bytes before it have arrived.
  uint64_t probed_offset_ = 0;
  uint64_t reset_offset_ = 0;
  std::optional<Duration> reset_at_;  // in case those bytes are lost
  Duration remembered_until_ = Duration::min();

  Duration last_heard_{};
  int keep_alives_ = 0;  // sent since last_heard_
};

}  // namespace seedbed::guest::net
