#include "tests/tidy/global_rules.h"

#include <algorithm>
#include <string>

#include "tests/pattern/pattern.h"
#include "tests/tidy/text.h"

namespace seedbed::tidy {
namespace {

struct AllowedGlobal {
  std::string_view path;
  std::string_view name;
  std::string_view reason;
};

constexpr AllowedGlobal kAllowedGlobals[] = {
    {"sim/os/image/fetch.cc", "obstacles", "a cache of why container engines cannot be used"},
    {"sim/os/image/image.cc", "loaded", "a cache of images"},
    {"sim/os/process/child.cc", "children",
     "a cache of started programs, for one view of the host"},
    {"sim/os/process/child.cc", "host_key", "names that view"},
    {"sim/os/process/host/host_view.cc", "view",
     "the machine; only the start of Seedbed sets its ready scenarios"},
    {"sim/os/process/host/program_inputs.h", "current_",
     "the inputs of the run in progress; only a scope sets it"},
    {"sim/os/process/node_programs.cc", "all",
     "the nodes that are alive, for a debugger; empty between runs"},
    {"sim/os/secrets/secrets.cc", "secrets", "all output of the process must be masked"},
    {"sim/os/process/temporary_root.cc", "root_of_command", "a signal handler removes it"},
    {"sim/os/process/temporary_root.cc", "owner_of_root",
     "that handler must not remove it in a fork"},
    {"sim/os/process/temporary_root.cc", "folder", "the temporary folder of a worker process"},
    {"sim/driver/files/output_file.cc", "unfinished_file", "a signal handler removes it"},
    {"sim/driver/files/output_file.cc", "files", "a command may replace what it has written"},
    {"sim/driver/load/files_read.cc", "inputs", "no output of a command may replace its input"},
    {"sim/os/supervisor/cache.cc", "known",
     "a cache of started programs, for one view of the host"},
    {"sim/os/supervisor/code/binary.cc", "cache", "a cache of parsed files"},
    {"sim/os/supervisor/code/large_stack.cc", "pool", "memory that is reused"},
    {"sim/os/supervisor/data/saved_files.h", "active_",
     "a process holds at most one snapshot, for all its life"},
    {"sim/os/supervisor/guest.cc", "shortage_of_probe",
     "the cached answer of the machine to the first trace"},
    {"sim/os/supervisor/kernel.cc", "kernels",
     "the nodes that are alive, all of which a snapshot must copy"},
    {"sim/os/supervisor/spin/spin_sites.cc", "shapes", "decides only how soon a loop is examined"},
    {"sim/os/supervisor/trace/affinity.cc", "state", "the processors of this process"},
    {"sim/os/supervisor/trace/arch.cc", "answers", "a cache of the host's answers to cpuid"},
    {"sim/os/supervisor/trace/matched_traps.cc", "trap_state", "signal state"},
    {"sim/os/supervisor/trace/ticker.cc", "timer", "signal state"},
    {"sim/os/supervisor/trace/ticker.cc", "owner", "a fork inherits no timer"},
    {"sim/programs/disk/image.cc", "images", "a cache, whose key has the view of the host"},
};

// The name of the variable that `line` defines, if it outlives a call and is mutable.
std::string global_in(std::string_view line, bool is_header) {
  static const Regex kDefinition(
      R"(^( *(?:static|thread_local) |(?=\w))([\w:<>,*& ]+[ *&])(\w+)(\[\w*\])?)"
      R"(( =|\{|;|\(.*\);$))");
  static const Regex kOther(
      R"(^(inline |constinit )*(constexpr|using|class|struct|enum|union|namespace|extern)"
      R"(|template|const [^*]*$|const .*\* const )\b.*)");
  RegexMatch match;
  if (!kDefinition.search(line, &match) || kOther.matches(match[2] + match[3])) return "";
  const bool is_function = match[5].starts_with('(') && (is_header || match[1].empty());
  return is_function || match[3] == "operator" ? "" : match[3];
}

}  // namespace

Findings mutable_globals(const SourceFile& file) {
  static const Regex kCovered("sim/(os|programs|driver)/.*");
  if (!is_cpp(file.path) || !kCovered.matches(file.path)) return {};
  const std::string code = without_directives(code_only(file.text));
  Findings findings;
  int number = 0;
  for (const std::string_view line : lines(code)) {
    ++number;
    if (std::string name = global_in(line, file.path.ends_with(".h")); !name.empty())
      findings.push_back({file.path, number, "mutable-global", std::move(name)});
  }
  return findings;
}

Findings check_mutable_globals(const std::vector<SourceFile>& tree) {
  Findings findings;
  for (const SourceFile& file : tree) {
    for (Finding& found : mutable_globals(file)) findings.push_back(std::move(found));
  }
  for (const AllowedGlobal& allowed : kAllowedGlobals) {
    const auto found = std::ranges::find_if(findings, [&](const Finding& one) {
      return one.path == allowed.path && one.message == allowed.name;
    });
    if (found != findings.end()) {
      findings.erase(found);
    } else {
      findings.push_back({std::string(allowed.path), 0, "mutable-global",
                          std::string(allowed.name) + " is listed, but gone"});
    }
  }
  return findings;
}

}  // namespace seedbed::tidy
