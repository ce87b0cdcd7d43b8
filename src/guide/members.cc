#include "guide/members.h"

#include <algorithm>

#include "base/join.h"
#include "base/text.h"
#include "guide/signatures.h"

namespace portcullis::guide {
namespace {

using schema::NodeKind;
using schema::Schema;

// `spec.containers` for `containers` of a Pod: the member that has the name further down, as near
// as possible. Lists are not looked into.
std::string FindBelow(const Schema& schema, std::string_view name, int depth) {
  if (schema.kind != NodeKind::kObject || depth == 0) return {};
  std::string found;
  for (const schema::Field& field : schema.fields()) {
    if (field.schema == nullptr || field.schema->kind != NodeKind::kObject) continue;
    if (field.schema->FindField(name) != nullptr)
      return std::string(field.name) + "." + std::string(name);
    const std::string below = FindBelow(*field.schema, name, depth - 1);
    if (below.empty()) continue;
    const std::string path = std::string(field.name) + "." + below;
    if (found.empty() || std::ranges::count(path, '.') < std::ranges::count(found, '.')) {
      found = path;
    }
  }
  return found;
}

}  // namespace

std::string UnknownMember::Sentence() const { return hint.empty() ? text : text + ": " + hint; }

Members Members::Nothing() {
  Members out;
  out.is_nothing_ = true;
  return out;
}

Members Members::OfObject(std::span<const schema::Kind* const> kinds) {
  Members out;
  for (const schema::Kind* kind : kinds) {
    if (kind == nullptr || kind->schema == nullptr) return {};
    out.Add({kind->schema, kind, {}});
  }
  return out;
}

void Members::Add(Place place) {
  const bool is_known = std::ranges::any_of(places_, [&](const Place& other) {
    return other.schema == place.schema && other.kind == place.kind && other.path == place.path;
  });
  if (!is_known) places_.push_back(std::move(place));
}

Members Members::Either(const Members& a, const Members& b) {
  if (a.is_nothing_) return b;
  if (b.is_nothing_) return a;
  if (a.places_.empty() || b.places_.empty() || a.lists_ != b.lists_) return {};
  Members out = a;
  for (const Place& place : b.places_) out.Add(place);
  return out;
}

Members Members::Member(std::string_view name, std::vector<UnknownMember>& unknown) const {
  if (is_nothing_) return *this;
  if (lists_ != 0 || places_.empty()) return {};
  Members out;
  bool is_first = true;
  for (const Place& place : places_) {
    const Schema& schema = *place.schema;
    const bool is_closed = schema.kind == NodeKind::kObject && schema.field_count != 0 &&
                           !schema.has(Schema::kPreserveUnknown) && !schema.has(Schema::kEmbedded);
    const Schema* child = schema.Child(name);
    if (child == nullptr) {
      if (!is_closed || schema.FindField(name) != nullptr) return {};
      continue;
    }
    Place next{child, place.kind, place.path + (place.path.empty() ? "" : ".") + std::string(name)};
    std::size_t lists = 0;
    for (; next.schema->kind == NodeKind::kList; ++lists) {
      if (next.schema->element == nullptr) return {};
      next.schema = next.schema->element;
      next.path += "[]";
    }
    if (!is_first && lists != out.lists_) return {};
    out.is_atomic_ = (is_first || out.is_atomic_) && child->atomic();
    const schema::Field* field = schema.FindField(name);
    out.omits_zero_ = (is_first || out.omits_zero_) && schema.origin == schema::Origin::kBuiltin &&
                      field != nullptr && !field->pointer() && !field->always() &&
                      (child->kind == NodeKind::kBoolean || child->kind == NodeKind::kInteger);
    is_first = false;
    out.lists_ = lists;
    out.Add(std::move(next));
  }
  if (is_first) Tell(name, unknown);
  return out;
}

void Members::Tell(std::string_view name, std::vector<UnknownMember>& unknown) const {
  UnknownMember out;
  out.name = name;
  std::vector<std::string> kinds;
  std::vector<std::string_view> names;
  std::string below;
  for (const Place& place : places_) {
    const std::string kind(place.kind->kind);
    if (std::ranges::find(kinds, kind) == kinds.end()) kinds.push_back(kind);
    for (const schema::Field& field : place.schema->fields()) names.push_back(field.name);
    constexpr int kDepth = 3;
    if (below.empty()) below = FindBelow(*place.schema, name, kDepth);
  }
  constexpr std::size_t kMostKinds = 3;
  out.text = kinds.size() == 1 ? WithArticle(kinds.front()) + " has no `"
                               : "none of " + base::JoinSome(kinds, kMostKinds) + " has `";
  const std::string& path = places_.front().path;
  out.text += path + (path.empty() ? "" : ".") + std::string(name) + "`";
  std::string near(base::ClosestName(name, names));
  if (near.empty()) near = below;
  if (!near.empty()) out.hint = "did you mean `" + near + "`?";
  unknown.push_back(std::move(out));
}

bool Members::Is(NodeKind kind) const {
  return lists_ == 0 && !places_.empty() && std::ranges::all_of(places_, [&](const Place& place) {
           return place.schema->kind == kind;
         });
}

bool Members::MayBeBoolean() const {
  const auto may_be = [](const Place& place) {
    const NodeKind kind = place.schema->kind;
    return kind == NodeKind::kBoolean || kind == NodeKind::kAny || kind == NodeKind::kRaw ||
           kind == NodeKind::kSchemaOr;
  };
  return lists_ == 0 && (places_.empty() || std::ranges::any_of(places_, may_be));
}

bool Members::is_flat_map() const {
  return Is(NodeKind::kMap) && std::ranges::all_of(places_, [](const Place& place) {
           const Schema* value = place.schema->element;
           return value != nullptr &&
                  (value->kind == NodeKind::kString || value->kind == NodeKind::kQuantity);
         });
}

Members Members::Item() const {
  if (is_nothing_) return *this;
  if (lists_ == 0) return {};
  Members out = *this;
  --out.lists_;
  return out;
}

Members Members::List() const {
  Members out = *this;
  if (!places_.empty()) ++out.lists_;
  return out;
}

Members Members::Flat() const {
  Members out = *this;
  if (lists_ > 1) --out.lists_;
  return out;
}

Members MemberAt(const schema::Kind& kind, doc::PathView path,
                 std::vector<UnknownMember>& unknown) {
  const schema::Kind* kinds[] = {&kind};
  Members at = Members::OfObject(kinds);
  for (const doc::PathStep& step : path)
    at = step.is_index() ? at.Item() : at.Member(step.key, unknown);
  return at;
}

std::string HelpForPath(const schema::Kind& kind, doc::PathView path) {
  std::vector<UnknownMember> unknown;
  MemberAt(kind, path, unknown);
  return unknown.empty() ? std::string() : unknown.front().Sentence();
}

}  // namespace portcullis::guide
