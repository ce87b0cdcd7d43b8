// `create` implements the scaffolding commands of `kyverno create`, and writes objects in the
// current API versions.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "analysis/analysis.h"
#include "autogen/native.h"
#include "base/join.h"
#include "base/output_file.h"
#include "cli/commands/commands.h"
#include "cli/commands/create_parts.h"
#include "doc/edit.h"
#include "go/text.h"
#include "go/unix_time.h"
#include "input/document_stream.h"
#include "json/json.h"
#include "model/exception.h"
#include "pipeline/inputs/inputs.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/common/exception_scope.h"
#include "policy/kyverno/common/ttl.h"
#include "report/results.h"
#include "webhooks/write_checks.h"
#include "world/builder.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using doc::Value;

// Builds the object that a `create` subcommand prints, such as a Test or a PolicyException, from
// the subcommand's flags.
class Scaffold {
 public:
  explicit Scaffold(const Args& all) : all_(all), args_(all.create), now_ns_(RunTime(all)) {}

  base::Result<Value> Build() {
    if (args_.kind == "test") Test();
    if (args_.kind == "values") Values();
    if (args_.kind == "user-info") UserInfo();
    if (args_.kind == "exception") Exception();
    if (args_.kind == "cluster-role") ClusterRole();
    if (args_.kind == "metrics-config") MetricsConfig();
    if (!error_.empty()) return base::Error(base::ErrorCode::kInvalid, error_);
    return root_;
  }

 private:
  using Words = std::vector<std::string>;

  static Words Split(const std::string& text) {
    Words words(1);
    for (const char c : text) {
      if (c == ',') {
        words.emplace_back();
      } else {
        words.back() += c;
      }
    }
    return words;
  }

  // Splits each occurrence of an option at its commas. Records an error if an occurrence has fewer
  // than `at_least` items.
  std::vector<Words> Each(const std::string& option, std::size_t at_least) {
    std::vector<Words> out;
    for (const std::string& text : args_.options.at(option)) {
      if (out.emplace_back(Split(text)).size() >= at_least) continue;
      error_.assign("--")
          .append(option)
          .append(" needs at least ")
          .append(std::to_string(at_least))
          .append(" comma-separated values: ")
          .append(text);
      return {};
    }
    return out;
  }
  // Returns the comma-separated values of all occurrences of an option, or `fallback` if there are
  // none.
  Words All(const std::string& option, const Words& fallback = {}) {
    Words out;
    for (const Words& words : Each(option, 1)) out.insert(out.end(), words.begin(), words.end());
    return out.empty() ? fallback : out;
  }
  // Returns the option's last value, or `fallback` if the option was not given.
  std::string One(const std::string& option, const char* fallback = "") const {
    const Words& given = args_.options.at(option);
    return given.empty() ? fallback : given.back();
  }

  Value List(std::span<const std::string> words) {
    doc::ListBuilder list;
    for (const std::string& word : words) list.Add(doc::MakeString(arena_, word));
    return list.Build(arena_);
  }
  // Turns KEY=VALUE words into a map. Records an error for a word of another form.
  Value Assignments(std::span<const std::string> words) {
    doc::MapBuilder map;
    for (const std::string& word : words) {
      const std::size_t equals = word.find('=');
      if (equals == 0 || equals == std::string::npos) error_ = "expected KEY=VALUE: " + word;
      map.Set(arena_.CopyString(word.substr(0, equals)),
              doc::MakeString(arena_, word.substr(equals + 1)));
    }
    return map.Build(arena_);
  }

  // Sets the field at `path`, unless the value is empty.
  void Set(Value& object, const doc::Path& path, const Value& value) {
    if (value.is_bool() || value.size() != 0)
      object = doc::SetAt(arena_, object, path, value, {.create_parents = true}).value();
  }
  void Set(Value& object, const doc::Path& path, std::string_view text) {
    Set(object, path, doc::MakeString(arena_, text));
  }
  void Append(Value& object, const doc::Path& path, const Value& item) {
    const Value* list = doc::Lookup(object, path);
    doc::ListBuilder items(list == nullptr ? Value::List({}) : *list);
    items.Add(item);
    Set(object, path, items.Build(arena_));
  }
  Value Named(const char* key, std::string_view name) {
    Value object = Value::EmptyMap();
    Set(object, {key}, name);
    return object;
  }
  void Start(const char* api_version, const char* kind, std::string_view name) {
    root_ = Named("apiVersion", api_version);
    Set(root_, {"kind"}, kind);
    Set(root_, {"metadata", "name"}, name);
  }

