#include "search/targets.h"

#include <algorithm>

#include "base/strings.h"
#include "engine/manifest.h"

namespace portcullis::search {
namespace {

// Collects the kinds that the policies match, and notes on what the search cannot try.
class TargetFinder {
 public:
  TargetFinder(const schema::TypeTable& types, const Options& options, base::Arena& arena)
      : types_(types), arena_(arena) {
    for (const match::Operation one : options.operations) operations_ |= BitOf(one);
  }

  Targets Find(const std::vector<policy::IndexEntry>& entries, const Read& reads,
               const Options& options) {
    if (const auto object = reads.members.find("object");
        object != reads.members.end() && object->second.members.contains("kind"))
      tested_ = object->second.members.at("kind").constants;
    std::erase_if(tested_, [](const std::string& name) { return name[0] < 'A' || name[0] > 'Z'; });
    for (const policy::IndexEntry& entry : entries) {
      for (const auto& use : entry.kinds) named_.insert(use.kind);
    }
    for (const doc::Value& manifest : options.manifests) {
      if (const schema::Kind* kind = types_.FindKindOf(manifest)) Add(*kind);
    }
    for (const policy::IndexEntry& entry : entries) {
      if (entry.rules.empty() && entry.kinds.empty()) AddCommonKinds();
      for (const match::Rule& rule : entry.rules) AddRule(rule);
    }
    for (const policy::IndexEntry& entry : entries) {
      for (const auto& use : entry.kinds) AddKindUse(use);
    }
    std::stable_partition(out_.kinds.begin(), out_.kinds.end(),
                          [](const auto& kind) { return kind.kind == "Pod"; });
    return std::move(out_);
  }

 private:
  bool IsSearched(unsigned operations) {
    if (operations != 0 && (operations & operations_) == 0)
      out_.gaps.insert("some rules match only other operations; choose one with --operation");
    return (operations & operations_) != 0;
  }

  void Add(const schema::Kind& kind) {
    const auto is_same = [&](const schema::Kind& other) {
      return other.kind == kind.kind && other.group == kind.group && other.version == kind.version;
    };
    if (!kind.plural.empty() && std::ranges::none_of(out_.kinds, is_same))
      out_.kinds.push_back(kind);
  }

  void AddCommonKinds() {
    out_.gaps.insert("rules about all kinds or about subresources were tried on common kinds only");
    for (const char* name : {"pods", "deployments", "services", "configmaps", "namespaces"}) {
      if (const schema::Kind* kind = types_.FindByName(name)) Add(*kind);
    }
  }

  void AddUnknown(std::string_view group, std::string_view version, const std::string& name) {
    schema::Kind kind;
    kind.group = arena_.CopyString(group == "*" ? "example.com" : group);
    kind.version = arena_.CopyString(version == "*" ? "v1" : version);
    kind.kind = arena_.CopyString(name);
    kind.plural = arena_.CopyString(engine::GuessPlural(name));
    kind.namespaced = true;
    Add(kind);
    out_.gaps.insert(name + " has no schema, so its objects are guesses; pass its CRD with --crd");
  }

  // Guesses the kind of a resource that has no schema, from its plural name.
  std::string GuessKind(std::string plural) const {
    for (const std::string& name : named_) {
      if (engine::GuessPlural(name) == plural) return name;
    }
    if (plural.ends_with("ies")) plural.replace(plural.size() - 3, 3, "y");
    if (plural.ends_with('s')) plural.resize(plural.size() - (plural.ends_with("sses") ? 2 : 1));
    if (!plural.empty()) plural[0] = base::Upper(plural[0]);
    return plural;
  }

  void AddRule(const match::Rule& rule) {
    if (!IsSearched(rule.operations)) return;
    const auto allows = [](const std::vector<std::string>& names, std::string_view name) {
      return std::ranges::count(names, name) + std::ranges::count(names, "*") != 0;
    };
    for (const match::ResourcePattern& pattern : rule.resources) {
      if (!pattern.subresource.empty() && pattern.subresource != "*") {
        out_.gaps.insert("requests to subresources were not tried");
        continue;
      }
      if (pattern.resource == "*" && !rule.groups.empty() && !rule.versions.empty()) {
        if (allows(rule.groups, "*") || tested_.empty()) AddCommonKinds();
        for (const std::string& name : tested_)
          AddKindUse({name, rule.operations, rule.groups.front(), rule.versions.front()});
      }
      bool is_known = pattern.resource == "*";
      for (const schema::Kind* kind : types_.All()) {
        const bool is_named = kind->plural == pattern.resource;
        is_known = is_known || (is_named && !kind->custom);
        if ((is_named ||
             (pattern.resource == "*" && std::ranges::count(rule.groups, kind->group) != 0)) &&
            allows(rule.groups, kind->group) && allows(rule.versions, kind->version)) {
          Add(*kind);
          is_known = true;
        }
      }
      if (!is_known && !rule.groups.empty() && !rule.versions.empty())
        AddUnknown(rule.groups.front(), rule.versions.front(), GuessKind(pattern.resource));
    }
  }

  void AddKindUse(const policy::IndexEntry::KindUse& use) {
    if (!IsSearched(use.operations)) return;
    if (use.kind.empty()) return AddCommonKinds();
    bool is_known = false;
    for (const schema::Kind* kind : types_.KindsNamed(use.kind)) {
      if (use.group != "*" && use.group != kind->group) continue;
      const schema::Kind* exact = types_.FindKind(kind->group, use.version, kind->kind);
      Add(exact != nullptr ? *exact : *kind);
      is_known = true;
    }
    if (!is_known && std::ranges::count(out_.kinds, use.kind, &schema::Kind::kind) == 0)
      AddUnknown(use.group, use.version, use.kind);
  }

  const schema::TypeTable& types_;
  base::Arena& arena_;
  unsigned operations_ = 0;
  std::set<std::string> named_;
  std::set<std::string> tested_;  // the kind names that expressions compare with
  Targets out_;
};

}  // namespace

Targets TargetsOf(const Side& before, const Side& after, const Read& reads, const Options& options,
                  base::Arena& arena) {
  std::vector<policy::IndexEntry> entries;
  for (const Side* side : {&before, &after}) {
    for (const engine::PolicySet::Member& family : side->snapshot->policies->families()) {
      for (std::size_t i = 0; i < family.set->size(); ++i)
        entries.push_back(family.set->index_entry(i));
    }
  }
  return TargetFinder(*after.snapshot->types, options, arena).Find(entries, reads, options);
}

}  // namespace portcullis::search
