#include "convert/test_files.h"

#include <algorithm>
#include <array>
#include <set>

#include "analysis/analysis.h"
#include "convert/check.h"
#include "convert/rules/documents.h"
#include "convert/test_values.h"
#include "convert/yaml_text.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "engine/manifest.h"

namespace portcullis::convert {
namespace {

using doc::Value;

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
  TestConverter(const TestToConvert& test, const Options& options, base::Arena& arena)
      : test_(test),
        arena_(arena),
        loaded_(TextOf(test) + ObjectsText(test, arena), options.crds) {}

  std::size_t failing() const { return failing_; }

  base::Result<Value> Run() {
    if (!doc::Items(test_.test, "checks").empty())
      return Unconvertible("checks read the results of classic rules", "checks");
    const auto results = doc::Items(test_.test, "results");
    for (std::size_t i = 0; i < results.size(); ++i) PC_TRY(Add(results[i], Indexed("results", i)));
    doc::MapBuilder out(test_.test);
    // Kyverno 1.19 refuses the old form.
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
    out.Set("results", doc::MakeList(arena_, results_));
    const Value values = MapWithoutEmptyContainers(
        arena_, {{"globalValues",
                  MapWithoutEmptyContainers(
                      arena_, {{kOperationValue, doc::FieldAt(MapAt(test_.values, "globalValues"),
                                                              kOperationValue)}})},
                 {"namespaceSelector", doc::FieldAt(test_.values, "namespaceSelector")},
                 {"namespaces", Namespaces()},
                 {"subresources", doc::FieldAt(test_.values, "subresources")}});
    if (values.size() != 0) out.Set("values", values);
    return out.Build(arena_);
  }

 private:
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

  // The Namespaces of the test's resources as its values describe them, and its context.
  static std::string ObjectsText(const TestToConvert& test, base::Arena& arena) {
    std::map<std::string_view, Value> namespaces;
    for (const Value& resource : test.resources) {
      const std::string_view name = MapAt(resource, "metadata").StringAt("namespace", "default");
      namespaces[name] = NamespaceNamed(name, {}, arena);
    }
    for (const Value& resource : test.resources) {
      if (resource.StringAt("kind") == "Namespace")
        namespaces[MapAt(resource, "metadata").StringAt("name")] = resource;
    }
    for (const Value& entry : doc::Items(test.values, "namespaceSelector"))
      namespaces[entry.StringAt("name")] =
          NamespaceNamed(entry.StringAt("name"), doc::FieldAt(entry, "labels"), arena);
    for (const Value& entry : doc::Items(test.values, "namespaces")) {
      const Value metadata = MapAt(entry, "metadata");
      namespaces[metadata.StringAt("name")] =
          doc::WithEntry(arena, NamespaceNamed({}, {}, arena), "metadata", metadata);
    }
    std::string text;
    for (const auto& [name, one] : namespaces) text += "---\n" + PolicyYaml(one);
    for (const Value& one : test.context) text += "---\n" + PolicyYaml(one);
    return text;
  }

  // Kyverno's CLI makes up the Namespace of a resource for classic rules only.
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

  // Of one resource, if the values give it an operation of its own.
  std::string_view OwnOperation(const Value& result, std::string_view resource) const {
    for (const Value& policy : doc::Items(test_.values, "policies")) {
      if (policy.StringAt("name") != LastSegment(result.StringAt("policy"))) continue;
      for (const Value& entry : doc::Items(policy, "resources")) {
        if (entry.StringAt("name") == LastSegment(resource))
          return MapAt(entry, "values").StringAt(kOperationValue);
      }
    }
    return result.StringAt("operation");
  }

