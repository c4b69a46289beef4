// Invariants, which hold whatever segments arrive:
// 1. Only what was sent is acknowledged or retransmitted.
// 2. Only what was written is sent, and then one FIN if writing has ended.
// 3. Until the connection is closed, the outbox holds exactly the unacknowledged bytes.
// 4. The received offset counts the bytes that have entered the inbox, and at most one FIN.
// 5. The inbox stays within the announced window, and early bytes lie behind a gap.
// 6. The urgent byte has not left the inbox.
#include "sim/os/supervisor/net/tcp.h"

#include <netinet/tcp.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "sim/core/check.h"

namespace seedbed::guest::net {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// With these, connect(2) gives up after 127 s and a write after about 15 minutes, as in tcp(7).
constexpr Duration kFirstSynTimeout = seconds(1);
constexpr Duration kMinRetransmissionTimeout = milliseconds(200);
constexpr Duration kMaxRetransmissionTimeout = seconds(120);
constexpr int kSynAckRetries = 5;
constexpr int kDataRetries = 15;
constexpr int kOrphanRetries = 8;
constexpr Duration kFinTimeout = seconds(60);
// Longer than Linux usually waits, so that more acknowledgements travel with the next request.
constexpr Duration kAcknowledgementDelay = milliseconds(150);
constexpr Duration kAtOnce = Duration::min();

bool has_passed(const std::optional<Duration>& deadline, Duration now) {
  return deadline && *deadline <= now;
}

}  // namespace

TcpConnection::TcpConnection(const Identity& identity, SocketOptions socket_options)
    : options(std::move(socket_options)),
      identity_(identity),
      is_opener_(identity.acceptance == 0),
      state_(is_opener_ ? State::kConnecting : State::kAccepting) {}

void TcpConnection::check_invariants() const {
  const uint64_t written = outbox_.bytes_written();
  const uint64_t arrived = inbox_.bytes_written();
  CHECK(acknowledged_ <= sent_ && recovery_end_ <= sent_);
  CHECK(sent_ <= written + (writing_ended_ ? 1 : 0));
  CHECK(state_ == State::kClosed ||
        unacknowledged_bytes() == written - std::min(acknowledged_, written));
  CHECK(received_ == arrived || (received_ == arrived + 1 && fin_offset_));
  CHECK(arrived <= announced_window_end_);
  CHECK(!urgent_ || urgent_->offset >= consumed());
  CHECK(early_.empty() || early_.begin()->first > arrived);
}

// --- The socket's side ---

int64_t TcpConnection::write(std::string_view bytes, bool is_urgent) {
  if (error_ != 0) return -take_error();
  if (state_ == State::kClosed || writing_ended_) return -EPIPE;
  if (state_ != State::kOpen) return -EAGAIN;
  const auto capacity = static_cast<size_t>(options.send_buffer);
  const std::string_view part =
      bytes.substr(0, capacity - std::min(capacity, unacknowledged_bytes()));
  outbox_.append(part);
  if (is_urgent && !part.empty()) urgent_end_ = outbox_.bytes_written();
  if (!is_writable()) writer_waits_ = true;
  return part.empty() && !bytes.empty() ? -EAGAIN : std::ssize(part);
}

int64_t TcpConnection::read(size_t max_bytes, bool peeks, std::string& bytes) {
  const size_t skipped = skips_next_byte() && unread_bytes() > 0 && max_bytes > 0 ? 1 : 0;
  // A read ends before the urgent byte.
  if (urgent_ && !is_at_mark()) max_bytes = std::min(max_bytes, urgent_->offset - consumed());
  const bool is_empty = unread_bytes() == skipped;
  if (!peeks) inbox_.take(skipped);
  bytes = peeks ? std::string(inbox_.unread().substr(skipped, max_bytes)) : inbox_.take(max_bytes);
  if (urgent_ && urgent_->offset < consumed()) urgent_.reset();
  if (is_empty) {
    if (has_received_fin()) return 0;
    if (error_ != 0) return -take_error();
    return state_ == State::kClosed || reading_ended_ ? 0 : -EAGAIN;
  }
  // A window is announced once it has grown by half of the buffer (RFC 9293, section 3.8.6.2.2).
  if (window_end() - announced_window_end_ >= static_cast<uint64_t>(options.receive_buffer) / 2 &&
      announced_window_end_ < received_ + options.receive_buffer / 2 && !fin_offset_)
    acknowledge_at_ = kAtOnce;
  return std::ssize(bytes);
}

