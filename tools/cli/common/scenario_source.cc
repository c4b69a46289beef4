#include "tools/cli/common/scenario_source.h"

#include "sim/compose/host_databases.h"
#include "sim/compose/project.h"
#include "sim/run/field_place.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed {

LoadedScenario load_scenario_file(const ScenarioFile& file, const std::string& place,
                                  const Context& context) {
  if (compose_file::is_compose_file(file.path)) return load_compose_scenario(file, context);
  const std::string text = plain_text(read_file(file.path));
  LoadedScenario loaded{
      parse_unvalidated_scenario(text, file.name, place, context.protocols),
      [text, place](std::string_view field) { return place_of_field(text, place, field); }};
  const size_t line = std::stoul(place_of_field(text, "", "options").substr(1));  // ":LINE:COLUMN"
  compose_file::add_host_databases(loaded.scenario, absolute(file.path).parent_path(),
                                   {std::make_shared<const std::string>(place), line});
  finish_scenario(loaded.scenario, text, place);
  return loaded;
}

}  // namespace seedbed
