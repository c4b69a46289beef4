// epoll(7).
#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>

#include <algorithm>
#include <list>
#include <map>

#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

class Epoll final : public Description {
 public:
  Epoll() { flags = O_RDWR; }

  int64_t control(int operation, int descriptor, const std::shared_ptr<Description>& target,
                  const epoll_event& event) {
    const auto found = find(descriptor, target);
    const Watch watch{descriptor, target, event.events | EPOLLERR | EPOLLHUP, event.data.u64};
    if (operation == EPOLL_CTL_ADD) {
      if (found != by_descriptor_.end()) return -EEXIST;
      const auto* nested = dynamic_cast<const Epoll*>(target.get());
      if (nested != nullptr && nested->reaches(*this)) return nested == this ? -EINVAL : -ELOOP;
      by_descriptor_.emplace(descriptor, watches_.insert(watches_.end(), watch));
      return 0;
    }
    if (operation != EPOLL_CTL_MOD && operation != EPOLL_CTL_DEL) return -EINVAL;
    if (found == by_descriptor_.end()) return -ENOENT;
    // Otherwise the flag changes nothing, because it permits waking all waiters.
    if (operation == EPOLL_CTL_MOD &&
        ((watch.events | found->second->events) & EPOLLEXCLUSIVE) != 0)
      return -EINVAL;
    *found->second = watch;
    if (operation == EPOLL_CTL_DEL) erase(found);
    return 0;
  }

  // Takes at most `max_events`. Their watches move to the end, so that none starves the others.
  std::vector<epoll_event> collect(const Thread& poller, size_t max_events) {
    std::vector<epoll_event> events;
    std::list<Watch> reported;
    for (auto next = watches_.begin(); next != watches_.end() && events.size() < max_events;) {
      const auto watch = next++;
      const uint32_t due = watch->due(poller);
      if (due == 0) continue;
      events.push_back({due, {.u64 = watch->data}});
      if ((watch->events & EPOLLET) != 0) watch->reported_at = watch->target.lock()->wakeups();
      if ((watch->events & EPOLLONESHOT) != 0) watch->events = 0;
      reported.splice(reported.end(), watches_, watch);
    }
    watches_.splice(watches_.end(), reported);
    return events;
  }

  uint32_t events(const Thread& poller) const override {
    const auto is_due = [&](const Watch& watch) { return watch.due(poller) != 0; };
    return std::any_of(watches_.begin(), watches_.end(), is_due) ? POLLIN : 0;
  }

  uint64_t wakeups() const override {
    uint64_t sum = 0;
    for (const Watch& watch : watches_) {
      if (const auto target = watch.target.lock()) sum += 1 + target->wakeups();
    }
    return sum;
  }

 private:
  // As in Linux, a watch lasts until the last descriptor of its target is closed.
  struct Watch {
    int descriptor;
    std::weak_ptr<Description> target;
    uint32_t events;
    uint64_t data;
    std::optional<uint64_t> reported_at = std::nullopt;  // the target's wakeups(), for EPOLLET

    uint32_t due(const Thread& poller) const {
      const std::shared_ptr<Description> open = target.lock();
      if (open == nullptr || (reported_at && *reported_at == open->wakeups())) return 0;
      return open->events(poller) & events;
    }
  };

  using Index = std::multimap<int, std::list<Watch>::iterator>;

  Index::iterator erase(Index::iterator entry) {
    watches_.erase(entry->second);
    return by_descriptor_.erase(entry);
  }

  // Also removes the watches of closed files that had this number.
  Index::iterator find(int descriptor, const std::shared_ptr<Description>& target) {
    for (auto [entry, end] = by_descriptor_.equal_range(descriptor); entry != end;) {
      if (entry->second->target.lock() == target) return entry;
      entry = entry->second->target.expired() ? erase(entry) : std::next(entry);
    }
    return by_descriptor_.end();
  }

  bool reaches(const Epoll& other) const {
    return this == &other || std::any_of(watches_.begin(), watches_.end(), [&](const Watch& watch) {
             const auto nested = std::dynamic_pointer_cast<Epoll>(watch.target.lock());
             return nested != nullptr && nested->reaches(other);
           });
  }

  std::list<Watch> watches_;
  Index by_descriptor_;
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
