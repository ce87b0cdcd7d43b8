#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGES_H_

// Container images, for all kinds of Kyverno's policies that look at them: which images a request
// names, which of them a policy is about, and whether their signatures were verified
// (docs/spec/kyverno-cel-policies.md 7.1 to 7.5).

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "cel/kyverno/contexts.h"
#include "doc/path.h"
#include "doc/value.h"
#include "go/regex.h"
#include "policy/common/context.h"
#include "policy/common/expression.h"

namespace portcullis::policy::kyverno {

// Where objects of a kind keep their Pod spec: {"spec", "template", "spec"}; no step for other
// kinds.
std::span<const std::string_view> PodSpecPath(std::string_view kind);

struct ImageAtPath {
  std::string_view image;
  doc::Path path;  // of the member that names it; empty when an expression gave the image
};

inline constexpr std::string_view kImageVolumes = "imageVolumes";

// The images of one list: `containers`, `initContainers`, `ephemeralContainers`, `imageVolumes`, or
// one that a policy defines itself.
struct ImageCategory {
  std::string_view name;
  std::vector<ImageAtPath> images;
};

// The images of the Pod, or of the Pod template, that the object of a request is or holds. Other
// kinds give no categories. A container without an image is left out, and sets `error`.
std::vector<ImageCategory> ContainerImages(const match::AdmissionRequest& request,
                                           std::string& error);

// One entry of the list that says which images a policy is about.
struct ImageReferenceMatch {
  std::shared_ptr<const go::Regex> glob;  // null: `expression`, which reads the image as `ref`
  Expression expression;
};

// A glob of image references as a regular expression for whole references. In it `*` stands for any
// run of characters, slashes included, `?` for one, `[a-c]` and `[!a]` for one of a class, `{a,b}`
// for alternatives, and `\` takes the next character as it is. Error: a class or an alternative
// has no end.
base::Result<std::shared_ptr<const go::Regex>> CompileImageGlob(std::string_view glob);

struct Attestation {
  std::string name;
  doc::Value document;  // as the policy has it
};

// What a policy says about the images that it verifies.
struct ImageRules {
  std::vector<ImageReferenceMatch> references;  // none: it is about all images
  std::vector<Attestation> attestations;
  doc::Value credentials;

  // Whether the policy is about an image. An expression that fails says so in `error`, unless an
  // earlier one did. An entry also covers what mutateDigest makes of the images that it matches.
  bool Cover(std::string_view image, RequestContext& context, std::string& error) const;
};

// What became of the images of one request, over all policies that verify some: a signature that
// one policy verified counts for the others.
class VerificationRecord {
 public:
  void Note(std::string_view image, bool verified) {
    bool& known = results_[std::string(image)];
    known = known || verified;
  }
  // Why an image does not count as verified; empty if it does.
  std::string Problem(std::string_view image) const;

 private:
  // By image; false: some policy tried, and none succeeded.
  std::map<std::string, bool, std::less<>> results_;
};

class AssumedSignatures;

using ImageSet = std::set<std::string, std::less<>>;

// Verifies signatures and attestations for one policy on one request, for whatever language its
// rules are written in. Everything is borrowed. Used by one thread.
class ImageVerification final : public cel::ImageSession {
 public:
  ImageVerification(const ImageRules& rules, RequestContext& context, VerificationRecord& record,
                    const PolicyInfo* policy = nullptr)
      : rules_(rules), context_(context), record_(record), policy_(policy) {}

  // From now on, results of earlier requests are not used.
  void BypassCache() { uses_cache_ = false; }
  // Whether the policy saw a refusal or a payload, which a later signature may have outdated.
  bool may_be_stale() const { return has_refusals_ || !attested_.empty(); }
  // The images that the policy will probably ask about. They are borrowed.
  void Expect(std::span<const ImageAtPath> images) { expected_ = images; }
  // The images about which a question ended in an error.
  const ImageSet& unanswered() const { return unanswered_; }
  // Whether some question ended in an error, such as one for a payload that was never verified.
  bool has_errors() const { return has_errors_ || !unanswered_.empty(); }
  // Why the first few images that no attestor has signed were refused. The texts are in the arena.
  std::span<const std::string_view> refusals() const { return refusals_; }
  // Not empty if the policy has read a payload that may not be the newest.
  std::string_view order_warning() const { return order_warning_; }
  // These images count as signed from now on, to find out whether the others fail the policy.
  void Disregard(ImageSet images) { disregarded_ = std::move(images); }
  const ImageSet& disregarded() const { return disregarded_; }
  // Unless it is null, `assumed` answers for attestors that are unavailable. It is borrowed.
  void Assume(AssumedSignatures* assumed) { assumed_ = assumed; }
  doc::Value Credentials() const;
  provider::Lookup Metadata(std::string_view image, base::Arena& arena) override;

  doc::Value VerifySignatures(std::string_view image, std::span<const doc::Value> attestors,
                              base::Arena& arena) override;
  doc::Value VerifyAttestations(std::string_view image, std::string_view attestation,
                                std::span<const doc::Value> attestors, base::Arena& arena) override;
  doc::Value Payload(std::string_view image, std::string_view attestation,
                     base::Arena& arena) override;

 private:
  struct Attested {
    doc::Value payload;
    bool is_guessed = false;  // no signed times show that it is the newest
  };

  doc::Value Failure(base::Arena& arena, std::string_view text);
  const Attestation* Find(std::string_view name) const;
  void Prefetch(const Attestation* attestation, std::span<const doc::Value> attestors);
  template <typename Check>
  doc::Value Count(std::string_view image, std::string_view attestation,
                   std::span<const doc::Value> attestors, base::Arena& arena, Check&& check);

  const ImageRules& rules_;
  RequestContext& context_;
  VerificationRecord& record_;
  const PolicyInfo* policy_;
  bool uses_cache_ = true;
  bool has_refusals_ = false;
  bool has_errors_ = false;
  std::span<const ImageAtPath> expected_;
  ImageSet unanswered_;
  ImageSet disregarded_;
  AssumedSignatures* assumed_ = nullptr;
  std::vector<std::string_view> refusals_;
  std::string_view order_warning_;
  std::map<std::pair<std::string, std::string>, Attested> attested_;  // by image and attestation
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGES_H_
