// Finds the public keys with which a policy verifies image signatures. It lists those in a key
// management service (KMS), and reports those that cannot work.

#include "analysis/keys.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "analysis/analysis.h"
#include "doc/accessors.h"
#include "model/policy.h"
#include "policy/common/field_errors.h"
#include "signature/verifier.h"
#include "variables/scan.h"

namespace portcullis::analysis {
namespace {

class KeyFinder {
 public:
  KeyFinder(const doc::Value& document, bool is_namespaced)
      : document_(document), is_namespaced_(is_namespaced) {}

  Keys Run() && {
    const doc::Value spec = doc::MapAt(document_, "spec");
    Each(spec, "spec", "attestors", &KeyFinder::CelAttestor);
    Each(spec, "spec", "rules", &KeyFinder::RuleOfClassicPolicy);
    // Most computed keys are PEM text from a ConfigMap. So a computed key counts as a KMS address
    // only if the policy has another string with a KMS scheme.
    if (computes_key_ && MentionsOtherAddress()) out_.computes_kms_address = true;
    if (is_namespaced_) out_.computes_kms_address = false;
    return std::move(out_);
  }

 private:
  using Visit = void (KeyFinder::*)(const doc::Value&, const std::string& path);

  void Each(const doc::Value& owner, const std::string& path, std::string_view list, Visit visit) {
    std::size_t index = 0;
    for (const doc::Value& item : doc::Items(owner, list))
      (this->*visit)(item, policy::Index(policy::Child(path, list), index++));
  }

  void CelAttestor(const doc::Value& attestor, const std::string& path) {
    const doc::Value key = doc::MapAt(doc::MapAt(attestor, "cosign"), "key");
    if (!key.StringAt("expression").empty()) {
      computes_key_ = true;
    } else if (const std::string_view data = key.StringAt("data"); !data.empty()) {
      AddKey(data, path + ".cosign.key.data");
    } else {
      AddAddress(key.StringAt("kms"), path + ".cosign.key.kms");
    }
  }

  void RuleOfClassicPolicy(const doc::Value& rule, const std::string& path) {
    const model::Rule decoded = model::DecodeRule(rule);
    for (const model::ImageCheck& check : decoded.images)
      ImageCheck(check.value, policy::Child(path, check.path));
    AttestorSets(decoded.validate.manifests.value, path + ".validate.manifests");
  }

  void ImageCheck(const doc::Value& check, const std::string& path) {
    ClassicKey(check, path, "key");
    AttestorSets(check, path);
    Each(check, path, "attestations", &KeyFinder::AttestorSets);
  }

  void AttestorSets(const doc::Value& owner, const std::string& path) {
    Each(owner, path, "attestors", &KeyFinder::AttestorSet);
  }

  void AttestorSet(const doc::Value& set, const std::string& path) {
    // A policy that nests attestor sets deeper than this does not load.
    constexpr int kDeepest = 16;
    if (depth_ > kDeepest) return;
    ++depth_;
    Each(set, path, "entries", &KeyFinder::ClassicAttestor);
    --depth_;
  }

  void ClassicAttestor(const doc::Value& entry, const std::string& path) {
    AttestorSet(doc::MapAt(entry, "attestor"), path + ".attestor");
    const doc::Value keys = doc::MapAt(entry, "keys");
    if (!keys.StringAt("publicKeys").empty()) {
      ClassicKey(keys, path + ".keys", "publicKeys");
    } else if (doc::MapAt(keys, "secret").StringAt("name").empty()) {
      ClassicKey(keys, path + ".keys", "kms");
    }
  }

  void ClassicKey(const doc::Value& owner, const std::string& path, std::string_view field) {
    const std::string_view text = owner.StringAt(field);
    const auto is_variable = [](const variables::Piece& piece) { return !piece.hole.empty(); };
    if (std::ranges::none_of(variables::ScanText(text).pieces, is_variable))
      return AddKey(text, policy::Child(path, field));
    computes_key_ = true;
    if (field == "kms" || signature::HasKmsScheme(text)) out_.computes_kms_address = true;
  }

  // Checks one key, where `text` is either PEM or the address of a key.
  void AddKey(std::string_view text, const std::string& path) {
    if (text.find("-----BEGIN ") == text.npos) return AddAddress(text, path);
    if (const auto loaded = signature::Verifier::Create({.key = std::string(text)}); !loaded.ok())
      AddUnusable(path, loaded.error().message,
                  "copy the output of `cosign public-key`, with its line breaks");
  }

  void AddAddress(std::string_view text, const std::string& path) {
    constexpr const char* kAdvice = "put the public key in the policy as PEM, or in a Secret";
    if (text.empty() || text.starts_with("k8s://")) return;
    if (!signature::HasKmsScheme(text))
      return AddUnusable(
          path, "it names neither a Secret nor a KMS, and Portcullis reads no key files", kAdvice);
    const auto address = signature::ParseKmsAddress(text);
    if (is_namespaced_) {
      AddUnusable(path, signature::kNoKmsInNamespacedPolicies, kAdvice);
    } else if (!address.ok()) {
      AddUnusable(path, address.error().message,
                  "write it as in `cosign sign --key`, without a line break at its end");
    } else {
      out_.in_kms.emplace(text, *address);
      return;
    }
    out_.has_unusable_kms_address = true;
  }

  void AddUnusable(const std::string& path, std::string_view why, const char* hint) {
    out_.unusable
        .emplace_back(base::ErrorCode::kInvalid, "this key verifies nothing: " + std::string(why),
                      path)
        .hint = hint;
  }

  bool MentionsOtherAddress() const {
    return std::ranges::any_of(RulesOf(document_), [this](const Rule& rule) {
      return std::ranges::any_of(rule.constants, [this](const std::string& text) {
        return signature::HasKmsScheme(text) && !out_.in_kms.contains(text);
      });
    });
  }

  const doc::Value document_;
  const bool is_namespaced_;
  bool computes_key_ = false;
  int depth_ = 0;
  Keys out_;
};

}  // namespace

Keys KeysOf(const doc::Value& document) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.StringAt("kind"));
  return kind == nullptr ? Keys() : KeyFinder(document, kind->namespaced).Run();
}

}  // namespace portcullis::analysis
