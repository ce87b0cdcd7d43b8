// `webhooks generate`: webhook configurations for a set of policies, to be applied with kubectl.

#include <unistd.h>
#include <cstdio>
#include <string>
#include <vector>

#include "cli/commands/commands.h"
#include "functions/x509.h"
#include "go/encoding.h"
#include "pipeline/inputs/inputs.h"
#include "report/output.h"
#include "schema/names.h"
#include "webhooks/generate.h"
#include "webhooks/needs.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using doc::Value;

class GenerateRun {
 public:
  explicit GenerateRun(const Args& args)
      : args_(args), sink_(nullptr, ConsoleOf(args)), inputs_(OptionsOfGenerate(args), sink_) {}

  int Run() {
    webhooks::WebhookTarget target;
    if (!SetTarget(target)) return kExitInput;
    inputs_.AddPolicies(args_.policies);
    inputs_.AddCrds(args_.crds);
    const auto snapshot = inputs_.Build();
    inputs_.ReportFound(args_.verbose);
    const auto document_of = [this](const policy::PolicyInfo& policy) {
      const world::PolicySource* source = inputs_.builder().policies().Find(policy.span);
      return source == nullptr ? nullptr : &source->document.root;
    };
    input::Diagnostics notes;
    const std::vector<webhooks::PolicyNeed> needs =
        webhooks::NeedsOf(*snapshot, document_of, inputs_.builder().policies().Attached(), notes);
    for (const input::Diagnostic& note : notes) sink_.Add(note.error, note.severity);
    const std::vector<Value> made = webhooks::GenerateConfigurations(
        webhooks::PlanHooks(needs, {target.timeout_seconds}, *snapshot->types), target,
        *snapshot->types, arena_);
    Print(made);
    if (target.ca_bundle.empty() && !made.empty()) {
      std::fputs("caBundle is empty: pass --ca-bundle FILE, or use a CA injector\n", stderr);
    }
    RunOutcome outcome;
    outcome.input_errors = sink_.errors();
    outcome.nothing_evaluated = made.empty();
    return ExitStatus(outcome, args_);
  }

 private:
  static world::Options OptionsOfGenerate(const Args& args) {
    world::Options out;
    out.exceptions = {args.exception_namespaces, args.self_service_exceptions};
    out.unread_hint = "webhook configurations are written for policies only";
    return out;
  }

  static bool Fail(const std::string& text) {
    report::PrintLine("error: " + text, stderr);
    return false;
  }

  bool SetTarget(webhooks::WebhookTarget& target) {
    target.name = args_.webhooks.configuration_name;
    if (!schema::IsDns1123Subdomain(target.name)) {
      return Fail("--name: \"" + target.name + "\" is not a valid object name");
    }
    target.url = args_.webhooks.url;
    if (!target.url.empty() && !target.url.starts_with("https://")) {
      return Fail("--url: https://HOST[/PATH] is expected");
    }
    if (target.url.empty() && !webhooks::ReadService(args_.service, target)) {
      return Fail("--service: NAMESPACE/NAME or NAMESPACE/NAME:PORT is expected");
    }
    target.excluded_namespaces = args_.excluded_namespaces;
    target.timeout_seconds = args_.webhooks.timeout_seconds;
    if (args_.ca_bundle.empty()) return true;
    const auto pem = pipeline::ReadText(args_.ca_bundle);
    if (!pem.ok()) return Fail(pem.error().message);
    if (!functions::HasCertificate(*pem)) {
      return Fail(args_.ca_bundle + ": there is no certificate in the file");
    }
    target.ca_bundle = go::Base64Encode(*pem);
    return true;
  }

  void Print(const std::vector<Value>& made) {
    std::string text;
    if (args_.format == "json") {
      const doc::MapEntry list[] = {{Value::String("apiVersion"), Value::String("v1")},
                                    {Value::String("kind"), Value::String("List")},
                                    {Value::String("items"), doc::MakeList(arena_, made)}};
      text = report::JsonText(doc::MakeMap(arena_, list), 2) + "\n";
    } else {
      for (const Value& document : made) {
        text += (text.empty() ? "" : "---\n") + yaml::ToString(document);
      }
    }
    std::fwrite(text.data(), 1, text.size(), stdout);
  }

  const Args& args_;
  base::Arena arena_;
  DiagnosticSink sink_;
  Inputs inputs_;
};

}  // namespace

int RunWebhooksGenerate(const Args& args) { return GenerateRun(args).Run(); }

}  // namespace portcullis::cli