  void Test() {
    Start("cli.kyverno.io/v1alpha1", "Test", One("name", "test-name"));
    Set(root_, {"policies"}, List(All("policy")));
    Set(root_, {"resources"}, List(All("resource")));
    Set(root_, {"paramResources"}, List(All("params")));
    Set(root_, {"variables"}, One("values"));
    for (const char* outcome : {"pass", "fail", "skip"}) {
      for (const Words& words : Each(outcome, 5)) {
        Value result = Named("policy", words[0]);
        Set(result, {"rule"}, words[1]);
        Set(result, {"resources"},
            List(Words{words[3].empty() ? words[2] : words[3] + "/" + words[2]}));
        Set(result, {"kind"}, words[4]);
        if (words.size() > 5) Set(result, {"patchedResources"}, words[5]);
        Set(result, {"oldResources"}, One("old"));
        Set(result, {"result"}, outcome);
        Append(root_, {"results"}, result);
      }
    }
  }

  void Values() {
    Start("cli.kyverno.io/v1alpha1", "Values", "values");
    Set(root_, {"globalValues"}, Assignments(All("global")));
    for (const Words& words : Each("ns-selector", 2)) {
      Value selector = Named("name", words[0]);
      Set(selector, {"labels"}, Assignments(std::span(words).subspan(1)));
      Append(root_, {"namespaceSelector"}, selector);
    }
    std::map<std::string, Value> policies;
    for (const std::string option : {"rule", "resource"}) {
      for (const Words& words : Each(option, 3)) {
        Value entry = Named("name", words[1]);
        Set(entry, {"values"}, Assignments(std::span(words).subspan(2)));
        Append(policies.try_emplace(words[0], Named("name", words[0])).first->second,
               {option + "s"}, entry);
      }
    }
    for (const auto& [name, policy] : policies) Append(root_, {"policies"}, policy);
  }

  void UserInfo() {
    Start("cli.kyverno.io/v1alpha1", "UserInfo", "user-info");
    Set(root_, {"roles"}, List(All("role")));
    Set(root_, {"clusterRoles"}, List(All("cluster-role")));
    Set(root_, {"userInfo", "username"}, One("username"));
    Set(root_, {"userInfo", "groups"}, List(All("group")));
  }

  // Turns one filter of --any or --all into the `resources` block of a classic exception.
  Value Filter(const Words& words) {
    Value filter = Value::EmptyMap();
    for (const std::string& word : words) {
      const doc::MapEntry entry = Assignments({&word, 1}).as_map().front();
      const std::string key(entry.key.as_string());
      if (key != "kind" && key != "name" && key != "namespace" && key != "operation")
        error_ = "expected kind=, name=, namespace= or operation=: " + word;
      Append(filter, {key + "s"}, entry.value);
    }
    return filter;
  }

  void Exception() {
    const bool is_cel = !All("policy").empty();
    if (is_cel == !All("policy-rules").empty()) {
      error_ = "pass either --policy-rules for classic policies or --policy for CEL policies";
      return;
    }
    Start(is_cel ? "policies.kyverno.io/v1" : "kyverno.io/v2", "PolicyException", One("name"));
    Set(root_, {"metadata", "namespace"}, One("namespace"));
    Containers();
    if (is_cel) return CelException();
    if (!One("condition").empty())
      error_ = "--condition needs --policy: a classic exception has no CEL";
    if (!All("any").empty() && !All("all").empty())
      error_ = "a classic exception takes either --any or --all";
    if (const auto end = go::ParseUnixNanoseconds(Expiry("never"))) {
      Set(root_, {"metadata", "labels", std::string(policy::kyverno::kTtlLabel)},
          policy::kyverno::TtlLabelAfter(*end, 0));
    }
    Set(root_, {"spec", "background"}, Value::Bool(args_.background));
    for (const Words& words : Each("policy-rules", 2)) {
      Value target = Named("policyName", Referred(words[0]));
      Set(target, {"ruleNames"}, List(std::span(words).subspan(1)));
      Append(root_, {"spec", "exceptions"}, target);
    }
    for (const char* option : {"any", "all"}) {
      for (const Words& words : Each(option, 1)) {
        Value entry = Value::EmptyMap();
        Set(entry, {"resources"}, Filter(words));
        Append(root_, {"spec", "match", option}, entry);
      }
    }
    if (doc::LookupKeys(root_, {"spec", "match"}) != nullptr) return;
    if (!IsForContainers()) {
      if (error_.empty()) error_ = "pass --any or --all, to say which resources are exempt";
      return;
    }
    Value entry = Value::EmptyMap();
    Set(entry, {"resources", "kinds"}, List(Words{"*"}));
    Set(entry, {"resources", "namespaces"}, List(All("in-namespace")));
    Append(root_, {"spec", "match", "any"}, entry);
  }

