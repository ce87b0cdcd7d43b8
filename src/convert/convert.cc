// Converts one classic Kyverno policy and its exceptions to CEL policies: it translates the rules,
// compares the result with the original, and writes the YAML. A policy that cannot be converted
// faithfully is declined, which means left unconverted with a reason.

#include "convert/convert.h"

#include <algorithm>
#include <utility>

#include "analysis/analysis.h"
#include "analysis/effects.h"
#include "autogen/native.h"
#include "autogen/skips.h"
#include "base/join.h"
#include "base/shorten.h"
#include "convert/check.h"
#include "convert/exemptions.h"
#include "convert/flux_variables.h"
#include "convert/rules/checks.h"
#include "convert/rules/documents.h"
#include "convert/rules/rule.h"
#include "convert/yaml_text.h"
#include "differences/facts.h"
#include "differences/table.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "model/template_entries.h"
#include "policy/common/kinds.h"
#include "schema/kubernetes_version.h"
#include "world/policy_sources.h"

namespace portcullis::convert {
namespace {

using doc::Value;

bool LacksNamespace(const input::Document& policy) {
  return !policy.kind.starts_with("Cluster") && policy.namespace_name().empty();
}

// Returns the policy's namespace, or "" if it is cluster-scoped. A Policy without one gets the
// namespace into which it generates, because it is only valid there, or else "default".
std::string NamespaceOf(const input::Document& policy) {
  if (policy.kind.starts_with("Cluster")) return {};
  if (!LacksNamespace(policy)) return std::string(policy.namespace_name());
  for (const model::Rule& rule : model::DecodePolicy(MapAt(policy.root, "spec")).rules) {
    if (rule.generate.parts().empty()) continue;
    const std::string_view ns = rule.generate.parts()[0].value.StringAt("namespace");
    if (!ns.empty() && !HasVariables(Value::String(ns))) return std::string(ns);
  }
  return "default";
}

// Groups the mutate rules that match overlapping kinds.
std::vector<std::vector<Rule>> MutationGroups(const std::vector<Rule>& rules) {
  std::vector<std::vector<Rule>> groups;
  for (const Rule& rule : rules) {
    std::vector<Rule> joined;
    std::erase_if(groups, [&](const std::vector<Rule>& group) {
      const bool overlaps = std::ranges::any_of(
          group, [&](const Rule& other) { return other.selection.Overlaps(rule.selection); });
      if (overlaps) joined.insert(joined.end(), group.begin(), group.end());
      return overlaps;
    });
    joined.push_back(rule);
    groups.push_back(std::move(joined));
  }
  return groups;
}

// Translates the policy's rules into drafts, which are new CEL policies that have no name yet.
Drafts DraftsOf(const Source& source, Job& job) {
  Drafts out;
  if (source.document.StringAt("kind").ends_with("CleanupPolicy")) {
    ConvertCleanup(source, job, out);
    return out;
  }
  if (source.is_native && !source.ns.empty() &&
      MapAt(source.document, "metadata").StringAt("namespace").empty()) {
    const Job::Place place(job, "metadata", false);
    job.Decline("a native policy must name the namespace of this Policy", "set metadata.namespace");
  }
  if (!model::TemplateEntryNames(source.document).empty()) {
    const Job::Place place(job, std::string(model::kTemplatesPath), false);
    job.Decline("a CEL policy cannot fill in the templates of a ConfigMap",
                "move their variables into the policy, and remove this annotation");
  }
  const std::vector<Rule> rules = RulesOf(source, job);
  if (rules.empty()) job.Decline("it has no rules", "delete it");
  if (source.spec.StringAt("applyRules") == "One" && doc::Items(source.spec, "rules").size() > 1) {
    const Job::Place place(job, "spec.applyRules", false);
    job.Decline("CEL policies are independent, so none can stop the next",
                "exclude its objects from the later rules");
  }
  std::vector<Rule> mutations;
  for (const Rule& rule : rules) {
    const Job::Place place(job, rule.path, false);
    const std::size_t first = out.size();
    if (const model::Field& empty = rule.decoded.switched_off_by) {
      const Job::Place field(job, empty.path);
      job.Decline("this field is empty, so the rule never has an effect",
                  "fill it in, or remove it");
    }
    if (job.refusal()) break;
    switch (rule.decoded.type) {
      case model::RuleType::kVerifyImages:
        ConvertVerifyImages(rule, source, job, out);
        break;
      case model::RuleType::kValidate:
        ConvertValidate(rule, source, job, out);
        break;
      case model::RuleType::kGenerate:
        ConvertGenerate(rule, source, job, out);
        break;
      case model::RuleType::kMutateExisting:
        ConvertMutateExisting(rule, source, job, out);
        break;
      case model::RuleType::kMutate:
        mutations.push_back(rule);
        break;
    }
    if (MapAt(rule.body, "reportProperties").size() != 0 && out.size() > first)
      out[first].notes.emplace_back(
          "reportProperties are not converted; auditAnnotations can replace them.");
  }
  for (const std::vector<Rule>& group : MutationGroups(mutations)) {
    if (!job.refusal()) ConvertMutate(group, source, job, out);
  }
  // Sort the drafts in the order of their rules. Comparing lengths first puts `rules[10]` after
  // `rules[9]`.
  std::ranges::stable_sort(out, {}, [](const Draft& draft) {
    return std::pair(draft.rules[0].path.size(), draft.rules[0].path);
  });
  return out;
}

// Returns the CRDs of the kinds that the policy names. Compiling all CRDs of a cluster would take
// seconds.
std::vector<input::Document> CrdsFor(const input::Document& policy,
                                     std::span<const input::Document> crds) {
  // The policy's strings split at `/`, `.` and `?`, so that kinds and plurals are found in
  // "apps/v1/Deployment" and in API paths.
  analysis::Texts words;
  for (const analysis::Rule& rule : analysis::RulesOf(policy.root)) {
    for (std::string_view rest : rule.constants) {
      for (std::size_t end = 0; end != rest.npos;
           rest.remove_prefix(end == rest.npos ? 0 : end + 1))
        words.emplace(rest.substr(0, end = rest.find_first_of("/.?")));
    }
  }
  std::vector<input::Document> out;
  for (const input::Document& crd : crds) {
    // Skip Kyverno's own CRDs. If only some kinds of these groups were known, the policy's own kind
    // would count as unknown.
    const std::string_view group = MapAt(crd.root, "spec").StringAt("group");
    if (group == "kyverno.io" || group == "policies.kyverno.io") continue;
    const Value names = MapAt(MapAt(crd.root, "spec"), "names");
    if (words.contains(names.StringAt("kind")) || words.contains(names.StringAt("plural")))
      out.push_back(crd);
  }
  return out;
}

bool HasContext(const Value& part) {
  if (part.is_list()) return std::ranges::any_of(part.as_list(), HasContext);
  return part.is_map() && (!doc::Items(part, "context").empty() ||
                           std::ranges::any_of(part.as_map(), HasContext, &doc::MapEntry::value));
}

policy::Reads ReadsOfAll(const LoadedPolicies& loaded) {
  policy::Reads out;
  for (const engine::PolicySet::Member& family : loaded.snapshot().policies->families()) {
    for (std::size_t i = 0; i < family.set->size(); ++i) {
      out |= family.set->info(i).reads;
      out |= family.set->info(i).exception_reads;
    }
  }
  return out;
}

class PolicyConverter {
 public:
  PolicyConverter(const input::Document& policy, std::span<const input::Document> exceptions,
                  const Options& options)
      : policy_(policy),
        exceptions_(exceptions),
        options_(options),
        crds_(CrdsFor(policy, options.crds)) {}

