#include "policy/kyverno/cel/generating.h"

#include <algorithm>
#include <vector>

#include "cel/kyverno/contexts.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "model/cel_spec.h"
#include "policy/common/expression.h"
#include "policy/common/field_errors.h"
#include "policy/common/object_size.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/produced.h"

namespace portcullis::policy::kyverno {
namespace {

// False: `interpolate` is a word that means nothing.
bool LoadInterpolate(const doc::Value& value, const std::string& path, bool& interpolate,
                     FieldErrors& errors) {
  const std::string_view word = value.StringAt("interpolate");
  interpolate = word == "cel";
  if (word.empty() || word == "none" || interpolate) return true;
  errors.Unsupported(Child(path, "interpolate"), word, {"none", "cel"});
  return false;
}

bool CallsHttp(const Template& documents) {
  const auto expressions = documents.expressions();
  return std::any_of(expressions.begin(), expressions.end(), [](const Expression* expression) {
    const auto names = expression->program->variables();
    return std::find(names.begin(), names.end(), "http") != names.end();
  });
}

void LoadGeneration(const doc::Value& value, const std::string& path, const Scope& scope,
                    base::Arena& arena, GeneratingPolicy& policy, FieldErrors& errors) {
  const std::string_view expression = value.StringAt("expression");
  const doc::Value* documents = doc::Member(value, "template");
  if (!expression.empty() && documents != nullptr) {
    return errors.Forbidden(path, "only one of expression or template may be set");
  }
  if (expression.empty() && documents == nullptr) {
    return errors.Required(path, "one of expression or template must be set");
  }
  Generation generation;
  if (documents == nullptr) {
    generation.path = Child(path, "expression");
    generation.expression = scope.Compile(expression, ResultType::kBool, generation.path, errors);
  } else {
    const std::string inner = Child(path, "template");
    generation.path = Child(inner, "value");
    const std::string_view text = documents->StringAt("value");
    bool interpolate = false;
    if (!LoadInterpolate(*documents, inner, interpolate, errors)) return;
    generation.documents =
        Template::Compile(text, interpolate, scope, arena, generation.path, errors);
    if (generation.documents != nullptr && !policy.info.ns.empty() &&
        CallsHttp(*generation.documents)) {
      errors.Forbidden("spec", kNoHttp);
    }
  }
  policy.generations.push_back(std::move(generation));
}

// Section by section; behind one with problems that are enough, nothing more is looked at.
void CompileSections(const doc::Value& spec, base::Arena& arena, GeneratingPolicy& policy,
                     FieldErrors& errors) {
  Scope scope(cel::KyvernoPolicyKind::kGenerating, policy);
  policy.match_conditions = CompileConditions(spec, "matchConditions", scope, errors);
  CompileVariables(spec, scope, policy, errors);
  const auto entries = doc::Items(spec, "generate");
  if (entries.empty() && !errors.enough()) errors.Required("spec.generate");
  for (std::size_t i = 0; i < entries.size() && !errors.enough(); ++i) {
    LoadGeneration(entries[i], Index("spec.generate", i), scope, arena, policy, errors);
  }
  CompileAuditAnnotations(spec, scope, policy, errors);
}

class GeneratingLoader final : public KindLoader {
 public:
  Verb verb() const override { return Verb::kGenerate; }
  std::span<const Field> fields() const override { return kGeneratingPolicyFields; }

  std::unique_ptr<PolicyCommon> Copy(const PolicyCommon& policy) const override {
    return std::make_unique<GeneratingPolicy>(static_cast<const GeneratingPolicy&>(policy));
  }
  std::unique_ptr<PolicyCommon> Load(const doc::Value& object, base::Arena& arena,
                                     FieldErrors& errors) const override {
    auto policy = std::make_unique<GeneratingPolicy>();
    LoadCommon(object, *policy, errors);
    policy->deny = false;
    policy->cost_limit = kUnlimitedCost;
    if (errors.enough()) return policy;
    const doc::Value spec = SpecOf(object);
    policy->skip_background_requests = model::CelSpec(spec).skips_background_requests();
    CompileSections(spec, arena, *policy, errors);
    if (!errors.enough()) RequireRules(*policy, errors);
    return policy;
  }