int64_t TcpConnection::read_urgent(bool peeks, std::string& byte) {
  if (options.urgent_inline != 0 || !urgent_ || urgent_->was_read) return -EINVAL;
  if (state_ == State::kClosed && !has_received_fin()) return -ENOTCONN;
  if (!has_urgent_byte()) return reading_ended_ || has_received_fin() ? 0 : -EAGAIN;
  byte = inbox_.unread().substr(urgent_->offset - consumed(), 1);
  urgent_->was_read = !peeks;
  return 1;
}

size_t TcpConnection::readable_bytes() const {
  if (!urgent_ || options.urgent_inline != 0) return unread_bytes();
  return std::min(unread_bytes(), urgent_->offset - consumed());
}

void TcpConnection::shut_down_reading() {
  reading_ended_ = true;
  ++wakeups_;
}

void TcpConnection::shut_down_writing() {
  writing_ended_ = true;
  ++wakeups_;
}

void TcpConnection::close() {
  const bool discards = options.lingers != 0 && options.linger_seconds == 0;
  if (state_ != State::kOpen || unread_bytes() > 0 || discards) abort();
  is_orphan_ = writing_ended_ = true;
}

void TcpConnection::abort() {
  if (state_ == State::kClosed) return;
  owes_reset_ = state_ != State::kConnecting;
  // Linux would have sent these bytes when they were written.
  if (state_ == State::kOpen && has_unsent_bytes()) send_data(before_reset_);
  fail(ECONNRESET);
}

int TcpConnection::take_error() { return std::exchange(error_, 0); }

uint8_t TcpConnection::linux_state() const {
  if (state_ == State::kClosed) return TCP_CLOSE;
  if (state_ != State::kOpen) return is_opener_ ? TCP_SYN_SENT : TCP_SYN_RECV;
  if (has_received_fin()) return writing_ended_ ? TCP_LAST_ACK : TCP_CLOSE_WAIT;
  if (!writing_ended_) return TCP_ESTABLISHED;
  return acknowledged_ > outbox_.bytes_written() ? TCP_FIN_WAIT2 : TCP_FIN_WAIT1;
}

bool TcpConnection::is_writable() const {
  return unacknowledged_bytes() <= static_cast<size_t>(options.send_buffer) * 2 / 3;
}

uint32_t TcpConnection::events() const {
  if (state_ == State::kConnecting || state_ == State::kAccepting) return 0;
  const bool input_ended = state_ == State::kClosed || reading_ended_ || has_received_fin();
  const bool output_ended = state_ == State::kClosed || writing_ended_;
  uint32_t events = error_ != 0 ? POLLERR : 0;
  if (input_ended || unread_bytes() > (skips_next_byte() ? 1U : 0U)) events |= POLLIN | POLLRDNORM;
  if (has_urgent_byte()) events |= POLLPRI;
  if (output_ended || is_writable()) events |= POLLOUT | POLLWRNORM;
  if (input_ended) events |= POLLRDHUP;
  if (input_ended && output_ended) events |= POLLHUP;
  return events;
}

// --- Segments that arrive ---

bool TcpConnection::matches(const Packet& segment) const {
  return segment.acceptance == 0 || identity_.acceptance == 0 ||
         segment.acceptance == identity_.acceptance;
}

