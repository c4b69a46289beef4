// Mistakes that the rules of services can be told to make (rules.h). Protocols that stand on them
// give each a name, and a check that catches it.
#pragma once

namespace seedbed::services {

enum class Mutant {
  kNone,
  kNoInbox,         // does again what it has done, if it is asked again
  kUndoesAgain,     // compensates a step that it has already compensated
  kUndoesNothing,   // takes back what it has never done
  kNoTombstone,     // forgets that something was taken back before it came
  kOldTokens,       // does what somebody asks who was replaced
  kEarlyAnswer,     // answers before its disk has it
  kFreshKey,        // asks somebody outside again under another key
  kForgetsPosts,    // asks somebody outside once, and leaves it at that
  kPassesOver,      // reads the table of its events past those that are yet to be committed
  kPublishesEarly,  // sends what its outbox holds before that is durable
};

}  // namespace seedbed::services
