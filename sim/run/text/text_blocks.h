// The braces of a text protobuf, for what protobuf's parser cannot do: short forms, blocks whose
// type is known only later, and errors that name the open brace. Private to Seedbed's own sources.
//
// Every function keeps the lines of the text, so that errors point into the user's file.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed {

// Rewrites `loss_permille: 20` to `loss_permille: { min: 20 max: 20 }` wherever a scenario has a
// Range.
std::string with_ranges_expanded(std::string_view scenario);

// Finds the first outermost block that follows the token `name`, and blanks its content in `text`.
// Returns the content at its original lines and columns, or nothing if there is no closed block.
std::optional<std::string> take_block(std::string& text, std::string_view name);

// Calls `edit` with the content of each outermost block that follows the token `name`, at its
// original lines and columns. What `edit` blanks there is blanked in `text`.
void edit_blocks(std::string& text, std::string_view name,
                 const std::function<void(std::string& content)>& edit);

// The first word or symbol outside of comments; empty if there is none.
std::string_view first_token(std::string_view text);

// Both count from 1.
struct TextPosition {
  size_t line = 1;
  size_t column = 1;
};

// Of the first token that equals `name`.
std::optional<TextPosition> position_of_name(std::string_view text, std::string_view name);
// Of a field of a scenario, as field_place.h describes it.
TextPosition position_of_field(std::string_view text, std::string_view field);

// An error message that names a brace which is never closed; empty if all braces are closed.
std::string unclosed_brace(std::string_view text, std::string_view place);

// The lines of `text`, each with two more spaces in front.
std::string indented(std::string_view text);

}  // namespace seedbed
