// Shows test templates where their commands expect them: below /opt/antithesis.
#pragma once

#include <vector>

#include "sim/os/process/test_template.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::servers {

// Links each template to /opt/antithesis/test/v1/NAME in `files`. If the templates lie in a folder
// ROOT/test/v1, ROOT becomes /opt/antithesis instead. Throws guest::CallError.
void link_templates(const std::vector<TestTemplate>& templates, guest::FileTree& files);

}  // namespace seedbed::servers
