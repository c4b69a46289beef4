// The checks of orchestrated sagas, beside the parts of a spec that all sagas share.
//
//   std::vector<CheckSpec> specs = checks_by_disks({"LogBeforeAct", "AllEnd"}, disks_of);
#pragma once

#include <initializer_list>
#include <string_view>
#include <vector>

#include "protocols/parts/shop/spec_shop.h"
#include "protocols/saga/checks/disks.h"
#include "protocols/saga/checks/requests.h"

namespace seedbed::saga {

// Like checks_of_sagas(), and also knows LogBeforeAct, AnswerDurable and OneToken.
std::vector<CheckSpec> checks_by_disks(std::initializer_list<std::string_view> names,
                                       const DisksOf& disks_of);

// AsRequested, for sagas whose inputs `matches` understands.
CheckSpec check_of_requests(const DisksOf& disks_of, InputMatches matches);

}  // namespace seedbed::saga
