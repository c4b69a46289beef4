#include "sim/os/supervisor/image.h"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/os/process/host/closed_environment.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/calls/execve.h"
#include "sim/os/supervisor/calls/io_workers.h"
#include "sim/os/supervisor/environment.h"
#include "sim/os/supervisor/processor/queries.h"
#include "sim/os/supervisor/processor/virtual_processor.h"
#include "sim/os/supervisor/root/loader.h"
#include "sim/os/supervisor/root/packed_host.h"
#include "sim/os/supervisor/root/root_files.h"
#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/stalls/instruments.h"
#include "sim/os/supervisor/trace/affinity.h"
#include "sim/os/supervisor/trace/launch.h"

namespace seedbed::guest {
namespace {

constexpr uint64_t kMaxShiftPages = 1 << 14;

uint64_t word_at(const Tracee& tracee, Address address) {
  uint64_t word = 0;
  tracee.read(address, &word, sizeof(word));
  return word;
}

// The initial stack has the number of arguments, the arguments, the environment, and the vector.
Address find_auxiliary_vector(const Tracee& tracee) {
  const Address stack = tracee.registers().stack_pointer();
  Address address = stack + (word_at(tracee, stack) + 2) * sizeof(Address);
  while (word_at(tracee, address) != 0) address += sizeof(Address);
  return address + sizeof(Address);
}

// Overwrites all of the string at `address`, which may be a temporary path of the host.
void replace_image_name(const Tracee& tracee, Address address, std::string name) {
  const std::string old = tracee.read_available(address, kPageBytes);
  name.resize(std::strlen(old.c_str()));
  tracee.write(address, name);
}

// Replaces the kernel's random bytes, its vDSO, the ids of the user and the name of the image.
void rewrite_auxiliary_vector(Kernel& kernel, Thread& thread, const Image& image) {
  const Credentials& who = thread.process.credentials;
  const Address start = find_auxiliary_vector(thread.tracee);
  std::string& vector = thread.process.auxiliary_vector;
  vector.clear();
  Elf64_auxv_t entry{};
  do {
    thread.tracee.read(start + vector.size(), &entry, sizeof(entry));
    switch (entry.a_type) {
      case AT_RANDOM: thread.tracee.write(entry.a_un.a_val, kernel.random_bytes(16)); break;
      case AT_SYSINFO_EHDR: entry.a_un.a_val = kVdsoAddress; break;
      case AT_EXECFN: replace_image_name(thread.tracee, entry.a_un.a_val, image.name); break;
      case AT_UID: entry.a_un.a_val = who.user.real; break;
      case AT_EUID: entry.a_un.a_val = who.user.effective; break;
      case AT_GID: entry.a_un.a_val = who.group.real; break;
      case AT_EGID: entry.a_un.a_val = who.group.effective; break;
      default: entry.a_un.a_val = virtual_auxiliary_value(entry.a_type).value_or(entry.a_un.a_val);
    }
    vector.append(reinterpret_cast<const char*>(&entry), sizeof(entry));
  } while (entry.a_type != AT_NULL);
  thread.tracee.write(start, vector);
}

void change_auxiliary_vector(Thread& thread, const std::map<uint64_t, uint64_t>& values) {
  std::string& vector = thread.process.auxiliary_vector;
  for (size_t offset = 0; offset < vector.size(); offset += sizeof(Elf64_auxv_t)) {
    Elf64_auxv_t entry{};
    std::memcpy(&entry, &vector[offset], sizeof(entry));
    if (values.contains(entry.a_type)) entry.a_un.a_val = values.at(entry.a_type);
    std::memcpy(&vector[offset], &entry, sizeof(entry));
  }
  thread.tracee.write(find_auxiliary_vector(thread.tracee), vector);
}

// Undoes the change by which the kernel has found the loader of a bundle.
void restore_path_of_loader(Kernel& kernel, Thread& thread, const Image& image) {
  const PackedProgram& program = *image.packed_program;
  if (program.copy.empty()) return;
  kernel.mapped_names[program.copy] = image.file.path;
  kernel.mapped_names[program.loader_content] = program.loader_path;
  const std::string& vector = thread.process.auxiliary_vector;
  for (size_t offset = 0; offset < vector.size(); offset += sizeof(Elf64_auxv_t)) {
    Elf64_auxv_t entry{};
    std::memcpy(&entry, &vector[offset], sizeof(entry));
    if (entry.a_type != AT_ENTRY) continue;
    Address address = entry.a_un.a_val + program.distance_from_entry;
    for (const char byte : program.replaced_bytes) thread.tracee.write_code(address++, byte);
  }
}

// Maps the vDSO, and moves the heap and later mappings by distances that the seed chooses.
void arrange_memory(Kernel& kernel, Tracee& tracee) {
  const int64_t vdso = tracee.execute_at_entry_point(call_that_maps_vdso());
  if (vdso < 0) {
    throw ChildFailure(
        fmt::format("could not map its clock: {}", std::strerror(static_cast<int>(-vdso))));
  }
  const auto shift = [&] { return (1 + kernel.random_bits() % kMaxShiftPages) * kPageBytes; };
  tracee.execute_at_entry_point(
      {SYS_mmap, {0, shift(), PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, ~uint64_t{0}, 0}});
  const int64_t heap = tracee.execute_at_entry_point({SYS_brk, {0}});
  tracee.execute_at_entry_point({SYS_brk, {heap + shift()}});
}

void reset_after_exec(Kernel& kernel, Thread& thread, const Image& image) {
  const Location& file = image.file;
  Process& process = thread.process;
  for (Thread* other : kernel.threads_of(process)) {
    if (other != &thread) kernel.finish_thread(*other);
  }
  thread.runs_first = false;
  process.descriptors.close_on_exec();
  process.mapped_file = {};
  process.breakpoints = std::make_shared<Breakpoints>();
  thread.spin_watch = {};
  for (SignalAction& action : process.actions) {
    if (!is_ignored_explicitly(action)) action = {};
  }
  process.timers.clear();
  process.io_contexts.clear();
  process.segments.clear();
  process.address_space = thread.id = process.id;
  thread.clear_on_exit = 0;
  thread.name =
      std::filesystem::path(image.name).filename().string().substr(0, kMaxThreadNameBytes);
  process.has_own_image = process.is_dumpable = true;
  process.has_unnamed_compilers.reset();
  process.exit_signal = SIGCHLD;
  process.credentials.user.saved = process.credentials.user.effective;
  process.credentials.group.saved = process.credentials.group.effective;
  process.capabilities.follow_execve(process.credentials.user);
  // For a script, the executable is its interpreter.
  std::error_code ignored;
  process.executable =
      std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process.host_id), ignored);
  if (file.inode != nullptr || !file.source.empty())
    process.executable = kernel.mapped_names[file.host_path()] = file.path;
  if (image.loader) kernel.mapped_names[image.loader->host_path()] = image.loader->path;
  note_executed(kernel, file);
  if (file.source.empty()) note_executed(kernel, {.path = process.executable});
}

