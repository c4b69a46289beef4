#include "sim/report/diagram.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <utility>

#include "sim/history/printable.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

// What lines are made of stands apart from text until the very end, so that a text may hold any of
// it.
enum Stroke : char { kUp = 1, kPaused, kAlong, kArrowRight, kArrowLeft, kLost, kWall, kPoint };

std::string_view ascii(char c) {
  constexpr std::string_view kAscii = "?|:-><x=*";
  return c <= kPoint ? kAscii.substr(static_cast<size_t>(c), 1) : std::string_view();
}

std::string_view box(char c) {
  switch (c) {
    case kUp: return "│";
    case kPaused: return "┊";
    case kAlong: return "─";
    case kArrowRight: return "▶";
    case kArrowLeft: return "◀";
    case kLost: return "✗";
    case kWall: return "═";
    case kPoint: return "●";
    default: return "?";
  }
}

enum class NodeState { kUp, kPaused, kDown };

// Of notes that are too long for their row: so many lines for one, and for all together.
constexpr size_t kMostBelow = 2;
constexpr size_t kMostBelowFact = 4;
constexpr size_t kMostBelowAll = 19;
constexpr Duration kShortestGap = 100ms;
constexpr size_t kNarrowest = 24;  // a note begins beside its row if there is so much room

// Of a hundred columns; a narrower report has less.
size_t spacing_for(size_t columns) {
  constexpr size_t kSpacing[] = {44, 44, 22, 17, 14, 12, 10};
  const size_t spacing = columns < std::size(kSpacing) ? kSpacing[columns] : 9;
  return std::max<size_t>(spacing * std::min<size_t>(report_width(), 100) / 100, 7);
}

std::string drop_text(const StoredEvent& drop, std::string_view peer) {
  switch (static_cast<DropReason>(drop.value)) {
    case DropReason::kLoss: return "lost";
    case DropReason::kPartition: return "cut off";
    case DropReason::kDown: return fmt::format("{} is down", peer);
    case DropReason::kUnserved: return fmt::format("{} does not serve it", peer);
    case DropReason::kOverflow: return fmt::format("{} is flooded", peer);
    case DropReason::kCorrupt: return "damaged";
    case DropReason::kTooLarge: return "too large";
  }
  return "dropped";
}

class Drawing {
 public:
  Drawing(const Scene& scene, std::span<const StoredEvent> events,
          const std::vector<std::string>& names, const DiagramStyle& style)
      : scene_(scene), events_(events), names_(names), style_(style) {
    for (const SceneRow& row : scene.rows) {
      time_width_ = std::max(time_width_, seconds_text(row.time).size() + 2);
    }
    time_width_ = std::min<size_t>(time_width_, 20);
    spacing_ = spacing_for(scene.columns.size());
    lanes_end_ = time_width_ + 1 + spacing_ * scene.columns.size();
    states_.assign(scene.columns.size(), NodeState::kUp);
  }

  std::vector<std::string> draw() {
    std::vector<std::string> lines;
    if (scene_.rows.empty()) return lines;
    lines.push_back(heading(names_));
    if (std::any_of(scene_.columns.begin(), scene_.columns.end(),
                    [&](NodeId node) { return !part_of(node).empty(); })) {
      lines.push_back(heading(style_.parts));
    }
    for (size_t i = 0; i < scene_.rows.size(); ++i) {
      if (i > 0) draw_gap(scene_.rows[i - 1], scene_.rows[i], &lines);
      const bool has_facts = !scene_.rows[i].facts.empty() && !style_.facts.empty();
      if (!has_facts || shows_more_than_fact(scene_.rows[i])) draw_row(scene_.rows[i], &lines);
      if (has_facts) write_facts(scene_.rows[i], &lines);
    }
    if (!scene_.hidden_losses.empty()) {
      lines.push_back(cut(std::string(time_width_ + 1, ' ') + hidden_losses(), report_width()));
    } else if (scene_.hidden > 0) {
      lines.push_back(fmt::format("{}({} between them hidden)", std::string(time_width_ + 1, ' '),
                                  count_text(scene_.hidden, "event")));
    }
    return lines;
  }

 private:
  // An arrow or a crash is drawn, while the fact says more than a node's own caption.
  bool shows_more_than_fact(const SceneRow& row) const {
    using enum EventKind;
    const EventKinds drawn = style_.draws_messages_of_facts || row.drop != nullptr
                                 ? EventKinds(kSend, kReceive, kDrop, kCrash, kStart)
                                 : EventKinds(kDrop, kCrash, kStart);
    return row.event != nullptr && drawn.contains(row.event->kind);
  }

