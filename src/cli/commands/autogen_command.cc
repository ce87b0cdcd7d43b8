// `autogen`: the rules for Pod controllers that a policy of Kyverno implies: for CEL policies as
// changes of their expressions with the reason for each, for classic ones the rules themselves. Or,
// with `--target native`, the native form of a CEL policy.

#include <unistd.h>
#include <cstdio>
#include <string>
#include <vector>

#include "analysis/effects.h"
#include "autogen/classic.h"
#include "autogen/generate.h"
#include "autogen/native.h"
#include "base/join.h"
#include "cli/commands/commands.h"
#include "doc/edit.h"
#include "engine/policy_set.h"
#include "input/document_stream.h"
#include "model/cel_spec.h"
#include "pipeline/inputs/diagnostics.h"
#include "report/output.h"
#include "world/builder.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using autogen::Note;
using doc::Value;

// For people who come from ClusterPolicies.
constexpr const char* kNoNativeForm =
    "error: autogen --target native takes only policies.kyverno.io policies\n"
    "    `portcullis convert --to native` converts a ClusterPolicy or Policy. Without --to, it "
    "writes it as a ValidatingPolicy.\n"
    "    For the Pod Security Standards, `portcullis pss` prints native policies.\n";

std::string TitleOf(const input::Document& document) {
  std::string title(document.kind);
  title += ' ';
  if (!document.namespace_name().empty()) {
    title += document.namespace_name();
    title += '/';
  }
  return report::PrintableLine(title.append(document.name()));
}

std::string_view WordFor(Note::Outcome outcome) {
  switch (outcome) {
    case Note::Outcome::kMoved:
      return "moved";
    case Note::Outcome::kKept:
      return "kept";
    case Note::Outcome::kRefused:
      break;
  }
  return "refused";
}

// Where a group of workloads has its Pod template, in words.
std::string KindsOf(const std::vector<autogen::Target>& targets) {
  std::string kinds;
  for (const autogen::Target& target : targets) {
    if (!kinds.empty()) kinds += ", ";
    kinds += target.kind;
  }
  return kinds;
}

class AutogenRun {
 public:
  explicit AutogenRun(const Args& args)
      : args_(args),
        text_(args.format == "text"),
        color_(UseColor(args, STDOUT_FILENO)),
        style_(color_),
        sink_(nullptr, ConsoleOf(args)) {}

  int Run() {
    input::Diagnostics found;
    std::vector<input::InputFile> files = input::ExpandPaths(args_.policies, &found);
    // Documents have to stay: what is printed last shares them.
    input::StreamOptions options;
    options.keep_limit = input::kKeepAll;
    input::DocumentStream stream(std::move(files), options);
    std::size_t seen = 0;
    sink_.Take(found, &seen);
    std::vector<input::Document> policies;
    std::vector<input::Document> exceptions;
    bool has_classic = false;  // where `--target native` has no use for them
    input::Document document;
    while (stream.Next(&document)) {
      const policy::PolicyKind* kind = policy::FindPolicyKind(document.kind);
      const bool has_rules = kind != nullptr && kind->has_rules && args_.autogen.target != "native";
      if (document.role == input::DocumentRole::kKyvernoCelPolicy ||
          (document.role == input::DocumentRole::kKyvernoPolicy && has_rules)) {
        policies.push_back(document);
      } else if (document.role == input::DocumentRole::kException) {
        exceptions.push_back(document);
      } else {
        const bool is_classic = kind != nullptr && kind->has_rules;
        has_classic = has_classic || is_classic;
        Warn(document,
             std::string(document.kind) + " " + std::string(document.name()) +
                 (args_.autogen.target != "native"
                      ? " is skipped: autogen applies only to Kyverno policies"
                  : is_classic
                      ? " is skipped: `portcullis convert --to native` converts it"
                      : " is skipped: only policies.kyverno.io policies have a native form"));
      }
    }
    seen = 0;
    sink_.Take(stream.diagnostics(), &seen);
    if (args_.autogen.target == "native") {
      TakeAllNative(policies, exceptions);
    } else {
      for (const input::Document& policy : policies)
        policy.role == input::DocumentRole::kKyvernoPolicy ? TakeClassic(policy) : Take(policy);
    }
    if (policies.empty() && sink_.errors() == 0) {
      std::fputs(args_.autogen.target != "native" ? "error: the inputs contain no Kyverno policy\n"
                 : has_classic ? kNoNativeForm
                               : "error: the inputs contain no policies.kyverno.io policy\n",
                 stderr);
    }
    Print();
    RunOutcome outcome;
    outcome.input_errors = sink_.errors();
    outcome.failures = refused_ ? 1 : 0;
    outcome.nothing_evaluated = policies.empty();
    return ExitStatus(outcome, args_);
  }

