#include "pipeline/session/policy_uses.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "autogen/classic.h"
#include "base/arena.h"
#include "model/policy.h"
#include "pipeline/session/stored_needs.h"
#include "policy/kyverno/common/report.h"
#include "report/created_kind.h"
#include "world/hints/policy_notes.h"

namespace portcullis::pipeline {

void PolicyUses::Note(const policy::ResultRow& row, const input::SecretMask& secrets) {
  if (policies_.insert(row.policy).second && !report::CreatedKindOf(row).empty())
    only_of_controllers_.insert(row.policy);
  if (!only_of_controllers_.empty() && report::CreatedKindOf(row).empty())
    only_of_controllers_.erase(row.policy);
  if (row.ignored_error) {
    Ignored& known = ignored_[row.policy];
    if (known.times++ == 0) {
      known.message = secrets.Masked(std::string(row.message));
      known.path = row.policy_path;
    }
  }
  for (const auto& [name, text] : row.properties) {
    if (name == policy::kyverno::kAttestationOrder) {
      NoteDefault(
          *row.policy, secrets.Masked(std::string(text)),
          "delete the outdated attestations, or sign them with a timestamp or a transparency log");
    }
  }
  // With an error, they stopped the policy.
  const auto used = row.outcome == policy::Outcome::kError ? row.exceptions : row.used_exceptions;
  exceptions_.insert(used.begin(), used.end());
  granted_.insert(row.exceptions.begin(), row.exceptions.end());
  for (const policy::WithheldException& withheld : row.withheld_exceptions) {
    has_unlisted_exceptions_ = has_unlisted_exceptions_ || withheld.unlisted != 0;
    const std::string_view key = withheld.key();
    // A fault of the exception says more than an object that it is not meant for.
    const bool is_first_fault = !withheld.is_mismatch && faulty_.emplace(key).second;
    if (key != withheld.text && (is_first_fault || !withheld_.contains(key)))
      withheld_[std::string(key)] =
          secrets.Masked(std::string(withheld.text.substr(key.size() + 2)));
  }
}

bool PolicyUses::IsAboutOthers(const policy::ResultRow& row) {
  return row.outcome == policy::Outcome::kFail && row.policy->type != nullptr &&
         row.policy->type->verb == policy::Verb::kDelete && row.policy_path == "spec.match";
}

bool PolicyUses::AsksAll(const match::AdmissionRequest& request) {
  std::string key = match::ToString(request.resource);
  key.append("/").append(request.sub_resource).append(" ");
  return requests_.insert(key.append(match::OperationName(request.operation))).second;
}

bool PolicyUses::IsWanted(const policy::PolicyInfo& policy) {
  if (policies_.contains(&policy)) return false;
  const auto known = silences_.find(&policy);
  return known == silences_.end() || known->second.first < policy::Silence::kNoWork;
}

void PolicyUses::Note(const policy::PolicyInfo& policy, policy::Silence silence,
                      std::string_view why) {
  const auto [known, is_new] = silences_.try_emplace(&policy, silence, why);
  if (!is_new && silence > known->second.first) known->second = {silence, std::string(why)};
}

void PolicyUses::NoteDefault(const policy::PolicyInfo& policy, std::string_view what,
                             std::string_view why) {
  base::Error note(base::ErrorCode::kNotFound,
                   policy.kind + " " + policy.name + ": " + std::string(what));
  const auto [place, is_new] = defaults_.try_emplace(note.message, note);
  if (!is_new) return;
  place->second.hint = why;
  place->second.span = policy.span;
}

// One rule keeps all others of its policy from Pod controllers, and nobody sees it in a result.
void PolicyUses::WarnOfControllers(world::PolicySources& sources, DiagnosticSink& sink) const {
  base::Arena arena;
  for (const world::PolicySource& source : sources.all()) {
    const input::Document& document = source.document;
    if (!source.loaded || !document.api_version.starts_with("kyverno.io/") ||
        (document.kind != "ClusterPolicy" && document.kind != "Policy")) {
      continue;
    }
    arena.Reset();
    const autogen::ComputedRules rules = autogen::ClassicRules(document.root, arena);
    const auto seen = std::ranges::find_if(
        rules.missing_kinds, [&](const std::string& kind) { return kinds_.contains(kind); });
    if (seen == rules.missing_kinds.end()) continue;
    base::Error note(base::ErrorCode::kNotFound,
                     std::string(document.kind) + " " + std::string(document.name()) + ": rule " +
                         rules.left_out.front() + " does not check kind " + *seen);
    note.hint = rules.reason + ", so autogen for Pod controllers is off";
    note.span = document.Locate({});
    sink.Warning(note);
  }
}

namespace {

std::string_view PlaceOf(const policy::PolicyPart& part) {
  return part.span == nullptr ? part.path : part.name;
}

}  // namespace

PolicyUses::Part& PolicyUses::PartOf(const policy::PolicyInfo& policy,
                                     const policy::PolicyPart& part) {
  auto& parts = parts_[&policy];
  const auto known = parts.find(PlaceOf(part));
  return known != parts.end() ? known->second : parts[std::string(PlaceOf(part))];
}

bool PolicyUses::HasMet(const policy::PolicyInfo& policy, const policy::PolicyPart& part) {
  return PartOf(policy, part).met;
}

void PolicyUses::Meet(const policy::PolicyInfo& policy, const policy::PolicyPart& part) {
  PartOf(policy, part).met = true;
}

bool PolicyUses::IsWanted(const policy::PolicyInfo& policy, const policy::PolicyPart& part) {
  const Part& known = PartOf(policy, part);
  return !known.met && known.why.empty();
}

void PolicyUses::Note(const policy::PolicyInfo& policy, const policy::PolicyPart& part,
                      policy::Silence silence, std::string_view why) {
  // Rules for other kinds, operations or users stand beside each other, and a run rarely has
  // objects for all of them.
  if (silence != policy::Silence::kNoMatch) return;
  Part& known = PartOf(policy, part);
  if (!known.why.empty()) return;
  known.why = why;
  known.title = std::string(part.word).append(" ").append(part.name);
  if (part.span != nullptr) known.span = *part.span;
}

void PolicyUses::WarnOfParts(const policy::PolicyInfo& policy, world::PolicySources& sources,
                             DiagnosticSink& sink) const {
  const auto parts = parts_.find(&policy);
  if (parts == parts_.end()) return;
  std::vector<base::Error> notes;
  for (const auto& [place, part] : parts->second) {
    if (part.met || part.why.empty()) continue;
    base::Error& note =
        notes.emplace_back(base::ErrorCode::kNotFound, part.title + " of " + policy.kind + " " +
                                                           policy.name + " matched no resource");
    note.hint = part.why;
    note.span = part.span.line != 0 ? part.span : sources.Locate(policy, place);
  }
  std::ranges::stable_sort(notes, [](const base::Error& a, const base::Error& b) {
    return std::tie(a.span.file, a.span.line) < std::tie(b.span.file, b.span.line);
  });
  for (const base::Error& note : notes) sink.Warning(note);
}

namespace {

// The kinds or resources that a policy names: "it is about Deployment, Service"; empty when that is
// not all.
std::string SubjectOf(const policy::FamilySet& set, std::size_t policy) {
  if (set.info(policy).type->has_rules && set.rule_names(policy).empty()) {
    return "none of its rules has any effect";
  }
  const policy::IndexEntry entry = set.index_entry(policy);  // the names below are views into it
  std::vector<std::string_view> kinds;
  for (const policy::IndexEntry::KindUse& use : entry.kinds) {
    if (use.kind.empty()) return {};
    if (std::find(kinds.begin(), kinds.end(), use.kind) == kinds.end()) kinds.push_back(use.kind);
  }
  for (const match::Rule& rule : entry.rules) {
    for (const match::ResourcePattern& pattern : rule.resources) {
      const std::string_view name = pattern.resource;
      if (name == "*") return {};
      if (std::find(kinds.begin(), kinds.end(), name) == kinds.end()) kinds.push_back(name);
    }
  }
  std::string out;
  for (const std::string_view kind : kinds) {
    out.append(out.empty() ? "it matches " : ", ").append(kind);
  }
  return out;
}

std::string Times(std::size_t count) {
  return count == 1 ? "once" : std::to_string(count) + " times";
}

}  // namespace

void PolicyUses::WarnOfUsers(const engine::PolicySet& set, world::PolicySources& sources,
                             DiagnosticSink& sink) const {
  for (const engine::PolicySet::Member& member : set.families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      const world::PolicySource* source = sources.Find(info.span);
      if (!policies_.contains(&info) || only_of_controllers_.contains(&info) || source == nullptr ||
          source->report.user_path.empty()) {
        continue;
      }
      base::Error note(
          base::ErrorCode::kRequired,
          info.kind + " " + info.name + " uses request.userInfo, but no user was given");
      note.hint = "pass --userinfo";
      note.span = sources.Locate(info, source->report.user_path);
      sink.Warning(note);
    }
  }
}

