#include "world/hints/provable_mistakes.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>

#include "base/arena.h"
#include "base/shorten.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "model/exception.h"
#include "model/policy.h"
#include "pattern/tree.h"
#include "policy/common/field_errors.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/classic/attestors.h"
#include "policy/kyverno/classic/match.h"
#include "variables/scan.h"

namespace portcullis::world {
namespace {

using doc::Value;
using policy::Child;
using policy::Index;
namespace classic = policy::kyverno::classic;

constexpr std::size_t kMostProvableMistakes = 100;

// Returns true if `owner` has the field `name`, and its value is null or an empty list.
bool HasEmptiedList(const Value& owner, std::string_view name) {
  return owner.is_map() && owner.Find(name) != nullptr && doc::Items(owner, name).empty();
}

// Returns true if the filter selects every object of its kinds, for its operations.
bool IsUnlimited(const classic::Filter& filter) {
  const auto allows_all = [](const std::vector<std::string>& patterns) {
    return patterns.empty() || std::ranges::contains(patterns, "*");
  };
  // No label has the empty key, so a selector that reads only that key reads none.
  return !filter.empty() && allows_all(filter.names) && allows_all(filter.namespaces) &&
         filter.annotations.empty() && filter.selector.OnlyReads("") &&
         filter.namespace_selector.OnlyReads("") && !filter.names_users();
}

// Returns true if a classic exception has a condition that some object may fail.
bool HasExceptionConditions(const Value& spec) {
  const Value conditions = doc::MapAt(spec, "conditions");
  return !doc::Items(conditions, "all").empty() || doc::FieldAt(conditions, "any").is_list();
}

bool IsTextWithVariable(const Value& value) {
  return value.is_string() && variables::HasHoles(value.as_string());
}

// A rule compares its patterns with the full reference, which always has a tag or a digest. The
// brace belongs to a variable, which a deployment tool may still replace.
bool MatchesNoImage(std::string_view pattern) {
  return pattern.find_first_of("*?@{") == std::string_view::npos &&
         !pattern.substr(pattern.rfind('/') + 1).contains(':');
}

class ProvableMistakeFinder {
 public:
  void VisitException(const Value& exception) {
    constexpr std::string_view kRemedy =
        "list what is exempt, or delete the exception if nothing is";
    const Value spec = doc::MapAt(exception, "spec");
    const model::Exception decoded = model::DecodeException(exception);
    if (!HasExceptionConditions(spec) && !decoded.namespaces && !decoded.containers) {
      VisitExemption(doc::MapAt(spec, "match"), "spec.match",
                     "the exception exempts every object of these kinds", kRemedy);
    }
    if (HasEmptiedList(spec, "podSecurity"))
      AddEmptied("spec.podSecurity", "the exception exempts from the whole rule", kRemedy);
    if (!doc::Items(spec, "images").empty() || !doc::Items(spec, "allowedValues").empty()) return;
    for (const std::string_view name : {"images", "allowedValues"}) {
      if (HasEmptiedList(spec, name))
        AddEmptied(Child("spec", name), "the exception exempts from the whole policy", kRemedy);
    }
  }

  void VisitRule(const model::Rule& rule, const std::string& path) {
    rule_ = rule.name;
    VisitExemption(doc::MapAt(rule.written, "exclude"), Child(path, "exclude"),
                   "the rule is switched off for every object of these kinds",
                   "list what is excluded, or remove the filter if nothing is");
    VisitCheck(rule.validate, path);
    if (const model::Field& manifests = rule.validate.manifests; manifests)
      VisitAttestorSets(manifests.value, Child(path, manifests.path));
    for (const model::ImageCheck& entry : rule.images)
      VisitImageEntry(entry.value, Child(path, entry.path));
  }

  std::vector<ProvableMistake> Take() { return std::move(found_); }

