#include "validation/custom/keywords.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/join.h"
#include "base/text.h"
#include "go/regex.h"
#include "go/text.h"
#include "json/json.h"
#include "schema/kubernetes_version.h"
#include "validation/custom/formats.h"

namespace portcullis::validation {
namespace {

double AsDouble(const doc::Value& number) {
  return number.is_int() ? static_cast<double>(number.as_int()) : number.as_double();
}

// Returns true if `number` is an integer, within a small tolerance so that 0.3 counts as a multiple
// of 0.1.
bool IsWhole(double number) {
  return std::abs(number) < 0x1p53 &&
         std::abs(number - std::round(number)) <= 1e-9 * std::abs(number);
}

void ReportKeywordViolation(const Node& node, const std::string& what) {
  node.Invalid(Cat(node.FieldPath(), " in body should ", what));
}

// Reports an error with an empty field path, as the API server does for some errors.
void ReportWithoutField(const Node& node, const std::string& detail) {
  auto& errors = node.context().errors;
  const std::size_t before = errors.size();
  node.With("").Invalid(detail);
  if (errors.size() > before) errors.back().field = {};
}

void WrongType(const Node& node, std::string_view wanted, std::string_view found) {
  const std::string shown = go::GoQuote(found);
  node.Report(Reason::kTypeInvalid, shown,
              Cat(node.FieldPath(), " in body must be of type ", wanted, ": ", shown));
}

// Returns `format` if the target Kubernetes version checks it for this type, and otherwise an empty
// string.
std::string_view EffectiveFormat(std::string_view type, std::string_view format) {
  const int target = schema::TargetKubernetes();
  if ((target < 36 && (type == "integer" || type == "number")) ||
      (target < 34 && format.starts_with("k8s")))
    return "";
  if (type == "integer") return IsOneOf(format, "int32 int64") ? format : "";
  if (type == "number") return IsOneOf(format, "float double") ? format : "";
  return (type.empty() || type.ends_with("string")) && IsKnownFormat(format) ? format : "";
}

void NumberRange(const Node& node, std::string_view type, std::string_view format) {
  const double number = AsDouble(node.value());
  const double bound = format == "int32" ? 0x1p31 : 0x1p63;
  const bool fits =
      type == "integer"
          ? (node.value().is_int() && format != "int32") ||
                (number == std::trunc(number) && number >= -bound && number < bound)
          : format != "float" || std::abs(number) <= std::numeric_limits<float>::max();
  if (!fits)
    ReportWithoutField(node, Cat("Checked value must be of type ", type,
                                 format.empty() ? " (default format)" : " with format ", format,
                                 " in ", node.FieldPath()));
}

void TypeAndFormat(const Node& node, std::string_view type, std::string_view declared_format) {
  const doc::Value& value = node.value();
  const std::string_view format = EffectiveFormat(type, declared_format);
  const std::string_view found = JsonTypeName(value);
  if (value.is_string() && !HasFormat(node.Text(), format)) WrongType(node, format, node.Text());
  if (value.is_number()) NumberRange(node, type, format);
  if (type.contains(found)) return;
  if (type.empty() && (format.empty() || !node || value.is_string() || value.is_list())) return;
  if (value.is_number() &&
      (type == "number" || (type.starts_with("integer") && IsWhole(AsDouble(value)))))
    return;
  // The API server accepts a list in place of a string that has a format.
  if (value.is_list() && type == "string" && !format.empty()) return;
  if (format.empty() || !node || value.is_string() || value.is_list())
    return WrongType(node, type, found);
  WrongType(node, format, value.is_int() ? "int64" : value.is_number() ? "float64" : "");
}

void StringKeywords(const Node& node, const Node& keywords) {
  const auto length = static_cast<std::int64_t>(base::CountCodePoints(node.Text()));
  if (const Node most = keywords["maxLength"]; most && length > most.Int())
    return node.TooLong(static_cast<std::size_t>(most.Int()));
  if (const std::int64_t least = keywords["minLength"].Int(); length < least)
    return node.Report(Reason::kTooShort, {},
                       Cat("must be at least ", least, least == 1 ? " character" : " characters"));
  const std::string_view pattern = keywords["pattern"].Text();
  if (pattern.empty()) return;
  const auto& regex = go::Cached(pattern);
  if (!regex.ok())
    return ReportKeywordViolation(
        node, Cat("match '", pattern, ", but pattern is invalid: ", regex.error().message, "'"));
  if (!(*regex)->PartialMatch(node.Text()))
    ReportKeywordViolation(node, Cat("match '", pattern, "'"));
}

void NumberKeywords(const Node& node, const Node& keywords) {
  // When the value is an integer, the API server truncates minimum, maximum and multipleOf to
  // integers too.
  const auto operand = [&](std::string_view name) {
    const Node keyword = keywords[name];
    if (!keyword.value().is_number()) return keyword.With(doc::Value());
    return node.value().is_int() && std::abs(AsDouble(keyword.value())) < 0x1p63
               ? keyword.With(doc::Value::Int(keyword.Int()))
               : keyword;
  };
  for (const int side : {-1, 1}) {
    const Node bound = operand(side < 0 ? "minimum" : "maximum");
    if (!bound) continue;
    const bool exclusive = keywords[side < 0 ? "exclusiveMinimum" : "exclusiveMaximum"].IsTrue();
    const int order = doc::CompareNumbers(node.value(), bound.value());
    if (order == side || (order == 0 && exclusive))
      ReportKeywordViolation(node, Cat(side < 0 ? "be greater than " : "be less than ",
                                       exclusive ? "" : "or equal to ", bound.Shown()));
  }
  const Node factor = operand("multipleOf");
  if (!factor) return;
  if (AsDouble(factor.value()) <= 0)
    return node.With(factor.value())
        .Invalid(Cat("factor MultipleOf declared for ", node.FieldPath(),
                     " must be positive: ", factor.Shown()));
  const bool divides = node.value().is_int() && factor.value().is_int()
                           ? node.Int() % factor.Int() == 0
                           : IsWhole(AsDouble(node.value()) / AsDouble(factor.value()));
  if (!divides) ReportKeywordViolation(node, "be a multiple of " + factor.Shown());
}

void SizeKeywords(const Node& node, const Node& least, const Node& most) {
  const auto size = static_cast<std::int64_t>(node.Count());
  if (size < least.Int())
    node.Report(Reason::kTooFew, Cat(size),
                Cat("must have at least ", least.Int(), least.Int() == 1 ? " item" : " items"));
  if (most && size > most.Int()) node.TooMany(static_cast<std::size_t>(most.Int()));
}

void EnumKeyword(const Node& node, std::span<const doc::Value> allowed) {
  const auto equal = [&](const doc::Value& value) { return doc::DataEqual(value, node.value()); };
  if (allowed.empty() || (node && std::ranges::any_of(allowed, equal))) return;
  const auto quote = [](const doc::Value& value) {
    return value.is_string() ? go::GoQuote(value.as_string()) : go::GoQuote(json::ToString(value));
  };
  node.Report(Reason::kNotSupported, node ? node.Shown() : "null",
              "supported values: " + base::Join(allowed, ", ", quote));
}

int ApplyKeywords(const Node& node, const Node& keywords);

// Checks a value against a schema under allOf, anyOf, oneOf or not. Returns how many values were
// checked, including nested ones.
int Subschema(const Node& node, const Node& keywords) {
  if (!keywords) return 0;
  if (node) TypeAndFormat(node, keywords["type"].Text(), keywords["format"].Text());
  return 1 + ApplyKeywords(node, keywords);
}

struct Alternatives {
  int valid = 0;
  // The errors of the closest invalid alternative, which is the one that checked the most values.
  // The first wins a tie.
  std::vector<FieldError> closest;
};

Alternatives TryEach(const Node& node, std::span<const doc::Value> schemas) {
  auto& errors = node.context().errors;
  base::ArenaVector<FieldError> earlier(errors.get_allocator());
  earlier.swap(errors);
  Alternatives out;
  int furthest = 0;
  for (const doc::Value& keywords : schemas) {
    int reached = 2 * Subschema(node, node.With(keywords));
    if (keywords.StringAt("type") == JsonTypeName(node.value())) ++reached;
    if (errors.empty()) {
      ++out.valid;
    } else if (reached > furthest) {
      furthest = reached;
      out.closest.assign(errors.begin(), errors.end());
    }
    errors.clear();
  }
  earlier.swap(errors);
  return out;
}

// Checks a value against `anyOf`, `oneOf`, `allOf` and `not`.
void Junctors(const Node& node, const doc::Value& keywords) {
  auto& errors = node.context().errors;
  const auto must = [&](const auto&... words) {
    ReportWithoutField(node, Cat(go::GoQuote(node.FieldPath()), " must ", words...));
  };
  for (const std::string_view junctor : {"anyOf", "oneOf"}) {
    const auto schemas = doc::Items(keywords, junctor);
    if (schemas.empty()) continue;
    const Alternatives tried = TryEach(node, schemas);
    if (junctor == "anyOf" && tried.valid == 0) must("validate at least one schema (anyOf)");
    if (junctor == "oneOf" && tried.valid != 1)
      must("validate one and only one schema (oneOf). Found ",
           tried.valid == 0 ? "none valid" : Cat(tried.valid, " valid alternatives"));
    if (tried.valid == 0 && errors.size() < Context::kMaxErrors)
      errors.insert(errors.end(), tried.closest.begin(), tried.closest.end());
  }
  const auto all = doc::Items(keywords, "allOf");
  std::size_t failed = 0;
  for (const doc::Value& one : all) {
    const std::size_t before = errors.size();
    Subschema(node, node.With(one));
    if (errors.size() > before) ++failed;
  }
  if (failed != 0)
    must("validate all the schemas (allOf)", failed == all.size() ? ". None validated" : "");
  if (const doc::Value* negated = doc::Member(keywords, "not");
      negated != nullptr && TryEach(node, {negated, 1}).valid == 1)
    must("not validate the schema (not)");
}

int ApplyKeywords(const Node& node, const Node& keywords) {
  const doc::Value& value = node.value();
  int reached = 0;
  if (node) Junctors(node, keywords.value());
  EnumKeyword(node, doc::Items(keywords.value(), "enum"));
  if (value.is_string()) StringKeywords(node, keywords);
  if (value.is_number()) NumberKeywords(node, keywords);
  if (value.is_list()) {
    SizeKeywords(node, keywords["minItems"], keywords["maxItems"]);
    for (const Node& item : node.Each()) reached += Subschema(item, keywords["items"]);
  }
  if (!value.is_map()) return reached;
  SizeKeywords(node, keywords["minProperties"], keywords["maxProperties"]);
  for (const Node& name : keywords["required"].Each()) {
    if (value.Find(name.Text()) == nullptr) node[name.Text()].Required();
  }
  for (const Node& property : keywords["properties"].Each()) {
    if (value.Find(property.name()) != nullptr)
      reached += Subschema(node[property.name()], property);
  }
  return reached;
}

}  // namespace

std::string_view DeclaredType(const schema::Schema& schema) {
  using enum schema::NodeKind;
  constexpr std::pair<schema::NodeKind, std::string_view> kTypes[] = {
      {kString, "string"}, {kObject, "object"},   {kMap, "object"},    {kList, "array"},
      {kBytes, "string"},  {kInteger, "integer"}, {kNumber, "number"}, {kBoolean, "boolean"}};
  for (const auto& [kind, name] : kTypes) {
    if (kind == schema.kind && !schema.has(schema::Schema::kUntyped)) return name;
  }
  return {};
}

void CheckKeywords(const Node& node, const schema::Schema& schema) {
  if (node || !schema.nullable())
    TypeAndFormat(
        node,
        schema.kind == schema::NodeKind::kIntOrString ? "integer,string" : DeclaredType(schema),
        schema.format);
  if (schema.constraints != nullptr) ApplyKeywords(node, node.With(*schema.constraints));
}

}  // namespace portcullis::validation
