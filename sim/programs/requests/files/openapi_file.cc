#include "sim/programs/requests/files/openapi_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/core/join.h"
#include "sim/programs/compose/text_file.h"
#include "sim/programs/compose/yaml_reader.h"
#include "sim/programs/requests/files/destinations.h"
#include "sim/programs/requests/files/fields.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/multipart.h"
#include "sim/programs/requests/files/openapi_values.h"
#include "sim/programs/requests/files/reduction.h"
#include "sim/programs/requests/files/texts.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples::files {
namespace {

// Each {name} of `text` gets its value.
template <class Function>
std::string with_parameters(std::string_view text, const Function& value_of) {
  std::string result(before(text, "{"));
  for (; contains(text, '{'); result += before(text, "{")) {
    result += value_of(std::string(before(after(text, "{"), "}")), result);
    text = after(after(text, "{"), "}");
  }
  return result;
}

// A public server stands for the application under test, so only its path counts.
std::string base_url_of(const Tree& document) {
  std::vector<std::string> urls;
  for (const Tree& server : document["servers"].children()) {
    urls.push_back(with_parameters(server["url"].text(), [&](const std::string& name, auto&) {
      return server["variables"][name]["default"].text();
    }));
  }
  if (urls.empty()) urls.push_back("//" + document["host"].text() + document["basePath"].text());
  for (const std::string& url : urls) {
    const std::string_view host = before(after(after(url, "/"), "/"), ":/");
    if (contains(url, "//") && !host.empty() && (is_local_host(host) || !contains(host, '.')))
      return url.starts_with("//") ? "http:" + url : url;
  }
  const std::string_view first = urls.front();
  return "/" + std::string(without_blanks(
                   contains(first, "//") ? after(after(after(first, "/"), "/"), "/") : first, "/"));
}

// The stem of what a POST to this path creates.
std::string stem_of_path(std::string_view path) {
  return stem_of_name(after_last(without_blanks(path, "/"), "/"));
}

// The values of a JSON value as a form or a query has them: a list repeats its name.
void add_form_parts(const std::string& name, const Json& value, std::vector<FormPart>& parts) {
  if (value.is_primitive()) return parts.push_back({name, text_of_value(value)});
  for (const auto& [key, one] : value.items())
    add_form_parts(value.is_array() ? name : key, one, parts);
}

// A variable that stands for a number is no JSON yet.
std::vector<FormPart> form_parts_of(const std::string& name, std::string json) {
  for (size_t at = 0; (at = json.find("{{", at)) != std::string::npos; at += 2) {
    const size_t length = variable_length(std::string_view(json).substr(at));
    if (length > 0 && (at == 0 || json[at - 1] != '"'))
      json.insert(at + length, "\"").insert(at, "\"");
  }
  std::vector<FormPart> parts;
  add_form_parts(name, Json::parse(json, nullptr, /*allow_exceptions=*/false), parts);
  return parts;
}

std::string encoded_form(const std::vector<FormPart>& parts) {
  std::vector<std::string> pairs;
  pairs.reserve(parts.size());
  for (const FormPart& part : parts)
    pairs.push_back(encoded_component(part.name) + "=" + encoded_component(part.content));
  return join_with(pairs, "&");
}

struct Operation {
  WrittenRequest written;
  std::string creates = {};
  std::set<std::string> needs = {};  // stems
  bool has_password = false;
  bool is_placed = false;
};

class OperationReader {
 public:
  OperationReader(const Tree& document, const std::set<std::string>& created, RequestFile& file)
      : document_(document), created_(created), values_(document, created, file), file_(file) {}

  std::optional<Operation> read(const Tree& path, const Tree& operation) {
    Operation result{.written = {.line = operation.place.line}};
    Request& request = result.written.request;
    request.set_method(ascii_upper(operation.key));
    request.set_follows_redirects(true);
    values_.obstacle.clear();
    std::map<std::pair<std::string, std::string>, const Tree*> parameters;  // by place and name
    for (const Tree* const owner : {&path, &operation}) {
      for (const Tree& written : (*owner)["parameters"].children()) {
        const Tree& one = values_.resolved(written);
        parameters[{one["in"].text(), one["name"].text()}] = &one;
      }
    }
    std::string& url = result.written.url = base_url_of(document_);
    if (url.ends_with('/')) url.pop_back();
    url += with_parameters(path.key, [&](const std::string& name, const std::string& earlier) {
      const auto found = parameters.find({"path", name});
      result.needs.insert(stem_of_path(earlier));
      if (found == parameters.end() || created_.contains(stem_of_path(earlier)))
        return variable(name);
      return encoded_component(text_of(*found->second));
    });
    std::map<std::string, std::vector<FormPart>> parts;  // by place
    for (const auto& [key, parameter] : parameters) {
      const auto& [place, name] = key;
      if (place == "body") set_body("application/json", *parameter, request);
      const bool is_wanted = (*parameter)["required"].boolean(false) || place == "formData" ||
                             ascii_lower(name) == "idempotency-key";
      if (!is_wanted || place == "body" || place == "path") continue;
      std::ranges::move(form_parts_of(name, values_.of_holder(*parameter, name)),
                        std::back_inserter(parts[place]));
    }
    add_credentials(operation, parts);
    if (!parts["query"].empty()) url += "?" + encoded_form(parts["query"]);
    for (const FormPart& part : parts["header"])
      add_header(*request.mutable_header(), part.name, part.content);
    if (!parts["formData"].empty())
      set_form(operation["consumes"].children().empty()
                   ? ""
                   : operation["consumes"].children()[0].text(),
               parts["formData"], request);
    choose_body(values_.resolved(operation["requestBody"])["content"], request);
    if (!values_.obstacle.empty()) {
      file_.leave_out(result.written.line, values_.obstacle);
      return std::nullopt;
    }
    if (request.method() == "POST") result.creates = stem_of_path(path.key);
    for (const auto& [name, value] : fields_of_body(request.body(), request.header())) {
      if (ascii_lower(name).ends_with("id") || ascii_lower(name).ends_with("ids"))
        result.needs.insert(stem_of_name(name));
      result.has_password |= ascii_lower(name) == "password";
    }
    for (const std::string& name : variables_in(request)) result.needs.insert(stem_of_name(name));
    return result;
  }

