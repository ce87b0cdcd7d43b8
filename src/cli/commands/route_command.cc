// `webhooks route`: what an API server with some webhook configurations does with requests. The
// calls are simulated (webhooks/dispatch.h); nothing is sent anywhere.

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/commands/route_requests.h"
#include "cli/commands/webhook_inputs.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "engine/evaluate.h"
#include "json/json.h"
#include "patch/json_patch.h"
#include "pipeline/inputs/inputs.h"
#include "report/output.h"
#include "webhooks/dispatch.h"
#include "webhooks/explained_hooks.h"

namespace portcullis::cli {
namespace {

using doc::Value;
using Call = webhooks::SimulatedHooks::Call;

// The Namespace of a request, as the request describes it, before those among the inputs. One of
// which nothing is known has its name and no other label.
class RequestNamespaces final : public provider::Namespaces {
 public:
  RequestNamespaces(const provider::Namespaces* others, const RoutedRequest& request,
                    base::Arena& arena)
      : others_(others), name_(request.request.ns), given_(request.namespace_labels.is_map()) {
    doc::MapBuilder labels(given_ ? request.namespace_labels : Value::EmptyMap());
    labels.Set("kubernetes.io/metadata.name", Value::String(name_));
    const doc::MapEntry metadata[] = {{Value::String("name"), Value::String(name_)},
                                      {Value::String("labels"), labels.Build(arena)}};
    const doc::MapEntry object[] = {{Value::String("apiVersion"), Value::String("v1")},
                                    {Value::String("kind"), Value::String("Namespace")},
                                    {Value::String("metadata"), doc::MakeMap(arena, metadata)}};
    object_ = doc::MakeMap(arena, object);
  }

  provider::Lookup Find(std::string_view name) const override {
    if (name == name_ && given_) return provider::Lookup::Found(object_);
    const provider::Lookup found = others_ == nullptr ? provider::Lookup() : others_->Find(name);
    if (found.found() || name != name_) return found;
    guessed_ = true;
    return provider::Lookup::Found(object_);
  }
  // Whether somebody asked for labels that nobody gave.
  bool guessed() const { return guessed_; }

 private:
  const provider::Namespaces* others_;
  std::string_view name_;
  bool given_;
  Value object_;
  mutable bool guessed_ = false;
};

// What became of a request.
struct Routed {
  std::vector<Call> calls;
  bool allowed = true;
  std::string message;
  std::vector<webhooks::ExplainedHooks::NotCalled> not_called;
};

class RouteRun {
 public:
  explicit RouteRun(const Args& args)
      : args_(args),
        machine_(args.format == "json" || args.format == "yaml"),
        sink_(nullptr, ConsoleOf(args)),
        style_(UseColor(args, STDOUT_FILENO)),
        inputs_(OptionsOfRoute(), sink_) {}

  int Run() {
    inputs_.reader().found().AdvisePipeInto("portcullis webhooks route - -r ...");
    if (!args_.webhooks.answers.empty()) LoadAnswers();
    for (const input::Document& document : inputs_.Read(args_.webhooks.configurations))
      Add(document);
    inputs_.AddCrds(args_.crds);
    inputs_.AddNamespaces(args_.namespaces);
    inputs_.LoadUser(args_.userinfo);
    input::Diagnostics problems;
    input::DocumentStream stream(input::ExpandPaths(args_.requests, &problems),
                                 {input::kKeepAll, input::Shape::kMaps});
    for (const input::Document& document : NamespacesAmongRequests(stream))
      inputs_.builder().Add(document, world::Given::kResource);
    snapshot_ = inputs_.Build();
    inputs_.ReportFound(args_.verbose);
    CheckConfigurations();
    std::size_t seen = 0;
    sink_.Take(problems, &seen);
    const std::vector<RoutedRequest> requests =
        ReadRoutedRequests(stream, *snapshot_, inputs_.user().user_info, sink_, arena_);
    for (const RoutedRequest& request : requests) Show(request);
    if (requests.empty() && sink_.errors() == 0 && !args_.allow_empty) {
      std::fputs("the --requests files contain no request\n", stderr);
    }
    if (configurations_ == 0 && sink_.errors() == 0 && !args_.allow_empty) {
      std::fputs(
          "there is no webhook configuration; pass those as arguments, and manifests with "
          "--requests\n",
          stderr);
    }
    if (machine_) PrintDocument();
    RunOutcome outcome;
    outcome.input_errors = sink_.errors();
    outcome.nothing_evaluated = requests.empty() || configurations_ == 0;
    return ExitStatus(outcome, args_);
  }

 private:
  world::Options OptionsOfRoute() {
    world::Options out;
    out.more_policies = [this] { return webhooks::NewHookLoader(hooks_); };
    return out;
  }

