#include "input/normalize.h"

#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "go/text.h"
#include "schema/schema.h"

namespace portcullis::input {
namespace {

using doc::Value;

// Returns a floating-point number such as 2.0 as an integer, or nullopt if it is not a whole number
// within range.
std::optional<Value> WholeNumber(const Value& value, const ValuePosition& /*position*/) {
  constexpr double kLargest = 9e18;
  if (value.tag() != doc::Tag::kDouble) return std::nullopt;
  const double number = value.as_double();
  if (number != std::trunc(number) || std::abs(number) > kLargest) return std::nullopt;
  return Value::Int(static_cast<std::int64_t>(number));
}

// Returns the string that Kustomize makes of a scalar, or nullopt if it stays as it is. That
// applies to words such as `yes` and `off`, and to booleans and numbers in the object's
// annotations.
std::optional<Value> KustomizeScalar(const Document& document, const Value& value,
                                     const ValuePosition& position) {
  if (!value.is_bool() && !(value.is_number() && position.depth == 3)) return std::nullopt;
  const doc::Path path = position.Path();
  std::string_view word =
      document.source.text().substr(doc::FindPlace(document.written, document.place, path).value);
  word = word.substr(0, word.find_first_of(" \t\r\n,]}"));
  if (word.empty() || word.find_first_of("&*!") == 0) return std::nullopt;
  const bool is_annotation =
      path.size() == 3 && path[0].key == "metadata" && path[1].key == "annotations";
  const bool is_word =
      value.is_bool() && !go::EqualFold(word, "true") && !go::EqualFold(word, "false");
  if (!is_annotation && !is_word) return std::nullopt;
  return Value::String(word);
}

}  // namespace

doc::Path ValuePosition::Path() const {
  doc::Path path = parent == nullptr ? doc::Path() : parent->Path();
  if (container->is_map()) {
    path.emplace_back(std::string(container->as_map()[index].key.as_string()));
  } else {
    path.emplace_back(static_cast<std::int64_t>(index));
  }
  return path;
}

void Normalize(Document& document, const InputFile& file, bool is_json, base::Arena& arena) {
  Value& root = document.root;
  if (file.kustomized) {
    const auto rewrite = [&](const Value& value, const ValuePosition& position) {
      return KustomizeScalar(document, value, position);
    };
    root = RewriteScalars(root, arena, rewrite).value_or(root);
  }
  if (is_json) root = RewriteScalars(root, arena, WholeNumber).value_or(root);
  if (file.release_namespace.empty() || !document.namespace_name().empty()) return;
  const schema::Kind* kind = schema::TypeTable::Builtin().FindKindOf(root);
  // Without a CRD, the name is the only indication of a custom kind's scope.
  bool namespaced = !document.kind.starts_with("Cluster");
  if (kind != nullptr) {
    namespaced = kind->namespaced;
  } else if (IsPolicyRole(document.role)) {
    namespaced = document.kind.starts_with("Policy") || document.kind.starts_with("Namespaced");
  }
  if (!namespaced) return;
  root = doc::SetAt(arena, root, doc::Path{"metadata", "namespace"},
                    Value::String(file.release_namespace))
             .value_or(root);
}

}  // namespace portcullis::input
