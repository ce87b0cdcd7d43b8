// `run: admit`: one admission request per resource, answered as the API server would.

#include "apiserver/defaulting/defaulting.h"
#include "cases_part.h"
#include "doc/edit.h"
#include "engine/manifest.h"
#include "patch/json_patch.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::conformance {
namespace {

using doc::Value;

// Collects diagnostics.
class Collector final : public report::Writer {
 public:
  explicit Collector(std::vector<std::string>& out) : out_(out) {}
  void Add(const report::ResourceResults&) override {}
  void Add(const report::Diagnostic& diagnostic) override {
    out_.push_back(report::DiagnosticText(diagnostic, false));
  }
  void Finish(const report::Summary&) override {}

 private:
  std::vector<std::string>& out_;
};

std::string IdOf(const Value& object, const schema::TypeTable& types) {
  const Value* metadata = object.Find("metadata");
  const schema::Kind* kind = types.FindKindOf(object);
  std::string_view ns = metadata == nullptr ? std::string_view() : metadata->StringAt("namespace");
  if (kind != nullptr && kind->namespaced && ns.empty()) ns = "default";
  return std::string(object.StringAt("apiVersion")) + "|" +
         ResourceId(object.StringAt("kind"), ns,
                    metadata == nullptr ? std::string_view() : metadata->StringAt("name"));
}

}  // namespace

Outcome RunAdmit(const CaseRun& run, base::Arena& arena) {
  Outcome outcome;
  outcome.is_admission = true;
  outcome.has_results = true;
  if (!run.Files("values").empty()) {
    outcome.unsupported = "`values` are not built";
    return outcome;
  }
  const auto paths = [&](const std::string& key) {
    std::vector<std::string> out;
    for (const std::string& file : run.Files(key)) out.push_back(run.dir + "/" + file);
    return out;
  };
  Collector collector(outcome.diagnostics);
  pipeline::DiagnosticSink sink(&collector, {});
  using Answer = provider::AuthorizationDecision::Answer;
  const std::string answer = run.Word("authorizer");
  world::Options world_options;
  if (!answer.empty()) {
    world_options.authorizer = answer == "allow"  ? Answer::kAllow
                               : answer == "deny" ? Answer::kDeny
                                                  : Answer::kNoOpinion;
  }
  pipeline::Inputs inputs(std::move(world_options), sink);
  inputs.AddPolicies(paths("policies"));
  inputs.AddPolicies(paths("exceptions"));
  inputs.AddCrds(paths("crds"));
  inputs.AddNamespaces(paths("namespaces"));
  inputs.AddObjects(paths("params"));
  if (run.Has("userinfo")) inputs.LoadUser(run.dir + "/" + run.Word("userinfo"));
  // A Namespace among the resources answers look-ups, too.
  std::vector<Value> objects = ReadObjects(run, "resources", arena);
  if (!run.Has("namespaces")) {
    for (const Value& object : objects) {
      if (object.StringAt("kind") == "Namespace") inputs.builder().AddObject(object);
    }
  }
  const auto snapshot = inputs.Build();
  const schema::TypeTable& types = *snapshot->types;
  for (const std::string& text : outcome.diagnostics) {
    if (text.find("this version evaluates") != std::string::npos) outcome.unsupported = text;
  }
  if (!outcome.unsupported.empty()) return outcome;

  const auto operation =
      match::ParseOperation(run.Word("operation", "CREATE")).value_or(match::Operation::kCreate);
  const std::vector<Value> old_objects = ReadObjects(run, "oldResources", arena);
  if (operation == match::Operation::kDelete && objects.empty()) objects = old_objects;
  std::vector<Value> patches;
  for (const Value& object : objects) {
    Value old;
    for (const Value& candidate : old_objects) {
      if (IdOf(candidate, types) == IdOf(object, types)) old = candidate;
    }
    if (operation == match::Operation::kUpdate && old.is_null()) old = object;
    if (operation == match::Operation::kDelete && old.is_null()) old = object;
    engine::ManifestOptions options;
    options.purpose = policy::Purpose::kAdmission;
    options.facts.operation = operation;
    options.facts.user_info = inputs.user().user_info;
    options.defaulting = run.Word("defaulting", "off") == "on";
    const auto evaluated = engine::EvaluateManifest(*snapshot, object, old, arena, options);
    if (!evaluated.ok()) {
      outcome.unsupported = evaluated.error().message;
      return outcome;
    }
    const engine::Answer& result = evaluated->answer;
    if (!result.allowed && !outcome.denied) {
      outcome.denied = true;
      outcome.code = result.status.code;
      outcome.reason = result.status.reason;
      outcome.message = result.status.message;
    }
    for (const std::string_view warning : result.warnings) {
      outcome.output += std::string(warning) + "\n";
    }
    if (!result.allowed || !result.mutated) continue;
    // The policies, from which some of its values are, end with this function.
    const Value patched = doc::DeepCopy(arena, evaluated->object);
    outcome.patched[IdOf(object, types)] = patched;
    const std::span<const patch::Operation> operations = patch::Diff(arena, object, patched);
    const Value document = patch::ToDocument(arena, operations);
    patches.insert(patches.end(), document.as_list().begin(), document.as_list().end());
  }
  outcome.patch = doc::MakeList(arena, patches);
  for (const std::string& text : outcome.diagnostics) outcome.output += text;
  return outcome;
}

}  // namespace portcullis::conformance
