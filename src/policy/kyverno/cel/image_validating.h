#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_IMAGE_VALIDATING_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_IMAGE_VALIDATING_H_

// ImageValidatingPolicy and NamespacedImageValidatingPolicy (docs/spec/kyverno-cel-policies.md 7):
// they verify the signatures and attestations of the images that a request names, and judge the
// results with expressions such as `verifyImageSignatures(image, [attestors.a]) > 0`.

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "policy/common/context.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/policy.h"
#include "policy/kyverno/cel/validating.h"
#include "policy/kyverno/common/images.h"

namespace portcullis::policy::kyverno {

// One member of an attestor that an expression gives.
struct AttestorExpression {
  std::string what;                 // as Kyverno's errors call it
  std::vector<std::string> member;  // the member that the value replaces
  Expression expression;
  std::optional<std::size_t> identity = {};  // its index, if the value is a subjectRegExp
};

struct Attestor {
  std::string name;
  doc::Value document;  // as written
  std::vector<AttestorExpression> expressions;
};

struct ImageValidatingPolicy final : PolicyCommon {
  ImageRules images;
  std::vector<NamedExpression> extractors;  // `images.<name>`
  std::vector<Attestor> attestors;
  std::vector<Validation> validations;
  bool mutate_digest = true;
  bool verify_digest = true;
  bool required = true;
};

std::unique_ptr<KindLoader> NewImageValidatingLoader();

struct ImageEvaluation {
  explicit ImageEvaluation(base::Arena& arena)
      : evaluation(arena), images(base::ArenaAllocator<std::string_view>(arena)) {}

  Evaluation evaluation;
  TextList images;  // that `required` asks about; empty unless it passed
};

ImageEvaluation EvaluateImages(const ImageValidatingPolicy& policy, RequestContext& context,
                               VerificationRecord& record);

class ImageValidatingSet final : public KindSet {
 public:
  // Takes ImageValidatingPolicy objects in evaluation order, with their exceptions.
  explicit ImageValidatingSet(PolicyList policies)
      : KindSet(std::move(policies), Phase::kVerifyImages) {}

  bool mutates() const override { return !policies_.empty(); }
  // Pins tags to their digests (`mutateDigest`). Does nothing without registry access.
  bool Mutate(std::span<const std::uint32_t> candidates, int pass, MutationState* state,
              RequestContext& context, Verdict& verdict) const override;
  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;
  void ValidateDocument(DocumentForm form, RequestContext& context,
                        Verdict& verdict) const override;

 private:
  using Chosen = std::vector<const ImageValidatingPolicy*>;
  static void Evaluate(const Chosen& policies, RequestContext& context, Verdict& verdict,
                       WebhookAnswer* answer);
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_IMAGE_VALIDATING_H_
