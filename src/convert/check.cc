#include "convert/check.h"

#include <algorithm>

#include "autogen/skips.h"
#include "base/join.h"
#include "base/text.h"
#include "convert/flux_variables.h"
#include "convert/rules/documents.h"
#include "differences/finder.h"
#include "engine/manifest.h"
#include "json/json.h"
#include "policy/kyverno/common/image_variables.h"
#include "search/search.h"
#include "search/values.h"
#include "yaml/yaml.h"

namespace portcullis::convert {
namespace {

using doc::Value;
using search::Admission;

world::Options WorldOptions() {
  world::Options options;
  // The fixed time has a fraction of a second, as the time of a real clock does.
  options.clock = std::make_shared<provider::FixedClock>(1'767'225'600'250'000'000);
  return options;
}

// Returns true if the object has an invalid image reference, which no node can pull. A classic
// image rule fails on such an image whatever its patterns are.
bool HasInvalidImage(const Value& object) {
  base::Arena arena;
  policy::kyverno::FoundImages found(arena);
  return !found.Find(object, {}) || !found.FindVolumes(object, {});
}

// Returns true if `part` has an `imagePullSecrets` item without a name. A classic patch with an
// empty name adds a second such item, but a converted policy does not.
bool HasNamelessPullSecret(const Value& part) {
  const auto is_nameless = [](const Value& item) { return item.StringAt("name").empty(); };
  return part.is_map() &&
         (std::ranges::any_of(doc::Items(part, "imagePullSecrets"), is_nameless) ||
          std::ranges::any_of(part.as_map(), HasNamelessPullSecret, &doc::MapEntry::value));
}

// Recognises the expected differences between a policy and its conversion, which docs/convert.md
// lists. None of them admits a new object that the original denied.
class KnownDifferences {
 public:
  KnownDifferences(const Drafts& drafts, const engine::Snapshot& snapshot, bool is_native)
      : snapshot_(snapshot), is_native_(is_native) {
    for (const Draft& draft : drafts) {
      verifies_images_ = verifies_images_ || draft.kind == "ImageValidatingPolicy";
      has_overrides_ = has_overrides_ || draft.suffix.ends_with("-audit");
      mutates_ = mutates_ || draft.kind == "MutatingPolicy";
      looks_up_ = looks_up_ || draft.looks_up;
      leaves_unpinned_ = leaves_unpinned_ || draft.leaves_unpinned;
      for (const Rule& rule : draft.rules)
        has_controllers_ =
            has_controllers_ || rule.selection.has_controllers() || !rule.suffix.empty();
    }
  }

