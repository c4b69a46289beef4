#include "sim/os/process/child.h"

#include <dlfcn.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/core/guard.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/memory_limit.h"
#include "sim/os/process/native/write_guard.h"
#include "sim/os/process/node_programs.h"
#include "sim/os/process/pending_timers.h"
#include "sim/os/process/record_file.h"
#include "sim/os/process/spawned.h"
#include "sim/os/process/usage_clock.h"

namespace seedbed {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::nanoseconds kWeighEvery = 20ms;
// A timed sleep this early in a step may be the runtime's, before the program begins to spin.
constexpr std::chrono::milliseconds kEarlyInStep = 100ms;
// How long a program may take to exit after it has closed its stdout.
constexpr std::chrono::milliseconds kTimeToExit = 1s;
// Half of a pipe. A program that moves as much between two samples may be waiting for Seedbed.
constexpr size_t kStreamingBytes = 32 << 10;
constexpr size_t kErrorsKept = 16 << 10;
constexpr size_t kMostKept = 32;

// Those that were started with other files or variables are ended.
std::vector<std::unique_ptr<Child>>& kept_children() {
  static std::vector<std::unique_ptr<Child>> children;
  static uint64_t host_key = 0;
  const uint64_t present = ProgramScope::inputs().host_key;
  if (std::exchange(host_key, present) != present) children.clear();
  return children;
}

[[noreturn]] void fail_after_exit(const Spawned& process, const std::string& ending) {
  process.note_shortage_behind_end();
  require_no_shortage();
  throw ChildFailure(ending, Cause::kExit, "", process.process_end());
}

}  // namespace

Child::Child(ChildCommand command, const ChildLimits& limits)
    : command_(std::move(command)),
      limits_(limits),
      clock_(std::make_unique<UsageClock>()),
      memory_(std::make_unique<MemoryLimit>()) {
  const ChildDoor door;
  try {
    records_ = std::make_unique<RecordFile>();
    if (limits_.forbids_file_changes) guard_ = std::make_unique<WriteGuard>(records_->path());
    process_ = std::make_unique<Spawned>(
        command_, fmt::format("{}={}", kRecordFileVariable, records_->path()), guard_.get());
    threads_.emplace(process_->pid());
  } catch (const std::system_error& error) {
    note_host_error(error.code().value());
    require_no_shortage();
    const std::string complaint = complaint_about(command_);
    throw ChildFailure("could not be started: " + (complaint.empty() ? error.what() : complaint));
  }
}

Child::~Child() {
  const ChildDoor door;
  process_.reset();
  guard_.reset();
  threads_.reset();
  records_.reset();
}

void Child::tell(std::string_view line) {
  const ChildDoor door;
  restart_clock(limits_.step * (++steps_ == 1 ? ChildLimits::kStartFactor : 1));
  printed_ = 0;
  (unwritten_ += line) += '\n';
  write_input();
}

std::string Child::next_line() {
  const ChildDoor door;
  for (;;) {
    if (std::optional<std::string> line = take_line()) return *std::move(line);
    if (!output_open_) died();
    if (is_out_of_time()) hung();
    exchange(kWeighEvery);
  }
}

std::vector<std::string> Child::lines_until_idle() {
  const ChildDoor door;
  // A program that never sleeps after it has started is polling its input.
  bool restless = steps_ == 1;
  restart_clock(limits_.step);
  // Most programs print something soon. Inspecting their threads before that is wasted work.
  exchange(200us);
  for (std::chrono::nanoseconds pause = 20us; !is_out_of_time();) {
    if (!output_open_) died();
    if (exchange(pause)) continue;
    pause = std::min(pause * 5 / 4, kWeighEvery);
    if (!unwritten_.empty() || process_->has_unread_input()) continue;
    const Threads::State state = threads_->look();
    if (state == Threads::State::kAsleep && !exchange(0ns)) return take_lines();
    restless |= state == Threads::State::kNapping && clock_->used() >= kEarlyInStep;
  }
  if (restless) throw ChildNeverIdle("never comes to rest");
  hung();
}

std::vector<std::string> Child::lines_within(std::chrono::nanoseconds passed) {
  const ChildDoor door;
  // After a delay, such as the start of another child, the pace catches up by at most 50 ms.
  paced_until_ = std::max(paced_until_, RealClock::now() - 50ms) + passed;
  printed_ = output_.size() - taken_;
  do {
    exchange(std::max(paced_until_ - RealClock::now(), 0ns));
    if (!output_open_) died();
  } while (RealClock::now() < paced_until_);
  return take_lines();
}

std::string Child::run_to_end(std::string_view line) {
  const ChildDoor door;
  tell(line);
  std::optional<std::string> ending;
  while (!(ending = process_->how_it_ended())) {
    if (unwritten_.empty() && process_->input() >= 0) process_->close_input();
    if (is_out_of_time()) hung();
    exchange(output_open_ ? kWeighEvery : 200us);
  }
  while (exchange(0ns)) {
  }
  if (!process_->has_succeeded()) fail_after_exit(*process_, *ending);
  return std::exchange(output_, "");
}

std::string Child::take_records() {
  const ChildDoor door;
  std::string records = records_->take(limits_.output_bytes + 1);
  if (records.size() > limits_.output_bytes)
    throw ChildFailure(fmt::format("recorded more than {} MiB at once", limits_.output_bytes >> 20),
                       Cause::kFlood);
  return records;
}

std::string Child::take_errors() {
  const ChildDoor door;
  if (errors_open_) errors_open_ = read_into(process_->errors(), &errors_);
  errors_.erase(0, errors_.size() - std::min(errors_.size(), kErrorsKept));
  return std::exchange(errors_, "");
}

bool Child::may_have_timer() const {
  const ChildDoor door;
  return has_pending_timer(threads_->processes());
}

