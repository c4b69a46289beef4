#include "sim/programs/requests/files/http_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/strings.h"
#include "sim/programs/requests/files/curl_file.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/http_variables.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/response_handler.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr std::string_view kMethodsOfEditors =
    "GET POST PUT PATCH DELETE HEAD OPTIONS TRACE CONNECT QUERY LOCK UNLOCK PROPFIND PROPPATCH "
    "COPY MOVE MKCOL MKCALENDAR ACL SEARCH PURGE GRAPHQL WEBSOCKET GRPC";

// The predicates get a line without the blanks around it.
bool is_separator_line(std::string_view line) { return line.starts_with("###"); }
bool is_comment_line(std::string_view line) {
  return line.starts_with('#') || line.starts_with("//");
}

bool is_definition_line(std::string_view line) {
  return line.starts_with('@') && contains(line, '=') &&
         std::ranges::all_of(without_blanks(before(line.substr(1), "=")), is_name_character);
}

// A handler of the reply, a file for the reply, an earlier reply, or an assertion of httpYac.
bool is_about_reply(std::string_view line) {
  return line.starts_with("> {%") || line.starts_with(">{%") || line.starts_with("<> ") ||
         line.starts_with(">> ") || line.starts_with(">>! ") || line.starts_with("?? ") ||
         (line.starts_with("> ") && line.ends_with(".js"));
}

bool begins_like_url(std::string_view text) {
  const std::string_view host = before(before(text, " \t"), "/");
  return text.starts_with('/') || text.starts_with("{{") || text.starts_with('$') ||
         host == "localhost" || contains(before(text, " \t"), "://") ||
         (contains(host, ':') && is_number(after_last(host, ":"))) ||
         (contains(host, '.') && contains(before(text, " \t"), '/'));
}

bool is_request_line(std::string_view line) {
  return is_among(before(line, " \t"), kMethodsOfEditors) &&
         begins_like_url(without_blanks(after(line, " \t")));
}

std::string_view without_version(std::string_view line) {
  return without_blanks(line.substr(0, std::min(line.find(" HTTP/"), line.find("\tHTTP/"))));
}

// True if more than blanks follow the object or list with which `body` begins.
bool has_text_after_json(std::string_view body) {
  int depth = 0;
  for (size_t at = 0; at < body.size() && contains("{[", body[0]); ++at) {
    if (body[at] == '"') at += json_string_length(body.substr(at)) - 1;
    if (contains("{[", body[at])) ++depth;
    if (contains("}]", body[at]) && --depth == 0)
      return !without_blanks(body.substr(at + 1)).empty();
  }
  return false;
}

// Editors encode "user password" and "user:password".
std::string authorization_to_send(const std::string& value) {
  const std::string_view rest = without_blanks(after(value, " \t"));
  if (ascii_lower(before(value, " \t")) != "basic" || before(rest, " \t:") == rest) return value;
  return basic_credentials(
      fmt::format("{}:{}", before(rest, " \t:"), without_blanks(after(rest, " \t:"))));
}

// A form may have a line for each field, and blanks around its signs.
std::string joined_form(std::string_view body) {
  std::string form;
  for (const std::string& field : split_words(body, "&\n")) {
    if (without_blanks(field).empty()) continue;
    form += (form.empty() ? "" : "&") + encoded_target(without_blanks(before(field, "=")));
    if (contains(field, '=')) form += "=" + encoded_target(without_blanks(after(field, "=")));
  }
  return form;
}

// The variables are a JSON object after the last empty line.
std::string graphql_body(std::string_view text) {
  const size_t gap = text.rfind("\n\n");
  const std::string_view last = gap == std::string::npos ? "" : without_blanks(text.substr(gap));
  if (!last.starts_with('{') || !without_blanks(last.substr(1)).starts_with('"'))
    return fmt::format(R"({{"query": {}}})", json_string(text));
  return fmt::format(R"({{"query": {}, "variables": {}}})", json_string(text.substr(0, gap)), last);
}

class HttpFileReader {
 public:
  HttpFileReader(std::string_view text, RequestFile& file)
      : lines_(split(text, '\n')), file_(file), variables_(file) {}

  void read() {
    // In VS Code, a definition also holds above its line.
    for (; at_ < lines_.size(); ++at_) {
      if (is_definition_line(line()) && !variables_.is_defined(defined_name())) define();
    }
    for (at_ = 0; at_ < lines_.size();) read_part();
  }

 private:
  std::string_view line() const { return without_blanks(lines_[at_]); }
  size_t number() const { return at_ + 1; }
  bool is_in_block() const { return at_ < lines_.size() && !is_separator_line(line()); }
  std::string expanded(std::string_view text) { return variables_.expanded(text, number()); }

  std::string defined_name() const {
    return std::string(without_blanks(before(line().substr(1), "=")));
  }
  void define() { variables_.define(defined_name(), without_blanks(after(line(), "=")), number()); }

