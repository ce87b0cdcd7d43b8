// Rewrites a kyverno-test.yaml so that its `results` refer to the converted CEL policies. It first
// runs trial entries (probes) to learn which new policy applies to each resource.

#include "convert/test_files.h"

#include <algorithm>
#include <set>

#include "analysis/analysis.h"
#include "convert/check.h"
#include "convert/rules/documents.h"
#include "convert/test_values.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "testfile/test_file.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// Returns the operation that the variables in a field of `owner` set, or null.
Value OperationIn(const Value& owner, std::string_view field) {
  const testfile::ValueMap variables = testfile::DecodeVariables(doc::MapAt(owner, field));
  const auto found = variables.find(kOperationValue);
  return found == variables.end() ? Value::Null() : found->second;
}

constexpr std::string_view kNoResult = "none";  // the policy does not match the resource

base::Error Unconvertible(std::string reason, std::string path) {
  return {base::ErrorCode::kUnsupported, std::move(reason), std::move(path)};
}

std::string_view LastSegment(std::string_view name) { return name.substr(name.rfind('/') + 1); }

Value NamespaceNamed(std::string_view name, const Value& labels, base::Arena& arena) {
  return MapWithoutEmptyContainers(
      arena, {{"apiVersion", Value::String("v1")},
              {"kind", Value::String("Namespace")},
              {"metadata", MapWithoutEmptyContainers(
                               arena, {{"name", Value::String(name)}, {"labels", labels}})}});
}

class TestConverter {
 public:
  TestConverter(const TestToConvert& test, base::Arena& arena) : test_(test), arena_(arena) {}

  base::Result<Value> Run(const Value& context, const TestRunner& run) {
    if (!doc::Items(test_.test, "checks").empty())
      return Unconvertible("checks read the results of classic rules", "checks");
    const auto results = doc::Items(test_.test, "results");
    for (std::size_t i = 0; i < results.size(); ++i) PC_TRY(Add(results[i], Indexed("results", i)));
    for (const testfile::Row& row : run({WithResults(probes_), context})) NoteActual(row);
    for (const TestCase& one : cases_) Append(one);
    return WithResults(results_);
  }

 private:
  // One resource of one entry in the classic test's `results`.
  struct TestCase {
    Value result;
    std::string name;
    // The new policies that the rule has become: there may be one for each action, or for each
    // group of kinds. The list is empty if the result is not about a classic policy.
    std::vector<const NewPolicy*> candidates;
    // The index in `probes_` of the first candidate's trial result. The other candidates' follow
    // it.
    std::size_t first_probe = 0;
  };

  Value WithResults(const std::vector<Value>& results) const {
    doc::MapBuilder out(test_.test);
    // Add `apiVersion` and `kind` to an old Test, because Kyverno 1.19 refuses a Test without them.
    if (out.Find("kind") == nullptr) {
      out.Set("apiVersion", Value::String("cli.kyverno.io/v1alpha1"));
      out.Set("kind", Value::String("Test"));
    }
    if (out.Find("metadata") == nullptr && out.Find("name") != nullptr)
      out.Set("metadata",
              MapWithoutEmptyContainers(arena_, {{"name", doc::FieldAt(test_.test, "name")}}));
    out.Remove("name");
    out.Remove("variables");
    out.Remove("values");
    out.Set("results", doc::MakeList(arena_, results));
    const Value values = MapWithoutEmptyContainers(
        arena_, {{"globalValues",
                  MapWithoutEmptyContainers(
                      arena_, {{kOperationValue, OperationIn(test_.values, "globalValues")}})},
                 {"namespaceSelector", doc::FieldAt(test_.values, "namespaceSelector")},
                 {"namespaces", Namespaces()},
                 {"subresources", doc::FieldAt(test_.values, "subresources")}});
    if (values.size() != 0) out.Set("values", values);
    return out.Build(arena_);
  }

  static std::string TextOf(const TestToConvert& test) {
    std::string text = test.exceptions;
    for (const auto& [name, conversion] : test.policies) text += conversion->text;
    return text;
  }

  bool ReadsNamespace() const {
    const LoadedPolicies loaded(TextOf(test_), {});
    return std::ranges::any_of(loaded.documents(), [](const Value& document) {
      return std::ranges::any_of(analysis::RulesOf(document), [](const analysis::Rule& rule) {
        return rule.reads.contains("namespaceObject");
      });
    });
  }