  void write_facts(const SceneRow& row, std::vector<std::string>* lines) const {
    Page page;
    for (const size_t position : row.facts) {
      const Fact& fact = style_.facts.at(position - 1);
      const std::string name = name_of(fact.node);
      const std::string_view role = role_at(events_, fact.node, fact.event);
      std::string text = cut(plain(fact.text), 2 * report_width() - 60);
      if (const size_t at = (text + ' ').find(" by " + name + ' '); at < text.size())
        text.erase(at, name.size() + 4);
      page.hanging(
          fmt::format("{:>{}} >> ", cut(seconds_text(fact.time), time_width_), time_width_),
          fmt::format("{}{}: {}", name, role.empty() ? "" : fmt::format(" ({})", role), text));
    }
    std::istringstream text(page.take());
    for (std::string line; std::getline(text, line);)
      lines->push_back(Ink(style_.colour).bold(line));
  }

  // The counts come first, so that a narrow report does not cut them off.
  std::string hidden_losses() const {
    size_t crashes = 0;
    size_t losses = 0;
    std::set<NodeId> nodes;
    for (const StoredEvent* event : scene_.hidden_losses) {
      if (event->kind == EventKind::kCrash) ++crashes;
      if (event->kind != EventKind::kCrash || !event->lost_writes.empty()) ++losses;
      nodes.insert(event->node);
    }
    std::string text = "(hidden:";
    if (crashes > 0) text += fmt::format(" {} crash{}", crashes, crashes == 1 ? "" : "es");
    if (crashes > 0 && losses > 0) text += " and";
    if (losses > 0) text += fmt::format(" {} loss{} of data", losses, losses == 1 ? "" : "es");
    text += " on";
    for (const NodeId node : nodes) text += ' ' + name_of(node);
    if (scene_.hidden == 0) return text + ")";
    return fmt::format("{}; {} between the rows)", text, count_text(scene_.hidden, "event"));
  }

  std::string name_of(NodeId node) const {
    if (number(node) < names_.size()) return plain(names_[number(node)]);
    return fmt::format("node {}", number(node));
  }

  std::string_view part_of(NodeId node) const {
    return number(node) < style_.parts.size() ? style_.parts[number(node)] : std::string_view();
  }

  // The position of a node's lifeline; npos without one.
  size_t lane(NodeId node) const {
    const auto found = std::lower_bound(scene_.columns.begin(), scene_.columns.end(), node);
    if (found == scene_.columns.end() || *found != node) return std::string::npos;
    const auto column = static_cast<size_t>(found - scene_.columns.begin());
    return time_width_ + 1 + spacing_ * column + spacing_ / 2;
  }

  void write(size_t at, std::string_view text) {
    while (!text.empty()) {
      const std::string_view character = text.substr(0, decode_utf8(text).size);
      const size_t columns = display_width(character);
      if (line_.size() < at + columns) line_.resize(at + columns, " ");
      line_[at++] = character;
      if (columns == 2) line_[at++].clear();
      text.remove_prefix(character.size());
    }
  }

  // Centred on a lifeline, or nearly so at the edges. False if it would touch the next one.
  bool write_on(size_t at, std::string_view text) {
    const size_t begin = time_width_ + 1;
    if (text.size() + 3 > 2 * spacing_ || text.size() > lanes_end_ - begin) return false;
    const size_t centred = std::max(begin, at - std::min(at, text.size() / 2));
    const size_t left = std::min(centred, lanes_end_ - text.size());
    if (left + spacing_ < at + 2 || left + text.size() > at + spacing_ - 1) return false;
    write(left, text);
    return true;
  }

  void note(std::string_view text) {
    if (text.empty()) return;
    if (!note_.empty()) note_ += "; ";
    note_ += text;
  }

  std::string heading(const std::vector<std::string>& texts) {
    line_.assign(report_width(), " ");
    if (&texts == &names_) write(time_width_ - 4, "time");
    for (const NodeId node : scene_.columns) {
      const std::string name =
          cut(&texts == &names_ ? name_of(node) : plain(part_of(node)), spacing_ - 1);
      write(lane(node) - display_width(name) / 2, name);
    }
    return finished();
  }

