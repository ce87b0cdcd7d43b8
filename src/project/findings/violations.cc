#include "project/findings/violations.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "functions/crypto.h"
#include "json/json.h"

namespace portcullis::project {
namespace {

using doc::Value;
using CheckState = CheckResult::State;

constexpr std::size_t kMaxEvaluations = 4000;  // The limit for one rule on one object.
constexpr std::size_t kMaxChildren = 300;      // Narrow does not search a larger map or list.

// Returns true for a map or a list. This has nothing to do with a Pod's containers.
bool IsContainer(const Value& value) { return value.is_map() || value.is_list(); }

// Returns true for the keys that identify an object or a list item.
bool IsIdentity(std::string_view key) {
  return key == "apiVersion" || key == "kind" || key == "name" || key == "namespace";
}

// Returns the path of the innermost list item around the field. It is empty if there is none.
doc::Path InnermostItem(doc::Path path) {
  while (!path.empty() && !path.back().is_index()) path.pop_back();
  return path;
}

// Returns the fields of `node` that the rule mentions, as text that does not depend on the order of
// keys and list items.
std::string MentionedFields(const Value& node, const RuleTerms& terms) {
  if (!IsContainer(node)) return json::ToString(node);
  std::vector<std::string> parts;
  if (node.is_list()) {
    for (const Value& item : node.as_list()) parts.push_back(MentionedFields(item, terms));
  } else {
    for (const auto& [key, value] : node.as_map()) {
      const std::string name(key.as_string());
      // These fields are always included, because autogen moves a rule for Pods below them.
      const bool is_frame = name == "spec" || name == "template" || name == "jobTemplate";
      if (is_frame || terms.Mentions(name))
        parts.push_back(name + ":" + MentionedFields(value, terms));
    }
  }
  std::ranges::sort(parts);
  std::string out = "(";
  for (const std::string& part : parts) out.append(part).append(",");
  return out + ")";
}

}  // namespace

bool IsFieldAtOrBelow(std::string_view path, std::string_view parent) {
  return path.starts_with(parent) && (parent.empty() || path.size() == parent.size() ||
                                      path[parent.size()] == '.' || path[parent.size()] == '[');
}

std::string ViolationSearch::Digest(const Value& node) const {
  constexpr std::size_t kDigits = 12;
  return std::string(functions::Sha256(MentionedFields(node, terms_)).view().substr(0, kDigits));
}

CheckResult ViolationSearch::Evaluate(const Value& object) {
  ++evaluations_;
  return check_(object);
}

void ViolationSearch::AddDetail(doc::PathView path, std::string digest) {
  violations_.push_back(
      {rest_.Original(doc::RenderPath(path)), std::move(digest), true, rest_.root()});
}

void ViolationSearch::AddReported(const std::string& path) {
  const std::string item = doc::RenderPath(InnermostItem(doc::ParsePath(path).value_or({})));
  only_details_ = only_details_ || item.empty();
  const bool is_detail =
      !violations_.empty() &&
      (only_details_ || std::ranges::any_of(items_, [&](const std::string& known) {
         return IsFieldAtOrBelow(path, known);
       }));
  if (!is_detail) items_.push_back(item);
  violations_.push_back({path, {}, is_detail, rest_.root()});
}

const std::vector<Violation>& ViolationSearch::Run(CheckResult first) {
  current_ = std::move(first);
  while (current_.is_finding() && reported_.insert(rest_.Original(current_.path)).second) {
    AddReported(rest_.Original(current_.path));
    obstacles_.push_back({violations_.back().path});
    const doc::Path path = doc::ParsePath(current_.path).value_or({});
    if (path.empty() && current_.state == CheckState::kError) break;
    if (evaluations_ > kMaxEvaluations) {
      AddDetail(path, Digest(rest_.root()));
      break;
    }
    const Value* node = doc::Lookup(rest_.root(), path);
    if (node != nullptr && IsContainer(*node)) Narrow(rest_.root(), path, path);
    if (path.empty()) break;
    if (node == nullptr && InnermostItem(path).empty()) AddDependentItems(path);
    if (!path.back().is_index()) {
      bool was_skipped = false;
      if (std::optional<CheckResult> next = Repair(path, was_skipped)) {
        current_ = std::move(*next);
        obstacles_.pop_back();
        continue;
      }
      // The rule never gets past this field, so the fields around it are unverified.
      const Value others = doc::RemoveAt(arena_, rest_.root(), path).value_or(rest_.root());
      const Value* item = doc::Lookup(others, InnermostItem(path));
      // If the field is in the last list item that the rule selects, repairing it makes the rule
      // skip the object. No detail is added then, so that the result does not depend on which item
      // is last.
      if (!was_skipped || InnermostItem(path).empty())
        AddDetail(path, Digest(item != nullptr ? *item : others));
    }
    if (!rest_.Remove(current_.path)) break;
    const std::string removed = std::exchange(current_, Evaluate(rest_.root())).path;
    // If the rule now reports the outermost list itself, removing the item has caused that failure.
    if (current_.is_finding() && !current_.path.contains('[') &&
        IsFieldAtOrBelow(removed, current_.path)) {
      AddDetail(path, Digest(rest_.root()));
      break;
    }
    obstacles_.back().has_seen_other_items =
        !current_.is_finding() || !reported_.contains(rest_.Original(current_.path));
    // Removing a reported item repairs it.
    if (path.back().is_index() && obstacles_.back().has_seen_other_items) obstacles_.pop_back();
  }
  return violations_;
}

// Removing a field can look like a repair, because CEL drops the resulting error while another item
// fails. The search then ends with that error, and has blamed later fields for it. In that case the
// search is repeated, and a removal counts as a repair only if the rule then passes.
std::vector<Obstacle> ViolationSearch::Obstacles() const {
  if (current_.state != CheckState::kError) return obstacles_;
  ViolationSearch careful(object_, terms_, check_);
  careful.trusts_removals_ = false;
  careful.Run(check_(object_));
  return std::ranges::includes(reported_, careful.reported_) ? careful.obstacles_ : obstacles_;
}

// Records the containers that lack the setting at `path`. A rule may accept a setting on the Pod or
// on every container, and report only the Pod's field. Repairing that field would hide the
// containers, so they are recorded first.
void ViolationSearch::AddDependentItems(const doc::Path& path) {
  doc::Path parent = path;
  const Value* holder = nullptr;
  while (!parent.empty() && (holder == nullptr || holder->Find("containers") == nullptr)) {
    parent.pop_back();
    holder = doc::Lookup(rest_.root(), parent);
  }
  if (holder == nullptr || holder->Find("containers") == nullptr) return;
  constexpr std::string_view kLists[] = {"containers", "initContainers", "ephemeralContainers"};
  Value bare = *holder;
  for (const std::string_view list : kLists) {
    if (bare.Find(list) != nullptr) bare = doc::WithEntry(arena_, bare, list, Value::List({}));
  }
  const auto fails = [&](const Value& spec) {
    return Evaluate(doc::SetAt(arena_, rest_.root(), parent, spec).value()) == current_;
  };
  if (fails(bare)) return;
  for (const std::string_view list : kLists) {
    for (const Value& item : doc::Items(*holder, list)) {
      if (fails(doc::WithEntry(arena_, bare, list, Value::List({&item, 1}))))
        AddDetail(path, Digest(Value::String(item.StringAt("name"))));
    }
  }
}

// Tries changes to the field until the rule passes or reports another field. Returns that result,
// or nullopt if no change helps.
std::optional<CheckResult> ViolationSearch::Repair(const doc::Path& path, bool& was_skipped) {
  std::optional<CheckResult> next;
  const auto helps = [&](const base::Result<Value>& changed) {
    if (!changed.ok()) return false;
    CheckResult result = Evaluate(*changed);
    if (result.state == CheckState::kSkip) {
      was_skipped = true;
      return false;
    }
    if (result.is_finding()) {
      if (!trusts_removals_ && doc::Lookup(*changed, path) == nullptr) return false;
      if (IsFieldAtOrBelow(current_.path, result.path) && result.state == CheckState::kError)
        return false;
      if (reported_.contains(rest_.Original(result.path))) return false;
      // The rule may report a missing field of an empty map. But if it reports the list item that
      // was just made up, the guess was wrong.
      if (result.path.starts_with(current_.path + "[0]")) return false;
    }
    rest_.Replace(*changed);
    next = std::move(result);
    return true;
  };
  const auto set = [&](const Value& value) {
    return helps(doc::SetAt(arena_, rest_.root(), path, value, {.create_parents = true}));
  };
  const Value* old = doc::Lookup(rest_.root(), path);
  const bool is_missing = old == nullptr || old->is_null();
  if (is_missing ? set(Value::EmptyMap()) : helps(doc::RemoveAt(arena_, rest_.root(), path)))
    return next;
  if (!is_missing && old->is_list() && set(Value::List({}))) return next;
  for (const Value& candidate : terms_.candidates()) {
    if ((is_missing || old->tag() == candidate.tag()) && set(candidate)) return next;
  }
  // The API server drops empty maps and lists, so non-empty ones are tried too.
  const Value named = doc::WithEntry(arena_, Value::EmptyMap(), "name", Value::String("1"));
  if (is_missing && (set(named) || set(doc::MakeList(arena_, {&named, 1})))) return next;
  if (!is_missing && !old->is_list()) return std::nullopt;
  for (const Value& candidate : terms_.candidates()) {
    if (candidate.is_string() && set(Value::List({&candidate, 1}))) return next;
  }
  return std::nullopt;
}

// Returns a copy of the node with only the children that `keep` selects, and the fields that
// identify the node.
Value ViolationSearch::Subset(const Value& node, const std::vector<bool>& keep) {
  doc::ListBuilder items;
  doc::MapBuilder entries;
  for (std::size_t i = 0; i < keep.size(); ++i) {
    if (node.is_list()) {
      if (keep[i]) items.Add(node.as_list()[i]);
      continue;
    }
    const auto& [key, value] = node.as_map()[i];
    if (keep[i] || IsIdentity(key.as_string())) {
      entries.Set(key, value);
    } else if (key.as_string() == "metadata" && value.is_map()) {
      entries.Set(key, Subset(value, std::vector<bool>(value.size())));
    } else if (key.as_string() == "containers") {
      entries.Set(key, Value::List({}));  // Rules assume that this field exists.
    }
  }
  return node.is_list() ? items.Build(arena_) : entries.Build(arena_);
}

void ViolationSearch::NarrowScalar(const Value& object, const doc::Path& at,
                                   const doc::Path& shown) {
  const Value node = doc::ValueAt(object, at);
  const auto cures = [&](const base::Result<Value>& changed) {
    const CheckResult result = Evaluate(changed.value_or(object));
    // A change that only causes another failure at this field does not count.
    return result != current_ && result.state != CheckState::kError &&
           !IsFieldAtOrBelow(result.path, doc::RenderPath(at));
  };
  const bool is_cause =
      cures(doc::RemoveAt(arena_, object, at)) ||
      std::ranges::any_of(terms_.candidates(), [&](const Value& candidate) {
        return candidate.tag() == node.tag() && cures(doc::SetAt(arena_, object, at, candidate));
      });
  // If the value is not the cause, the rule only needs the field to exist. The value is then
  // unverified, so it goes into the digest.
  AddDetail(shown, is_cause ? "" : Digest(node));
}

void ViolationSearch::Narrow(const Value& object, const doc::Path& at, const doc::Path& shown) {
  const Value node = doc::ValueAt(object, at);
  if (!IsContainer(node)) {
    NarrowScalar(object, at, shown);
    return;
  }
  const auto with = [&](const std::vector<bool>& keep) {
    return doc::SetAt(arena_, object, at, Subset(node, keep)).value_or(object);
  };
  const auto descend = [&](const std::vector<bool>& keep, std::size_t i) {
    doc::Path child = at;
    doc::Path child_shown = shown;
    const auto index = static_cast<std::int64_t>(i);
    if (node.is_map()) {
      child_shown.push_back(child.emplace_back(std::string(node.as_map()[i].key.as_string())));
    } else {
      child.emplace_back(
          static_cast<std::int64_t>(std::count(keep.begin(), keep.begin() + index, true)));
      child_shown.emplace_back(index);
    }
    Narrow(with(keep), child, child_shown);
  };
  const std::vector<bool> none(node.size());
  if (evaluations_ > kMaxEvaluations || node.size() > kMaxChildren ||
      Evaluate(with(none)) == current_) {
    // The cause cannot be located: a limit is reached, or the rule fails even without any child.
    AddDetail(shown, Digest(node));
    return;
  }
  // First find the children that cause the failure on their own.
  std::vector<bool> others(node.size(), true);
  for (std::size_t i = 0; i < node.size(); ++i) {
    std::vector<bool> only = none;
    only[i] = true;
    if (Evaluate(with(only)) != current_) continue;
    others[i] = false;
    descend(only, i);
  }
  // Then find the children that cause the failure only in combination.
  const CheckResult remaining = Evaluate(with(others));
  const bool is_masked =
      remaining.state == CheckState::kError ||
      (remaining.is_finding() && IsFieldAtOrBelow(remaining.path, doc::RenderPath(at)));
  if (remaining != current_ && !is_masked) return;
  std::vector<bool> unexplained = others;
  for (std::size_t i = 0; remaining == current_ && i < node.size(); ++i) {
    std::vector<bool> without = others;
    without[i] = false;
    if (!others[i] || Evaluate(with(without)) == current_) continue;
    unexplained[i] = false;
    descend(others, i);
  }
  if (const std::string digest = Digest(Subset(node, unexplained));
      digest != Digest(Subset(node, none)))
    AddDetail(shown, digest);
}

}  // namespace portcullis::project
