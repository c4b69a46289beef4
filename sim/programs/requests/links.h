// LinkFinder: finds where a request uses a value that an earlier reply gave, such as an id or a
// token, while the requests are sent one after another.
//
//   LinkFinder finder;
//   for (const Request& example : examples) finder.send(example, send_to_service);
//   finder.requests()    // with a Capture and a {{variable}} for each link
//
// A value is followed if the file declares that, or if it equals a value of an earlier reply. For
// an undefined variable, or a stale value in a refused request, names only rank the values of
// earlier replies. They are tried in that order, and the application decides.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/programs/requests/reply_values.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {

class LinkFinder {
 public:
  // Gets a request without variables. Blocks.
  using Send = std::function<Reply(const Request&)>;

  // Blocks. Sends `example`, several times if it is refused and other links may help.
  void send(const Request& example, const Send& send);

  // Takes a request without variables that the caller has sent, and links its values by equality.
  void add_sent(Request request, const Reply& reply);

  // Each has its `name`, and in `recorded` the reply that it got. No two set the same variable.
  const std::vector<Request>& requests() const { return requests_; }

 private:
  struct Link {
    size_t source = 0;  // the position of a request
    std::string selection;
    auto operator<=>(const Link&) const = default;
  };
  using Links = std::map<size_t, Link>;  // by the positions of slots
  struct Source {
    std::vector<ReplyValue> values;    // of its reply in this run
    std::vector<ReplyValue> recorded;  // of the reply that the file has; else the same
    bool is_recorded = false;
  };

  // Keeps the request and returns true if it succeeds. Sets `refusal` unless it is set.
  bool try_links(const Request& example, const Send& send, std::optional<Reply>& refusal);
  std::optional<Link> known_link(const Slot& slot) const;
  std::optional<Link> link_by_equality(const Slot& slot) const;
  std::vector<Link> candidates_for(const Slot& slot, const Links& taken) const;
  std::vector<Links> attempts_for(const Request& example) const;
  std::optional<Request> with_values(const Request& example, const Links& links) const;
  void keep(const Request& example, const Links& links, const Reply& reply);
  std::string variable_of(const Link& link, const Slot& slot);

  std::vector<Request> requests_;
  std::vector<Source> sources_;                     // of each of them; empty after a refusal
  std::map<std::string, Link> links_of_variables_;  // by the names in the file
  std::map<std::string, Link> links_of_literals_;   // that were stale
  std::map<Link, std::string> variables_;
  std::set<std::string> chosen_texts_;  // that the requests had, and no reply had given before
};

}  // namespace seedbed::examples