  // Follows who is up, up to and without the row's own event.
  void advance(const SceneRow& row) {
    for (; next_ < events_.size(); ++next_) {
      const StoredEvent& event = events_[next_];
      if (row.index != kNoEvent ? event.index >= row.index : event.time >= row.time) return;
      follow(event);
    }
  }

  void follow(const StoredEvent& event) {
    const auto found = std::lower_bound(scene_.columns.begin(), scene_.columns.end(), event.node);
    if (found == scene_.columns.end() || *found != event.node) return;
    NodeState& state = states_[static_cast<size_t>(found - scene_.columns.begin())];
    if (event.kind == EventKind::kCrash) state = NodeState::kDown;
    if (event.kind == EventKind::kStart || event.kind == EventKind::kResume) state = NodeState::kUp;
    if (event.kind == EventKind::kPause) state = NodeState::kPaused;
  }

  void draw_lifelines() {
    for (size_t i = 0; i < scene_.columns.size(); ++i) {
      constexpr char kStrokes[] = {kUp, kPaused, ' '};
      line_[lane(scene_.columns[i])] = kStrokes[static_cast<size_t>(states_[i])];
    }
  }

  // Names a time of which nothing is shown, if it is long beside the others.
  void draw_gap(const SceneRow& above, const SceneRow& below, std::vector<std::string>* lines) {
    const Duration whole = scene_.rows.back().time - scene_.rows.front().time;
    const Duration gap = below.time - above.time;
    if (gap < std::max<Duration>(whole / 5, kShortestGap) || below_ >= kMostBelowAll) return;
    ++below_;
    line_.assign(report_width(), " ");
    advance(below);
    draw_lifelines();
    const std::string text = fmt::format(" ... {} later ... ", seconds_text(gap));
    const size_t begin = time_width_ + 1;
    const size_t width = lanes_end_ - begin;
    write(begin + (width > text.size() ? (width - text.size()) / 2 : 0), text);
    lines->push_back(finished());
  }

  void draw_row(const SceneRow& row, std::vector<std::string>* lines) {
    line_.assign(report_width(), " ");
    note_.clear();
    const std::string time = cut(seconds_text(row.time), time_width_);
    write(time_width_ - time.size(), time);
    advance(row);
    draw_lifelines();
    if (!row.words.empty()) {
      draw_point(row.node, plain(row.words));
    } else if (row.event == nullptr) {
      draw_point(row.node, "");
    } else {
      draw_event(row);
    }
    write_notes(references(row));
    const auto emphasise = [&](const std::string& text) {
      return Ink(style_.colour && (row.noticed || !row.facts.empty())).bold(text);
    };
    lines->push_back(emphasise(finished()));
    if (row.event != nullptr) follow(*row.event);  // lifelines below it are those after it
    const size_t most = row.facts.empty() ? kMostBelow : kMostBelowFact;
    for (size_t below = 0; !note_.empty() && below_ < kMostBelowAll && below < most;) {
      line_.assign(report_width(), " ");
      draw_lifelines();
      ++below_;
      const bool last = ++below == most || below_ == kMostBelowAll;
      const size_t width = report_width() - lanes_end_ - 1;
      write(lanes_end_ + 1, last ? cut(std::exchange(note_, ""), width) : take_words(width));
      lines->push_back(emphasise(finished()));
    }
  }

  // As many words of the note as fit; nothing, if they may have a line of their own.
  std::string take_words(size_t width) {
    const size_t fitting = leading_columns(note_, width).size();
    if (fitting == note_.size()) return std::exchange(note_, "");
    size_t end = note_.rfind(' ', fitting);
    if (end == std::string::npos || end == 0) end = fitting;
    const std::string words = note_.substr(0, end);
    note_.erase(0, note_.find_first_not_of(' ', end));
    return words;
  }

  // Beside the lanes; the reference is what must not be cut. What is left of the note stays.
  void write_notes(const std::string& reference) {
    const size_t at = lanes_end_ + 1;
    const std::string text = cut(reference, report_width() - at);
    const size_t left = report_width() - at - text.size();
    const size_t gap = note_.empty() || text.empty() ? 0 : 2;
    const bool here = note_.size() + gap <= left || left >= kNarrowest;
    std::string beside;
    if (below_ == kMostBelowAll) {
      beside = left > gap ? cut(std::exchange(note_, ""), left - gap) : "";
    } else if (here && !note_.empty()) {
      beside = take_words(left - gap);
    }
    if (!beside.empty()) beside.append(gap, ' ');
    write(at, beside + text);
  }

