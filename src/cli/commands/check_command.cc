// `check`: what can be said about policies without a resource: errors of loading, the type check
// that the API server writes to `status.typeChecking`, names that lead nowhere, unused variables.

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "analysis/keys.h"
#include "cli/commands/check_report.h"
#include "cli/commands/check_writes.h"
#include "cli/commands/commands.h"
#include "cli/commands/static_manifests.h"
#include "doc/accessors.h"
#include "guide/cel_trees.h"
#include "guide/error_help.h"
#include "mistakes/broken_expressions.h"
#include "mistakes/exception_mistakes.h"
#include "mistakes/policy_mistakes.h"
#include "mistakes/subresource_selectors.h"
#include "mistakes/template_reads.h"
#include "mistakes/unknown_members.h"
#include "mistakes/unseen_scaling.h"
#include "pipeline/inputs/exception_expiry.h"
#include "pipeline/inputs/inputs.h"
#include "policy/native/validating/type_check.h"
#include "webhooks/dispatch.h"
#include "webhooks/reach.h"
#include "webhooks/simulated.h"
#include "world/yaml_hints.h"

namespace portcullis::cli {
namespace {

using doc::Value;

bool IsNameChar(char c) {
  return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// Whether some expression or template of `value` reads `variables.name`.
bool Reads(const Value& value, const std::string& name) {
  if (value.is_string()) {
    const std::string wanted = "variables." + name;
    const std::string_view text = value.as_string();
    if (cel::Ast ast; guide::ParseAnyCel(text, ast))
      return guide::FindPath(ast, wanted) != cel::kNoExpr;
    for (std::size_t at = text.find(wanted); at != std::string_view::npos;
         at = text.find(wanted, at + 1)) {
      const std::size_t end = at + wanted.size();
      if (end == text.size() || !IsNameChar(text[end])) return true;
    }
    return false;
  }
  if (value.is_list()) {
    for (const Value& item : value.as_list()) {
      if (Reads(item, name)) return true;
    }
  }
  if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) {
      if (Reads(entry.value, name)) return true;
    }
  }
  return false;
}

// The different errors in a text of the API server: `"undefined field 'limits'"`.
std::string ShortTexts(std::string_view message) {
  std::size_t begin = 0;
  std::vector<std::string_view> seen;
  std::string out;
  for (const guide::ExpressionError& error : guide::FindExpressionErrors(message, &begin)) {
    if (std::ranges::find(seen, error.text) != seen.end()) continue;
    seen.push_back(error.text);
    out.append(out.empty() ? "\"" : ", \"").append(error.text).append("\"");
  }
  return out;
}

// The places of the documents that were checked. One that several environments share counts once.
struct CheckedDocuments {
  std::set<std::string> policies;
  std::set<std::string> bindings;
  std::set<std::string> exceptions;
  std::size_t unchecked = 0;  // the number of inputs that could not be checked
};

// Checks the policies of one environment.
class CheckCheckRun {
 public:
  // Both arguments are borrowed.
  CheckCheckRun(const Args& args, CheckReport& report)
      : args_(args),
        report_(report),
        sink_(report_.sink()),
        inputs_(OptionsOfCheck(), sink_, args.search) {}

  void Run(CheckedDocuments& checked) {
    if (args_.static_manifests) {
      AddStaticManifests(args_.policies, inputs_, sink_);
      if (!args_.exceptions.empty()) inputs_.AddPolicies({}, args_.exceptions);
    } else {
      inputs_.AddPolicies(args_.policies, args_.exceptions);
    }
    inputs_.AddCrds(args_.crds);
    snapshot_ = inputs_.Build();
    inputs_.ReportFound(args_.verbose);
    for (const world::PolicySource& source : sources()) {
      const input::Document& document = source.document;
      if (!args_.static_manifests && HasStaticName(document)) CheckStaticObject(document, sink_);
      const std::string place = document.Locate({}).ToString() + " " + world::KeyOfPolicy(document);
      if (document.role == input::DocumentRole::kNativeBinding) {
        checked.bindings.insert(place);
        if (source.loaded) CheckBinding(document);
        continue;
      }
      (document.role == input::DocumentRole::kException ? checked.exceptions : checked.policies)
          .insert(place);
      WarnOfExpressions(document, mistakes::FindBrokenExpressions(document, source.report));
      if (!source.loaded) continue;
      CheckWrite(source, *snapshot_->types, report_);
      if (const auto warning = pipeline::ExpiryWarning(document, RunTime(args_)))
        sink_.Warning(*warning);
      CheckMembers(document);
      WarnOfExpressions(document, mistakes::FindMistakes(document, *snapshot_->types));
      WarnOfFields(document, mistakes::FindSelectorsOnSubresources(document.root));
      CheckBesideOthers(document);
      CheckVariables(document);
      CheckParamKind(document);
      WarnOfFields(document, analysis::KeysOf(document.root).unusable);
      CheckReach(document);
    }
    checked.unchecked += inputs_.record().Count(project::InputState::kUnchecked);
  }