Process& add_first_process(Kernel& kernel, const std::shared_ptr<Command>& command, pid_t host_id,
                           const std::string& directory) {
  const bool is_init = command->purpose == CommandPurpose::kMain && kernel.has_own_init();
  CHECK(!is_init || kernel.find_process(kInitProcess) == nullptr);
  const int id = command->first_process = is_init ? kInitProcess : kernel.next_id++;
  command->processes = 1;
  command->directory = directory;
  Process& process = *kernel.processes.emplace_back(
      std::make_unique<Process>(Process{.id = id,
                                        .host_id = host_id,
                                        .parent = kernel.outside_parent(),
                                        .group = id,
                                        .session = id,
                                        .credentials = kernel.options.credentials,
                                        .directory = directory,
                                        .command = command,
                                        .started = kernel.now()}));
  for (const auto& [resource, limit] : kernel.options.resource_limits)
    process.limits[resource] = limit;
  process.has_no_new_privileges = kernel.options.has_no_new_privileges;
  const auto open_stream = [&](int number, Stream::Channels channels) {
    const auto stream = std::make_shared<Stream>(std::move(channels));
    stream->id.number = ++kernel.anonymous_files_made;
    process.descriptors.put(number, {stream});
  };
  open_stream(STDIN_FILENO, {.in = command->input});
  open_stream(STDOUT_FILENO, {.out = command->output});
  open_stream(STDERR_FILENO, {.out = command->errors});
  return process;
}

// Executes the command that `how` describes, where the kernel would find other files.
void execute_in_tree(Kernel& kernel, Thread& thread, const Launch& how) {
  const std::string& name = how.arguments.front();
  Variables variables;
  apply_changes(how.environment, variables);
  const int64_t result = execute_first_program({kernel, thread, thread.tracee.registers().call()},
                                               name, variables["PATH"]);
  if (result == 0) return;
  if (!kernel.options.files->is_in_image())
    throw std::system_error(static_cast<int>(-result), std::generic_category());
  throw ChildFailure(fmt::format(
      "could not be started in its image: {}",
      result == -ENOENT ? fmt::format("there is no program {}, or its interpreter is missing", name)
                        : std::strerror(static_cast<int>(-result))));
}

// The variables of a command that starts in `directory`.
std::vector<std::string> environment_of(Kernel& kernel, const ChildCommand& line,
                                        const std::string& directory) {
  const FileTree& files = *kernel.options.files;
  // With one processor, Go's scheduler makes a fraction of the system calls. But then no goroutine
  // runs while another is stalled.
  const bool holds_threads =
      kernel.port->stall_plan().kinds != 0 || kernel.port->function_port() != nullptr;
  const int go_processors = holds_threads ? kernel.options.processors : 1;
  std::optional<std::vector<std::string>> base;
  if (files.is_in_image()) base = files.root_files()->environment;
  std::vector<std::string> changes = line.environment;
  if (files.closed() != nullptr) {
    base = files.closed()->variables_for(line);
    for (std::vector<std::string>* texts : {&*base, &changes}) {
      for (std::string& text : *texts) text = files.shown(text);
    }
  }
  return program_environment(directory, kernel.random_bits(), changes, go_processors,
                             base ? &*base : nullptr);
}

}  // namespace

