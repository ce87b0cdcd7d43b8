#include "pattern/tree.h"

#include <algorithm>
#include <unordered_map>

#include "base/hash.h"
#include "base/text.h"
#include "pattern/labels.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

bool ComesFirst(Anchor anchor) {
  return anchor == Anchor::kCondition || anchor == Anchor::kExistence ||
         anchor == Anchor::kEquality || anchor == Anchor::kNegation;
}

// Returns true if the entry demands something of the object, and does not only select it.
bool IsCheck(const Entry& entry) {
  if (entry.is_condition()) return false;
  return entry.anchor == Anchor::kNegation || entry.anchor == Anchor::kExistence ||
         entry.node->has_checks;
}

// The known tree that `pattern` wraps, or null. The keys around it must have no anchors and not be
// `metadata`, or its anchors would need other numbers and its keys could have wildcards.
const CompiledTree* FindWrapped(Value pattern, const KnownTrees& known) {
  while (pattern.is_map() && pattern.size() == 1) {
    const std::string_view key = pattern.as_map()[0].key.as_string();
    if (key == "metadata" || ReadAnchor(key).anchor != Anchor::kNone) break;
    pattern = pattern.as_map()[0].value;
    if (!pattern.is_map() || pattern.size() == 0) break;
    if (const auto found = known.find(pattern.bits()); found != known.end()) return &found->second;
  }
  return nullptr;
}

class TreeCompiler {
 public:
  // `wrapped` is a part of the pattern that is compiled already, or null.
  TreeCompiler(base::Arena& arena, const Node* wrapped) : arena_(arena), wrapped_(wrapped) {}

  const Node* Compile(const Value& pattern, Place place, int depth) {
    if (wrapped_ != nullptr && pattern.bits() == wrapped_->pattern.bits()) return wrapped_;
    Node* node = arena_.New<Node>();
    node->pattern = pattern;
    if (depth > kMaxNesting) {
      node->kind = Node::Kind::kTooDeep;
    } else if (pattern.is_map()) {
      CompileMap(*node, place, depth);
    } else if (pattern.is_list()) {
      CompileList(*node, depth);
    } else {
      node->scalar = ScalarPattern::Compile(pattern, arena_);
      node->has_checks = true;
    }
    return node;
  }

  std::uint32_t tracked() const { return static_cast<std::uint32_t>(tracked_.size()); }

 private:
  void CompileMap(Node& node, Place place, int depth) {
    node.kind = Node::Kind::kMap;
    Entry* entries = arena_.AllocateArray<Entry>(node.pattern.size());
    std::size_t n = 0;
    for (const doc::MapEntry& member : node.pattern.as_map()) {
      // Kyverno takes the wildcards of labels out of a map of strings, so others are no checks.
      if (place == Place::kLabels && !member.value.is_string()) continue;
      Entry& entry = *new (entries + n++) Entry;
      entry.raw = member.key.as_string();
      const AnchoredKey key = ReadAnchor(entry.raw);
      // `+(k)` means something in patches only.
      entry.anchor = key.anchor == Anchor::kAddIfMissing ? Anchor::kNone : key.anchor;
      entry.key = entry.anchor == Anchor::kNone ? entry.raw : key.key;
      entry.hash = base::HashBytes(entry.key);
      entry.node = Compile(member.value, Below(place, entry.key), depth + 1);
      entry.must_exist = entry.anchor == Anchor::kNone && member.value.is_string() &&
                         member.value.as_string() == "*";
      entry.early = entry.anchor == Anchor::kGlobal || entry.node->has_anchors;
      entry.wildcard = place == Place::kLabels && base::HasWildcard(entry.key);
      entry.is_optional_list = entry.anchor == Anchor::kEquality && member.value.is_list() &&
                               entry.node->has_checks && entry.node->has_conditions &&
                               !entry.node->has_global;
      if (entry.anchor == Anchor::kCondition || entry.anchor == Anchor::kExistence) {
        entry.track = Track(entry.raw);
      }
      node.has_wildcards = node.has_wildcards || entry.wildcard;
      node.has_anchors =
          node.has_anchors || entry.anchor != Anchor::kNone || entry.node->has_anchors;
      node.has_checks = node.has_checks || IsCheck(entry);
      node.has_conditions =
          node.has_conditions || entry.anchor == Anchor::kCondition || entry.node->has_conditions;
      node.has_global =
          node.has_global || entry.anchor == Anchor::kGlobal || entry.node->has_global;
    }
    const std::size_t first = Arrange({entries, n});
    node.anchored = {entries, first};
    node.plain = {entries + first, n - first};
  }

  void CompileList(Node& node, int depth) {
    const std::span<const Value> patterns = node.pattern.as_list();
    if (patterns.empty()) {
      node.kind = Node::Kind::kEmptyList;
      return;
    }
    if (patterns[0].is_map()) {
      node.kind = Node::Kind::kListOfMaps;
    } else {
      node.kind = patterns[0].is_list() ? Node::Kind::kListOfLists : Node::Kind::kListOfScalars;
    }
    const Node** items = arena_.AllocateArray<const Node*>(patterns.size());
    for (std::size_t i = 0; i < patterns.size(); ++i) {
      items[i] = Compile(patterns[i], Place::kElsewhere, depth + 1);
      node.has_anchors = node.has_anchors || items[i]->has_anchors;
      node.has_checks = node.has_checks || items[i]->has_checks;
      node.has_conditions = node.has_conditions || items[i]->has_conditions;
      node.has_global = node.has_global || items[i]->has_global;
    }
    node.items = {items, patterns.size()};
  }

  std::uint32_t Track(std::string_view raw) {
    return tracked_.emplace(raw, tracked()).first->second;
  }

  base::Arena& arena_;
  const Node* const wrapped_;
  std::unordered_map<std::string_view, std::uint32_t> tracked_;
};

}  // namespace

std::size_t Arrange(std::span<Entry> entries) {
  const auto rank = [](const Entry& entry) {
    if (ComesFirst(entry.anchor)) return 0;
    return entry.early ? 1 : 2;
  };
  std::sort(entries.begin(), entries.end(), [&](const Entry& a, const Entry& b) {
    if (rank(a) != rank(b)) return rank(a) < rank(b);
    return rank(a) == 1 ? a.raw > b.raw : a.raw < b.raw;
  });
  return static_cast<std::size_t>(std::count_if(
      entries.begin(), entries.end(), [](const Entry& entry) { return ComesFirst(entry.anchor); }));
}

CompiledTree CompileTree(const Value& pattern, base::Arena& arena, const KnownTrees* known) {
  const CompiledTree* wrapped = known == nullptr ? nullptr : FindWrapped(pattern, *known);
  TreeCompiler compiler(arena, wrapped == nullptr ? nullptr : wrapped->root);
  const Node* root = compiler.Compile(pattern, Place::kElsewhere, 0);
  return {root, wrapped == nullptr ? compiler.tracked() : wrapped->tracked};
}

}  // namespace portcullis::pattern