  Status Refusal(const FieldErrors& errors, base::Arena& arena) const override {
    return RefusalOf(errors, "generating policy compiler 1.0 error: failed to compile policy",
                     arena);
  }

  std::unique_ptr<KindSet> Build(PolicyList policies) const override {
    return std::make_unique<GeneratingSet>(std::move(policies));
  }
};

}  // namespace

std::unique_ptr<KindLoader> NewGeneratingLoader() { return std::make_unique<GeneratingLoader>(); }

namespace {

constexpr std::string_view kOpen = "((";

// Finds the end of the expression that starts at `at`: the offset of its `))`, or npos and `error`.
// `opened`: where the placeholder starts.
std::size_t FindEnd(std::string_view text, std::size_t at, std::size_t opened, std::string& error) {
  std::size_t depth = 0;
  char quote = 0;
  for (; at < text.size(); ++at) {
    const char c = text[at];
    if (quote != 0) {
      if (c == '\\') {
        ++at;
      } else if (c == quote) {
        quote = 0;
      }
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (c == '(') {
      ++depth;
    } else if (c == ')') {
      if (depth > 0) {
        --depth;
      } else if (at + 1 < text.size() && text[at + 1] == ')') {
        return at;
      } else {
        error =
            "unbalanced parenthesis in placeholder starting at offset " + std::to_string(opened);
        return std::string_view::npos;
      }
    }
  }
  error = quote != 0 ? "unterminated string literal in placeholder starting at offset " +
                           std::to_string(opened)
                     : "unterminated placeholder starting at offset " + std::to_string(opened) +
                           ": missing closing '))'";
  return std::string_view::npos;
}

}  // namespace

bool SplitPlaceholders(std::string_view text, std::vector<Segment>& segments, std::string& error) {
  std::string literal;
  const auto flush = [&] {
    if (!literal.empty()) segments.push_back({false, std::move(literal)});
    literal.clear();
  };
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t open = text.find(kOpen, at);
    if (open == std::string_view::npos) break;
    if (open > at && text[open - 1] == '\\') {
      literal += text.substr(at, open - 1 - at);
      literal += kOpen;
      at = open + kOpen.size();
      continue;
    }
    literal += text.substr(at, open - at);
    const std::size_t start = open + kOpen.size();
    const std::size_t end = FindEnd(text, start, open, error);
    if (end == std::string_view::npos) return false;
    const std::string_view expression = go::TrimSpace(text.substr(start, end - start));
    if (expression.empty()) {
      error = "empty placeholder at offset " + std::to_string(open);
      return false;
    }
    flush();
    segments.push_back({true, std::string(expression)});
    at = end + kOpen.size();
  }
  literal += text.substr(std::min(at, text.size()));
  flush();
  return true;
}

namespace {

class GeneratingRun {
 public:
  GeneratingRun(const GeneratingPolicy& policy, RequestContext& context, Evaluation& out)
      : policy_(policy), context_(context), activation_(policy, context), out_(out) {}

  // False: nothing is said, or it ends in an error.
  bool Evaluate(std::vector<doc::Value>& objects) {
    // What goes is what triggers.
    if (context_.request.operation == match::Operation::kDelete) {
      activation_.Bind("object", context_.request.old_object);
    }
    if (context_.reconciling != nullptr && context_.reconciling->match_only) {
      MatchWithoutLookups(policy_, activation_, out_);
      return false;
    }
    const Grants grants = GrantsOf(policy_, Effect::kWrites, activation_, context_, out_);
    if (context_.observer != nullptr) Show(grants);
    if (grants.full) {
      Exempt(grants, out_);
      return false;
    }
    if (!grants.error.empty()) return Fail(grants.error);
    activation_.BindExceptions(grants.images, grants.allowed_values);
    using State = ConditionsResult::State;
    const ConditionsResult conditions = activation_.EvaluateConditions(policy_.match_conditions);
    if (conditions.state == State::kError) return Fail(conditions.error);
    if (conditions.state == State::kFalse) return false;
    activation_.BindVariables();
    context_.generated.clear();
    for (const Generation& generation : policy_.generations) {
      std::string error;
      if (Generate(generation, error)) continue;
      out_.path = generation.path;
      out_.expression = generation.expression.source;
      return Fail(error);
    }
    std::string_view error;
    if (!Annotate(policy_, activation_, "\"", out_, error)) return Fail(error);
    for (const doc::Value& object : context_.generated) {
      if (!IsStorable(object)) return Fail(kObjectTooLarge);
    }
    objects = std::move(context_.generated);
    TellProduced(kGeneratedProperty, objects, out_.properties);
    context_.generated.clear();
    out_.Set(Outcome::kPass, policy_.info.name, "policy evaluated successfully");
    return true;
  }

