// Checks who made a keyless signature. It matches the subject, OIDC issuer and extensions in the
// certificate from Fulcio (Sigstore's CA) against those that the policy requires.

#include "signature/identity.h"

#include <utility>

#include "base/text.h"
#include "signature/decode.h"

namespace portcullis::signature {
namespace {

// Fulcio's certificate extensions are identified here by the last number of their OID. Extensions
// numbered 8 or higher hold DER-encoded strings.
constexpr int kOldIssuer = 1;
constexpr int kUsername = 7;
constexpr int kIssuer = 8;
constexpr int kLastExtension = 24;
constexpr std::pair<std::string_view, int> kExtensionNames[] = {
    {"oidcIssuer", kOldIssuer},
    {"githubWorkflowTrigger", 2},
    {"githubWorkflowSha", 3},
    {"githubWorkflowName", 4},
    {"githubWorkflowRepository", 5},
    {"githubWorkflowRef", 6},
    {"buildSignerURI", 9},
    {"buildSignerDigest", 10},
    {"runnerEnvironment", 11},
    {"sourceRepositoryURI", 12},
    {"sourceRepositoryDigest", 13},
    {"sourceRepositoryRef", 14},
    {"sourceRepositoryIdentifier", 15},
    {"sourceRepositoryOwnerURI", 16},
    {"sourceRepositoryOwnerIdentifier", 17},
    {"buildConfigURI", 18},
    {"buildConfigDigest", 19},
    {"buildTrigger", 20},
    {"runInvocationURI", 21},
    {"sourceRepositoryVisibilityAtSigning", 22}};

std::string FulcioOid(int number) { return "1.3.6.1.4.1.57264.1." + std::to_string(number); }

// Returns the number of the Fulcio extension with this name or OID, or zero if it is unknown.
int ExtensionNumber(std::string_view name) {
  for (const auto& [known, number] : kExtensionNames) {
    if (name == known) return number;
  }
  for (int number = 1; number <= kLastExtension; ++number) {
    if (name == FulcioOid(number)) return number;
  }
  return 0;
}

bool IsFulcioOid(const ASN1_OBJECT* oid, int number) {
  char text[64] = {};
  OBJ_obj2txt(text, sizeof text, oid, 1);
  return FulcioOid(number) == text;
}

std::string FulcioExtension(const X509* certificate, int number) {
  for (int i = 0; i < X509_get_ext_count(certificate); ++i) {
    X509_EXTENSION* extension = X509_get_ext(certificate, i);
    if (!IsFulcioOid(X509_EXTENSION_get_object(extension), number)) continue;
    const std::string_view value = View(X509_EXTENSION_get_data(extension));
    if (number < kIssuer) return std::string(value);
    const auto text = FromDer(value, d2i_DIRECTORYSTRING, ASN1_STRING_free);
    return std::string(text ? View(text.get()) : "");
  }
  return number == kIssuer ? FulcioExtension(certificate, kOldIssuer) : "";
}

std::vector<std::string> AlternativeNames(const X509* certificate) {
  const Owned<GENERAL_NAMES> names(static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
                                       certificate, NID_subject_alt_name, nullptr, nullptr)),
                                   GENERAL_NAMES_free);
  std::vector<std::string> out;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type == GEN_EMAIL || name->type == GEN_URI || name->type == GEN_DNS) {
      out.emplace_back(View(name->d.ia5));
    } else if (name->type == GEN_OTHERNAME && IsFulcioOid(name->d.otherName->type_id, kUsername) &&
               name->d.otherName->value->type == V_ASN1_UTF8STRING) {
      out.emplace_back(View(name->d.otherName->value->value.utf8string));
    }
  }
  return out;
}

}  // namespace

base::Result<IdentityMatcher> IdentityMatcher::Create(const Attestor& attestor) {
  IdentityMatcher matcher;
  matcher.wildcards_ = attestor.wildcards;
  matcher.extensions_ = attestor.extensions;
  for (const auto& [name, value] : attestor.extensions) {
    if (ExtensionNumber(name) == 0) return Invalid("invalid certificate extension key: " + name);
    // An empty value would accept every certificate that lacks the extension.
    if (value.empty() && ExtensionNumber(name) > kIssuer)
      return Invalid("the certificate extension " + name + " needs a value");
  }
  for (const Identity& identity : attestor.identities) {
    Rule& rule = matcher.rules_.emplace_back();
    rule.subject.text = identity.subject;
    rule.issuer.text = identity.issuer;
    if (!identity.subject_regexp.empty()) {
      PC_ASSIGN(rule.subject.regex,
                Within("invalid regexp for subject", go::Regex::Compile(identity.subject_regexp)));
    }
    if (!identity.issuer_regexp.empty()) {
      PC_ASSIGN(rule.issuer.regex,
                Within("invalid regexp for issuer", go::Regex::Compile(identity.issuer_regexp)));
    }
  }
  return matcher;
}

base::Result<std::string> IdentityMatcher::Find(const char* what, const Pattern& pattern,
                                                const std::vector<std::string>& values) const {
  if (values.empty() && pattern.text.empty() && !pattern.regex) return std::string();
  std::string expected =
      pattern.text.empty() && pattern.regex ? pattern.regex->pattern() : pattern.text;
  std::string received;
  for (const std::string& value : values) {
    if (pattern.text.empty() ||
        (wildcards_ ? base::WildcardMatch(pattern.text, value) : pattern.text == value)) {
      if (!pattern.regex || pattern.regex->PartialMatch(value)) return value;
      expected = pattern.regex->pattern();
    }
    received += (received.empty() ? "" : ", ") + value;
  }
  return Mismatch(what + (" mismatch: expected " + expected) + ", received " + Printable(received));
}

base::Result<Verified> IdentityMatcher::Match(const Certificate& certificate) const {
  if (!certificate) {
    if (rules_.empty() && extensions_.empty()) return Verified();
    return Mismatch("certificate not found: a plain key has no identity to match");
  }
  const std::vector<std::string> subjects = AlternativeNames(certificate.get());
  const std::vector<std::string> issuers = {FulcioExtension(certificate.get(), kIssuer)};
  const auto match = [&](const Rule& rule) -> base::Result<Verified> {
    Verified signer;
    PC_ASSIGN(signer.subject, Find("subject", rule.subject, subjects));
    PC_ASSIGN(signer.issuer, Find("issuer", rule.issuer, issuers));
    return signer;
  };
  base::Result<Verified> signer = match(rules_.empty() ? Rule() : rules_.front());
  for (std::size_t i = 1; i < rules_.size() && !signer.ok(); ++i) signer = match(rules_[i]);
  if (!signer.ok()) return signer;
  for (const auto& [name, expected] : extensions_) {
    const int number = ExtensionNumber(name);
    const std::string value =
        FulcioExtension(certificate.get(), number == kOldIssuer ? kIssuer : number);
    if (!base::WildcardMatch(expected, value)) {
      return Mismatch("extension mismatch: expected " + expected + " for key " + name +
                      ", received " + Printable(value));
    }
  }
  return signer;
}

}  // namespace portcullis::signature
