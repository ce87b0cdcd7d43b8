#include "policy/kyverno/cel/image_validating.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "functions/image_reference.h"
#include "policy/common/expression.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/assumed_signatures.h"
#include "policy/kyverno/common/image_updates.h"
#include "policy/kyverno/common/images.h"
#include "policy/kyverno/common/report.h"

namespace portcullis::policy::kyverno {
namespace {

// What a policy finds to verify in a request.
struct MatchedImages {
  doc::Value images;                 // the variable `images`: a map with one list for each category
  std::vector<ImageAtPath> matched;  // all images that the policy is about
  std::string error;                 // not empty: nothing else is set
};

// The images that an extractor of the policy gives, such as `object.spec.images`.
void ExtractImages(const NamedExpression& extractor, Activation& activation,
                   std::vector<ImageAtPath>& images, std::string& error) {
  const doc::Value value = activation.ValueOf(extractor.expression);
  if (value.is_error()) {
    error = cel::ErrorMessage(value);
  } else if (!value.is_list()) {
    error = "images." + extractor.name + " is not a list";
  } else {
    for (const doc::Value& item : value.as_list()) {
      if (!item.is_string()) {
        error = "images." + extractor.name + " contains a value that is not a string";
        return;
      }
      images.push_back({item.as_string(), {}});
    }
  }
}

MatchedImages FindImages(const ImageValidatingPolicy& policy, Activation& activation,
                         RequestContext& context, const ImageSet& disregarded) {
  MatchedImages out;
  std::vector<ImageCategory> categories;
  if (policy.mode != Mode::kJson) categories = ContainerImages(context.request, out.error);
  // The operator of a custom workload may fill in an image. The other images are verified.
  if (policy.group == autogen::Group::kExtract) out.error.clear();
  for (const NamedExpression& extractor : policy.extractors) {
    if (!out.error.empty()) break;
    // An extractor replaces the category of its name.
    auto known = std::ranges::find(categories, extractor.name, &ImageCategory::name);
    if (known == categories.end()) {
      known = categories.insert(known, ImageCategory{extractor.name, {}});
    }
    known->images.clear();
    ExtractImages(extractor, activation, known->images, out.error);
  }
  if (!out.error.empty()) return out;
  std::vector<doc::MapEntry> entries;
  for (const ImageCategory& category : categories) {
    std::vector<doc::Value> kept;
    for (const ImageAtPath& image : category.images) {
      if (disregarded.contains(image.image) ||
          !policy.images.Cover(image.image, context, out.error))
        continue;
      kept.push_back(doc::Value::String(image.image));
      out.matched.push_back(image);
    }
    entries.push_back({doc::Value::String(category.name), doc::MakeList(context.arena, kept)});
  }
  out.images = doc::MakeMap(context.arena, entries);
  return out;
}

// A pass, or an error that `failurePolicy: Ignore` excuses without an outage.
bool MayAdmit(const Evaluation& evaluation) {
  return evaluation.outcome == Outcome::kPass ||
         (evaluation.outcome == Outcome::kError && !evaluation.has_unchecked_image);
}

class ImageValidatingRun {
 public:
  // `policy`: the policy itself or the variant that applies.
  ImageValidatingRun(const ImageValidatingPolicy& policy, RequestContext& context,
                     VerificationRecord& record, ImageEvaluation& out)
      : policy_(policy),
        context_(context),
        activation_(policy, context),
        session_(policy.images, context, record, &policy.info),
        out_(out) {
    context_.image_session = &session_;
  }
  ~ImageValidatingRun() { context_.image_session = nullptr; }
  ImageValidatingRun(const ImageValidatingRun&) = delete;
  ImageValidatingRun& operator=(const ImageValidatingRun&) = delete;

