// Invariants:
//   1. Every job is taken once; a job that was begun ends as exactly one of: finished, crash, hang,
//      or given up because the campaign ends early.
//   2. A worker's pipe is read to its end before its death is judged, so no report is lost. One
//      that cannot be read ends its worker.
//   3. A finding is on disk before anything else is read.
//   4. Whenever this process forks, the store is closed.
//   5. A campaign that came to its end knows of every seed how it ended, or says that it does not.
#include "sim/explore/campaign/campaign.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/fcntl.h>
#include <sys/mman.h>
#include <sys/poll.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <optional>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/crash/last_words.h"
#include "sim/core/host/out_of_memory.h"
#include "sim/explore/campaign/channel.h"
#include "sim/explore/campaign/fresh_process.h"
#include "sim/explore/campaign/ledger.h"
#include "sim/explore/campaign/reports.h"
#include "sim/explore/campaign/worker.h"
#include "sim/explore/stored_diagnosis.h"
#include "sim/os/process/forked.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/usage_clock.h"
#include "sim/run/branch/command_start.h"
#include "sim/run/gaps/gaps.h"

namespace seedbed {
namespace {

using RealClock = std::chrono::steady_clock;

// A hang takes many seconds. If nothing but hangs has been seen so often, nothing else will be.
constexpr uint64_t kHopeless = 10;

// A worker, as its parent sees it.
struct Worker {
  pid_t pid = 0;
  int pipe = -1;
  int output = -1;  // what it prints
  std::optional<Inbox> inbox;
  std::optional<uint64_t> job;
  explore::Report announcement;         // of `job`
  UsageClock clock;                     // of `job`
  std::chrono::nanoseconds reported{};  // processor time of its finished jobs
  std::chrono::nanoseconds sampled{};   // processor time of its life, at the last sample of `clock`
  std::optional<Ending> ended;  // hang, memory or inconclusive: the campaign has killed it for that
  uint64_t memory = 0;          // bytes it held then
  uint64_t kills_before = 0;    // out_of_memory_kills() at its start
  bool unreadable = false;      // it has sent what is no report, and was killed for that
};

class Campaign {
 public:
  explicit Campaign(const CampaignOptions& options)
      : options_(options), ledger_(options), result_(ledger_.result()) {
    void* memory = mmap(nullptr, sizeof(SharedState), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw std::bad_alloc();
    shared_ = new (memory) SharedState;
  }
  ~Campaign() { munmap(shared_, sizeof(SharedState)); }

  CampaignResult run() {
    const uint64_t left = result_.planned - result_.runs;
    const uint64_t count = std::min<uint64_t>(options_.workers, left);
    workers_.resize(count);
    for (Worker& worker : workers_) start(worker);
    while (std::any_of(workers_.begin(), workers_.end(), [](auto& w) { return w.pid != 0; })) {
      wait_for_reports();
      look_at_clocks();
      look_at_memory();
      look_at_the_user();
      keep_results();
      if (options_.progress) options_.progress(result_);
    }
    return conclude();
  }

 private:
  void start(Worker& worker);
  void do_without(Worker& worker, int error);
  [[noreturn]] void become_worker(const Worker& worker, int pipe);
  void wait_for_reports();
  void take_reports(Worker& worker);
  void record(const explore::Report& report, bool is_withdrawn);
  void record(RunRecord run, bool is_hosts_trouble);
  void spend(std::chrono::nanoseconds core_time);
  void keep_results();
  void bury(Worker& worker);
  void record_death(const Worker& worker, int status, const rusage& usage, bool met_time_limit);
  void look_at_clocks();
  void look_at_memory();
  void look_at_the_user();
  void end(Worker& worker, Ending why);
  void give_up();
  std::vector<LostSeeds> lost() const;
  CampaignResult conclude();

  const CampaignOptions& options_;
  SharedState* shared_;
  std::vector<Worker> workers_;
  CampaignLedger ledger_;
  CampaignResult& result_;  // the ledger's
  FreshProcess fresh_process_{options_};
  RealClock::time_point begin_ = RealClock::now();
  RealClock::time_point kept_ = begin_;
  RealClock::time_point memory_seen_ = begin_;
  bool giving_up_ = false;  // workers are being ended; what they still say counts,
  bool hopeless_ = false;   // every run hangs
  bool enough_ = false;     // unless the first finding was all that was wanted
  bool spent_ = false;      // the processor time of the options is used up
};

// Bytes of memory that the process holds, as pages of RAM; 0 if it is gone.
uint64_t resident_memory(pid_t pid) {
  const int file = open(fmt::format("/proc/{}/statm", pid).c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  char text[128] = {};
  const ssize_t count = read(file, text, sizeof text - 1);
  close(file);
  unsigned long long size = 0, resident = 0;
  if (count <= 0 || sscanf(text, "%llu %llu", &size, &resident) != 2) return 0;
  return resident * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
}

// The last line of what a worker has printed.
std::string last_line(int output) {
  constexpr off_t kEnough = 1000;
  const off_t size = lseek(output, 0, SEEK_END);
  const off_t begin = std::max<off_t>(0, size - kEnough);
  std::string text(static_cast<size_t>(size - begin), '\0');
  const ssize_t count = pread(output, text.data(), text.size(), begin);
  text.resize(count < 0 ? 0 : static_cast<size_t>(count));
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

// A sample reads several files for each thread of the worker's programs.
std::chrono::milliseconds sample_period(std::chrono::milliseconds run_timeout) {
  return std::clamp(run_timeout / 50, UsageClock::kUsualPeriod, std::chrono::milliseconds(500));
}

// The processor time of the job that a worker died in. `usage` lacks the programs that were alive.
std::chrono::nanoseconds time_of_last_job(const Worker& worker, const rusage& usage) {
  const std::chrono::nanoseconds reaped =
      std::chrono::seconds(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
      std::chrono::microseconds(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
  return std::max({reaped, worker.sampled, worker.reported}) - worker.reported;
}

bool has_met_limit_of_memory(int status) {
  return WIFEXITED(status) && WEXITSTATUS(status) == kOutOfMemoryStatus && has_limit_of_memory();
}

void Campaign::start(Worker& worker) {
  if (options_.store != nullptr) options_.store->close();
  worker = {.kills_before = out_of_memory_kills()};
  int ends[2];
  if (pipe(ends) != 0) return do_without(worker, errno);
  worker.pipe = ends[0];
  worker.inbox.emplace(worker.pipe);
  worker.output = memfd_create("output", MFD_CLOEXEC);
  worker.pid = worker.output < 0 ? -1 : fork();
  const int error = errno;
  if (worker.pid == 0) become_worker(worker, ends[1]);
  close(ends[1]);
  if (worker.pid < 0) do_without(worker, error);
}

// The host has refused `worker` with that errno. Any other worker takes over its jobs.
void Campaign::do_without(Worker& worker, int error) {
  if (worker.pipe >= 0) close(worker.pipe);
  if (worker.output >= 0) close(worker.output);
  worker = {};
  if (std::ranges::any_of(workers_, [](const Worker& other) { return other.pid != 0; })) return;
  const Shortage shortage = shortage_behind(error);
  const bool is_short = shortage != Shortage::kNone;
  result_.failure = fmt::format("no worker could be started: {}",
                                is_short ? describe_shortage(shortage) : std::strerror(error));
  if (is_short && result_.runs == result_.runs_before)
    throw HostExhausted(result_.failure, shortage);
  give_up();
}

void Campaign::become_worker(const Worker& self, int pipe) {
  become_child();
  for (const Worker& other : workers_) {
    if (other.pipe >= 0) close(other.pipe);
  }
  dup2(self.output, STDOUT_FILENO);
  dup2(self.output, STDERR_FILENO);
  work(options_, *shared_, pipe);
}

void Campaign::wait_for_reports() {
  std::vector<pollfd> polled;
  std::vector<Worker*> owners;
  for (Worker& worker : workers_) {
    if (worker.pid == 0) continue;
    polled.push_back({.fd = worker.pipe, .events = POLLIN, .revents = 0});
    owners.push_back(&worker);
  }
  if (poll(polled.data(), polled.size(), 25) <= 0) return;
  for (size_t i = 0; i < polled.size(); ++i) {
    if (polled[i].revents != 0) take_reports(*owners[i]);
  }
}

void Campaign::take_reports(Worker& worker) {
  const bool open = worker.inbox->receive();
  explore::Report report;
  Arrival arrival = Arrival::kNothing;
  while (!worker.unreadable && (arrival = worker.inbox->next(&report)) != Arrival::kNothing) {
    if (arrival == Arrival::kUnreadable) {
      worker.unreadable = true;
      worker.job.reset();
      kill(worker.pid, SIGKILL);
      break;
    }
    if (!report.failure().empty()) {
      result_.failure = report.failure();
      give_up();
    } else if (report.finished()) {
      worker.job.reset();
      worker.reported += std::chrono::nanoseconds(report.core_ns());
      record(report, /*is_withdrawn=*/fresh_process_.withdraws(report));
    } else {
      worker.job = report.job();
      worker.announcement = std::move(report);
      worker.clock = UsageClock(sample_period(options_.run_timeout));
    }
  }
  if (!open) bury(worker);
}

void Campaign::record(const explore::Report& report, bool is_withdrawn) {
  const Job job = job_of(options_, report.job());
  if (options_.extremes) merge(result_.extremes[job.scenario], extremes_from(report.extreme()));
  LeastServed& least = result_.least_served[job.scenario];
  const bool is_least =
      least.ok == UINT64_MAX || report.ok() * least.planned < least.ok * report.planned();
  if (is_least && report.strategy() == static_cast<uint32_t>(Strategy::kUniform)) {
    least = {.ok = report.ok(), .seed = job.seed, .planned = report.planned()};
  }
  spend(std::chrono::nanoseconds(report.core_ns()));
  const bool broke = std::any_of(
      options_.until_broken.begin(), options_.until_broken.end(), [&](const std::string& check) {
        return std::count(report.broken().begin(), report.broken().end(), check) > 0;
      });
  if (broke && !spent_) {
    // Jobs are taken in order: whatever comes before this one is done, or is being done.
    result_.first_broken = std::min(result_.first_broken.value_or(UINT64_MAX), job.seed);
    shared_->stop.store(true);
  }
  record(record_of(options_, report),
         is_withdrawn || lies_with_host(from_wire(report.diagnosis()).cause));
}

void Campaign::spend(std::chrono::nanoseconds core_time) {
  if (result_.first_broken) return;
  result_.core_time_spent += core_time;
  if (!options_.core_time || result_.core_time_spent < *options_.core_time) return;
  spent_ = true;
  shared_->stop.store(true);
}

// The store does not keep a run that the host has spoilt, so the next hunt repeats it.
void Campaign::record(RunRecord run, bool is_hosts_trouble) {
  if (enough_) return;
  ledger_.add(run);
  if (result_.endings[Ending::kHang] == kHopeless && result_.runs == kHopeless) {
    hopeless_ = true;
    shared_->stop.store(true);
  }
  const bool found = !run.findings.empty();
  if (options_.until_bug && std::any_of(run.findings.begin(), run.findings.end(), tells_of_a_bug)) {
    shared_->stop.store(true);  // jobs are taken in order, as above
  }
  if (options_.store != nullptr && !is_hosts_trouble) options_.store->add(std::move(run));
  if (!found || !options_.fail_fast) return;
  enough_ = true;
  give_up();
}

// Findings at once, everything else several times a second.
void Campaign::keep_results() {
  constexpr auto kPause = std::chrono::milliseconds(250);
  if (options_.store == nullptr || !result_.store_failure.empty()) return;
  const auto now = RealClock::now();
  if (now - kept_ < kPause && !options_.store->has_findings_to_commit()) return;
  std::vector<Store::Announced> running;
  for (const Worker& worker : workers_) {
    if (!worker.job) continue;
    const Job job = job_of(options_, *worker.job);
    running.push_back({.scenario = job.scenario, .seed = job.seed});
  }
  try {
    options_.store->commit(running);
  } catch (const StoreError& error) {
    result_.store_failure = error.what();
    give_up();
  }
  kept_ = RealClock::now();
}

void Campaign::bury(Worker& worker) {
  bool met_time_limit = ends_at_hard_limit_of_time(worker.pid);
  int status = 0;
  rusage usage{};
  while (wait4(worker.pid, &status, 0, &usage) < 0 && errno == EINTR) {
  }
  met_time_limit |=
      WIFEXITED(status) && WEXITSTATUS(status) == kOutOfTimeStatus && host_has_limit(RLIMIT_CPU);
  const bool in_a_run = worker.job.has_value();
  if (in_a_run && !giving_up_) record_death(worker, status, usage, met_time_limit);
  const bool again = in_a_run || worker.unreadable || met_time_limit;
  if (!again && !giving_up_ && !(WIFEXITED(status) && WEXITSTATUS(status) == 0)) {
    if (has_met_limit_of_memory(status))
      throw HostExhausted(kOutOfMemoryMessage, Shortage::kMemory);
    result_.failure = fmt::format("a worker died between two runs: {}", last_line(worker.output));
    give_up();
  }
  close(worker.pipe);
  close(worker.output);
  worker = {};
  if (again && !giving_up_ && !shared_->stop.load()) start(worker);
}

void Campaign::record_death(const Worker& worker, int status, const rusage& usage,
                            bool met_time_limit) {
  const bool stuck = WIFSIGNALED(status) && WTERMSIG(status) == SIGXCPU;  // TurnWatch
  // The code under test may raise SIGKILL itself.
  const bool was_killed = !worker.ended && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL &&
                          out_of_memory_kills() > worker.kills_before;
  const bool is_out_of_time = !worker.ended && met_time_limit;
  const bool ran_out = was_killed || is_out_of_time || has_met_limit_of_memory(status);
  const Ending ending = ran_out ? ending_of(Verdict::kInconclusive)
                                : worker.ended.value_or(stuck ? Ending::kHang : Ending::kCrash);
  const std::string said = last_line(worker.output);
  const bool is_hosts_trouble = ending == ending_of(Verdict::kInconclusive);
  const double seconds = std::chrono::duration<double>(options_.run_timeout).count();
  std::string message;
  if (stuck && !worker.ended) {
    message = said;
  } else if (ending == Ending::kHang) {
    message = fmt::format("the run was still going after {} s", seconds);
  } else if (has_met_limit_of_memory(status)) {
    message = kOutOfMemoryMessage;
  } else if (was_killed || is_out_of_time) {
    message = fmt::format(
        "the run was cut short, because {}",
        describe_shortage(is_out_of_time ? Shortage::kProcessorTime : Shortage::kKilled));
  } else if (is_hosts_trouble) {
    message = fmt::format(
        "the run got too little processor time in {:g} s of real time (the machine is too busy; "
        "raise --run-timeout)",
        kRealTimeFactor * seconds);
  } else if (ending == Ending::kMemory) {
    message = fmt::format("the run held {} MiB of memory; {} are allowed", worker.memory >> 20,
                          options_.run_memory >> 20);
  } else if (WIFSIGNALED(status)) {
    message = fmt::format("the code under test crashed: {}", strsignal(WTERMSIG(status)));
  } else {
    message = fmt::format("the code under test left with exit({})", WEXITSTATUS(status));
  }
  if (ending == Ending::kCrash && !said.empty()) {
    message += fmt::format("; its last line was: {}", said);
  }
  RunRecord run = record_of_death(options_, worker.announcement, ending, message);
  if (is_hosts_trouble)
    run.findings.front().diagnosis.cause = ran_out ? Cause::kHostExhausted : Cause::kStarved;
  run.core_time = time_of_last_job(worker, usage);
  // Sleep counts too, or runs that hang asleep would never use up the budget.
  spend(run.core_time + worker.clock.slept());
  record(std::move(run), is_hosts_trouble);
}

void Campaign::look_at_clocks() {
  const auto now = RealClock::now();
  result_.elapsed = now - begin_;
  if (options_.time && now - begin_ >= *options_.time) shared_->stop.store(true);
  for (Worker& worker : workers_) {
    if (!worker.job || worker.ended || !worker.clock.is_due()) continue;
    const Usage usage = usage_of_trees({worker.pid});
    worker.sampled = usage.processor_time;
    worker.clock.add(usage);
    if (worker.clock.used() >= options_.run_timeout) {
      end(worker, Ending::kHang);
    } else if (worker.clock.real() / kRealTimeFactor >= options_.run_timeout) {
      end(worker, ending_of(Verdict::kInconclusive));
    }
  }
}

void Campaign::look_at_memory() {
  constexpr auto kPause = std::chrono::milliseconds(20);
  const auto now = RealClock::now();
  if (now - memory_seen_ < kPause) return;
  memory_seen_ = now;
  for (Worker& worker : workers_) {
    if (!worker.job || worker.ended) continue;
    worker.memory = resident_memory(worker.pid);
    if (worker.memory > options_.run_memory) end(worker, Ending::kMemory);
  }
}

void Campaign::end(Worker& worker, Ending why) {
  worker.ended = why;
  kill(worker.pid, SIGKILL);
}

void Campaign::look_at_the_user() {
  if (giving_up_ || !options_.interrupted || !options_.interrupted()) return;
  result_.interrupted = true;
  give_up();
}

void Campaign::give_up() {
  giving_up_ = true;
  shared_->stop.store(true);
  for (const Worker& worker : workers_) {
    if (worker.pid > 0) kill(worker.pid, SIGKILL);
  }
}

// All jobs that were taken have ended and, unless somebody called for the end, all were taken.
std::vector<LostSeeds> Campaign::lost() const {
  const uint64_t jobs = job_count(options_);
  const uint64_t taken = shared_->stop.load() ? std::min(jobs, shared_->next_job.load()) : jobs;
  std::vector<LostSeeds> lost;
  for (size_t i = 0; i < options_.scenarios.size() && i < taken; ++i) {
    const uint64_t last = options_.first_seed + (taken - 1 - i) / options_.scenarios.size();
    for (const auto& [from, to] : ledger_.known(i).gaps(options_.first_seed, last)) {
      lost.push_back({.scenario = i, .first = from, .last = to});
    }
  }
  return lost;
}

CampaignResult Campaign::conclude() {
  result_.elapsed = RealClock::now() - begin_;
  kept_ = {};
  keep_results();
  const bool came_to_its_end = !giving_up_;
  if (came_to_its_end) result_.lost = lost();
  if (hopeless_ && result_.runs < result_.planned) {
    result_.add_gap(
        {.kind = Gap::Kind::kNotRun,
         .cause = fmt::format("the first {} runs hung, so the others were not begun", kHopeless)});
  }
  return ledger_.close(came_to_its_end);
}

// Spares this process and its later workers a trial of the start.
void note_start_of_first_seed(const CampaignOptions& options, const CampaignResult& result) {
  const Scenario& scenario = options.scenarios.front();
  if (options.scenarios.size() > 1 || options.first_seed != 1 || !options.kept.empty() ||
      options.explorer != Strategy{} || seeds_per_start(scenario) == 1)
    return;
  const bool is_shared = shows_shared_start(result.totals().probes);
  if (is_shared || result.endings[Verdict::kPass] == result.planned)
    note_start(resolve(scenario, 1), is_shared);
}

}  // namespace

bool tells_of_a_bug(const CampaignFinding& finding) {
  return finding.check != kRequiredProbe && finding.verdict != to_string(Verdict::kInconclusive) &&
         finding.verdict != to_string(Verdict::kAssumptionBroken) &&
         finding.verdict != to_string(Verdict::kPass);
}

ScenarioTotals CampaignResult::totals() const {
  ScenarioTotals all;
  for (const ScenarioTotals& one : scenarios) {
    all.endings.add(one.endings);
    all.run_twice += one.run_twice;
    all.events += one.events;
    all.runs_not_summed += one.runs_not_summed;
    all.core_time += one.core_time;
    for (const auto& [name, count] : one.faults) add_to(all.faults, name, count);
    for (const auto& [name, count] : one.fault_runs) add_to(all.fault_runs, name, count);
    for (const auto& [name, count] : one.probes) add_to(all.probes, name, count);
    for (const auto& [name, count] : one.gap_signs) add_to(all.gap_signs, name, count);
    for (const auto tally : {&ScenarioTotals::strategy_runs, &ScenarioTotals::strategy_core_ns,
                             &ScenarioTotals::strategy_findings}) {
      for (const auto& [name, count] : one.*tally) add_to(all.*tally, name, count);
    }
  }
  return all;
}

double CampaignResult::runs_per_core_second() const {
  const ScenarioTotals all = totals();
  const double seconds = std::chrono::duration<double>(all.core_time).count();
  const uint64_t summed = all.runs() - std::min(all.runs(), all.runs_not_summed);
  return seconds == 0 ? 0 : static_cast<double>(summed) / seconds;
}

CampaignResult run_campaign(const CampaignOptions& options) {
  CHECK(!options.scenarios.empty() && options.workers > 0 && options.seeds > 0);
  CHECK(options.kept.empty() || options.kept.size() == options.scenarios.size());
  CampaignResult result = Campaign(options).run();
  note_start_of_first_seed(options, result);
  return result;
}

}  // namespace seedbed
