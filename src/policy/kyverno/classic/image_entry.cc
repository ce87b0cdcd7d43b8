#include "policy/kyverno/classic/image_entry.h"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "doc/accessors.h"
#include "go/unix_time.h"
#include "pattern/operators.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/validate.h"
#include "policy/kyverno/common/image_access.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using provider::ImageCheck;
using variables::Template;

bool IsAmong(const std::vector<std::string>& wildcards, std::string_view image) {
  return std::any_of(wildcards.begin(), wildcards.end(), [&](const std::string& wildcard) {
    return pattern::MatchWildcard(wildcard, image);
  });
}

// `[{entries: [ATTESTOR]}]`.
Value OneAttestor(const Value& attestor, base::Arena& arena) {
  const doc::MapEntry set[] = {
      {Value::String("entries"), doc::MakeList(arena, std::span(&attestor, 1))}};
  const Value sets[] = {doc::MakeMap(arena, set)};
  return doc::MakeList(arena, sets);
}

// The `attestors` of `holder`, and the one that the deprecated fields of `entry` describe.
Value AttestorsOf(const Value& holder, const Value& entry, base::Arena& arena) {
  doc::ListBuilder sets;
  for (const Value& set : doc::Items(holder, "attestors")) sets.Add(set);
  const std::string_view key = entry.StringAt("key");
  if (key.empty() && entry.StringAt("issuer").empty()) return sets.Build(arena);
  doc::MapBuilder who;
  if (key.empty()) {
    for (const std::string_view name : {"issuer", "subject", "roots", "additionalExtensions"}) {
      if (const Value* member = doc::Member(entry, name)) who.Set(name, *member);
    }
  } else {
    who.Set("publicKeys", Value::String(key));
  }
  doc::MapBuilder attestor;
  attestor.Set(key.empty() ? "keyless" : "keys", who.Build(arena));
  sets.Add(OneAttestor(attestor.Build(arena), arena).as_list().front());
  return sets.Build(arena);
}

// An attestation as policies of policies.kyverno.io write it.
Value AttestationDocument(std::string_view name, std::string_view type, bool notary,
                          base::Arena& arena) {
  const doc::MapEntry kind[] = {{Value::String("type"), Value::String(type)}};
  const doc::MapEntry members[] = {
      {Value::String("name"), Value::String(name)},
      {Value::String(notary ? "referrer" : "intoto"), doc::MakeMap(arena, kind)}};
  return doc::MakeMap(arena, members);
}

// The messages of the conditions, and each alternative but the first.
Value OptionalPartsOf(std::span<const Value> blocks, base::Arena& arena) {
  doc::ListBuilder parts;
  for (const Value& block : blocks) {
    for (const Value& one : doc::Items(block, "all")) parts.Add(doc::FieldAt(one, "message"));
    const auto any = doc::Items(block, "any");
    for (const Value& one : any) parts.Add(&one == any.data() ? doc::FieldAt(one, "message") : one);
  }
  return parts.Build(arena);
}

// What nobody could find out is an error, and all else that is not verified a failure.
Outcome OutcomeOf(const AttestorAnswer& answer) {
  return answer.state == ImageCheck::State::kRefused ? Outcome::kFail : Outcome::kError;
}

// Under Ignore an error admits the image, so the remaining checks must still get to deny it.
bool EndsVerification(const RuleResult& problem, const RuleRun& run) {
  return problem.outcome == Outcome::kFail || run.policy.fail;
}

// Asks about a signature if `attestation` is null. A verified attestation has payloads.
ImageCheck AskVerifier(RuleRun& run, std::string_view image, const Value& attestation,
                       const Value& attestor, const Value& credentials) {
  const provider::ImageVerifier* verifier = run.request.providers.images;
  if (verifier == nullptr) return {ImageCheck::State::kError, std::string(kNoRegistry)};
  ImageCheck check = attestation.is_null() ? verifier->VerifySignature(image, attestor, credentials)
                                           : CheckAttestation(*verifier, image, attestation,
                                                              attestor, credentials, run.arena());
  if (run.pass == Pass::kMutating)
    ExplainAttestor(run.request, run.policy.info, image, attestor,
                    attestation.is_null() ? "" : "an attestation", check);
  return check;
}