void TcpConnection::receive(const Packet& segment, Duration now) {
  if (state_ == State::kClosed) return;
  if (segment.kind == Packet::Kind::kReset) return on_reset(segment, now);
  if (segment.kind == Packet::Kind::kSyn) {
    if (state_ == State::kAccepting) must_resend_ = true;
    return;
  }
  if (state_ == State::kConnecting) {
    if (segment.kind != Packet::Kind::kSynAck) return;
    identity_.acceptance = segment.acceptance;
  }
  if (state_ != State::kOpen) establish(now);
  last_heard_ = now;
  keep_alives_ = 0;
  on_acknowledgement(segment);
  if (segment.urgent_end != 0) on_urgent_pointer(segment.urgent_end - 1);
  if (segment.kind == Packet::Kind::kProbe) probed_offset_ = segment.sequence;
  if (segment.kind != Packet::Kind::kData) {
    acknowledge_at_ = kAtOnce;
  } else if (!segment.bytes.empty() || segment.fin) {
    on_data(segment, now);
  }
  if (state_ == State::kOpen && reset_at_ && received_ >= reset_offset_) obey_reset();
  check_invariants();
}

void TcpConnection::establish(Duration now) {
  // After a retransmission it is unknown which attempt was answered (Karn's algorithm).
  if (backoff_ == 0 && retry_at_) round_trip_ = now - waiting_since_;
  state_ = State::kOpen;
  was_established_ = true;
  must_resend_ = false;
  retry_at_.reset();
  backoff_ = unanswered_ = 0;
  ++wakeups_;
}

void TcpConnection::fail(int error) {
  state_ = State::kClosed;
  error_ = error;
  outbox_.take(Channel::kUnlimited);
  ++wakeups_;
}

void TcpConnection::on_reset(const Packet& reset, Duration now) {
  if (state_ == State::kConnecting) return fail(ECONNREFUSED);
  if (reset.acceptance == 0) return;  // the refusal of an earlier SYN
  if (reset.sequence <= received_) return obey_reset();
  reset_offset_ = reset.sequence;
  if (!reset_at_) reset_at_ = now + kMinRetransmissionTimeout;
}

void TcpConnection::obey_reset() {
  // After both FINs the peer has forgotten the connection, where TCP would be in TIME-WAIT.
  fail(!has_received_fin() ? ECONNRESET : has_sent_fin() ? 0 : EPIPE);
}

void TcpConnection::on_acknowledgement(const Packet& segment) {
  if (segment.acknowledged > sent_) return;  // damaged on the way
  const bool is_all_acknowledged = acknowledged_ == sent_;
  const bool opens_window = is_all_acknowledged && segment.window_end > peer_window_end_;
  peer_window_end_ = std::max(peer_window_end_, segment.window_end);
  if (is_all_acknowledged) unanswered_ = 0;  // a closed window may last while the peer answers
  if (segment.acknowledged <= acknowledged_ && !opens_window) return;
  if (segment.acknowledged > acknowledged_) {
    outbox_.take(segment.acknowledged - acknowledged_);
    acknowledged_ = segment.acknowledged;
  }
  retry_at_.reset();
  backoff_ = unanswered_ = 0;
  must_resend_ = acknowledged_ < recovery_end_;  // a partial acknowledgement shows the next gap
  if (is_writable() && std::exchange(writer_waits_, false)) ++wakeups_;
}

// As in Linux, a newer urgent byte makes the older one ordinary, unless that is next to be skipped.
void TcpConnection::on_urgent_pointer(uint64_t offset) {
  if (offset < received_ || (urgent_ && offset <= urgent_->offset)) return;
  if (skips_next_byte()) inbox_.take(1);
  urgent_ = UrgentByte{.offset = offset};
  has_urgent_notice_ = true;
  ++wakeups_;
}

void TcpConnection::on_data(const Packet& segment, Duration now) {
  const uint64_t end = segment.sequence + segment.bytes.size();
  if (is_orphan_ && end > received_) return abort();
  const bool is_next = segment.sequence == received_ && early_.empty();
  if (segment.sequence <= end && end <= announced_window_end_ && end >= received_) {
    if (segment.fin) fin_offset_ = end;
    std::string& kept = early_[segment.sequence];
    if (segment.bytes.size() > kept.size()) kept = segment.bytes;
    reassemble();
  }
  const uint64_t threshold = std::min<uint64_t>(2 * kMaxSegmentBytes, options.receive_buffer / 2);
  const bool is_due = !is_next || segment.sequence < probed_offset_ || identity_.is_loopback ||
                      received_ - announced_received_ >= threshold ||
                      (has_received_fin() && has_sent_fin());
  acknowledge_at_ = is_due ? kAtOnce : acknowledge_at_.value_or(now + kAcknowledgementDelay);
}

