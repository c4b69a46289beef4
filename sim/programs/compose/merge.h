// Merges the values of a later Compose file into those of an earlier one.
#pragma once

#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

// Mappings are merged, and lists are joined. Any other value, and one with a tag, replaces the
// earlier one.
void merge(Tree& earlier, Tree later);

// Removes the values that have the tag `!reset`. Call it after the last merge.
void remove_reset_values(Tree& tree);

}  // namespace seedbed::compose_file