 private:
  std::string text_of(const Tree& holder) {
    const std::vector<FormPart> parts = form_parts_of("", values_.of_holder(holder, ""));
    return parts.empty() ? "" : parts.front().content;
  }

  // The client keeps the cookies of a login itself.
  void add_credentials(const Tree& operation, std::map<std::string, std::vector<FormPart>>& parts) {
    const Tree& choices =
        (operation.find("security") != nullptr ? operation : document_)["security"];
    if (choices.children().empty()) return;
    for (const Tree& name : choices.children().front().children()) {
      const Tree& scheme =
          values_.resolved(document_.find("swagger") != nullptr
                               ? document_["securityDefinitions"][name.key]
                               : document_["components"]["securitySchemes"][name.key]);
      if (scheme["type"].text() == "apiKey") {
        parts[scheme["in"].text()].push_back(
            {scheme["name"].text(), variable(scheme["name"].text())});
      } else if (scheme["type"].text() == "basic" ||
                 ascii_lower(scheme["scheme"].text()) == "basic") {
        values_.obstacle = "it needs a user and a password, which the description lacks";
      } else {
        parts["header"].push_back({"Authorization", "Bearer {{token}}"});
      }
    }
  }

  void choose_body(const Tree& content, Request& request) {
    for (const std::string_view kind : {"json", "*/*", "urlencoded", "form-data", ""}) {
      for (const Tree& media : content.children()) {
        if (contains(media.key, kind))
          return set_body(contains(media.key, '*') ? "application/json" : media.key, media,
                          request);
      }
    }
  }

  void set_body(const std::string& type, const Tree& holder, Request& request) {
    if (contains(type, "form"))
      return set_form(type, form_parts_of("", values_.of_holder(holder, "")), request);
    const std::string json = values_.of_holder(holder, "");
    if (!contains(type, "json") && !json.starts_with('"'))
      values_.obstacle = fmt::format("its body of the type {} needs an example", type);
    add_header(*request.mutable_header(), "Content-Type", type);
    request.set_body(contains(type, "json") ? json : text_of(holder));
  }

  static void set_form(const std::string& type, const std::vector<FormPart>& parts,
                       Request& request) {
    if (type.starts_with("multipart/")) return set_multipart_body(parts, request);
    add_header(*request.mutable_header(), "Content-Type", "application/x-www-form-urlencoded");
    request.set_body(encoded_form(parts));
  }

  const Tree& document_;
  const std::set<std::string>& created_;
  ExampleValues values_;
  RequestFile& file_;
};

// A registration has more fields than a login, and a part is deleted before its whole.
std::pair<int, int64_t> rank_of(const Operation& operation) {
  const WrittenRequest& written = operation.written;
  if (is_among(ascii_lower(after_last(written.url, "/")), "logout signout")) return {4, 0};
  if (written.request.method() == "DELETE") return {3, -std::ranges::count(written.url, '/')};
  if (written.request.method() != "POST") return {2, 0};
  if (!operation.has_password || !header_value(written.request.header(), "authorization").empty())
    return {1, 0};
  return {0, -std::ssize(fields_of_body(written.request.body(), written.request.header()))};
}

void add_after_its_needs(Operation& operation, std::vector<Operation>& all, RequestFile& file) {
  if (std::exchange(operation.is_placed, true)) return;
  for (Operation& other : all) {
    if (!other.creates.empty() && operation.needs.contains(other.creates))
      add_after_its_needs(other, all, file);
  }
  file.add(std::move(operation.written));
}

}  // namespace

void read_openapi_file(std::string_view text, RequestFile& file) {
  compose_file::Budget budget;
  const Tree document =
      std::move(compose_file::read_yaml(text, compose_file::shown_path(file.path()), budget).at(0));
  std::set<std::string> created;
  for (const Tree& path : document["paths"].entries()) {
    if (path.is_mapping() && path.find("post") != nullptr) created.insert(stem_of_path(path.key));
  }
  created.erase("");
  OperationReader reader(document, created, file);
  std::vector<Operation> operations;
  for (const Tree& path : document["paths"].entries()) {
    for (const Tree& entry : path.children()) {
      if (entry.key == "$ref") file.leave_out(entry.place.line, "its path is described elsewhere");
      if (!is_among(entry.key, "get put post delete patch")) continue;
      if (auto operation = reader.read(path, entry)) operations.push_back(std::move(*operation));
      if (operations.size() > kMaxRequests)
        file.refuse(
            0,
            fmt::format("it has more than {} operations, which is the most that a scenario takes",
                        kMaxRequests));
    }
  }
  std::ranges::stable_sort(operations, {}, rank_of);
  for (Operation& operation : operations) add_after_its_needs(operation, operations, file);
}

}  // namespace seedbed::examples::files
