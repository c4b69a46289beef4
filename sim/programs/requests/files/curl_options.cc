#include "sim/programs/requests/files/curl_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/multipart.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

// These change no request. Any option that is in no list leaves its request out.
constexpr std::string_view kIdleLetters = "#0146NOJSZfijklnqsvDEYcmowxyU";
constexpr std::string_view kIdleSwitches =
    "silent show-error fail fail-with-body include show-headers verbose insecure compressed "
    "no-buffer no-progress-meter progress-bar remote-name remote-header-name http1.0 http1.1 http2 "
    "ipv4 ipv6 basic path-as-is retry-connrefused retry-all-errors create-dirs ssl-no-revoke";
constexpr std::string_view kIdleOptions =
    "cookie-jar output output-dir write-out dump-header max-time connect-timeout retry retry-delay "
    "retry-max-time max-redirs max-filesize limit-rate cacert capath cert key proxy noproxy "
    "resolve "
    "stderr trace trace-ascii";
constexpr std::string_view kSwitches = "get head globoff location location-trusted version help";
constexpr std::string_view kOptions =
    "request header data data-raw data-ascii data-binary data-urlencode json form form-string user "
    "cookie url url-query user-agent referer upload-file oauth2-bearer";
constexpr std::string_view kLettersWithArgument = "ACDEFHKPQTUXYbcdemortuwxyz";
constexpr std::array<std::pair<char, std::string_view>, 15> kLongNames{{{'X', "request"},
                                                                        {'L', "location"},
                                                                        {'H', "header"},
                                                                        {'d', "data"},
                                                                        {'F', "form"},
                                                                        {'u', "user"},
                                                                        {'b', "cookie"},
                                                                        {'A', "user-agent"},
                                                                        {'e', "referer"},
                                                                        {'T', "upload-file"},
                                                                        {'G', "get"},
                                                                        {'g', "globoff"},
                                                                        {'I', "head"},
                                                                        {'V', "version"},
                                                                        {'h', "help"}}};

bool may_be_url(std::string_view word) {
  const std::string_view host = before(word, "/?");
  if (word.empty() || contains(host, ' ') || contains(host, '"')) return false;
  return contains(word, "://") || word.starts_with("{{") || host == "localhost" ||
         (contains(host, ':') && !host.ends_with(':')) || contains("<$", word[0]) ||
         (contains(word, '/') && !host.empty() && !host.starts_with('.')) || host == "127.0.0.1";
}

std::string type_of_upload(std::string_view path) {
  const std::string suffix = ascii_lower(after_last(path, "."));
  if (is_among(suffix, "png gif jpeg jpg")) return "image/" + (suffix == "jpg" ? "jpeg" : suffix);
  if (is_among(suffix, "pdf xml")) return "application/" + suffix;
  return suffix == "txt" ? "text/plain" : "application/octet-stream";
}

class CurlCommand {
 public:
  CurlCommand(size_t line, std::string obstacle, RequestFile& file)
      : line_(line), file_(file), obstacle_(std::move(obstacle)) {}

  void read(std::span<const std::string> words) {
    for (size_t i = 0; i < words.size(); ++i) {
      const std::string& word = words[i];
      const auto next = [&]() -> const std::string& {
        if (++i == words.size())
          file_.refuse(line_, fmt::format("curl's option {} needs a value", word));
        return words[i];
      };
      if (word.starts_with("--")) {
        const std::string_view name = before(std::string_view(word).substr(2), "=");
        const bool has_argument = is_among(name, kOptions) || is_among(name, kIdleOptions);
        if (!has_argument && !is_among(name, kSwitches) && !is_among(name, kIdleSwitches))
          not_understood("the option --" + std::string(name));
        apply(name, !has_argument || contains(word, '=') ? after(word, "=") : next());
      } else if (word.starts_with('-')) {
        const size_t last = std::min(word.find_first_of(kLettersWithArgument), word.size());
        for (size_t at = 1; at < last; ++at) apply(long_name(word[at]), "");
        if (last == word.size()) continue;
        apply(long_name(word[last]), last + 1 < word.size() ? word.substr(last + 1) : next());
      } else if (may_be_url(word)) {
        urls_.push_back(word);
      } else if (!word.empty()) {
        not_understood(fmt::format("its word number {}", i + 1));
      }
    }
  }