  Conversion Run() {
    std::vector<input::Document> documents{policy_};
    documents.insert(documents.end(), exceptions_.begin(), exceptions_.end());
    const LoadedPolicies original(documents, crds_);
    if (!original.errors().empty()) {
      out_.state = Conversion::State::kInvalid;
      out_.problems = original.errors();
      return out_;
    }
    Job job(arena_, *original.snapshot().types);
    Source source = SourceOf(original);
    job.has_context = HasContext(source.spec);
    // Updates can be compared with the original only if the conversion also tolerates existing
    // violations, so that is on for the first check.
    source.keeps_tolerance = true;
    // Each comparison may find one field that the original's own CEL reads although it can be
    // missing. The translation is then repeated with a has() test (a guard) for that field.
    constexpr std::size_t kMostGuards = 6;
    for (;; out_ = {}) {
      if (!Translate(source, job)) return out_;
      const CheckResult result = Check(original, true);
      if (out_.state == Conversion::State::kConverted) break;
      // The difference may come from what the API server itself adds, such as a token volume, so
      // try again with reinvocation.
      if (result.mutates_differently && !std::exchange(source.needs_reinvocation, true)) continue;
      if (result.absent_field.empty() || source.absent_fields.size() == kMostGuards ||
          !source.absent_fields.insert(result.absent_field).second)
        return out_;
    }
    if (!KeepsVariables(original, source, job)) return out_;
    source.keeps_tolerance = options_.keeps_tolerance;
    const std::string checked = out_.text;
    if (!source.keeps_tolerance && Translate(source, job) && out_.text != checked)
      Check(original, false);
    // Exemptions and literal values differ from the original on purpose, so they are added after
    // the comparison.
    has_exemptions_ = source.is_native;
    job.takes_values_literally = options_.takes_values_literally;
    if ((has_exemptions_ || job.takes_values_literally) &&
        out_.state == Conversion::State::kConverted && Translate(source, job))
      Load();
    if (out_.state == Conversion::State::kConverted) NoteDifferences(source, job);
    return out_;
  }