  bool IsForContainers() const { return !args_.options.at("container").empty(); }
  // Returns the name by which the exception refers to `policy`. It has a prefix with --container.
  std::string Referred(const std::string& policy) const {
    return std::string(IsForContainers() ? model::kContainersPrefix : "") + policy;
  }

  // Sets and validates the annotations that limit the exception to some containers and namespaces.
  void Containers() {
    if (IsForContainers() == All("in-namespace").empty())
      error_ = "--container and --in-namespace need each other";
    for (const auto& [option, annotation] : {std::pair("container", model::kContainersAnnotation),
                                             {"in-namespace", model::kNamespacesAnnotation}}) {
      Set(root_, {"metadata", "annotations", std::string(annotation)}, base::Join(All(option)));
    }
    policy::FieldErrors errors;
    if (policy::kyverno::LoadScope(root_, {}, errors).containers.empty() && IsForContainers())
      error_ = "--container needs an image";
    if (!errors.empty() && !All("in-namespace").empty()) error_ = errors.list().front().message;
  }

  void CelException() {
    std::size_t deleting = 0;
    for (const std::string& word : All("policy")) {
      const std::size_t slash = word.find('/');
      const base::Result<std::string> meant =
          slash == std::string::npos ? FindKindOfPolicy(word, all_) : word.substr(0, slash);
      if (!meant.ok()) {
        error_ = meant.error().message;
        return;
      }
      const std::string& kind = *meant;
      const policy::PolicyKind* known = policy::FindPolicyKind(kind);
      if (known == nullptr || known->family != policy::Family::kKyvernoCel)
        error_ = "--policy: " + kind + " is not a kind of policies.kyverno.io";
      if (known != nullptr && known->verb == policy::Verb::kDelete) ++deleting;
      Value reference = Named("name", Referred(word.substr(slash + 1)));
      Set(reference, {"kind"}, kind);
      Append(root_, {"spec", "policyRefs"}, reference);
    }
    const bool has_request = deleting == 0;
    if (!has_request) CheckFlagsForDeletion(/*has_other_kinds=*/deleting < All("policy").size());
    for (const auto& [option, operation] : {std::pair("any", " || "), {"all", " && "}}) {
      AddCondition(option, base::Join(Each(option, 1), operation, [&](const Words& words) {
                     return FilterExpression(Filter(words), has_request);
                   }));
    }
    std::size_t number = 0;
    for (const std::string& expression : args_.options.at("condition"))
      AddCondition("condition-" + std::to_string(++number), expression);
    if (!IsForContainers() && doc::LookupKeys(root_, {"spec", "matchConditions"}) == nullptr)
      error_ = "pass --any, --all or --condition: without one, every resource would be exempt";
    // When an exception for a DeletingPolicy expires, the objects that it protected are deleted.
    Set(root_, {"spec", "expiresAt"}, Expiry(has_request ? "720h" : "never"));
  }

  // Records an error for each flag that cannot work with a DeletingPolicy, which sees only stored
  // objects.
  void CheckFlagsForDeletion(bool has_other_kinds) {
    if (has_other_kinds && (!All("any").empty() || !All("all").empty() || One("expires").empty()))
      error_ =
          "create a separate exception for the DeletingPolicy, because its filters and its default "
          "expiry differ from those of other kinds";
    if (IsForContainers())
      error_ = "--container exempts only from validation, so a DeletingPolicy would still delete";
    for (const std::string& expression : args_.options.at("condition")) {
      const std::vector<std::string> paths = analysis::PathsOfCel(expression);
      for (const std::string variable : {"request", "oldObject"}) {
        if (std::ranges::count(paths, variable) != 0)
          error_ = "--condition: a DeletingPolicy has no " + variable + ", so read object instead";
      }
    }
  }

