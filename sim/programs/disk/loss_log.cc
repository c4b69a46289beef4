#include "sim/programs/disk/loss_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/payload.h"
#include "sim/programs/records/values.h"
#include "sim/world/log_line.pb.h"

namespace seedbed::programs {
namespace {

constexpr size_t kMaxLossesOfKind = 3;
constexpr size_t kMaxLossBytes = 300;

bool is_lost_write(const LossLog::Content& lost) { return lost.bytes.begin < lost.bytes.end; }

std::string describe_loss(const LossLog::Name& lost) {
  if (lost.from.empty()) return "the new name " + lost.to;
  if (lost.to.empty()) return "the removal of " + lost.from;
  return fmt::format("the rename of {} to {}", lost.from, lost.to);
}

std::string describe_loss(const LossLog::Content& lost) {
  if (!is_lost_write(lost)) return fmt::format("the new size {} of {}", lost.size, lost.path);
  return fmt::format("data of {} write{} in bytes {} to {} of {}", lost.writes,
                     lost.writes == 1 ? "" : "s", lost.bytes.begin, lost.bytes.end - 1, lost.path);
}

std::string mention_of_answer(Time written, const std::optional<LossLog::Answer>& answer,
                              const char* unsynced) {
  if (!answer || answer->sent < written) return "";
  const auto seconds = [](Time time) {
    return std::chrono::duration<double>(time - kStart).count();
  };
  return fmt::format(
      ". It was written at {:.3f} s, and the node answered {} at {:.3f} s, before an fsync of the "
      "{} had saved it",
      seconds(written), answer->to, seconds(answer->sent), unsynced);
}

}  // namespace

void LossLog::add_content(const Content& content) {
  Content* const last = contents_.empty() ? nullptr : &contents_.back();
  if (last == nullptr || last->path != content.path || last->ext4_keeps != content.ext4_keeps ||
      !is_lost_write(*last) || !is_lost_write(content))
    return contents_.push_back(content);
  last->bytes = {std::min(last->bytes.begin, content.bytes.begin),
                 std::max(last->bytes.end, content.bytes.end)};
  ++last->writes;
}

void LossLog::emit(Scheduler& scheduler, NodeId node, const std::optional<Answer>& answer) const {
  const auto remark = [&](const std::string& what) {
    world::LogLine line;
    line.set_text(fmt::format("(the power cut lost {})", what));
    line.set_is_loss(true);
    scheduler.stream().emit({.kind = EventKind::kProbe,
                             .node = node,
                             .value = hash_of_type<world::LogLine>(),
                             .name = world::LogLine::descriptor()->full_name(),

                             .payload = &line});
  };
  size_t left_out = 0;
  const auto list = [&](const auto& losses, const char* unsynced) {
    const size_t shown = std::min(losses.size(), kMaxLossesOfKind);
    left_out += losses.size() - shown;
    for (size_t i = 0; i < shown; ++i) {
      remark(one_line(describe_loss(losses[i]), kMaxLossBytes) +
             (losses[i].ext4_keeps
                  ? "; ext4 would keep that: try --set options.data.file_system=ext4"
                  : "; ext4 could lose that too") +
             mention_of_answer(losses[i].made, answer, unsynced));
    }
  };
  list(names_, "folder");
  list(contents_, "file");
  if (left_out > 0) remark(fmt::format("{} more", left_out));
}

}  // namespace seedbed::programs
