#include "convert/rules/configuration.h"

#include <algorithm>

#include "convert/tree/print.h"

namespace portcullis::convert {
namespace {

constexpr std::string_view kRootType = "Object";

// Returns true if the value is a map, or contains a struct such as `Object.spec{}`.
bool IsNested(const Expr& value) {
  return Contains(value, [](const Expr& e) { return e->op == Op::kStruct; }) ||
         value->op == Op::kMap;
}

// Moves the values of a configuration into variables. An innermost struct becomes a map in one
// variable, as the API server accepts a map for a struct, but not a map inside another map.
Expr WithValuesNamed(const Expr& part, int stage) {
  Exprs args = part->args;
  for (std::size_t i = 1; i < args.size(); i += 2) {
    Expr& value = args[i];
    if (value->op == Op::kStruct && std::ranges::any_of(value->args, IsNested)) {
      value = WithValuesNamed(value, stage);
    } else {
      value =
          Variable(args[i - 1]->text, value->op == Op::kStruct ? Map(value->args) : value, stage);
    }
  }
  return Struct(part->text, std::move(args));
}

// Renames the struct types in `part` so that they start with `type` in place of `Object`.
Expr WithTypesBelow(const Expr& part, const std::string& type) {
  if (part->op != Op::kStruct) return part;
  Exprs args;
  for (const Expr& arg : part->args) args.push_back(WithTypesBelow(arg, type));
  return Struct(type + part->text.substr(kRootType.size()), std::move(args));
}

// Nests an ApplyConfiguration under `path`, such as `spec.template`. `type` names the outer struct.
Expr MovedTo(const Expr& configuration, std::span<const std::string_view> path,
             const std::string& type) {
  if (path.empty()) return WithTypesBelow(configuration, type);
  return Struct(type, {Text(path[0]),
                       MovedTo(configuration, path.subspan(1), type + "." + std::string(path[0]))});
}

}  // namespace

bool TakesConfigurations(const std::vector<Resource>& resources, const schema::TypeTable& types) {
  return std::ranges::all_of(resources, [&](const Resource& resource) {
    const auto is_version = [&](const schema::Kind* kind) {
      return kind->served && kind->group == resource.group && kind->kind == resource.kind;
    };
    return resource.known != nullptr && !resource.known->custom &&
           (resource.subresource.empty() || resource.subresource == "ephemeralcontainers") &&
           std::ranges::count_if(types.All(), is_version) == 1;
  });
}

bool FitsField(const Shape& field, const Cases& value) {
  return !field.schemas.empty() && std::ranges::all_of(value, [&](const Case& one) {
    if (one.state != State::kValue) return one.state != State::kNull;
    if (field.is_scalar) return one.is(Type::kString) || one.is(Type::kInt) || one.shape.is_scalar;
    return one.is(field.type) &&
           (one.is(Type::kString) || one.is(Type::kInt) || one.is(Type::kBool));
  });
}

Expr ConfigurationOf(const Shape& shape, const std::string& type, const Exprs& keys_and_values) {
  const auto are_all = [&](schema::NodeKind kind) {
    return !shape.schemas.empty() && std::ranges::all_of(shape.schemas, [&](const auto* schema) {
      return schema->kind == kind && !schema->atomic();
    });
  };
  const bool is_map = are_all(schema::NodeKind::kMap);
  if (!is_map && !are_all(schema::NodeKind::kObject)) return nullptr;
  Exprs args = keys_and_values;
  for (std::size_t i = 0; i < args.size(); i += 2) {
    const bool is_constant = args[i]->op == Op::kString;
    if (is_map) {
      // A computed key is allowed only as the sole key. Two keys could turn out equal, which is an
      // error in CEL.
      if (IsNested(args[i + 1]) || (!is_constant && args.size() > 2)) return nullptr;
      continue;
    }
    const auto has_field = [&](const auto* schema) {
      return schema->FindField(args[i]->text) != nullptr;
    };
    if (!is_constant || !IsIdentifier(args[i]->text) ||
        !std::ranges::all_of(shape.schemas, has_field))
      return nullptr;
    if (IsOptionalField(args[i + 1])) args[i] = Text("?" + args[i]->text);
  }
  return is_map ? Map(std::move(args)) : Struct(type, std::move(args));
}

Expr ForPodOrTemplate(const Expr& configuration, int stage) {
  constexpr std::string_view kInCronJob[] = {"spec", "jobTemplate", "spec", "template"};
  const auto is_list = [](const Expr& e) {
    return e->op == Op::kLoop && e->args[2]->op == Op::kStruct;
  };
  if (Contains(configuration, is_list)) return nullptr;
  const Expr named = WithValuesNamed(configuration, stage);
  const Expr kind = Select(Name("object"), "kind", false, Type::kString);
  const std::string root(kRootType);
  return If(Equal(kind, Text("Pod")), named,
            If(Equal(kind, Text("CronJob")), MovedTo(named, kInCronJob, root),
               MovedTo(named, std::span(kInCronJob).last(2), root)));
}

}  // namespace portcullis::convert