  void AddCondition(const std::string& name, const std::string& expression) {
    if (expression.empty()) return;
    Value condition = Named("name", name);
    Set(condition, {"expression"}, expression);
    Append(root_, {"spec", "matchConditions"}, condition);
  }

  // Returns a CEL expression that tests whether the object's name starts with `prefix`. It falls
  // back to `generateName`, because a Pod created by a controller has no name yet during mutation.
  static std::string NamePrefixTest(std::string_view prefix) {
    const std::string name = R"(request.?name.orValue(""))";
    const std::string test = ".startsWith(" + go::GoQuote(prefix) + ")";
    return "(" + name + test + " || " + name +
           R"( == "" && object.?metadata.?generateName.orValue(""))" + test + ")";
  }

  // Returns the CEL expression that a key of a filter, such as "names", is compared with.
  std::string FilteredField(std::string_view key, bool has_request) {
    if (has_request)
      return key == "kinds" ? "request.kind.kind"
                            : "request." + std::string(key.substr(0, key.size() - 1));
    if (key == "operations") error_ = "a DeletingPolicy has no request, so leave out operation=";
    // As in a request, a Namespace is in itself. Deleting it would delete everything in it.
    if (key == "namespaces")
      return R"(object.metadata.?namespace.orValue(object.kind == "Namespace" ? )"
             R"(object.metadata.name : ""))";
    return key == "kinds" ? "object.kind" : "object.metadata.name";
  }

  std::string FilterExpression(const Value& filter, bool has_request) {
    return base::Join(filter.as_map(), " && ", [&](const doc::MapEntry& entry) {
      const std::string_view key = entry.key.as_string();
      const std::string field = FilteredField(key, has_request);
      const std::string any = base::Join(entry.value.as_list(), " || ", [&](const Value& value) {
        std::string_view text = value.as_string();
        const bool is_prefix = text.ends_with('*');
        if (is_prefix) text.remove_suffix(1);
        if (text.find_first_of("*?") != std::string_view::npos)
          error_ = "with --policy, the only wildcard is a * at the end: " + std::string(text);
        if (key == "kinds" && text.contains('/'))
          error_ =
              "with --policy, write a kind without its group and version: " + std::string(text);
        if (is_prefix && key == "names" && has_request) return NamePrefixTest(text);
        return is_prefix ? field + ".startsWith(" + go::GoQuote(text) + ")"
                         : field + " == " + go::GoQuote(text);
      });
      return entry.value.size() == 1 ? any : "(" + any + ")";
    });
  }

  // Returns the time that --expires stands for, or "" for `never`. `fallback` is the flag's
  // default.
  std::string Expiry(const char* fallback) {
    std::string text = One("expires", fallback);
    if (text == "never") return {};
    if (go::ParseUnixNanoseconds(text)) return text;
    if (std::string midnight = text + "T00:00:00Z"; go::ParseUnixNanoseconds(midnight))
      return midnight;
    std::int64_t duration_ns = go::ParseGoDuration(text).value_or(0);
    if (std::int64_t days = 0; text.ends_with('d') &&
                               go::ParseInt(std::string_view(text).substr(0, text.size() - 1),
                                            days) == go::NumberStatus::kOk &&
                               days > 0 && days < INT32_MAX)
      duration_ns = go::ParseGoDuration(std::to_string(days * 24) + "h").value_or(0);
    if (duration_ns <= 0)
      error_ =
          "--expires: expected a time such as 2026-01-31 or 2026-01-31T12:00:00Z, a duration such "
          "as 48h or 30d, or never";
    return go::FormatTimeAfter(now_ns_, duration_ns);
  }

  void ClusterRole() {
    Start("rbac.authorization.k8s.io/v1", "ClusterRole", "kyverno-" + One("name") + "-permission");
    for (const std::string& controller : All("controllers", {"background-controller"})) {
      Set(root_, {"metadata", "labels", "rbac.kyverno.io/aggregate-to-" + controller}, "true");
    }
    Value rule = Value::EmptyMap();
    Set(rule, {"apiGroups"}, List(All("api-groups", {""})));
    Set(rule, {"resources"}, List(All("resources")));
    Set(rule, {"verbs"},
        List(One("verbs") == "all" ? Split("create,get,update,delete,list,watch") : All("verbs")));
    Append(root_, {"rules"}, rule);
  }