  void Evaluate() {
    if (context_.observer != nullptr) Show();
    if (!Applies()) return;
    const MatchedImages images = FindImages(policy_, activation_, context_, session_.disregarded());
    if (!images.error.empty()) return Error(images.error);
    if (!session_.disregarded().empty() && images.matched.empty()) return;
    if (policy_.verify_digest && !AllHaveDigests(images)) return;
    activation_.Bind("images", images.images);
    activation_.BindVariables();
    if (!BindAttestors()) return;
    if (session_.disregarded().empty()) session_.Expect(images.matched);
    Validate(images);
    TextPairs& properties = out_.evaluation.properties;
    if (!session_.order_warning().empty())
      properties.emplace_back(kAttestationOrder, session_.order_warning());
    if (!session_.refusals().empty())
      properties.emplace_back(kVerificationErrors,
                              context_.arena.JoinAll(session_.refusals(), "; "));
    if (MayAdmit(out_.evaluation) && !unpinned_.empty() && session_.disregarded().empty()) {
      Error(unpinned_);
      out_.evaluation.is_outage = !policy_.fail;
    }
  }

  // Writes digests into the object. The evaluation says something only if a tag cannot be resolved.
  void Pin() {
    const bool applies = Applies();
    out_.evaluation.matched = false;  // the validating phase reports skips and errors
    if (!applies) return;
    std::string error;
    for (const ImageCategory& category : ContainerImages(context_.request, error)) {
      for (const ImageAtPath& image : category.images) {
        if (policy_.images.Cover(image.image, context_, error)) Pin(image);
      }
    }
  }

  ImageVerification& session() { return session_; }

 private:
  bool Applies() {
    using State = ConditionsResult::State;
    const ConditionsResult conditions = activation_.EvaluateConditions(policy_.match_conditions);
    if (conditions.state == State::kError && (policy_.fail || context_.arena.has_refused()))
      Error(conditions.error);
    if (conditions.state != State::kTrue) return false;
    const Grants grants =
        GrantsOf(policy_, Effect::kAdmits, activation_, context_, out_.evaluation);
    if (grants.full) Exempt(grants, out_.evaluation);
    control_message_ = grants.control_message;
    return !grants.full;
  }

  provider::Lookup DigestOf(std::string_view image) {
    if (!policy_.mutate_digest || context_.providers.images == nullptr)
      return provider::Lookup::Unknown();
    return context_.providers.images->Digest(image, session_.Credentials(), context_.arena);
  }

  void Pin(const ImageAtPath& image) {
    base::Arena& arena = context_.arena;
    functions::CanonicalImage parts;
    std::string error;
    if (image.image.find('@') != std::string_view::npos ||
        !functions::ParseCanonicalImage(image.image, parts, error,
                                        context_.providers.settings->image_registry()))
      return;
    const Pinning pinning = PinningOf(context_, image.path);
    if (pinning.action == Pinning::Action::kLeave) return;
    if (pinning.action == Pinning::Action::kRestore &&
        policy_.images.Cover(pinning.stored, context_, error))
      return Write(image, pinning.stored);
    const std::string_view name =
        arena.Join({parts.registry, parts.registry.empty() ? "" : "/", parts.path, ":", parts.tag});
    const provider::Lookup digest = DigestOf(name);
    // Under Ignore the other images are still pinned, and the validating phase reports this one.
    if (digest.state == provider::Lookup::State::kError && !policy_.fail) return;
    if (!digest.found()) {
      out_.evaluation.Set(Outcome::kError, "mutateDigest",
                          {"failed to update digest: failed to resolve digest for image ",
                           image.image, ": ", digest.error});
      out_.evaluation.has_unchecked_image = true;
      return Blame(image);
    }
    // Pinning must not take the image out of the policy's own patterns, or it would go unverified.
    for (const std::string_view spelling : {name, image.image}) {
      const std::string_view pinned = arena.Join({spelling, "@", digest.object.as_string()});
      if (policy_.images.Cover(pinned, context_, error)) return Write(image, pinned);
    }
  }

  void Write(const ImageAtPath& image, std::string_view pinned) {
    doc::Value& object = context_.request.object;
    object =
        doc::SetAt(context_.arena, object, image.path, doc::Value::String(pinned)).value_or(object);
    context_.ForgetRequestValue();
  }

  // Whether mutateDigest leaves the image alone, so that verifyDigest cannot ask for a digest.
  bool KeepsTag(const ImageAtPath& image) const {
    return policy_.mutate_digest && !image.path.empty() &&
           PinningOf(context_, image.path).action == Pinning::Action::kLeave;
  }

  void Show() {
    const Grants none(context_.arena);
    ExpressionDisplay display(policy_, none, context_);
    display.ShowCommon();
  }

