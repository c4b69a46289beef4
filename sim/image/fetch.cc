#include "sim/image/fetch.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdio>
#include <fstream>
#include <functional>
#include <system_error>

#include "sim/child/quoted_word.h"
#include "sim/child/spawned.h"
#include "sim/child/variables.h"
#include "sim/core/check.h"
#include "sim/image/cache.h"
#include "sim/image/streams.h"

namespace seedbed::container {
namespace {

namespace fs = std::filesystem;

constexpr const char* kArchiveName = "image.tar";

bool is_image_name(std::string_view name) {
  const auto is_alphanumeric = [](char c) { return std::isalnum(static_cast<unsigned char>(c)); };
  return !name.empty() && is_alphanumeric(name.front()) && std::ranges::all_of(name, [&](char c) {
    return is_alphanumeric(c) || std::string_view("._-/:@").find(c) != std::string_view::npos;
  });
}

// Runs `line` in `folder`. Throws ConfigError unless it succeeds.
void run_tool(const std::string& line, const fs::path& folder) {
  constexpr size_t kKeptBytes = 1000;
  constexpr int kPauseMs = 20;
  std::string output;
  std::optional<std::string> end;
  try {
    // An attestation has the time of the build, so it would give each build another id.
    Spawned tool({.line = line, .directory = folder}, "BUILDX_NO_DEFAULT_ATTESTATIONS=1");
    tool.close_input();
    while (!end) {
      poll(nullptr, 0, kPauseMs);
      end = tool.how_it_ended();
      std::array<char, 4096> block{};
      for (const int pipe : {tool.output(), tool.errors()}) {
        for (ssize_t size = 0; (size = read(pipe, block.data(), block.size())) > 0;) {
          output.append(block.data(), size);
          output.erase(0, output.size() - std::min(output.size(), kKeptBytes));
        }
      }
    }
    if (tool.has_succeeded()) return;
  } catch (const std::system_error& error) {
    require_room_for_cache(error.code().value());
    end = error.what();
  }
  output.erase(output.find_last_not_of('\n') + 1);
  throw ConfigError(fmt::format("`{}` {}: {:?}", line, *end, output));
}

// The archive in the cache's folder `entry`. If that is absent, `write` must create the archive in
// the folder that it gets.
fs::path cached_archive(const std::string& entry,
                        const std::function<void(const fs::path&)>& write) {
  const auto fill = [&](const fs::path& folder) {
    write(folder);
    if (std::error_code ignored; !exists(folder / kArchiveName, ignored))
      throw ConfigError("the tool wrote no archive");
  };
  return cached_folder(entry, fill) / kArchiveName;
}

// Calls `attempt` with each of the `tools` on the PATH, until one call does not throw ConfigError.
// `need` says what is missing if there is no tool.
void with_first_working(const std::vector<std::string>& tools, std::string_view need,
                        const std::function<void(const std::string& tool)>& attempt) {
  std::string failures;
  for (const std::string& tool : tools) {
    if (find_on_path(tool, "", {}) == tool) continue;
    try {
      return attempt(tool);
    } catch (const ConfigError& error) {
      failures += fmt::format("{}{}", failures.empty() ? "" : "; ", error.what());
    }
  }
  throw ConfigError(fmt::format(
      "{}. A Compose service can instead name an archive in `x-seedbed: {{image: PATH}}`, or a "
      "program of the host in `x-seedbed: {{command: PROGRAM ARGUMENTS}}`",
      failures.empty() ? need : failures));
}

// skopeo refuses NAME:TAG@DIGEST. The digest alone names the image.
std::string without_needless_tag(const std::string& name) {
  const size_t digest = name.find('@');
  const size_t tag = name.find_last_of(":/", digest);
  const bool has_both = digest != std::string::npos && tag != std::string::npos && name[tag] == ':';
  return has_both ? name.substr(0, tag) + name.substr(digest) : name;
}

// Docker's format of archives cannot hold layers in zstd, and that of OCI has no health check. So
// the second is used only if the first fails.
void save_in_either_format(const std::string& in_docker_format, const std::string& in_oci_format,
                           const fs::path& folder) {
  try {
    run_tool(in_docker_format, folder);
  } catch (const ConfigError&) {
    std::error_code ignored;
    fs::remove(folder / kArchiveName, ignored);
    run_tool(in_oci_format, folder);
  }
}

void fetch(std::string_view tool, const std::string& name, const fs::path& folder) {
  fmt::print(stderr, "getting the image {} with {}\n", name, tool);
  std::error_code ignored;
  fs::remove(folder / kArchiveName, ignored);
  if (tool == "skopeo") {
    const std::string copy = "skopeo copy docker://" + without_needless_tag(name);
    return save_in_either_format(fmt::format("{} docker-archive:{}", copy, kArchiveName),
                                 fmt::format("{} oci-archive:{}", copy, kArchiveName), folder);
  }
  try {
    run_tool(fmt::format("{} image inspect {}", tool, name), folder);  // it may exist only here
  } catch (const ConfigError&) {
    run_tool(fmt::format("{} pull {}", tool, name), folder);
  }
  const std::string save = fmt::format("{} save -o {}", tool, kArchiveName);
  if (tool == "docker") return run_tool(fmt::format("{} {}", save, name), folder);
  save_in_either_format(fmt::format("{} {}", save, name),
                        fmt::format("{} --format oci-archive {}", save, name), folder);
}

// Returns the id of the image.
std::string build(const std::string& tool, const BuildRecipe& recipe) {
  fmt::print(stderr, "building the image of {} with {}\n", recipe.context, tool);
  std::string line = tool + " build --iidfile=id";
  if (!recipe.dockerfile.empty())
    line += " --file=" + as_one_word(fs::path(recipe.context) / recipe.dockerfile);
  if (!recipe.target.empty()) line += " --target=" + as_one_word(recipe.target);
  for (const std::string& argument : recipe.arguments)
    line += " --build-arg=" + as_one_word(argument);
  const UnfinishedFolder folder;
  run_tool(line + " " + as_one_word(recipe.context), folder.path());
  std::string id;
  std::ifstream(folder.path() + "/id") >> id;
  if (!is_image_name(id)) throw ConfigError(tool + " wrote no id of an image");
  return id;
}

}  // namespace

fs::path fetched_archive(const std::string& name) {
  if (!is_image_name(name)) throw ConfigError("that is no name of an image");
  return cached_archive("fetched-" + digits_of(digest_of(name)), [&](const fs::path& folder) {
    with_first_working({"docker", "podman", "skopeo"},
                       "getting it takes docker, podman or skopeo on the PATH",
                       [&](const std::string& tool) { fetch(tool, name, folder); });
  });
}

fs::path built_archive(const BuildRecipe& recipe) {
  fs::path archive;
  const auto build_and_save = [&](const std::string& tool) {
    const std::string id = build(tool, recipe);
    archive = cached_archive("built-" + digits_of(digest_of(id)), [&](const fs::path& folder) {
      run_tool(fmt::format("{} save -o {} {}", tool, kArchiveName, id), folder);
    });
  };
  with_first_working({"docker", "podman"}, "building it takes docker or podman on the PATH",
                     build_and_save);
  return archive;
}

}  // namespace seedbed::container