  // Reads at least one line.
  void read_part() {
    const std::string_view text = line();
    if (is_separator_line(text)) {
      name_.clear();
      follows_redirects_ = true;
      is_disabled_ = false;
      has_request_ = false;
    } else if (is_comment_line(text)) {
      read_comment(split_words(text, "#/ \t="));
    } else if (is_among(before(text, " \t"), "import run")) {
      if (text.starts_with("run"))
        file_.leave_out(number(), "`run` is not supported: name its file in `requests`");
    } else if (is_definition_line(text)) {
      define();
    } else if (is_about_reply(text) || text.starts_with("< ") || text.starts_with("<{%")) {
      read_script();
    } else if (text.starts_with("HTTP/")) {  // a pasted reply
      while (is_in_block()) ++at_;
      return;
    } else if (!text.empty()) {
      const size_t known = file_.requests.size();
      before(text, " \t") == "curl" ? read_curl() : read_request();
      has_request_ = file_.requests.size() > known;
      if (has_request_ && !name_.empty()) variables_.name_last_request(std::exchange(name_, ""));
      return;
    }
    ++at_;
  }

  void read_comment(const std::vector<std::string>& words) {
    if (words.empty()) return;
    if (words.size() >= 2 && words[0] == "@name") name_ = words[1];
    if (words[0] == "@no-redirect") follows_redirects_ = false;
    if (words.size() == 1 && words[0] == "@disabled") {
      is_disabled_ = true;
    } else if (is_among(words[0], "@disabled @loop @import")) {
      file_.warn(number(), fmt::format("Seedbed ignores this {}", words[0]));
    }
  }

  void read_script() {
    const size_t first = number();
    const bool has_reply = has_request_ && line().starts_with('>');
    std::string script;
    if (contains(line(), "{%")) {
      for (; at_ < lines_.size() && !contains(line(), "%}"); ++at_) script += lines_[at_] + '\n';
      if (at_ == lines_.size()) file_.refuse(first, "the script has no closing %}");
      script += line();
    } else if (line().ends_with(".js")) {
      script = file_.text_beside(without_blanks(line().substr(1)), first);
    }
    apply_script(script, first, has_reply, variables_, file_);
  }

  void read_curl() {
    const size_t first = number();
    std::string text;
    do {
      text += (is_comment_line(line()) ? "" : expanded(lines_[at_])) + '\n';
      ++at_;
    } while (is_in_block() && !is_about_reply(line()) && !is_definition_line(line()) &&
             !is_request_line(line()));
    read_curl_file(text, file_, first);
  }

  void read_request() {
    WrittenRequest written{.line = number()};
    Request& request = written.request;
    request.set_follows_redirects(std::exchange(follows_redirects_, true));
    variables_.not_understood.clear();
    read_request_line(written);
    read_headers(*request.mutable_header());
    for (const Header& header : variables_.global_headers) {
      if (header_value(request.header(), ascii_lower(header.name())).empty())
        *request.add_header() = header;
    }
    const bool is_graphql =
        request.method() == "GRAPHQL" ||
        ascii_lower(header_value(request.header(), "x-request-type")) == "graphql";
    request.set_body(read_body(media_type(request.header())));
    if (is_graphql) {
      request.set_method("POST");
      request.set_body(graphql_body(request.body()));
      remove_headers(*request.mutable_header(), "x-request-type content-type");
      add_header(*request.mutable_header(), "Content-Type", "application/json");
    }
    if (std::exchange(is_disabled_, false)) return;
    if (!variables_.not_understood.empty()) {
      return file_.leave_out(written.line, fmt::format("Seedbed cannot compute {{{{{}}}}}",
                                                       variables_.not_understood));
    }
    if (media_type(request.header()) == "application/json" && has_text_after_json(request.body()))
      return file_.leave_out(written.line, "text follows its JSON. Is a line ### missing?");
    if (is_among(request.method(), "WEBSOCKET GRPC"))
      return file_.leave_out(written.line, "it is no plain HTTP request");
    if (is_among(before(header_value(request.header(), "authorization"), " "),
                 "Digest AWS COGNITO"))
      return file_.leave_out(written.line, "only an editor can compute its Authorization");
    file_.add(std::move(written));
  }

  void read_request_line(WrittenRequest& written) {
    std::string_view text = without_version(line());
    const std::string first = ascii_upper(before(text, " \t"));
    const std::string_view rest = without_blanks(after(text, " \t"));
    const bool has_method =
        is_among(first, kMethodsOfEditors) ||
        (std::ranges::all_of(first, is_letter) && text.starts_with(first) && begins_like_url(rest));
    if (has_method) text = rest;
    if (text.empty()) file_.refuse(number(), "the request has no URL");
    if (text.starts_with("{{") && !contains(text, "}}"))
      file_.refuse(number(), "this is a script of httpYac, which Seedbed does not run");
    if (!has_method && !begins_like_url(text)) {
      file_.refuse(number(),
                   "expected a request such as `GET http://localhost:8000/items`. A "
                   "comment begins with #");
    }
    written.request.set_method(has_method ? first : "GET");
    written.url = expanded(text);
    for (++at_; is_in_block() && !line().empty(); ++at_) {
      if (is_comment_line(line())) continue;
      const bool follows_sign = written.url.ends_with('?') || written.url.ends_with('&');
      if (!contains("?&/", line()[0]) && !(follows_sign && contains(before(line(), ":"), '=')))
        break;
      written.url += expanded(without_version(line()));
    }
  }