 private:
  Source SourceOf(const LoadedPolicies& original) const {
    Source source;
    source.document = policy_.root;
    source.spec = MapAt(policy_.root, "spec");
    source.name = policy_.name();
    source.ns = NamespaceOf(policy_);
    source.is_native = options_.is_native;
    source.keeps_init_order = options_.keeps_init_order;
    source.checks_one_attestation = options_.checks_one_attestation;
    source.settings = model::DecodeSettings(source.spec);
    source.reads = ReadsOfAll(original);
    return source;
  }

  // Declines the policy unless Flux can replace its variables in the new version too.
  bool KeepsVariables(const LoadedPolicies& original, Source source, Job& job) {
    VariableUses uses(policy_.namespace_name(), arena_);
    const input::Document policy = uses.Mark(policy_);
    std::vector<input::Document> exceptions(exceptions_.size());
    std::ranges::transform(exceptions_, exceptions.begin(),
                           std::bind_front(&VariableUses::Mark, &uses));
    variables_ = base::Join(uses.names());
    const std::string remedy =
        "; write the value in its place, convert again, and put the variable into the new policy "
        "by hand";
    if (!variables_.empty()) {
      PolicyConverter marked(policy, exceptions, options_);
      source.document = policy.root;
      source.spec = MapAt(policy.root, "spec");
      marked.Translate(source, job);
      const LoadedPolicies translation(marked.WholeText(), crds_);
      if (const VariableUses::Use* lost = uses.FindLost(translation.documents()))
        return Decline(
            {base::ErrorCode::kUnsupported,
             "the translation would drop or change the Flux variable " + lost->name + remedy,
             lost->path},
            *lost->document);
    }
    std::optional<base::Error> difference =
        CheckSubstituted(original, WholeText(), crds_, drafts_, options_);
    if (!difference) return true;
    difference->message = "the conversion differs from the original once Flux has replaced " +
                          (variables_.empty() ? "its variables" : variables_) + remedy;
    return Decline(*difference, policy_);
  }

  std::string WholeText() const { return out_.text + base::Join(out_.exceptions, ""); }

