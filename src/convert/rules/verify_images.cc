// Converts each entry of a classic rule's `verifyImages` into an ImageValidatingPolicy, or into two
// if its action depends on the namespace. To decline a policy is to leave it unconverted.

#include <algorithm>

#include "base/join.h"
#include "base/text.h"
#include "convert/language/text_tests.h"
#include "convert/rules/attestations.h"
#include "convert/rules/documents.h"
#include "convert/rules/spec_writer.h"
#include "convert/tree/print.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "json/json.h"
#include "policy/kyverno/classic/attestors.h"
#include "policy/kyverno/common/images.h"

namespace portcullis::convert {
namespace {

using doc::Value;
namespace classic = policy::kyverno::classic;

// Returns true if an image pattern means the same as a `glob` of an ImageValidatingPolicy. A
// classic rule matches the full name (`docker.io/nginx:latest`), and a glob matches the name as
// written (`nginx`). They agree if the pattern names a registry other than docker.io and allows any
// tag.
bool IsSameAsGlob(const std::string& pattern) {
  const std::size_t slash = pattern.find('/');
  const std::string host = pattern.substr(0, slash);
  return pattern == "*" ||
         (slash != std::string::npos && host.contains('.') && !base::HasWildcard(host) &&
          host != "docker.io" && pattern.ends_with('*') &&
          pattern.find_first_of(":@[]{}\\?", slash) == std::string::npos);
}

// Returns CEL that is true if the image matches one of a classic rule's `patterns`.
Expr IsImageAmong(const Expr& image, const std::vector<std::string>& patterns, bool also_by_tag) {
  if (std::ranges::all_of(patterns, IsSameAsGlob)) return MatchesAnyWildcard(image, patterns);
  Exprs names{ImagePart(image, "reference")};
  if (also_by_tag) names.push_back(ImagePart(image, "referenceWithTag"));
  return Exists(List(names), "name",
                [&](const Expr& name) { return MatchesAnyWildcard(name, patterns); });
}

// Declines the policy if the rule matches a kind in which an ImageValidatingPolicy finds no images,
// such as a custom kind or ReplicationController. If the rule also matches Pods or comes from
// autogen, ReplicationController is only removed from its kinds, because its Pods are still
// verified.
void KeepWorkloads(Rule& rule, Job& job) {
  std::vector<Resource>& resources = rule.selection.resources;
  const auto is_left_out = [](const Resource& r) { return r.kind == "ReplicationController"; };
  if ((!rule.suffix.empty() || std::ranges::count(resources, "Pod", &Resource::kind) != 0) &&
      std::erase_if(resources, is_left_out) != 0)
    job.Differs(difference::kReplicationControllers);
  for (const Resource& resource : resources) {
    if (resource.known == nullptr || resource.known->custom ||
        resource.kind == "ReplicationController" ||
        policy::kyverno::PodSpecPath(resource.kind).empty())
      job.Decline("an ImageValidatingPolicy finds no images in the kind " + resource.kind);
  }
}

class ImageEntryConverter {
 public:
  ImageEntryConverter(const Value& entry, const Source& source, const Scope& scope,
                      SpecWriter& writer)
      : entry_(entry),
        source_(source),
        scope_(scope),
        job_(scope.job()),
        arena_(job_.arena()),
        writer_(writer) {}

