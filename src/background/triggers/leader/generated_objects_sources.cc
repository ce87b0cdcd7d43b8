// The part of GeneratedObjects that watches *sources*, the objects from which rules clone. When a
// registry Secret changes, for example, the rule runs again for each Namespace that has a copy.

#include <cstddef>
#include <memory>
#include <string>

#include "background/triggers/leader/generated_objects.h"
#include "json/json.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::background {

bool GeneratedObjects::Labels::MayMatch(const std::string& selector) const {
  if (json == nullptr || selector.empty()) return true;
  base::Arena arena;
  const auto parsed = [&](const std::string& text) {
    return json::Parse(text, arena).value_or(doc::Value::EmptyMap());
  };
  return policy::kyverno::classic::WildcardSelector::Compile(parsed(selector))
      .Matches(parsed(*json));
}

void GeneratedObjects::Depend(const Owner& owner, const SourceRef& source, std::uint64_t read_at) {
  Sources& sources = sources_[source.resource->name()];
  if (!sources.informer) {
    sources.resource = source.resource;
    const auto changed = [this, &sources] {
      if (!sources.informer->is_synced() || sources.known_since != 0) return;
      sources.known_since = ++clock_;
      for (const auto& [key, owners] : sources.dependents) {
        for (const Owner& one : owners) callbacks_.notify(one, kResync, nullptr);
      }
    };
    const auto store = [&selected = sources.selected_namespaces](const doc::Value& object,
                                                                 const Labels*) {
      if (!selected.contains("") && !selected.contains(MetadataField(object, "namespace")))
        return Labels();
      return Labels{std::make_unique<const std::string>(json::ToString(LabelsOf(object)))};
    };
    sources.informer.emplace(env_.client.api(), env_.complaints,
                             kube::WatchTarget{.path = source.resource->Path(),
                                               .metadata_only = true,
                                               .limit = env_.watch_limit,
                                               .is_urgent = true},
                             store, changed);
    sources.informer->Observe(
        [this, &sources](const Key& key, const Labels* before, const Labels* after) {
          OnSource(sources, {sources.resource, key.first, key.second}, before, after);
        });
  }
  if (!source.selector.empty()) sources.selected_namespaces.insert(source.ns);
  sources.dependents[{Key(source.ns, source.name), source.selector}].insert(owner);
  for (const auto& [time, key] : sources.recent) {
    if (time > read_at && (source.ns.empty() || source.ns == key.first) &&
        (source.name.empty() || source.name == key.second))
      NotifyOfSource(owner, {source.resource, key.first, key.second});
  }
  if (read_at < sources.known_since) callbacks_.notify(owner, kResync, nullptr);
}

// Asks for the owner's rule to run again. If that rule has generated `source` itself, this is only
// a resync, or each of the rule's writes would make it draw new random values.
void GeneratedObjects::NotifyOfSource(const Owner& owner, const ObjectRef& source) const {
  const Seen* seen = Find(source);
  callbacks_.notify(
      owner, seen != nullptr && seen->owner.rule == owner.rule ? kResync : kSourceChanged, nullptr);
}

void GeneratedObjects::OnSource(Sources& sources, const ObjectRef& ref, const Labels* before,
                                const Labels* after) {
  const Key key(ref.ns, ref.name);
  constexpr std::size_t kMaxRecent = 512;
  if (!sources.informer->is_synced()) return;
  sources.recent.emplace_back(++clock_, key);
  if (sources.recent.size() > kMaxRecent) {
    sources.known_since = sources.recent.front().first;
    sources.recent.pop_front();
  }
  for (const Key& read : {key, Key(key.first, {}), Key()}) {
    for (auto at = sources.dependents.lower_bound({read, ""});
         at != sources.dependents.end() && at->first.first == read; ++at) {
      const auto is_selected = [&](const Labels* labels) {
        return labels != nullptr && labels->MayMatch(at->first.second);
      };
      if (!is_selected(before) && !is_selected(after)) continue;
      for (const Owner& owner : at->second) NotifyOfSource(owner, ref);
    }
  }
}

}  // namespace portcullis::background
