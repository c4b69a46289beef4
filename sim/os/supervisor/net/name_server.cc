#include "sim/os/supervisor/net/name_server.h"

#include <fmt/format.h>
#include <netinet/in.h>

#include <algorithm>

#include "sim/core/strings.h"
#include "sim/os/supervisor/net/raw_bytes.h"

namespace seedbed::guest::net {
namespace {

constexpr size_t kDnsHeaderBytes = 12;
constexpr size_t kMaxDnsLabelBytes = 63;
constexpr size_t kMaxDnsNameBytes = 255;
constexpr uint16_t kDnsInternetClass = 1;

enum class DnsType : uint16_t { kA = 1, kPtr = 12, kAaaa = 28, kAny = 255 };
enum class DnsStatus : uint16_t { kOk = 0, kFormatError = 1, kNoSuchName = 3, kNotImplemented = 4 };

struct DnsRecord {
  DnsType type;
  std::string data;
};

uint16_t dns_word_at(std::string_view bytes, size_t at) {
  return ntohs(from_raw_bytes<uint16_t>(bytes.substr(at)));
}

std::string dns_word(size_t value) { return raw_bytes(htons(static_cast<uint16_t>(value))); }

// A name with dots, as a sequence of labels (section 3.1).
std::string dns_labels(std::string_view name) {
  std::string labels;
  while (!name.empty()) {
    const std::string_view label = name.substr(0, name.find('.'));
    labels += static_cast<char>(label.size());
    labels += label;
    name.remove_prefix(std::min(name.size(), label.size() + 1));
  }
  return labels + '\0';
}

bool is_dns_name(std::string_view labels, const std::string& name) {
  return ascii_lower(labels) == ascii_lower(dns_labels(name));
}

std::string reverse_dns_name(Endpoint end) {
  std::string name = end.is_ipv6() ? "ip6.arpa" : "in-addr.arpa";
  for (const char c : end.address_bytes(end.is_ipv6() ? AF_INET6 : AF_INET)) {
    const int byte = static_cast<uint8_t>(c);
    name.insert(0, end.is_ipv6() ? fmt::format("{:x}.{:x}.", byte & 15, byte >> 4)
                                 : fmt::format("{}.", byte));
  }
  return name;
}

// As many as fit into an answer, beside the longest question.
constexpr size_t kMaxDnsAddresses = 15;

// The addresses of all hosts that have this name, or the first name of an address. Nodes come
// before roles.
std::vector<DnsRecord> find_dns_records(std::vector<Host> hosts, std::string_view labels) {
  std::vector<DnsRecord> records;
  hosts.insert(hosts.begin(), {"localhost", kLoopbackAddress});
  for (const Host& host : hosts) {
    const Endpoint ipv4{host.address};
    const Endpoint ipv6 =
        ipv4.is_loopback() ? kIpv6Loopback : Endpoint{host.address, 0, kNodePrefix};
    const DnsRecord ipv6_record{DnsType::kAaaa, ipv6.address_bytes(AF_INET6)};
    if (records.empty() && is_dns_name(labels, "ip6-" + host.name)) return {ipv6_record};
    // Scripts find a node with `getent hosts`, which would prefer an IPv6 address.
    if (is_dns_name(labels, host.name)) {
      records.push_back({DnsType::kA, ipv4.address_bytes(AF_INET)});
      if (ipv4.is_loopback()) return {records.front(), ipv6_record};
    }
    if (is_dns_name(labels, reverse_dns_name(ipv4)) || is_dns_name(labels, reverse_dns_name(ipv6)))
      return {{DnsType::kPtr, dns_labels(host.name)}};
  }
  return records;
}

// The labels at the start of `bytes`; empty if they are malformed. The first name of a message has
// no earlier one to point to.
std::string_view leading_dns_labels(std::string_view bytes) {
  for (size_t at = 0; at < std::min(bytes.size(), kMaxDnsNameBytes);) {
    const size_t size = static_cast<uint8_t>(bytes[at]);
    if (size == 0) return bytes.substr(0, at + 1);
    if (size > kMaxDnsLabelBytes) break;
    at += 1 + size;
  }
  return {};
}

}  // namespace

std::optional<std::string> answer_dns_query(const std::vector<Host>& hosts, std::string_view query,
                                            uint64_t order) {
  constexpr uint16_t kIsAnswer = 0x8000;
  constexpr uint16_t kOpcode = 0x7800;
  constexpr uint16_t kAuthoritative = 0x400;
  constexpr uint16_t kWantsRecursion = 0x100;
  constexpr uint16_t kOffersRecursion = 0x80;
  constexpr size_t kPointerToQuestion = 0xc000 | kDnsHeaderBytes;
  constexpr uint32_t kSecondsToLive = 60;
  if (query.size() < kDnsHeaderBytes) return std::nullopt;
  const uint16_t flags = dns_word_at(query, 2);
  if ((flags & kIsAnswer) != 0) return std::nullopt;
  std::string question;
  std::vector<DnsRecord> records;
  const auto answer = [&](DnsStatus status) {
    std::string bytes(query.substr(0, 2));
    bytes += dns_word(kIsAnswer | kAuthoritative | kOffersRecursion |
                      (flags & (kOpcode | kWantsRecursion)) | static_cast<uint16_t>(status));
    bytes += dns_word(question.empty() ? 0 : 1) + dns_word(records.size()) + dns_word(0) +
             dns_word(0) + question;
    for (const DnsRecord& record : records) {
      bytes += dns_word(kPointerToQuestion) + dns_word(static_cast<size_t>(record.type)) +
               dns_word(kDnsInternetClass) + raw_bytes(htonl(kSecondsToLive)) +
               dns_word(record.data.size()) + record.data;
    }
    return bytes;
  };
  if ((flags & kOpcode) != 0) return answer(DnsStatus::kNotImplemented);
  const std::string_view body = query.substr(kDnsHeaderBytes);
  const std::string_view labels = leading_dns_labels(body);
  if (dns_word_at(query, 4) != 1 || labels.empty() || body.size() < labels.size() + 4)
    return answer(DnsStatus::kFormatError);
  question = body.substr(0, labels.size() + 4);
  if (dns_word_at(body, labels.size() + 2) != kDnsInternetClass)
    return answer(DnsStatus::kNotImplemented);
  records = find_dns_records(hosts, labels);
  if (records.empty()) return answer(DnsStatus::kNoSuchName);
  const DnsType type{dns_word_at(body, labels.size())};
  if (type != DnsType::kAny)
    std::erase_if(records, [&](const DnsRecord& record) { return record.type != type; });
  if (type == DnsType::kA && !records.empty())
    std::rotate(records.begin(), records.begin() + static_cast<ptrdiff_t>(order % records.size()),
                records.end());
  records.resize(std::min(records.size(), kMaxDnsAddresses));
  return answer(DnsStatus::kOk);
}

std::optional<std::string> unknown_host_in(const std::vector<Host>& hosts, std::string_view query) {
  const std::string_view body = query.substr(std::min(query.size(), kDnsHeaderBytes));
  const std::string_view labels = leading_dns_labels(body);
  if (labels.size() <= 1 || body.size() < labels.size() + 4 ||
      DnsType{dns_word_at(body, labels.size())} != DnsType::kA ||
      !find_dns_records(hosts, labels).empty())
    return std::nullopt;
  std::string name;
  for (std::string_view rest = labels; rest.size() > 1;) {
    const size_t size = static_cast<uint8_t>(rest.front());
    (name += name.empty() ? "" : ".") += ascii_lower(rest.substr(1, size));
    rest.remove_prefix(1 + size);
  }
  if (name.ends_with(".localhost") || name.ends_with(".localdomain")) return std::nullopt;
  return name;
}

}  // namespace seedbed::guest::net
