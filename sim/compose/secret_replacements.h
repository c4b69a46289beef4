// SecretReplacements: keeps the secrets of a project's variables out of its scenario. The project
// is read twice: the first reading finds the secrets, and the second gets their replacements. See
// docs/reference/secrets.md.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/child/variables.h"

namespace seedbed::compose_file {

class SecretReplacements {
 public:
  // `stored` are the values that were made up for an earlier run.
  explicit SecretReplacements(Variables stored = {}) : stored_(std::move(stored)) {}

  // --- Both readings call these. ---

  // The value that the variable of the shell or of an env file has in this reading.
  std::string take(const std::string& name, std::string value);
  // Gives `variables` the stored values that it lacks.
  void add_stored(Variables& variables);
  bool has_stored() const { return !stored_.empty(); }
  void note_use(const std::string& name) { used_.insert(name); }
  void note_compose_text(std::string_view text) { compose_texts_.append(text) += '\n'; }

  // Ends the first reading, with the lists of `x-seedbed.secrets`. Returns false if the project
  // uses no secret, and so needs no second one.
  bool choose(const std::vector<std::string>& kept, const std::vector<std::string>& added);

  // The variables that the project uses and whose secrets were made up, with their new values.
  Variables made_up() const;

 private:
  std::vector<std::string> secrets_of(const std::string& name, const std::string& value) const;
  std::string replaced(const std::string& name, const std::string& value) const;

  bool is_second_reading_ = false;
  std::multimap<std::string, std::string> found_;  // two files may have one name
  std::set<std::string> used_;
  std::string compose_texts_;
  std::set<std::string> added_;
  std::set<std::string> kept_secrets_;
  std::map<std::string, std::string> substitutes_;  // by secret
  Variables made_up_;
  Variables stored_;
  std::set<std::string> taken_from_stored_;
};

}  // namespace seedbed::compose_file