  void MetricsConfig() {
    Start("v1", "ConfigMap", One("name", "kyverno-metrics"));
    Set(root_, {"metadata", "namespace"}, One("namespace", "kyverno"));
    doc::MapBuilder namespaces;
    for (const char* option : {"include", "exclude"}) namespaces.Set(option, List(All(option)));
    Set(root_, {"data", "namespaces"}, json::ToString(namespaces.Build(arena_)));
  }

  const Args& all_;
  const CreateArgs& args_;
  std::int64_t now_ns_;
  base::Arena arena_;
  Value root_;
  std::string error_;
};

// Fails if writing `document` to `path` would overwrite anything but the same object. If `records`
// is true, it also fails if the file has test results, because newly recorded results must not
// replace reviewed ones.
base::Result<void> CheckReplaceable(const std::string& path, const Value& document, bool records) {
  if (std::error_code error; !std::filesystem::is_regular_file(path, error)) return {};
  PC_ASSIGN(const std::string text, pipeline::ReadText(path));
  if (go::IsBlank(text)) return {};
  input::DocumentStream stream({input::TextInput(path, text)},
                               {.keep_limit = input::kKeepAll, .shape = input::Shape::kValues});
  std::vector<Value> old;
  for (input::Document one; stream.Next(&one);) {
    if (!one.root.is_null()) old.push_back(one.root);
  }
  const auto id_of = [](const Value& object) {
    const Value metadata = doc::MapAt(object, "metadata");
    return std::tuple(object.StringAt("kind"), metadata.StringAt("namespace"),
                      metadata.StringAt("name"));
  };
  if (stream.diagnostics().empty() && old.size() == 1 && id_of(old[0]) == id_of(document) &&
      (!records || doc::Items(old[0], "results").empty()))
    return {};
  return base::OutputError(path, "the file exists already");
}

// Returns the first error for which `check` would reject the exception.
base::Result<void> CheckNewException(const Value& exception) {
  const std::string text = yaml::ToString(exception);
  input::DocumentStream stream({input::TextInput("", text)}, {.keep_limit = input::kKeepAll});
  world::Builder builder;
  for (input::Document one; stream.Next(&one);) builder.Add(one, world::Given::kPolicy);
  const auto snapshot = builder.Build();
  base::ErrorList errors;
  for (const input::Diagnostics* found : {&stream.diagnostics(), &builder.diagnostics()}) {
    for (const input::Diagnostic& one : *found) {
      if (one.severity == input::Severity::kError) errors.push_back(one.error);
    }
  }
  if (errors.empty()) errors = webhooks::WriteErrors(*snapshot->types, exception, /*replaced=*/{});
  if (errors.empty()) return {};
  errors.front().span = {};  // the text is in no file yet
  return errors.front();
}

base::Result<void> WriteScaffold(const Args& all) {
  const CreateArgs& args = all.create;
  if (args.kind == "policy") return WriteExamplePolicy(args);
  Scaffold scaffold(all);
  PC_ASSIGN(Value document, scaffold.Build());
  if (args.kind == "exception") PC_TRY(CheckNewException(document));
  base::Arena arena;
  const bool records = args.kind == "test" && document.Find("results") == nullptr &&
                       document.Find("policies") != nullptr &&
                       document.Find("resources") != nullptr;
  std::error_code ignored;  // an error here shows up when the file is written
  // Create the directories before checking for an existing file, because a path such as
  // "new/../old" does not resolve until "new" exists.
  std::filesystem::create_directories(std::filesystem::path(args.output).parent_path(), ignored);
  PC_TRY(CheckReplaceable(args.output, document, records));
  if (records) {
    PC_ASSIGN(document, WithCurrentResults(document, all, arena));
  }
  const std::string text = yaml::ToString(document);
  if (!args.output.empty()) return base::WriteWhole(args.output, text);
  std::fputs(text.c_str(), stdout);
  return {};
}

}  // namespace

int RunCreate(const Args& args) {
  const auto written = WriteScaffold(args);
  if (written.ok()) return kExitClean;
  std::fputs(
      report::DiagnosticText(report::Printable({input::Severity::kError, written.error()}), false)
          .c_str(),
      stderr);
  return kExitInput;
}

}  // namespace portcullis::cli
