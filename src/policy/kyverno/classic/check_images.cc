// `verifyImages` (errors E48 and E50).

#include <algorithm>

#include "doc/accessors.h"
#include "doc/value.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "policy/kyverno/classic/shown_value.h"
#include "policy/kyverno/common/image_access.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr int kMaxAttestorDepth = 16;

void CheckKeys(const Value& keys, const std::string& path, FieldErrors& errors) {
  for (const char* field : {"publicKeys", "kms"})
    CheckKeyReference(keys.StringAt(field), Child(path, field), errors);
}

void CheckManifestKeys(const Value& set, const std::string& path, int depth, FieldErrors& errors) {
  const std::span<const Value> entries = doc::Items(set, "entries");
  for (std::size_t i = 0; i < entries.size() && depth <= kMaxAttestorDepth; ++i) {
    const std::string entry = Index(path + ".entries", i);
    CheckKeys(MapAt(entries[i], "keys"), entry + ".keys", errors);
    CheckManifestKeys(MapAt(entries[i], "attestor"), entry + ".attestor", depth + 1, errors);
  }
}

class ImageChecker {
 public:
  ImageChecker(const CheckedRule& rule, FieldErrors& errors) : rule_(rule), errors_(errors) {}

  void Check(const Value& check, const std::string& path, bool audits) {
    const Value* mutates = doc::Member(check, "mutateDigest");
    if (audits && mutates != nullptr && mutates->is_bool() && mutates->as_bool()) {
      Say(path + ".mutateDigest", "true",
          "mutateDigest must be set to false for ‘Audit’ failure action");
    }
    if (check.StringAt("image").empty() && !IsFilled(check, "imageReferences")) {
      Say(path, ShowValue(check, ShownType::kImageCheck), "An image reference is required");
    }
    const std::span<const Value> attestations = doc::Items(check, "attestations");
    for (std::size_t i = 0; i < attestations.size(); ++i) {
      Sets(attestations[i], Index(path + ".attestations", i));
    }
    Sets(check, path);
    CheckKeyReference(check.StringAt("key"), rule_.PathOf(path + ".key"), errors_);
    if (check.StringAt("type") != "Notary") return;
    for (const Value& set : doc::Items(check, "attestors")) {
      for (const Value& attestor : doc::Items(set, "entries")) {
        for (const auto& [name, text] : {std::pair("keyless", "Keyless"), {"keys", "Keys"}}) {
          if (doc::Member(attestor, name) == nullptr) continue;
          Say(path + ".attestors", ShowValue(check, ShownType::kImageCheck),
              std::string(text) + " field is not allowed for type notary");
        }
      }
    }
  }

 private:
  void Say(const std::string& path, std::string_view shown, std::string_view detail) {
    errors_.InvalidJson(rule_.said() + "." + path, shown, detail);
    errors_.PlaceLast(rule_.PathOf(path));
  }

  void Sets(const Value& holder, const std::string& path) {
    const std::span<const Value> sets = doc::Items(holder, "attestors");
    for (std::size_t i = 0; i < sets.size(); ++i) Set(sets[i], Index(path + ".attestors", i), 0);
  }

  void Set(const Value& set, const std::string& path, int depth) {
    const std::span<const Value> entries = doc::Items(set, "entries");
    const Value* count = doc::Member(set, "count");
    if (count != nullptr && count->is_int() &&
        count->as_int() > static_cast<std::int64_t>(entries.size())) {
      Say(path, ShowValue(set, ShownType::kAttestorSet), "Count cannot exceed length of entries");
    }
    if (entries.empty()) {
      Say(path, ShowValue(set, ShownType::kAttestorSet), "An entry is required");
    }
    for (std::size_t i = 0; i < entries.size(); ++i) {
      Attestor(entries[i], Index(path + ".entries", i), depth);
    }
  }

