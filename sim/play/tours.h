// Tours: runs through which the page leads a student, one sentence and one action at a time.
//
//   Opening opening = open_tour(runner, TourFile(text, "my.textproto"), library, {});
//
// Opening a tour rehearses all its actions, and keeps the run and the moment of each step. The page
// can then only move between these, so no click can take it to a run that the sentences do not
// describe.
#pragma once

#include <google/protobuf/text_format.h>

#include <functional>
#include <string>
#include <string_view>

#include "sim/play/opening.h"
#include "sim/play/tour.pb.h"

namespace seedbed::play {

class TourFile {
 public:
  // Throws ConfigError, whose message calls the text `place`.
  TourFile(std::string_view text, std::string place);

  const Tour& tour() const { return tour_; }

  // Calls `work`. If that throws ConfigError, so does this, with the line of that field in front.
  // `index` is -1 for a field that is not repeated.
  void blame(const char* field, int index, const std::function<void()>& work) const;

 private:
  std::string place_;
  Tour tour_;
  google::protobuf::TextFormat::ParseInfoTree locations_;
};

// What a tour can name.
struct TourLibrary {
  std::function<Scenario(const std::string& name)> scenario;  // throws ConfigError
  Puzzles puzzles;
};

// Blocks. Throws ConfigError, with the line of the mistake.
Opening open_tour(Runner& runner, const TourFile& file, const TourLibrary& library,
                  OpeningOptions options);

}  // namespace seedbed::play