 private:
  world::Options OptionsOfCheck() {
    world::Options out;
    out.unread_hint = "leave it out with --exclude";
    out.unbound_deny = true;
    out.exceptions = {args_.exception_namespaces, args_.self_service_exceptions};
    if (args_.static_manifests)
      out.more_policies = [this] { return webhooks::NewHookLoader(hooks_); };
    return out;
  }
  const std::vector<world::PolicySource>& sources() { return inputs_.builder().policies().all(); }

  void Warn(const input::Document& document, const doc::Path& path, std::string text,
            std::string hint = {}) {
    base::Error warning(base::ErrorCode::kInvalid, std::move(text), doc::RenderPath(path));
    warning.span = document.Locate(path);
    warning.hint = std::move(hint);
    sink_.Warning(warning);
  }

  void WarnOfFields(const input::Document& document, base::ErrorList warnings) {
    for (base::Error& warning : warnings) {
      warning.span = document.LocateField(warning.path);
      sink_.Warning(warning);
    }
  }

  // Reports warnings whose hints may propose an edit inside an expression.
  void WarnOfExpressions(const input::Document& document, base::ErrorList warnings) {
    for (base::Error& warning : warnings) {
      world::FitHintToYaml(document, doc::ParsePath(warning.path).value_or({}), warning.hint);
      sink_.Warning(warning);
    }
  }

  // What the server says of a member that does not exist is said once, with our help.
  void CheckMembers(const input::Document& document) {
    std::vector<base::Error> unknown = mistakes::FindUnknownMembers(document, *snapshot_->types);
    CheckTypes(document, unknown);
    for (const base::Error& error : unknown) sink_.Warning(error);
  }

  // What shows only when a document is read together with other policies or with a ConfigMap.
  void CheckBesideOthers(const input::Document& document) {
    const world::PolicySources& policies = inputs_.builder().policies();
    if (document.role == input::DocumentRole::kException) {
      WarnOfExpressions(document,
                        mistakes::FindExceptionMistakes(document, policies, *snapshot_->types));
      return;
    }
    const auto data_of = [this](std::string_view ns, std::string_view name) {
      for (const auto& [other, given] : inputs_.policy_documents()) {
        if (other.kind == "ConfigMap" && other.namespace_name() == ns && other.name() == name)
          return doc::MapAt(other.root, "data");
      }
      return Value();
    };
    WarnOfFields(document, mistakes::FindUnfilledTemplates(document.root, data_of));
    WarnOfFields(document, mistakes::FindUnseenScaling(document.root, policies, *snapshot_->types));
  }

  // Takes from `unknown` what it tells.
  void CheckTypes(const input::Document& document, std::vector<base::Error>& unknown) {
    if (document.kind != "ValidatingAdmissionPolicy") return;
    for (const policy::native::TypeCheckWarning& warning :
         policy::native::TypeCheckPolicy(document.root, *snapshot_->types)) {
      base::Error error(base::ErrorCode::kInvalid, warning.warning, warning.field_ref);
      while (error.message.ends_with('\n')) error.message.pop_back();
      error.span = world::LocateError(document, error);
      error.hint = "the API server reports this in status.typeChecking";
      if (!warning.is_false_alarm) {
        const auto same = std::ranges::find(unknown, error.path, &base::Error::path);
        if (same != unknown.end()) error.hint = same->hint;
        std::erase_if(unknown, [&](const base::Error& one) { return one.path == error.path; });
        sink_.Warning(error);
        continue;
      }
      error.message = "the API server's type check will report " + ShortTexts(warning.warning);
      error.hint = "false positive: the field exists and the expression is valid";
      report_.Note(std::move(error));
    }
  }

  void CheckVariables(const input::Document& document) {
    const Value* variables = doc::LookupKeys(document.root, {"spec", "variables"});
    const Value* spec = document.root.Find("spec");
    if (variables == nullptr || !variables->is_list()) return;
    for (std::size_t i = 0; i < variables->size(); ++i) {
      const std::string name(variables->as_list()[i].StringAt("name"));
      if (name.empty() || Reads(*spec, name)) continue;
      Warn(document, {"spec", "variables", static_cast<std::int64_t>(i), "name"},
           "variable \"" + name + "\" is never used");
    }
  }

