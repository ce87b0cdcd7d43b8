#include "controllers/registration/certificate_gate.h"

#include <ctime>
#include <utility>

#include "controllers/registration/shared_certificates.h"

namespace portcullis::controllers {
namespace {

// API servers are assumed to see a changed CA bundle at most this many milliseconds later than this
// replica does.
constexpr std::uint64_t kBundlePropagationMilliseconds = 1'000;
// A replica waits at most this many milliseconds for its authority to be registered. The leader may
// be absent or unable to write the configuration, and that must not block the rollout forever.
constexpr std::uint64_t kLongestWaitForTrustMilliseconds = 30'000;

// Returns a minimal subset of `authorities` that vouches for `identity`, because the Lease has no
// room for a large bundle.
std::string MinimalAuthorities(const std::string& authorities,
                               const transport::TlsIdentity& identity, const std::string& host) {
  if (authorities.empty() || !RefusalBy(authorities, identity, host).empty()) return {};
  std::string needed;
  const std::vector<std::string_view> all = SplitCertificates(authorities);
  for (auto one = all.begin(); one != all.end(); ++one) {
    std::string others = needed;
    for (auto later = one + 1; later != all.end(); ++later) others += *later;
    if (others.empty() || !RefusalBy(others, identity, host).empty()) needed += *one;
    if (!needed.empty() && RefusalBy(needed, identity, host).empty()) break;
  }
  return needed;
}

}  // namespace

std::string RefusalBy(const std::string& authorities, const transport::TlsIdentity& identity,
                      const std::string& host) {
  const auto trust = transport::TlsTrust::FromPem(authorities, "", "");
  return trust.ok() ? transport::RefusalOf(identity, **trust, host) : trust.error().message;
}

const CertificateGate::Known& CertificateGate::Examine(const Identity& identity,
                                                       const std::string& authorities,
                                                       std::uint64_t now) {
  const auto [place, is_new] = known_.try_emplace(identity);
  Known& known = place->second;
  if (is_new) known.first_seen = now;
  if (known.authority.empty() && (is_new || authorities != authorities_))
    known.authority = MinimalAuthorities(authorities, *identity, host_);
  // Only a trusted certificate skips the check. A rejection may end by itself, for example if the
  // certificate is not valid yet.
  if (known.refusal == "") return known;
  known.refusal = "";
  for (const std::string& bundle : bundles_) {
    if (known.refusal->empty()) known.refusal = RefusalBy(bundle, *identity, host_);
  }
  return known;
}

void CertificateGate::Update(const std::string& authorities, std::set<std::string> bundles,
                             std::uint64_t now) {
  if (bundles != bundles_) {
    if (!bundles_.empty()) changed_at_ = now;
    bundles_ = std::move(bundles);
    for (auto& [identity, known] : known_) known.refusal.reset();
  }
  const Identity shown = identity_.Get();
  const Identity offered = identity_.offered();
  const Known& current = Examine(shown, authorities, now);
  const Known& newest = offered == nullptr ? current : Examine(offered, authorities, now);
  authorities_ = authorities;
  const bool has_spread = !changed_at_ || now - *changed_at_ >= kBundlePropagationMilliseconds;
  const bool is_trusted = newest.refusal == "" && has_spread;
  const bool is_overdue = now - newest.first_seen >= kLongestWaitForTrustMilliseconds;
  const bool is_old_useless = current.refusal != "" || shown->expires() <= std::time(nullptr);
  if (offered != nullptr && (is_trusted || is_old_useless)) identity_.Set(offered);
  is_open_ = is_trusted || (is_overdue && !newest.authority.empty()) ||
             (identity_.offered() != nullptr && has_spread);
  problem_ = is_overdue && newest.refusal != ""
                 ? "the registered webhooks do not trust it for " + host_ + ": " + *newest.refusal
                 : "";
  std::erase_if(known_, [this](const auto& item) {
    return item.first != identity_.Get() && item.first != identity_.offered();
  });
}

std::vector<std::string> CertificateGate::Needed() const {
  std::vector<std::string> out;
  for (const auto& [identity, known] : known_) {
    if (!known.authority.empty()) out.push_back(known.authority);
  }
  return out;
}

}  // namespace portcullis::controllers
