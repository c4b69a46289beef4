#include "sim/os/supervisor/code/go_table.h"

#include "sim/core/check.h"
#include "sim/os/supervisor/code/byte_reader.h"

namespace seedbed::guest::code {
namespace {

// The 32-bit words of GoFunction::record.
enum GoField { kNameOff, kArgs, kDeferReturn, kPcSp, kPcFile, kPcLine, kPcDataCount, kCuOffset };

uint64_t field_of(const GoFunction& function, size_t field) {
  return value_at<uint32_t>(function.record, 4 * field);
}

int format_of(std::string_view header) {
  switch (value_at<uint64_t>(header)) {
    case 0x0801'0000'ffff'fffa: return 16;
    case 0x0801'0000'ffff'fff0: return 18;
    case 0x0801'0000'ffff'fff1: return 20;
    default: return 0;
  }
}

// Walks through one of a function's tables, which map ranges of addresses to values.
class ValueCursor {
 public:
  ValueCursor(std::string_view values, const GoFunction& function, size_t field)
      : steps_(field_of(function, field) == 0 ? "" : bytes_from(values, field_of(function, field))),
        entry_(function.begin),
        end_(function.begin) {}

  // The value at `address`, which must not decrease between calls; -1 past the table's end.
  int32_t advance_to(uint64_t address) {
    CHECK(address >= last_address_);
    last_address_ = address;
    while (end_ <= address) {
      const uint64_t zigzag = steps_.uleb128();
      if (steps_.rest.empty() || (zigzag == 0 && end_ != entry_)) return -1;
      value_ += -(zigzag & 1) ^ (zigzag >> 1);
      end_ += steps_.uleb128();
    }
    return static_cast<int32_t>(value_);
  }
  // Where the last value ends.
  uint64_t end() const { return end_; }

