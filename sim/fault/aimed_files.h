// Faults of disks that damage only the files of real servers that match Fault::files.
#pragma once

#include <string>
#include <string_view>

#include "sim/fault/catalogue.h"

namespace seedbed {

// Why `fault` cannot have the pattern `files`; empty if it can.
std::string complaint_about_files(const FaultInfo& fault, std::string_view files);

// True if the stage's fault has a pattern, and cannot begin for lack of a file. A note says so.
bool lacks_files(const Stage& stage);

// The effects of faults with a pattern, on one of their targets.
void rot_files(const Stage& stage, NodeId target, uint64_t bits, uint64_t sectors);
void worsen_files(const Stage& stage, NodeId target, const DiskTrouble& trouble);
void ease_files(const Stage& stage, NodeId target);

}  // namespace seedbed