  SpecWriter::Members Run() {
    for (const std::string_view field :
         {"key", "issuer", "subject", "roots", "additionalExtensions", "validate"}) {
      if (doc::Member(entry_, field) != nullptr)
        job_.Decline("the field " + std::string(field) + " is not converted",
                     field == "validate" ? "write its checks as conditions of each attestation"
                                         : "name the signer in `attestors` instead");
    }
    if (BoolAt(entry_, "cosignOCI11", false))
      job_.Decline("an ImageValidatingPolicy does not look for cosignOCI11 signatures",
                   "sign the images with cosign 3 or under a tag, and remove cosignOCI11");
    job_.Differs(difference::kImageAnnotation);
    job_.Differs(difference::kInvalidImages);
    if (!IsNotary()) job_.Differs(difference::kSignatureFormats);
    std::vector<Value> validations;
    const Expr image = NewLocal("image");
    const Expr is_skipped =
        ChecksSkippedImages() ? IsImageAmong(image, Skipped(), false) : Bool(false);
    const auto require = [&](const Expr& test, const std::string& message) {
      Expr images = List({});
      for (const std::string_view group : {"containers", "initContainers", "ephemeralContainers"})
        images = Plus(images, Select(Name("images"), group, false, Type::kList));
      // `images.imageVolumes` is read as optional, because Kyverno does not have it.
      images = Plus(images,
                    OrValue(Select(Name("images"), "imageVolumes", true, Type::kList), List({})));
      validations.push_back(MapWithoutEmptyContainers(
          arena_, {{"expression", writer_.Write(Loop("all", images, image, Or(is_skipped, test)))},
                   {"message", doc::MakeString(arena_, message)}}));
    };
    if (!doc::Items(entry_, "attestors").empty())
      require(And(SignatureTests(entry_, "verifyImageSignatures", {image}, Bool(true))),
              "the signature of an image cannot be verified");
    std::vector<Value> attestations;
    for (const Value& attestation : doc::Items(entry_, "attestations")) {
      const Job::Place place(job_, Indexed("attestations", attestations.size()));
      const Value& signers = doc::Items(attestation, "attestors").empty() ? entry_ : attestation;
      if (doc::Items(signers, "attestors").empty())
        job_.Decline("neither the attestation nor its entry has attestors",
                     "name the signers in `attestors`");
      const std::string name = "attestation" + std::to_string(attestations.size() + 1);
      const std::string_view type =
          attestation.StringAt("type", attestation.StringAt("predicateType"));
      attestations.push_back(MapWithoutEmptyContainers(
          arena_, {{"name", doc::MakeString(arena_, name)},
                   {IsNotary() ? "referrer" : "intoto",
                    MapWithoutEmptyContainers(arena_, {{"type", Value::String(type)}})}}));
      const Exprs subject{image, Select(Name("attestations"), name)};
      const Expr conditions = MeetsConditions(attestation, entry_, subject, source_, scope_);
      // Each set of attestors gets its own validation. Otherwise the simplifier would check the
      // conditions only once.
      for (const Expr& test :
           SignatureTests(signers, "verifyAttestationSignatures", subject, conditions))
        require(test, AttestationMessage(attestation, type, job_));
    }
    if (validations.empty()) job_.Decline("an ImageValidatingPolicy needs an attestor");
    const auto flag = [&](std::string_view name) {
      return Value::Bool(BoolAt(entry_, name, true));
    };
    return {
        {"matchImageReferences", References()},
        {"credentials", doc::FieldAt(entry_, "imageRegistryCredentials")},
        {"validationConfigurations",
         MapWithoutEmptyContainers(
             arena_, {{"mutateDigest", flag("mutateDigest")},
                      {"verifyDigest", flag("verifyDigest")},
                      {"required", IsFalse(is_skipped) ? flag("required") : Value::Bool(false)}})},
        {"attestors", doc::MakeList(arena_, attestors_)},
        {"attestations", doc::MakeList(arena_, attestations)},
        {"validations", doc::MakeList(arena_, validations)}};
  }

 private:
  bool IsNotary() const { return entry_.StringAt("type") == "Notary"; }

  std::vector<std::string> Skipped() const { return doc::StringsAt(entry_, "skipImageReferences"); }

  // Returns true if the new policy must also match the images in `skipImageReferences`. A classic
  // rule skips only their signatures, and still requires them to have a digest.
  bool ChecksSkippedImages() const {
    return !BoolAt(entry_, "mutateDigest", true) && BoolAt(entry_, "verifyDigest", true);
  }

  Value References() {
    std::vector<std::string> patterns = doc::StringsAt(entry_, "imageReferences");
    if (!entry_.StringAt("image").empty()) patterns.emplace_back(entry_.StringAt("image"));
    std::vector<std::string> skipped = Skipped();
    if (HasVariables(doc::MakeStringList(arena_, patterns)) ||
        HasVariables(doc::MakeStringList(arena_, skipped)))
      job_.Decline("variables in image references are not converted", "write the patterns out");
    if (ChecksSkippedImages()) skipped.clear();
    std::vector<Value> out;
    if (skipped.empty() && std::ranges::all_of(patterns, IsSameAsGlob)) {
      for (const std::string& pattern : patterns)
        out.push_back(
            MapWithoutEmptyContainers(arena_, {{"glob", doc::MakeString(arena_, pattern)}}));
      return doc::MakeList(arena_, out);
    }
    // The patterns are also matched against the name with its tag, so that an image still matches
    // after it is pinned to a digest.
    const Expr ref = Name("ref");
    const Expr test =
        And(IsImageAmong(ref, patterns, true), Not(IsImageAmong(ref, skipped, false)));
    out.push_back(MapWithoutEmptyContainers(arena_, {{"expression", writer_.WriteInline(test)}}));
    return doc::MakeList(arena_, out);
  }

