#include "webhooks/route.h"

#include <algorithm>

#include "functions/crypto.h"
#include "go/text.h"
#include "schema/names.h"
#include "webhooks/path.h"

namespace portcullis::webhooks {

// The prefixes are indexed by Route::Call.
constexpr std::string_view kCallPrefixes[] = {"", "first-", "again-"};

std::optional<Route> Route::Parse(std::string_view segment) {
  if (!segment.starts_with("route.") || std::ranges::count(segment, '.') != 3) return std::nullopt;
  const auto next = [&segment] {
    segment.remove_prefix(segment.find('.') + 1);
    return segment.substr(0, segment.find('.'));
  };
  Route out;
  out.revision = next();
  out.revision = out.revision.substr(0, out.revision.find('-'));
  out.kind = next();
  for (const Call one : {Call::kFirst, Call::kAgain}) {
    const std::string_view prefix = kCallPrefixes[static_cast<std::size_t>(one)];
    if (!out.kind.starts_with(prefix)) continue;
    out.call = one;
    out.kind.remove_prefix(prefix.size());
  }
  const std::string_view mode = next();
  out.once = mode == "once";
  constexpr std::size_t kMaxRevision = 63;
  if (out.revision.empty() || out.revision.size() > kMaxRevision || (!out.once && mode != "full"))
    return std::nullopt;
  return out;
}

std::string Route::Segment() const {
  std::string out = std::string("route.").append(revision).append(".");
  return out.append(kCallPrefixes[static_cast<std::size_t>(call)])
      .append(kind)
      .append(once ? ".once" : ".full")
      .append(kinds.empty() ? "" : "/")
      .append(kinds);
}

bool Route::Selects(const policy::PolicyInfo& policy, std::string_view names) const {
  if (kind != "any" && go::ToLower(policy.kind) != kind) return false;
  const auto lists = [this](const std::string& word) {
    return (std::string(kinds) + ".").find("." + word + ".") != std::string::npos;
  };
  if (!kinds.empty() && !lists(go::ToLower(policy.kind))) return false;
  // The path need not name namespaced policies, because one webhook runs all mutations of one kind
  // in a namespace. That does not hold if `kinds` lists the word `named`.
  const bool has_all = kinds.empty() ? kind != "any" : !lists("named");
  if (names.empty() || (has_all && !policy.ns.empty())) return true;
  return HasSegment(names, NameSegment(policy.name));
}

std::string NameSegment(std::string_view name) {
  return schema::IsDns1123Subdomain(name) ? std::string(name) : ShortDigest(name, 24);
}

std::string ShortDigest(std::string_view text, std::size_t digits) {
  return std::string(functions::Sha256(text).view().substr(0, digits));
}

}  // namespace portcullis::webhooks
