#include "sim/os/image/fetch.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdio>
#include <fstream>
#include <functional>
#include <map>
#include <system_error>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/os/image/cache.h"
#include "sim/os/image/streams.h"
#include "sim/os/process/host/tool.h"
#include "sim/os/process/quoted_word.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed::container {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds kTimeToAnswer(30);

bool is_image_name(std::string_view name) {
  const auto is_alphanumeric = [](char c) { return std::isalnum(static_cast<unsigned char>(c)); };
  return !name.empty() && is_alphanumeric(name.front()) && std::ranges::all_of(name, [&](char c) {
    return is_alphanumeric(c) || std::string_view("._-/:@").find(c) != std::string_view::npos;
  });
}

void show_lines(std::vector<std::string>& lines) {
  for (std::string& line : std::exchange(lines, {})) {
    std::ranges::replace_if(
        line, [](unsigned char c) { return c < ' '; }, ' ');
    fmt::print(stderr, "  {}\n", masked(line));
  }
}

// Returns the output of a command that changes nothing. Throws ConfigError unless it succeeds.
std::string ask_tool(const std::string& line) {
  const ToolResult result = run_tool({.line = line}, {.timeout = kTimeToAnswer});
  if (result.has_succeeded) return result.output;
  throw ConfigError(fmt::format("`{}` {}: {:?}", line, result.end,
                                result.last_lines.empty() ? "" : result.last_lines.back()));
}

// Runs `line` in `folder`, and shows its output if it takes long or fails. Throws ConfigError.
void run_with_progress(const std::string& line, const fs::path& folder) {
  const auto quiet_until = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  const auto show_if_late = [&](std::vector<std::string>& lines) {
    if (std::chrono::steady_clock::now() > quiet_until) show_lines(lines);
  };
  // An attestation has the time of the build, so it would give each build another id.
  ToolResult result =
      run_tool({line, folder, {"BUILDX_NO_DEFAULT_ATTESTATIONS=1"}}, {.on_progress = show_if_late});
  if (result.has_succeeded) return show_if_late(result.last_lines);
  show_lines(result.last_lines);
  throw ConfigError(fmt::format("`{}` {}; its output is above", line, result.end));
}

// Nothing if `tool` can be used. Otherwise the reason, which is empty if it is not installed.
const std::optional<std::string>& obstacle_of(const std::string& tool) {
  static std::map<std::string, std::optional<std::string>> obstacles;
  const auto [entry, is_new] = obstacles.try_emplace(tool, "");
  if (!is_new || find_on_path(tool, "", {}) == tool) return entry->second;
  try {
    if (tool != "skopeo") ask_tool(tool + " version");  // which asks the daemon too
    entry->second.reset();
  } catch (const ConfigError& error) {
    entry->second = error.what();
  }
  return entry->second;
}

// Calls `attempt` with each of the `tools` that answers, until one call does not throw ConfigError.
// `need` says what is missing if none answers.
OfferedImage from_first_working(const std::vector<std::string>& tools, std::string need,
                                const std::function<OfferedImage(const std::string&)>& attempt) {
  std::vector<std::string> failures;
  for (const std::string& tool : tools) {
    if (const std::optional<std::string>& obstacle = obstacle_of(tool)) {
      if (!obstacle->empty()) need += fmt::format(", and {} does not answer ({})", tool, *obstacle);
      continue;
    }
    try {
      return attempt(tool);
    } catch (const ConfigError& error) {
      failures.emplace_back(error.what());
    }
  }
  if (!failures.empty()) throw ConfigError(join_with(failures, "; "));
  throw ConfigError(
      need +
      ". A Compose service can instead name an archive in `x-seedbed: {image: PATH}`, or a "
      "program of the host in `x-seedbed: {command: PROGRAM ARGUMENTS}`");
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
    run_with_progress(in_docker_format, folder);
  } catch (const ConfigError&) {
    std::error_code ignored;
    fs::remove(folder / kArchiveName, ignored);
    run_with_progress(in_oci_format, folder);
  }
}

// `reference` is an id or a name.
OfferedImage offer_of_engine(const std::string& tool, const std::string& reference) {
  const std::string save = fmt::format("{} save -o {} ", tool, kArchiveName);
  return {reference, [=](const fs::path& folder) {
            if (tool == "docker") return run_with_progress(save + reference, folder);
            save_in_either_format(save + reference, save + "--format oci-archive " + reference,
                                  folder);
          }};
}

OfferedImage find_in_registry(const std::string& name) {
  const std::string address = "docker://" + without_needless_tag(name);
  const std::string manifest = ask_tool("skopeo inspect --raw " + address);
  return {manifest.empty() ? "" : digest_of(manifest), [=](const fs::path& folder) {
            save_in_either_format(
                fmt::format("skopeo copy {} docker-archive:{}", address, kArchiveName),
                fmt::format("skopeo copy {} oci-archive:{}", address, kArchiveName), folder);
          }};
}

OfferedImage find_in_engine(const std::string& tool, const std::string& name) {
  std::string id = ask_tool(tool + " image inspect --format {{.Id}} " + name);
  id.erase(id.find_last_not_of('\n') + 1);
  return is_image_name(id) ? offer_of_engine(tool, id)
                           : OfferedImage{"", offer_of_engine(tool, name).save};
}

OfferedImage find_or_pull(const std::string& tool, const std::string& name) {
  try {
    return find_in_engine(tool, name);
  } catch (const ConfigError&) {
    fmt::print(stderr, "getting the image {} with {}\n", name, tool);
    run_with_progress(fmt::format("{} pull {}", tool, name), {});
  }
  return {"", offer_of_engine(tool, name).save};
}

OfferedImage build_with(const std::string& tool, const BuildRecipe& recipe) {
  fmt::print(stderr, "building the image of {} with {}\n", recipe.context, tool);
  std::string line = tool + " build --iidfile=id";
  if (tool == "podman") line += " --format=docker";  // its own format has no HEALTHCHECK
  if (!recipe.dockerfile.empty())
    line += " --file=" + as_one_word(fs::path(recipe.context) / recipe.dockerfile);
  if (!recipe.target.empty()) line += " --target=" + as_one_word(recipe.target);
  for (const std::string& argument : recipe.arguments)
    line += " --build-arg=" + as_one_word(argument);
  const UnfinishedFolder folder;
  run_with_progress(line + " " + as_one_word(recipe.context), folder.path());
  std::string id;
  std::ifstream(folder.path() + "/id") >> id;
  if (!is_image_name(id)) throw ConfigError(tool + " wrote no id of an image");
  return offer_of_engine(tool, id);
}

}  // namespace

bool has_engine() { return !obstacle_of("docker") || !obstacle_of("podman"); }

OfferedImage find_image(const std::string& name, MayPull may_pull) {
  if (!is_image_name(name)) throw ConfigError("that is no name of an image");
  return from_first_working(
      {"docker", "podman", "skopeo"}, "getting it takes docker, podman or skopeo on the PATH",
      [&](const std::string& tool) {
        if (tool == "skopeo") return find_in_registry(name);
        return may_pull == MayPull::kYes ? find_or_pull(tool, name) : find_in_engine(tool, name);
      });
}

OfferedImage build_image(const BuildRecipe& recipe) {
  return from_first_working({"docker", "podman"}, "building it takes docker or podman on the PATH",
                            [&](const std::string& tool) { return build_with(tool, recipe); });
}

}  // namespace seedbed::container