// Notary signs the predicate itself, and cosign a statement that holds it.
Value PredicateOf(const Value& signed_document, const AttestorDefaults& defaults) {
  return defaults.notary ? signed_document : MapAt(signed_document, "predicate");
}

// Returns when the latest of the verified scans ended, or 0 if there is none.
std::int64_t LastScanIn(const ImageCheck& check, const AttestorDefaults& defaults) {
  std::int64_t last = 0;
  for (const Value& signed_document : check.payloads) {
    const Value metadata = MapAt(PredicateOf(signed_document, defaults), "metadata");
    last =
        std::max(last, go::ParseUnixNanoseconds(metadata.StringAt("scanFinishedOn")).value_or(0));
  }
  return last;
}

// An attestation does not count if another attestor of `sets` has signed one in a newer storage.
// Otherwise a scan that a retired key signed would override the scans of its successor.
ImageCheck UnlessSuperseded(ImageCheck check, RuleRun& run, std::string_view image,
                            const Value& attestation, std::span<const Value> sets,
                            const AttestorDefaults& defaults, const Value& credentials) {
  const std::int64_t storage = check.place.storage;
  if (storage == 0) return check;
  const auto ask = [&](const Value& attestor) {
    ImageCheck other = CheckAttestation(*run.request.providers.images, image, attestation, attestor,
                                        credentials, run.arena());
    if (other.state == ImageCheck::State::kVerified && other.place.storage < storage) {
      check = {ImageCheck::State::kRefused, "another attestor has signed a newer attestation"};
    } else if (other.state == ImageCheck::State::kError &&
               check.state == ImageCheck::State::kVerified) {
      check = std::move(other);
    }
  };
  VisitAttestors(sets, defaults, ask, run.arena());
  return check;
}

}  // namespace

ImageEntry::ImageEntry(const Value& entry, const std::string& path, const ConditionReader& reader,
                       base::Arena& arena)
    : path_(path),
      references_(doc::StringsAt(entry, "imageReferences")),
      skipped_(doc::StringsAt(entry, "skipImageReferences")) {
  if (const std::string_view image = entry.StringAt("image"); !image.empty()) {
    references_.emplace_back(image);
  }
  const auto flag = [&](std::string_view name) {
    const Value* member = doc::Member(entry, name);
    return member == nullptr || !member->is_bool() || member->as_bool();
  };
  mutate_digest_ = flag("mutateDigest");
  verify_digest_ = flag("verifyDigest");
  required_ = flag("required");
  uses_cache_ = flag("useCache");
  doc::MapBuilder format;
  for (const std::string_view name : {"type", "cosignOCI11"}) {
    if (const Value* field = doc::Member(entry, name)) format.Set(name, *field);
  }
  format_ = format.Build(arena);
  doc::MapBuilder who;
  for (const std::string_view name :
       {"type", "repository", "annotations", "imageRegistryCredentials"}) {
    if (const Value* member = doc::Member(entry, name)) who.Set(name, *member);
  }
  // With attestations, the deprecated fields say who signs those.
  const Value attestors = AttestorsOf(
      entry, doc::Items(entry, "attestations").empty() ? entry : Value::EmptyMap(), arena);
  if (attestors.is_list() && attestors.size() != 0) who.Set("attestors", attestors);
  ReadAttestations(entry, reader.InAttestation(), who, arena);
  verifies_ = who.Find("attestors") != nullptr || !attestations_.empty();
  who_ = Template::Compile(who.Build(arena), {.path = {}}, arena);
  const Value validate = MapAt(entry, "validate");
  if (const Value* conditions = doc::Member(MapAt(validate, "deny"), "conditions")) {
    deny_ = Conditions::Compile(*conditions, path + ".validate.deny.conditions", arena, reader);
    message_ = Template::Compile(Value::String(validate.StringAt("message")), {.path = {}}, arena);
  }
}

