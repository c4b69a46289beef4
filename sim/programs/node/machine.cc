#include "sim/programs/node/machine.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "sim/core/guard.h"
#include "sim/core/join.h"
#include "sim/fault/program_faults.h"
#include "sim/os/process/crash_lines.h"
#include "sim/os/process/inspection.h"
#include "sim/os/process/stderr_summary.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/data/data_directory.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/files/record_file.h"
#include "sim/os/supervisor/snapshot/restart_template.h"
#include "sim/os/supervisor/spin/spin_sites.h"
#include "sim/os/supervisor/trace/launch.h"
#include "sim/programs/channels/workload_shape.h"
#include "sim/programs/network/addresses.h"
#include "sim/programs/node/container/container_files.h"
#include "sim/programs/node/container/host_names.h"
#include "sim/programs/node/container/stand_in.h"
#include "sim/programs/node/inspector.h"
#include "sim/programs/node/log_limits.h"
#include "sim/programs/node/placeholders.h"
#include "sim/programs/node/python_library.h"
#include "sim/programs/node/stall_settings.h"
#include "sim/programs/node/supervision.h"
#include "sim/programs/node/thread_hold.h"
#include "sim/programs/records/values.h"
#include "sim/run/attempts.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/program_roles.h"
#include "sim/world/log_line.pb.h"

namespace seedbed::programs {
namespace {

constexpr size_t kLastLines = 5;
constexpr size_t kLinesSearchedForCrash = 5000;  // Go may print the stacks of all goroutines
constexpr size_t kMaxLastLineBytes = 240;
constexpr size_t kMaxRecordBytes = size_t{2} << 20;
constexpr Duration kTimeToBoot = 20s;  // the uptime at which programs start after a power cut

constexpr uint64_t kMaxBytesWithoutWait = uint64_t{256} << 20;

// A program may print hundreds of millions of lines, so the next three functions make no call for
// a line. They ignore blank lines, and an unfinished one at the end of `text`.

uint64_t count_lines(std::string_view text) {
  uint64_t lines = 0;
  bool has_text = false;
  for (const char c : text) {
    if (c == '\n' && has_text) ++lines;
    has_text = c != '\n' && (has_text || (c != ' ' && c != '\t' && c != '\r'));
  }
  return lines;
}

std::string_view from_first_line(std::string_view text) {
  const char* start = text.data();
  for (const char& c : text) {
    if (c == '\n') start = &c + 1;
    if (c != '\n' && c != ' ' && c != '\t' && c != '\r') break;
  }
  return text.substr(start - text.data());
}

// An end of `text` that has at least `count` lines, or else all of it.
std::string_view from_last_lines(std::string_view text, size_t count) {
  for (size_t bytes = count; bytes < text.size(); bytes *= 4) {
    const std::string_view end = text.substr(text.rfind('\n', text.size() - bytes) + 1);
    if (count_lines(end) >= count) return end;
  }
  return text;
}

// The content of /proc/seedbed/node.json.
std::string describe_node(const Setup& setup, NodeId self) {
  const auto describe = [&](NodeId node) {
    return Json{{"name", name_in_run(setup, node)},
                {"address", address_text(node)},
                {"number", number(node)},
                {"role", role_of(*setup.scenario, node)->name()}};
  };
  Json description = describe(self);
  for (const run::Role& role : setup.scenario->role())
    description["roles"][role.name()] = Json::array();
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group)
      description["roles"][role_of(*setup.scenario, node)->name()].push_back(describe(node));
  }
  if (Json shape = shape_of(setup.scenario->workload()); !shape.is_null())
    description["workload"] = std::move(shape);
  return to_line(description) + "\n";
}