void TcpConnection::reassemble() {
  const uint64_t before = received_;
  while (!early_.empty() && early_.begin()->first <= received_) {
    const auto next = early_.extract(early_.begin());
    const uint64_t known = received_ - next.key();
    if (has_received_fin() || known >= next.mapped().size()) continue;
    inbox_.append(std::string_view(next.mapped()).substr(known));
    received_ = inbox_.bytes_written();
  }
  if (fin_offset_ == received_ && !has_received_fin()) ++received_;
  if (received_ > before) ++wakeups_;
}

// --- Timers ---

Duration TcpConnection::retry_interval() const {
  constexpr int kMaxDoublings = 10;
  const Duration first =
      state_ == State::kOpen ? kMinRetransmissionTimeout + round_trip_ : kFirstSynTimeout;
  return std::min(first * (1 << std::min(backoff_, kMaxDoublings)), kMaxRetransmissionTimeout);
}

std::optional<Duration> TcpConnection::user_deadline() const {
  if (options.user_timeout_ms == 0 || !retry_at_) return std::nullopt;
  // Linux counts from the first retransmission, so a delayed acknowledgement is never too late.
  const Duration grace =
      state_ == State::kOpen ? kMinRetransmissionTimeout + round_trip_ : Duration::zero();
  return waiting_since_ + grace + milliseconds(options.user_timeout_ms);
}

// When a connection with nothing in flight sends a keep-alive, or ends if it is an orphan.
std::optional<Duration> TcpConnection::idle_deadline() const {
  if (state_ != State::kOpen || retry_at_) return std::nullopt;
  if (is_orphan_ && acknowledged_ > outbox_.bytes_written()) return last_heard_ + kFinTimeout;
  if (options.keep_alive == 0) return std::nullopt;
  return last_heard_ + seconds(options.keep_idle_seconds) +
         keep_alives_ * seconds(options.keep_interval_seconds);
}

std::optional<Duration> TcpConnection::next_deadline() const {
  std::optional<Duration> nearest;
  if (state_ == State::kClosed) return nearest;
  for (const auto& deadline :
       {retry_at_, acknowledge_at_, reset_at_, user_deadline(), idle_deadline()}) {
    if (deadline && (!nearest || *deadline < *nearest)) nearest = deadline;
  }
  return nearest;
}

void TcpConnection::expire_timers(Duration now, std::vector<Packet>& segments) {
  if (has_passed(reset_at_, now)) return obey_reset();
  if (has_passed(user_deadline(), now)) return fail(ETIMEDOUT);
  if (has_passed(retry_at_, now)) {
    const int retries = state_ == State::kConnecting  ? options.syn_retries
                        : state_ == State::kAccepting ? kSynAckRetries
                        : is_orphan_                  ? kOrphanRetries
                                                      : kDataRetries;
    if (unanswered_++ >= retries) return fail(ETIMEDOUT);
    ++backoff_;
    retry_at_ = now + retry_interval();
    recovery_end_ = sent_;
    must_resend_ = true;
  }
  if (!has_passed(idle_deadline(), now)) return;
  if (is_orphan_ && has_sent_fin()) return fail(ETIMEDOUT);
  const bool gives_up =
      options.user_timeout_ms == 0
          ? keep_alives_ >= options.keep_probes
          : keep_alives_ > 0 && now - last_heard_ >= milliseconds(options.user_timeout_ms);
  if (gives_up) {
    owes_reset_ = true;
    return fail(ETIMEDOUT);
  }
  // The next probe is an interval from now, however late this one is.
  last_heard_ += now - *idle_deadline();
  ++keep_alives_;
  emit(header(Packet::Kind::kProbe), segments);
}

// --- Segments that leave ---