// An exception may hold back what a scan does not evaluate, such as a deletion.
bool PolicyUses::ShowsNeedOf(const doc::Value& exception, const PolicyPlaces& policies,
                             world::PolicySources& sources) const {
  if (scan_ == Scan::kIncomplete || !DependsOnlyOnObjects(exception)) return false;
  const auto validates = [](const doc::Value& rule) {
    return static_cast<bool>(model::DecodeRule(rule).validate);
  };
  for (const auto& [set, number] : policies) {
    const policy::PolicyInfo& info = set->info(number);
    const world::PolicySource* source = sources.Find(info.span);
    const doc::Value* spec =
        source == nullptr ? nullptr : doc::Member(source->document.root, "spec");
    if (excluded_.contains(&info) || !info.type->validates() || spec == nullptr ||
        !std::ranges::all_of(doc::Items(*spec, "rules"), validates))
      return false;
    const auto [known, is_new] = shows_needs_.try_emplace(&info);
    if (is_new) {
      known->second = DependsOnlyOnObjects(source->document.root) &&
                      (info.type->has_rules || MatchesOnlyStoredObjects(set->index_entry(number)));
    }
    if (!known->second) return false;
  }
  return true;
}

std::string PolicyUses::WhyUnneeded(const std::string& key, const doc::Value& exception) const {
  if (granted_.contains(key)) return "all its objects comply with the policy";
  if (ExemptsOnlyParts(exception)) return "it changes the result of no object";
  return "it matches no object; keep it if it is meant for short-lived ones, such as the Pods of "
         "CI";
}