// Conditions are about what an attestation says: their variables wait for it.
void ImageEntry::ReadAttestations(const Value& entry, const ConditionReader& reader,
                                  doc::MapBuilder& who, base::Arena& arena) {
  const auto items = doc::Items(entry, "attestations");
  std::vector<Value> others;
  for (std::size_t i = 0; i < items.size(); ++i) {
    Attestation rule;
    rule.name = items[i].StringAt("name");
    const std::string path = Child(Index(path_ + ".attestations", i), "conditions");
    const auto blocks = doc::Items(items[i], "conditions");
    for (std::size_t k = 0; k < blocks.size(); ++k) {
      rule.conditions.push_back(Conditions::Compile(blocks[k], Index(path, k), arena, reader));
    }
    rule.optional_parts = Template::Compile(OptionalPartsOf(blocks, arena), {.path = {}}, arena);
    attestations_.push_back(std::move(rule));
    others.push_back(doc::WithEntry(arena, doc::WithoutEntry(arena, items[i], "conditions"),
                                    "attestors", AttestorsOf(items[i], entry, arena)));
  }
  if (!items.empty()) who.Set("attestations", doc::MakeList(arena, others));
}

bool ImageEntry::Names(std::string_view image) const { return IsAmong(references_, image); }
bool ImageEntry::Skips(std::string_view image) const { return IsAmong(skipped_, image); }

Value ImageEntry::Credentials(RuleRun& run, const Value& who) const {
  const Value credentials =
      CredentialsFor(MapAt(who, "imageRegistryCredentials"), run.request, run.policy.info.ns);
  return uses_cache_ ? credentials : WithoutCache(credentials, run.arena());
}

RuleResult ImageEntry::Verify(RuleRun& run, const Value& who, std::string_view image) const {
  const Value credentials = Credentials(run, who);
  const RuleResult cached = VerifyOnce(run, who, image, credentials);
  if (cached.outcome == Outcome::kPass || run.request.providers.images == nullptr) return cached;
  // The image may have been signed or attested since. Without an answer, a failure stands.
  const RuleResult fresh = VerifyOnce(run, who, image, WithoutCache(credentials, run.arena()));
  return fresh.outcome == Outcome::kError ? cached : fresh;
}

RuleResult ImageEntry::VerifyOnce(RuleRun& run, const Value& who, std::string_view image,
                                  const Value& credentials) const {
  AttestorDefaults defaults{who.StringAt("type") == "Notary", who.StringAt("repository"),
                            MapAt(who, "annotations")};
  defaults.format = format_;
  const AttestorAnswer answer = CheckAttestors(
      doc::Items(who, "attestors"), ".attestors", defaults,
      [&](const Value& attestor) {
        return AskVerifier(run, image, Value::Null(), attestor, credentials);
      },
      run.arena());
  if (answer.state != ImageCheck::State::kVerified) {
    const RuleResult problem = RuleResult::Of(
        OutcomeOf(answer), run.Join({"failed to verify image ", image, ": ", answer.text}));
    if (attestations_.empty() || EndsVerification(problem, run)) return problem;
    const RuleResult rest = VerifyAttestations(run, who, defaults, image, credentials);
    return rest.outcome == Outcome::kFail ? rest : problem;
  }
  if (!attestations_.empty()) return VerifyAttestations(run, who, defaults, image, credentials);
  return RuleResult::Of(Outcome::kPass, run.Join({"verified image signatures for ", image}));
}

