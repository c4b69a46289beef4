// The rules that bound the public interface (docs/reference/compatibility.md).
#pragma once

#include <vector>

#include "tests/tidy/finding.h"

namespace seedbed::tidy {

// Checks the manifest of public headers, tools/dev/cmake/public_headers.txt, against `tree`:
//
// 1. Each file in the manifest exists and is listed once.
// 2. Each header that a release installed (tests/released/headers*.txt) is in the manifest, or has
//    a row in moved_headers.txt. The target of each such row is in the manifest.
// 3. Public headers and schemas, guides, and what learners copy include only public headers.
Findings check_public_interface(const std::vector<SourceFile>& tree);

}  // namespace seedbed::tidy