// The newest process comes first: its ancestors are usually wrappers or fork servers.
std::vector<pid_t> Child::freeze() {
  const ChildDoor door;
  std::vector<pid_t> frozen;
  if (!process_->how_it_ended()) freeze_process_tree(process_->pid(), &frozen);
  std::reverse(frozen.begin(), frozen.end());
  return frozen;
}

bool Child::exchange(std::chrono::nanoseconds most) {
  std::array<pollfd, 4> ends{{{unwritten_.empty() ? -1 : process_->input(), POLLOUT, 0},
                              {output_open_ ? process_->output() : -1, POLLIN, 0},
                              {errors_open_ ? process_->errors() : -1, POLLIN, 0},
                              {guard_ ? guard_->descriptor() : -1, POLLIN, 0}}};
  const timespec timeout{.tv_sec = most / 1s, .tv_nsec = (most % 1s).count()};
  const bool moved = ppoll(ends.data(), ends.size(), &timeout, nullptr) != 0;
  if (ends[0].revents != 0) write_input();
  if (ends[1].revents != 0) output_open_ = read_into(process_->output(), &output_);
  if (ends[2].revents != 0) errors_open_ = read_into(process_->errors(), &errors_);
  if ((ends[3].revents & POLLIN) != 0 && guard_->holds_change()) throw ChildChangesFile();
  if ((ends[3].revents & POLLHUP) != 0) guard_.reset();  // no process is left
  enforce_limits();
  return moved;
}

void Child::write_input() {
  const ssize_t written = write(process_->input(), unwritten_.data(), unwritten_.size());
  if (written <= 0) return;
  unwritten_.erase(0, static_cast<size_t>(written));
  moved_ += static_cast<size_t>(written);
}

// Returns false at the end of the file.
bool Child::read_into(int descriptor, std::string* text) {
  std::array<char, 4096> buffer;
  while (printed_ <= limits_.output_bytes) {
    const ssize_t size = read(descriptor, buffer.data(), buffer.size());
    if (size <= 0) return size != 0;
    text->append(buffer.data(), static_cast<size_t>(size));
    printed_ += static_cast<size_t>(size);
    moved_ += static_cast<size_t>(size);
    if (size < std::ssize(buffer)) break;
  }
  return true;
}

void Child::enforce_limits() {
  require_no_shortage();
  if (std::max(printed_, output_.size() - taken_) > limits_.output_bytes) {
    throw ChildFailure(fmt::format("printed more than {} MiB at once", limits_.output_bytes >> 20),
                       Cause::kFlood);
  }
  if (!memory_->is_due()) return;
  threads_->refresh();
  memory_->check(threads_->processes(), limits_.memory_bytes);
}

void Child::restart_clock(std::chrono::milliseconds allowance) {
  *clock_ = UsageClock();
  allowance_ = allowance;
}

bool Child::is_out_of_time() {
  if (!clock_->is_due()) return false;
  Usage usage = usage_of_trees(threads_->processes());
  if (std::exchange(moved_, 0) >= kStreamingBytes) usage.is_asleep = false;
  clock_->add(usage);
  if (clock_->used() > allowance_) return true;
  check_real_time(*clock_, limits_.real_step * (steps_ == 1 ? ChildLimits::kStartFactor : 1));
  return false;
}

void Child::died() {
  for (restart_clock(kTimeToExit); !is_out_of_time(); exchange(1ms)) {
    if (const std::optional<std::string> ending = process_->how_it_ended())
      fail_after_exit(*process_, *ending);
  }
  throw ChildFailure("closed its stdout");
}

void Child::hung() {
  if (clock_->slept() > clock_->computed()) {
    throw ChildFailure(
        fmt::format("hung for {} ms (it waits for something, or has not flushed its line)",
                    allowance_.count()),
        Cause::kHang);
  }
  throw ChildFailure(fmt::format("hung for {} ms of processor time (it is busy: an endless loop?)",
                                 allowance_.count()),
                     Cause::kHang);
}

std::optional<std::string> Child::take_line() {
  for (size_t end = 0; (end = output_.find('\n', taken_)) != std::string::npos;) {
    std::string line = output_.substr(taken_, end - taken_);
    taken_ = end + 1;
    if (!is_ignored_line(line)) return line;
  }
  output_.erase(0, std::exchange(taken_, 0));
  return std::nullopt;
}

std::vector<std::string> Child::take_lines() {
  std::vector<std::string> lines;
  while (std::optional<std::string> line = take_line()) lines.push_back(*std::move(line));
  return lines;
}

void Child::keep(std::unique_ptr<Child> child) {
  auto& children = kept_children();
  if (children.size() == kMostKept) children.erase(children.begin());
  children.push_back(std::move(child));
}

std::unique_ptr<Child> Child::kept(const ChildCommand& command, const ChildLimits& limits) {
  const ChildDoor door;
  auto& children = kept_children();
  std::erase_if(children, [](const auto& child) { return !child->process_->is_ours(); });
  const auto same = std::find_if(children.begin(), children.end(), [&](const auto& child) {
    return child->command_ == command && child->limits_ == limits;
  });
  if (same == children.end()) return nullptr;
  std::unique_ptr<Child> child = std::move(*same);
  children.erase(same);
  return child;
}

void* symbol_in(const ChildCommand& shared_object, const char* name) {
  const ChildDoor door;
  const auto path =
      std::filesystem::path(".") / shared_object.directory / words_of(shared_object).at(0);
  void* const library = dlopen(path.c_str(), RTLD_NOW);
  void* const symbol = library == nullptr ? nullptr : dlsym(library, name);
  if (symbol == nullptr) throw ChildFailure(fmt::format("could not be loaded: {}", dlerror()));
  return symbol;
}

}  // namespace seedbed
