// Assembly may keep data among its instructions. A byte is a site only if all of this holds:
// 1. Its function decodes into plausible instructions from its first byte exactly to its last.
// 2. Every jump into the function lands on one of these instructions, or just after a lock prefix.
// 3. No instruction reads the function's bytes. No instruction or relocation takes an address in
//    it other than a label: an entry, a landing pad, or the target of a jump or a jump table.
// 4. Control flows to the byte from an entry, a landing pad or a jump table. It does not flow past
//    a call that never returns, nor past one to whose next bytes any number in the file may point.
#include "sim/os/supervisor/code/site_finder.h"

#include <array>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/supervisor/code/byte_reader.h"
#include "sim/os/supervisor/code/instruction.h"

namespace seedbed::guest::code {
namespace {

class SiteFinder {
 public:
  SiteFinder(const ElfFile& file, const std::vector<Function>& functions, const Callees& callees)
      : file_(file),
        functions_(functions),
        callees_(callees),
        span_{functions.front().begin, functions.back().end},
        constants_{file.segment_of_type(PT_GNU_RELRO), file.section(".got"),
                   file.section(".got.plt")},
        has_fixed_address_(file.header().e_type == ET_EXEC),
        marks_(span_.size()) {}

  std::vector<CodeSite> find() {
    for (const Function& function : functions_) decode(function);
    follow_jump_tables();
    end_flow_before_possible_data();
    follow_control_flow();
    reject_functions_with_data();
    return reached_sites();
  }

 private:
  using Flow = Instruction::Flow;
  using Base = Instruction::Base;

  // The marks of a byte. The lowest four bits are CodeSite::Kind.
  static constexpr uint16_t kKinds = 0xf;
  static constexpr uint16_t kStart = 1 << 4;      // of an instruction
  static constexpr uint16_t kContinues = 1 << 5;  // with the function's next instruction
  static constexpr uint16_t kJumps = 1 << 6;      // and is in `jumps_`
  static constexpr uint16_t kAfterCall = 1 << 7;  // with only padding between
  static constexpr uint16_t kLabel = 1 << 8;
  static constexpr uint16_t kReached = 1 << 9;
  static constexpr uint16_t kRejected = 1 << 10;  // at the entry of a function that may hold data

  bool has(uint64_t address, uint16_t mark) const {
    return span_.contains(address) && (marks_[address - span_.begin] & mark) != 0;
  }
  uint16_t& marks_at(uint64_t address) {
    CHECK(span_.contains(address));
    return marks_[address - span_.begin];
  }

  void reject_function_at(uint64_t address) {
    if (const Function* function = find_range(functions_, address))
      marks_at(function->begin) |= kRejected;
  }

  void decode(const Function& function) {
    const std::string_view bytes = file_.bytes_at(function.begin).substr(0, function.size());
    CHECK(!bytes.empty() && bytes.size() == function.size());
    CHECK(!has(function.begin, kStart));  // functions are disjoint
    const size_t tables_before = tables_.size();
    bool jumps_indirectly = false;
    loaded_from_ = {};
    uint16_t inherited = function.is_cold_part ? 0 : CodeSite::kFunction;
    for (uint64_t at = function.begin; at < function.end;) {
      const Instruction instruction = decode_instruction(bytes.substr(at - function.begin), at);
      if (!instruction.is_plausible) reject_function_at(at);
      note_references(instruction, function);
      const Flow flow = instruction.flow;
      const Role role = role_of(instruction, function);
      const bool is_sync = instruction.is_atomic || role == Role::kSync;
      const bool continues = flow != Flow::kJump && flow != Flow::kStop &&
                             (flow != Flow::kCall || role != Role::kNoReturn);
      uint16_t& marks = marks_at(at);
      marks |= kStart | inherited;
      if (is_sync) marks |= CodeSite::kSync;
      if (role == Role::kMemory || accesses_shared_memory(instruction, function))
        marks |= CodeSite::kMemory;
      if (function.is_runtime || !instruction.may_stall)
        marks &= ~(CodeSite::kSync | CodeSite::kMemory);
      if (continues && at + instruction.length < function.end) marks |= kContinues;
      if (instruction.target != 0) {
        marks |= kJumps;
        CHECK(jumps_.empty() || jumps_.back().first < at);
        jumps_.emplace_back(at, instruction.target);
      }
      jumps_indirectly |= flow == Flow::kJump && instruction.target == 0;

      inherited &= instruction.is_nop ? kAfterCall : 0;
      if (is_sync && continues) inherited |= CodeSite::kSync;
      if (flow == Flow::kBranch || flow == Flow::kCall) inherited |= CodeSite::kBlock;
      if (flow == Flow::kCall || flow == Flow::kTrap) inherited |= kAfterCall;
      at += instruction.length;
      CHECK(at <= function.end);
    }
    if (!jumps_indirectly) tables_.resize(tables_before);
    if (has(function.begin, kRejected)) return;
    pending_.push_back(function.begin);
    pending_.insert(pending_.end(), function.landing_pads.begin(), function.landing_pads.end());
  }