  bool operator()(const search::Counterexample& example) const {
    const search::Decision& before = example.before;
    const search::Decision& after = example.after;
    const bool was_denied = before.admission == Admission::kDenied;
    const bool is_denied = after.admission == Admission::kDenied;
    const auto has_error = [](const search::Decision& decision) {
      return std::ranges::any_of(decision.objections, &search::Objection::is_error);
    };
    // It is never acceptable that an error under failurePolicy Ignore admits what the original
    // denied. Image policies are exempt from this, because the search has no registry and so every
    // image ends in an error.
    if (was_denied && !is_denied && has_error(after) && !verifies_images_) return false;
    // If the original ends in an error, the conversion only has to admit or deny alike, with the
    // same effects.
    const bool has_same_effects =
        std::ranges::none_of(search::Compare(before, after), [](search::Change change) {
          return change >= search::Change::kDeleted && change != search::Change::kError;
        });
    if (has_error(before) && has_same_effects &&
        (was_denied == is_denied || example.operation == match::Operation::kDelete))
      return true;
    // These errors of the original are expected: the search has no registry, and CEL skips a lookup
    // that cannot change the result.
    if ((verifies_images_ || looks_up_) && has_error(before)) return true;
    if (verifies_images_ &&
        (DiffersForSkippedImages(before, after) || HasInvalidImage(example.object)))
      return true;
    if (before.admission == after.admission && !before.effects.empty() &&
        HasNamelessPullSecret(example.object))
      return true;
    // Ignore unrealistic users: every real user is in a group, if only in system:unauthenticated.
    const Value groups = doc::FieldAt(example.user_info, "groups");
    if (has_error(before) && groups.is_list() &&
        (groups.size() == 0 || !std::ranges::all_of(groups.as_list(), &Value::is_string)))
      return true;
    // Ignore custom resources with null values, which an API server removes before any policy sees
    // them.
    const bool is_guess = snapshot_.types->FindKindOf(example.object) == nullptr;
    if (is_guess && (search::HasNull(example.object) || search::HasNull(example.old_object)))
      return true;
    const Value metadata = MapAt(example.object, "metadata");
    if (is_guess && (base::HasWildcard(metadata.StringAt("name")) ||
                     base::HasWildcard(metadata.StringAt("namespace"))))
      return true;
    base::Arena arena;
    engine::ManifestOptions how;
    how.facts.operation = example.operation;
    how.facts.user_info = example.user_info;
    const match::AdmissionRequest request =
        engine::RequestOf(snapshot_, example.object, example.old_object, arena, how).value_or({});
    if (is_native_ && autogen::ReleasesPod(request) && after.effects.empty() && !is_denied)
      return true;
    // A native mutation cannot keep a part of the object, so it makes all of its changes or none.
    // If it skips the request, it cannot end in the original's error either.
    const bool is_protected =
        (autogen::ProtectsPodSpec(request) && !autogen::ReleasesPod(request)) ||
        autogen::ProtectsReplicaSetTemplate(request) || autogen::ProtectsJobTemplate(request);
    if (is_native_ && mutates_ && is_protected && !is_denied &&
        (after.effects.empty()
             ? std::ranges::all_of(before.objections, &search::Objection::is_error)
             : before.objections.empty()))
      return true;
    // In namespaces with an Audit override, the original also reports a violation that existed
    // before the update. The conversion need not.
    if (has_overrides_ && before.admission == Admission::kAudited &&
        after.admission == Admission::kAdmitted && example.operation == match::Operation::kUpdate)
      return true;
    // An object without a schema may have a wrong type or a missing field that no real object has,
    // so an error in place of a violation is accepted.
    if ((is_guess || example.operation == match::Operation::kDelete) && has_error(after) &&
        !before.objections.empty() && was_denied == is_denied)
      return true;
    // A converted check that can tell Pods from controllers does not trust every owner reference,
    // so it may check an owned ReplicaSet that the original skipped.
    if (has_controllers_ && !is_native_ && request.kind.kind == "ReplicaSet" &&
        autogen::HasController(example.object) && before.objections.empty() &&
        after.effects.empty() && before.effects.empty())
      return true;
    // The conversion may mutate an update that removes a ReplicaSet's controlling owner and changes
    // its template.
    const bool releases = request.kind.kind == "ReplicaSet" && before.effects.empty() &&
                          !autogen::HasController(example.object) &&
                          autogen::HasController(example.old_object);
    return has_controllers_ && example.operation == match::Operation::kUpdate && !was_denied &&
           before.objections.empty() && (after.effects.empty() || releases) &&
           request.kind.kind != "Pod" && !autogen::WhySkipped({}, request).empty();
  }

 private:
  // Returns true if the decisions differ only because of `skipImageReferences`. A classic rule
  // lists skipped images in an annotation, and would pin them to a digest if the search had a
  // registry.
  bool DiffersForSkippedImages(const search::Decision& before,
                               const search::Decision& after) const {
    const auto only_annotates = [](const search::Effect& effect) {
      return effect.kind == search::Effect::Kind::kMutation &&
             std::ranges::all_of(effect.fields, [](const search::Effect::Field& field) {
               return field.path.starts_with("metadata.annotations[\"kyverno.io/verify-images");
             });
    };
    const auto lacks_digest = [this](const search::Objection& objection) {
      return leaves_unpinned_ && objection.lacks_digest;
    };
    return after.effects.empty() && after.objections.empty() &&
           std::ranges::all_of(before.effects, only_annotates) &&
           std::ranges::all_of(before.objections, lacks_digest);
  }

