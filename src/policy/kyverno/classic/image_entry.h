#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_IMAGE_ENTRY_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_IMAGE_ENTRY_H_

// One entry of `verifyImages` (docs/spec/kyverno-classic.md 10.1): which images it is about, and
// whether one of them is signed and attested as it asks. Compiled when its policy is loaded, never
// changes, shared by threads.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/edit.h"
#include "doc/value.h"
#include "policy/kyverno/classic/attestors.h"
#include "policy/kyverno/classic/conditions.h"
#include "policy/kyverno/classic/policy.h"
#include "provider/no_registry.h"
#include "provider/providers.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {

using provider::kNoRegistry;

class ImageEntry {
 public:
  // `path` is its place in the rule: "verifyImages[0]". `entry` and `arena` must outlive it.
  ImageEntry(const doc::Value& entry, const std::string& path, const ConditionReader& reader,
             base::Arena& arena);

  // Whether the entry is about an image: "docker.io/nginx:latest".
  bool Names(std::string_view image) const;
  // Whether it leaves the image alone, though it names it.
  bool Skips(std::string_view image) const;
  bool has_skips() const { return !skipped_.empty(); }

  bool verifies() const { return verifies_; }  // signatures or attestations
  bool mutate_digest() const { return mutate_digest_; }
  bool verify_digest() const { return verify_digest_; }
  bool required() const { return required_; }
  const std::string& path() const { return path_; }

  // Who must have signed, and with which credentials registries are asked. May have variables.
  const variables::Template& who() const { return who_; }
  // `who` is who() with its variables filled. An error never lets an image pass.
  RuleResult Verify(RuleRun& run, const doc::Value& who, std::string_view image) const;
  doc::Value Credentials(RuleRun& run, const doc::Value& who) const;
  bool has_attestations() const { return !attestations_.empty(); }

 private:
  struct Attestation {
    std::string name;
    std::vector<Conditions> conditions;  // each must hold
    variables::Template optional_parts;  // of the conditions, which an evaluation may not reach
  };

  void ReadAttestations(const doc::Value& entry, const ConditionReader& reader,
                        doc::MapBuilder& who, base::Arena& arena);
  RuleResult VerifyOnce(RuleRun& run, const doc::Value& who, std::string_view image,
                        const doc::Value& credentials) const;
  RuleResult VerifyAttestations(RuleRun& run, const doc::Value& who,
                                const AttestorDefaults& defaults, std::string_view image,
                                const doc::Value& credentials) const;
  static provider::ImageCheck Conditional(RuleRun& run, const Attestation& rule,
                                          std::string_view type, std::string_view image,
                                          const doc::Value& predicate);
  RuleResult Validate(RuleRun& run) const;

  std::string path_;
  std::vector<std::string> references_;  // with wildcards
  std::vector<std::string> skipped_;
  std::vector<Attestation> attestations_;
  variables::Template who_;
  std::optional<Conditions> deny_;  // `validate`
  variables::Template message_;
  doc::Value format_;
  bool uses_cache_ = true;
  bool verifies_ = false;
  bool mutate_digest_ = true;
  bool verify_digest_ = true;
  bool required_ = true;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_IMAGE_ENTRY_H_
