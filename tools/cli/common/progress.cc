#include "tools/cli/common/progress.h"

#include <fmt/format.h>
#include <sys/fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <utility>

#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

using Seconds = std::chrono::duration<double>;

// Longer ranges are endless as far as a person is concerned.
constexpr uint64_t kEndless = 1'000'000'000;

}  // namespace

Progress::~Progress() {
  if (line_stands_) fmt::print(stderr, "\r\x1b[K");
}

void Progress::show(const CampaignResult& so_far,
                    std::optional<std::chrono::milliseconds> time_limit) {
  if (is_due()) print(progress_line(so_far, time_limit));
}

void Progress::show(std::string_view work) {
  if (is_due()) print(std::string(work));
}

void Progress::estimate(const CampaignResult& so_far, size_t workers) {
  if (so_far.runs == so_far.runs_before || std::exchange(has_estimated_, true)) return;
  // The first runs were made side by side.
  const std::string text =
      estimate_of_hunt(so_far.planned - so_far.runs_before, so_far.elapsed, workers);
  if (!text.empty()) fmt::print(stderr, "{}{}\n", line_stands_ ? "\r\x1b[K" : "", text);
}

bool Progress::is_due() {
  const auto now = std::chrono::steady_clock::now();
  const auto pause = terminal_.moving_progress ? std::chrono::milliseconds(200)
                                               : std::chrono::milliseconds(10'000);
  if (now - shown_ < pause) return false;
  shown_ = now;
  return true;
}

void Progress::print(const std::string& line) {
  if (!terminal_.moving_progress) {
    fmt::print(stderr, "{}\n", line);
    return;
  }
  // Plain characters and two-byte dots only: a cut by bytes can only make it shorter.
  const size_t room = static_cast<size_t>(std::max(20, terminal_.width - 1));
  fmt::print(stderr, "\r{}\x1b[K", line.size() <= room ? line : line.substr(0, line.find(" · ")));
  std::fflush(stderr);
  line_stands_ = true;
}

void MinimiserLine::show(const CounterexampleProgress& so_far) {
  const auto now = std::chrono::steady_clock::now();
  if (!terminal_.moving_progress || now - shown_ < std::chrono::milliseconds(200)) return;
  shown_ = now;
  fmt::print(stderr, "\r{}\x1b[K", minimiser_line(so_far));
  std::fflush(stderr);
  line_stands_ = true;
}

void MinimiserLine::clear() {
  if (line_stands_) fmt::print(stderr, "\r\x1b[K");
  line_stands_ = false;
}

StatusLine::StatusLine(const Terminal& terminal)
    : terminal_(terminal), descriptor_(fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)) {}

StatusLine::~StatusLine() {
  line_stands_ = terminal_.moving_progress;  // a forked process may have shown it
  clear();
  close(descriptor_);
}

void StatusLine::show(std::string_view line) {
  const auto now = std::chrono::steady_clock::now();
  if (now - shown_ < (terminal_.moving_progress ? 200ms : 10'000ms)) return;
  shown_ = now;
  line_stands_ = terminal_.moving_progress;
  const std::string text =
      terminal_.moving_progress
          ? fmt::format("\r{}\x1b[K",
                        cut(plain(line), static_cast<size_t>(std::max(20, terminal_.width - 1))))
          : plain(line) + '\n';
  [[maybe_unused]] const ssize_t written = write(descriptor_, text.data(), text.size());
}

void StatusLine::clear() {
  constexpr std::string_view kErase = "\r\x1b[K";
  if (!std::exchange(line_stands_, false)) return;
  [[maybe_unused]] const ssize_t written = write(descriptor_, kErase.data(), kErase.size());
}

RunProgress::RunProgress(const Terminal& terminal)
    : line_(terminal),
      status_([this](std::string_view text) { line_.show(fmt::format("{}: {}", name_, text)); }) {}

Scenario RunProgress::watching(Scenario scenario, std::string name) {
  name_ = std::move(name);
  if (subject_of(scenario).is_users_code) own_inputs(scenario).status = &status_;
  return scenario;
}

std::string minimiser_line(const CounterexampleProgress& now) {
  return fmt::format("making it small: {} of {} operations", now.kept, now.of);
}

std::string progress_line(const CampaignResult& so_far,
                          std::optional<std::chrono::milliseconds> time_limit) {
  const double elapsed = std::max(Seconds(so_far.elapsed).count(), 1e-3);
  const double rate = static_cast<double>(so_far.runs - so_far.runs_before) / elapsed;
  const bool endless = so_far.planned >= kEndless;
  std::string line = endless ? fmt::format("[{}]", so_far.runs)
                             : fmt::format("[{}/{}]", so_far.runs, so_far.planned);
  line += fmt::format(" {} failing · {:.{}f} runs/s", so_far.unexpected, rate, rate < 10 ? 1 : 0);
  std::optional<double> left;
  if (time_limit) left = std::max(0.0, Seconds(*time_limit).count() - elapsed);
  if (!endless && rate > 0) {
    const double to_the_last = static_cast<double>(so_far.planned - so_far.runs) / rate;
    left = left ? std::min(*left, to_the_last) : to_the_last;
  }
  if (left) {
    line += " · ETA " + duration_text(std::chrono::seconds(static_cast<int64_t>(*left)));
  }
  return line;
}

std::string estimate_of_hunt(uint64_t runs, Seconds each, size_t workers) {
  constexpr std::chrono::minutes kShortHunt{2};
  const Seconds whole = each * std::ceil(static_cast<double>(runs) / static_cast<double>(workers));
  if (runs >= kEndless || whole < kShortHunt) return "";
  return fmt::format(
      "going by the first run, these {} seeds will take about {}. To search for a fixed time "
      "instead, use --explorer auto --time 10m",
      runs, duration_text(std::chrono::duration_cast<std::chrono::seconds>(whole)));
}

}  // namespace seedbed
