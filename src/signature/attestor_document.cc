#include "signature/attestor_document.h"

#include "json/json.h"
#include "signature/decode.h"

namespace portcullis::signature {
namespace {

// Returns the field at `path` as text. A variable may put any type into a field. A value that is
// not a string is returned as JSON, so that it fails to match instead of counting as unset.
std::string AttestorText(const doc::Value& owner, std::string_view path) {
  const doc::Value value = At(owner, path);
  if (value.is_null()) return {};
  return value.is_string() ? std::string(value.as_string()) : json::ToString(value);
}

base::Result<StringMap> AttestorMap(const doc::Value& cosign, const std::string& path) {
  const doc::Value map = At(cosign, path);
  StringMap out;
  if (map.is_null()) return out;
  if (!map.is_map()) return Invalid(path + " must be a map");
  for (const doc::MapEntry& entry : map.as_map()) {
    out[AttestorText(entry.key, "")] = AttestorText(entry.value, "");
  }
  return out;
}

base::Result<void> ReadKeyless(const doc::Value& cosign, Attestor& attestor) {
  attestor.roots = AttestorText(cosign, "keyless.roots");
  PC_ASSIGN(attestor.extensions, AttestorMap(cosign, "keyless.additionalExtensions"));
  for (const doc::Value& item : doc::Items(At(cosign, "keyless"), "identities")) {
    Identity identity = {AttestorText(item, "subject"), AttestorText(item, "subjectRegExp"),
                         AttestorText(item, "issuer"), AttestorText(item, "issuerRegExp")};
    if (identity.subject.empty() && identity.subject_regexp.empty()) {
      return Invalid("keyless.identities: every identity needs a subject or subjectRegExp");
    }
    attestor.identities.push_back(std::move(identity));
  }
  if (attestor.identities.empty()) return Invalid("keyless.identities is empty");
  return {};
}

}  // namespace

base::Result<Attestor> ReadAttestor(const doc::Value& cosign, bool is_classic) {
  const auto is_true = [&](std::string_view path) {
    return At(cosign, path).is_bool() && At(cosign, path).as_bool();
  };
  Attestor attestor;
  if (!At(cosign, "key").is_null()) {
    attestor.key = AttestorText(cosign, "key.data");
    // lookup::RemoteImages adds the field `fromKms` for a key from a KMS. The hash that the KMS
    // reports overrides the hash in the policy.
    attestor.rsa_pss = is_true("key.fromKms.rsaPss");
    attestor.hash = AttestorText(cosign, "key.fromKms.hash");
    if (attestor.hash.empty()) {
      attestor.hash = AttestorText(cosign, "key.hashAlgorithm");
      attestor.hash_field = is_classic ? "signatureAlgorithm" : "hashAlgorithm";
    }
    const std::string reference = Printable(TextAt(cosign, "key.kms"));
    if (attestor.key.empty()) {
      return Invalid(reference.empty() ? "the public key is empty"
                                       : "key " + reference +
                                             " is not supported here: export the public key with "
                                             "`cosign public-key --key URL`, and give it as PEM");
    }
  } else if (!At(cosign, "certificate").is_null()) {
    attestor.certificate = AttestorText(cosign, "certificate.cert.value");
    attestor.roots = AttestorText(cosign, "certificate.certChain.value");
    // Only attestors from classic rules have this hashAlgorithm field.
    attestor.hash = AttestorText(cosign, "certificate.hashAlgorithm");
    if (is_classic) attestor.hash_field = "signatureAlgorithm";
    if (attestor.certificate.empty() && attestor.roots.empty()) {
      return Invalid("cert and certChain are both empty");
    }
  } else if (!At(cosign, "keyless").is_null()) {
    PC_TRY(ReadKeyless(cosign, attestor));
  } else {
    return Invalid("the attestor needs a key, a certificate or a keyless identity");
  }
  attestor.wildcards = is_classic;
  PC_ASSIGN(attestor.annotations, AttestorMap(cosign, "annotations"));
  attestor.ignore_tlog = is_true("ctlog.insecureIgnoreTlog");
  attestor.ignore_sct = is_true("ctlog.insecureIgnoreSCT");
  attestor.rekor_url = AttestorText(cosign, "ctlog.url");
  if (attestor.rekor_url.empty()) attestor.rekor_url = "https://rekor.sigstore.dev";
  attestor.rekor_keys = AttestorText(cosign, "ctlog.rekorPubKey");
  attestor.ctlog_keys = AttestorText(cosign, "ctlog.ctLogPubKey");
  attestor.tsa_chain = AttestorText(cosign, "ctlog.tsaCertChain");
  return attestor;
}

}  // namespace portcullis::signature