 private:
  ByteReader steps_;
  uint64_t entry_;
  uint64_t end_;
  uint64_t last_address_ = 0;
  uint64_t value_ = UINT64_MAX;
};

}  // namespace

// Not every linker gives the table a section, and a program may embed another one. So the search
// is for `moduledata`, which begins with the table's address and a slice of full capacity.
GoTable::GoTable(const ElfFile& file) : file_(file) {
  for (const Elf64_Phdr& segment : file.loaded_segments()) {
    if ((segment.p_flags & PF_W) == 0) continue;
    const std::string_view data = file.bytes_of(segment);
    for (uint64_t at = -segment.p_vaddr % 8; at < data.size(); at += 8) {
      const auto length = value_at<uint64_t>(data, at + 16);
      if (length == 0 || length != value_at<uint64_t>(data, at + 24)) continue;
      if (read_module(segment.p_vaddr + at)) return;
    }
  }
}

bool GoTable::read_module(uint64_t module) {
  CHECK(functions_.empty());
  const auto word = [&](uint64_t index) { return file_.pointer_at(module + 8 * index); };
  const std::string_view header = file_.bytes_at(word(0));
  format_ = format_of(header);
  if (format_ == 0 || word(1) != word(0) + value_at<uint64_t>(header, format_ == 16 ? 24 : 32))
    return false;
  names_ = file_.bytes_at(word(1)).substr(0, word(2));
  units_ = file_.bytes_at(word(4));
  files_ = file_.bytes_at(word(7)).substr(0, word(8));
  values_ = file_.bytes_at(word(10)).substr(0, word(11));
  function_data_ = word(format_ == 20 ? 40 : 38);

  // The index has pairs of an entry address and a record's offset, and then the last end.
  const uint64_t index = word(13);
  const uint64_t text = word(22);
  const std::string_view records = file_.bytes_at(index);
  const uint64_t width = format_ == 16 ? 8 : 4;
  const auto entry = [&](uint64_t i) {
    return format_ == 16 ? file_.pointer_at(index + 16 * i)
                         : text + value_at<uint32_t>(records, 8 * i);
  };
  if (entry(0) != word(20)) return false;  // `minpc`
  const uint64_t count = std::min(value_at<uint64_t>(header, 8), records.size() / (2 * width));
  for (uint64_t i = 0; i < count && entry(i) <= entry(i + 1); ++i) {
    const uint64_t record = value_at<uint32_t>(records, (2 * i + 1) * width);
    functions_.push_back({{entry(i), entry(i + 1)}, bytes_from(records, record + width)});
  }
  return true;
}

int32_t GoTable::look_up(size_t field, const GoFunction& function, uint64_t address) const {
  return ValueCursor(values_, function, field).advance_to(address);
}

std::string_view GoTable::name_of(const GoFunction& function) const {
  return string_at(names_, field_of(function, kNameOff));
}

uint64_t GoTable::recovery_address(const GoFunction& function) {
  return function.begin + field_of(function, kDeferReturn);
}

GoTable::InlinedCall GoTable::inlined_call_at(const GoFunction& function, uint64_t address) const {
  constexpr uint64_t kInlineIndex = 2;  // PCDATA_InlTreeIndex
  constexpr uint64_t kInlineTree = 3;   // FUNCDATA_InlTree
  CHECK(format_ == 16 || format_ == 18 || format_ == 20);
  const size_t first_table = format_ == 20 ? 10 : 9;
  const uint64_t tables = field_of(function, kPcDataCount);
  const int64_t call =
      tables > kInlineIndex ? look_up(first_table + kInlineIndex, function, address) : -1;
  if (call < 0) return {};

  const size_t first_data = first_table + tables;
  uint64_t tree = function_data_ + field_of(function, first_data + kInlineTree);
  if (format_ == 16) {
    const uint64_t record = file_.address_of(function.record.data() - file_.bytes().data());
    tree = file_.pointer_at((record + 4 * first_data + 7) / 8 * 8 + 8 * kInlineTree);
  }
  const uint64_t name = format_ == 20 ? 16 * call + 4 : 20 * call + 12;
  return {value_at<uint32_t>(file_.bytes_at(tree), name),
          value_at<uint32_t>(file_.bytes_at(tree), name + 4)};
}

uint64_t GoTable::call_site_at(const GoFunction& function, uint64_t address) const {
  const InlinedCall call = inlined_call_at(function, address);
  return call.name == 0 ? address : function.begin + call.call_site;
}

std::string_view GoTable::name_at(const GoFunction& function, uint64_t address) const {
  const uint32_t name = inlined_call_at(function, address).name;
  const bool begins_name = name > 0 && name < names_.size() && names_[name - 1] == '\0';
  return begins_name ? string_at(names_, name) : name_of(function);
}

std::string_view GoTable::file_at(const GoFunction& function, uint64_t address) const {
  return file_name(function, look_up(kPcFile, function, address));
}

std::string_view GoTable::file_name(const GoFunction& function, int32_t number) const {
  if (number < 0) return {};
  return string_at(files_,
                   value_at<uint32_t>(units_, 4 * (field_of(function, kCuOffset) + number)));
}

int GoTable::line_at(const GoFunction& function, uint64_t address) const {
  return std::max(0, look_up(kPcLine, function, address));
}

int GoTable::frame_size_at(const GoFunction& function, uint64_t address) const {
  return look_up(kPcSp, function, address);
}

void GoTable::for_each_line(const LineVisitor& visit) const {
  for (const GoFunction& function : functions_) {
    ValueCursor files(values_, function, kPcFile);
    ValueCursor lines(values_, function, kPcLine);
    for (uint64_t at = function.begin; at < function.end;) {
      const int32_t file = files.advance_to(at);
      const int32_t line = lines.advance_to(at);
      const uint64_t end = std::min(files.end(), lines.end());
      if (end <= at) break;
      visit(at, end, file_name(function, file), line);
      at = end;
    }
  }
}

}  // namespace seedbed::guest::code