  std::string references(const SceneRow& row) const {
    std::string text;
    if (!row.facts.empty() && !style_.facts.empty()) return text;
    for (const size_t fact : row.facts) text += fmt::format(" ({})", fact);
    if (row.noticed && text.empty()) text = " noticed here";
    return text.empty() ? text : "<-" + text;
  }

  void draw_event(const SceneRow& row) {
    const StoredEvent& event = *row.event;
    switch (event.kind) {
      case EventKind::kSend: return draw_send(row);
      case EventKind::kReceive: return draw_receive(row);
      case EventKind::kDrop:
        return draw_drop(row.send == nullptr ? event : *row.send, event, row.alike);
      case EventKind::kFaultBegin:
      case EventKind::kFaultEnd: {
        const std::string_view verb = event.kind == EventKind::kFaultEnd ? " ends" : "";
        return draw_wall(fmt::format("{}{}", plain(event.name), verb), plain(event.caption));
      }
      case EventKind::kFault: return draw_point(event.node, plain(event.name));
      case EventKind::kHeal: return draw_wall("the faults are over", "");
      case EventKind::kOutside:
        return draw_point(event.node, fmt::format("{} permanently", plain(event.name)));
      case EventKind::kCut:
        return draw_point(event.node,
                          fmt::format("cut off from n{} permanently", number(event.peer)));
      case EventKind::kAssumption:
        return draw_wall(fmt::format("{} is broken", plain(event.name)), "");
      case EventKind::kCrash: return draw_crash(row);
      case EventKind::kStart: return draw_point(event.node, "START");
      case EventKind::kPause: return draw_point(event.node, "PAUSE");
      case EventKind::kResume: return draw_point(event.node, "RESUME");
      case EventKind::kClock: return draw_point(event.node, "clock set");
      case EventKind::kDurable:
        return draw_point(event.node, event.content.empty()
                                          ? fmt::format("{} durable", plain(event.name))
                                          : "on disk: " + plain(event.content));
      case EventKind::kReached:
        return draw_point(event.node, plain(event.content.empty() ? event.caption : event.content));
      default:
        return draw_point(event.node,
                          plain(event.caption.empty() ? message_name(event.name) : event.caption));
    }
  }

  void draw_crash(const SceneRow& row) {
    draw_point(row.node, "CRASH");
    note(plain(row.event->caption));
    note(plain(row.event->lost_writes));
    if (row.alike > 1) note(fmt::format("crashes {}", count_text(row.alike - 1, "more time")));
  }

  // Something that happened on one node.
  void draw_point(NodeId node, const std::string& caption) {
    const size_t at = lane(node);
    if (at == std::string::npos) {
      if (node != kWorld) note(fmt::format("{}: {}", name_of(node), caption));
      return;
    }
    if (!caption.empty() && write_on(at, caption)) return;
    line_[at] = kPoint;
    note(caption);
  }

  // Something between nodes, or of the whole world.
  void draw_wall(const std::string& what, const std::string& detail) {
    const size_t begin = time_width_ + 1;
    const size_t width = lanes_end_ - begin;
    std::string text = detail.empty() ? what : fmt::format("{}: {}", what, detail);
    if (text.size() + 4 > width) {
      note(detail);
      text = what;
    }
    text = cut(text, width > 4 ? width - 4 : 0);
    if (!text.empty()) text = fmt::format(" {} ", text);
    std::fill_n(line_.begin() + static_cast<int64_t>(begin), width, kWall);
    write(begin + (width - display_width(text)) / 2, text);
  }

  // An arrow between two lifelines. What does not fit on it goes beside it.
  void draw_arrow(NodeId from, NodeId to, std::string_view label, bool arrives) {
    const size_t a = lane(from);
    const size_t b = lane(to);
    const size_t left = std::min(a, b) + 1;
    const size_t width = std::max(a, b) - left;
    std::fill_n(line_.begin() + static_cast<int64_t>(left), width, kAlong);
    const char head = arrives ? (a < b ? kArrowRight : kArrowLeft) : kLost;
    line_[a < b ? left + width - 1 : left] = head;
    if (label.size() + 3 <= width) {
      write(left + (width - label.size()) / 2, label);
    } else {
      note(label);
    }
  }

  struct Label {
    std::string_view name;
    std::string_view content;
  };

