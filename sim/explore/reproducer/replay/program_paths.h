// The paths in a reproducer of users' programs: their directories, and the scenario's file.
//
// In memory a relative path starts at the working directory. In a file it starts at the folder of
// the programs, and the file says where that folder is. An absolute path is written in a form that
// holds in another checkout if it leads into the project or into Seedbed's ready scenarios.
#pragma once

#include <string>

#include "sim/explore/reproducer.pb.h"
#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// Prepares the reproducer to be written to `file`, and returns the folder for that file to name.
explore::ProgramFolder start_paths_at_folder(Reproducer& reproducer, const std::string& file);

// The inverse, for a reproducer that was read from `file`. `folder` is null if the file names none:
// its paths then start at the working directory in which it was recorded. If the programs are not
// where the file says, as after it was copied to another depth, they are looked for from each
// folder above the file and from the working directory.
void start_paths_here(Reproducer& reproducer, const explore::ProgramFolder* folder,
                      const std::string& file);

// The way from the folder of `file` to `target`.
std::string way_from_file(const std::string& file, const std::string& target);

// Makes the directory of each program absolute, and the scenario's file, as a bundle needs them.
void make_paths_absolute(Reproducer& reproducer);

// The inverse: moves those paths to the checkout around `file` or the working directory. They stay
// if neither has a file of the project.
void move_into_checkout(Reproducer& packed, const std::string& file);

// Gives each program of `to` the directory that the program at the same position has in `from`.
void copy_directories(const run::Scenario& from, run::Scenario& to);

}  // namespace seedbed