  const engine::Snapshot& snapshot_;
  bool is_native_;
  bool has_overrides_ = false;
  bool mutates_ = false;
  bool looks_up_ = false;
  bool leaves_unpinned_ = false;
  bool verifies_images_ = false;
  bool has_controllers_ = false;
};

// Returns an error that shows the request on which the two policies differ, and what each decided.
base::Error Describe(const search::Counterexample& example) {
  std::string text = "the conversion differs from the original on this ";
  text.append(match::OperationName(example.operation)).append(": ");
  text += base::Join(search::Compare(example.before, example.after), ", ", search::ChangeText);
  base::Error out(base::ErrorCode::kUnsupported, text);
  out.hint = json::ToString(example.object);
  if (example.old_object.is_map()) out.hint += ", which was " + json::ToString(example.old_object);
  if (!example.cluster.empty())
    out.hint += ", beside " + json::ToString(Value::List(example.cluster));
  for (const auto& [side, decision] :
       {std::pair{"original", &example.before}, std::pair{"conversion", &example.after}}) {
    out.hint.append("; ").append(side).append(": ").append(decision->ToString());
    if (!decision->objections.empty()) out.hint += " (" + decision->objections[0].message + ")";
    for (const search::Effect& effect : decision->effects) {
      for (const search::Effect::Field& field : effect.fields)
        out.hint += ", " + field.path + "=" + field.value;
    }
  }
  if (!example.before.objections.empty()) out.path = example.before.objections[0].policy_path;
  return out;
}

// Returns true if some policy runs at admission, and not only in the background.
bool TakesRequests(const engine::Snapshot& snapshot) {
  for (const engine::PolicySet::Member& family : snapshot.policies->families()) {
    for (std::size_t i = 0; i < family.set->size(); ++i) {
      if (!family.set->info(i).background_only) return true;
    }
  }
  return false;
}

// Names what the comparison could not exercise, such as "signatures", or returns "".
std::string WhatIsUnchecked(const Drafts& drafts, const search::Result& result) {
  std::vector<std::string> parts;
  const auto note = [&](bool holds, const char* part) {
    if (holds && std::ranges::count(parts, part) == 0) parts.emplace_back(part);
  };
  for (const Draft& draft : drafts) {
    note(result.has_unanswered_lookups && draft.kind != "ImageValidatingPolicy", "all lookups");
    note(draft.kind == "ImageValidatingPolicy", "signatures");
    for (const Rule& rule : draft.rules) {
      for (const Resource& resource : rule.selection.resources)
        note(!resource.subresource.empty() && resource.subresource != "ephemeralcontainers",
             "subresources");
    }
  }
  note(parts.empty() && result.matched == 0, "any request that it applies to");
  return base::Join(parts);
}

}  // namespace

LoadedPolicies::LoadedPolicies(std::span<const input::Document> documents,
                               std::span<const input::Document> crds)
    : builder_(WorldOptions()) {
  Load(documents, crds);
}

LoadedPolicies::LoadedPolicies(std::string text, std::span<const input::Document> crds)
    : text_(std::move(text)), builder_(WorldOptions()) {
  stream_.emplace(std::vector{input::TextInput("the conversion", text_)},
                  input::StreamOptions{.keep_limit = input::kKeepAll});
  std::vector<input::Document> documents;
  for (input::Document document; stream_->Next(&document);) documents.push_back(document);
  for (const input::Diagnostic& problem : stream_->diagnostics()) errors_.push_back(problem.error);
  Load(documents, crds);
}

void LoadedPolicies::Load(std::span<const input::Document> documents,
                          std::span<const input::Document> crds) {
  for (const input::Document& crd : crds) builder_.Add(crd, world::Given::kObject);
  for (const input::Document& document : documents) {
    builder_.Add(document, world::Given::kPolicy);
    documents_.push_back(document.root);
  }
  snapshot_ = builder_.Build();
  for (const input::Diagnostic& problem : builder_.diagnostics()) {
    if (problem.severity == input::Severity::kError) errors_.push_back(problem.error);
  }
}

CheckResult CheckConversion(const LoadedPolicies& original, const LoadedPolicies& converted,
                            const Drafts& drafts, const Options& options, bool tries_updates) {
  search::Options wanted;
  wanted.seed = options.seed;
  wanted.max_objects = options.max_objects;
  wanted.max_counterexamples = 1;
  wanted.operations = {match::Operation::kCreate};
  // A policy with admission turned off sees only stored objects, which are tested as CREATE
  // requests.
  if (TakesRequests(original.snapshot())) {
    if (tries_updates) wanted.operations.push_back(match::Operation::kUpdate);
    if (std::ranges::any_of(
            drafts, [](const Draft& draft) { return draft.rules[0].selection.Has("DELETE"); }))
      wanted.operations.push_back(match::Operation::kDelete);
  }
  wanted.is_expected = KnownDifferences(drafts, original.snapshot(), options.is_native);
  base::Arena arena;
  const search::Result result =
      search::FindDifferences({&original.snapshot(), original.documents(), {}},
                              {&converted.snapshot(), converted.documents(), {}}, wanted, arena);
  CheckResult out;
  out.objects = result.matched == 0 ? 0 : result.objects;
  out.unchecked = WhatIsUnchecked(drafts, result);
  if (result.counterexamples.empty()) return out;
  const search::Counterexample& example = result.counterexamples[0];
  out.difference = Describe(example);
  if (original.snapshot().types->FindKindOf(example.object) == nullptr)
    out.difference->message += "; its CRD (--crd) may rule that object out";
  out.difference->message.append("; ").append(kCorrectDraft);
  out.mutates_differently = !example.before.effects.empty() || !example.after.effects.empty();
  if (example.after.by_error) {
    // Only the text of the CEL error says which field is missing.
    constexpr std::string_view kWords = "no such key: ";
    const std::string& message = example.after.objections[0].message;
    if (const std::size_t at = message.rfind(kWords); at != std::string::npos)
      out.absent_field = message.substr(at + kWords.size());
  }
  return out;
}

std::optional<base::Error> CheckSubstituted(const LoadedPolicies& original,
                                            const std::string& converted,
                                            std::span<const input::Document> crds,
                                            const Drafts& drafts, const Options& options) {
  const auto text_of = [](const LoadedPolicies& policies, const auto& substitute) {
    return base::Join(policies.documents(), "---\n", [&](const Value& document) {
      const std::string text = yaml::ToString(document);
      return IsSubstitutedByFlux(document) ? std::string(substitute(text)) : text;
    });
  };
  std::set<std::string> tried{text_of(original, std::identity())};
  for (const auto& substitute : options.substitutions) {
    const auto [text, is_new] = tried.insert(text_of(original, substitute));
    if (!is_new) continue;
    const LoadedPolicies before(*text, crds);
    // Skip values that make the original invalid, as they are meant for other files.
    if (!before.errors().empty()) continue;
    const LoadedPolicies after(text_of(LoadedPolicies(converted, crds), substitute), crds);
    if (!after.errors().empty()) return base::Error(base::ErrorCode::kUnsupported, "it is invalid");
    CheckResult result = CheckConversion(before, after, drafts, options, true);
    if (result.difference) return std::move(result.difference);
  }
  return std::nullopt;
}

std::set<DifferenceNote> DifferencesFromKyverno(std::span<const doc::Value> originals,
                                                std::span<const doc::Value> converted,
                                                base::Arena& arena) {
  static const differences::Finder kFinder =
      differences::Finder::Compile(differences::Table::BuiltIn()).value();
  // These known differences are left out, because the converter has a more exact note for each.
  std::set<std::string_view> left_out = {"list-order", "repeated-items", "opt-in-labels"};
  // These differences concern webhooks, and change no policy's verdict.
  left_out.insert({"creations-in-outages", "deletions-in-outages", "housekeeping-in-outages"});
  if (std::ranges::any_of(converted, autogen::SparesControllers)) left_out.insert("workload-skips");
  const std::vector<differences::Match> before = kFinder.Find(originals, arena).value_or({});
  const std::vector<differences::Match> after = kFinder.Find(converted, arena).value_or({});
  // A difference that applies to both the original and the conversion comes from the engine and not
  // from converting, so it gets no note.
  const auto needs_note = [&](const differences::Row* row,
                              const std::vector<differences::Match>& other) {
    return !left_out.contains(row->id) && row->undetected.empty() &&
           std::ranges::count(other, row, &differences::Match::row) == 0;
  };
  std::set<DifferenceNote> out;
  const auto add = [&out](const std::string& when, const differences::Row& row) {
    const std::string title = when + " (" + row.subject + ")";
    out.insert({title + ": " + row.message, row.needs_attention ? "" : title, row.link});
  };
  for (const differences::Match& match : before) {
    if (needs_note(match.row, after)) add("A difference from Kyverno's classic engine", *match.row);
  }
  // A converted policy for a kind without a CRD matches `*`, which would suggest these differences.
  // Its match condition rules them out.
  left_out.insert({"no-lock-out", "health-taints", "finished-deletions"});
  for (const differences::Match& match : after) {
    const bool only_words = match.row->directions.size() == 1 && match.row->Has("other-message");
    if (needs_note(match.row, before) && !only_words && match.rule.StringAt("family") == "cel")
      add("If Kyverno runs the new policy", *match.row);
  }
  return out;
}

}  // namespace portcullis::convert