NodeDiskOptions disk_of_node(const DataOptions& data, const Machine& machine) {
  const RolePlan& role = machine.plan();
  const Setup& setup = machine.setup();
  const NodeId node = machine.env().self();
  NodeDiskOptions disk{.capacity_bytes = data.capacity_bytes,
                       .file_sync_saves_name = data.file_sync_saves_name,
                       .file_system = data.file_system,
                       .torn_sectors = data.torn_sectors,
                       .evict_percent = data.evict_percent,
                       .has_plain_data_folder = has_plain_data_folder(machine)};
  if (!role.shared_machine.empty()) disk.machine = &machine.shared().machines[role.shared_machine];
  for (const auto& [target, mount] : role.files.mounts) {
    if (mount.type == MountPlan::Type::kVolume && !mount.source.empty())
      disk.shared_volumes[target] = {mount.source, mount.begins_empty};
  }
  if (role.data_command) {
    disk.image = command_of_node(setup, node);
    disk.image->line = fill_in(*role.data_command, setup, node);
    const std::vector<std::string> removals = variables_kept_from(role);
    disk.image->environment.insert(disk.image->environment.begin(), removals.begin(),
                                   removals.end());
  }
  for (const std::string& path : role.own->data_path())
    disk.folders.push_back(fill_in(path, setup, node));
  return disk;
}

guest::Location locate_data_directory(const guest::FileTree& files) {
  return files.resolve(kDataDirectory, guest::Follow::kNo, {});
}

guest::SpinSites& spin_sites_of(Attempt& attempt) {
  if (!attempt.knowledge.has_value()) attempt.knowledge = guest::SpinSites();
  return std::any_cast<guest::SpinSites&>(attempt.knowledge);
}

}  // namespace

std::string Job::describe_end() const {
  return guest::describe_status(*status) + describe_output();
}

std::string Job::describe_output() const { return quoted_output("last lines", output_summary()); }

std::string Job::output_summary() const {
  if (last_lines.empty()) return "";
  std::vector<std::string> lines =
      crash_lines({last_lines.begin(), last_lines.end()}, {.last = kLastLines});
  if (lines.size() > kLastLines && lines.front() == "...") lines.erase(lines.begin());
  return join_with(lines, "\n");
}

Machine::Machine(Env& env, const Setup& setup, std::shared_ptr<SharedRun> run)
    : env_(env),
      setup_(setup),
      run_(std::move(run)),
      plan_(run_->plan.of(*role_of(*setup.scenario, env.self()))),
      name_(name_in_run(setup, env.self())),
      port_(env, name_, run_->options.dialect.name),
      recorder_(env),
      pacer_(env, port_, Pacer::Waits::kOnItsClock),
      changed_(env.scheduler()) {
  if (!run_->options.data) return;
  port_.label_switches(run_->turns);
  port_.use_spin_sites(&spin_sites_of(*run_->attempt));
  const auto stalls = stall_settings_of(env.self(), *setup.scenario, run_->options.supervision);
  port_.enable_stalls(plan_for_tests(draw_stall_plan(env.scheduler().choices(), stalls), setup),
                      time_for_stalls(env.scheduler(), setup, begin_of_stalls(*setup.scenario)));
  if (has_thread_hold(setup, env.self())) port_.enable_hold(setup.views->get<ThreadHold>());
  if (FunctionFaults* const faults = setup.views->get<ProgramFaults>()->functions;
      faults != nullptr && !role().client())
    port_.use_function_port(&strikes_.emplace(env, *faults, port_, pacer_));
  if (plan_.container) host_name_ = hostname_of_container(plan_, env.self());
  network_.emplace(env, setup, role_host_names(setup, run_->plan), host_name_, run_->orphans,
                   [this] { pacer_.wake(); });
  network_->use_gate(run_->gate);
  disk_.emplace(env, disk_of_node(*run_->options.data, *this), [this] { pacer_.wake(); });
  for_debugger_.emplace(env.scheduler(), env.self(), [this] {
    return guest_ == nullptr ? std::vector<pid_t>() : guest_->freeze();
  });
}

