#include "sim/os/supervisor/code/call_stack.h"

#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/trace/code_mappings.h"

namespace seedbed::guest {

std::vector<Frame> call_stack_of(const Tracee& tracee, size_t max_frames) {
  const std::vector<CodeMapping> mappings = code_mappings_of(tracee.id());
  std::optional state = code::FrameState();
  for (size_t number = 0; number < state->registers.size(); ++number)
    state->registers[number] = tracee.registers().by_dwarf_number(number);
  std::vector<Frame> frames;
  while (state && frames.size() < max_frames) {
    const Address address =
        state->registers[code::FrameState::kProgramCounter] - (state->is_in_call ? 1 : 0);
    const CodeMapping* mapping = code::find_range(mappings, address);
    if (mapping == nullptr) break;
    if (mapping->path.empty()) {
      frames.emplace_back();
      state = code::caller_by_frame_pointer(*state, tracee);
      continue;
    }
    const uint64_t offset = address - mapping->begin + mapping->offset;
    frames.push_back({.path = mapping->path, .offset = offset, .address = address});
    code::with_binary(mapping->path, [&](code::Binary& binary) {
      state = binary.unwinder().caller_of(*state, binary.file.address_of(offset), tracee);
    });
  }
  return frames;
}

SourcePlace source_place_of(const Frame& frame, const std::string& known_path) {
  SourcePlace place = source_place_of(frame.path, frame.offset);
  if (!known_path.empty()) place.binary = known_path.substr(known_path.rfind('/') + 1);
  return place;
}

Address exported_variable(const Frame& frame, std::string_view name) {
  Address address = 0;
  if (frame.path.empty()) return address;
  code::with_binary(frame.path, [&](const code::Binary& binary) {
    if (const uint64_t linked = binary.file.exported_variable(name))
      address = linked + frame.address - binary.file.address_of(frame.offset);
  });
  return address;
}

}  // namespace seedbed::guest