  void finish() {
    if (urls_.empty() && (!method_.empty() || !data_.empty() || !request_.header().empty()))
      return file_.leave_out(line_, "it has no URL: does one of its lines lack its \\?");
    if (urls_.empty()) return;
    for (std::string& url : urls_) resolve_globbing(url);
    if (!obstacle_.empty())
      return file_.add({.line = line_, .url = urls_.back(), .obstacle = obstacle_});
    if (sends_data_in_query_) query_.insert(query_.end(), data_.begin(), data_.end());
    if (sends_data_in_query_) data_.clear();
    if (!data_.empty()) {
      request_.set_body(join_with(data_, is_json_ ? "" : "&"));
      add_default("Content-Type",
                  is_json_ ? "application/json" : "application/x-www-form-urlencoded");
    }
    if (is_json_) add_default("Accept", "application/json");
    if (!parts_.empty()) set_multipart_body(parts_, request_);
    if (!cookies_.empty()) add_default("Cookie", join_with(cookies_, "; "));
    if (implied_method_.empty()) implied_method_ = data_.empty() && parts_.empty() ? "GET" : "POST";
    request_.set_method(method_.empty() ? implied_method_ : method_);
    if (!is_token(request_.method())) return file_.leave_out(line_, "its method is a placeholder");
    for (std::string& url : urls_) {
      if (!query_.empty()) url += (contains(url, '?') ? "&" : "?") + join_with(query_, "&");
      file_.spend(request_.ByteSizeLong() + url.size(), line_);
      file_.add({.line = line_, .url = url, .request = request_});
    }
  }

 private:
  void not_understood(std::string_view what) {
    if (obstacle_.empty())
      obstacle_ = fmt::format("only curl itself understands {}. Put it into a script *.sh", what);
  }

  // Browsers escape the brackets of a URL, since curl makes several URLs of [1-3] and {a,b}.
  void resolve_globbing(std::string& url) {
    for (size_t at = 0; has_globbing_ && at + 1 < url.size(); ++at) {
      const std::string_view inner = before(std::string_view(url).substr(at + 1, 64), "]}");
      const bool is_range = url[at] == '[' && contains(inner, '-') &&
                            (is_digit(inner[0]) || before(inner, "-").size() == 1);
      if (is_range || (url[at] == '{' && contains(inner, ','))) not_understood("a set of URLs");
      if (url[at] == '\\' && contains("[]{}", url[at + 1])) url.erase(at, 1);
    }
  }

  std::string_view long_name(char letter) {
    const auto* const found =
        std::ranges::find_if(kLongNames, [&](const auto& one) { return one.first == letter; });
    if (found != kLongNames.end()) return found->second;
    if (!contains(kIdleLetters, letter)) not_understood(fmt::format("the option -{}", letter));
    return "";
  }

  void apply(std::string_view name, std::string_view value) {
    if (name == "request") method_ = ascii_upper(value);
    if (name == "globoff") has_globbing_ = false;
    if (name == "head") implied_method_ = "HEAD";
    if (name == "get") sends_data_in_query_ = true;
    if (is_among(name, "location location-trusted")) request_.set_follows_redirects(true);
    if (name == "url") urls_.emplace_back(value);
    if (name == "url-query") query_.push_back(encoded_field(value));
    if (name == "header") add_written_header(value);
    if (name == "user-agent") add_default("User-Agent", value);
    if (name == "referer") add_default("Referer", value);
    if (name == "oauth2-bearer") add_default("Authorization", "Bearer " + std::string(value));
    if (name == "user")
      add_default("Authorization",
                  basic_credentials(std::string(value) + (contains(value, ':') ? "" : ":")));
    // Without a '=' it names a jar, and the client has its own.
    if (name == "cookie" && contains(value, '=')) cookies_.emplace_back(value);
    if (name == "form" || name == "form-string") add_part(value, name == "form");
    if (name == "upload-file") {
      implied_method_ = "PUT";
      request_.set_body(content_of(value));
    }
    if (name == "data-urlencode") data_.push_back(encoded_field(value));
    if (is_among(name, "data data-ascii data-binary data-raw json")) {
      const bool names_file = name != "data-raw" && value.starts_with('@');
      data_.push_back(names_file ? content_of(value.substr(1)) : std::string(value));
      if (names_file && (name == "data" || name == "data-ascii"))
        std::erase_if(data_.back(), [](char c) { return c == '\r' || c == '\n'; });
      is_json_ |= name == "json";
    }
  }

