// StoreChecker: the base class of checks that examine the services' transactions.
//
//   class Thrifty final : public StoreChecker {
//     using StoreChecker::StoreChecker;
//     void look(const TraceEvent& event, const Committed& committed) override { ... }
//   };
#pragma once

#include <string>
#include <utility>

#include "protocols/saga/checks/course.h"
#include "protocols/saga/checks/disks.h"
#include "sim/check/checker.h"

namespace seedbed::saga {

// Calls look() once for each transaction, after the log records that were durable by then.
class StoreChecker : public Checker {
 public:
  StoreChecker(std::string name, DisksPtr disks)
      : Checker(std::move(name)), disks_(std::move(disks)) {}
  EventKinds interests() const final { return Disks::interests(); }
  void on_event(const TraceEvent& event) final {
    disks_->follow(event);
    for (; next_record_ < disks_->log().size(); ++next_record_) {
      look(event, disks_->log()[next_record_]);
    }
    for (const Committed& committed : disks_->commits().since(next_)) {
      evaluated();
      look(event, committed);
    }
  }

 protected:
  virtual void look(const TraceEvent& /*event*/, const Logged& /*logged*/) {}
  virtual void look(const TraceEvent& event, const Committed& committed) = 0;

  const Disks& disks() const { return *disks_; }
  const Courses& courses() const { return disks_->courses(); }

 private:
  DisksPtr disks_;
  size_t next_record_ = 0;
  size_t next_ = 0;
};

}  // namespace seedbed::saga
