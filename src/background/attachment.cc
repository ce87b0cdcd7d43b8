// Hashes a PolicyException or policy binding, and works out the namespaces in which an exception
// can match. Report scans use this to rescan only those namespaces when the exception changes.

#include "background/attachment.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "policy/kyverno/common/exception_scope.h"
#include "schema/names.h"

namespace portcullis::background {
namespace {

using doc::Value;
using NamespaceLimit = std::optional<std::set<std::string>>;  // nullopt: any namespace

// Returns `names` as a limit. Returns no limit if the list is empty, or has a wildcard or other
// text that cannot name a namespace.
NamespaceLimit LimitToNames(const std::vector<std::string>& names) {
  const auto is_name = [](const std::string& name) { return schema::IsDns1123Label(name); };
  if (names.empty() || !std::ranges::all_of(names, is_name)) return std::nullopt;
  return std::set(names.begin(), names.end());
}

// Returns a limit for two conditions that must both hold. Either limit is right, so this takes the
// smaller one.
NamespaceLimit LimitOfBoth(NamespaceLimit a, NamespaceLimit b) {
  return !b || (a && a->size() <= b->size()) ? std::move(a) : std::move(b);
}

NamespaceLimit LimitOfEither(NamespaceLimit a, NamespaceLimit b) {
  if (!a || !b) return std::nullopt;
  a->merge(*b);
  return a;
}

// Returns the namespaces to which one entry of `match.any` or `match.all` is limited.
NamespaceLimit LimitOfFilter(const Value& filter) {
  constexpr std::string_view kNameLabel = "kubernetes.io/metadata.name";
  const Value resources = MapAt(filter, "resources");
  const Value selector = MapAt(resources, "namespaceSelector");
  NamespaceLimit out =
      LimitOfBoth(LimitToNames(doc::StringsAt(resources, "namespaces")),
                  LimitToNames({std::string(MapAt(selector, "matchLabels").StringAt(kNameLabel))}));
  for (const Value& one : doc::Items(selector, "matchExpressions")) {
    if (one.StringAt("key") == kNameLabel && one.StringAt("operator") == "In")
      out = LimitOfBoth(std::move(out), LimitToNames(doc::StringsAt(one, "values")));
  }
  return out;
}

// Returns the namespaces to which the `match` block of a classic exception is limited.
NamespaceLimit LimitOfMatch(const Value& match) {
  for (const std::string_view list : {"any", "all"}) {
    const std::span<const Value> filters = doc::Items(match, list);
    if (filters.empty()) continue;
    const auto combine = list == "any" ? LimitOfEither : LimitOfBoth;
    NamespaceLimit out = LimitOfFilter(filters.front());
    for (const Value& filter : filters.subspan(1))
      out = combine(std::move(out), LimitOfFilter(filter));
    return out;
  }
  return std::nullopt;
}

// Returns the namespaces outside of which a CEL condition is false.
NamespaceLimit LimitOfCondition(const cel::Ast& ast, cel::ExprId id) {
  const cel::Expr& call = ast.node(id);
  if (call.kind != cel::ExprKind::kCall || call.count != 2) return std::nullopt;
  cel::ExprId left = ast.children(call)[0].expr;
  cel::ExprId right = ast.children(call)[1].expr;
  if (call.name == "_&&_")
    return LimitOfBoth(LimitOfCondition(ast, left), LimitOfCondition(ast, right));
  if (call.name == "_||_")
    return LimitOfEither(LimitOfCondition(ast, left), LimitOfCondition(ast, right));
  std::vector<std::string> names;
  if (call.name == "_==_") {
    if (cel::TextOfNode(ast, left)) std::swap(left, right);
    names.emplace_back(cel::TextOfNode(ast, right).value_or(""));
  } else if (call.name == "@in" && ast.node(right).kind == cel::ExprKind::kList) {
    for (const cel::Child& item : ast.children(ast.node(right)))
      names.emplace_back(cel::TextOfNode(ast, item.expr).value_or(""));
  }
  // A namespaced object has a namespace, so the default of `orValue` does not matter.
  if (ast.node(left).kind == cel::ExprKind::kCall && ast.node(left).name == "__orValueCompat__" &&
      ast.node(left).count == 2)
    left = ast.children(ast.node(left))[0].expr;
  const std::string path = cel::PathOfNode(ast, left);
  const bool is_namespace = path == "object.metadata.namespace" || path == "request.namespace" ||
                            path == "namespaceObject.metadata.name";
  return is_namespace ? LimitToNames(names) : std::nullopt;
}

}  // namespace

Attachment Attachment::Of(const Value& document, policy::ExceptionUse use) {
  Attachment out;
  const Value spec = MapAt(document, "spec");
  const std::string name = std::string(MetadataField(document, "namespace"))
                               .append("/")
                               .append(MetadataField(document, "name"));
  // Annotations and labels are hashed too: annotations name an exception's containers, and a label
  // may make it expire.
  const Value written[] = {Value::String(name), spec, LabelsOf(document),
                           FieldAt(document, {"metadata", "annotations"})};
  out.digest = HashOf(Value::List(written));
  out.spec_digest = HashOf(Value::List(std::span(written).first(2)));
  if (document.StringAt("kind") != "PolicyException") return out;

  policy::FieldErrors ignored;
  const policy::kyverno::ExceptionScope scope = policy::kyverno::LoadScope(document, use, ignored);
  out.key = scope.key;
  if (!scope.expiry_counts_from_now) out.expiry = scope.expiry;
  out.namespaces = LimitOfBoth(LimitToNames({scope.tenant}), LimitToNames(scope.namespaces));
  if (out.namespaces) return out;
  out.namespaces = LimitOfMatch(MapAt(spec, "match"));
  for (const Value& condition : model::CelSpec(spec).match_conditions()) {
    out.reaches_cluster_scope = true;
    if (cel::Ast ast; cel::ParseWithAllMacros(condition.StringAt("expression"), ast))
      out.namespaces = LimitOfBoth(std::move(out.namespaces), LimitOfCondition(ast, ast.root));
  }
  return out;
}

}  // namespace portcullis::background