  // Files do not show where the server is installed, or what else it excludes.
  void CheckReach(const input::Document& document) {
    if (args_.static_manifests) return;  // those may protect admission objects
    WarnOfFields(document,
                 webhooks::ReachOf(document.root, {*snapshot_->types, {}, {}}).unreachable);
  }

  void CheckParamKind(const input::Document& document) {
    const Value* kind = doc::LookupKeys(document.root, {"spec", "paramKind"});
    if (kind == nullptr || !kind->is_map()) return;
    const std::string_view api_version = kind->StringAt("apiVersion");
    const std::string_view name = kind->StringAt("kind");
    const schema::TypeTable& types = *snapshot_->types;
    if (types.FindKind(api_version, name) != nullptr) return;
    const std::string near_version = types.ClosestApiVersion(api_version, name);
    const std::string_view near = types.ClosestKind(name, api_version);
    std::string hint = "pass its CustomResourceDefinition with --crd";
    if (!near_version.empty()) {
      hint = "did you mean apiVersion " + near_version + "?";
    } else if (!near.empty()) {
      hint = "did you mean " + std::string(near) + "?";
    }
    Warn(document, {"spec", "paramKind", "kind"},
         "no matches for kind \"" + std::string(name) + "\" in version \"" +
             std::string(api_version) + "\"",
         hint);
  }

  // What shows only when a binding is read together with its policy.
  void CheckBinding(const input::Document& document) {
    const Value* name = doc::LookupKeys(document.root, {"spec", "policyName"});
    if (name == nullptr || !name->is_string()) return;
    const bool has_ref = doc::LookupKeys(document.root, {"spec", "paramRef"}) != nullptr;
    for (const world::PolicySource& source : sources()) {
      const input::Document& policy = source.document;
      if (policy.role != input::DocumentRole::kNativePolicy || policy.name() != name->as_string() ||
          !document.kind.starts_with(policy.kind)) {
        continue;
      }
      WarnOfFields(document, mistakes::FindSelectorsOnSubresources(document.root, policy.root));
      const bool has_kind = doc::LookupKeys(policy.root, {"spec", "paramKind"}) != nullptr;
      if (has_ref && !has_kind) {
        Warn(document, {"spec", "paramRef"},
             "the policy has no paramKind: requests will fail with a configuration error");
      }
      if (!has_ref && has_kind) {
        Warn(document, {"spec"},
             "the policy has a paramKind but this binding has no paramRef: params is null");
      }
    }
  }

  const Args& args_;
  CheckReport& report_;
  DiagnosticSink& sink_;
  webhooks::SimulatedHooks hooks_;  // never called
  Inputs inputs_;
  std::shared_ptr<const engine::Snapshot> snapshot_;
};

}  // namespace

int RunCheck(const Args& args) {
  CheckReport report(args);
  DiagnosticSink& sink = report.sink();
  CheckedDocuments checked;
  if (args.environments.empty()) CheckCheckRun(args, report).Run(checked);
  for (const Args& environment : args.environments) {
    TargetClusterOf(environment);
    sink.Start([](const auto&...) { return false; });
    CheckCheckRun(environment, report).Run(checked);
  }
  const CheckReport::Count policies{"policy", "policies", checked.policies.size()};
  const CheckReport::Count bindings{"binding", "bindings", checked.bindings.size()};
  if (checked.exceptions.empty()) {
    report.Print({policies, bindings});
  } else {
    report.Print({policies, bindings, {"exception", "exceptions", checked.exceptions.size()}});
  }
  RunOutcome outcome;
  outcome.input_errors = sink.errors();
  // Warnings are the findings of this command.
  outcome.failures = args.strict ? sink.warnings() + checked.unchecked : 0;
  outcome.nothing_evaluated = checked.policies.empty() && checked.exceptions.empty();
  // Text has ended with the number of errors.
  if (args.format == "text" && outcome.input_errors != 0 && outcome.failures == 0)
    return kExitInput;
  outcome.error_examples = sink.error_examples();
  outcome.failure = "warning or unchecked input, with --strict";
  outcome.several_failures = "warnings or unchecked inputs, with --strict";
  outcome.nothing = "no policy was found";
  return Conclude(outcome, args, /*shows_failures=*/false);
}

}  // namespace portcullis::cli