  // "Name:" removes a header that curl would add, and "Name;" sends an empty one.
  void add_written_header(std::string_view text) {
    const std::string_view name = without_blanks(before(text, ":;"));
    if (text.starts_with('@') || text.starts_with("{{") || !contains(text, ':') ||
        text.starts_with(':')) {
      if (!text.ends_with(';') || !is_token(name)) return not_understood("one of its headers");
      return add_header(*request_.mutable_header(), name, "");
    }
    if (!is_token(name)) return not_understood("one of its headers");
    stated_.insert(ascii_lower(name));
    if (defaults_.erase(ascii_lower(name)) > 0)
      remove_headers(*request_.mutable_header(), ascii_lower(name));
    const std::string_view value = without_blanks(after(text, ":"));
    if (!value.empty()) add_header(*request_.mutable_header(), name, value);
  }

  void add_default(std::string_view name, std::string_view value) {
    if (!stated_.contains(ascii_lower(name)) && defaults_.insert(ascii_lower(name)).second)
      add_header(*request_.mutable_header(), name, value);
  }

  // "content", "=content", "name=content", "@file" or "name@file"
  std::string encoded_field(std::string_view text) {
    const std::string_view sign = contains(text, '=') ? "=" : "@";
    if (!contains(text, sign)) return encoded_component(text);
    const std::string name(before(text, sign));
    const std::string_view rest = after(text, sign);
    return (name.empty() ? "" : name + "=") +
           encoded_component(sign == "@" ? content_of(rest) : std::string(rest));
  }

  void add_part(std::string_view text, bool has_syntax) {
    FormPart& part = parts_.emplace_back(FormPart{.name = std::string(before(text, "="))});
    std::string_view value = after(text, "=");
    if (!has_syntax) {
      part.content = value;
      return;
    }
    const auto option = [&](std::string_view key) {
      const size_t at = text.find(key);
      if (at == std::string_view::npos) return std::string();
      return std::string(without_blanks(before(text.substr(at + key.size()), ";"), "\""));
    };
    part.type = option(";type=");
    part.file_name = option(";filename=");
    value = value.substr(0, std::min(value.find(";type="), value.find(";filename=")));
    if (value.starts_with('@') || (value.starts_with('<') && !value.ends_with('>'))) {
      const std::string_view path = without_blanks(value.substr(1), "\"");
      part.content = content_of(path);
      if (value[0] == '@' && part.file_name.empty()) part.file_name = after_last(path, "/");
      if (value[0] == '@' && part.type.empty()) part.type = type_of_upload(path);
    } else {
      const bool is_quoted = value.size() > 1 && value.starts_with('"') && value.ends_with('"');
      part.content = is_quoted ? value.substr(1, value.size() - 2) : value;
    }
  }

  std::string content_of(std::string_view path) {
    const std::optional<std::string> content = file_.read_beside(path, line_);
    if (path == "-") not_understood("its standard input");
    if (!content && obstacle_.empty()) obstacle_ = fmt::format("there is no file {}", path);
    return content.value_or("");
  }

  size_t line_;
  RequestFile& file_;
  Request request_;
  std::string method_;
  std::string implied_method_;
  std::vector<std::string> urls_;
  std::vector<std::string> data_;
  std::vector<std::string> query_;
  std::vector<std::string> cookies_;
  std::vector<FormPart> parts_;
  std::set<std::string> stated_;    // the names of the headers of -H, in small letters
  std::set<std::string> defaults_;  // and of those that other options have added
  std::string obstacle_;            // why the request is left out
  bool has_globbing_ = true;
  bool is_json_ = false;
  bool sends_data_in_query_ = false;
};

}  // namespace

void add_curl_request(std::span<const std::string> arguments, size_t line, std::string obstacle,
                      RequestFile& file) {
  CurlCommand command(line, std::move(obstacle), file);
  command.read(arguments);
  command.finish();
}

}  // namespace seedbed::examples::files
