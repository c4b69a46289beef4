// epoll(7).
#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/net/socket.h"

namespace seedbed::guest {
namespace {

class Epoll final : public Description {
 public:
  Epoll() { flags = O_RDWR; }

  int64_t control(int operation, int descriptor, const std::shared_ptr<Description>& target,
                  const epoll_event& event) {
    const auto found = find(descriptor, target);
    if (operation == EPOLL_CTL_ADD)
      return found == watches_.end() ? add(descriptor, target, event) : -EEXIST;
    if (operation != EPOLL_CTL_MOD && operation != EPOLL_CTL_DEL) return -EINVAL;
    if (found == watches_.end()) return -ENOENT;
    if (operation == EPOLL_CTL_DEL) {
      erase(found);
      return 0;
    }
    // Otherwise the flag changes nothing, because it permits waking all waiters.
    if (((event.events | found->second->events) & EPOLLEXCLUSIVE) != 0) return -EINVAL;
    found->second->arm(event);
    return 0;
  }

  // Takes at most `max_events`. Their watches move to the end, so that none starves the others.
  std::vector<epoll_event> collect(const Thread& poller, size_t max_events) {
    const std::vector<std::pair<Watch*, uint32_t>> due = find_due(poller, max_events);
    std::vector<epoll_event> events;
    events.reserve(due.size());
    for (const auto& [watch, due_events] : due) {
      events.push_back({due_events, {.u64 = watch->data}});
      if ((watch->events & EPOLLET) != 0) watch->reported_at = watch->target.lock()->wakeups();
      if ((watch->events & EPOLLONESHOT) != 0) watch->events = 0;
      active_.erase(watch->position);
      watch->position = ++last_position_;
      watch->activate();
    }
    return events;
  }

  uint32_t events(const Thread& poller) const override {
    return find_due(poller, 1).empty() ? 0 : POLLIN;
  }

  uint64_t wakeups() const override {
    uint64_t sum = 0;
    for (const auto& [descriptor, watch] : watches_) {
      if (const auto target = watch->target.lock()) sum += 1 + target->wakeups();
    }
    return sum;
  }

 private:
  // As in Linux, a watch lasts until the last descriptor of its target is closed.
  struct Watch final : net::SocketWatcher {
    void on_socket_change() override { activate(); }
    void activate() { epoll->active_.try_emplace(position, this); }

    void arm(const epoll_event& event) {
      events = event.events | EPOLLERR | EPOLLHUP;
      data = event.data.u64;
      reported_at.reset();
      activate();
    }

    uint32_t due(const Thread& poller) const {
      const std::shared_ptr<Description> open = target.lock();
      if (open == nullptr || (reported_at && *reported_at == open->wakeups())) return 0;
      return open->events(poller) & events;
    }

    bool can_become_due_silently() const {
      return !target.expired() && (socket == nullptr || !socket->notifies_watchers());
    }

    Epoll* epoll = nullptr;
    std::weak_ptr<Description> target;
    net::Socket* socket = nullptr;  // the target, if it is a socket
    uint64_t position = 0;          // in the order in which events are reported
    uint32_t events = 0;
    uint64_t data = 0;
    std::optional<uint64_t> reported_at;  // the target's wakeups(), for EPOLLET
  };

  using Watches = std::multimap<int, std::shared_ptr<Watch>>;  // by descriptor

  int64_t add(int descriptor, const std::shared_ptr<Description>& target,
              const epoll_event& event) {
    const auto* nested = dynamic_cast<const Epoll*>(target.get());
    if (nested != nullptr && nested->reaches(*this)) return nested == this ? -EINVAL : -ELOOP;
    const auto watch = std::make_shared<Watch>();
    watch->epoll = this;
    watch->target = target;
    watch->socket = dynamic_cast<net::Socket*>(target.get());
    watch->position = ++last_position_;
    watch->arm(event);
    if (watch->socket != nullptr) watch->socket->add_watcher(watch);
    watches_.emplace(descriptor, watch);
    return 0;
  }