  // Any other object may be a Namespace, a CRD or a parameter that the API server would read.
  void Add(const input::Document& document) {
    world::Builder& builder = inputs_.builder();
    if (webhooks::IsConfiguration(document.api_version, document.kind) ||
        document.role == input::DocumentRole::kNativePolicy ||
        document.role == input::DocumentRole::kNativeBinding) {
      builder.Add(document, world::Given::kPolicy);
    } else if (const auto mistake = MistypedConfiguration(document, builder.types())) {
      sink_.Error(*mistake);
    } else {
      builder.Add(document, world::Given::kObject);
    }
  }

  void LoadAnswers() {
    const std::string paths[] = {args_.webhooks.answers};
    input::Diagnostics problems;
    answers_ = std::make_unique<input::DocumentStream>(
        input::ExpandPaths(paths, &problems),
        input::StreamOptions{input::kKeepAll, input::Shape::kMaps});
    std::size_t seen = 0;
    sink_.Take(problems, &seen);
    input::Document document;
    const bool any = answers_->Next(&document);
    seen = 0;
    sink_.Take(answers_->diagnostics(), &seen);
    if (!any) return;
    base::ErrorList errors = webhooks::SimulatedHooks::Check(document.root);
    for (base::Error& error : errors) {
      error.span = document.LocateField(error.path);
      sink_.Error(error);
    }
    if (errors.empty()) hooks_.SetAnswers(document.root);
  }

  void CheckConfigurations() {
    for (const world::PolicySource& source : inputs_.builder().policies().all()) {
      const input::Document& document = source.document;
      if (webhooks::IsConfiguration(document.api_version, document.kind)) {
        configurations_ += source.loaded ? 1 : 0;
        for (const Value& hook : doc::Items(document.root, "webhooks")) {
          const Value* selector = doc::Member(hook, "namespaceSelector");
          if (selector == nullptr) continue;
          const auto compiled = match::LabelSelector::Compile(*selector);
          reads_labels_ = reads_labels_ || !compiled.OnlyReads("kubernetes.io/metadata.name");
        }
      }
    }
  }

  Routed Ask(const RoutedRequest& request) {
    hooks_.BeginRequest();
    input::Document viewer;
    viewer.file = request.span.file;
    provider::Providers providers = inputs_.outlook().From(viewer);
    const RequestNamespaces namespaces(providers.namespaces, request, arena_);
    providers.namespaces = &namespaces;
    engine::Options options;
    options.providers = &providers;
    options.defaulting = false;
    const engine::Answer answer = engine::Evaluate(*snapshot_, request.request, options, arena_);
    inputs_.ReportDoubts(inputs_.outlook().TakeDoubts());
    if (reads_labels_ && namespaces.guessed() &&
        told_.insert(std::string(request.request.ns)).second) {
      base::Error note(base::ErrorCode::kNotFound, "the labels of Namespace " +
                                                       std::string(request.request.ns) +
                                                       " are unknown: assuming it has none");
      note.hint = "pass the Namespace with --namespaces, or set namespaceLabels in the request";
      note.span = request.span;
      sink_.Warning(note);
    }
    return {hooks_.calls_made(), answer.allowed, std::string(answer.status.message),
            hooks_.TakeNotCalled({request.request, &namespaces, &*snapshot_->types})};
  }

  // Who is asked again if every mutating webhook changes something. Where answers are given, they
  // decide.
  std::vector<Call> Reinvoked(const RoutedRequest& request, const Routed& routed) {
    std::vector<Call> calls = routed.calls;
    if (args_.webhooks.answers.empty()) {
      hooks_.SetChangesObjects(true);
      calls = Ask(request).calls;
      hooks_.SetChangesObjects(false);
    }
    std::erase_if(calls, [](const Call& call) { return call.round == 0; });
    return calls;
  }

  void Show(const RoutedRequest& request) {
    const Routed routed = Ask(request);
    const std::vector<Call> again = Reinvoked(request, routed);
    std::vector<Call> first = routed.calls;
    std::erase_if(first, [](const Call& call) { return call.round != 0; });
    if (machine_) {
      AddEntry(request, routed, first, again);
    } else {
      PrintRequest(request, routed, first, again);
    }
  }

  // The same request while one of its webhooks cannot be reached.
  Routed AskWithout(const RoutedRequest& request, const webhooks::Hook& hook) {
    hooks_.SetDown(&hook);
    Routed out = Ask(request);
    hooks_.SetDown(nullptr);
    return out;
  }