void PolicyUses::WarnOfUnusedExceptions(const engine::PolicySet& set, world::PolicySources& sources,
                                        DiagnosticSink& sink) const {
  std::map<std::string, PolicyPlaces> named_by;
  for (const engine::PolicySet::Member& member : set.families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      for (const std::string& key : member.set->info(i).exceptions)
        named_by[key].emplace_back(&*member.set, i);
    }
  }
  std::vector<FoldableWarning> warnings;
  for (const world::PolicySource& source : sources.all()) {
    const input::Document& document = source.document;
    if (document.role != input::DocumentRole::kException || !source.loaded) continue;
    if (source.has_notes) continue;
    const std::string_view ns = document.namespace_name();
    const std::string key =
        (ns.empty() ? "" : std::string(ns) + "/") + std::string(document.name());
    if (exceptions_.contains(key) ||
        (scan_ != Scan::kNone && !ShowsNeedOf(document.root, named_by[key], sources)))
      continue;
    base::Error note(
        base::ErrorCode::kNotFound,
        "PolicyException " + key +
            (source.use.is_weighed ? " is needed by no stored object" : " exempted nothing"));
    if (has_unlisted_exceptions_) note.hint = "-v compares it with the resources";
    if (const auto why = withheld_.find(key); why != withheld_.end()) note.hint = why->second;
    if (source.use.is_weighed && !faulty_.contains(key))
      note.hint = WhyUnneeded(key, document.root);
    note.span = document.Locate({});
    const std::string_view group = source.use.is_weighed
                                       ? "PolicyExceptions are needed by no stored object"
                                       : "PolicyExceptions exempted nothing";
    warnings.push_back({std::move(note), faulty_.contains(key) ? std::string_view() : group});
  }
  sink.FoldWarnings(warnings, policy::kMostUnmatchedExceptions);
}

std::string PolicyUses::WarnUnused(const engine::PolicySet& set, world::PolicySources& sources,
                                   bool has_manifests, DiagnosticSink& sink) const {
  std::map<std::string, std::size_t> reasons;
  for (const auto& [text, note] : defaults_) sink.Warning(note);
  WarnOfControllers(sources, sink);
  for (const engine::PolicySet::Member& member : set.families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      // Nobody wrote the program's own policies for just these resources.
      if (info.span.file.empty() || excluded_.contains(&info)) continue;
      const std::string title = info.kind + " " + info.name;
      if (const auto ignored = ignored_.find(&info); ignored != ignored_.end()) {
        const Ignored& errors = ignored->second;
        base::Error note(base::ErrorCode::kInvalid,
                         title + " could not be evaluated " + Times(errors.times) +
                             ", and its failurePolicy Ignore allowed the objects");
        note.hint = errors.message;
        note.span = sources.Locate(info, errors.path);
        sink.Warning(note);
      }
      const auto silence = silences_.find(&info);
      const bool lacks_param =
          silence != silences_.end() && silence->second.first == policy::Silence::kNoParam;
      if (policies_.contains(&info)) WarnOfParts(info, sources, sink);
      if (policies_.contains(&info) && !lacks_param) continue;
      const bool applied =
          silence != silences_.end() && silence->second.first >= policy::Silence::kNoWork;
      base::Error note(base::ErrorCode::kNotFound,
                       title + (policies_.contains(&info) ? " lacks its parameter"
                                : applied                 ? " checked nothing"
                                                          : " matched no resource"));
      note.span = info.span;
      // What a policy is about says more than one object that it is not about.
      const bool came_close =
          silence != silences_.end() && silence->second.first != policy::Silence::kOtherKind;
      if (came_close) {
        note.hint = silence->second.second;
      } else if (const world::PolicySource* source = sources.Find(info.span); source != nullptr) {
        note.hint = world::UnmatchedHint(source->document, has_manifests);
      }
      if (note.hint.empty()) note.hint = SubjectOf(*member.set, i);
      if (note.hint.empty() && silence != silences_.end()) note.hint = silence->second.second;
      if (!note.hint.empty()) ++reasons[note.hint];
      sink.Warning(note);
    }
  }
  WarnOfUnusedExceptions(set, sources, sink);
  const auto commonest =
      std::ranges::max_element(reasons, {}, [](const auto& reason) { return reason.second; });
  if (commonest == reasons.end() || commonest->second < 2) return {};
  return commonest->first + " (" + std::to_string(commonest->second) + " policies)";
}

}  // namespace portcullis::pipeline
