// Checks the x-kubernetes-validations of a CRD. Each rule must compile against its schema, and the
// estimated cost must be within the API server's budgets.

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "cel/check/environments.h"
#include "cel/check/schema_types.h"
#include "cel/eval/program.h"
#include "go/text.h"
#include "schema/kubernetes_version.h"
#include "validation/crd/definition.h"
#include "validation/crd/rule_cost.h"
#include "validation/crd/rule_types.h"

namespace portcullis::validation {
namespace {

constexpr std::uint64_t kRuleBudget = 10'000'000;
constexpr std::uint64_t kSchemaBudget = 100'000'000;

std::string OverBudget(std::string_view what, std::uint64_t cost, std::uint64_t budget) {
  const double factor = static_cast<double>(cost) / static_cast<double>(budget);
  return Cat(what, " exceeds budget by factor of ",
             factor > 100 ? "more than 100" : go::GoFixed(factor, factor < 1.5 ? 6 : 1),
             "x (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where "
             "arrays, maps, and strings are declared)");
}

// Returns how many values each child schema can describe: maxItems for a list, maxProperties for a
// map, and otherwise 1. Returns nullopt for a list or map without a limit.
std::optional<std::uint64_t> MostChildren(const Node& schema) {
  const bool is_list = schema["type"] == "array";
  if (!is_list && (schema["type"] != "object" || !schema["additionalProperties"])) return 1;
  const Node limit = schema[is_list ? "maxItems" : "maxProperties"];
  if (!limit) return std::nullopt;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(limit.Int(), 0));
}

class RuleCompiler {
 public:
  struct Place {
    // How many values of this schema one object can hold, or nullopt if there is no limit.
    std::optional<std::uint64_t> copies = 1;
    std::shared_ptr<const RuleTypes> types = {};
    // The type of `self`. It is null until the walk reaches a schema with rules.
    const RuleType* self = nullptr;
    // The outermost enclosing list whose items cannot be matched with their old values. Rules
    // inside it cannot use `oldSelf`.
    const Node* uncorrelated = nullptr;
    bool is_root = true;
  };

  // If the schema is `unchanged` from the stored CRD, its rules may use any CEL library, and the
  // cost limit for a single rule does not apply.
  explicit RuleCompiler(bool unchanged)
      : unchanged_(unchanged),
        libraries_(unchanged ? cel::kStoredExpressions : schema::NewExpressionsVersion()) {}

  void Visit(const Node& schema, Place place) {
    if (!schema.value().is_map()) return;
    const Node rules = schema["x-kubernetes-validations"];
    if (!rules.IsEmpty() && place.self == nullptr) {
      place.types = std::make_shared<RuleTypes>(
          schema.value(), place.is_root || schema["x-kubernetes-embedded-resource"],
          unchanged_ || libraries_ >= 31);
      place.self = place.types->root();
    }
    if (!rules.IsEmpty() && !schema.HasErrors()) Rules(rules, place);

    const RuleType* self = place.self;
    const auto most = MostChildren(schema);
    place.copies =
        most && place.copies ? std::optional(CappedProduct(*most, *place.copies)) : std::nullopt;
    place.is_root = false;
    for (const Node& property : schema["properties"].Each()) {
      place.self = self == nullptr ? nullptr : self->Field(cel::EscapeProperty(property.name()));
      Visit(property, place);
    }
    place.self = self == nullptr ? nullptr : self->element;
    Visit(schema["additionalProperties"], place);
    if (place.uncorrelated == nullptr && schema["x-kubernetes-list-type"] != "map")
      place.uncorrelated = &schema;
    Visit(schema["items"], place);
  }

  void CheckTotal(const Node& schema) {
    constexpr std::size_t kMostBlamed = 4;
    if (total_ <= kSchemaBudget) return;
    std::ranges::stable_sort(expensive_, std::greater<>(), &Costly::first);
    for (std::size_t i = 0; i < std::min(expensive_.size(), kMostBlamed); ++i) {
      expensive_[i].second.Forbidden(
          "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 "
          "schema");
    }
    schema.Forbidden(
        OverBudget("x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema",
                   total_, kSchemaBudget));
  }

 private:
  using Costly = std::pair<std::uint64_t, Node>;

  void Rules(const Node& rules, const Place& place) {
    if (place.self == nullptr)
      return rules.Report(Reason::kInvalid, {}, "rules need a schema whose values have a type");
    for (const Node& rule : rules.Each()) {
      auto env = std::make_shared<cel::Env>(cel::KubernetesBase(libraries_));
      const Node optional = rule["optionalOldSelf"];
      env->AddProvider(place.types);
      env->AddVariable("self", place.self->type);
      env->AddVariable("oldSelf", optional.IsTrue() ? env->types().Optional(place.self->type)
                                                    : place.self->type);
      const auto program = Compile(env, rule["rule"], false);
      const bool reads_old =
          program != nullptr && std::ranges::count(program->variables(), "oldSelf") != 0;
      if (reads_old && place.uncorrelated != nullptr)
        rule["rule"].Invalid(
            "oldSelf cannot be used on the uncorrelatable portion of the schema within " +
            place.uncorrelated->FieldPath());
      if (optional && !reads_old) optional.Invalid("may not be set if oldSelf is not used in rule");
      if (program == nullptr) continue;
      const std::uint64_t copies =
          place.copies.value_or(kMaxRequestBytes / (place.self->min_json_bytes + 1));
      Charge(rule["rule"], CappedProduct(EstimateCost(program->checked(), *place.self), copies));
      const Node message = rule["messageExpression"];
      if (const auto text = message ? Compile(env, message, true) : nullptr)
        Charge(message, EstimateCost(text->checked(), *place.self));
    }
  }

  static std::shared_ptr<const cel::Program> Compile(std::shared_ptr<const cel::Env> env,
                                                     const Node& source, bool is_message) {
    cel::CompileFailure failure;
    auto program = cel::Compile(std::move(env), source.Text(), failure);
    std::string error;
    if (program == nullptr && failure.stage == cel::CompileFailure::Stage::kCompile) {
      error = Cat(is_message ? "messageExpression " : "", "compilation failed: ", failure.message);
    } else if (program == nullptr) {
      error = Cat(is_message ? "messageExpression" : "program",
                  " instantiation failed: ", failure.message);
    } else if (program->result_type().kind !=
               (is_message ? cel::TypeKind::kString : cel::TypeKind::kBool)) {
      error = is_message ? "messageExpression must evaluate to a string"
                         : "cel expression must evaluate to a bool";
    }
    if (error.empty()) return program;
    source.Invalid(error);
    return nullptr;
  }

  // Adds an expression's estimated cost to the schema's total, and reports it if it exceeds the
  // limit for a single rule, unless the schema is unchanged.
  void Charge(const Node& source, std::uint64_t cost) {
    if (cost > kRuleBudget && !unchanged_)
      source.Forbidden(OverBudget(Cat("estimated ", source.name(), " cost"), cost, kRuleBudget));
    total_ = CappedSum(total_, cost);
    if (cost >= kSchemaBudget / 100) expensive_.emplace_back(cost, source);
  }

  bool unchanged_;
  int libraries_;  // the version argument for cel::KubernetesBase
  std::uint64_t total_ = 0;
  std::vector<Costly> expensive_;
};

}  // namespace

void CompileRules(const Node& schema, bool unchanged) {
  RuleCompiler compiler(unchanged);
  compiler.Visit(schema, {});
  compiler.CheckTotal(schema);
}

}  // namespace portcullis::validation