 private:
  void Add(std::string_view path, std::string message, std::string hint,
           base::ErrorCode code = base::ErrorCode::kInvalid) {
    if (found_.size() == kMostProvableMistakes) return;
    base::Error error(code, std::move(message), base::Shortened(path, base::kLongestShownPath));
    error.hint = std::move(hint);
    found_.push_back({.error = std::move(error), .rule = rule_});
  }

  // Baselines identify an emptied list by its path and the code kRequired, so both must stay.
  void AddEmptied(std::string_view path, std::string_view effect, std::string_view remedy) {
    Add(path, "it is empty, which counts as absent, so " + std::string(effect), std::string(remedy),
        base::ErrorCode::kRequired);
  }

  // Visits the `match` of an exception, or the `exclude` of a rule.
  void VisitExemption(const Value& written, const std::string& path, std::string_view effect,
                      std::string_view remedy) {
    using Form = classic::Block::Form;
    const auto block = classic::Block::Compile(written);
    if (block.form() == Form::kAll && !std::ranges::all_of(block.filters(), IsUnlimited)) return;
    const std::string_view list = block.form() == Form::kAll ? "all" : "any";
    const bool is_flat = block.form() == Form::kFlat;
    for (std::size_t i = 0; i < block.filters().size(); ++i) {
      if (!IsUnlimited(block.filters()[i])) continue;
      const Value& filter = is_flat ? written : doc::Items(written, list)[i];
      const std::string at = is_flat ? path : Index(Child(path, list), i);
      for (const std::string_view name : {"names", "namespaces"}) {
        if (HasEmptiedList(doc::MapAt(filter, "resources"), name))
          AddEmptied(Child(Child(at, "resources"), name), effect, remedy);
      }
      for (const std::string_view name : {"subjects", "roles", "clusterRoles"}) {
        if (HasEmptiedList(filter, name)) AddEmptied(Child(at, name), effect, remedy);
      }
    }
  }

  void VisitCheck(const model::Check& check, const std::string& rule_path) {
    if (check.pattern) VisitPattern(check.pattern.value, Child(rule_path, check.pattern.path));
    const std::span<const Value> alternatives = check.any_pattern.items();
    for (std::size_t i = 0; i < alternatives.size(); ++i)
      VisitPattern(alternatives[i], Index(Child(rule_path, check.any_pattern.path), i));
    for (const model::Check& loop : check.loops) VisitCheck(loop, rule_path);
  }

  void VisitPattern(const Value& written, std::string path) {
    base::Arena arena;
    VisitNode(*pattern::CompileTree(written, arena).root, pattern::Anchor::kNone, path);
  }

  // `anchor` is that of the key whose value is `node`. The function appends to `path`, and restores
  // it before it returns. The compiler of patterns limits the depth of the recursion.
  void VisitNode(const pattern::Node& node, pattern::Anchor anchor, std::string& path) {
    // X( ) forbids the key, and ignores its value on purpose.
    if (anchor == pattern::Anchor::kNegation) return;
    if (node.kind == pattern::Node::Kind::kMap) return VisitMap(node, path);
    // A variable may turn the list into a list of lists, all of whose items count.
    const bool uses_all = anchor == pattern::Anchor::kExistence ||
                          node.kind == pattern::Node::Kind::kListOfLists ||
                          (node.items.size() > 1 && IsTextWithVariable(node.items[0]->pattern));
    const std::size_t length = path.size();
    for (std::size_t i = 0; i < node.items.size(); ++i) {
      doc::AppendStep(&path, static_cast<std::int64_t>(i));
      if (i == 0 || uses_all) {
        VisitNode(*node.items[i], pattern::Anchor::kNone, path);
      } else {
        Add(path, "this item is never checked, because a pattern uses only a list's first item",
            node.kind == pattern::Node::Kind::kListOfMaps
                ? "merge it into the first item, or move it into a rule of its own"
                : "join the alternatives with `|` in one item, or write a `deny` condition");
      }
      path.resize(length);
    }
  }

