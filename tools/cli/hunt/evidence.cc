#include "tools/cli/hunt/evidence.h"

namespace seedbed {

Json evidence_json(const Hunt& /*hunt*/) { return Json::array(); }

void add_evidence(Page& /*page*/, const Hunt& /*hunt*/) {}

}  // namespace seedbed
