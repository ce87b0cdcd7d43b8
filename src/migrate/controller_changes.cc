// Predicts which objects the controllers of Portcullis would create, update or delete when they
// take over from Kyverno's, and which generated objects Kyverno could overwrite after a rollback.

#include "migrate/controller_changes.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "analysis/random_values.h"
#include "background/cluster/objects.h"
#include "background/plan.h"
#include "background/reports/results.h"
#include "background/triggers/model/downstream.h"
#include "migrate/policy_findings.h"
#include "migrate/sleeping_findings.h"

namespace portcullis::migrate {
namespace {

using background::GenerateLabel;
using background::TriggerRule;

// Returns true if the rule cannot run for a trigger whose request Portcullis has not recorded.
bool NeedsRequest(const TriggerRule& rule) { return rule.reads_requester || rule.reads_old_object; }

// Returns why the object would no longer follow its rule, or an empty string if it still would.
std::string_view WhyUnsynchronized(const TriggerRule& rule, const Value& object) {
  if (!rule.FollowsStoredTriggers()) return {};  // Kyverno does not synchronize it either
  if (NeedsRequest(rule))
    return "it reads the requester or the old object, which Portcullis does not know for what "
           "Kyverno generated. These objects are neither restored nor updated";
  const std::string_view ns = GenerateLabel(object, "trigger-kind") == "Namespace"
                                  ? MetadataField(object, "namespace")
                                  : GenerateLabel(object, "trigger-namespace");
  if (ns == "kube-system" || ns == "kube-node-lease")
    return "the triggers of these objects are in a namespace that Portcullis excludes, so they are "
           "no longer synchronized";
  return {};
}

// Returns whether Kyverno can overwrite the rule's random values or times. At each start and each
// hour, Kyverno runs synchronized rules again for all their triggers. With generateExisting, a
// GeneratingPolicy rewrites its objects even if it does not synchronize.
bool KyvernoRegenerates(const Kyverno& kyverno, const TriggerRule& rule) {
  if (!rule.is_cel() && kyverno.KnownVersion() >= MinorAndPatch(20, 0)) return false;
  return rule.generates && rule.is_volatile &&
         (rule.synchronizes || (rule.is_cel() && rule.on_existing));
}

// Returns true if the rule can generate claims, volumes or Namespaces.
bool MayGenerateData(const TriggerRule& rule) {
  return std::ranges::any_of(rule.generated_kinds, [](const background::GeneratedKind& one) {
    return one.Matches("", one.kind) &&
           (one.kind == "*" || analysis::IsIrreplaceableKind(one.kind, /*has_password=*/false));
  });
}

// Returns the end of the sentence "Kyverno keeps an edit of a generated object ...", or "" if
// Kyverno undoes each edit, as Portcullis does.
std::string_view WhenKyvernoKeepsEdits(const TriggerRule& rule) {
  if (!rule.FollowsStoredTriggers()) return {};
  if (rule.is_cel())
    return rule.is_unlisted ? "after a restart, or once the object has been restored"
                            : "once the object has been deleted and restored";
  if (rule.names_operations || rule.reads_requester || rule.reads_operation)
    return "if the rule matches only with a user or an operation";
  if (rule.has_sources)
    return "if the source is a generated object, or the edit may be exempt from admission";
  return rule.runs_in_background ? "" : "if the edit may be exempt from admission";
}

// Returns true if Kyverno could destroy the data in PersistentVolumeClaims, PersistentVolumes or
// Namespaces that the rule generates. It deletes and recreates the objects of a synchronized
// GeneratingPolicy every hour (pkg/policy/gpol.go). KyvernoRegenerates covers generated passwords.
bool KyvernoDeletesData(const TriggerRule& rule) {
  return rule.is_cel() && rule.synchronizes && MayGenerateData(rule);
}

using GeneratedVisitor =
    std::function<void(const TriggerRule& rule, const Value& object,
                       const background::ApiResource& resource, std::string description)>;

// Visits the generated objects of all loaded rules.
void ForEachGenerated(const Survey& survey, const GeneratedVisitor& visit,
                      const std::function<void(const base::Error&)>& unreadable) {
  const std::vector<TriggerRule>& rules = survey.catalog().rules();
  for (const background::ResourcePtr& resource : survey.client.resources()->all()) {
    if (!background::IsSearchedForLabels(*resource)) continue;
    const base::Result<void> listed = survey.client.List(
        *resource, {.label_selector = background::kPolicyNameLabel, .metadata_only = true},
        [&](const Value& object) {
          const auto rule = std::ranges::find(
              rules, background::Owner::Of(object, survey.catalog()).rule, &TriggerRule::id);
          const background::Subject subject{{},
                                            resource->kind,
                                            std::string(MetadataField(object, "namespace")),
                                            NameOf(object),
                                            {}};
          if (rule != rules.end()) visit(*rule, object, *resource, subject.Describe());
          return true;
        });
    if (!listed.ok()) unreadable(listed.error());
  }
}

// Reports what Kyverno would overwrite or delete for this rule after a rollback. `object` describes
// one of the rule's objects, or is empty.
void NoteRegeneration(const Kyverno& kyverno, const TriggerRule& rule, const std::string& object,
                      Findings& findings) {
  if (KyvernoRegenerates(kyverno, rule))
    findings.Attention(
        "rollback-regenerates", rule.policy->Describe(),
        "it uses random values or the time. Kyverno can overwrite its objects with new values "
        "whenever its background controller starts, and every hour. Portcullis keeps the values, "
        "but a rollback starts that controller, so rollback.sh asks first",
        object);
  if (KyvernoDeletesData(rule))
    findings.Attention("rollback-regenerates", rule.policy->Describe(),
                       "it can generate claims, volumes or Namespaces, which Kyverno deletes and "
                       "recreates every hour. Portcullis keeps them, so rollback.sh asks first",
                       object);
}

}  // namespace

void FindControllerChanges(const Survey& survey, Findings& findings,
                           const std::function<void(const Value&)>& progress,
                           const std::function<void(const base::Error&)>& unreadable) {
  background::PlanSink sink;
  sink.includes = [&](const Value& object) {
    progress(object);
    return true;
  };
  sink.problem = [&](const std::string& cause, const base::Error& error) {
    if (background::IsTransient(error) || error.code == base::ErrorCode::kForbidden)
      return unreadable({error.code, cause + ": " + error.message});
    const std::size_t at = cause.find(", for ");
    findings.Attention(
        "rule-fails", cause.substr(0, at), "it would fail; scan --plan shows each error",
        (at == std::string::npos ? "" : cause.substr(at + 6) + ": ") + error.message);
  };

  controllers::Selection writers = survey.controllers;
  writers.cleanup = writers.ttl = false;
  sink.change = [&](const std::string& cause, const background::Change& change) {
    constexpr std::string_view kVerbs[] = {"create", "update", "delete"};
    const std::string verb(kVerbs[static_cast<std::size_t>(change.verb)]);
    const std::string policy = cause.substr(0, cause.find(", rule "));
    if (AddSleepingEffect(survey, policy, verb, change.object.Describe(), findings)) return;
    findings.Attention(
        "controller-change", cause,
        "the controllers would " + verb + " these objects; scan --plan shows the changes",
        change.object.Describe());
  };
  sink.left = [&](const std::string& cause, const background::LeftObject& left) {
    if (!left.is_held) return;
    findings.Note("held", cause,
                  "Portcullis will leave these objects unchanged, and raise an alert; "
                  "scan --plan --kyverno-compat shows why, and how to settle each",
                  left.ref.Describe());
  };
  PlanChanges(survey.client, *survey.view, writers, /*journal=*/{}, sink);

  controllers::Selection deleters = survey.controllers;
  deleters.generate = deleters.mutate_existing = false;
  sink.change = [&](const std::string& cause, const background::Change& change) {
    if (AddSleepingEffect(survey, cause, "delete", change.object.Describe(), findings)) return;
    // This is only a note, because Kyverno would delete the same object at its next run.
    const background::ApiResource& resource = *change.object.resource;
    if (survey.grants.Allows(Component::kCleanup, {"delete", resource.group, resource.plural,
                                                   change.object.ns, change.object.name}))
      findings.Note("deletion-due", cause, "these objects will be deleted when that is due",
                    change.object.Describe());
  };
  PlanChanges(survey.client, *survey.view, deleters, /*journal=*/{}, sink);

  const std::vector<TriggerRule>& rules = survey.catalog().rules();
  const auto is_followed = [&](const TriggerRule& rule) {
    return rule.synchronizes || KyvernoRegenerates(survey.kyverno, rule);
  };
  if (!writers.generate || std::ranges::none_of(rules, is_followed)) return;
  for (const TriggerRule& rule : rules) {
    NoteRegeneration(survey.kyverno, rule, {}, findings);
    if (const std::string_view when = WhenKyvernoKeepsEdits(rule); !when.empty())
      findings.Note("edits-undone",
                    rule.policy->Describe() + (rule.is_cel() ? "" : ", rule " + rule.name),
                    "Portcullis will undo each later edit of its objects. Kyverno keeps an edit " +
                        std::string(when));
  }
  const auto check = [&](const TriggerRule& rule, const Value& object,
                         const background::ApiResource&, std::string description) {
    NoteRegeneration(survey.kyverno, rule, description, findings);
    if (const std::string_view why = WhyUnsynchronized(rule, object); !why.empty())
      findings.Attention("not-synchronized", rule.policy->Describe(), std::string(why),
                         std::move(description));
  };
  ForEachGenerated(survey, check, unreadable);
}

std::vector<std::string> RollbackObstacles(const Survey& survey) {
  std::vector<std::string> out;
  for (const TriggerRule& rule : survey.catalog().rules()) {
    if (KyvernoDeletesData(rule))
      out.push_back(
          "every hour, Kyverno deletes and recreates the claims, volumes and Namespaces that " +
          rule.policy->Describe() + " generates");
  }
  const auto regenerates = std::bind_front(KyvernoRegenerates, std::cref(survey.kyverno));
  if (std::ranges::none_of(survey.catalog().rules(), regenerates)) return out;
  ForEachGenerated(
      survey,
      [&](const TriggerRule& rule, const Value&, const background::ApiResource&,
          const std::string& description) {
        if (regenerates(rule))
          out.push_back("Kyverno can overwrite the random values or times in " + description +
                        " (" + rule.policy->Describe() + ")");
      },
      [&](const base::Error& error) {
        out.push_back("objects with random values may be missing here: " + error.message);
      });
  return out;
}

base::Result<std::vector<background::ObjectRef>> UnlabeledSources(const Survey& survey) {
  std::map<std::pair<background::ResourcePtr, std::string>, std::set<std::string, std::less<>>>
      uids;  // by resource and namespace
  std::optional<base::Error> failure;
  const auto add = [&](const TriggerRule& rule, const Value& object, const background::ApiResource&,
                       const std::string&) {
    const std::string_view uid = GenerateLabel(object, "source-uid");
    if (!rule.synchronizes || rule.is_cel() || uid.empty()) return;
    const background::ResourcePtr resource = survey.client.resources()->FindKind(
        match::ApiVersionString(GenerateLabel(object, "source-group"),
                                GenerateLabel(object, "source-version")),
        GenerateLabel(object, "source-kind"));
    if (resource != nullptr)
      uids[{resource, std::string(GenerateLabel(object, "source-namespace"))}].emplace(uid);
  };
  ForEachGenerated(survey, add, [&](const base::Error& error) { failure = error; });
  if (failure) return *failure;
  std::vector<background::ObjectRef> out;
  for (const auto& entry : uids) {
    const background::ResourcePtr& resource = entry.first.first;
    const std::string& ns = entry.first.second;
    PC_TRY(survey.client.List(
        *resource,
        {.ns = ns, .label_selector = "!generate.kyverno.io/clone-source", .metadata_only = true},
        [&](const Value& source) {
          if (entry.second.contains(MetadataField(source, "uid")))
            out.push_back({resource, ns, NameOf(source)});
          return true;
        }));
  }
  return out;
}

}  // namespace portcullis::migrate