  void NoteDifferences(const Source& source, Job& job) {
    if (!variables_.empty()) {
      out_.notes.push_back("It keeps " + variables_ + " as text.");
      job.Differs(difference::kFluxVariables);
    }
    for (const Value& owner : doc::Items(source.spec, "rules")) {
      for (std::string& kind : KindsWithoutGroup(MapAt(owner, "match"), job))
        out_.kinds_without_group.insert(std::move(kind));
    }
    const auto checks_controllers = [](const Draft& draft) {
      return draft.spares_controllers && draft.kind != "MutatingPolicy";
    };
    if (reads_kind_ && std::ranges::any_of(drafts_, checks_controllers))
      job.Differs(difference::kOwnedReplicaSets);
    if (!out_.hand_over.empty()) job.Differs(difference::kStaleObjects);
    // Most notes are IDs in the table of differences. A note about unchanged behaviour is not in
    // the table, and is already a sentence.
    const std::vector<differences::Row>& rows = differences::Table::BuiltIn().rows();
    for (const std::string& note : job.differences()) {
      const auto row = std::ranges::find(rows, note, &differences::Row::id);
      if (note != difference::kWildcardValues || !job.takes_values_literally)
        out_.differences.insert(row == rows.end()
                                    ? DifferenceNote{note}
                                    : DifferenceNote{row->message,
                                                     row->needs_attention ? "" : row->subject,
                                                     row->link});
    }
    std::vector<Value> originals{policy_.root};
    for (const input::Document& exception : exceptions_) originals.push_back(exception.root);
    out_.differences.merge(DifferencesFromKyverno(originals, made_, arena_));
  }

  // Records that the policy is left unconverted for `reason`, and returns false.
  bool Decline(base::Error reason, const input::Document& where) {
    reason.span = world::LocateText(where, reason.path);
    std::string draft = std::move(out_.text);
    out_ = {};
    out_.draft = std::move(draft);
    out_.state = Conversion::State::kDeclined;
    out_.problems.push_back(std::move(reason));
    return false;
  }

  bool Translate(const Source& source, Job& job) {
    drafts_ = DraftsOf(source, job);
    if (job.refusal()) return Decline(*job.refusal(), policy_);
    NameDrafts(drafts_, source);
    made_.clear();
    out_.text.clear();
    out_.exceptions.clear();
    out_.policies.clear();
    out_.notes.clear();
    std::vector<Value> exemptions;
    for (const input::Document& exception : exceptions_) {
      std::string& text = out_.exceptions.emplace_back();
      for (const Value& converted : ConvertException(exception.root, source, drafts_, job)) {
        exemptions.push_back(converted);
        if (source.is_native) NoteBuiltIn(exception, converted);
        if (!source.is_native) text += "---\n" + PolicyYaml(converted);
      }
      if (!job.refusal()) continue;
      job.refusal()->message.insert(0, "its exception " + std::string(exception.name()) + ": ");
      return Decline(*job.refusal(), exception);
    }
    out_.hand_over = HandOverSteps(drafts_, exemptions, source);
    out_.unsafe_in_kyverno = RulesUnsafeInKyverno(drafts_, source);
    return std::ranges::all_of(drafts_,
                               [&](Draft& draft) { return Write(draft, source, exemptions, job); });
  }

  void NoteBuiltIn(const input::Document& exception, const Value& converted) {
    const auto references = model::DecodeException(converted).references;
    for (Draft& draft : drafts_) {
      if (std::ranges::count(references, draft.name, &model::PolicyReference::name) != 0)
        draft.notes.push_back(
            "The exception " +
            differences::SubjectOf(exception.root).substr(exception.kind.size() + 1) +
            " is built in.");
    }
  }

  void AddExemptions(const Draft& draft, const Source& source, Job& job,
                     std::vector<Value>& objects) {
    Selection matched;
    for (const Rule& rule : draft.rules) matched.Add(rule.selection);
    const KeptExemptions kept =
        KeepExemptions(options_.exemptions, matched.resources, source.ns, arena_);
    if (!kept.is_complete) job.Differs(difference::kExemptions);
    doc::ListBuilder conditions;
    for (const Value& one : kept.conditions) conditions.Add(one);
    for (const Value& one : doc::Items(MapAt(objects[0], "spec"), "matchConditions"))
      conditions.Add(one);
    if (!kept.conditions.empty())
      objects[0] = doc::SetAt(arena_, objects[0], doc::Path{"spec", "matchConditions"},
                              conditions.Build(arena_))
                       .value();
    if (kept.match_resources.size() != 0)
      objects[1] =
          doc::SetAt(arena_, objects[1], doc::Path{"spec", "matchResources"}, kept.match_resources)
              .value();
  }

