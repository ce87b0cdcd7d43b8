// `create test` records the results that the policies currently give, for the test's author to
// review.

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/output_file.h"
#include "cli/commands/create_parts.h"
#include "cli/commands/test_inputs.h"
#include "doc/edit.h"
#include "policy/common/kinds.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using doc::Value;

// Holds one entry of a test's `results`, without the list of resources. Resources for which these
// fields are equal share an entry.
struct RecordedResult {
  std::string policy, policy_kind, rule, kind, result, old, patched, generated;

  auto operator<=>(const RecordedResult&) const = default;
};

// Evaluates a new test's policies on its resources, and fills in the test's `results`.
class ResultRecorder {
 public:
  ResultRecorder(const Args& args, base::Arena& arena)
      : args_(args),
        arena_(arena),
        folder_(std::filesystem::path(args.create.output).parent_path()),
        sink_(nullptr, {.problems = stderr, .results = stdout}) {}

  base::Result<Value> Run(const Value& scaffold) {
    doc::MapBuilder builder(scaffold);
    for (const std::string_view field : {"policies", "resources", "paramResources"}) {
      const doc::Value* given = builder.Find(field);
      if (given == nullptr) continue;
      doc::ListBuilder paths(*given);
      for (Value& path : paths.items()) path = Text(FromTest(path.as_string()));
      builder.Set(field, paths.Build(arena_));
    }
    if (Value* values = builder.Find("variables")) *values = Text(FromTest(values->as_string()));
    const std::vector<std::string>& given = args_.create.options.at("old");
    const std::string old = given.empty() ? "" : FromTest(given.back());
    if (is_incomplete_) return scaffold;

    input::Document source;
    source.root = builder.Build(arena_);
    const pipeline::TestSource::Document document(source);
    testfile::Problems problems;
    testfile::TestFile test = testfile::DecodeTest(document.root, problems);
    testfile::Expectation update;
    update.old_resources = old;
    update.operation = "UPDATE";
    if (!old.empty()) test.results.push_back(update);
    TestInputs inputs(test, document, folder_.string(), args_, sink_);
    inputs.Load();
    inputs.Evaluate();
    if (sink_.errors() != 0) return base::Error(base::ErrorCode::kInvalid, "no test was written");

    const std::vector<testfile::Subject>& subjects = inputs.runs().at("").triggers;
    std::set<std::string> updated;
    if (!old.empty()) {
      for (const testfile::Subject& subject : inputs.runs().at(update.run()).triggers) {
        updated.insert(subject.Key());
        Record(subject, old);
      }
    }
    for (const testfile::Subject& subject : subjects) {
      if (!updated.contains(subject.Key())) Record(subject, "");
    }
    if (results_.empty()) {
      sink_.Warning(
          {base::ErrorCode::kNotFound, "no policy matches a resource: no results were filled in"});
      return builder.Build(arena_);
    }
    doc::ListBuilder results;
    for (const auto& [result, named] : results_) results.Add(Entry(result, named, subjects));
    builder.Set("results", results.Build(arena_));
    PC_TRY(WriteObjects());
    std::fputs("the results are what the policies say today: review them\n", stderr);
    return builder.Build(arena_);
  }