Machine::~Machine() {
  if (run_->inspector != nullptr) run_->inspector->remove(*this);
}

void Machine::boot() {
  if (const std::string& obstacle = guest::support().obstacle; !obstacle.empty()) {
    note_shortage(guest::shortage_behind_obstacle());
    break_down(not_tested(fmt::format("cannot be supervised ({})", obstacle), kNoSupervisor));
  }
  if (!guest::support().fixes_addresses)
    reach(env_, fmt::format("{}.random_addresses", run_->options.dialect.name));
  std::optional<Breakdown> breakdown;
  try {
    guest_ =
        std::make_unique<guest::Guest>(options_of_guest(), port_, guest::Guest::WithoutProgram{});
  } catch (const ChildFailure& failure) {
    breakdown = breakdown_of(failure);
  }
  if (breakdown) break_down(blame_stand_in(*this, *breakdown, 0));
  // Without sockets the machine only sets the node up, and its ProgramRunner draws the switches.
  if (network_) port_.enable_switches(Ratio(run_->options.supervision.switch_percent(), 100));
  env_.spawn("programs", [this] { pump(); });
  if (run_->inspector != nullptr) run_->inspector->add(*this);
}

void Machine::recover_from_breakdown() {
  if (!std::exchange(has_pump_ended_, false)) return;
  for (const std::shared_ptr<Job>& job : jobs_) send_signal(*job, SIGKILL);
  env_.spawn("programs", [this] { pump(); });
}

void Machine::end_run() {
  if (!Inspection::holds_run()) env_.scheduler().stop(RunEnd::kCompleted);
}

guest::GuestOptions Machine::options_of_guest() {
  guest::GuestOptions options =
      guest_options(env_, run_->options.supervision, &setup_, *run_->programs,
                    {.command = {.directory = plan_.command.directory},
                     .limits = run_->options.limits,
                     .name = name_,
                     .host_name = host_name_});
  port_.watch(options.files);
  if (!network_) {
    const ChildDoor door;
    guest::Location folder = locate_data_directory(*options.files);
    if (folder.inode == nullptr) options.files->create(folder, S_IFDIR | S_IRWXU, {});
    return options;
  }
  SharedRun::NodeState& node = run_->nodes[env_.self()];
  if (role().restart_from_template() && node.restart_template == nullptr)
    node.restart_template = std::make_shared<guest::RestartTemplate>();
  options.restart_template = node.restart_template;
  if (std::exchange(node.lost_power, false)) {
    // A template may have read the uptime, which therefore must not go back.
    if (node.restart_template == nullptr) node.uptime_offset = kTimeToBoot - port_.monotonic_time();
    options.files->forget_below("/dev/shm");
  }
  options.uptime_offset = node.uptime_offset;
  network_->configure(options);
  add_container(options);
  options.published = python_library();
  options.published["node.json"] = describe_node(setup_, env_.self());
  disk_->fill_in(options);
  renew_mounts(*this, options);
  return options;
}

// Sets the files, the user, the limits and process 1.
void Machine::add_container(guest::GuestOptions& options) {
  if (plan_.image) image_.emplace(*plan_.image).install(*this, options);
  if (const auto& user = plan_.user)
    options.credentials = {{user->id, user->id, user->id}, {user->group, user->group, user->group}};
  if (!plan_.image) {
    for (const std::string& group : plan_.further_groups)
      options.credentials.groups.push_back(static_cast<uint32_t>(std::stoul(group)));
  }
  std::ranges::sort(options.credentials.groups);
  if (options.files->root_files() == nullptr) {
    if (auto root = lay_out_files(*this, nullptr, options))
      options.files->set_root(std::move(root));
  }
  if (!plan_.container) return;
  options.resource_limits = plan_.container->resource_limits;
  options.has_no_new_privileges = plan_.container->has_no_new_privileges;
  if (!plan_.container->is_stand_in)
    options.process_one = plan_.container->has_init ? guest::ProcessOne::kDockerInit
                                                    : guest::ProcessOne::kMainProcess;
}