void TcpConnection::poll(Duration now, std::vector<Packet>& segments) {
  if (state_ != State::kClosed) expire_timers(now, segments);
  for (Packet& segment : std::exchange(before_reset_, {})) segments.push_back(std::move(segment));
  if (owes_reset_ && acknowledged_ < sent_) remembered_until_ = now + kMinRetransmissionTimeout;
  if (std::exchange(owes_reset_, false)) emit(header(Packet::Kind::kReset), segments);
  if (state_ == State::kClosed) return;
  if (state_ == State::kOpen) {
    const uint64_t sent_before = sent_;
    send_data(segments);
    // A small buffer is full before the peer has enough bytes to acknowledge them at once.
    if (sent_ > sent_before && !is_writable() && !identity_.is_loopback &&
        static_cast<size_t>(options.send_buffer) <= 3 * kMaxSegmentBytes)
      emit(header(Packet::Kind::kProbe), segments);
    if (has_passed(acknowledge_at_, now)) emit(header(Packet::Kind::kData), segments);
  } else if (std::exchange(must_resend_, false)) {
    emit(header(is_opener_ ? Packet::Kind::kSyn : Packet::Kind::kSynAck), segments);
  }
  if (has_received_fin() && acknowledged_ > outbox_.bytes_written()) {
    if (acknowledge_at_) emit(header(Packet::Kind::kData), segments);
    state_ = State::kClosed;
  } else if (!retry_at_ &&
             (state_ != State::kOpen || acknowledged_ < sent_ || has_unsent_bytes())) {
    waiting_since_ = now;
    retry_at_ = now + retry_interval();
  }
  check_invariants();
}

void TcpConnection::send_data(std::vector<Packet>& segments) {
  if (std::exchange(must_resend_, false)) {
    emit(acknowledged_ < sent_ ? data_segment(acknowledged_, sent_) : header(Packet::Kind::kProbe),
         segments);
  }
  if (acknowledged_ < recovery_end_) return;
  while (has_unsent_bytes() ? sent_ < peer_window_end_ : writing_ended_ && !has_sent_fin()) {
    // A FIN needs no room in the window.
    const bool fits = outbox_.bytes_written() <= peer_window_end_;
    Packet segment = data_segment(sent_, fits ? ~uint64_t{0} : peer_window_end_);
    sent_ += segment.bytes.size() + (segment.fin ? 1 : 0);
    emit(std::move(segment), segments);
  }
}

uint64_t TcpConnection::window_end() const {
  return std::max(announced_window_end_, consumed() + options.receive_buffer);
}

Packet TcpConnection::header(Packet::Kind kind) const {
  return {.kind = kind,
          .from = identity_.local,
          .to = identity_.peer,
          .connection = identity_.number,
          .from_opener = is_opener_,
          .acceptance = identity_.acceptance,
          .sequence = sent_,
          .acknowledged = received_,
          .window_end = window_end(),
          .urgent_end = acknowledged_ < urgent_end_ ? urgent_end_ : 0};
}

Packet TcpConnection::data_segment(uint64_t offset, uint64_t limit) const {
  Packet segment = header(Packet::Kind::kData);
  segment.sequence = offset;
  segment.bytes = outbox_.unread().substr(offset - acknowledged_,
                                          std::min<uint64_t>(limit - offset, kMaxSegmentBytes));
  const uint64_t end = offset + segment.bytes.size();
  segment.fin = writing_ended_ && end == outbox_.bytes_written() && end < limit;
  return segment;
}

void TcpConnection::emit(Packet segment, std::vector<Packet>& segments) {
  announced_received_ = segment.acknowledged;
  announced_window_end_ = segment.window_end;
  acknowledge_at_.reset();
  segments.push_back(std::move(segment));
}

Packet TcpConnection::refusal(const Packet& segment) const {
  Packet reset = refusal_of(segment);
  if (acknowledged_ < sent_) reset.sequence = sent_;
  return reset;
}

std::optional<Packet> TcpConnection::farewell() const {
  if (state_ != State::kOpen || has_sent_fin()) return std::nullopt;
  if (unread_bytes() > 0 || has_unsent_bytes() || sent_ - acknowledged_ > kMaxSegmentBytes)
    return header(Packet::Kind::kReset);
  Packet segment = data_segment(acknowledged_, sent_);
  segment.fin = true;
  return segment;
}

}  // namespace seedbed::guest::net