 private:
  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }

  // Returns `path` relative to the test's directory, as a test file requires. The given path may be
  // relative to that directory or to the working directory.
  std::string FromTest(std::string_view path) {
    std::error_code error;
    if (std::filesystem::exists(folder_ / path, error)) return std::string(path);
    if (std::filesystem::exists(path, error)) {
      return std::filesystem::proximate(std::filesystem::absolute(path, error),
                                        std::filesystem::absolute(folder_, error), error)
          .string();
    }
    sink_.Warning({base::ErrorCode::kNotFound,
                   std::string(path) + " does not exist: no results were filled in"});
    is_incomplete_ = true;
    return {};
  }

  void Record(const testfile::Subject& subject, const std::string& old) {
    for (const testfile::Response& response : subject.responses) {
      const policy::PolicyKind* kind = policy::FindPolicyKind(response.policy_kind);
      const std::string ns = response.policy_ns.empty() ? "" : response.policy_ns + "/";
      const auto file = [&](const std::string& what, const Value& object) {
        const std::string name =
            what + (ns.empty() ? "" : response.policy_ns + "-") + response.policy + ".yaml";
        if (!args_.create.output.empty()) objects_[name].insert(yaml::ToString(object));
        return args_.create.output.empty() ? std::string() : name;
      };
      for (const testfile::RuleResponse& rule : response.rules) {
        RecordedResult result;
        result.policy = ns + response.policy;
        if (kind != nullptr && !kind->has_rules) result.policy_kind = kind->name;
        if (response.has_rules) result.rule = rule.rule;
        result.kind = subject.kind;
        result.result = policy::OutcomeName(rule.outcome);
        result.old = old;
        if (rule.outcome == policy::Outcome::kError) {
          sink_.Warning({base::ErrorCode::kInvalid, "the result of " + result.policy + " for " +
                                                        subject.kind + " " + subject.name +
                                                        " is an error: " + rule.message});
        }
        if (rule.mutates && rule.outcome == policy::Outcome::kPass)
          result.patched = file("patched-", response.object);
        for (const Value& object : rule.generated) result.generated = file("generated-", object);
        std::vector<const testfile::Subject*>& named = results_[result];
        if (named.empty() || named.back() != &subject) named.push_back(&subject);
      }
    }
  }

  Value Entry(const RecordedResult& result, const std::vector<const testfile::Subject*>& named,
              const std::vector<testfile::Subject>& all) {
    doc::MapBuilder entry;
    const auto set = [&](std::string_view field, std::string_view text) {
      if (!text.empty()) entry.Set(field, Text(text));
    };
    set("policy", result.policy);
    set("rule", result.rule);
    if (std::string_view kind = result.policy_kind; !kind.empty()) {
      if (kind.starts_with("Namespaced")) kind.remove_prefix(std::string_view("Namespaced").size());
      entry.Set(arena_.Join({"is", kind}), Value::Bool(true));
    }
    set("kind", result.kind);
    doc::ListBuilder names;
    doc::ListBuilder specs;
    for (const testfile::Subject* subject : named) {
      // A name in `resources` selects objects of every kind, so an object that shares its name with
      // another must be listed in `resourceSpecs`.
      const bool is_shared = std::ranges::any_of(all, [&](const testfile::Subject& other) {
        return other.name == subject->name && !other.SameObject(*subject) &&
               (other.ns == subject->ns || subject->ns.empty());
      });
      if (is_shared) {
        specs.Add(SpecOfSubject(*subject));
      } else {
        names.Add(Text((subject->ns.empty() ? "" : subject->ns + "/") + subject->name));
      }
    }
    entry.Set("resources", names.Build(arena_));
    if (specs.size() != 0) entry.Set("resourceSpecs", specs.Build(arena_));
    set("oldResources", result.old);
    set("patchedResources", result.patched);
    set("generatedResource", result.generated);
    set("result", result.result);
    return entry.Build(arena_);
  }

  Value SpecOfSubject(const testfile::Subject& subject) {
    const schema::GroupVersion version = schema::ParseApiVersion(subject.api_version);
    doc::MapBuilder spec;
    for (const auto& [field, text] :
         {std::pair<std::string_view, std::string_view>("group", version.group),
          {"version", version.version},
          {"kind", subject.kind},
          {"namespace", subject.ns},
          {"name", subject.name}}) {
      if (!text.empty()) spec.Set(field, Text(text));
    }
    return spec.Build(arena_);
  }

  base::Result<void> WriteObjects() const {
    std::error_code ignored;  // an error here shows up when the files are written
    for (const auto& [name, objects] : objects_) {
      if (std::filesystem::exists(folder_ / name, ignored))
        return base::OutputError((folder_ / name).string(), "the file exists already");
    }
    if (!folder_.empty()) std::filesystem::create_directories(folder_, ignored);
    for (const auto& [name, objects] : objects_) {
      std::string text;
      for (const std::string& object : objects)
        text.append(text.empty() ? "" : "---\n").append(object);
      PC_TRY(base::WriteWhole((folder_ / name).string(), text));
    }
    return {};
  }

  const Args& args_;
  base::Arena& arena_;
  std::filesystem::path folder_;
  DiagnosticSink sink_;
  bool is_incomplete_ = false;
  std::map<RecordedResult, std::vector<const testfile::Subject*>> results_;
  // The mutated and generated objects as YAML, keyed by the name of the file to write.
  std::map<std::string, std::set<std::string>> objects_;
};

}  // namespace

base::Result<Value> WithCurrentResults(const Value& test, const Args& args, base::Arena& arena) {
  return ResultRecorder(args, arena).Run(test);
}

}  // namespace portcullis::cli
