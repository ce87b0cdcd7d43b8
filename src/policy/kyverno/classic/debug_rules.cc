#include "policy/kyverno/classic/debug_rules.h"

#include <algorithm>
#include <span>
#include <string_view>

#include "doc/accessors.h"
#include "pattern/anchor.h"
#include "policy/kyverno/classic/written_expressions.h"

namespace portcullis::policy::kyverno::classic {
namespace {

constexpr std::string_view kDebugContainerList = "ephemeralContainers";

bool NodeSelectsDebugContainers(const jmespath::syntax::Node* node) {
  using jmespath::syntax::Kind;
  if (node->kind == Kind::kField) return node->name == kDebugContainerList;
  if (node->kind == Kind::kValueProjection && node->children[0]->kind == Kind::kField &&
      node->children[0]->name == "images")
    return true;
  return std::ranges::any_of(node->children, NodeSelectsDebugContainers);
}

// `pieces` are those of a JMESPath expression if `is_expression` is true, and otherwise of a text.
bool PiecesSelectDebugContainers(std::span<const variables::Piece> pieces, bool is_expression) {
  for (const variables::Piece& piece : pieces) {
    if (!piece.hole.empty() && PiecesSelectDebugContainers(piece.hole.front().pieces, true))
      return true;
  }
  const auto tree = is_expression ? TreeOfPieces(pieces) : nullptr;
  return tree != nullptr && NodeSelectsDebugContainers(&tree->root());
}

// `key` is the name of the field that holds `value`.
bool FieldSelectsDebugContainers(std::string_view key, const doc::Value& value) {
  if (key == "message") return false;
  if (pattern::ReadAnchor(key).key == kDebugContainerList) return true;
  if (value.is_string()) {
    return PiecesSelectDebugContainers(variables::ScanText(value.as_string()).pieces,
                                       key == "list" || key == "jmesPath");
  }
  if (value.is_list()) {
    return std::ranges::any_of(value.as_list(), [](const doc::Value& item) {
      return FieldSelectsDebugContainers({}, item);
    });
  }
  return value.is_map() && std::ranges::any_of(value.as_map(), [](const doc::MapEntry& entry) {
           return entry.key.is_string() &&
                  FieldSelectsDebugContainers(entry.key.as_string(), entry.value);
         });
}

}  // namespace

bool ChecksDebugContainers(const model::Rule& rule) {
  return rule.validate.pod_security || FieldSelectsDebugContainers({}, rule.validate.value) ||
         FieldSelectsDebugContainers({}, doc::FieldAt(rule.written, "context"));
}

}  // namespace portcullis::policy::kyverno::classic