  // What is in it stands on the arrow if there is room, else beside it.
  void draw_message(NodeId from, NodeId to, const Label& label, bool arrives) {
    const std::string name = plain(label.name);
    const std::string content = plain(label.content);
    const std::string both = content.empty() ? name : fmt::format("{} {}", name, content);
    const size_t a = lane(from);
    const size_t b = lane(to);
    if (a == std::string::npos || b == std::string::npos || a == b) {
      const bool sent = a != std::string::npos;
      draw_point(sent ? from : to,
                 fmt::format("{} {} {}", both, sent ? "to" : "from", name_of(sent ? to : from)));
      return;
    }
    const bool fits = both.size() + 4 <= std::max(a, b) - std::min(a, b);
    draw_arrow(from, to, fits ? both : name, arrives);
    if (!fits) note(content);
  }

  // The line of a fact follows its arrow, which need not repeat it.
  std::string_view unless_in_fact(const SceneRow& row, std::string_view content) const {
    const auto has_it = [&](size_t position) {
      return position <= style_.facts.size() && style_.facts[position - 1].text.ends_with(content);
    };
    return std::ranges::any_of(row.facts, has_it) ? "" : content;
  }

  void draw_receive(const SceneRow& row) {
    const StoredEvent& event = *row.event;
    const std::string_view content =
        row.send == nullptr ? "" : unless_in_fact(row, row.send->content);
    draw_message(event.peer, event.node, {.name = event.caption, .content = content}, true);
    if (event.value != 0) note("a duplicate");
    if (row.send != nullptr && overtaken(row) && took_long(*row.send, event)) {
      note(fmt::format("sent {}", seconds_text(row.send->time)));
    }
  }

  bool took_long(const StoredEvent& send, const StoredEvent& receive) const {
    return receive.time - send.time >= style_.notable_delay;
  }

  // True if a row above, on the sender's line, is later than the sending.
  bool overtaken(const SceneRow& row) const {
    return std::any_of(scene_.rows.begin(), scene_.rows.end(), [&](const SceneRow& other) {
      return other.index > row.send->index && other.index < row.index &&
             (other.node == row.send->node || other.node == row.node);
    });
  }

  void draw_send(const SceneRow& row) {
    const StoredEvent& event = *row.event;
    if (row.drop != nullptr) return draw_drop(event, *row.drop, row.alike);
    draw_message(event.node, event.peer,
                 {.name = event.caption, .content = unless_in_fact(row, event.content)},
                 row.receive != nullptr || is_end(row));
    if (is_end(row) || (row.receive != nullptr && !took_long(event, *row.receive))) return;
    note(row.receive != nullptr ? fmt::format("arrives {}", seconds_text(row.receive->time))
                                : std::string("still on its way"));
  }

  // Nothing is shown of what came after it.
  bool is_end(const SceneRow& row) const {
    return row.receive == nullptr && row.index == scene_.rows.back().index;
  }

  void draw_drop(const StoredEvent& message, const StoredEvent& drop, uint64_t alike) {
    draw_message(message.node, message.peer, {.name = message.caption, .content = message.content},
                 false);
    std::string how = drop_text(drop, name_of(message.peer));
    if (alike > 1) how += fmt::format(", {} times", count_text(alike));
    note(how);
  }

  // Without blanks at the end, and with strokes instead of their stand-ins.
  std::string finished() const {
    std::string text;
    for (const std::string& cell : line_) {
      if (cell.size() != 1 || static_cast<unsigned char>(cell[0]) > kPoint) {
        text += cell;
      } else {
        text += style_.utf8 ? box(cell[0]) : ascii(cell[0]);
      }
    }
    text.resize(text.find_last_not_of(' ') + 1);
    return text;
  }

  const Scene& scene_;
  std::span<const StoredEvent> events_;
  const std::vector<std::string>& names_;
  const DiagramStyle& style_;
  size_t below_ = 0;
  size_t time_width_ = 11;
  size_t spacing_ = 0;
  size_t lanes_end_ = 0;
  size_t next_ = 0;
  std::vector<NodeState> states_;
  std::vector<std::string> line_;  // a cell for each column; empty after a wide character
  std::string note_;
};

}  // namespace

std::vector<std::string> draw(const Scene& scene, std::span<const StoredEvent> events,
                              const std::vector<std::string>& node_names,
                              const DiagramStyle& style) {
  return Drawing(scene, events, node_names, style).draw();
}

}  // namespace seedbed