  void note_references(const Instruction& instruction, const Function& function) {
    const uint64_t address = instruction.displacement;
    const bool is_relative = instruction.base == Base::kRip;
    if (instruction.accesses_memory && (is_relative || has_fixed_address_) &&
        span_.contains(address))
      reject_function_at(address);
    if (is_relative && !instruction.accesses_memory) {
      if (span_.contains(address)) taken_addresses_.push_back(address);
      tables_.emplace_back(address, function.begin);
    } else if (!is_relative && has_fixed_address_) {
      note_possible_address(address, function);
    }
    if (has_fixed_address_) note_possible_address(instruction.immediate, function);
    if (instruction.flow == Flow::kNext && instruction.first_register >= 0)
      loaded_from_[instruction.first_register] = is_relative ? address : 0;
  }

  void note_possible_address(uint64_t number, const Function& function) {
    if (number == 0 || file_.segment_at(number) == nullptr) return;
    if (span_.contains(number)) possible_pointers_.push_back(number);
    tables_.emplace_back(number, function.begin);
  }

  // The role of the function that the instruction calls or jumps to.
  Role role_of(const Instruction& instruction, const Function& function) const {
    const Flow flow = instruction.flow;
    if (flow != Flow::kCall && flow != Flow::kJump && flow != Flow::kBranch) return Role::kOther;
    // A call within a function serves to push the address of what follows it.
    if (function.contains(instruction.target))
      return instruction.target == function.begin ? Role::kOther : Role::kNoReturn;
    if (instruction.target != 0) return callees_.role_at(instruction.target);
    if (instruction.base == Base::kRip) return callees_.role_through(instruction.displacement);
    if (instruction.first_register < 0) return Role::kOther;
    // The register may have changed since it was loaded, so the guess must not end the flow.
    const Role guess = callees_.role_through(loaded_from_[instruction.first_register]);
    return guess == Role::kNoReturn ? Role::kOther : guess;
  }

  bool accesses_shared_memory(const Instruction& instruction, const Function& function) const {
    if (!instruction.accesses_memory) return false;
    switch (instruction.base) {
      case Base::kRsp:
      case Base::kThread: return false;
      case Base::kRbp: return !function.has_frame_pointer;
      case Base::kR14: return !function.is_go;  // the goroutine's `g`
      case Base::kRip: return !is_constant(instruction.displacement);
      default: return !has_fixed_address_ || !is_constant(instruction.displacement);
    }
  }

  bool is_constant(uint64_t address) const {
    for (const AddressRange& range : constants_) {
      if (range.contains(address)) return true;
    }
    const Elf64_Phdr* segment = file_.segment_at(address);
    return segment != nullptr && (segment->p_flags & PF_W) == 0;
  }

  // A table holds pointers, or 32-bit distances from its start. It ends before the next table.
  void follow_jump_tables() {
    std::sort(tables_.begin(), tables_.end());
    tables_.erase(std::unique(tables_.begin(), tables_.end()), tables_.end());
    for (const auto& [table, user] : tables_) {
      if (has(user, kRejected)) continue;
      const auto next = std::upper_bound(tables_.begin(), tables_.end(), Pair(table, UINT64_MAX));
      const AddressRange room{table, next == tables_.end() ? UINT64_MAX : next->first};
      const Function* const function = find_range(functions_, user);
      CHECK(function != nullptr && function->begin == user);
      for (const size_t width : {4, 8}) follow_jump_table(room, width, *function);
    }
  }

  void follow_jump_table(const AddressRange& room, size_t width, const Function& user) {
    const std::string_view bytes = file_.bytes_at(room.begin).substr(0, room.size());
    const size_t pending_before = pending_.size();
    size_t own_targets = 0;  // the others are in the function's cold part
    for (size_t at = 0; at + width <= bytes.size(); at += width) {
      const uint64_t target = width == 8 ? file_.pointer_at(room.begin + at)
                                         : room.begin + value_at<int32_t>(bytes, at);
      if (target == user.end) continue;  // LLVM's entry for an impossible case
      if (!has(target, kStart)) break;
      pending_.push_back(target);
      if (user.contains(target)) ++own_targets;
    }
    if (own_targets < 2) pending_.resize(pending_before);
  }