 private:
  void Show(const Grants& grants) {
    ExpressionDisplay display(policy_, grants, context_);
    display.ShowCommon();
    for (const Generation& generation : policy_.generations) {
      display.Show(generation.path, generation.expression);
      if (generation.documents == nullptr) continue;
      for (const Expression* expression : generation.documents->expressions()) {
        display.Show(generation.path, *expression);
      }
    }
  }

  bool Fail(std::string_view error) {
    context_.generated.clear();
    out_.Set(Outcome::kError, policy_.info.name, {"failed to evaluate policy: ", error});
    return false;
  }

  // resource.Get gives null for a missing object, which the error of its use does not say.
  std::string NullVariables() {
    std::string out;
    for (const NamedExpression& variable : policy_.variables) {
      if (!LooksUpObjects(variable.expression) ||
          !activation_.ValueOf(variable.expression).is_null())
        continue;
      out.append("; variables.")
          .append(variable.name)
          .append(" is null: the object does not exist");
    }
    return out;
  }

  bool Generate(const Generation& generation, std::string& error) {
    if (generation.documents == nullptr) {
      // Whether it says true or false does not matter.
      const doc::Value value = activation_.ValueOf(generation.expression);
      if (value.is_error()) error = cel::ErrorMessage(value);
      if (value.is_error() && policy_.looks_up_objects) error += NullVariables();
      return error.empty();
    }
    std::vector<doc::Value> rendered;
    if (!generation.documents->Render(activation_, context_.arena, rendered, error)) {
      return false;
    }
    for (const doc::Value& object : rendered) {
      if (!cel::PrepareGenerated(object, {{}, policy_.info.ns}, context_.providers.kyverno,
                                 context_.arena, context_.generated, error)) {
        error = "failed to generate resources: " + error;
        return false;
      }
    }
    return true;
  }

  const GeneratingPolicy& policy_;
  RequestContext& context_;
  Activation activation_;
  Evaluation& out_;
};

}  // namespace

Evaluation EvaluateGenerating(const GeneratingPolicy& policy, RequestContext& context,
                              std::vector<doc::Value>& objects) {
  Evaluation out(context.arena);
  const PolicyCommon* applicable = Applicable(policy, context, out);
  if (applicable == nullptr) return out;
  GeneratingRun(policy, context, out).Evaluate(objects);
  return out;
}

void GeneratingSet::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> candidates,
                             RequestContext& context, Verdict& verdict) const {
  // A dry run makes nothing.
  if (context.request.dry_run) return;
  for (const std::uint32_t number : candidates) {
    const auto& policy = static_cast<const GeneratingPolicy&>(*policies_[number]);
    if (policy.skip_background_requests && ByBackgroundController(context.request)) continue;
    context.StartPolicy(policy.info);
    std::vector<doc::Value> objects;
    const Evaluation evaluation = EvaluateGenerating(policy, context, objects);
    if (!evaluation.matched) continue;
    for (const doc::Value& object : objects) {
      verdict.produced.push_back(
          {ProducedObject::Kind::kGenerated, &policy.info, policy.info.name, object});
    }
    AddRow(policy, policy.info, evaluation, verdict);
  }
}

}  // namespace portcullis::policy::kyverno