  bool Write(Draft& draft, const Source& source, const std::vector<Value>& exemptions, Job& job) {
    std::vector<Value> objects{MapWithoutEmptyContainers(
        arena_, {{"apiVersion", Value::String(kCelPolicyVersion)},
                 {"kind", doc::MakeString(arena_, KindOf(draft, source))},
                 {"metadata", MetadataFor(source.document, draft.name,
                                          !source.is_native && !source.ns.empty(), arena_)},
                 {"spec", draft.spec}})};
    if (draft.spares_controllers) {
      const doc::Path path{"metadata", "annotations"};
      const Value annotations =
          doc::WithEntry(arena_, MapAt(MapAt(objects[0], "metadata"), "annotations"),
                         autogen::kSparesControllers, Value::String("true"));
      objects[0] = doc::SetAt(arena_, objects[0], path, annotations).value();
    }
    if (source.is_native && !MakeNative(draft, exemptions, objects)) return false;
    if (has_exemptions_) AddExemptions(draft, source, job, objects);
    made_.push_back(objects[0]);
    out_.text += "---\n";
    for (const std::string& note : draft.notes) {
      out_.text += "# " + OneLine(note) + "\n";
      if (std::ranges::count(out_.notes, note) == 0) out_.notes.push_back(note);
    }
    if (&draft == drafts_.data()) {
      for (const std::string& line : out_.hand_over) out_.text += "# " + line + "\n";
    }
    for (const Value& object : objects)
      out_.text += (&object == objects.data() ? "" : "---\n") + PolicyYaml(object);
    NewPolicy& made = out_.policies.emplace_back();
    made.kind = objects[0].StringAt("kind");
    made.name = draft.name;
    for (const Rule& rule : draft.rules) {
      made.rules.push_back(rule.name);
      for (const Resource& resource : rule.selection.resources) {
        made.rules.push_back(resource.rule_name);
        made.kinds.push_back(resource.kind);
      }
    }
    return true;
  }

  // Replaces `objects` with a native policy and its binding, both named after the new policy.
  // Returns false if it declines the policy.
  bool MakeNative(Draft& draft, const std::vector<Value>& exemptions, std::vector<Value>& objects) {
    const Value metadata = MapAt(objects[0], "metadata");
    // The classic rules say more exactly what they write than the paths that the new policy
    // computes. The rules for Pod controllers have match conditions of their own.
    std::vector<analysis::Rule> sources;
    for (const Rule& rule : draft.rules) {
      if (rule.suffix.empty()) sources.push_back(analysis::ClassicRule(policy_.root, rule.body));
    }
    const autogen::NativeForm form =
        autogen::ToNative(objects[0], exemptions, analysis::WrittenPaths(sources), arena_).front();
    if (!form.refusals.empty() || draft.looks_up) {
      return Decline(
          {base::ErrorCode::kUnsupported,
           "it has no native form: " +
               (form.refusals.empty() ? "native policies make no lookups" : form.refusals[0]) +
               "; convert it without --to native",
           draft.rules[0].path},
          policy_);
    }
    const Value name = doc::FieldAt(metadata, "name");
    Value policy = form.objects[0];
    Value binding =
        doc::SetAt(arena_, form.objects[1], doc::Path{"spec", "policyName"}, name).value();
    const Value cel = MapAt(MapAt(draft.rules[0].body, "validate"), "cel");
    if (const Value* kind = doc::Member(cel, "paramKind")) {
      Value ref = MapAt(cel, "paramRef");
      if (ref.StringAt("parameterNotFoundAction").empty())
        ref = doc::WithEntry(arena_, ref, "parameterNotFoundAction", Value::String("Deny"));
      policy = doc::SetAt(arena_, policy, doc::Path{"spec", "paramKind"}, *kind).value();
      binding = doc::SetAt(arena_, binding, doc::Path{"spec", "paramRef"}, ref).value();
    }
    objects = {doc::WithEntry(arena_, policy, "metadata", metadata),
               doc::WithEntry(
                   arena_, binding, "metadata",
                   MapWithoutEmptyContainers(
                       arena_, {{"name", name}, {"labels", doc::FieldAt(metadata, "labels")}}))};
    constexpr int kStableMutations = 36;
    if (draft.kind == "MutatingPolicy" && schema::TargetKubernetes() < kStableMutations) {
      for (Value& object : objects)
        object = doc::WithEntry(arena_, object, "apiVersion",
                                Value::String("admissionregistration.k8s.io/v1beta1"));
      draft.notes.emplace_back(
          "The API server needs the feature gate MutatingAdmissionPolicy, and the runtime "
          "configuration admissionregistration.k8s.io/v1beta1=true.");
    }
    return true;
  }

