#include "policy/kyverno/classic/manifest_signatures.h"

#include <ctime>
#include <utility>

#include "doc/edit.h"
#include "doc/literals.h"
#include "go/encoding.h"
#include "policy/kyverno/common/objects.h"
#include "signature/attestor_document.h"
#include "signature/kms_address.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using provider::ImageCheck;

constexpr int kMostManifestSignatures = 32;
constexpr std::size_t kLongestManifestEvidence = 65536;

base::Result<std::string> UnpackAnnotation(std::string_view text, std::size_t limit) {
  PC_ASSIGN(const std::string packed, go::Base64Decode(text));
  return go::GzipDecompress(packed, limit);
}

// Returns the cosign settings with the transparency log checks turned off, unless they are keyless
// or configure `ctlog` without a key. Unlike images, manifests signed with a long-lived key are not
// expected in the log.
Value WithManifestLogDefaults(const Value& cosign, base::Arena& arena) {
  const auto has = [&](std::string_view field) { return doc::Member(cosign, field) != nullptr; };
  if (!has("key") && (has("keyless") || has("ctlog"))) return cosign;
  doc::MapBuilder log;
  log.Set("insecureIgnoreTlog", Value::Bool(true));
  log.Set("insecureIgnoreSCT", Value::Bool(true));
  return doc::WithEntry(arena, cosign, "ctlog", log.Build(arena));
}

base::Result<signature::Verifier> ManifestVerifier(const Value& cosign) {
  PC_ASSIGN(const signature::Attestor attestor, signature::ReadAttestor(cosign, true));
  return signature::Verifier::Create(attestor);
}

// Wraps a signature that is not stored in a registry in the form that provider::ImageVerifier
// accepts.
Value BlobAttestation(std::string_view content, const ManifestSignature& one, base::Arena& arena) {
  doc::MapBuilder blob;
  blob.Set("content", Value::String(content));
  blob.Set("signature", Value::String(one.signature));
  blob.Set("certificate", Value::String(one.certificate));
  blob.Set("bundle", Value::String(one.bundle));
  return doc::WithEntry(arena, Value::EmptyMap(), "blob", blob.Build(arena));
}

}  // namespace

SignedManifest ReadSignedManifest(const Value& object, const std::string& domain) {
  SignedManifest out;
  out.annotations = MapAt(MapAt(object, "metadata"), "annotations");
  const auto text = [&](const std::string& name) {
    return out.annotations.StringAt(domain + name);
  };
  if (text("/message").empty()) {
    out.error = "YAML manifest not found for this resource: message not found";
    return out;
  }
  const auto message = UnpackAnnotation(text("/message"), kLongestManifest);
  if (!message.ok()) {
    out.error = "failed to decode message: " + message.error().message;
    return out;
  }
  out.message = *message;
  for (int i = 0; i < kMostManifestSignatures; ++i) {
    const std::string suffix = i == 0 ? "" : "_" + std::to_string(i);
    if (text("/signature" + suffix).empty()) break;
    // A certificate or bundle that cannot be decoded counts as missing.
    const auto evidence = [&](const char* name) {
      return UnpackAnnotation(text(name + suffix), kLongestManifestEvidence).value_or("");
    };
    out.signatures.push_back(
        {std::string(text("/signature" + suffix)), evidence("/certificate"), evidence("/bundle")});
  }
  if (out.signatures.empty()) {
    out.error = "YAML manifest not found for this resource: signature not found";
  }
  return out;
}

ImageCheck VerifyManifestSigner(const SignedManifest& manifest, const Value& attestor,
                                std::string_view tenant, const provider::Providers& providers,
                                base::Arena& arena) {
  using enum ImageCheck::State;
  if (!manifest.error.empty()) return {kRefused, manifest.error};
  const Value cosign = WithManifestLogDefaults(MapAt(attestor, "cosign"), arena);
  for (const auto& [name, expected] : MapAt(cosign, "annotations").as_map()) {
    const std::string_view actual = manifest.annotations.StringAt(name.as_string());
    if (!doc::DataEqual(Value::String(actual), expected)) {
      return {kRefused, std::string(arena.Join({"annotations mismatch: ", actual,
                                                " does not match expected value ",
                                                expected.is_string() ? expected.as_string() : "",
                                                " for key ", name.as_string()}))};
    }
  }
  const auto verifier = ManifestVerifier(cosign);
  const std::string_view address = MapAt(cosign, "key").StringAt("kms");
  const bool in_kms = signature::HasKmsScheme(address);
  if (in_kms && providers.images == nullptr)
    return {kRefused, "a key in a KMS needs --registry and --allow-kms"};
  const bool is_fetched = in_kms || address.starts_with("k8s://");
  if (!verifier.ok() && (!is_fetched || providers.images == nullptr)) {
    return {kError, verifier.error().message};
  }
  const std::int64_t now = providers.clock == nullptr
                               ? std::time(nullptr)
                               : providers.clock->NowNanoseconds() / 1000000000;

  const bool has_key = doc::Member(cosign, "key") != nullptr;
  const auto check = [&](ManifestSignature one) -> ImageCheck {
    if (has_key) one.certificate = one.bundle = "";
    if (verifier.ok()) {
      const auto signer = verifier->VerifyBlob({.content = manifest.message,
                                                .signature = one.signature,
                                                .certificate = one.certificate,
                                                .bundle = one.bundle},
                                               {.now = now});
      if (signer.ok()) return {kVerified, signer->subject};
      if (signer.error().code != base::ErrorCode::kIo) return {kRefused, signer.error().message};
      if (providers.images == nullptr) return {kError, signer.error().message};
    }
    // Hand over to the image provider, which has access to Secrets, KMS keys, the trusted root and
    // Rekor.
    const std::string content = go::Base64Encode(manifest.message);
    return providers.images->VerifyAttestation("", BlobAttestation(content, one, arena),
                                               doc::WithEntry(arena, attestor, "cosign", cosign),
                                               doc::MapWithoutUnset(arena, {{"tenant", tenant}}));
  };
  const std::string count = std::to_string(manifest.signatures.size());
  std::string trials;
  // A signature that does not verify is a failure, so that it denies under `failurePolicy: Ignore`
  // as a missing one does.
  bool is_error = false;
  for (std::size_t i = 0; i < manifest.signatures.size(); ++i) {
    ImageCheck result = check(manifest.signatures[i]);
    if (result.state == kVerified) return result;
    is_error = is_error || result.state == kError;
    trials += arena.Join(
        {i == 0 ? "" : " ", "\"[publickey 1/1] [signature ", std::to_string(i + 1), "/", count,
         "] error: cosign.VerifyBlobCmd.Exec() returned an error: ", result.text, "\""});
  }
  std::string text = "failed to verify signature: verification failed for " + count +
                     " signature. all trials: [" + trials + "]";
  if (has_key && !is_error) text += "; sign the manifest with a key that the policy names";
  return {is_error ? kError : kRefused, std::move(text)};
}

}  // namespace portcullis::policy::kyverno::classic
