// Stand-ins for sim/os/supervisor, sim/os/image and sim/programs/plan. No protocol of a lean
// program runs programs. The functions that every scenario reaches answer as they do for a scenario
// without programs. The others throw.
#include "sim/os/image/account.h"
#include "sim/os/image/image.h"
#include "sim/os/image/store.h"
#include "sim/os/supervisor/catalogue/catalogue.h"
#include "sim/os/supervisor/environment.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/run_inputs.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/os/supervisor/trace/launch.h"
#include "sim/programs/plan/program_plan.h"
#include "tools/cli/common/partial_program.h"

namespace seedbed::guest {

std::shared_ptr<const OutputLog> output_in(const std::shared_ptr<ProgramResults>&) {
  return nullptr;
}
std::string first_difference(const CallLog&, const CallLog&) { return ""; }

MachineFacts facts_of_machine() { throw PartsNotLinked(); }
bool may_use_rdrand(const std::string&) { throw PartsNotLinked(); }
std::optional<SourceSite> source_of_site(const std::string&, uint64_t) { throw PartsNotLinked(); }
std::vector<uint64_t> sites_like(const std::string&, const SourceSite&) { throw PartsNotLinked(); }

const Support& support() { throw PartsNotLinked(); }
Shortage shortage_behind_obstacle() { throw PartsNotLinked(); }
std::span<const CallDeclaration> call_declarations() { throw PartsNotLinked(); }
std::string_view name_of_support(CallSupport) { throw PartsNotLinked(); }
bool is_within(const std::string&, const std::string&) { throw PartsNotLinked(); }
std::string start_directory(const ChildCommand&) { throw PartsNotLinked(); }
std::vector<std::string> program_environment(const std::string&, uint64_t,
                                             const std::vector<std::string>&, int,
                                             const std::vector<std::string>*) {
  throw PartsNotLinked();
}

}  // namespace seedbed::guest

namespace seedbed::container {

std::shared_ptr<const Image> load_image(const ImageName&) { throw PartsNotLinked(); }
void trim_images() { throw PartsNotLinked(); }
Account account_of(const std::string&, const guest::PackedFiles&) { throw PartsNotLinked(); }

}  // namespace seedbed::container

namespace seedbed::programs {

ProgramPlan plan_of(const run::Scenario&, const google::protobuf::Message*) { return {}; }

}  // namespace seedbed::programs
