#include "sim/driver/examples/search_worker.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>
#include <tuple>
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/campaign/worker.h"
#include "sim/explore/worker_process.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/process/usage_clock.h"
#include "sim/programs/requests/example_scenario.h"
#include "sim/report/sections.h"

namespace seedbed {
namespace {

// The first byte of a worker's message.
enum class SearchMessage : char {
  kLeftOut,
  kSummary,
  kWork,          // "NANOSECONDS WORDS"; the answer is kSearchGoesOn, or empty
  kFoundData,     // Scenario::data of the finding that follows
  kFoundOptions,  // its options
  kRecording,
  kEnd,  // with the processor time that the worker has used, in nanoseconds
  kBadInput,
  kError,
};

constexpr std::string_view kSearchGoesOn = "go on";

void send_to_watcher(const MessageSocket& parent, SearchMessage kind, const std::string& body) {
  parent.send(static_cast<char>(kind) + body);
}

// Gets each message but the last. It may block, which does not count against the worker's limit.
using SearchListener =
    std::function<void(SearchMessage kind, const std::string& body, const MessageSocket& worker)>;

// What a worker prints to stderr, which is of interest only if it dies.
class WorkerErrors {
 public:
  WorkerErrors() : file_(memfd_create("seedbed-search", MFD_CLOEXEC)) {
    fcntl(file_, F_SETFL, O_APPEND);
  }
  ~WorkerErrors() { close(file_); }
  WorkerErrors(const WorkerErrors&) = delete;
  WorkerErrors& operator=(const WorkerErrors&) = delete;

  // In the worker.
  void capture() const { dup2(file_, STDERR_FILENO); }
  void forget() const { std::ignore = ftruncate(file_, 0); }

  std::string last_line() const {
    constexpr off_t kMaxBytes = 500;
    std::string text(kMaxBytes, '\0');
    const off_t begin = std::max(lseek(file_, 0, SEEK_END), kMaxBytes) - kMaxBytes;
    const ssize_t length = pread(file_, text.data(), text.size(), begin);
    text.resize(static_cast<size_t>(std::max<ssize_t>(length, 0)));
    text.erase(text.find_last_not_of('\n') + 1);
    return text.substr(text.rfind('\n') + 1);
  }

 private:
  int file_;
};

// A worker, and the limit on the time between two of its messages.
class WatchedWorker {
 public:
  WatchedWorker(const SearchJob& job, const DriverContext& context, WatchedSearch& state)
      : job_(job), context_(context), state_(state) {}

  // Blocks. Sets `failure` and `used` of the state.
  void run(const WorkerProcess::Work& work, const SearchListener& listen) {
    std::optional<WorkerProcess> worker;
    try {
      worker.emplace([&](const MessageSocket& parent) { work_and_report(work, parent); });
    } catch (const std::system_error& error) {
      state_.failure = error.what();
      return;
    }
    while (const std::optional<std::string> message = next_message(*worker)) {
      const auto kind = static_cast<SearchMessage>(message->front());
      const std::string body = message->substr(1);
      if (kind == SearchMessage::kBadInput) throw ConfigError(body);
      if (kind == SearchMessage::kError) state_.failure = body;
      if (kind == SearchMessage::kEnd) state_.used = std::chrono::nanoseconds(std::stoll(body));
      if (kind == SearchMessage::kError || kind == SearchMessage::kEnd) return worker->finish();
      if (kind == SearchMessage::kWork) errors_.forget();  // the worker waits for the answer
      listen(kind, body, worker->socket());
    }
  }

 private:
  void work_and_report(const WorkerProcess::Work& work, const MessageSocket& parent) const {
    discard_output();
    errors_.capture();
    try {
      work(parent);
      reap_orphans();
      send_to_watcher(parent, SearchMessage::kEnd,
                      std::to_string(own_tree_processor_time().count()));
    } catch (const ConfigError& error) {
      send_to_watcher(parent, SearchMessage::kBadInput, error.what());
    } catch (const std::exception& error) {
      send_to_watcher(parent, SearchMessage::kError, error.what());
    }
  }

