#include "background/triggers/run/object_advice.h"

#include <memory>
#include <string_view>

#include "background/cluster/objects.h"
#include "base/shell_word.h"

namespace portcullis::background {
namespace {

std::string KubectlFor(std::string_view verb, const ObjectRef& object) {
  return "kubectl " + (object.ns.empty() ? "" : "-n " + base::ShellWord(object.ns) + " ") +
         std::string(verb) + " " + base::ShellWord(object.resource->name() + "/" + object.name);
}

std::string KeepCommand(const ObjectRef& object) {
  return KubectlFor("label", object) + " " + std::string(kPolicyNameLabel) + "-";
}

}  // namespace

std::string DetailOf(const Hold& hold) {
  const Reason reason = hold.decision.reason;
  // These follow from the rules of the flag, whatever Kyverno would do.
  if (reason == Reason::kDifferedFirst || reason == Reason::kEditWithOperations ||
      reason == Reason::kEditOfRandomValues || reason == Reason::kNeedsNewValues)
    return std::string(Explain(reason));
  return std::string(Explain(reason)) +
         (hold.decision.is_in_doubt ? "; Kyverno might not " : "; Kyverno would not ") +
         (hold.decision.action == Action::kHoldDeletion ? "delete it" : "update it");
}

Remedy KeepOrDelete(const ObjectRef& object) {
  return {KubectlFor("delete", object), KeepCommand(object)};
}

std::string HandOverCommand(const ObjectRef& object, const TriggerRule& rule,
                            const std::string& trigger_uid) {
  std::string out = KubectlFor("label --overwrite", object);
  for (const auto& [label, value] : OwnerLabels(rule, trigger_uid))
    out.append(" ").append(label).append(value.empty() ? "-" : "=" + base::ShellWord(value));
  return out;
}

Remedy RemedyFor(const Hold& hold) {
  if (hold.decision.action == Action::kHoldDeletion) return KeepOrDelete(hold.object.ref);
  return {KubectlFor("annotate", hold.object.ref) + " " + std::string(kOverwriteAnnotation) +
          "=true" + (hold.is_watched ? "" : " && portcullis triggers retry")};
}

void ListApplied(const std::string& rule, const ObjectRef& object, Backlog& out) {
  const std::string label(kPolicyNameLabel);
  out.Add(BacklogState::kUnclaimed, rule, object,
          "it is kept as it is, because somebody else has applied or edited it while no rule "
          "generated it; to make it yours, remove its label " +
              label,
          {KeepCommand(object)});
}

void ListFailureOfRule(const std::string& rule, const std::string& problem, Backlog& out) {
  const PolicyKey policy = PolicyKey::OfRule(rule);
  const auto resource = std::make_shared<ApiResource>();
  resource->kind = policy.kind;
  out.Add(BacklogState::kFailed, rule, {resource, policy.ns, policy.name}, problem);
}

void Announce(telemetry::Log& log, const std::string& policy, const Hold& hold) {
  const Remedy remedy = RemedyFor(hold);
  log.Write(telemetry::Level::kWarning, "an object is held",
            {{"object", hold.object.ref.Describe()},
             {"policy", policy},
             {"reason", DetailOf(hold)},
             {"keepCommand", remedy.keep_command},
             {"command", remedy.command}});
}

}  // namespace portcullis::background