  bool AllHaveDigests(const MatchedImages& images) {
    for (const ImageAtPath& image : images.matched) {
      functions::ImageReference reference;
      if (!functions::ParseImageReference(image.image, reference)) {
        Fail(context_.arena.Join({"failed to parse image reference ", image.image,
                                  ": could not parse reference: ", image.image}));
      } else if (reference.digest.empty() && !KeepsTag(image)) {
        // If an unavailable registry kept it from being pinned, failurePolicy decides.
        if (const provider::Lookup digest = DigestOf(image.image);
            digest.state == provider::Lookup::State::kError) {
          unpinned_ = context_.arena.Join(
              {"image ", image.image, " does not have a digest: ", digest.error});
          continue;
        }
        Fail(context_.arena.Join({"image ", image.image, " does not have a digest"}));
      } else {
        continue;
      }
      Blame(image);
      return false;
    }
    return true;
  }

  bool BindAttestors() {
    std::vector<doc::MapEntry> attestors;
    for (const Attestor& attestor : policy_.attestors) {
      doc::Value document = attestor.document;
      for (const AttestorExpression& given : attestor.expressions) {
        const doc::Value value = activation_.ValueOf(given.expression);
        if (value.is_error()) {
          Error(context_.arena.Join({"failed to convert ", given.what, " in compiled attestor: ",
                                     attestor.name, ", error: ", cel::ErrorMessage(value)}));
          return false;
        }
        doc::Path path(given.member.begin(), given.member.end());
        if (given.identity) path.emplace_back(static_cast<std::int64_t>(*given.identity));
        path.emplace_back(given.identity        ? "subjectRegExp"
                          : given.what == "key" ? "data"
                                                : "value");
        if (auto set = doc::SetAt(context_.arena, document, path, value); set.ok()) {
          document = set.value();
        }
      }
      attestors.push_back({doc::Value::String(attestor.name), document});
    }
    std::vector<doc::MapEntry> attestations;
    for (const Attestation& attestation : policy_.images.attestations) {
      const doc::Value name = doc::Value::String(attestation.name);
      attestations.push_back({name, name});
    }
    activation_.Bind("attestors", doc::MakeMap(context_.arena, attestors));
    activation_.Bind("attestations", doc::MakeMap(context_.arena, attestations));
    return true;
  }

  void Validate(const MatchedImages& images) {
    Evaluation& out = out_.evaluation;
    const ValidationResult result = EvaluateValidations(
        policy_.validations, context_.first_validation, activation_, context_.arena, !policy_.fail);
    const bool passed = result.index == policy_.validations.size();
    if (!passed) {
      out.path = ItemPath("spec.validations", result.index, "expression", context_.arena);
      out.expression = policy_.validations[result.index].expression.source;
    }
    const bool is_error = result.value.is_error();
    std::string_view error = is_error ? cel::ErrorMessage(result.value) : std::string_view();
    const bool is_annotated = !is_error && Annotate(policy_, activation_, "'", out, error);
    // Under Ignore, an annotation's error would admit the violation.
    if (!passed && !is_error && (is_annotated || !policy_.fail)) {
      Fail(control_message_.empty() ? result.message : control_message_);
      out.message_error = result.message_error;
      kyverno::Blame(policy_.validations[result.index].expression, activation_, context_, out);
      return;
    }
    if (is_annotated) {
      out.Set(Outcome::kPass, policy_.info.name, "success");
    } else {
      Error(error);
      out.has_unchecked_image = policy_.fail || session_.has_errors();
    }
    if (!policy_.required || !MayAdmit(out)) return;
    for (const ImageAtPath& image : images.matched) out_.images.push_back(image.image);
  }

  void Fail(std::string_view message) {
    out_.evaluation.Set(Outcome::kFail, policy_.info.name, message);
  }
  void Error(std::string_view error) {
    out_.evaluation.Set(Outcome::kError, "evaluation", {"failed to evaluate policy: ", error});
    out_.evaluation.has_unchecked_image = true;
  }
  void Blame(const ImageAtPath& image) {
    if (!context_.explain_failures || image.path.empty()) return;
    out_.evaluation.resource_path = context_.arena.CopyString(doc::RenderPath(image.path));
    out_.evaluation.value = context_.arena.Join({"\"", image.image, "\""});
  }