SystemCall call_that_maps_vdso() {
  return {SYS_mmap,
          {kVdsoAddress, kVdsoBytes, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_SHARED | MAP_FIXED,
           kVdsoDescriptor, 0}};
}

void note_executed(Kernel& kernel, const Location& file) {
  const std::string& name = file.inode != nullptr ? file.inode->origin : file.name_on_host();
  if (name.empty()) return;
  host_view().note(name, HostUse::kProgram);
  if (kernel.options.log != nullptr) kernel.options.log->note_input(name);
}

void require_executable_on_host(const Location& file) {
  struct statvfs mount {};
  const bool is_private = file.inode != nullptr;
  if ((!is_private && file.packed == nullptr) || statvfs(file.host_path().c_str(), &mount) != 0 ||
      (mount.f_flag & ST_NOEXEC) == 0)
    return;
  throw ChildFailure(
      fmt::format("was cut short, because the host has mounted {} with noexec (set {} to a folder "
                  "from which programs may run)",
                  is_private ? "its temporary folder" : "Seedbed's cache",
                  is_private ? "TMPDIR" : "XDG_CACHE_HOME"),
      Cause::kHostExhausted);
}

int64_t load_image(Kernel& kernel, Thread& thread, const SystemCall& call, const Image& image) {
  std::vector<pid_t> siblings;
  for (const Thread* other : kernel.threads_of(thread.process)) {
    if (other != &thread) siblings.push_back(other->tracee.id());
  }
  require_executable_on_host(image.first_file());
  if (image.loader) require_executable_on_host(image.file);
  store_pending_writes(kernel, thread.process);
  const int64_t result = thread.tracee.execute_execve(call, thread.process.host_id, siblings);
  if (result < 0) return result;
  reset_after_exec(kernel, thread, image);
  if (!thread.tracee.registers().is_64_bit())
    throw ChildFailure("is a 32-bit program, which needs --level unmodified,");
  rewrite_auxiliary_vector(kernel, thread, image);
  if (image.packed_program != nullptr) restore_path_of_loader(kernel, thread, image);
  arrange_memory(kernel, thread.tracee);
  if (image.loader)
    change_auxiliary_vector(thread, map_program(kernel, thread.tracee, image.file, *image.loader));
  thread.tracee.execute_at_entry_point(arch::call_that_traps_cpuid());
  for (const CodeMapping& mapping : code_mappings_of(thread.tracee.id()))
    trap_queries(thread.tracee, mapping);
  thread.state = Thread::State::kReady;
  return 0;
}

void start_program(Kernel& kernel) {
  const auto command = std::make_shared<Command>(
      Command{.input = kernel.input, .output = kernel.output, .errors = kernel.errors});
  start_command(kernel, kernel.options.command, command);
  kernel.first_process = command->first_process;
}

void start_command(Kernel& kernel, const ChildCommand& line,
                   const std::shared_ptr<Command>& command) {
  if (++kernel.commands_started == 1) kernel.instruments = Instruments::make(kernel);
  Launch how{.arguments = words_of(line),
             .vdso = kernel.vdso.descriptor(),
             .has_instruments = kernel.instruments != nullptr};
  try {
    if (how.arguments.empty()) throw std::system_error(ENOENT, std::generic_category());
    const FileTree& files = *kernel.options.files;
    const RootFiles* const root = files.root_files();
    const PackedHost* const packed = PackedHost::active();
    how.directory = files.is_in_image() ? "/" : start_directory(line);
    const bool starts_on_host =
        root == nullptr || root->start_directory.empty() ||
        (!root->has_image() && command->purpose == CommandPurpose::kOfScenario);
    const std::string directory =
        starts_on_host ? files.shown(how.directory) : root->start_directory;
    for (std::string& word : how.arguments) word = revealed(files.shown(word));
    if (!files.is_in_image())
      how.executable = find_on_path(how.arguments.front(), how.directory, line.environment);
    how.environment = environment_of(kernel, line, directory);
    if (packed != nullptr) how.directory = packed->program_folder;
    pin_supervisor();
    const Tracee tracee = launch(how);
    Process& process = add_first_process(kernel, command, tracee.id(), directory);
    Thread& thread = kernel.add_thread(process, process.id, tracee.id());
    thread.tracee = tracee;
    thread.lineage = std::to_string(kernel.commands_started);
    if (root != nullptr || files.closed() != nullptr || packed != nullptr)
      return execute_in_tree(kernel, thread, how);
    const Location file{
        .path = (std::filesystem::path(how.directory) / how.executable).lexically_normal()};
    const int64_t result =
        load_image(kernel, thread, tracee.registers().call(), {file, how.executable});
    if (result < 0) throw std::system_error(static_cast<int>(-result), std::generic_category());
  } catch (const std::system_error& error) {
    const std::string complaint = complaint_about(line);
    throw ChildFailure("could not be started: " + (complaint.empty() ? error.what() : complaint));
  }
}

}  // namespace seedbed::guest
