// StoreChecker: the base class of checks that examine the services' transactions.
//
//   class Thrifty final : public StoreChecker {
//     using StoreChecker::StoreChecker;
//     void look(const TraceEvent& event, const Committed& committed) override { ... }
//   };
#pragma once

#include <span>
#include <string>
#include <utility>

#include "protocols/parts/shop/checks/course.h"
#include "protocols/parts/shop/checks/disks.h"
#include "sim/check/checker.h"

namespace seedbed::saga {

// Calls look() once for each transaction, after the log records that were durable by then.
class StoreChecker : public Checker {
 public:
  StoreChecker(std::string name, DisksPtr disks)
      : Checker(std::move(name)), disks_(std::move(disks)) {}
  EventKinds interests() const final { return ShopDisks::interests(); }
  void on_event(const TraceEvent& event) final {
    disks_->follow(event);
    if (next_record_ < disks_->log().size()) look_at_records(event);
    if (!disks_->commits().empty()) look_at_commits(event);
  }

 protected:
  virtual void look(const TraceEvent& /*event*/, const Logged& /*logged*/) {}
  virtual void look(const TraceEvent& event, const Committed& committed) = 0;

  const ShopDisks& disks() const { return *disks_; }
  const Courses& courses() const { return disks_->courses(); }

 private:
  // Not inlined, so that an event that brings nothing new costs little.
  [[gnu::noinline]] void look_at_records(const TraceEvent& event) {
    const std::span<const Logged> log = disks_->log();
    for (const Logged& logged : log.subspan(std::exchange(next_record_, log.size()))) {
      look(event, logged);
    }
  }
  [[gnu::noinline]] void look_at_commits(const TraceEvent& event) {
    for (const Committed& committed : disks_->commits().since(next_)) {
      evaluated();
      look(event, committed);
    }
  }

  DisksPtr disks_;
  size_t next_record_ = 0;
  size_t next_ = 0;
};

}  // namespace seedbed::saga