 private:
  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }

  void Warn(const input::Document& document, std::string text) {
    base::Error warning(base::ErrorCode::kInvalid, std::move(text));
    warning.span = document.Locate({});
    sink_.Warning(warning);
  }

  // ---- rules for controllers ----

  void Take(const input::Document& policy) {
    const autogen::Generated generated = autogen::Generate(policy.root, arena_);
    for (const std::string& warning : generated.warnings) Warn(policy, warning);
    refused_ = refused_ || !generated.refusals.empty();
    if (text_) {
      PrintText(policy, generated);
    } else {
      items_.push_back(ItemOf(policy, generated));
    }
  }

  void PrintText(const input::Document& policy, const autogen::Generated& generated) {
    std::string out = style_.Bold(TitleOf(policy)) + "\n";
    if (!generated.eligible) {
      out += "  no rules for Pod controllers: " + report::PrintableLine(generated.reason) + "\n";
    } else if (generated.variants.empty() && generated.refusals.empty()) {
      out += "  no rules for Pod controllers: no controllers are selected\n";
    }
    for (const autogen::Variant& variant : generated.variants) {
      out += "  " + style_.Bold(variant.key) + ": " + KindsOf(variant.targets) + "\n";
      if (!model::CelSpec(variant.spec).constraints()) {
        out += "    matches nothing: the Pod rule has no operations\n";
      }
      for (const Note& note : variant.notes) out += NoteText(note);
      if (variant.move_patch_paths) {
        out += "    computed patch paths are rewritten at evaluation time\n";
      }
    }
    for (const autogen::Refusal& refusal : generated.refusals) {
      out += "  " + style_.Bold(refusal.key) + ": " + style_.Red("no rule") + " for " +
             KindsOf(refusal.targets) + "\n";
      for (const Note& note : refusal.notes) {
        if (note.outcome == Note::Outcome::kRefused) out += NoteText(note);
      }
    }
    report::PrintText(out, stdout);
  }

  std::string NoteText(const Note& note) const {
    std::string out =
        "    " + note.path + ": " + std::string(WordFor(note.outcome)) + ": " + note.reason + "\n";
    if (note.outcome == Note::Outcome::kMoved) {
      return out + Lines("- ", note.before, true) + Lines("+ ", note.after, false);
    }
    return out + Lines("  ", note.before, note.outcome == Note::Outcome::kRefused);
  }

  // The lines of an expression behind a mark.
  std::string Lines(std::string_view mark, std::string_view text, bool red) const {
    std::string out;
    while (!text.empty() && text.back() == '\n') text.remove_suffix(1);
    while (true) {
      const std::size_t end = text.find('\n');
      const std::string line = std::string(mark).append(text.substr(0, end));
      const bool plain = mark == "  " && !red;
      out += "      " + (plain ? line : red ? style_.Red(line) : style_.Green(line)) + "\n";
      if (end == std::string_view::npos) return out;
      text.remove_prefix(end + 1);
    }
  }

  Value TargetsOf(const std::vector<autogen::Target>& targets) {
    doc::ListBuilder list;
    for (const autogen::Target& target : targets) {
      doc::MapBuilder map;
      map.Set("group", Text(target.group));
      map.Set("version", Text(target.version));
      map.Set("resource", Text(target.resource));
      map.Set("kind", Text(target.kind));
      list.Add(map.Build(arena_));
    }
    return list.Build(arena_);
  }

  Value NotesOf(const std::vector<Note>& notes) {
    doc::ListBuilder list;
    for (const Note& note : notes) {
      doc::MapBuilder map;
      map.Set("path", Text(note.path));
      map.Set("outcome", Text(WordFor(note.outcome)));
      map.Set("reason", Text(note.reason));
      map.Set("before", Text(note.before));
      if (note.outcome == Note::Outcome::kMoved) map.Set("after", Text(note.after));
      list.Add(map.Build(arena_));
    }
    return list.Build(arena_);
  }

  Value ItemOf(const input::Document& policy, const autogen::Generated& generated) {
    doc::MapBuilder item;
    item.Set("kind", Text(policy.kind));
    if (!policy.namespace_name().empty()) item.Set("namespace", Text(policy.namespace_name()));
    item.Set("name", Text(policy.name()));
    item.Set("eligible", Value::Bool(generated.eligible));
    if (!generated.eligible) item.Set("reason", Text(generated.reason));
    doc::ListBuilder variants;
    for (const autogen::Variant& variant : generated.variants) {
      doc::MapBuilder map;
      map.Set("key", Text(variant.key));
      map.Set("targets", TargetsOf(variant.targets));
      map.Set("expressions", NotesOf(variant.notes));
      map.Set("spec", variant.spec);
      variants.Add(map.Build(arena_));
    }
    doc::ListBuilder refusals;
    for (const autogen::Refusal& refusal : generated.refusals) {
      doc::MapBuilder map;
      map.Set("key", Text(refusal.key));
      map.Set("targets", TargetsOf(refusal.targets));
      map.Set("expressions", NotesOf(refusal.notes));
      refusals.Add(map.Build(arena_));
    }
    item.Set("variants", variants.Build(arena_));
    item.Set("refused", refusals.Build(arena_));
    return item.Build(arena_);
  }

  // ---- rules of ClusterPolicy and Policy ----

  void TakeClassic(const input::Document& policy) {
    const autogen::ComputedRules computed = autogen::ClassicRules(policy.root, arena_);
    for (const std::string& warning : computed.warnings) Warn(policy, warning);
    if (text_) {
      std::string out = style_.Bold(TitleOf(policy)) + "\n";
      if (!computed.reason.empty()) {
        out += "  no rules for Pod controllers: " + report::PrintableLine(computed.reason) + "\n";
      }
      for (const autogen::ComputedRule& rule : computed.rules) {
        if (!rule.generated) continue;
        out += "  " + style_.Bold(report::PrintableLine(rule.rule.StringAt("name"))) + ": " +
               base::Join(rule.kinds) + ", from spec.rules[" + std::to_string(rule.source) + "]\n";
        yaml::Write(rule.rule, &out, {.indent = 4});
      }
      report::PrintText(out, stdout);
      return;
    }
    doc::MapBuilder item;
    item.Set("kind", Text(policy.kind));
    if (!policy.namespace_name().empty()) item.Set("namespace", Text(policy.namespace_name()));
    item.Set("name", Text(policy.name()));
    item.Set("eligible", Value::Bool(computed.reason.empty()));
    if (!computed.reason.empty()) item.Set("reason", Text(computed.reason));
    doc::ListBuilder rules;
    for (const autogen::ComputedRule& rule : computed.rules) {
      if (!rule.generated) continue;
      doc::MapBuilder map;
      map.Set("source", Text("spec.rules[" + std::to_string(rule.source) + "]"));
      doc::ListBuilder kinds;
      for (const std::string& kind : rule.kinds) kinds.Add(Text(kind));
      map.Set("kinds", kinds.Build(arena_));
      map.Set("rule", rule.rule);
      rules.Add(map.Build(arena_));
    }
    item.Set("rules", rules.Build(arena_));
    items_.push_back(item.Build(arena_));
  }

  // ---- native policies ----

  // Translates what a server with the same flags would load.
  void TakeAllNative(const std::vector<input::Document>& policies,
                     const std::vector<input::Document>& exceptions) {
    world::Builder builder;
    builder.exceptions() = {args_.exception_namespaces, args_.self_service_exceptions};
    std::vector<input::Document> valid;
    for (const input::Document& policy : policies) {
      if (Refuses(policy, TitleOf(policy), ErrorsOf(policy.root))) continue;
      builder.Add(valid.emplace_back(policy), world::Given::kPolicy);
    }
    for (const input::Document& exception : exceptions)
      builder.Add(exception, world::Given::kPolicy);
    builder.Build();
    std::size_t seen = 0;
    sink_.Take(builder.diagnostics(), &seen);
    // Of two different exceptions with one name, nobody knows which one is meant.
    if (sink_.errors() != 0) return;
    const std::vector<Value> trusted = builder.policies().Attached();
    for (const input::Document& policy : valid) TakeNative(policy, trusted);
  }

  static std::vector<std::string> ErrorsOf(const Value& policy) {
    engine::PolicySetBuilder builder;
    std::vector<std::string> out;
    for (const base::Error& error :
         builder.Add({.value = policy, .span = {}}, policy::LoadMode::kStrict).errors)
      out.push_back(error.path.empty() ? error.message : error.path + ": " + error.message);
    return out;
  }

  // Whether there are any reasons.
  bool Refuses(const input::Document& policy, const std::string& title,
               const std::vector<std::string>& reasons) {
    for (const std::string& reason : reasons)
      Warn(policy, title + " has no native form: " + reason);
    refused_ = refused_ || !reasons.empty();
    return !reasons.empty();
  }

  void TakeNative(const input::Document& policy, const std::vector<Value>& exceptions) {
    const std::vector<std::string> written = analysis::WrittenPaths(analysis::RulesOf(policy.root));
    for (autogen::NativeForm& form : autogen::ToNative(policy.root, exceptions, written, arena_)) {
      // What the API server would not accept is no native form.
      if (!form.objects.empty()) form.refusals = ErrorsOf(form.objects.front());
      const std::string title =
          TitleOf(policy) + (form.controllers.empty() ? "" : " for " + form.controllers);
      if (Refuses(policy, title, form.refusals)) continue;
      for (const std::string& warning : form.warnings) Warn(policy, title + ": " + warning);
      items_.insert(items_.end(), form.objects.begin(), form.objects.end());
    }
  }

  void Print() {
    if (args_.autogen.target == "native" && args_.format != "json") {
      std::string out;
      for (const Value& item : items_) {
        if (!out.empty()) out += "---\n";
        out += yaml::ToString(item);
      }
      std::fwrite(out.data(), 1, out.size(), stdout);
      return;
    }
    if (text_) return;
    doc::MapBuilder map;
    if (args_.autogen.target == "native") {
      map.Set("apiVersion", Value::String("v1"));
      map.Set("kind", Value::String("List"));
      map.Set("items", doc::MakeList(arena_, items_));
    } else {
      map.Set("schema", Value::String("portcullis/autogen/v1"));
      map.Set("policies", doc::MakeList(arena_, items_));
    }
    const Value document = map.Build(arena_);
    const std::string out =
        args_.format == "json" ? report::JsonText(document, 2) + "\n" : yaml::ToString(document);
    std::fwrite(out.data(), 1, out.size(), stdout);
  }

  const Args& args_;
  bool text_;
  bool color_;
  report::Style style_;
  DiagnosticSink sink_;
  base::Arena arena_;
  std::vector<Value> items_;
  bool refused_ = false;
};

}  // namespace

int RunAutogen(const Args& args) { return AutogenRun(args).Run(); }

}  // namespace portcullis::cli