  // Turns the wildcards and a missing issuer of a keyless identity into regular expressions.
  // Kyverno's CEL policies take subject and issuer literally, and need both.
  Value WithRegexps(const Value& attestor) const {
    const doc::Path path{"cosign", "keyless", "identities", std::int64_t{0}};
    const Value* identity = doc::Lookup(attestor, path);
    if (identity == nullptr) return attestor;
    doc::MapBuilder out(*identity);
    for (const auto& [field, regexp] :
         {std::pair{"subject", "subjectRegExp"}, std::pair{"issuer", "issuerRegExp"}}) {
      if (identity->StringAt(field).empty() && identity->StringAt(regexp).empty())
        out.Set(regexp, Value::String(".*"));
      if (!base::HasWildcard(identity->StringAt(field))) continue;
      if (identity->Find(regexp) != nullptr)
        job_.Decline("an identity has a wildcard and a regular expression",
                     "keep only one of them");
      const std::string text = WildcardRegex(identity->StringAt(field));
      out.Remove(field);
      out.Set(regexp, doc::MakeString(arena_, text.empty() ? ".*" : text));
    }
    return doc::SetAt(arena_, attestor, path, out.Build(arena_)).value();
  }

  // Names an attestor, and adapts it to an ImageValidatingPolicy. Declines the policy if the
  // attestor cannot be expressed there.
  Value Finished(Value attestor) {
    const Value key = MapAt(MapAt(attestor, "cosign"), "key");
    if (HasVariables(doc::FieldAt(key, "kms"))) {
      const Value expression =
          writer_.Write(ValueOf(scope_.FillText(key.StringAt("kms"))), Type::kString);
      const Value computed =
          doc::WithEntry(arena_, doc::WithoutEntry(arena_, key, "kms"), "expression", expression);
      attestor = doc::SetAt(arena_, attestor, doc::Path{"cosign", "key"}, computed).value();
    }
    if (entry_.StringAt("type") == "SigstoreBundle" &&
        MapAt(attestor, "cosign").Find("keyless") != nullptr)
      job_.Differs(difference::kCertificateTimestamps);
    const Value extensions =
        MapAt(MapAt(MapAt(attestor, "cosign"), "keyless"), "additionalExtensions");
    if (base::HasWildcard(json::ToString(extensions)))
      job_.Decline("additionalExtensions of a CEL policy have no wildcards",
                   "write the exact values");
    if (MapAt(MapAt(attestor, "cosign"), "certificate").Find("hashAlgorithm") != nullptr)
      job_.Decline("a certificate of a CEL policy has no signatureAlgorithm");
    if (HasVariables(attestor))
      job_.Decline("of an attestor, only the public key may be a variable",
                   "write the other values out");
    const Value name = doc::MakeString(arena_, "attestor" + std::to_string(attestors_.size() + 1));
    return WithRegexps(
        doc::WithEntry(arena_, doc::WithoutEntry(arena_, attestor, "classic"), "name", name));
  }