  void VisitMap(const pattern::Node& node, std::string& path) {
    const std::size_t length = path.size();
    const auto written = node.pattern.as_map();
    // The compiler leaves out only the labels and annotations whose pattern is not a string.
    const bool drops_labels = node.anchored.size() + node.plain.size() < written.size();
    for (const doc::MapEntry& member : written) {
      if (!drops_labels || member.value.is_string()) continue;
      doc::AppendStep(&path, std::string(member.key.as_string()));
      Add(path, "this label or annotation is never checked, because its pattern is not a string",
          "put the value in quotes");
      path.resize(length);
    }
    for (const std::span<const pattern::Entry> entries : {node.anchored, node.plain}) {
      for (const pattern::Entry& entry : entries) {
        doc::AppendStep(&path, std::string(entry.raw));
        VisitNode(*entry.node, entry.anchor, path);
        path.resize(length);
      }
    }
  }

  void VisitImageEntry(const Value& entry, const std::string& path) {
    std::vector<std::string> patterns = doc::StringsAt(entry, "imageReferences");
    const std::string_view field = patterns.empty() ? "image" : "imageReferences";
    if (!entry.StringAt("image").empty()) patterns.emplace_back(entry.StringAt("image"));
    if (!patterns.empty() && std::ranges::all_of(patterns, MatchesNoImage)) {
      Add(Child(path, field),
          "a pattern without a tag, a digest or a wildcard matches no image, so nothing is "
          "verified",
          "append `:*` to cover every version of the image");
    }
    // Without `key`, the deprecated fields of an entry describe a keyless attestor.
    if (entry.StringAt("key").empty() && !entry.StringAt("issuer").empty() &&
        entry.StringAt("subject").empty())
      AddUnnamedSigner(Child(path, "issuer"));
    VisitAttestorSets(entry, path);
    const auto attestations = doc::Items(entry, "attestations");
    for (std::size_t i = 0; i < attestations.size(); ++i)
      VisitAttestorSets(attestations[i], Index(Child(path, "attestations"), i));
  }

  void VisitAttestorSets(const Value& owner, const std::string& path) {
    const auto sets = doc::Items(owner, "attestors");
    for (std::size_t i = 0; i < sets.size(); ++i)
      VisitAttestorSet(sets[i], Index(Child(path, "attestors"), i));
  }

  // The parsers limit a document's depth, and with it that of the recursion.
  void VisitAttestorSet(const Value& set, const std::string& path) {
    const auto entries = doc::Items(set, "entries");
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const std::string at = Index(Child(path, "entries"), i);
      if (const Value* nested = doc::Member(entries[i], "attestor")) {
        VisitAttestorSet(*nested, Child(at, "attestor"));
      } else if (classic::NamesNoSigner(entries[i]) &&
                 !IsTextWithVariable(doc::FieldAt(entries[i], "keyless"))) {
        AddUnnamedSigner(Child(at, "keyless"));
      }
    }
  }

  void AddUnnamedSigner(std::string_view path) {
    Add(path, "a keyless attestor without a subject accepts nobody",
        std::string(classic::kNameTheSigner));
  }

  std::string_view rule_;
  std::vector<ProvableMistake> found_;
};

}  // namespace

std::vector<ProvableMistake> FindProvableMistakes(const Value& document) {
  ProvableMistakeFinder finder;
  const std::string_view name = document.StringAt("kind");
  if (name == "PolicyException") finder.VisitException(document);
  if (const policy::PolicyKind* kind = policy::FindPolicyKind(name);
      kind != nullptr && kind->has_rules) {
    const std::vector<model::Rule> rules = model::DecodePolicy(doc::MapAt(document, "spec")).rules;
    for (std::size_t i = 0; i < rules.size(); ++i)
      finder.VisitRule(rules[i], Index("spec.rules", i));
  }
  return finder.Take();
}

}  // namespace portcullis::world
