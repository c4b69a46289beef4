// The rule that bounds the public interface (docs/reference/compatibility.md).
#pragma once

#include <vector>

#include "tests/tidy/finding.h"

namespace seedbed::tidy {

// Checks that tools/dev/cmake/public_headers.txt lists exactly these files of `tree`, each once:
//
// 1. The headers and schemas that the manual, its examples and the templates include.
// 2. The headers that a page of the manual names by their path.
// 3. The spec.h of each protocol.
// 4. Whatever those include.
Findings check_public_interface(const std::vector<SourceFile>& tree);

}  // namespace seedbed::tidy