  void read_headers(Headers& headers) {
    for (; is_in_block() && !line().empty(); ++at_) {
      if (is_about_reply(line()) || is_request_line(line()) || is_definition_line(line())) return;
      if (is_comment_line(line())) continue;
      const std::string text = expanded(line());
      const std::string_view name = without_blanks(before(text, ":"));
      if (!contains(text, ':') || !is_token(name)) {
        file_.refuse(number(),
                     "expected a header such as `Name: value`, or an empty line before the body");
      }
      const std::string value(without_blanks(after(text, ":")));
      add_header(headers, name,
                 ascii_lower(name) == "authorization" ? authorization_to_send(value) : value);
    }
  }

  // Comments and definitions at the end belong to what follows.
  size_t end_of_body(bool is_multipart) {
    const size_t begin = at_;
    size_t end = at_;
    for (; is_in_block() && !is_about_reply(line()); ++at_) {
      if (line() == "{{" || line().starts_with("{{@"))
        file_.refuse(number(), "this is a script of httpYac, which Seedbed does not run");
      if (!is_multipart && (is_request_line(lines_[at_]) || line().starts_with("HTTP/1."))) break;
      if (!line().empty() && !is_comment_line(line()) && !is_definition_line(line())) end = at_ + 1;
    }
    at_ = begin;
    return end;
  }

  std::string read_body(const std::string& type) {
    const bool is_multipart = type.starts_with("multipart/");
    const std::string_view line_end = is_multipart ? "\r\n" : "\n";
    const bool keeps_comments = is_multipart || type.starts_with("text/");
    std::string body;
    for (const size_t end = end_of_body(is_multipart); at_ < end; ++at_) {
      if ((body.empty() && line().empty()) || (is_comment_line(line()) && !keeps_comments))
        continue;
      const bool names_file = lines_[at_].starts_with("< ") || lines_[at_].starts_with("<@");
      const bool is_last = at_ + 1 == end;
      std::string_view text = lines_[at_];
      if (is_last || is_multipart) text = text.substr(0, text.find_last_not_of(" \t") + 1);
      body += names_file ? included_file() : expanded(text);
      if (!is_last || is_multipart || type.ends_with("ndjson")) body += line_end;
    }
    const bool is_form = type == "application/x-www-form-urlencoded" && !body.starts_with('{');
    return is_form ? joined_form(body) : body;
  }

  // VS Code expands variables after "<@", and JetBrains in every text file.
  std::string included_file() {
    const std::string path = expanded(without_blanks(after(line(), " \t")));
    const std::optional<std::string> bytes = file_.read_beside(path, number());
    if (!bytes) file_.refuse(number(), fmt::format("there is no file {} for the body", path));
    const bool is_text = line().starts_with("<@") ||
                         is_among(ascii_lower(after_last(path, ".")), "json xml graphql");
    return is_text ? expanded(plain_text(*bytes, path)) : *bytes;
  }

  std::vector<std::string> lines_;
  size_t at_ = 0;
  RequestFile& file_;
  HttpVariables variables_;
  std::string name_;               // of the next request
  bool follows_redirects_ = true;  // of the next request; editors do by default
  bool is_disabled_ = false;       // the next request
  bool has_request_ = false;       // the present block has added one
};

}  // namespace

bool has_http_file_line(std::string_view text) {
  for (; !text.empty(); text = after(text, "\n")) {
    const std::string_view line = without_blanks(before(text, "\n"));
    if (is_request_line(line) || is_definition_line(line)) return true;
  }
  return false;
}

std::string http_blocks_of_markdown(std::string_view text, bool has_curl_commands) {
  std::string blocks;
  bool may_begin = !has_curl_commands;
  bool is_in_block = false;
  for (const std::string& whole : split(text, '\n')) {
    const std::string_view line = without_blanks(whole);
    if (line.starts_with("```")) may_begin = !has_curl_commands || line == "```http";
    is_in_block =
        !line.starts_with("```") &&
        (is_in_block || (may_begin && (is_request_line(line) || is_definition_line(line))));
    blocks.append(is_in_block ? whole : "###") += '\n';
  }
  return blocks;
}

void read_http_file(std::string_view text, RequestFile& file) { HttpFileReader(text, file).read(); }

}  // namespace seedbed::examples::files
