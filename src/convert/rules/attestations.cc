// Translates the conditions on an image's attestations, in a classic `verifyImages` rule, into CEL
// for an ImageValidatingPolicy. To decline a policy is to leave it unconverted.

#include "convert/rules/attestations.h"

#include <algorithm>

#include "base/join.h"
#include "convert/language/conditions.h"
#include "convert/language/patterns.h"
#include "convert/rules/checks.h"
#include "doc/accessors.h"

namespace portcullis::convert {
namespace {

// Returns `scope` with the variables that a classic rule sets while it verifies an image.
Scope WithImageVariables(Scope scope, const doc::Value& entry, const Expr& image) {
  Job& job = scope.job();
  const auto part_of_image = [image, &job](const Expr& key) {
    if (key->op == Op::kString &&
        (key->text == "registry" || key->text == "path" || key->text == "name"))
      return Always(ImagePart(image, key->text), Shape::OfName());
    return job.Decline("of `image`, only registry, path and name are converted",
                       Job::kRewriteExpression);
  };
  const auto part_of_attestation = [&job](const Expr& /*key*/) {
    return job.Decline("a condition reads an attestation by its name",
                       "rename the attestation if you mean a field of its predicate, or else write "
                       "the rule in CEL by hand");
  };
  for (const doc::Value& attestation : doc::Items(entry, "attestations")) {
    const std::string name(attestation.StringAt("name"));
    if (!name.empty()) scope = scope.With(name, WithMembers(name, part_of_attestation));
  }
  return scope.With("image", WithMembers("image", part_of_image));
}

// Returns true if the node can end in an error even with operands of the right types, as
// `timestamp` does for a string that is not a time.
bool FailsOnSomeData(const Expr& e) {
  constexpr std::string_view kSafe[] = {
      "string",   "type",     "dyn",    "double",       "int",      "duration",     "isQuantity",
      "quantity", "isSemver", "semver", "json.marshal", "time.now", "time.truncate"};
  if (e->op == Op::kCall) return std::ranges::count(kSafe, e->text) == 0;
  // A computed regular expression is safe if MatchesWildcard has quoted it.
  return Is(e, Op::kMethod, "sort") ||
         (Is(e, Op::kMethod, "matches") && !IsConstant(e->args[1]) &&
          !(Is(e->args[1], Op::kBinary, "+") && Is(e->args[1]->args[1], Op::kString, R"(\E$)")));
}

// Returns CEL that is true if the predicate of the most recently verified attestation is a map, and
// passes `test`. The one-item loop binds it to the name `predicate`, and also keeps the simplifier
// from moving any part of the test before the verification.
Expr OfPredicate(const Exprs& subject, const Expr& predicate, const Expr& test) {
  const Expr payload = OrValue(Select(Call("extractPayload", subject), "predicate", true), Null());
  return Loop("all", Call("dyn", {List({payload})}), predicate,
              And(HasType(predicate, Type::kMap), test));
}

}  // namespace

Expr MeetsConditions(const doc::Value& attestation, const doc::Value& entry, const Exprs& subject,
                     const Source& source, const Scope& scope) {
  if (doc::Items(attestation, "conditions").empty()) return Bool(true);
  Job& job = scope.job();
  const Expr predicate = NewLocal("predicate");
  const Scope inner = WithImageVariables(scope, entry, subject[0])
                          .WithPredicate(predicate)
                          .WithReader(scope.reader().InAttestation());
  Expr holds = TranslateConditions(attestation, "conditions", inner).holds;
  const Job::Place place(job, "conditions");
  // Every variable in the conditions must have a value, even one that does not affect the result.
  holds = And(holds, Not(WhenUnfilled(doc::FieldAt(attestation, "conditions"), inner)));
  if (entry.StringAt("type") == "Notary")
    job.Decline("in Kyverno, a CEL condition may get a Notary attestation that is not verified");
  if (Contains(holds, FailsOnSomeData)) {
    job.Differs(difference::kErrors);
    if (source.settings.ignores_errors)
      job.Decline(
          "a condition can end in an error, for example on a malformed time, which fails the "
          "classic rule but would admit the image with failurePolicy Ignore",
          "set failurePolicy: Fail");
  }
  if (!source.checks_one_attestation)
    job.Decline(
        "if an image has several attestations of one type, the classic rule checks its conditions "
        "on all of them and a CEL policy on only one, so it can admit more",
        "pass --attestation-conditions to accept that");
  job.Differs(difference::kSeveralAttestations);
  return OfPredicate(subject, predicate, holds);
}

Expr IsScan(const Exprs& subject) {
  const Expr predicate = NewLocal("predicate");
  const Expr metadata = OrValue(Select(predicate, "metadata", true), Null());
  return OfPredicate(subject, predicate,
                     And(HasType(metadata, Type::kMap), In(Text("scanFinishedOn"), metadata)));
}

std::string AttestationMessage(const doc::Value& attestation, std::string_view type, Job& job) {
  std::string out = "the attestation " + std::string(type) + " of an image cannot be verified";
  const auto blocks = doc::Items(attestation, "conditions");
  if (blocks.empty()) return out;
  std::vector<std::string> messages;
  for (const doc::Value& block : blocks) {
    for (const std::string_view form : {"any", "all"}) {
      for (const doc::Value& condition : doc::Items(block, form)) {
        const std::string_view text = condition.StringAt("message");
        if (HasVariables(doc::Value::String(text))) job.Differs(difference::kMessages);
        if (!text.empty()) messages.push_back(OneLine(text));
      }
    }
  }
  out += ", or fails one of its conditions";
  return messages.empty() ? out : out + ": " + base::Join(messages, "; ");
}

}  // namespace portcullis::convert