RuleResult ImageEntry::VerifyAttestations(RuleRun& run, const Value& who,
                                          const AttestorDefaults& defaults, std::string_view image,
                                          const Value& credentials) const {
  base::Arena& arena = run.arena();
  const auto items = doc::Items(who, "attestations");
  const Context::Level level(run.context);
  std::optional<RuleResult> undecided;
  for (std::size_t i = 0; i < attestations_.size() && i < items.size(); ++i) {
    const Attestation& rule = attestations_[i];
    const std::string path = Index(".attestations", i);
    const std::string_view type =
        items[i].StringAt(items[i].StringAt("type").empty() ? "predicateType" : "type");
    if (type.empty()) {
      return RuleResult::Of(Outcome::kFail, run.Join({path, ": missing type"}));
    }
    const Value document = AttestationDocument(rule.name, type, defaults.notary, arena);
    const bool has_attestors = !doc::Items(items[i], "attestors").empty();
    const auto sets = doc::Items(has_attestors ? items[i] : who, "attestors");
    if (sets.empty()) {
      return RuleResult::Of(
          Outcome::kFail, run.Join({path, ": missing attestors: name the signers in `attestors`"}));
    }
    // Each attestor is asked once, because every answer takes memory for its attestations.
    std::map<std::string_view, ImageCheck> answers;
    const auto ask = [&](const Value& attestor) -> const ImageCheck& {
      const auto [known, is_new] = answers.try_emplace(attestor.StringAt("name"));
      if (is_new) known->second = AskVerifier(run, image, document, attestor, credentials);
      return known->second;
    };
    const auto last_scan = [&](const Value& one) { return LastScanIn(ask(one), defaults); };
    Value payload;
    const AttestorAnswer answer = CheckAttestorsOfScans(
        sets, has_attestors ? Child(path, "attestors") : ".attestors", defaults,
        [&](const Value& attestor) {
          ImageCheck check =
              UnlessSuperseded(ask(attestor), run, image, document, sets, defaults, credentials);
          for (const Value& signed_document : check.payloads) {
            const Value predicate = PredicateOf(signed_document, defaults);
            ImageCheck holds = Conditional(run, rule, type, image, predicate);
            if (holds.state != ImageCheck::State::kVerified) return holds;
            if (payload.is_null()) payload = predicate;
          }
          return check;
        },
        last_scan, arena);
    if (answer.state != ImageCheck::State::kVerified) {
      const RuleResult problem = RuleResult::Of(
          OutcomeOf(answer), run.Join({"image attestations verification failed, verifiedCount: ",
                                       Number(answer.verified, arena), ", requiredCount: ",
                                       Number(answer.required, arena), ", error: ", answer.text}));
      if (EndsVerification(problem, run)) return problem;
      if (!undecided) undecided = problem;
      continue;
    }
    if (!rule.name.empty()) run.context.Set(rule.name, payload);
  }
  if (undecided) return *undecided;
  if (deny_) return Validate(run);
  return RuleResult::Of(Outcome::kPass, run.Join({"verified image attestations for ", image}));
}

// Whether the conditions on a signed attestation hold. The members of its predicate are variables.
ImageCheck ImageEntry::Conditional(RuleRun& run, const Attestation& rule, std::string_view type,
                                   std::string_view image, const Value& predicate) {
  const Context::Level level(run.context);
  for (const doc::MapEntry& member : predicate.as_map()) {
    if (member.key.is_string()) run.context.Set(member.key.as_string(), member.value);
  }
  const auto refuse = [&](std::string_view why) -> ImageCheck {
    return {ImageCheck::State::kRefused,
            std::string(run.Join(
                {"attestation checks failed for ", image, " and predicate ", type, ": ", why}))};
  };
  for (const Conditions& conditions : rule.conditions) {
    const ConditionsAnswer holds = conditions.Evaluate(run.context, run.arena());
    if (!holds.error.empty()) return refuse(holds.error);
    if (!holds.holds) return refuse(holds.advice.empty() ? holds.message : holds.advice);
  }
  // Kyverno fills in every variable of these conditions, also one that does not decide.
  const variables::Rendered rest = rule.optional_parts.Render(run.context, run.arena());
  if (!rest.ok()) return refuse(rest.error);
  return {ImageCheck::State::kVerified, {}};
}

// `validate`: conditions on all attestations together, which are variables by their names.
RuleResult ImageEntry::Validate(RuleRun& run) const {
  const ConditionsAnswer holds = deny_->Evaluate(run.context, run.arena());
  if (!holds.error.empty()) {
    return RuleResult::Error(run.Join({"failed to check deny conditions: ", holds.error}));
  }
  if (!holds.holds) {
    return RuleResult::Of(Outcome::kPass, run.Join({"verifyImages validation is passed in ",
                                                    run.rule.name, " rule"}));
  }
  const variables::Rendered message = message_.RenderForPeople(run.context, run.arena());
  const std::string_view text =
      message.ok() ? variables::ShownText(message.value, run.arena()) : holds.message;
  RuleResult out =
      RuleResult::Of(Outcome::kFail, run.Join({"validation in verifyImages failed: ", text}));
  AddAdvice(holds.advice, run, out);
  return out;
}

}  // namespace portcullis::policy::kyverno::classic
