#include "sim/programs/requests/files/destinations.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/strings.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

struct UrlParts {
  std::string scheme;
  std::string_view user;  // with the password
  std::string_view authority;
  std::string_view target;
};

// A variable that directly follows a whole host stands for a path.
size_t authority_length(std::string_view text) {
  const std::string_view all = before(text, "/?#");
  if (contains(all, '@')) return all.size();
  for (size_t at = 0; at < all.size(); ++at) {
    const size_t length = variable_length(all.substr(at));
    if (length == 0) continue;
    if (at > 0 && !contains(":.-", all[at - 1])) return at;
    at += length;
    if (at == all.size() || !contains(":.-", all[at])) return at;
  }
  return all.size();
}

UrlParts parts_of_url(std::string_view url) {
  UrlParts parts{.scheme = "http"};
  if (const std::string_view first = before(url, "/?");
      first.ends_with(':') && url.substr(first.size()).starts_with("//")) {
    if (!contains(first, "{{")) parts.scheme = ascii_lower(before(first, ":"));
    url.remove_prefix(first.size() + 2);
  }
  const std::string_view all = url.substr(0, authority_length(url));
  parts.authority = after_last(all, "@");
  if (contains(all, '@')) parts.user = all.substr(0, all.rfind('@'));
  parts.target = before(url.substr(all.size()), "#");
  return parts;
}

std::vector<std::string> host_names_of(const servers::wire::Service& service) {
  std::vector<std::string> names(service.alias().begin(), service.alias().end());
  const servers::wire::Container& container = service.container();
  if (!container.name().empty()) names.push_back(container.name() + "-1");
  if (!container.hostname().empty()) names.push_back(container.hostname());
  return names;
}

}  // namespace

bool is_local_host(std::string_view host) {
  return is_among(host, "localhost 127.0.0.1 0.0.0.0 [::1] [::] host.docker.internal") ||
         host.ends_with(".localhost");
}

Destinations::Destinations(const Scenario& scenario, std::span<const ServicePorts> ports) {
  const auto& options = dynamic_cast<const servers::wire::Options&>(*scenario.options);
  for (const run::Role& role : scenario.data.role()) {
    if (role.client() || std::ranges::count(options.examples().outside_role(), role.name()) > 0)
      continue;
    const auto known = std::ranges::find(ports, role.name(), &ServicePorts::role);
    by_name_[role.name()] = services_.size();
    services_.push_back(known == ports.end() ? ServicePorts{.role = role.name()} : *known);
  }
  std::set<std::string> jobs;  // such as a migration
  for (const servers::wire::Service& service : options.service()) {
    for (const servers::wire::Dependency& dependency : service.depends_on()) {
      if (dependency.condition() == "completed") jobs.insert(dependency.role());
    }
    if (!by_name_.contains(service.role())) continue;
    const size_t index = by_name_.at(service.role());
    services_[index].is_database |= !service.database().empty();
    for (const std::string& name : host_names_of(service))
      by_name_.emplace(ascii_lower(name), index);
  }
  std::vector<size_t> applications;
  for (size_t i = 0; i < services_.size(); ++i) {
    if (!services_[i].is_database && !jobs.contains(services_[i].role)) applications.push_back(i);
  }
  if (applications.size() > 1)
    std::erase_if(applications, [&](size_t i) { return services_[i].ports.empty(); });
  if (applications.size() == 1) only_application_ = applications.front();
}

std::optional<Destinations::Endpoint> Destinations::local_endpoint(uint32_t port) const {
  for (const auto side : {&ServicePorts::Port::published, &ServicePorts::Port::inner}) {
    for (const ServicePorts& service : services_) {
      const auto found = std::ranges::find(service.ports, port, side);
      if (port != 0 && found != service.ports.end())
        return Endpoint{.role = service.role, .port = found->inner, .published = port};
    }
  }
  if (!only_application_) return std::nullopt;
  const auto& [role, ports, is_database] = services_[*only_application_];
  if (ports.empty() && port == 0) return std::nullopt;
  if (ports.empty()) return Endpoint{.role = role, .port = port, .published = port};
  return Endpoint{.role = role,
                  .port = ports[0].inner,
                  .published = ports[0].published == 0 ? ports[0].inner : ports[0].published};
}

std::optional<Destinations::Endpoint> Destinations::named_endpoint(const std::string& host,
                                                                   uint32_t port) const {
  const auto named = by_name_.find(host);
  if (named == by_name_.end()) return std::nullopt;
  const auto& [role, ports, is_database] = services_[named->second];
  if (std::ranges::count(ports, port, &ServicePorts::Port::inner) == 0) {
    const auto found = std::ranges::find_if(
        ports, [&](const auto& one) { return port == 0 || one.published == port; });
    if (found != ports.end()) port = found->inner;
  }
  if (port == 0) return std::nullopt;
  return Endpoint{.role = role, .port = port, .published = port};
}

std::optional<std::string> Destinations::address(std::string_view url, Request& request) const {
  constexpr uint32_t kLastPort = 65535;
  const UrlParts parts = parts_of_url(url);
  const std::string host_header(parts_of_url(header_value(request.header(), "host")).authority);
  const std::string authority =
      parts.authority.empty() ? host_header : std::string(parts.authority);
  const bool has_port = contains(after_last(authority, "]"), ':');
  const std::string port_text(has_port ? after_last(authority, ":") : "");
  const std::string host =
      ascii_lower(authority.substr(0, has_port ? authority.rfind(':') : authority.size()));
  const bool is_open = host.empty() || variable_length(host) == host.size();
  const bool has_number = is_number(port_text) && port_text.size() <= 5;
  const bool is_tls = parts.scheme == "https";
  uint32_t port = has_port || is_open ? 0 : is_tls ? 443 : 80;
  if (has_number) port = static_cast<uint32_t>(std::stoul(port_text));
  if (!is_among(parts.scheme, "http https")) return parts.scheme + "://" + authority;
  if (port > kLastPort || (has_port && !has_number && variable_length(port_text) == 0))
    return host + ":?";  // what follows the colon may be a password

  std::optional<Endpoint> endpoint = named_endpoint(host, port);
  if (is_open || is_local_host(host)) endpoint = local_endpoint(port);
  if (!endpoint) return authority;
  request.set_role(endpoint->role);
  request.set_port(endpoint->port);
  request.set_tls(is_tls);
  request.set_host(host_header.empty() ? authority : host_header);
  if (request.host().empty() || contains(request.host(), "{{"))
    request.set_host(fmt::format("{}:{}", is_open ? "localhost" : host, endpoint->published));
  const bool is_whole = parts.target.starts_with('/') || parts.target.starts_with("{{");
  request.set_target((is_whole ? "" : "/") + encoded_target(parts.target));
  Headers& headers = *request.mutable_header();
  remove_headers(headers, kHeadersOfClient);
  if (!parts.user.empty() && header_value(headers, "authorization").empty())
    add_header(headers, "Authorization", basic_credentials(percent_decoded(parts.user)));
  return std::nullopt;
}

}  // namespace seedbed::examples::files