  // Returns the `namespaces` for the test's values. If the new policies read the Namespace and the
  // test supplies no Namespaces, cluster resources or context, it makes up those of the test's
  // resources. Kyverno's CLI invents a resource's Namespace only for classic rules.
  Value Namespaces() const {
    const bool gives_some = !doc::FieldAt(test_.values, "namespaces").is_null() ||
                            !doc::FieldAt(test_.values, "namespaceSelector").is_null() ||
                            test_.test.Find("clusterResources") != nullptr ||
                            test_.test.Find("context") != nullptr;
    if (gives_some || !ReadsNamespace()) return doc::FieldAt(test_.values, "namespaces");
    std::set<std::string_view> names;
    for (const Value& resource : test_.resources) {
      if (resource.StringAt("kind") == "Namespace") return {};
      names.insert(MapAt(resource, "metadata").StringAt("namespace", "default"));
    }
    doc::ListBuilder out;
    for (const std::string_view name : names) out.Add(NamespaceNamed(name, {}, arena_));
    return out.Build(arena_);
  }

  // Returns the operation that the test's values set for this resource, which may be empty. If the
  // values do not list the resource, it returns the operation of `result`.
  std::string_view OwnOperation(const Value& result, std::string_view resource) const {
    for (const Value& policy : doc::Items(test_.values, "policies")) {
      if (policy.StringAt("name") != LastSegment(result.StringAt("policy"))) continue;
      for (const Value& entry : doc::Items(policy, "resources")) {
        if (entry.StringAt("name") != LastSegment(resource)) continue;
        const Value operation = OperationIn(entry, "values");
        return operation.is_string() ? operation.as_string() : "";
      }
    }
    return result.StringAt("operation");
  }

  // Records what a new policy actually returned. One name can match several resources, and if their
  // results differ, "" is recorded.
  void NoteActual(const testfile::Row& row) {
    const std::string_view result = row.is_excluded ? kNoResult : row.actual;
    std::string& known = actual_.try_emplace(row.path, kNoResult).first->second;
    if (result != kNoResult) known = known == kNoResult || known == result ? result : "";
  }

  // Returns what the new policy returned in the trial with index `probe`, or "" if that is not
  // known.
  std::string_view Actual(std::size_t probe) const {
    const auto found = actual_.find(Indexed("results", probe));
    return found == actual_.end() ? std::string_view() : found->second;
  }

  // Returns the result that the converted test expects. CEL policies pass some objects that classic
  // rules skip, and report `fail` where those report `error`. No other expectation follows
  // `actual`, so a test that fails after the conversion shows a real difference.
  static std::string_view Expected(const Value& result, const NewPolicy& policy,
                                   std::string_view actual) {
    const auto admits = [](std::string_view word) { return word == "pass" || word == "skip"; };
    const std::string_view classic = result.StringAt("result");
    if (classic == "warn") return "fail";
    const bool expects_patch =
        result.Find("patchedResources") != nullptr || result.Find("patchedResource") != nullptr;
    if (actual == kNoResult && expects_patch) return classic;
    if (actual == kNoResult) actual = "skip";
    // For a GeneratingPolicy, `skip` instead of `pass` means that an object is no longer generated,
    // so the old expectation stays.
    if (policy.kind.ends_with("GeneratingPolicy") && actual == "skip")
      return classic == "error" ? actual : classic;
    return (admits(classic) && admits(actual)) || (classic == "error" && actual == "fail")
               ? actual
               : classic;
  }

  // Returns the entry of `results` for a new policy, without its `resources`.
  Value EntryFor(const Value& result, const NewPolicy& policy, const std::string& name,
                 std::string_view expected) const {
    doc::MapBuilder entry(result);
    entry.Remove("rule");
    entry.Remove("resource");
    entry.Remove("resources");
    const std::string_view written = result.StringAt("policy");
    const std::string_view ns = written.substr(0, written.size() - LastSegment(written).size());
    const bool is_namespaced = policy.kind.starts_with("Namespaced");
    entry.Set("policy", Value::String(arena_.Join({is_namespaced ? ns : "", policy.name})));
    entry.Set(Value::String(arena_.Join(
                  {"is", std::string_view(policy.kind).substr(is_namespaced ? 10 : 0)})),
              Value::Bool(true));
    entry.Set("result", doc::MakeString(arena_, expected));
    if (const std::string_view operation = OwnOperation(result, name); !operation.empty())
      entry.Set("operation", Value::String(operation));
    return entry.Build(arena_);
  }

  // Returns a trial entry of `results`, which is run only to learn what the new policy returns.
  Value ProbeFor(const Value& result, const NewPolicy& policy, const std::string& name) const {
    doc::MapBuilder probe(EntryFor(result, policy, name, "skip"));
    probe.Remove("patchedResource");
    probe.Remove("patchedResources");
    if (!name.empty()) probe.Set("resources", doc::MakeStringList(arena_, {name}));
    return probe.Build(arena_);
  }