  // What the new policy says about the resource; empty if that is not known.
  std::string_view Actual(const Value& result, const NewPolicy& policy,
                          std::string_view name) const {
    std::string_view operation = OwnOperation(result, name);
    if (operation.empty())
      operation = MapAt(test_.values, "globalValues").StringAt(kOperationValue);
    const Value* resource = ResourceOfResult(test_, result, name);
    if (resource == nullptr) return {};
    engine::ManifestOptions options;
    options.facts.operation = match::ParseOperation(operation).value_or(match::Operation::kCreate);
    options.only = [&](const policy::PolicyInfo& info) { return info.name == policy.name; };
    const auto evaluated =
        engine::EvaluateManifest(loaded_.snapshot(), *resource, {}, arena_, options);
    if (!evaluated.ok()) return {};
    return evaluated->answer.rows.empty() ? kNoResult
                                          : policy::OutcomeName(evaluated->answer.rows[0].outcome);
  }

  // CEL policies pass some objects that classic rules skip, and fail those on which they err.
  // No other expectation changes, so a test that fails after the conversion shows a difference.
  static std::string_view Expected(std::string_view classic, std::string_view actual) {
    const auto admits = [](std::string_view word) { return word == "pass" || word == "skip"; };
    if (classic == "warn") return "fail";
    if (actual == kNoResult) actual = "skip";
    return (admits(classic) && admits(actual)) || (classic == "error" && actual == "fail")
               ? actual
               : classic;
  }

  void Append(const Value& result, const NewPolicy& policy, const std::string& name) {
    const std::string_view actual = Actual(result, policy, name);
    const std::string_view expected = Expected(result.StringAt("result"), actual);
    if (knows_inputs_ && !actual.empty() && expected != (actual == kNoResult ? "skip" : actual))
      ++failing_;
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
    entry.Set("result", Value::String(expected));
    if (const std::string_view operation = OwnOperation(result, name); !operation.empty())
      entry.Set("operation", Value::String(operation));
    const Value common = entry.Build(arena_);
    // Resources with one expectation share an entry.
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
      results_.push_back(result);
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
      // A rule may have become one policy for each action, or for each group of kinds.
      const auto applying = std::ranges::find_if(candidates, [&](const NewPolicy* policy) {
        const std::string_view actual = Actual(result, *policy, name);
        return actual != "skip" && actual != kNoResult;
      });
      Append(result, applying != candidates.end() ? **applying : *candidates[0], name);
    }
    return {};
  }

  const TestToConvert& test_;
  base::Arena& arena_;
  LoadedPolicies loaded_;
  std::vector<Value> results_;
  // Whether `Actual` evaluates with all that the test gives.
  const bool knows_inputs_ = std::ranges::none_of(
      std::array{"context", "clusterResources", "userinfo", "paramResources", "targetResources",
                 "apiCallResponses", "globalContextEntries", "now"},
      [this](std::string_view field) { return test_.test.Find(field) != nullptr; });
  std::size_t failing_ = 0;
};

}  // namespace

base::Result<std::vector<ConvertedTest>> ConvertTest(const TestToConvert& test,
                                                     const Options& options, base::Arena& arena) {
  const LoadedPolicies kinds(std::string(), options.crds);
  PC_ASSIGN(const std::vector<TestToConvert> parts,
            WithValuesAsObjects(test, kinds.snapshot(), arena));
  std::vector<ConvertedTest> out;
  for (const TestToConvert& part : parts) {
    TestConverter converter(part, options, arena);
    PC_ASSIGN(Value converted, converter.Run());
    std::string name(MapAt(converted, "metadata").StringAt("name", "test"));
    if (!out.empty()) {
      name += "-" + std::to_string(out.size() + 1);
      converted = doc::SetAt(arena, converted, doc::Path{"metadata", "name"},
                             doc::MakeString(arena, name), {.create_parents = true})
                      .value_or(converted);
    }
    const Value context = MapWithoutEmptyContainers(
        arena,
        {{"apiVersion", Value::String("cli.kyverno.io/v1alpha1")},
         {"kind", Value::String("Context")},
         {"metadata", MapWithoutEmptyContainers(arena, {{"name", doc::MakeString(arena, name)}})},
         {"spec",
          MapWithoutEmptyContainers(arena, {{"resources", doc::MakeList(arena, part.context)}})}});
    out.push_back({doc::DeepCopy(arena, converted),
                   part.context.empty() ? Value() : doc::DeepCopy(arena, context),
                   converter.failing()});
  }
  return out;
}

}  // namespace portcullis::convert
