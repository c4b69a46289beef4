#include "sim/os/process/native/tool_caches.h"

#include <pwd.h>
#include <unistd.h>

#include <array>
#include <string>

namespace seedbed {
namespace {

struct ToolCache {
  std::string_view tool;
  const char* variable;
  const char* in_home;  // without the variable; empty: below the cache of XDG
};

constexpr std::array kToolCaches{
    ToolCache{"xdg", "XDG_CACHE_HOME", ".cache"},
    ToolCache{"cargo", "CARGO_HOME", ".cargo"},
    ToolCache{"rustup", "RUSTUP_HOME", ".rustup"},
    ToolCache{"go", "GOCACHE", ""},
    ToolCache{"go", "GOMODCACHE", "go/pkg"},
    ToolCache{"maven", "MAVEN_USER_HOME", ".m2"},
    ToolCache{"gradle", "GRADLE_USER_HOME", ".gradle"},
    ToolCache{"npm", "npm_config_cache", ".npm"},
    ToolCache{"npm", "NPM_CONFIG_CACHE", ""},
    ToolCache{"pnpm", "PNPM_HOME", ".local/share/pnpm"},
    ToolCache{"yarn", "YARN_CACHE_FOLDER", ".yarn"},
    ToolCache{"corepack", "COREPACK_HOME", ""},
    ToolCache{"volta", "VOLTA_HOME", ".volta"},
    ToolCache{"ccache", "CCACHE_DIR", ".ccache"},
    ToolCache{"sccache", "SCCACHE_DIR", ""},
};

}  // namespace

std::vector<std::filesystem::path> caches_of_tool(std::string_view tool,
                                                  const Variables& variables) {
  const auto value_of = [&](const char* name) {
    const auto found = variables.find(name);
    return std::filesystem::path(found == variables.end() ? "" : found->second);
  };
  const passwd* const account = getpwuid(geteuid());
  std::vector<std::filesystem::path> folders;
  for (const ToolCache& cache : kToolCaches) {
    if (!tool.empty() && tool != cache.tool) continue;
    // The JVM takes the home folder from the account, and ignores HOME.
    const bool is_of_java = cache.tool == "maven" || cache.tool == "gradle";
    const std::filesystem::path home =
        is_of_java && account != nullptr ? account->pw_dir : value_of("HOME");
    if (!value_of(cache.variable).empty()) {
      folders.push_back(value_of(cache.variable));
    } else if (*cache.in_home != '\0' && !home.empty()) {
      folders.push_back(home / cache.in_home);
    }
  }
  return folders;
}

}  // namespace seedbed
