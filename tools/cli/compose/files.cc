#include "tools/cli/compose/files.h"

#include <fmt/format.h>

#include "sim/driver/load/compose_files.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/gate.h"
#include "sim/programs/compose/project.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/safe_output.h"

namespace seedbed {
namespace {

Json json_of_mount(const compose_file::Mount& mount) {
  if (mount.key != "volumes") {
    return {{"target", mount.target}, {"file", mount.source.empty() ? Json() : Json(mount.source)}};
  }
  return {{"type", mount.type},
          {"source", mount.source},
          {"target", mount.target},
          {"read_only", mount.is_read_only}};
}

// The fields have the names of `docker compose config --format json`, except for `aliases`.
Json json_of_service(const compose_file::Service& service) {
  const auto words = [](const std::optional<compose_file::Words>& given) {
    return given ? Json(*given) : Json();
  };
  Json json{{"image", service.image},
            {"build", {{"context", service.build_context}}},
            {"entrypoint", words(service.entrypoint)},
            {"command", words(service.command)},
            {"environment", service.environment},
            {"working_dir", service.keys["working_dir"].text()},
            {"user", service.keys["user"].text()},
            {"healthcheck", {{"test", service.health_test}}},
            {"restart", service.restart},
            {"scale", service.replicas},
            {"networks", service.networks},
            {"aliases", service.aliases},
            {"depends_on", Json::object()}};
  for (const compose_file::Dependency& dependency : service.depends_on)
    json["depends_on"][dependency.service]["condition"] = dependency.condition;
  for (const char* const key : {"volumes", "secrets", "configs"}) json[key] = Json::array();
  for (const compose_file::Mount& mount : service.mounts)
    json[mount.key].push_back(json_of_mount(mount));
  return json;
}

}  // namespace

int print_compose_project(const ComposeArguments& arguments, const Context& context) {
  const std::vector<std::filesystem::path> files(arguments.files.begin(), arguments.files.end());
  const DriverContext driver = context.driver();
  if (arguments.json) {
    const compose_file::Project project = compose_file::read_project(files, variables_of_process());
    for (const compose_file::Warning& warning : project.warnings) driver.warn(warning.line);
    Json json;
    for (const compose_file::Service& service : project.services)
      json["services"][service.name] = json_of_service(service);
    print_file_content(dump(json));  // with the real secrets, as Docker prints them
  } else {
    const Scenario scenario = equivalent_scenario(files, {.images = arguments.images}, driver);
    if (arguments.requests) {
      print_file_content(requests_as_http_file(scenario, driver));
    } else {
      fmt::print("{}", concealed_fields(to_text(scenario)));
    }
  }
  return kExitExpected;
}

}  // namespace seedbed
