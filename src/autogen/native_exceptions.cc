// Translates PolicyExceptions into CEL for a native policy (a ValidatingAdmissionPolicy or
// MutatingAdmissionPolicy), because the API server knows nothing of PolicyExceptions.

#include <algorithm>

#include "autogen/failing_conditions.h"
#include "autogen/mover.h"
#include "autogen/native.h"
#include "autogen/native_fields.h"
#include "cel/check/schema_types.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "model/exception.h"

namespace portcullis::autogen {

using cel::TokenType;

namespace {

// Returns `text` as a CEL string literal.
std::string Quoted(std::string_view text) {
  std::string quoted = "'";
  for (const char c : text) {
    if (c == '\\' || c == '\'') quoted += '\\';
    if (c == '\n') {
      quoted += "\\n";
    } else if (c == '\r') {
      quoted += "\\r";
    } else {
      quoted += c;
    }
  }
  return quoted + "'";
}

std::string ListLiteral(std::span<const doc::Value> items) {
  std::string list = "[";
  for (const doc::Value& item : items) {
    if (!item.is_string()) continue;
    if (list.size() > 1) list += ", ";
    list += Quoted(item.as_string());
  }
  return list + "]";
}

bool IgnoresFailures(const doc::Value& policy) {
  return model::CelSpec::Of(policy).ignores_errors();
}

// All conditions of an exception, joined with `&&`.
struct Conjunction {
  std::string expression;  // empty if there are no conditions
  std::string name;        // the condition's name, used only if `count` is 1
  std::size_t count = 0;
};

Conjunction ConditionsOf(const doc::Value& spec) {
  Conjunction all;
  const auto add = [&](std::span<const doc::Value> items) {
    for (const doc::Value& item : items) {
      const std::string_view expression = item.StringAt("expression");
      if (expression.empty()) continue;
      if (!all.expression.empty()) all.expression += " && ";
      all.expression += Parenthesised(expression);
      all.name = item.StringAt("name");
      ++all.count;
    }
  };
  add(model::CelSpec(spec).match_conditions());
  add(model::CelSpec(spec).validations());
  return all;
}

// Returns why a native policy cannot express the exception, or "" if it can.
std::string WhyNotNative(const doc::Value& exception) {
  const doc::Value spec = doc::FieldAt(exception, "spec");
  const model::Exception decoded = model::DecodeException(exception);
  if (decoded.containers)
    return " is for single containers, which a native policy cannot leave out";
  if (decoded.ends())
    return " expires, and a native policy cannot; it has expiresAt or a time to live";
  if (const std::string field = UntranslatedExceptionField(exception); !field.empty())
    return " has " + field + ", which a native policy cannot express";
  for (const doc::Value& control : model::CelSpec(spec).validations()) {
    const std::string_view source = control.StringAt("expression");
    for (const cel::Token& token : Tokenize(source)) {
      if (token.type != TokenType::kIdentifier) continue;
      const std::string_view name = token.Text(source);
      if (const std::string field = cel::UnescapeProperty(name);
          name == "variables" || (!field.empty() && field != name))
        return " reads variables or escaped fields, which a native match condition cannot";
    }
  }
  return {};
}

// Returns why a native policy cannot reproduce the exception exactly (Fidelity::kExact), or "" if
// it can.
std::string WhyNotExact(const doc::Value& spec, const doc::Value& policy) {
  if (!model::CelSpec(spec).validations().empty())
    return " has validations, whose messages a native policy cannot show";
  if (!spec.StringAt("evaluationMode").empty())
    return " has evaluationMode, which a native policy cannot express";
  if (policy.StringAt("kind") == "MutatingPolicy" &&
      doc::Items(spec, "images").size() + doc::Items(spec, "allowedValues").size() != 0)
    return " has images or allowedValues, which are translated only for validations";
  if (!model::CelSpec(spec).match_conditions().empty() && IgnoresFailures(policy))
    return " has matchConditions, whose failure would skip a policy with failurePolicy Ignore";
  return {};
}

// Appends `items` as a list literal to the CEL concatenation `sum`. If there is a `condition`, the
// items count only when it is true.
void AddList(std::string& sum, std::span<const doc::Value> items, const std::string& condition) {
  if (items.empty()) return;
  if (!sum.empty()) sum += " + ";
  sum += condition.empty() ? ListLiteral(items)
                           : "(" + condition + " ? " + ListLiteral(items) + " : [])";
}

}  // namespace

bool IsExceptionOf(const doc::Value& exception, const doc::Value& policy) {
  return model::DecodeException(exception).Names(model::PolicyId::Of(policy));
}

FoldedExceptions FoldExceptions(const doc::Value& policy, std::span<const doc::Value> exceptions,
                                Fidelity fidelity) {
  FoldedExceptions folded;
  for (const doc::Value& exception : exceptions) {
    if (!IsExceptionOf(exception, policy)) continue;
    const doc::Value* spec = exception.Find("spec");
    const doc::Value* own = exception.Find("metadata");
    const std::string own_name(own == nullptr ? "" : own->StringAt("name"));
    const std::string title = "the exception \"" + own_name + "\"";
    std::string why = WhyNotNative(exception);
    if (why.empty() && fidelity == Fidelity::kExact) why = WhyNotExact(*spec, policy);
    if (!why.empty()) {
      folded.refusals.push_back(title + why);
      continue;
    }
    if (const std::string_view mode = spec->StringAt("evaluationMode");
        !mode.empty() && mode != "Kubernetes") {
      folded.warnings.push_back(title + " is for another evaluation mode, and is left out");
      continue;
    }
    const Conjunction all = ConditionsOf(*spec);
    const std::span<const doc::Value> images = doc::Items(*spec, "images");
    const std::span<const doc::Value> values = doc::Items(*spec, "allowedValues");
    if (!model::CelSpec(*spec).validations().empty()) {
      folded.warnings.push_back(title + " has validations whose messages are not shown");
    }
    if (spec->StringAt("reportResult") == "pass") {
      folded.warnings.push_back(title +
                                " sets reportResult, but native policies do not produce reports");
    }
    if (all.count != 0 && MayFail(all.expression, policy)) {
      if (fidelity != Fidelity::kExact && policy.StringAt("kind") == "ValidatingPolicy" &&
          images.empty() && values.empty() && !IgnoresFailures(policy)) {
        folded.alternatives.push_back(all.expression);
      } else {
        folded.refusals.push_back(title +
                                  " may fail to evaluate; make every step to a field optional, as "
                                  "in object.?metadata.?labels.?role.orValue('')");
      }
      continue;
    }
    if (images.empty() && values.empty()) {
      Exemption exemption;
      exemption.name = all.count == 1 && !all.name.empty() ? all.name : own_name;
      exemption.expression = all.count == 0   ? "false"
                             : all.count == 1 ? "!" + all.expression
                                              : "!(" + all.expression + ")";
      folded.exemptions.push_back(std::move(exemption));
      continue;
    }
    AddList(folded.allowed_images, images, all.expression);
    AddList(folded.allowed_values, values, all.expression);
  }
  for (std::string* list : {&folded.allowed_images, &folded.allowed_values}) {
    if (list->empty()) *list = "[]";
  }
  return folded;
}

std::string WithoutExceptions(std::string_view expression, std::string_view images,
                              std::string_view values) {
  const std::vector<cel::Token> tokens = Tokenize(expression);
  SourceEdits edits(expression);
  for (std::size_t i = 0; i + 2 < tokens.size(); ++i) {
    if (tokens[i].type != TokenType::kIdentifier || tokens[i].Text(expression) != "exceptions" ||
        tokens[i + 1].type != TokenType::kDot || (i > 0 && tokens[i - 1].type == TokenType::kDot)) {
      continue;
    }
    const std::string_view field = tokens[i + 2].Text(expression);
    if (field == "allowedImages") {
      edits.Add({tokens[i].begin, tokens[i + 2].end, std::string(images)});
    } else if (field == "allowedValues") {
      edits.Add({tokens[i].begin, tokens[i + 2].end, std::string(values)});
    }
  }
  return edits.Render(0, static_cast<std::uint32_t>(expression.size()));
}

}  // namespace portcullis::autogen
