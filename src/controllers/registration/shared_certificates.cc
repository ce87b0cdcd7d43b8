#include "controllers/registration/shared_certificates.h"

#include <string_view>
#include <utility>

#include "doc/edit.h"
#include "doc/path.h"
#include "functions/x509.h"
#include "go/encoding.h"

namespace portcullis::controllers {
namespace {

using doc::Value;
using functions::CertificateFacts;

struct SecretMember {
  const char* name;
  std::string& (*text)(SharedCertificates& all);
};
constexpr SecretMember kMembers[] = {
    {"ca.crt", [](SharedCertificates& all) -> std::string& { return all.authorities; }},
    {"tls.crt", [](SharedCertificates& all) -> std::string& { return all.shown.certificate; }},
    {"tls.key", [](SharedCertificates& all) -> std::string& { return all.shown.key; }},
    {"next.crt", [](SharedCertificates& all) -> std::string& { return all.next.certificate; }},
    {"next.key", [](SharedCertificates& all) -> std::string& { return all.next.key; }},
};

// Of the first certificate; all zero when there is none.
CertificateFacts FactsOf(const functions::KeyPair& pair) {
  const std::vector<CertificateFacts> all = functions::CertificatesOf(pair.certificate);
  return all.empty() || pair.key.empty() ? CertificateFacts() : all.front();
}

// A leader whose clock was ahead leaves a certificate that has not begun yet.
bool IsValidAt(const CertificateFacts& facts, std::int64_t now) {
  return facts.not_before <= now && now < facts.not_after;
}

// `authorities` without those that have ended.
std::string Lasting(std::string_view authorities, std::int64_t now) {
  std::string out;
  for (const std::string_view one : SplitCertificates(authorities)) {
    const std::vector<CertificateFacts> facts = functions::CertificatesOf(one);
    if (!facts.empty() && facts.front().not_after > now) out += one;
  }
  return out;
}

}  // namespace

std::vector<std::string_view> SplitCertificates(std::string_view pem) {
  constexpr std::string_view kBegin = "-----BEGIN CERTIFICATE-----";
  std::vector<std::string_view> out;
  for (std::size_t at = pem.find(kBegin); at < pem.size();) {
    const std::size_t end = std::min(pem.find(kBegin, at + kBegin.size()), pem.size());
    out.push_back(pem.substr(at, end - at));
    at = end;
  }
  return out;
}

SharedCertificates CertificatesIn(const Value& secret) {
  SharedCertificates out;
  const Value* data = doc::Member(secret, "data");
  if (data == nullptr) return out;
  for (const SecretMember& member : kMembers) {
    base::Result<std::string> text = go::Base64Decode(data->StringAt(member.name));
    if (text.ok()) member.text(out) = std::move(text).value();
  }
  return out;
}

Value SecretData(const SharedCertificates& certificates, base::Arena& arena) {
  SharedCertificates all = certificates;
  doc::MapBuilder out;
  for (const SecretMember& member : kMembers) {
    const std::string& text = member.text(all);
    if (!text.empty()) out.Set(member.name, doc::MakeString(arena, go::Base64Encode(text)));
  }
  return out.Build(arena);
}

base::Result<SharedCertificates> NextCertificates(const SharedCertificates& found,
                                                  const CertificateNeed& need) {
  SharedCertificates out = found;
  out.authorities = Lasting(found.authorities, need.now);
  if (!IsValidAt(FactsOf(out.next), need.now)) out.next = {};
  const CertificateFacts shown = FactsOf(out.shown);
  const bool is_usable = IsValidAt(shown, need.now);
  if (!out.next.certificate.empty()) {
    if (need.trusted || !is_usable) out.shown = std::exchange(out.next, {});
    return out;
  }
  const std::int64_t renewal = shown.not_before + (shown.not_after - shown.not_before) / 3 * 2;
  if (is_usable && !need.early && need.now < renewal) return out;
  PC_ASSIGN(functions::VouchedPair made, functions::MakeVouchedFor(need.names, need.life));
  out.authorities.insert(0, made.authority);
  (is_usable ? out.next : out.shown) = std::move(made.pair);
  return out;
}

}  // namespace portcullis::controllers
