// A script names the site of a stall by its offset in a file, which a rebuild changes. The manifest
// also has its function and line, by which the site is found again.
//
// Both functions take the files that the run of `result` has read.
#pragma once

#include <vector>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// Adds the sites of the script's stalls to the manifest, unless there are very many.
void add_sites_of_stalls(Reproducer& reproducer, const RunResult& result);

// A few versions of `script` whose stalls are at the sites that the present files have for the
// recorded lines, the likeliest first. None if no site has moved.
std::vector<run::Script> scripts_with_moved_stalls(const Reproducer& reproducer,
                                                   const run::Script& script,
                                                   const RunResult& result);

}  // namespace seedbed
