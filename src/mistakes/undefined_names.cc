#include "mistakes/undefined_names.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "guide/jmespath_defaults.h"
#include "guide/variable_help.h"
#include "jmespath/jmespath.h"
#include "model/field_names.h"
#include "model/policy.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/template.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;
namespace classic = policy::kyverno::classic;

// Checks one rule, or the spec of a cleanup policy or an exception.
class UndefinedNameFinder {
 public:
  UndefinedNameFinder(const input::Document& document, const guide::Members& object,
                      base::ErrorList& out)
      : document_(document), object_(object), out_(out) {}

  void Define(const Value& rule) {
    // A context entry named `a.b` defines a member of `a`, so `a` is defined too.
    for (const std::string_view name : classic::NamesDefinedBy(model::DecodeRule(rule)))
      defined_.emplace_back(name.substr(0, name.find('.')));
  }

  void Check(const Value& part, const std::string& path) {
    base::Arena arena;
    const variables::Template whole = variables::Template::Compile(part, {}, arena);
    for (const variables::Hole& hole : whole.holes()) {
      if (hole.expression != nullptr && !classic::ReadsAttestation(hole.path))
        CheckExpression(*hole.expression, policy::Child(path, classic::FieldPath(part, hole.path)));
    }
    CheckWithoutBraces(part, path);
  }

 private:
  // Checks the expressions that are written without `{{ }}`: the `list` of a loop, and the
  // `jmesPath` of a context variable that has no `value`.
  void CheckWithoutBraces(const Value& scope, const std::string& path) {
    CheckText(scope.StringAt("list"), policy::Child(path, "list"));
    const std::span<const Value> entries = doc::Items(scope, "context");
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const Value variable = doc::MapAt(entries[i], "variable");
      if (!doc::FieldAt(variable, "value").is_null()) continue;
      CheckText(variable.StringAt("jmesPath"),
                policy::Index(policy::Child(path, "context"), i) + ".variable.jmesPath");
    }
    for (const char* body : {"validate", "mutate", "generate"}) {
      if (const Value part = doc::FieldAt(scope, body); part.is_map())
        CheckWithoutBraces(part, policy::Child(path, body));
    }
    for (const std::string_view list : {std::string_view(model::field::kForeach), {"targets"}}) {
      const std::span<const Value> items = doc::Items(scope, list);
      for (std::size_t i = 0; i < items.size(); ++i)
        CheckWithoutBraces(items[i], policy::Index(policy::Child(path, list), i));
    }
  }

  void CheckText(std::string_view text, const std::string& path) {
    // Skip a text that contains a variable, because its names depend on the variable's value.
    if (text.empty() || text.contains("{{")) return;
    if (const auto parsed = jmespath::Expression::Parse(text); parsed.ok())
      CheckExpression(*parsed, path);
  }

  void CheckExpression(const jmespath::Expression& expression, const std::string& path) {
    for (const std::string& name : expression.root_members()) {
      // JMESPath reads the `null` of `x == null` as a name without a value, which is what the
      // author means.
      if (name == "null" || classic::IsOfElement(name) || std::ranges::count(defined_, name) != 0)
        continue;
      base::Error& warning =
          out_.emplace_back(base::ErrorCode::kUnknownField,
                            "nothing defines the name \"" + name + "\", so it has no value", path);
      base::SetHint(warning, guide::HelpForUndefinedName(
                                 expression.text(), name, defined_,
                                 guide::VariablesAt(document_.root,
                                                    doc::ParsePath(path).value_or({}), object_)));
      warning.span = world::LocateError(document_, warning);
    }
  }

  const input::Document& document_;
  const guide::Members& object_;
  base::ErrorList& out_;
  std::vector<std::string> defined_ = {
      "request", "images", "image", "target", "serviceAccountName", "serviceAccountNamespace"};
};

}  // namespace

base::ErrorList FindUndefinedNames(const input::Document& policy, const doc::Path& part,
                                   const guide::Members& object) {
  base::ErrorList out;
  const Value rule = doc::ValueAt(policy.root, part);
  UndefinedNameFinder finder(policy, object, out);
  finder.Define(rule);
  finder.Check(rule, doc::RenderPath(part));
  return out;
}

base::ErrorList FindUndefinedNamesOfConditions(const input::Document& exception,
                                               std::span<const Value> policies,
                                               const guide::Members& object) {
  base::ErrorList out;
  UndefinedNameFinder finder(exception, object, out);
  for (const Value& policy : policies) {
    const Value spec = doc::MapAt(policy, "spec");
    for (const Value& rule : doc::Items(spec, "rules")) finder.Define(rule);
  }
  finder.Check(doc::MapAt(exception.root, "spec"), "spec");
  return out;
}

}  // namespace portcullis::mistakes