  void Append(const TestCase& one) {
    const auto& [result, name, candidates, first_probe] = one;
    if (candidates.empty()) return results_.push_back(result);
    std::size_t chosen = 0;  // the first candidate that applies to the resource
    for (std::size_t i = candidates.size(); i-- > 0;) {
      const std::string_view actual = Actual(first_probe + i);
      if (actual != "skip" && actual != kNoResult) chosen = i;
    }
    const NewPolicy& policy = *candidates[chosen];
    const Value common =
        EntryFor(result, policy, name, Expected(result, policy, Actual(first_probe + chosen)));
    // Resources with the same expectation share one entry of `results`.
    const auto same = std::ranges::find_if(results_, [&](const Value& other) {
      return doc::DataEqual(doc::WithoutEntry(arena_, other, "resources"), common);
    });
    std::vector<std::string> names =
        same == results_.end() ? std::vector<std::string>() : doc::StringsAt(*same, "resources");
    if (std::ranges::count(names, name) == 0) names.push_back(name);
    (same == results_.end() ? results_.emplace_back() : *same) =
        name.empty()
            ? common
            : doc::WithEntry(arena_, common, "resources", doc::MakeStringList(arena_, names));
  }

  base::Result<void> Add(const Value& result, const std::string& path) {
    const auto* conversion = PolicyOfResult(test_, result);
    if (conversion == nullptr) {
      cases_.push_back({result, {}, {}});
      return {};
    }
    std::vector<const NewPolicy*> candidates;
    const std::string_view rule = result.StringAt("rule");
    for (const NewPolicy& policy : conversion->second->policies) {
      if (rule.empty() || std::ranges::count(policy.rules, rule) != 0)
        candidates.push_back(&policy);
    }
    std::ranges::stable_partition(candidates, [&](const NewPolicy* policy) {
      return std::ranges::count(policy->kinds, LastSegment(result.StringAt("kind"))) != 0;
    });
    if (candidates.empty())
      return Unconvertible("the policy has no rule " + std::string(rule), path + ".rule");
    std::vector<std::string> names = doc::StringsAt(result, "resources");
    if (names.empty()) names.emplace_back(result.StringAt("resource"));
    for (const std::string& name : names) {
      cases_.push_back({result, name, candidates, probes_.size()});
      for (const NewPolicy* policy : candidates) probes_.push_back(ProbeFor(result, *policy, name));
    }
    return {};
  }

  const TestToConvert& test_;
  base::Arena& arena_;
  std::vector<TestCase> cases_;
  std::vector<Value> probes_;
  // The actual result of each trial entry, by its path, such as "results[0]".
  std::map<std::string, std::string> actual_;
  std::vector<Value> results_;
};

}  // namespace

base::Result<std::vector<ConvertedTest>> ConvertTest(const TestToConvert& test,
                                                     const Options& options, const TestRunner& run,
                                                     base::Arena& arena) {
  const LoadedPolicies kinds(std::string(), options.crds);
  PC_ASSIGN(const std::vector<TestToConvert> parts,
            WithValuesAsObjects(test, kinds.snapshot(), arena));
  std::vector<ConvertedTest> out;
  for (const TestToConvert& part : parts) {
    std::string name(
        MapAt(part.test, "metadata").StringAt("name", part.test.StringAt("name", "test")));
    if (!out.empty()) name += "-" + std::to_string(out.size() + 1);
    const Value context =
        part.context.empty()
            ? Value()
            : MapWithoutEmptyContainers(
                  arena,
                  {{"apiVersion", Value::String("cli.kyverno.io/v1alpha1")},
                   {"kind", Value::String("Context")},
                   {"metadata",
                    MapWithoutEmptyContainers(arena, {{"name", doc::MakeString(arena, name)}})},
                   {"spec", MapWithoutEmptyContainers(
                                arena, {{"resources", doc::MakeList(arena, part.context)}})}});
    PC_ASSIGN(Value converted, TestConverter(part, arena).Run(context, run));
    if (!out.empty()) {
      converted = doc::SetAt(arena, converted, doc::Path{"metadata", "name"},
                             doc::MakeString(arena, name), {.create_parents = true})
                      .value_or(converted);
    }
    out.push_back({doc::DeepCopy(arena, converted), doc::DeepCopy(arena, context)});
  }
  return out;
}

}  // namespace portcullis::convert
