#include "sim/run/native/own_code.h"

#include <cxxabi.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <span>
#include <string_view>

#if !defined(__EMSCRIPTEN__)
#include <dlfcn.h>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <link.h>
#include <unistd.h>
#endif

namespace seedbed {
namespace {

void replace_all(std::string& text, std::string_view from, std::string_view to) {
  for (size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
}

// Removes parameters, template arguments, tags and the type of the result.
std::string without_types(std::string name) {
  for (const std::string_view noise : {"(anonymous namespace)::", "guard variable for ", " const"})
    replace_all(name, noise, "");
  replace_all(name, "{lambda", "lambda{");
  replace_all(name, "::operator()", "");
  std::string bare;
  int depth = 0;
  for (size_t i = 0; i < name.size(); ++i) {
    const char c = name[i];
    if (depth == 0 && bare.ends_with("operator"))
      return bare + name.substr(i, name.find('(', i) - i);
    if (std::string_view("(<{[").find(c) != std::string_view::npos) {
      ++depth;
    } else if (std::string_view(")>}]").find(c) != std::string_view::npos) {
      --depth;
    } else if (depth == 0 && c != ' ') {
      bare += c;
    } else if (depth == 0 && name[i + 1] != '[') {  // not before "[clone .cold]"
      bare.clear();
    }
  }
  return bare;
}

std::string demangled(const char* name) {
  const std::unique_ptr<char, void (*)(void*)> text(
      abi::__cxa_demangle(name, nullptr, nullptr, nullptr), std::free);
  return text == nullptr ? name : without_types(text.get());
}

}  // namespace

std::string source_name_of_symbol(const char* symbol) {
  // The compiler gives its copies of a function suffixes, and the linker adds versions.
  const std::string_view whole(symbol);
  std::string name(whole.substr(0, whole.find_first_of(".@")));
  return name.starts_with("_Z") ? demangled(name.c_str()) : name;
}

std::string source_name_of_type(const char* type) { return demangled(type); }

#if defined(__EMSCRIPTEN__)

const std::vector<SourceFrame>& source_frames_at(const void* /*address*/) {
  static const std::vector<SourceFrame> none;
  return none;
}

const std::vector<OwnVariable>& own_variables() {
  static const std::vector<OwnVariable> none;
  return none;
}

#else

namespace {

// The standard search for separate debug files may ask a server.
int find_no_debug_file(Dwfl_Module*, void**, const char*, Dwarf_Addr, const char*, const char*,
                       GElf_Word, char**) {
  return -1;
}

// Null if the address lies in no file.
Dwfl_Module* module_at(Dwarf_Addr address) {
  static const Dwfl_Callbacks callbacks{.find_elf = dwfl_linux_proc_find_elf,
                                        .find_debuginfo = find_no_debug_file};
  static Dwfl* const session = [] {
    Dwfl* const files = dwfl_begin(&callbacks);
    if (files == nullptr) return files;
    dwfl_linux_proc_report(files, getpid());
    dwfl_report_end(files, nullptr, nullptr);
    return files;
  }();
  return session == nullptr ? nullptr : dwfl_addrmodule(session, address);
}

// Clang writes no table of address ranges, so this asks each unit.
Dwarf_Die* unit_at(Dwfl_Module* module, Dwarf_Addr address, Dwarf_Addr& bias) {
  Dwarf_Die* unit = nullptr;
  do {
    unit = dwfl_module_nextcu(module, unit, &bias);
  } while (unit != nullptr && dwarf_haspc(unit, address - bias) <= 0);
  return unit;
}

std::string name_of_inlined(Dwarf_Die& call) {
  Dwarf_Attribute attribute;
  if (const char* symbol =
          dwarf_formstring(dwarf_attr_integrate(&call, DW_AT_linkage_name, &attribute)))
    return source_name_of_symbol(symbol);
  const char* const name = dwarf_diename(&call);
  if (name == nullptr) return "";
  return std::string_view(name) == "operator()" ? "lambda" : without_types(name);
}

// Sets the file and line of `caller` to those of an inlined call.
void place_at_call(Dwarf_Die& unit, Dwarf_Die& call, SourceFrame& caller) {
  Dwarf_Attribute attribute;
  Dwarf_Word file = 0;
  Dwarf_Word line = 0;
  Dwarf_Files* files = nullptr;
  dwarf_formudata(dwarf_attr(&call, DW_AT_call_file, &attribute), &file);
  dwarf_formudata(dwarf_attr(&call, DW_AT_call_line, &attribute), &line);
  const char* const name = dwarf_getsrcfiles(&unit, &files, nullptr) == 0
                               ? dwarf_filesrc(files, file, nullptr, nullptr)
                               : nullptr;
  caller.file = name == nullptr ? "" : name;
  caller.line = static_cast<int>(line);
}

// Appends the inlined calls below `scope` that contain `address`, the outermost first. The code of
// a lambda lies outside of the function in which it is declared, so no subtree can be skipped.
bool find_inlined_calls(Dwarf_Die& scope, Dwarf_Addr address, std::vector<Dwarf_Die>& calls) {
  Dwarf_Die child;
  for (int status = dwarf_child(&scope, &child); status == 0;
       status = dwarf_siblingof(&child, &child)) {
    const bool contains = dwarf_haspc(&child, address) > 0;
    if (contains && dwarf_tag(&child) == DW_TAG_inlined_subroutine) calls.push_back(child);
    if (find_inlined_calls(child, address, calls) || contains) return true;
  }
  return false;
}

std::vector<SourceFrame> read_frames_at(Dwarf_Addr address) {
  Dwfl_Module* const module = module_at(address);
  if (module == nullptr) return {};
  const std::string_view path =
      dwfl_module_info(module, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr);
  SourceFrame frame{.object = std::string(path.substr(path.rfind('/') + 1))};
  std::vector<SourceFrame> frames;
  Dwarf_Addr bias = 0;
  if (Dwarf_Die* const unit = unit_at(module, address, bias)) {
    if (Dwarf_Line* const line = dwarf_getsrc_die(unit, address - bias)) {
      if (const char* file = dwarf_linesrc(line, nullptr, nullptr)) frame.file = file;
      dwarf_lineno(line, &frame.line);
    }
    std::vector<Dwarf_Die> calls;
    find_inlined_calls(*unit, address - bias, calls);
    for (; !calls.empty(); calls.pop_back()) {
      frame.function = name_of_inlined(calls.back());
      frames.push_back(frame);
      place_at_call(*unit, calls.back(), frame);
    }
  }
  const char* const symbol = dwfl_module_addrname(module, address);
  frame.function = symbol == nullptr ? "" : source_name_of_symbol(symbol);
  frames.push_back(frame);
  return frames;
}

std::vector<OwnVariable> read_variables() {
  // AddressSanitizer counts a zone that nobody may read into the size of each variable. A user's
  // program may have it although this library does not.
  if (dlsym(RTLD_DEFAULT, "__asan_init") != nullptr) return {};
  // The first object is the executable.
  dl_phdr_info program{};
  dl_iterate_phdr(
      [](dl_phdr_info* info, size_t, void* first) {
        *static_cast<dl_phdr_info*>(first) = *info;
        return 1;
      },
      &program);
  Dwfl_Module* const module = module_at(reinterpret_cast<Dwarf_Addr>(program.dlpi_phdr));
  if (module == nullptr) return {};
  // The dynamic linker writes the tables of this range, and then makes it read-only.
  Dwarf_Addr first_writable = 0;
  for (const auto& segment : std::span(program.dlpi_phdr, program.dlpi_phnum)) {
    if (segment.p_type == PT_GNU_RELRO || (segment.p_type == PT_LOAD && !(segment.p_flags & PF_W)))
      first_writable = std::max(first_writable, segment.p_vaddr + segment.p_memsz);
  }
  std::vector<OwnVariable> variables;
  for (int i = 0, count = dwfl_module_getsymtab(module); i < count; ++i) {
    GElf_Sym symbol;
    GElf_Addr address = 0;
    const char* const name =
        dwfl_module_getsym_info(module, i, &symbol, &address, nullptr, nullptr, nullptr);
    if (name == nullptr || symbol.st_size == 0 || symbol.st_shndx == SHN_UNDEF) continue;
    const int type = GELF_ST_TYPE(symbol.st_info);
    if (type == STT_TLS && program.dlpi_tls_data != nullptr) {
      address = reinterpret_cast<GElf_Addr>(program.dlpi_tls_data) + symbol.st_value;
    } else if (type != STT_OBJECT || symbol.st_value < first_writable) {
      continue;
    }
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    variables.push_back({reinterpret_cast<std::byte*>(address), symbol.st_size, name});
  }
  std::ranges::sort(variables, {}, &OwnVariable::begin);
  return variables;
}

}  // namespace

const std::vector<SourceFrame>& source_frames_at(const void* address) {
  static std::map<const void*, std::vector<SourceFrame> > known;
  const auto [entry, is_new] = known.try_emplace(address);
  if (is_new) entry->second = read_frames_at(reinterpret_cast<Dwarf_Addr>(address));
  return entry->second;
}

const std::vector<OwnVariable>& own_variables() {
  static const std::vector<OwnVariable> variables = read_variables();
  return variables;
}

#endif

}  // namespace seedbed
