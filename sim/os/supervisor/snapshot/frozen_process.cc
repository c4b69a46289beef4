#include "sim/os/supervisor/snapshot/frozen_process.h"

#include <unistd.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/files/open_file.h"
#include "sim/os/supervisor/stalls/instruments.h"
#include "sim/os/supervisor/trace/affinity.h"
#include "sim/os/supervisor/trace/memory_map.h"

namespace seedbed::guest {
namespace {

// The member of `command` to which `description` leads; null if there is none.
std::shared_ptr<Channel> Command::*stream_of(Description& description, const Command& command) {
  const Stream* const pipe = description.as_pipe();
  for (const auto member : {&Command::input, &Command::output, &Command::errors}) {
    if (pipe != nullptr && pipe->channel() == command.*member) return member;
  }
  return nullptr;
}

bool is_in_call(const Thread& thread) {
  return thread.state == Thread::State::kAtCall || thread.state == Thread::State::kWaiting;
}

Process& add_copy(Kernel& kernel, const Process& process, const Tracee& fork) {
  Process& copy = *kernel.processes.emplace_back(std::make_unique<Process>(process));
  copy.host_id = fork.id();
  copy.breakpoints = std::make_shared<Breakpoints>(*process.breakpoints);
  return copy;
}

}  // namespace

bool can_freeze(const Kernel& kernel, const Process& process) {
  const auto can_reopen = [&](const auto& entry) {
    Description& description = *entry.second.description;
    return stream_of(description, *process.command) != nullptr ||
           (dynamic_cast<OpenFile*>(&description) != nullptr && !S_ISDIR(description.type()));
  };
  const auto can_resume = [](const Thread* thread) {
    return !thread->raised && thread->signals.empty() &&
           (!is_in_call(*thread) || thread->tracee.is_at_call_entry());
  };
  const auto is_copied = [](const MemoryRegion& region) {
    return region.begin == kVdsoAddress ||
           !(region.has("sh") || region.has("dc") || region.has("wf"));
  };
  const auto is_idle = [](const auto& entry) { return entry.second.workers.empty(); };
  return process.signals.empty() && std::ranges::all_of(process.io_contexts, is_idle) &&
         std::ranges::all_of(process.descriptors.entries(), can_reopen) &&
         std::ranges::all_of(kernel.threads_of(process), can_resume) &&
         std::ranges::all_of(detailed_memory_map_of(process.host_id), is_copied);
}

FrozenProcess::FrozenProcess(Kernel& kernel, const Process& process, Kernel& keeper)
    : keeper_(keeper), saved_(kernel, process), next_id_(kernel.next_id), calls_(kernel.calls) {
  CHECK(&kernel != &keeper && process.signals.empty());
  const Tracee fork = saved_.fork_of(saved_.original());
  Process& copy = add_copy(keeper, process, fork);
  copy.descriptors.close_all();
  keeper.add_thread(copy, copy.id, fork.id()).tracee = fork;
  const std::vector<Tracee> originals = saved_.restore_originals();
  for (Thread* thread : kernel.threads_of(process)) {
    CHECK(threads_.size() < originals.size());
    // The fields of ThreadActivity that a copy could not do without.
    CHECK(thread->signals.empty() && !thread->raised);
    CHECK(!is_in_call(*thread) || thread->tracee.is_at_call_entry());
    thread->tracee = originals[threads_.size()];
    threads_.push_back({static_cast<const ThreadAttributes&>(*thread), is_in_call(*thread)});
  }
  save_descriptors(process);
}

FrozenProcess::~FrozenProcess() {
  if (getpid() == keeper_.supervisor) keeper_.kill_processes();
  keeper_.index = {};
  keeper_.threads.clear();
  keeper_.processes.clear();
}

void FrozenProcess::save_descriptors(const Process& process) {
  std::map<const Description*, size_t> positions;
  for (const auto& [number, descriptor] : process.descriptors.entries()) {
    Description& description = *descriptor.description;
    const auto [position, is_new] = positions.emplace(&description, descriptions_.size());
    if (is_new) descriptions_.push_back({.stream = stream_of(description, *process.command)});
    FrozenDescription& frozen = descriptions_[position->second];
    frozen.flags = description.flags;
    frozen.closes_on_exec[number] = descriptor.closes_on_exec;
    if (const auto* file = dynamic_cast<const OpenFile*>(&description)) {
      frozen.path = file->location()->path;
      frozen.position = file->position;
    } else {
      CHECK(frozen.stream != nullptr);
    }
  }
}

std::shared_ptr<Description> FrozenProcess::reopen(const Call& call,
                                                   const FrozenDescription& frozen) {
  if (frozen.stream == nullptr) {
    auto file = std::make_shared<OpenFile>(
        call, locate_text(call, AT_FDCWD, frozen.path, Follow::kYes), frozen.flags);
    file->position = frozen.position;
    return file;
  }
  const std::shared_ptr<Channel>& channel = (*call.process.command).*frozen.stream;
  auto stream = std::make_shared<Stream>(Stream::channels_for(channel, frozen.flags));
  stream->flags = frozen.flags;
  stream->id.number = ++call.kernel.anonymous_files_made;
  return stream;
}

bool FrozenProcess::fits(const Kernel& kernel) const {
  return std::ranges::none_of(threads_, [&](const FrozenThread& thread) {
    const int id = thread.attributes.id;
    return kernel.find_thread(id) != nullptr || kernel.find_process(id) != nullptr;
  });
}

void FrozenProcess::thaw(Kernel& kernel, const std::shared_ptr<Command>& command) const {
  CHECK(&kernel != &keeper_ && fits(kernel));
  CHECK(!keeper_.processes.empty() && !keeper_.threads.empty());
  if (++kernel.commands_started == 1) kernel.instruments = Instruments::make(kernel);
  kernel.next_id = std::max(kernel.next_id, next_id_);
  kernel.calls += calls_;
  pin_supervisor();
  const Tracee fork = saved_.fork_of(keeper_.threads.front()->tracee);
  Process& process = add_copy(kernel, *keeper_.processes.front(), fork);
  process.command = command;
  process.started = kernel.now();
  command->first_process = process.id;
  command->processes = 1;
  const std::vector<Tracee> tracees = saved_.recreate_in(fork, kernel.vdso);
  CHECK(tracees.size() == threads_.size());
  auto tracee = tracees.begin();
  for (const FrozenThread& frozen : threads_) {
    Thread& thread = kernel.add_thread(process, frozen.attributes.id, tracee->id());
    static_cast<ThreadAttributes&>(thread) = frozen.attributes;
    thread.tracee = *tracee++;
    if (frozen.is_in_call) thread.state = Thread::State::kAtCall;
    kernel.index.update(thread);
  }
  const Call call(kernel, *kernel.threads.back(), {});
  for (const FrozenDescription& frozen : descriptions_) {
    const std::shared_ptr<Description> description = reopen(call, frozen);
    for (const auto& [number, closes] : frozen.closes_on_exec)
      process.descriptors.put(number, {description, closes});
  }
}

}  // namespace seedbed::guest
