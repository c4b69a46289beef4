// Measures the text CRDT by replaying an editing trace. SEEDBED_TEXT_TRACE names a file
// with a line for each edit: its author (1 or 2), the position, the number of erased
// characters, and the typed text in hexadecimal. tools/dev/text_results makes such
// files and replays them in other libraries. Without a file, the trace is synthetic.
#include <benchmark/benchmark.h>
#include <fmt/format.h>
#include <malloc.h>

#include <array>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "protocols/parts/text/text.h"
#include "tests/random.h"

namespace seedbed {
namespace {

using text::Text;

struct Edit {
  size_t author = 1;
  size_t position = 0;
  size_t erased = 0;
  std::string typed;
};

std::string from_hex(const std::string& digits) {
  std::string bytes;
  for (size_t at = 0; at + 1 < digits.size(); at += 2) {
    bytes += static_cast<char>(std::stoi(digits.substr(at, 2), nullptr, 16));
  }
  return bytes;
}

std::vector<Edit> read_trace(const char* path) {
  std::vector<Edit> edits;
  std::ifstream in(path);
  for (std::string line; std::getline(in, line);) {
    std::istringstream fields(line);
    Edit edit;
    std::string digits;
    fields >> edit.author >> edit.position >> edit.erased >> digits;
    edit.typed = from_hex(digits);
    edits.push_back(edit);
  }
  return edits;
}

// A synthetic author types words, and sometimes deletes a letter or moves the cursor.
std::vector<Edit> made_up(size_t count) {
  Random random(1);
  std::vector<Edit> edits;
  size_t size = 0;
  size_t cursor = 0;
  while (edits.size() < count) {
    if (random.chance(15)) cursor = random.below(size + 1);
    if (cursor > 0 && random.chance(250)) {
      edits.push_back({.position = --cursor, .erased = 1});
      --size;
    } else {
      edits.push_back(
          {.position = cursor++, .typed = std::string(1, "etaoin shrdlu"[random.below(13)])});
      ++size;
    }
  }
  return edits;
}

const std::vector<Edit>& trace() {
  static const std::vector<Edit> kTrace = [] {
    const char* const path = std::getenv("SEEDBED_TEXT_TRACE");
    return path == nullptr ? made_up(20'000) : read_trace(path);
  }();
  return kTrace;
}

std::array<Text, 2> write() {
  std::array<Text, 2> texts;
  std::array<uint64_t, 2> updates{};
  for (const Edit& edit : trace()) {
    const size_t author = edit.author - 1;
    const auto next = [&] {
      return clocks::Dot{clocks::replica_of(NodeId{static_cast<uint32_t>(edit.author)}, 1),
                         ++updates[author]};
    };
    if (edit.erased > 0) {
      benchmark::DoNotOptimize(texts[author].erase(next(), edit.position, edit.erased));
    }
    if (!edit.typed.empty()) {
      benchmark::DoNotOptimize(texts[author].insert(next(), edit.position, edit.typed));
    }
  }
  return texts;
}

// FNV-1a, 64 bits: easily written in any language.
std::string hash(const std::string& text) {
  uint64_t hash = 0xcbf29ce484222325;
  for (const char byte : text) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  return fmt::format("{:016x}", hash);
}

// Typing and erasing, each author alone.
void text_write(benchmark::State& state) {
  trace();
  for (auto _ : state) benchmark::DoNotOptimize(write());
  const size_t before = mallinfo2().uordblks;
  const std::array<Text, 2> texts = write();
  state.counters["memory"] = static_cast<double>(mallinfo2().uordblks - before);
  state.SetItemsProcessed(state.iterations() * static_cast<int64_t>(trace().size()));
}
BENCHMARK(text_write)->Unit(benchmark::kMillisecond);

// The first author merges all concurrent edits of the second.
void text_merge(benchmark::State& state) {
  const std::array<Text, 2> texts = write();
  for (auto _ : state) {
    state.PauseTiming();
    Text merged = texts[0];
    state.ResumeTiming();
    merged.merge(texts[1]);
    benchmark::DoNotOptimize(merged);
  }
  Text merged = texts[0];
  merged.merge(texts[1]);
  state.counters["stored"] = static_cast<double>(merged.state().ByteSizeLong());
  state.SetLabel(hash(merged.content()));
}
BENCHMARK(text_merge)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace seedbed
