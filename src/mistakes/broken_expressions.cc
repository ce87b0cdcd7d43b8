#include "mistakes/broken_expressions.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "cel/check/env.h"
#include "cel/kyverno/libraries.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "guide/hyphenated_keys.h"
#include "jmespath/jmespath.h"
#include "model/expressions.h"
#include "model/field_names.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/scan.h"
#include "variables/template.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;

// Returns why a JMESPath expression cannot be evaluated, or an empty string if it can. An unknown
// function is accepted if its name contains the placeholder `stand_in`.
std::string ProblemOfQuery(std::string_view text, std::string_view stand_in = {}) {
  const auto parsed = jmespath::Expression::Parse(text);
  if (!parsed.ok()) return parsed.error().message;
  for (const std::string& name : parsed->unknown_functions()) {
    if (stand_in.empty() || !name.contains(stand_in)) return "there is no function " + name + "()";
  }
  return {};
}

// Works like ProblemOfQuery for an expression that contains `{{ }}` variables. Each variable may
// give a name, a number, an operator or nothing, so the expression is broken only if no such choice
// repairs it.
std::string ProblemAroundVariables(std::span<const variables::Piece> pieces) {
  constexpr std::string_view kStandIns[] = {"VARIABLE", "0", "==", ""};
  constexpr std::size_t kMostChoices = 4096;  // enough for six variables
  std::string first_problem;
  for (std::size_t choice = 0; choice <= kMostChoices; ++choice) {
    std::string text;
    std::size_t digits = choice;
    for (const variables::Piece& piece : pieces) {
      text += piece.hole.empty() ? std::string_view(piece.text)
                                 : kStandIns[digits % std::size(kStandIns)];
      if (!piece.hole.empty()) digits /= std::size(kStandIns);
    }
    if (digits != 0) return first_problem;  // all choices have been tried
    std::string problem = ProblemOfQuery(text, kStandIns[0]);
    if (problem.empty()) break;
    if (choice == 0) first_problem = std::move(problem);
  }
  return {};
}

// Returns true for the fields of a classic policy that hold plain data. A key such as `list` has no
// special meaning inside them.
bool HoldsClassicData(std::string_view field) {
  constexpr std::string_view kFields[] = {"additionalExtensions",
                                          "assert",
                                          "data",
                                          "default",
                                          "key",
                                          "pattern",
                                          "value",
                                          model::field::kAnyPattern,
                                          model::field::kMerge};
  return std::ranges::count(kFields, field) != 0;
}

// Returns true for maps whose keys the author chooses freely, in every kind of policy.
bool HasFreeKeys(std::string_view field) {
  return field == "matchLabels" || field == "annotations" || field == "properties" ||
         field == "reportProperties";
}

class BrokenExpressionFinder {
 public:
  BrokenExpressionFinder(const input::Document& document, const policy::LoadReport& report)
      : document_(document),
        report_(report),
        is_classic_(document.api_version.starts_with("kyverno.io/")) {}

  base::ErrorList Find() {
    const Value spec = doc::MapAt(document_.root, "spec");
    if (is_classic_) CheckVariables(spec);
    CheckFields(spec, "spec", "spec");
    return std::move(found_);
  }

 private:
  void Add(const std::string& path, std::string message, base::Hint hint = {}) {
    const auto is_here = [&](const base::Error& error) { return error.path == path; };
    if (std::ranges::any_of(report_.errors, is_here) || std::ranges::any_of(found_, is_here) ||
        std::ranges::any_of(report_.notes, is_here, &policy::LoadReport::Note::error))
      return;
    base::Error& error = found_.emplace_back(base::ErrorCode::kSyntax, std::move(message), path);
    base::SetHint(error, std::move(hint));
    error.span = world::LocateError(document_, error);
  }

  void AddQueryProblem(const std::string& path, std::string_view query,
                       const std::string& problem) {
    if (!problem.empty())
      Add(path, "invalid JMESPath expression: " + problem, guide::HelpForUnquotedKey(query));
  }

  void CheckVariables(const Value& spec) {
    base::Arena arena;
    const variables::Template whole = variables::Template::Compile(spec, {}, arena);
    for (const variables::Hole& hole : whole.holes()) {
      if (hole.expression != nullptr && hole.expression->unknown_functions().empty()) continue;
      const std::string path = "spec." + policy::kyverno::classic::FieldPath(spec, hole.path);
      AddQueryProblem(path, hole.text, hole.error);
      const variables::ScannedText scanned = variables::ScanText(hole.text);
      for (const variables::Piece& piece : scanned.pieces) {
        if (!piece.hole.empty())
          AddQueryProblem(path, hole.text, ProblemAroundVariables(piece.hole.front().pieces));
      }
    }
  }

  // Checks each expression below `value`. The recursion is safe, because the YAML and JSON readers
  // limit the depth of documents.
  void CheckFields(const Value& value, std::string_view field, const std::string& path) {
    if (HasFreeKeys(field) || (is_classic_ && HoldsClassicData(field))) return;
    const auto below = [&](const doc::PathStep& step) {
      std::string out = path;
      doc::AppendStep(&out, step);
      return out;
    };
    if (value.is_list()) {
      for (std::size_t i = 0; i < value.size(); ++i)
        CheckFields(value.as_list()[i], field, below(static_cast<std::int64_t>(i)));
    } else if (value.is_map()) {
      for (const auto& [key, member] : value.as_map())
        CheckFields(member, key.as_string(), below(std::string(key.as_string())));
    } else if (value.is_string() && !value.as_string().empty()) {
      CheckText(value.as_string(), field, path);
    }
  }

  void CheckText(std::string_view text, std::string_view field, const std::string& path) {
    if (model::RoleAt(path)) {
      cel::Ast ast;
      cel::Issues issues;
      if (!cel::Parse(text, cel::KyvernoBase()->options.parser, ast, issues))
        Add(path, issues.Render(text));
    } else if (field == "jmesPath") {
      AddQueryProblem(path, text, ProblemAroundVariables(variables::ScanText(text).pieces));
    } else if (field == "list") {
      AddQueryProblem(path, text, ProblemOfQuery(text));
    }
  }

  const input::Document& document_;
  const policy::LoadReport& report_;
  bool is_classic_;
  base::ErrorList found_;
};

}  // namespace

base::ErrorList FindBrokenExpressions(const input::Document& document,
                                      const policy::LoadReport& report) {
  return BrokenExpressionFinder(document, report).Find();
}

}  // namespace portcullis::mistakes
