#include "controllers/registration/authority_claims.h"

#include <algorithm>

#include "doc/edit.h"
#include "functions/x509.h"
#include "json/json.h"

namespace portcullis::controllers {

AuthorityClaims::Claim& AuthorityClaims::ClaimOf(std::string_view authority) {
  const auto [claim, is_new] = claims_.try_emplace(std::string(authority));
  if (is_new) {
    for (const functions::CertificateFacts& facts : functions::CertificatesOf(authority))
      claim->second.expires = std::max(claim->second.expires, facts.not_after);
  }
  return claim->second;
}

std::string AuthorityClaims::Update(std::string_view annotation,
                                    std::span<const std::string> needed, std::int64_t now) {
  // Claims that end more than this many seconds from now are ignored, because they would keep an
  // authority that no replica needs. The limit is larger than any likely clock skew.
  constexpr std::int64_t kLongestClaimSeconds = 6 * kLife;
  base::Arena arena;
  if (const auto found = json::Parse(annotation, arena); found.ok() && found->is_map()) {
    for (const auto& [authority, until] : found->as_map()) {
      if (!until.is_int() || until.as_int() > now + kLongestClaimSeconds) continue;
      Claim& claim = ClaimOf(authority.as_string());
      claim.until = std::max(claim.until, until.as_int());
    }
  }
  for (const std::string& authority : needed) {
    if (Claim& claim = ClaimOf(authority); claim.until < now + kLife / 2) claim.until = now + kLife;
  }
  std::erase_if(claims_, [now](const auto& claim) {
    return std::min(claim.second.until, claim.second.expires) <= now;
  });
  doc::MapBuilder out;
  for (const auto& [authority, claim] : claims_) out.Set(authority, doc::Value::Int(claim.until));
  return claims_.empty() && annotation.empty() ? std::string() : json::ToString(out.Build(arena));
}

std::string AuthorityClaims::Bundle(std::string own) const {
  for (const auto& [authority, claim] : claims_) {
    if (own.contains(authority)) continue;
    if (!own.empty() && !own.ends_with('\n')) own += '\n';
    own += authority;
  }
  return own;
}

}  // namespace portcullis::controllers