  // Nothing at an interrupt, or if the worker is lost.
  std::optional<std::string> next_message(const WorkerProcess& worker) {
    constexpr auto kSamplePeriod = std::chrono::milliseconds(200);
    UsageClock clock(kSamplePeriod);
    const auto must_stop = [&] {
      job_.show(state_);
      if (clock.is_due()) clock.add(usage_of_trees({worker.pid()}));
      // A worker that is stopped, or gets no processor, uses no time.
      return context_.interrupted() ||
             std::max(clock.used(), clock.real() / kRealTimeFactor) >= job_.run_timeout;
    };
    const bool has_news = wait_for_any({&worker}, must_stop).has_value();
    std::optional<std::string> message = has_news ? worker.socket().receive() : std::nullopt;
    if (context_.interrupted()) return std::nullopt;  // Ctrl-C may have struck the programs too
    if (message && !message->empty()) return message;
    state_.failure =
        has_news ? "its worker died" : "a trial was still going at the limit of --run-timeout";
    if (const std::string said = errors_.last_line(); has_news && !said.empty())
      state_.failure += "; its last line was: " + said;
    return std::nullopt;
  }

  const SearchJob& job_;
  const DriverContext& context_;
  WatchedSearch& state_;
  WorkerErrors errors_;
};

// The worker's side of watch_search().
void serve_search(const SearchJob& job, const MessageSocket& parent) {
  const Scenario scenario = job.prepare(job.scenario);
  for (const std::string& sentence : examples::examples_of(scenario)->left_out())
    send_to_watcher(parent, SearchMessage::kLeftOut, sentence);
  const auto goes_on = [&](const examples::Summary& so_far, const std::string& work) {
    send_to_watcher(parent, SearchMessage::kSummary, so_far.SerializeAsString());
    send_to_watcher(parent, SearchMessage::kWork,
                    fmt::format("{} {}", own_tree_processor_time().count(), work));
    return parent.receive() == kSearchGoesOn;
  };
  const auto on_finding = [&](const Scenario& found) {
    send_to_watcher(parent, SearchMessage::kFoundData, found.data.SerializeAsString());
    send_to_watcher(parent, SearchMessage::kFoundOptions, found.options->SerializeAsString());
  };
  const auto describe_probes = [&](const Tally& probes) {
    return qualifying_sentences(*scenario.protocol, probes);
  };
  const examples::Summary summary =
      job.search(scenario, {job.seed, goes_on, on_finding, describe_probes});
  send_to_watcher(parent, SearchMessage::kSummary, summary.SerializeAsString());
}

}  // namespace

WatchedSearch watch_search(const SearchJob& job, const DriverContext& context) {
  WatchedSearch state;
  Scenario found = job.scenario;
  const auto listen = [&](SearchMessage kind, const std::string& body,
                          const MessageSocket& worker) {
    if (kind == SearchMessage::kLeftOut) {
      state.left_out.push_back(body);
    } else if (kind == SearchMessage::kSummary) {
      CHECK(state.summary.ParseFromString(body));
    } else if (kind == SearchMessage::kWork) {
      state.used = std::chrono::nanoseconds(std::stoll(body));
      const bool goes_on = job.goes_on(state);
      // A search that has been refused a trial may ask for others as it unwinds.
      if (!state.was_stopped) state.work = body.substr(body.find(' ') + 1);
      state.was_stopped |= !goes_on;
      worker.send(state.was_stopped ? "" : kSearchGoesOn);
    } else if (kind == SearchMessage::kFoundData) {
      CHECK(found.data.ParseFromString(body));
    } else {
      CHECK(kind == SearchMessage::kFoundOptions);
      found.options.reset(job.scenario.options->New());
      CHECK(found.options->ParseFromString(body));
      job.on_finding(found, state);
    }
  };
  WatchedWorker(job, context, state)
      .run([&](const MessageSocket& parent) { serve_search(job, parent); }, listen);
  return state;
}

RecordedTrial record_from_start(const Scenario& found, const SearchJob& job,
                                const DriverContext& context) {
  const auto work = [&](const MessageSocket& parent) {
    Runner runner;
    send_to_watcher(parent, SearchMessage::kRecording,
                    to_text(record(runner, found, job.seed, context.revision)));
  };
  RecordedTrial recorded;
  const auto listen = [&](SearchMessage, const std::string& text, const MessageSocket&) {
    recorded.reproducer = parse_reproducer(text, "a finding", context.protocols);
    recorded.reproducer->scenario.inputs = found.inputs;
  };
  WatchedSearch state{.work = "running a failed trial from the start"};
  WatchedWorker(job, context, state).run(work, listen);
  if (!recorded.reproducer)
    recorded.failure = state.failure.empty() ? "it was interrupted" : state.failure;
  return recorded;
}

}  // namespace seedbed