std::vector<std::string> Machine::environment() const {
  std::vector<std::string> changes = variables_kept_from(plan_);
  changes.emplace_back("PYTHONUNBUFFERED=1");
  if (!host_name_.empty() && !plan_.image) changes.push_back("HOSTNAME=" + host_name_);
  if (network_) {
    // A proxy of the user's is not part of the simulated network.
    changes.insert(changes.end(), {"http_proxy", "https_proxy", "all_proxy", "grpc_proxy",
                                   "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"});
    changes.push_back(fmt::format("PYTHONPATH+={}", guest::kRecordFolder));
    changes.push_back(fmt::format("SEEDBED_RECORDS={}", guest::kRecordFile));
  }
  const Supervision& settings = run_->options.supervision;
  if (!plan_.image && !is_stand_in(plan_) && !settings.closed_environment())
    changes.insert(changes.end(), settings.made_up_secret().begin(),
                   settings.made_up_secret().end());
  for (const std::string& change : role().env()) changes.push_back(filled(change));
  return changes;
}

std::shared_ptr<Job> Machine::start(JobOptions options) {
  auto job = std::make_shared<Job>(Job{.options = std::move(options)});
  std::vector<std::string> changes = environment();
  changes.insert(changes.end(), job->options.environment.begin(), job->options.environment.end());
  std::optional<Breakdown> breakdown;
  try {
    if (job->options.purpose == guest::CommandPurpose::kMain &&
        std::exchange(has_started_main_, true))
      renew_mounts(*this, guest_->options());
    job->command = guest_->start({job->options.line, job->options.directory, changes}, port_,
                                 job->options.uses_template ? guest::Guest::Start::kWithTemplate
                                                            : guest::Guest::Start::kAfresh,
                                 job->options.purpose);
  } catch (const ChildFailure& failure) {
    breakdown = breakdown_of(failure);
    breakdown->command = job->options.line;
  }
  if (breakdown) break_down(blame_stand_in(*this, *breakdown, 0));
  if (!job->command->template_end.empty()) {
    reach_with_detail(env_, kRestartTemplateProbe,
                      fmt::format("{}, up to {}", role().name(), job->command->template_end));
  }
  jobs_.push_back(job);
  {
    const ChildDoor door;
    job->options.input = revealed(std::move(job->options.input));
  }
  write_input(*job, job->options.input);
  if (!job->options.keeps_input_open) close_input(*job);
  return job;
}

std::shared_ptr<Job> Machine::run(JobOptions options, Duration timeout) {
  std::shared_ptr<Job> job = start(std::move(options));
  wait_until([&] { return job->status.has_value(); }, timeout);
  return job;
}

void Machine::write_input(const Job& job, std::string_view bytes) {
  job.command->input->append(bytes);
  pacer_.wake();
}

void Machine::close_input(const Job& job) {
  job.command->close_input();
  pacer_.wake();
}

void Machine::send_signal(const Job& job, int number, guest::Guest::Receivers receivers) {
  guest_->send_signal(*job.command, number, receivers);
  pacer_.wake();
}

bool Machine::wait_until(const std::function<bool()>& condition, Duration timeout) {
  const NodeTime begin = env_.now();
  while (!condition()) {
    const Duration left = timeout == kForever ? kForever : timeout - (env_.now() - begin);
    if (left <= Duration::zero()) return false;
    changed_.wait_for(left);
  }
  return true;
}

void Machine::intercept_records(std::function<bool(std::string_view line)> intercept) {
  intercept_ = std::move(intercept);
}

bool Machine::data_directory_is_empty() const {
  if (disk_) return guest_->options().data->is_empty();
  const ChildDoor door;
  const guest::FileTree& files = *guest_->options().files;
  return files.list(locate_data_directory(files)).empty();
}

