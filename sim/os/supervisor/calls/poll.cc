// poll(2) and select(2).
#include <poll.h>
#include <sys/time.h>

#include <algorithm>
#include <array>

#include "sim/os/supervisor/calls/socket_alarm.h"
#include "sim/os/supervisor/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxPolled = 1 << 20;

// Sets `revents` of each entry, and returns how many have any.
int64_t scan_descriptors(const Call& call, std::vector<pollfd>& entries) {
  for (pollfd& entry : entries) {
    const Descriptor* const found = call.process.descriptors.find(entry.fd);
    if (found == nullptr) {
      entry.revents = entry.fd < 0 ? 0 : POLLNVAL;
    } else {
      const uint32_t events = found->description->events(call.thread);
      entry.revents = static_cast<int16_t>(events & (entry.events | POLLERR | POLLHUP | POLLNVAL));
    }
  }
  return std::count_if(entries.begin(), entries.end(),
                       [](const pollfd& entry) { return entry.revents != 0; });
}

// Null unless all `entries` are sockets.
std::shared_ptr<WaitAlarm> alarm_of(const Call& call, const std::vector<pollfd>& entries) {
  SocketAlarm::Sockets sockets;
  for (const pollfd& entry : entries) {
    const Descriptor* const found = call.process.descriptors.find(entry.fd);
    if (found == nullptr) continue;
    sockets.push_back(std::dynamic_pointer_cast<net::Socket>(found->description));
    if (sockets.back() == nullptr) return nullptr;
  }
  return SocketAlarm::make(call, sockets);
}

Outcome poll_descriptors(const Call& call, const std::optional<Deadline>& deadline, Address mask) {
  const auto count = static_cast<uint32_t>(call[1]);
  if (count > kMaxPolled) return -EINVAL;
  auto entries = call.read_array<pollfd>(call[0], count);
  const bool waits = scan_descriptors(call, entries) == 0;
  if (waits) call.write_array(call[0], entries);
  return call.wait({.attempt = [call, entries]() mutable -> Outcome {
                      const int64_t ready = scan_descriptors(call, entries);
                      if (ready == 0) return std::nullopt;
                      call.write_array(call[0], entries);
                      return ready;
                    },
                    .deadline = deadline,
                    .mask = mask,
                    .alarm = waits ? alarm_of(call, entries) : nullptr});
}

Outcome sys_poll(const Call& call) { return poll_descriptors(call, call.timeout_in_ms(2), 0); }

Outcome sys_ppoll(const Call& call) {
  return poll_descriptors(call, call.read_timeout(call[2]), call[3]);
}

// The three sets of select(2), which are its arguments 1 to 3.
class DescriptorSets {
 public:
  explicit DescriptorSets(const Call& call) : call_(call) {
    const int count = call.integer(0);
    if (count < 0) throw CallError{EINVAL};
    words_ = (std::min<size_t>(count, kMaxPolled) + 63) / 64;
    for (size_t set = 0; set < kEvents.size(); ++set) {
      if (call[1 + set] == 0) continue;
      const auto bits = call.read_array<uint64_t>(call[1 + set], words_);
      for (size_t descriptor = 0; descriptor < std::min<size_t>(count, kMaxPolled); ++descriptor) {
        if ((bits[descriptor / 64] >> descriptor % 64 & 1) == 0) continue;
        members_.push_back({set, descriptor, call.description(static_cast<int>(descriptor))});
      }
    }
  }

  int64_t count_ready() const {
    return std::count_if(members_.begin(), members_.end(),
                         [&](const Member& member) { return is_ready(member); });
  }

  // Leaves only the descriptors that are ready in the program's sets.
  void write_back() const {
    for (size_t set = 0; set < kEvents.size(); ++set) {
      std::vector<uint64_t> bits(words_);
      for (const Member& member : members_) {
        if (member.set == set && is_ready(member))
          bits[member.descriptor / 64] |= uint64_t{1} << member.descriptor % 64;
      }
      if (call_[1 + set] != 0) call_.write_array(call_[1 + set], bits);
    }
  }

 private:
  static constexpr std::array<uint32_t, 3> kEvents{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR,
                                                   POLLPRI};
  struct Member {
    size_t set;
    size_t descriptor;
    std::shared_ptr<Description> description;
  };

  bool is_ready(const Member& member) const {
    return (member.description->events(call_.thread) & kEvents[member.set]) != 0;
  }

  Call call_;
  size_t words_ = 0;
  std::vector<Member> members_;
};

// The timeout, argument 4, is updated to the time that is left. Its second field counts `unit`s.
Outcome select_descriptors(const Call& call, Duration unit, Address mask) {
  std::optional<Deadline> deadline;
  if (call[4] != 0) {
    const auto [seconds, units] = call.read<std::array<int64_t, 2>>(call[4]);
    if (units < 0 || units > INT32_MAX) return -EINVAL;
    deadline = call.kernel.after(duration_of(seconds, 0) + units * unit);
  }
  const auto write_time_left = [=]() -> Outcome {
    if (!deadline) return std::nullopt;
    const timespec left = to_timespec(call.kernel.time_until(*deadline));
    call.write(call[4], std::array<int64_t, 2>{left.tv_sec, left.tv_nsec / unit.count()});
    return std::nullopt;
  };
  const DescriptorSets sets(call);
  const auto attempt = [=]() -> Outcome {
    const int64_t ready = sets.count_ready();
    if (ready == 0 && (!deadline || call.kernel.time_until(*deadline) > Duration::zero()))
      return std::nullopt;
    sets.write_back();
    write_time_left();
    return ready == 0 ? std::nullopt : Outcome(ready);
  };
  return call.wait(
      {.attempt = attempt, .deadline = deadline, .interrupted = write_time_left, .mask = mask});
}

Outcome sys_select(const Call& call) {
  return select_descriptors(call, std::chrono::microseconds(1), 0);
}

// The last argument points to the address and the size of the mask.
Outcome sys_pselect6(const Call& call) {
  return select_descriptors(call, Duration(1), call[5] == 0 ? 0 : call.read<Address>(call[5]));
}

}  // namespace

Family poll_calls() {
  return {
      {"poll", sys_poll}, {"ppoll", sys_ppoll}, {"select", sys_select}, {"pselect6", sys_pselect6}};
}

}  // namespace seedbed::guest
