// Starts programs and loads their executables, so that they begin the same in every run.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

// Starts the command of `kernel` as its first process. Throws ChildFailure.
void start_program(Kernel& kernel);
// Starts a process with the streams of `command`. Throws ChildFailure.
void start_command(Kernel& kernel, const ChildCommand& line,
                   const std::shared_ptr<Command>& command);

struct PackedProgram;

struct Image {
  // The file that the kernel executes.
  const Location& first_file() const { return loader ? *loader : file; }

  Location file;
  std::string name;                               // the path that the program gave
  std::optional<Location> loader = std::nullopt;  // see root/loader.h
  const PackedProgram* packed_program = nullptr;  // see root/packed_host.h
};

SystemCall call_that_maps_vdso();
// Adds an executable to the inputs in the log, unless it is part of a container image.
void note_executed(Kernel& kernel, const Location& file);
// Seedbed keeps the files of images and bundles in its cache, and those of nodes in the temporary
// folder. Throws a ChildFailure that blames the host if `file` lies there on a mount with `noexec`.
void require_executable_on_host(const Location& file);

// Makes `thread` execute `call`, an execve of `image` by a path that is no shorter than its name.
// Returns a negative errno, or 0 if the thread is ready to run the first instruction of the image.
int64_t load_image(Kernel& kernel, Thread& thread, const SystemCall& call, const Image& image);

}  // namespace seedbed::guest