std::string Machine::line_of_program(const std::string& command) const {
  return image_ ? image_->with_entry_point(command) : command;
}

const container::Image* Machine::image_of_container() const {
  return image_ && plan_.container ? &image_->image() : nullptr;
}

std::string Machine::filled(std::string_view text) const {
  return fill_in(text, setup_, env_.self());
}

void Machine::log(std::string_view line, std::optional<bool> leads) {
  run_->show(name_, line);
  const bool must_stay = leads.has_value();
  if (logged_bytes_ > kMaxLogBytes && !must_stay) return;
  logged_bytes_ += std::max(line.size(), kMinLogLineBytes);
  world::LogLine entry;
  entry.set_text(std::string(logged_bytes_ > kMaxLogBytes && !must_stay ? kEndOfLongLog : line));
  if (leads) entry.set_leads(*leads);
  env_.probe(entry);
}

void Machine::break_down(const Breakdown& breakdown) {
  if (run_->inspector != nullptr) run_->inspector->note_breakdown(*this, breakdown);
  programs::break_down(env_, run_->options.dialect, breakdown);
  for (;;) changed_.wait();
}

void Machine::pump() {
  Breakdown breakdown;
  try {
    for (;;) run_slice();
  } catch (const BadRecord& bad) {
    breakdown = bad_output(bad.what(), bad.due());
  } catch (const guest::SpinDiscovered& spin) {
    breakdown = not_tested(spin.what());
    run_->attempt->abandoned_after = env_.scheduler().stream().count();
    run_->programs->abandon();
    if (run_->inspector != nullptr) run_->inspector->abandon();
    port_.spin_sites()->rewind();
  } catch (const ChildFailure& failure) {
    breakdown = breakdown_of(failure);
  }
  port_.emit_events();  // of the slice that has failed
  update_jobs();
  has_pump_ended_ = true;
  break_down(breakdown);
}

void Machine::run_slice() {
  pacer_.run_when_due(*guest_);
  while (run_->inspector != nullptr && run_->inspector->holds_back(*this)) changed_.wait();
  // A kill during the sleep below must not keep a store to a mapped file, but drop its record.
  bool has_recorded = disk_ && disk_->changes_without_flush() && take_records();
  pacer_.catch_up(*guest_);
  // An operation is recorded before the packets and the writes that it causes.
  has_recorded |= take_records();
  if (network_) network_->flush();
  if (update_jobs() || has_recorded) changed_.notify_all();
  limit_output();
  if (disk_ && std::exchange(announced_activity_, guest_->activity()) != guest_->activity())
    disk_->wake_neighbours();
  if (disk_) disk_->flush();  // late: the programs have stopped at their disk operation
  if (strikes_) strikes_->carry_out(*guest_);
}

bool Machine::take_records() {
  const std::string text = guest_->take_records();
  if (text.empty()) return false;
  std::string_view rest = unfinished_record_.append(text);
  for (size_t end = 0; (end = rest.find('\n')) != std::string_view::npos;
       rest.remove_prefix(end + 1)) {
    if (!intercept_ || !intercept_(rest.substr(0, end)))
      recorder_.take_lines(rest.substr(0, end + 1));
  }
  // The recorder refuses a line that is too long.
  if (rest.size() > kMaxRecordBytes) recorder_.take_lines(rest);
  unfinished_record_.erase(0, unfinished_record_.size() - rest.size());
  return true;
}

