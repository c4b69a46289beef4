// ExampleProject: a Compose project in a temporary folder, whose file `requests` a test writes.
//
//   EXPECT_EQ(ExampleProject().read("GET localhost:8080/a"), "GET api:8000/a\n");
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "protocols/servers/spec.h"
#include "sim/core/check.h"
#include "sim/driver/load/loader.h"
#include "sim/programs/requests/example_scenario.h"

namespace seedbed::examples {

// "POST api:8000/a | Name: value | body | variable=selection"
inline std::string line_of(const Request& request) {
  std::string line = request.method() + " " + request.role() + ":" +
                     std::to_string(request.port()) + request.target();
  for (const Header& header : request.header())
    line += " | " + header.name() + ": " + header.value();
  if (!request.body().empty()) line += " | " + request.body();
  for (const Capture& capture : request.capture())
    line += " | " + capture.variable() + "=" + capture.selection();
  return line + "\n";
}

class ExampleProject {
 public:
  ExampleProject() {
    write("compose.yaml", R"(services:
  api: {command: sleep 1000, ports: ["8080:8000"], container_name: shop}
  db: {image: mongo, command: sleep 1000, ports: ["27017"]}
x-seedbed: {requests: requests}
)");
  }
  ~ExampleProject() { remove_all(folder_); }
  ExampleProject(const ExampleProject&) = delete;
  ExampleProject& operator=(const ExampleProject&) = delete;

  void write(const std::string& name, const std::string& text) const {
    create_directories((folder_ / name).parent_path());
    std::ofstream(folder_ / name, std::ios::binary) << text;
  }

  LoadedScenario load(std::vector<std::string> settings = {},
                      const std::string& name = "compose.yaml") const {
    static const std::vector<ProtocolSpec> protocols{servers::spec()};
    const Draft draft =
        read_draft({.name = "it", .path = folder_ / name}, {}, {.protocols = protocols});
    return complete_draft(draft, {.settings = std::move(settings)});
  }

  Examples examples(const std::string& text) const {
    write("requests", text);
    return *examples_of(load().scenario);
  }

  // A line for each request, or the error without its folder.
  std::string read(const std::string& text) const try {
    const Examples all = examples(text);
    std::string lines;
    for (const Request& request : all.request()) lines += line_of(request);
    return lines;
  } catch (const ConfigError& error) {
    const std::string message = error.what();
    const std::string folder = folder_.filename().string() + "/";
    const size_t at = message.find(folder);
    return at == std::string::npos ? "no place: " + message : message.substr(at + folder.size());
  }

 private:
  std::filesystem::path folder_ = testing::TempDir() + "requests_" + std::to_string(getpid());
};

}  // namespace seedbed::examples
