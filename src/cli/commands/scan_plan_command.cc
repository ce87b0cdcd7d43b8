// `scan --plan` prints the changes that the controllers would make, as a diff (docs/scan.md).

#include <unistd.h>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "background/plan.h"
#include "cli/commands/commands.h"
#include "cli/output/item_output.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "pipeline/changes/text_diff.h"
#include "pipeline/cluster/live_cluster.h"
#include "pipeline/session/session.h"

namespace portcullis::cli {
namespace {

using doc::Value;

constexpr std::string_view kPlanVerbs[] = {"create", "update", "delete"};

// Marks the values of a masked Secret that change. Otherwise the diff would show `***` on both
// sides and hide the change.
Value MarkChangedData(Value masked, const background::Change& change, base::Arena& arena) {
  const Value before = doc::MapAt(change.before, "data");
  const Value after = doc::MapAt(change.after, "data");
  for (const auto& [key, value] : after.as_map()) {
    const Value* old = before.Find(key.as_string());
    if (old == nullptr || doc::DataEqual(*old, value)) continue;
    masked = doc::SetAt(arena, masked, doc::Path{"data", std::string(key.as_string())},
                        Value::String("*** (changed)"))
                 .value_or(masked);
  }
  return masked;
}

Value ResourceOfChange(const background::ObjectRef& ref, base::Arena& arena) {
  return doc::MapWithoutUnset(arena, {{"apiVersion", ref.resource->api_version()},
                                      {"kind", ref.resource->kind},
                                      {"namespace", ref.ns},
                                      {"name", ref.name}});
}

// Prints an object that the controllers leave to the user. `action` is "hold" or "unclaimed".
void PrintHeldOrUnclaimed(const std::string& action, const std::string& cause,
                          const background::ObjectRef& object, const std::string& reason,
                          const background::Remedy& remedy, ItemOutput& output) {
  base::Arena arena;
  output.Add(
      action + " " + object.Describe() + " (" + cause + "): " + reason + "\n" + remedy.Lines(),
      doc::MapWithoutUnset(arena, {{"action", action},
                                   {"resource", ResourceOfChange(object, arena)},
                                   {"cause", cause},
                                   {"reason", reason},
                                   {"keepCommand", remedy.keep_command},
                                   {"command", remedy.command}}));
}

void PrintChange(const Args& args, const std::string& cause, const background::Change& change,
                 ItemOutput& output) {
  base::Arena arena;
  const background::ObjectRef& ref = change.object;
  const input::SecretMask mask(!args.show_secrets);
  const auto shown = [&](const Value& object) {
    if (!object.is_map()) return object;
    const Value plain =
        doc::RemoveAt(arena, object, doc::Path{"metadata", "managedFields"}).value_or(object);
    return mask.MaskObject(ref.resource->Typed(plain, arena), arena);
  };
  const Value before = shown(change.before);
  Value after = shown(change.after);
  if (mask.is_on() && ref.resource->name() == "secrets")
    after = MarkChangedData(after, change, arena);
  const std::string verb(kPlanVerbs[static_cast<std::size_t>(change.verb)]);
  std::string text = verb + " " + ref.Describe() + " (" + cause + ")";
  text += (change.reason.empty() ? "" : ": " + std::string(change.reason)) + "\n";
  if (!args.quiet && args.format == "text") {
    const std::string old_text = before.is_map() ? pipeline::StoredYaml(before) : "";
    text += pipeline::UnifiedDiff(
        pipeline::StoredPath(*ref.resource, ref.ns, ref.name), old_text,
        pipeline::LineEdits(old_text, after.is_map() ? pipeline::StoredYaml(after) : ""));
  }
  output.Add(text, doc::MapWithoutUnset(arena, {{"action", verb},
                                                {"resource", ResourceOfChange(ref, arena)},
                                                {"cause", cause},
                                                {"reason", change.reason},
                                                {"before", before},
                                                {"after", after}}));
}

}  // namespace

int RunScanPlan(const Args& args) {
  DiagnosticSink sink(nullptr, ConsoleOf(args));
  if (args.quiet) sink.ShowErrorsOnly();
  sink.ShowDetails(args.verbose);
  const auto enabled = controllers::Selection::Parse(
      args.serve.controllers.empty() ? std::vector<std::string>{"all"} : args.serve.controllers);
  if (!enabled.ok()) {
    sink.Error(enabled.error());
    return kExitInput;
  }
  Session session(args, sink);
  session.Load();
  if (session.cluster() == nullptr) return kExitInput;
  pipeline::LiveCluster& cluster = *session.cluster();
  ItemOutput output(args.format, "portcullis/plan/v1", "changes");
  std::size_t counts[std::size(kPlanVerbs)] = {};
  background::PlanSink plan;
  plan.change = [&](const std::string& cause, const background::Change& change) {
    ++counts[static_cast<std::size_t>(change.verb)];
    PrintChange(args, cause, change, output);
  };
  std::size_t left = 0;  // counts held and unclaimed objects, which are not changes
  plan.left = [&](const std::string& cause, const background::LeftObject& object) {
    ++left;
    PrintHeldOrUnclaimed(object.is_held ? "hold" : "unclaimed", cause, object.ref, object.detail,
                         object.remedy, output);
  };
  plan.may_lack_unclaimed = [&](const std::string&, const base::Error& error) {
    sink.Announce({error.code, "the plan may lack unclaimed objects: " + error.message});
  };
  plan.problem = [&](const std::string& cause, const base::Error& error) {
    sink.Error({error.code, cause + ": " + error.message});
  };
  plan.includes = [&](const Value& object) {
    const report::ResourceId id = report::IdOf(object);
    cluster.NoteProgress(id.kind);
    // With --namespace, include the selected Namespace objects too, because a Namespace is the
    // trigger for most objects that are generated in it.
    return cluster.Selects(
        id.kind == "Namespace" && !args.scan.namespaces.empty() ? id.name : id.ns, id.name);
  };
  PlanChanges(cluster.client(), cluster.view(), *enabled,
              FindJournal(cluster.client(), cluster.view()), plan);
  output.Finish({{"create", counts[0]},
                 {"update", counts[1]},
                 {"delete", counts[2]},
                 {"errors", sink.errors()}});
  RunOutcome outcome;
  outcome.input_errors = sink.errors();
  outcome.failures = output.size() - left;
  outcome.warnings = sink.warnings();
  return ExitStatus(outcome, args);
}

}  // namespace portcullis::cli
