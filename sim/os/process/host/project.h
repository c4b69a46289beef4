// The project of a scenario: the folder with the user's own files, which lies elsewhere in each
// checkout. All paths are those of host_view().
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/command.h"

namespace seedbed {

// True if `path` is `folder` or lies below it. No path lies in an empty `folder`.
bool lies_in(std::string_view path, std::string_view folder);

// `text` with `replacement` wherever a path in it begins with `folder`.
std::string with_folder_replaced(std::string text, std::string_view folder,
                                 std::string_view replacement);

// The root of the repository of Git, Mercurial or Jujutsu around the canonical `folder`; empty if
// there is none.
std::string repository_of(const std::string& folder);

// The canonical folder of the project: the repository around the scenario's `directory`. Without
// one, it is the lowest folder that holds `directory`, those of `commands`, and their words that
// begin with "../". Seedbed's ready scenarios are a project of their own. Empty if `directory` is
// absent or the root.
std::string project_of(const std::string& directory, const std::vector<ChildCommand>& commands);

// The name of the installed package that has this file, or else empty. Packages lie in the folders
// `site-packages`, `dist-packages` and `node_modules`, also within a project.
std::string package_of(std::string_view path);

// Python keeps compiled modules in such a folder. They come and go, and hold paths and times.
inline constexpr std::string_view kCompiledModules = "__pycache__";
// The source of such a module; for any other file, `path` itself.
std::string source_of_module(const std::string& path);

}  // namespace seedbed
