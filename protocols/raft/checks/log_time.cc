// LogTime: checks the timestamps in the log (§6.3).
#include <fmt/format.h>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/kv/command.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"

namespace seedbed::raft {
namespace {

// The time that leaders write into the log advances no faster than their
// clocks; otherwise sessions would expire early. Log time stops while there is
// no leader, so it never exceeds the elapsed time.
class LogTimeChecker final : public Checker {
 public:
  explicit LogTimeChecker(int64_t drift_ppm) : Checker("LogTime"), drift_ppm_(drift_ppm) {}
  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  bool needs(Topic topic) const override { return is_about<wire::AppendEntries>(topic); }

  void on_event(const TraceEvent& event) override {
    const auto* append = payload_as<wire::AppendEntries>(event);
    if (append == nullptr) return;
    for (const wire::Entry& entry : append->entries()) {
      if (entry.index() <= seen_) continue;
      seen_ = entry.index();
      if (EntryKind(entry.kind()) == EntryKind::kCommand) judge(event, entry);
    }
  }

 private:
  void judge(const TraceEvent& event, const wire::Entry& entry) {
    evaluated();
    const auto stamped = decode_stamped(entry.data());
    if (!stamped || !stamped->time) return;
    constexpr int64_t kMillion = 1'000'000;
    const Duration passed = event.time - kStart;
    const Duration most = passed + passed / kMillion * drift_ppm_ + std::chrono::milliseconds(1);
    const Duration written = stamped->time->time_since_epoch();
    if (written <= most) return;
    const auto seconds = [](Duration time) { return std::chrono::duration<double>(time).count(); };
    violate(event,
            fmt::format("n{} wrote the time {:.3f} s into entry {}, although only {:.3f} s had "
                        "passed",
                        number(event.node), seconds(written), entry.index(), seconds(passed)),
            {fact(event, fmt::format("sends entry {}", entry.index()))},
            {.actual = fmt::format("{:.3f} s", seconds(written)),
             .expected = fmt::format("at most {:.3f} s", seconds(passed))});
  }

  int64_t drift_ppm_;
  LogIndex seen_ = 0;  // the highest index that any leader has sent
};

}  // namespace

std::unique_ptr<Checker> make_log_time(int64_t drift_ppm) {
  return std::make_unique<LogTimeChecker>(drift_ppm);
}

}  // namespace seedbed::raft