  // The first `max_count` watches that are due, with their events. Deactivates the idle ones.
  std::vector<std::pair<Watch*, uint32_t>> find_due(const Thread& poller, size_t max_count) const {
    std::vector<std::pair<Watch*, uint32_t>> due;
    for (auto next = active_.begin(); next != active_.end() && due.size() < max_count;) {
      const auto entry = next++;
      if (const uint32_t due_events = entry->second->due(poller)) {
        due.emplace_back(entry->second, due_events);
      } else if (!entry->second->can_become_due_silently()) {
        active_.erase(entry);
      }
    }
    return due;
  }

  Watches::iterator erase(Watches::iterator entry) {
    active_.erase(entry->second->position);
    return watches_.erase(entry);
  }

  // Also removes the watches of closed files that had this number.
  Watches::iterator find(int descriptor, const std::shared_ptr<Description>& target) {
    for (auto [entry, end] = watches_.equal_range(descriptor); entry != end;) {
      if (entry->second->target.lock() == target) return entry;
      entry = entry->second->target.expired() ? erase(entry) : std::next(entry);
    }
    return watches_.end();
  }

  bool reaches(const Epoll& other) const {
    return this == &other || std::any_of(watches_.begin(), watches_.end(), [&](const auto& entry) {
             const auto nested = std::dynamic_pointer_cast<Epoll>(entry.second->target.lock());
             return nested != nullptr && nested->reaches(other);
           });
  }

  Watches watches_;
  // By position. It has every watch that is due, so a wait never visits idle connections.
  mutable std::map<uint64_t, Watch*> active_;
  uint64_t last_position_ = 0;
};

std::shared_ptr<Epoll> epoll_of(const Call& call) {
  auto epoll = std::dynamic_pointer_cast<Epoll>(call.description(call.integer(0)));
  if (epoll == nullptr) throw CallError{EINVAL};
  return epoll;
}

Outcome sys_epoll_create1(const Call& call) {
  return call.install(std::make_shared<Epoll>(), call.flags(0, EPOLL_CLOEXEC));
}

Outcome sys_epoll_create(const Call& call) {
  return call.integer(0) <= 0 ? -EINVAL : sys_epoll_create1(call.with(0));
}

Outcome sys_epoll_ctl(const Call& call) {
  const std::shared_ptr<Epoll> epoll = epoll_of(call);
  const std::shared_ptr<Description>& target = call.description(call.integer(2));
  // Files are always ready.
  if (target->location() != nullptr && target->as_pipe() == nullptr) return -EPERM;
  const int operation = call.integer(1);
  return epoll->control(
      operation, call.integer(2), target,
      operation == EPOLL_CTL_DEL ? epoll_event{} : call.read<epoll_event>(call[3]));
}

Outcome wait_for_events(const Call& call, const std::optional<Deadline>& deadline, Address mask) {
  if (call.integer(2) <= 0) return -EINVAL;
  return call.wait({.attempt = [call, epoll = epoll_of(call)]() -> Outcome {
                      const auto events = epoll->collect(call.thread, call.integer(2));
                      if (events.empty()) return std::nullopt;
                      call.write_array(call[1], events);
                      return std::ssize(events);
                    },
                    .deadline = deadline,
                    .mask = mask});
}

Outcome sys_epoll_wait(const Call& call) { return wait_for_events(call, call.timeout_in_ms(3), 0); }

Outcome sys_epoll_pwait(const Call& call) {
  return wait_for_events(call, call.timeout_in_ms(3), call[4]);
}

Outcome sys_epoll_pwait2(const Call& call) {
  return wait_for_events(call, call.read_timeout(call[3]), call[4]);
}

}  // namespace

Family epoll_calls() {
  return {{"epoll_create", sys_epoll_create}, {"epoll_create1", sys_epoll_create1},
          {"epoll_ctl", sys_epoll_ctl},       {"epoll_wait", sys_epoll_wait},
          {"epoll_pwait", sys_epoll_pwait},   {"epoll_pwait2", sys_epoll_pwait2}};
}

}  // namespace seedbed::guest