  const ImageValidatingPolicy& policy_;
  RequestContext& context_;
  Activation activation_;
  ImageVerification session_;
  ImageEvaluation& out_;
  std::string_view control_message_;
  std::string_view unpinned_;  // an error, unless another image fails
};

// Leaves out the images in `unanswered`, and adds those for which it gets no answer.
ImageEvaluation EvaluateWithout(ImageSet& unanswered, const ImageValidatingPolicy& rule,
                                RequestContext& context, VerificationRecord& record,
                                AssumedSignatures* assumed = nullptr) {
  ImageEvaluation cached(context.arena);
  ImageValidatingRun first(rule, context, record, cached);
  first.session().Disregard(unanswered);
  first.session().Assume(assumed);
  first.Evaluate();
  unanswered.merge(ImageSet(first.session().unanswered()));
  const auto is_verified = [&](std::string_view image) { return record.Problem(image).empty(); };
  if (!first.session().may_be_stale() || (cached.evaluation.outcome == Outcome::kPass &&
                                          std::ranges::all_of(cached.images, is_verified)))
    return cached;
  // The image may have been signed or attested since. Without an answer, a failure stands.
  ImageEvaluation fresh(context.arena);
  ImageValidatingRun second(rule, context, record, fresh);
  second.session().BypassCache();
  second.session().Disregard(first.session().disregarded());
  second.session().Assume(assumed);
  second.Evaluate();
  if (fresh.evaluation.has_unchecked_image) return cached;
  return fresh;
}

// The policy's failure, if it fails whatever its unavailable attestors would answer. For example,
// it wants two signatures, the KMS of one key is down, and the other key has not signed the image.
std::optional<ImageEvaluation> UnavoidableFailure(const ImageValidatingPolicy& rule,
                                                  RequestContext& context) {
  const auto observer = std::exchange(context.observer, nullptr);
  AssumedSignatures assumed;
  std::optional<ImageEvaluation> failure;
  do {
    ImageSet unanswered;
    VerificationRecord record;  // an assumed signature must not count for other policies
    failure.emplace(EvaluateWithout(unanswered, rule, context, record, &assumed));
    if (failure->evaluation.outcome != Outcome::kFail) failure.reset();
  } while (failure && assumed.Next());
  context.observer = observer;
  return failure;
}

// One image's error ends an expression. If failurePolicy ignores it, the other images must pass the
// policy by themselves.
ImageEvaluation EvaluateImageRule(const ImageValidatingPolicy& rule, RequestContext& context,
                                  VerificationRecord& record) {
  ImageSet unanswered;
  ImageEvaluation all = EvaluateWithout(unanswered, rule, context, record);
  if (rule.fail || all.evaluation.outcome != Outcome::kError) return all;
  for (std::size_t known = 0; known != unanswered.size();) {
    known = unanswered.size();
    ImageEvaluation rest = EvaluateWithout(unanswered, rule, context, record);
    if (!rest.evaluation.matched) break;
    Outcome& outcome = rest.evaluation.outcome;
    if (rest.evaluation.has_unchecked_image && known == unanswered.size()) outcome = Outcome::kFail;
    if (outcome == Outcome::kFail) return rest;
    all.images = std::move(rest.images);
  }
  if (unanswered.empty()) return all;
  if (auto failure = UnavoidableFailure(rule, context)) return std::move(*failure);
  all.evaluation.is_outage = true;
  return all;
}

}  // namespace

bool ImageValidatingSet::Mutate(std::span<const std::uint32_t> candidates, int pass,
                                MutationState* /*state*/, RequestContext& context,
                                Verdict& verdict) const {
  if (context.providers.images == nullptr || !context.request.object.is_map()) return false;
  WebhookAnswer answer(context, verdict);
  VerificationRecord record;
  for (const std::uint32_t number : candidates) {
    const auto& policy = static_cast<const ImageValidatingPolicy&>(*policies_[number]);
    if (policy.mode != Mode::kKubernetes || !policy.mutate_digest || !policy.admission) continue;
    context.StartPolicy(policy.info);
    ImageEvaluation out(context.arena);
    const PolicyCommon* rule = Applicable(policy, context, out.evaluation);
    if (rule == nullptr) continue;
    const doc::Value before = context.request.object;
    ImageValidatingRun(static_cast<const ImageValidatingPolicy&>(*rule), context, record, out)
        .Pin();
    verdict.NoteChange(policy.info, before, context.request.object);
    if (!out.evaluation.matched || pass != 0) continue;
    answer.Add(policy, out.evaluation);
    AddRow(policy, policy.info, out.evaluation, verdict);
  }
  answer.Finish();
  return false;
}

ImageEvaluation EvaluateImages(const ImageValidatingPolicy& policy, RequestContext& context,
                               VerificationRecord& record) {
  ImageEvaluation out(context.arena);
  // A policy that only audits denies nothing, and its result stays in the reports.
  if (policy.deny && StartsNothing(context)) return out;
  const PolicyCommon* applicable = Applicable(policy, context, out.evaluation);
  if (applicable == nullptr) return out;
  const auto& rule = static_cast<const ImageValidatingPolicy&>(*applicable);
  if (rule.group == autogen::Group::kExtract) {
    TextList images{base::ArenaAllocator<std::string_view>(context.arena)};
    out.evaluation = EvaluatePodTemplates(
        context,
        [&](RequestContext& pod) {
          ImageEvaluation result = EvaluateImageRule(rule, pod, record);
          images.insert(images.end(), result.images.begin(), result.images.end());
          return std::move(result.evaluation);
        },
        !rule.fail);
    if (MayAdmit(out.evaluation) || out.evaluation.is_outage) out.images = std::move(images);
    return out;
  }
  return EvaluateImageRule(rule, context, record);
}

// `answer` may be null: rows only.
void ImageValidatingSet::Evaluate(const Chosen& policies, RequestContext& context, Verdict& verdict,
                                  WebhookAnswer* answer) {
  VerificationRecord record;
  VerificationRecord tenant_record;  // a tenant's own key must not satisfy a cluster policy
  std::vector<ImageEvaluation> evaluations;
  evaluations.reserve(policies.size());
  for (const ImageValidatingPolicy* policy : policies) {
    context.StartPolicy(policy->info);
    evaluations.push_back(
        EvaluateImages(*policy, context, policy->info.ns.empty() ? record : tenant_record));
  }
  for (std::size_t i = 0; i < evaluations.size(); ++i) {
    Evaluation& evaluation = evaluations[i].evaluation;
    if (!evaluation.matched) continue;
    const ImageValidatingPolicy& policy = *policies[i];
    // A signature that any policy verified counts, so this waits for all of them.
    for (const std::string_view image : evaluations[i].images) {
      std::string problem = record.Problem(image);
      if (!problem.empty() && !policy.info.ns.empty()) problem = tenant_record.Problem(image);
      if (problem.empty()) continue;
      evaluation.Set(Outcome::kFail, policy.info.name, context.arena.CopyString(problem));
      break;
    }
    if (evaluation.outcome == Outcome::kPass)
      std::erase_if(evaluation.properties,
                    [](const TextPair& one) { return one.first == kVerificationErrors; });
    if (answer != nullptr) answer->Add(policy, evaluation);
    AddRow(policy, policy.info, evaluation, verdict);
  }
}

void ImageValidatingSet::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> candidates,
                                  RequestContext& context, Verdict& verdict) const {
  Chosen chosen;
  for (const std::uint32_t number : candidates) {
    const auto& policy = static_cast<const ImageValidatingPolicy&>(*policies_[number]);
    if (policy.mode == Mode::kKubernetes) chosen.push_back(&policy);
  }
  WebhookAnswer answer(context, verdict);
  Evaluate(chosen, context, verdict, &answer);
  answer.Finish();
}

void ImageValidatingSet::ValidateDocument(DocumentForm form, RequestContext& context,
                                          Verdict& verdict) const {
  if (form != DocumentForm::kAny) return;
  Chosen chosen;
  for (const auto& policy : policies_) {
    if (policy->mode != Mode::kJson) continue;
    chosen.push_back(static_cast<const ImageValidatingPolicy*>(policy.get()));
  }
  if (!chosen.empty()) Evaluate(chosen, context, verdict, nullptr);
}

}  // namespace portcullis::policy::kyverno