  void PrintRequest(const RoutedRequest& request, const Routed& routed,
                    const std::vector<Call>& first, const std::vector<Call>& again) {
    std::string out = style_.Bold(report::PrintableLine(request.id)) + "\n";
    if (first.empty() && routed.allowed) out += "  no webhook is called\n";
    const Call* before = nullptr;
    for (const Call& call : first) {
      out += "  " + std::string(call.hook->mutating ? "mutating    " : "validating  ") +
             report::PrintableLine(LineOf(call, request)) + "\n";
      if (before != nullptr) out += ChangesSince(*before, call);
      before = &call;
    }
    for (const Call& call : again)
      out += "  reinvoked   " + report::PrintableLine(LineOf(call, request)) + "\n";
    for (const auto& [hook, reason] : routed.not_called)
      out += "  not called  " + report::PrintableLine(TitleOf(*hook) + ": " + reason) + "\n";
    if (!routed.allowed) {
      out += "  " + style_.Red("denied") + ": " + report::PrintableText(routed.message) + "\n";
    }
    if (args_.webhooks.show_down) {
      for (const Call& call : first) {
        const Routed without = AskWithout(request, *call.hook);
        out += "  while " + call.hook->name() +
               " is down: " + (without.allowed ? "allowed without it" : style_.Red("denied")) +
               "\n";
      }
    }
    report::PrintText(out, stdout);
  }

  std::string TitleOf(const webhooks::Hook& hook) const {
    return hook.name() + "  " + style_.Dim("(" + hook.configuration + ")");
  }

  std::string LineOf(const Call& call, const RoutedRequest& request) const {
    std::string out = TitleOf(*call.hook);
    const Value* kind = doc::LookupKeys(call.review, {"request", "kind"});
    if (kind == nullptr) return out;
    const match::GroupVersionKind seen = {kind->StringAt("group"), kind->StringAt("version"),
                                          kind->StringAt("kind")};
    if (seen != request.request.kind) {
      out += "  sees " + match::ApiVersionString(seen.group, seen.version);
    }
    return out;
  }

  // What a webhook sees that the one before it did not.
  std::string ChangesSince(const Call& before, const Call& call) {
    const Value* old = doc::LookupKeys(before.review, {"request", "object"});
    const Value* now = doc::LookupKeys(call.review, {"request", "object"});
    if (old == nullptr || now == nullptr || !old->is_map() || !now->is_map()) return {};
    std::string out;
    for (const patch::Operation& operation : patch::Diff(arena_, *old, *now)) {
      out += "              sees " + std::string(*operation.op) + " " +
             report::PrintableLine(*operation.path);
      if (operation.has_value) out += " " + report::JsonText(operation.value);
      out += "\n";
    }
    return out;
  }

  Value Names(const std::vector<Call>& calls) {
    std::vector<Value> out;
    for (const Call& call : calls) out.push_back(doc::MakeString(arena_, call.hook->name()));
    return doc::MakeList(arena_, out);
  }

  void AddEntry(const RoutedRequest& request, const Routed& routed, const std::vector<Call>& first,
                const std::vector<Call>& again) {
    doc::MapBuilder entry;
    entry.Set("request", doc::MakeString(arena_, request.id));
    entry.Set("webhooks", Names(first));
    entry.Set("reinvoked", Names(again));
    if (!routed.allowed) entry.Set("refused", doc::MakeString(arena_, routed.message));
    if (args_.webhooks.show_down) {
      std::vector<Value> down;
      for (const Call& call : first) {
        const Routed without = AskWithout(request, *call.hook);
        doc::MapBuilder item;
        item.Set("webhook", doc::MakeString(arena_, call.hook->name()));
        item.Set("allowed", Value::Bool(without.allowed));
        if (!without.allowed) item.Set("message", doc::MakeString(arena_, without.message));
        down.push_back(item.Build(arena_));
      }
      entry.Set("down", doc::MakeList(arena_, down));
    }
    entries_.push_back(entry.Build(arena_));
    for (const auto& [hook, reason] : routed.not_called) {
      not_called_.push_back(doc::MapWithoutUnset(arena_, {{"request", request.id},
                                                          {"webhook", hook->name()},
                                                          {"configuration", hook->configuration},
                                                          {"reason", reason}}));
    }
  }

  void PrintDocument() {
    const doc::MapEntry entries[] = {
        {Value::String("calls"), doc::MakeList(arena_, entries_)},
        {Value::String("notCalled"), doc::MakeList(arena_, not_called_)}};
    PrintMachineDocument(args_, doc::MakeMap(arena_, entries));
  }

  const Args& args_;
  bool machine_;
  base::Arena arena_;
  DiagnosticSink sink_;
  report::Style style_;
  webhooks::ExplainedHooks hooks_;
  std::unique_ptr<input::DocumentStream> answers_;
  Inputs inputs_;
  std::shared_ptr<const engine::Snapshot> snapshot_;
  bool reads_labels_ = false;   // some namespaceSelector asks for more than the name
  std::set<std::string> told_;  // namespaces whose labels are not known
  std::vector<Value> entries_;
  std::vector<Value> not_called_;
  std::size_t configurations_ = 0;
};

}  // namespace

int RunWebhooksRoute(const Args& args) { return RouteRun(args).Run(); }

}  // namespace portcullis::cli