  // Compiles the converted policies. If that fails, declines the policy and returns null.
  std::unique_ptr<LoadedPolicies> Load() {
    auto loaded = std::make_unique<LoadedPolicies>(WholeText(), crds_);
    if (loaded->errors().empty()) return loaded;
    // A compile error begins with the whole expression, so drop that part.
    std::string message = loaded->errors()[0].message;
    if (const std::size_t at = message.find("ERROR: "); at != std::string::npos)
      message.erase(0, at);
    base::Error reason(base::ErrorCode::kUnsupported,
                       options_.is_native ? "it has no native form that an API server accepts"
                                          : "the conversion is not a valid policy",
                       drafts_[0].rules[0].path);
    reason.message.append("; ").append(kCorrectDraft);
    reason.hint = loaded->errors()[0].path + ": " + base::Shortened(OneLine(message), 300);
    Decline(std::move(reason), policy_);
    return nullptr;
  }

  // Compares the conversion with the original, and declines the policy if they differ.
  CheckResult Check(const LoadedPolicies& original, bool tries_updates) {
    const std::unique_ptr<LoadedPolicies> converted = Load();
    if (converted == nullptr) return {};
    reads_kind_ = ReadsOfAll(*converted).kind;
    CheckResult result = CheckConversion(original, *converted, drafts_, options_, tries_updates);
    if (result.difference) {
      if (result.difference->path.empty()) result.difference->path = drafts_[0].rules[0].path;
      Decline(*result.difference, policy_);
    } else {
      out_.objects = result.objects;
      out_.unchecked = result.unchecked;
    }
    return result;
  }

  const input::Document& policy_;
  std::span<const input::Document> exceptions_;
  const Options& options_;
  std::vector<input::Document> crds_;
  base::Arena arena_;
  Drafts drafts_;
  std::vector<Value> made_;  // the policy documents built from `drafts_`
  std::string variables_;    // the names of the Flux variables, joined for messages
  bool has_exemptions_ = false;
  // True if the new policies read the object's kind, and so can tell Pods from their controllers.
  bool reads_kind_ = false;
  Conversion out_;
};

}  // namespace

bool IsClassicPolicy(const input::Document& document) {
  return document.role == input::DocumentRole::kKyvernoPolicy && document.kind.ends_with("Policy");
}

bool IsClassicException(const input::Document& document) {
  return document.kind == "PolicyException" && document.api_version.starts_with("kyverno.io/");
}

bool NewPolicy::validates() const {
  const policy::PolicyKind* known = policy::FindPolicyKind(kind);
  return known != nullptr && known->validates();
}

bool Names(const model::PolicyReference& reference, const input::Document& policy) {
  const std::string ns = NamespaceOf(policy);
  return reference.Names({policy.kind, ns, policy.name()});
}

bool RefersTo(const input::Document& exception, const input::Document& policy) {
  const std::string ns = NamespaceOf(policy);
  return model::DecodeException(exception.root).Names({policy.kind, ns, policy.name()});
}

Conversion Convert(const input::Document& policy, std::span<const input::Document> exceptions,
                   const Options& options) {
  const std::string ns = NamespaceOf(policy);
  const bool is_implied = LacksNamespace(policy) && ns != "default";
  base::Arena arena;
  input::Document placed = policy;
  if (is_implied) {
    placed.root =
        doc::SetAt(arena, policy.root, doc::Path{"metadata", "namespace"}, Value::String(ns))
            .value_or(policy.root);
  }
  Conversion out = PolicyConverter(placed, exceptions, options).Run();
  if (is_implied)
    out.notes.push_back("metadata.namespace is set to " + OneLine(ns) + ", where it generates.");
  for (base::Error& problem : out.problems) {
    // Mention the assumed namespace, because lookups and the validity of a policy depend on it.
    if (LacksNamespace(policy) && problem.hint.empty() &&
        (out.state == Conversion::State::kInvalid || HasContext(policy.root)))
      problem.hint = "metadata.namespace is missing, so " + ns + " was assumed";
  }
  return out;
}

}  // namespace portcullis::convert