  void follow_control_flow() {
    while (!pending_.empty()) {
      uint64_t at = pending_.back();
      pending_.pop_back();
      if (!has(at, kStart)) {
        const bool skips_lock = has(at - 1, kStart) && file_.bytes_at(at - 1).starts_with('\xf0');
        if (!skips_lock) reject_function_at(at);
        continue;
      }
      marks_at(at) |= kLabel | CodeSite::kBlock;
      while (!has(at, kReached)) {
        marks_at(at) |= kReached;
        if (has(at, kJumps)) {
          const auto jump = std::lower_bound(jumps_.begin(), jumps_.end(), Pair(at, 0));
          CHECK(jump != jumps_.end() && jump->first == at);
          pending_.push_back(jump->second);
        }
        if (!has(at, kContinues)) break;
        ++at;
        while (!has(at, kStart)) ++at;
      }
    }
  }

  void reject_functions_with_data() {
    CHECK(pending_.empty());  // so every label is known
    for (const uint64_t address : taken_addresses_) {
      if (!has(address, kLabel)) reject_function_at(address);
    }
    for (const Relocation& relocation : file_.relocations()) {
      if (!has(relocation.target, kLabel)) reject_function_at(relocation.target);
    }
  }

  void end_flow_before_possible_data() {
    const auto check = [&](uint64_t pointer) {
      if (!has(pointer, kAfterCall) || find_range(functions_, pointer)->is_go) return;
      CHECK(has(pointer, kStart) && pointer > span_.begin);
      uint64_t previous = pointer - 1;
      while (!has(previous, kStart)) --previous;
      marks_at(previous) &= ~kContinues;
    };
    for (const uint64_t pointer : possible_pointers_) check(pointer);
    // Without a relocation of its own, a pointer cannot be told from a number.
    constexpr int64_t kPackedRelocations = 36;  // DT_RELR
    if (!has_fixed_address_ && !file_.dynamic_entry(kPackedRelocations)) return;
    for (const Elf64_Phdr& segment : file_.loaded_segments()) {
      if (!has_fixed_address_ && (segment.p_flags & PF_W) == 0) continue;
      const std::string_view bytes = file_.bytes_of(segment);
      for (uint64_t at = -segment.p_vaddr % 8; at < bytes.size(); at += 8) {
        if (!span_.contains(segment.p_vaddr + at)) check(value_at<uint64_t>(bytes, at));
      }
    }
  }

  std::vector<CodeSite> reached_sites() const {
    constexpr uint8_t kInt3 = 0xcc;
    std::vector<CodeSite> sites;
    for (const Function& function : functions_) {
      if (has(function.begin, kRejected)) continue;
      const char* bytes = file_.bytes_at(function.begin).data();
      const uint16_t* marks = &marks_[function.begin - span_.begin];
      const uint64_t offset = bytes - file_.bytes().data();
      const size_t size = function.size();
      if (offset + size > UINT32_MAX || (!sites.empty() && offset <= sites.back().offset)) continue;
      for (size_t i = 0; i < size; ++i) {
        const CodeSite site{.offset = static_cast<uint32_t>(offset + i),
                            .first_byte = static_cast<uint8_t>(bytes[i]),
                            .kinds = static_cast<uint8_t>(marks[i] & kKinds)};
        if ((marks[i] & kReached) == 0 || site.kinds == 0 || site.first_byte == kInt3) continue;
        CHECK((marks[i] & kStart) != 0);
        CHECK(!function.is_runtime || (site.kinds & (CodeSite::kSync | CodeSite::kMemory)) == 0);
        CHECK(sites.empty() || sites.back().offset < site.offset);
        sites.push_back(site);
      }
    }
    return sites;
  }

  using Pair = std::pair<uint64_t, uint64_t>;

  const ElfFile& file_;
  const std::vector<Function>& functions_;
  const Callees& callees_;
  const AddressRange span_;
  const AddressRange constants_[3];  // in writable segments, but written only by the loader
  const bool has_fixed_address_;
  std::vector<uint16_t> marks_;              // for each address of `span_`
  std::vector<Pair> jumps_;                  // direct jumps and calls with their targets, sorted
  std::vector<Pair> tables_;                 // possible jump tables with their functions' entries
  std::vector<uint64_t> taken_addresses_;    // within `span_`, relative to rip
  std::vector<uint64_t> possible_pointers_;  // numbers within `span_` that instructions hold
  std::vector<uint64_t> pending_;            // labels from which to follow the control flow
  std::array<uint64_t, 16>
      loaded_from_{};  // by register: the rip-relative operand of its last load
};

}  // namespace

std::vector<CodeSite> find_sites(const ElfFile& file, const std::vector<Function>& functions,
                                 const Callees& callees) {
  CHECK(!functions.empty());
  return SiteFinder(file, functions, callees).find();
}

}  // namespace seedbed::guest::code