  void Attestor(const Value& attestor, const std::string& path, int depth) {
    const Value* keys = doc::Member(attestor, "keys");
    const Value* certificates = doc::Member(attestor, "certificates");
    const Value* keyless = doc::Member(attestor, "keyless");
    const Value* nested = doc::Member(attestor, "attestor");
    const auto members = {keys, certificates, keyless, nested};
    if (std::count(members.begin(), members.end(), nullptr) != 3) {
      Say(path, ShowValue(attestor, ShownType::kAttestor),
          "keys, certificates, keyless, or a nested attestor is required");
    }
    if (keys != nullptr) Keys(*keys, path + ".keys");
    if (certificates != nullptr && certificates->StringAt("cert").empty() &&
        certificates->StringAt("certChain").empty()) {
      Say(path + ".certificates", ShowValue(*certificates, ShownType::kCertificates),
          "cert or certChain required");
    }
    if (keyless != nullptr) {
      const Value* rekor = doc::Member(*keyless, "rekor");
      const std::string shown = ShowValue(*keyless, ShownType::kKeyless);
      if (rekor == nullptr && keyless->StringAt("roots").empty()) {
        Say(path + ".keyless", shown, "Either Rekor URL or roots are required");
      }
      if (rekor != nullptr && rekor->StringAt("url").empty()) {
        Say(path + ".keyless", shown, "An URL is required");
      }
    }
    if (nested == nullptr) return;
    if (depth < kMaxAttestorDepth) {
      Set(*nested, path + ".attestor", depth + 1);
    } else {
      Say(path + ".attestor", "{}", "attestors are nested too deeply");
    }
  }

  void Keys(const Value& keys, const std::string& path) {
    const std::string_view algorithm = keys.StringAt("signatureAlgorithm");
    const std::string shown = ShowValue(keys, ShownType::kKeys);
    if (keys.StringAt("publicKeys").empty() && keys.StringAt("kms").empty() &&
        doc::Member(keys, "secret") == nullptr) {
      Say(path, shown, "A public key, kms key or secret is required");
    }
    CheckKeys(keys, rule_.PathOf(path), errors_);
    constexpr std::string_view kAlgorithms[] = {"", "sha224", "sha256", "sha384", "sha512"};
    if (!keys.StringAt("publicKeys").empty() &&
        std::find(std::begin(kAlgorithms), std::end(kAlgorithms), algorithm) ==
            std::end(kAlgorithms)) {
      Say(path, shown, "Invalid signature algorithm provided");
    }
  }

  const CheckedRule& rule_;
  FieldErrors& errors_;
};

// An image that an expression takes from a text cannot be written back with its digest.
bool MutatesExtractedImages(const model::Rule& rule) {
  const Value* extractors = doc::Member(rule.written, "imageExtractors");
  if (extractors == nullptr || !extractors->is_map()) return false;
  const auto pins = [](const model::ImageCheck& check) {
    return doc::BoolAt(check.value, "mutateDigest");
  };
  if (std::ranges::none_of(rule.images, pins)) return false;
  const auto entries = extractors->as_map();
  return std::any_of(entries.begin(), entries.end(), [](const doc::MapEntry& entry) {
    if (!entry.value.is_list()) return false;
    const auto items = entry.value.as_list();
    return std::any_of(items.begin(), items.end(), [](const Value& extractor) {
      return !extractor.StringAt("jmesPath").empty();
    });
  });
}

}  // namespace

bool CheckExtractors(const CheckedRule& rule, FieldErrors& errors) {
  if (!MutatesExtractedImages(rule.decoded())) return false;
  errors.Refused(rule.PathOf("imageExtractors"),
                 "path: " + rule.said() +
                     ": jmespath may not be used in an image extractor when mutating digests with "
                     "verify images");
  return true;
}

void CheckImages(const CheckedRule& rule, FieldErrors& errors) {
  // An action holds for the entries that follow, too.
  model::Action action = rule.policy.decoded.settings.actions.action();
  ImageChecker checker(rule, errors);
  for (const model::ImageCheck& check : rule.decoded().images) {
    if (check.actions.declared) action = check.actions.action();
    checker.Check(check.value, check.path, action == model::Action::kAudit);
  }
  const auto signers = doc::Items(rule.decoded().validate.manifests.value, "attestors");
  for (std::size_t i = 0; i < signers.size(); ++i) {
    CheckManifestKeys(signers[i], rule.PathOf(Index("validate.manifests.attestors", i)), 0, errors);
  }
}

}  // namespace portcullis::policy::kyverno::classic
