#include "sim/explore/concealed_trace.h"

#include <google/protobuf/text_format.h>

#include <utility>

#include "sim/core/check.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/recheck.h"
#include "sim/run/script.pb.h"
#include "sim/trace/frame.h"
#include "sim/trace/row.h"
#include "sim/trace/trace.pb.h"

namespace seedbed {
namespace {

// The scenario and the script as a reproducer has them. Absent if they have no private value.
constexpr std::string_view kStoredScenarioNote = "stored scenario";
constexpr std::string_view kStoredScriptNote = "stored script";

std::string whole_frame(FrameType type, std::string_view content) {
  return frame_head(type, content).append(content);
}

std::string text_of_script_note(const std::string& note) {
  run::Script script;
  std::string text;
  if (script.ParseFromString(note))
    CHECK(google::protobuf::TextFormat::PrintToString(script, &text));
  return text;
}

std::string script_note_of_text(const std::string& text) {
  run::Script script;
  if (!google::protobuf::TextFormat::ParseFromString(text, &script))
    throw ConfigError("the script in the trace is damaged");
  return script.SerializeAsString();
}

void conceal_header(trace::Header& header) {
  // Returns the disguised form of `text`.
  const auto store = [&](std::string_view name, const std::string& text) {
    const std::string stored = concealed_fields(text);
    add_public_text(stored);
    std::string shown = disguised_fields(text);
    if (shown != text) {
      trace::Note& note = *header.add_notes();
      note.set_name(std::string(name));
      note.set_text(stored);
    }
    return shown;
  };
  header.set_scenario(store(kStoredScenarioNote, header.scenario()));
  for (int i = 0; i < header.notes_size(); ++i) {
    if (header.notes(i).name() != kScriptNote) continue;
    const std::string text = text_of_script_note(header.notes(i).text());
    if (const std::string shown = store(kStoredScriptNote, text); shown != text)
      header.mutable_notes(i)->set_text(script_note_of_text(shown));
  }
}

// Short secrets count only as whole words, so each event's bytes are searched alone. A row says how
// many it has, unless it repeats the payload of its message's sender, and then it has none.
void disguise_quotes(trace::Block& block) {
  std::string& contents = *block.mutable_contents();
  std::string_view rows = block.rows();
  size_t at = 0;
  for (Row row; take_row(&rows, &row);) {
    for (const uint64_t size : {row.payload == 0 ? 0 : row.payload - 1, row.bytes_size}) {
      if (size == 0 || size > contents.size() - at) continue;
      contents.replace(at, size, disguised_quote(contents.substr(at, size)));
      at += size;
    }
  }
}

std::string concealed_content(const Frame& frame) {
  std::string content(frame.content);
  if (trace::Header header; frame.type == FrameType::kHeader && header.ParseFromString(content)) {
    conceal_header(header);
    content = header.SerializeAsString();
  }
  if (trace::Block block; frame.type == FrameType::kBlock && block.ParseFromString(content)) {
    disguise_quotes(block);
    content = block.SerializeAsString();
  }
  // Lengths stay, so the rows of a block still describe its contents.
  return disguised(std::move(content));
}

}  // namespace

std::string take_concealed_frames(std::string& pending) {
  std::string done(pending.starts_with(kTraceMagic) ? kTraceMagic : "");
  size_t taken = done.size();
  FrameReader frames(std::string_view(pending).substr(taken));
  for (Frame frame; frames.next(&frame) == FrameReader::Status::kFrame;) {
    done += whole_frame(frame.type, concealed_content(frame));
    taken = static_cast<size_t>(frame.content.data() - pending.data()) + frame.content.size();
  }
  pending.erase(0, taken);
  return done;
}

std::string concealed_trace(std::string trace) {
  if (!knows_secrets()) return trace;
  const std::string frames = take_concealed_frames(trace);
  return frames + masked(std::move(trace));
}

std::string original_header(const TraceReader& reader) {
  trace::Header header = reader.header();
  add_public_text(header.scenario());
  header.set_scenario(resolved_fields(header.scenario()));
  for (const trace::Note& note : reader.header().notes()) {
    if (note.name() == kStoredScenarioNote) header.set_scenario(resolved_fields(note.text()));
    for (trace::Note& script : *header.mutable_notes()) {
      if (note.name() == kStoredScriptNote && script.name() == kScriptNote)
        script.set_text(script_note_of_text(resolved_fields(note.text())));
    }
  }
  return std::string(kTraceMagic) + whole_frame(FrameType::kHeader, header.SerializeAsString());
}

}  // namespace seedbed
