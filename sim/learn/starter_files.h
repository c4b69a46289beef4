// The texts with which a learner's folder begins.
#pragma once

#include <string>

#include "sim/learn/learn.pb.h"

namespace seedbed::learn {

// `pattern` is a language's skeleton.txt. The text between its lines <each> and </each> is repeated
// for each request type.
std::string filled_skeleton(const std::string& pattern, const Exercise& exercise);

// The `text` of a scenario of the course, for the folder scenarios/ beside the learner's program.
std::string with_learners_command(const std::string& text, const Language& language);

}  // namespace seedbed::learn
