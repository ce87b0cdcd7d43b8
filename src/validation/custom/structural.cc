// Validates a custom resource by walking it together with its CRD's schema. It checks OpenAPI
// keywords, embedded resources, duplicate list items and CEL rules. On UPDATE, unchanged values may
// stay invalid, which Kubernetes calls ratcheting.

#include "validation/custom/structural.h"

#include <algorithm>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "apiserver/decode.h"
#include "base/shorten.h"
#include "base/strings.h"
#include "base/text.h"
#include "doc/edit.h"
#include "doc/go_text.h"
#include "validation/custom/cel_rules.h"
#include "validation/custom/keywords.h"
#include "validation/metadata.h"

namespace portcullis::validation {
namespace {

using schema::ListType;
using schema::Schema;

// A value with its schema and the stored value that it replaces.
struct Position {
  Node node;
  const Schema& schema;
  // The stored value. It is null if there is none, or inside a list whose items have no keys to
  // match them by.
  const doc::Value* old;
  // True if the update keeps this value, or the nearest enclosing value that has a stored
  // counterpart.
  bool unchanged;
};

// Returns what identifies a list item: its key fields in a list of type map, and otherwise the
// whole item.
Node Identity(const Node& item, const Schema& list) {
  if (list.list_type != ListType::kMap) return item;
  doc::MapBuilder keys;
  for (const std::string_view key : list.keys()) {
    if (const doc::Value* value = item.value().Find(key)) keys.Set(key, *value);
  }
  return item.With(keys.Build(item.context().arena));
}

// How error paths show an entry of a map. The API server writes `.key` in errors from OpenAPI
// keywords, and `[key]` in all other errors.
enum class Keys : std::uint8_t { kDotted, kBracketed };

// Calls `visit` for a value and then for its descendants. If `visit` returns false, the children of
// that value are skipped.
void Walk(const Position& at, Keys keys, absl::FunctionRef<bool(const Position&)> visit) {
  if (at.schema.origin != schema::Origin::kCustom || !visit(at)) return;
  const auto descend = [&](const Node& child, const Schema& schema, const doc::Value* old) {
    Walk({child, schema, old,
          at.unchanged || (old != nullptr && doc::DataEqual(*old, child.value()))},
         keys, visit);
  };
  if (at.node.value().is_map() && at.schema.kind != schema::NodeKind::kList) {
    for (const Node& entry : at.node.Each()) {
      const Schema* schema = at.schema.Child(entry.name());
      if (schema == nullptr) continue;
      const bool bracketed = keys == Keys::kBracketed && schema == at.schema.element;
      descend(bracketed ? entry : at.node.Field(entry.name(), entry.value()), *schema,
              at.old == nullptr ? nullptr : at.old->Find(entry.name()));
    }
  }
  if (!at.node.value().is_list() || at.schema.kind != schema::NodeKind::kList) return;
  absl::flat_hash_map<std::string, const doc::Value*> old_items;
  if (at.schema.list_type == ListType::kMap && at.old != nullptr && at.old->is_list()) {
    for (const doc::Value& item : at.old->as_list())
      old_items.emplace(Identity(at.node.With(item), at.schema).Shown(), &item);
  }
  for (const Node& item : at.node.Each())
    descend(item, *at.schema.element,
            old_items.empty() ? nullptr : old_items[Identity(item, at.schema).Shown()]);
}

bool SchemaKeywords(const Position& at) {
  if (!at.unchanged) CheckKeywords(at.node, at.schema);
  return !at.unchanged;
}

bool DistinctItems(const Position& at) {
  if (!at.node.value().is_list() ||
      (at.schema.list_type != ListType::kSet && at.schema.list_type != ListType::kMap))
    return true;
  absl::flat_hash_map<std::string, int> counts;
  for (const Node& item : at.node.Each()) {
    if (at.schema.list_type == ListType::kMap && item && !item.value().is_map()) {
      item.Invalid("must be an object for an array of list-type map");
      break;
    }
    const Node identity = Identity(item, at.schema);
    if (++counts[identity.Shown()] == 2) identity.Duplicate();
  }
  return true;
}

// Checks the field types in `metadata`, because the API server decodes the metadata of every object
// as ObjectMeta.
void MetadataTypes(const Node& object, const Schema& schema) {
  const Schema* type = schema.Child("metadata");
  const Node metadata = object["metadata"];
  if (type == nullptr || !metadata) return;
  const std::string error = apiserver::CheckDecode(*type, metadata.value()).error;
  if (!error.empty()) metadata.Report(Reason::kInvalid, {}, error);
}

bool EmbeddedResource(const Position& at) {
  if (!at.schema.has(Schema::kEmbedded) || !at.node.value().is_map()) return true;
  const Node version = at.node["apiVersion"];
  const Node kind = at.node["kind"];
  for (const Node& field : {version, kind}) {
    if (!field) field.Required();
    if (field && !field.value().is_string()) {
      field.Invalid("must be a string");
    } else if (field && field.IsEmpty()) {
      field.Invalid("must not be empty");
    }
  }
  if (base::CountByte(version.Text(), '/') > 1)
    version.Invalid(Cat("unexpected GroupVersion string: ", version.Text()));
  if (!kind.Text().empty()) KindName(kind);
  MetadataTypes(at.node, at.schema);
  Metadata(at.node["metadata"], PathSegment, PathSegment);
  return true;
}

// Checks the replica count at `path`, which the CRD's scale subresource names.
void ScaleReplicas(const Node& object, std::string_view path) {
  if (path.empty()) return;
  Node replicas = object;
  for (const std::string_view name : base::Split(path.substr(1), '.'))
    replicas = replicas[name].Unnamed();
  replicas = replicas.Field(path, replicas.value());
  if (const doc::Value& value = replicas.value(); replicas && !value.is_int()) {
    const char* type = value.is_string()   ? "string"
                       : value.is_number() ? "float64"
                       : value.is_bool()   ? "bool"
                       : value.is_list()   ? "[]interface {}"
                                           : "map[string]interface {}";
    std::string detail = Cat(path, " accessor error: ");
    doc::AppendGoText(detail, value, base::kLongestText);
    replicas.Report(Reason::kInvalid, "0",
                    Cat(detail, " is of the type ", type, ", expected int64"));
  }
  if (replicas.Int() < 0) replicas.Invalid("should be a non-negative integer");
  if (replicas.Int() > INT32_MAX)
    replicas.Invalid(Cat("should be less than or equal to ", INT32_MAX));
}

// Returns true if this error prevents the CEL rules from running. They rely on correct types,
// required fields and size limits.
bool BlocksRules(const FieldError& error) {
  using enum Reason;
  return error.reason == kTypeInvalid || error.reason == kRequired ||
         error.reason == kNotSupported || error.reason == kTooLong || error.reason == kTooMany;
}

void RunRules(const Position& top) {
  CelRules rules;
  Walk(top, Keys::kBracketed, [&](const Position& at) {
    rules.Check(at.node, at.schema, at.old == nullptr ? doc::Value() : *at.old, at.unchanged);
    return at.schema.has(Schema::kHasRules);
  });
}

}  // namespace

void ValidateCustom(const Node& object, const schema::Kind& kind) {
  const Context& context = object.context();
  const doc::Value* old = context.old.is_map() ? &context.old : nullptr;
  const auto without_managers = [&](const doc::Value& value) {
    return doc::RemoveAt(context.arena, value, doc::Path{"metadata", "managedFields"})
        .value_or(value);
  };
  const Position root{
      object, *kind.schema, old,
      old != nullptr && doc::DataEqual(without_managers(*old), without_managers(object.value()))};
  MetadataTypes(object, root.schema);
  Walk(root, Keys::kDotted, SchemaKeywords);
  ScaleReplicas(object, kind.replicas_path);
  Walk(root, Keys::kBracketed, EmbeddedResource);

  // Duplicate list items are reported only if the stored object has no duplicates anywhere.
  Context stored(context.old, {}, context.arena);
  Walk({Node(stored), root.schema, nullptr, false}, Keys::kBracketed, DistinctItems);
  if (stored.errors.empty()) Walk(root, Keys::kBracketed, DistinctItems);

  if (!root.schema.has(Schema::kHasRules)) return;
  if (std::ranges::any_of(context.errors, BlocksRules)) {
    const std::size_t before = context.errors.size();
    object.Report(Reason::kInvalid, "null",
                  "some validation rules were not checked because the object was invalid; "
                  "correct the existing "
                  "errors to complete validation");
    if (context.errors.size() != before) object.context().errors.back().skips_rules = true;
    return;
  }
  RunRules(root);
}

void ValidateDefault(const Node& value, const Schema& schema) {
  const auto& errors = value.context().errors;
  const Position fresh{value, schema, nullptr, false};
  Walk(fresh, Keys::kBracketed, EmbeddedResource);
  if (errors.empty()) Walk(fresh, Keys::kDotted, SchemaKeywords);
  // The CEL rules run twice, because the default must be valid both in an update that keeps it and
  // as a new value.
  if (errors.empty()) RunRules({value, schema, &value.value(), false});
  if (errors.empty()) RunRules(fresh);
}

}  // namespace portcullis::validation