  // Returns one test for each set of attestors, which is true if the set has its required number of
  // signatures. An attestor counts only if what it has signed meets `conditions`.
  Exprs SignatureTests(const Value& owner, std::string_view function, const Exprs& subject,
                       const Expr& conditions) {
    classic::AttestorDefaults defaults;
    defaults.notary = IsNotary();
    defaults.repository = entry_.StringAt("repository");
    defaults.annotations = doc::FieldAt(entry_, "annotations");
    Exprs tests;
    for (const Value& set : doc::Items(owner, "attestors")) {
      if (std::ranges::any_of(doc::Items(set, "entries"),
                              [](const Value& e) { return doc::Member(e, "attestor") != nullptr; }))
        job_.Decline("nested attestors are not converted", "list them as sets of their own");
      Exprs names;
      // The classic engine passes each attestor to its verifier in the format of CEL policies. This
      // fake verifier collects them in that format.
      const auto collect = [&](const Value& attestor) {
        // A classic rule does not check the annotations of an attestation in a Sigstore bundle.
        const bool is_exempt = subject.size() > 1 && entry_.StringAt("type") == "SigstoreBundle";
        const doc::Path path{"cosign", "annotations"};
        attestors_.push_back(Finished(
            is_exempt ? doc::RemoveAt(arena_, attestor, path).value_or(attestor) : attestor));
        if (subject.size() > 1 && !is_exempt &&
            BoolAt(MapAt(MapAt(attestor, "cosign"), "ctlog"), "insecureIgnoreTlog", false))
          job_.Differs(difference::kUnloggedAttestations);
        names.push_back(Select(Name("attestors"), attestors_.back().StringAt("name")));
        return provider::ImageCheck{provider::ImageCheck::State::kRefused, {}};
      };
      const auto required =
          classic::CheckAttestors({&set, 1}, {}, defaults, collect, arena_).required;
      const auto count_of = [&](const Expr& attestors) {
        Exprs args = subject;
        args.push_back(attestors);
        return Call(function, std::move(args));
      };
      const Expr one = NewLocal("attestor");
      const Expr counts = And(Binary(">=", count_of(List({one})), Int(1)), conditions);
      const Expr signers = count_of(Verbatim("[" + base::Join(names, ", ", Print) + "]"));
      const Expr count =
          IsTrue(conditions) ? signers : Size(Loop("filter", List(names), one, counts));
      tests.push_back(
          Binary(">=", count, Int(static_cast<std::int64_t>(std::max<std::size_t>(required, 1)))));
      // Where one attestor suffices, an old scan must not outweigh another attestor's later one.
      // After one call for all attestors, the conditions read the newest attestation.
      if (required == 1 && names.size() > 1 && !IsTrue(conditions)) {
        tests.push_back(And(Binary(">=", signers, Int(1)), Or(Not(IsScan(subject)), conditions)));
        job_.Differs(difference::kNewestOfAttestors);
      }
    }
    return tests;
  }

  Value entry_;
  const Source& source_;
  const Scope& scope_;
  Job& job_;
  base::Arena& arena_;
  SpecWriter& writer_;
  std::vector<Value> attestors_;
};

}  // namespace

void ConvertVerifyImages(const Rule& written, const Source& source, Job& job, Drafts& out) {
  Rule rule = Narrowed(written, source, job);
  if (doc::Member(rule.body, "imageExtractors") != nullptr) {
    const Job::Place place(job, "imageExtractors");
    job.Decline("image extractors are not converted", "write spec.images in the new policy");
  }
  KeepWorkloads(rule, job);
  const std::vector<model::ImageCheck>& entries = rule.decoded.images;
  const Scope scope = ScopeOf(rule, source, job);
  const Applicability when = ApplicabilityOf(rule, source, scope);
  for (std::size_t i = 0; i < entries.size() && !job.refusal(); ++i) {
    const Job::Place place(job, entries[i].name());
    const std::vector<ActionChoice> actions = ActionsOf(rule, source, scope);
    for (const ActionChoice& action : actions) {
      SpecWriter writer(rule.selection, source, job);
      Expr rest = writer.RequireSelection(when);
      rest = And(rest, writer.Require("namespace-of-this-action", action.when));
      rest = And(rest, writer.Require("preconditions", FailingIf(when.preconditions.error,
                                                                 when.preconditions.holds)));
      if (!IsTrue(rest)) writer.RequireOfEngine("applies", rest);
      writer.SkipControllerRequests(rule, autogen::GeneratedRule::Effect::kChecks, action.enforces);
      const SpecWriter::Members body =
          ImageEntryConverter(entries[i].value, source, scope, writer).Run();
      SpecWriter::Members head = writer.Settings(true);
      head.insert(head.begin(),
                  {"validationActions", ValidationActions(action.enforces, source, job.arena())});
      const std::string suffix = (entries.size() > 1 ? "-" + std::to_string(i + 1) : "") +
                                 (actions.size() > 1 && !action.enforces ? "-audit" : "");
      out.push_back(writer.MakeDraft("ImageValidatingPolicy", suffix, {rule},
                                     writer.Finish(MapAt(rule.body, "match"), head, body)));
      out.back().leaves_unpinned = BoolAt(entries[i].value, "mutateDigest", true) &&
                                   !doc::StringsAt(entries[i].value, "skipImageReferences").empty();
      if (out.back().leaves_unpinned)
        out.back().notes.emplace_back(
            "Unlike the classic rule, this policy does not pin skipped images.");
      if (!BoolAt(entries[i].value, "useCache", true))
        out.back().notes.emplace_back("Unlike the classic rule, this policy uses cached results.");
    }
  }
}

}  // namespace portcullis::convert