void Machine::take_output(Job& job, guest::Channel& channel, std::string& unfinished) {
  if (channel.unread().empty() && !job.command->status) return;
  printed_without_wait_ += channel.unread().size();
  unfinished += channel.take(guest::Channel::kUnlimited);
  const std::function<bool(std::string_view)>& is_sought = run_->options.is_sought_line;
  if (job.command->has_ended() ||
      (unfinished.size() > (is_sought ? kMaxLogBytes : kMaxLogLineBytes) &&
       unfinished.find('\n') == std::string::npos))
    unfinished += '\n';
  std::string_view rest = from_first_line(unfinished);
  if (job.options.is_logged && network_ && (job.follows_daemon || role().client())) {
    if (const uint64_t lines = count_lines(rest))
      run_->counts->nodes[env_.self()].log_lines += lines;
  }
  for (bool has_skipped = false;;) {
    // Of the lines that no log takes, only the last ones matter.
    if (!logs_output_of(job) && !std::exchange(has_skipped, true))
      rest = from_first_line(from_last_lines(rest, kLinesSearchedForCrash));
    const size_t end = rest.find('\n');
    if (end == std::string_view::npos) break;
    std::string_view line = rest.substr(0, end);
    rest = from_first_line(rest.substr(end + 1));
    line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
    if (logs_output_of(job)) {
      const bool stays_whole =
          line.size() > kMaxLogLineBytes && is_sought && is_sought(one_line(line, SIZE_MAX));
      log(job.options.log_prefix + one_line(line, stays_whole ? SIZE_MAX : kMaxLogLineBytes));
    }
    job.thread_exceptions.read(line);
    if (plan_.restart != RolePlan::Restart::kNo) job.output_tail.append(std::string(line) + '\n');
    line.remove_prefix(line.find_first_not_of(" \t"));
    job.last_lines.push_back(one_line(line, kMaxLastLineBytes));
    if (job.last_lines.size() > kLinesSearchedForCrash) job.last_lines.pop_front();
    if (&channel == job.command->errors.get()) job.last_errors.push_back(job.last_lines.back());
    if (job.last_errors.size() > kLastLines) job.last_errors.pop_front();
  }
  unfinished.erase(0, unfinished.size() - rest.size());
}

bool Machine::logs_output_of(const Job& job) const {
  return job.options.is_logged && (logged_bytes_ <= kMaxLogBytes || run_->options.shows_logs);
}

// Printing takes no virtual time, so no limit of time would end a flood.
void Machine::limit_output() {
  const uint64_t limit =
      std::max<uint64_t>(kMaxBytesWithoutWait, run_->options.limits.output_bytes);
  if (printed_without_wait_ > limit) {
    throw ChildFailure(fmt::format("printed more than {} MiB without waiting", limit >> 20),
                       Cause::kFlood);
  }
  if (!pacer_.next_timer || *pacer_.next_timer > guest_->now()) printed_without_wait_ = 0;
}

// Returns true if a job has changed its status or Job::output.
bool Machine::update_jobs() {
  if (after_slice) after_slice();
  for (const MountWatch::Finding& use : run_->mounts.take_findings())
    reach_with_detail(env_, use.probe, use.sentence);
  if (network_) {
    for (const CertificateWatch::Finding& finding : run_->certificates.take_findings())
      reach_with_detail(env_, finding.probe, finding.sentence);
  }
  bool has_changed = false;
  for (const std::shared_ptr<Job>& job : jobs_) {
    const guest::Command& command = *job->command;
    if (!job->options.keeps_output) {
      take_output(*job, *command.output, job->unfinished_output);
    } else if (!command.output->unread().empty()) {
      printed_without_wait_ += command.output->unread().size();
      job->output += command.output->take(guest::Channel::kUnlimited);
      has_changed = true;
    }
    take_output(*job, *command.errors, job->unfinished_errors);
    has_changed |=
        job->status != command.status || command.has_ended() || job->thread_exceptions.has_report();
    job->status = command.status;
    job->has_ended = command.has_ended();
    if (job->ends_with_first_process) {
      if (job->status && !job->has_ended) send_signal(*job, SIGKILL);
    } else if (job->has_ended && job->follows_daemon && job->succeeded()) {
      job->status = command.last_status;
    }
  }
  std::erase_if(jobs_, [](const auto& job) { return job->has_ended; });
  return has_changed;
}

}  // namespace seedbed::programs
