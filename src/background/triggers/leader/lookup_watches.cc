#include "background/triggers/leader/lookup_watches.h"

#include <cstddef>

#include "background/triggers/leader/served_version.h"
#include "json/json.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::background {

bool LookupWatches::Labels::MayMatch(const std::string& selector) const {
  if (json == nullptr || selector.empty()) return true;
  base::Arena arena;
  const auto parsed = [&](const std::string& text) {
    return json::Parse(text, arena).value_or(doc::Value::EmptyMap());
  };
  return policy::kyverno::classic::WildcardSelector::Compile(parsed(selector))
      .Matches(parsed(*json));
}

void LookupWatches::Start(Watched& watched, bool is_required) {
  const auto listed = [this, &watched] {
    if (!watched.informer->is_synced() || watched.known_since != 0) return;
    watched.known_since = ++clock_;
    for (const auto& [lookup, readers] : watched.readers) {
      for (const Owner& reader : readers) changed_(reader);
    }
  };
  const auto store = [&selected = watched.selected_namespaces](const doc::Value& object,
                                                               const Labels*) {
    if (!selected.contains("") && !selected.contains(MetadataField(object, "namespace")))
      return Labels();
    return Labels{std::make_unique<const std::string>(json::ToString(LabelsOf(object)))};
  };
  watched.informer.emplace(env_.client.api(), is_required ? env_.complaints : notices_,
                           kube::WatchTarget{.path = watched.resource->Path(),
                                             .metadata_only = true,
                                             .limit = env_.watch_limit,
                                             .is_urgent = true},
                           store, listed);
  watched.informer->Observe(std::bind_front(&LookupWatches::OnEvent, this, std::ref(watched)));
}

void LookupWatches::Depend(const Owner& reader, const SourceRef& source, std::uint64_t read_at,
                           bool is_required) {
  Watched& watched = watched_[source.resource->name()];
  if (!watched.informer) {
    watched.resource = source.resource;
    Start(watched, is_required);
  }
  if (!source.selector.empty()) watched.selected_namespaces.insert(source.ns);
  watched.readers[{Key(source.ns, source.name), source.selector}].insert(reader);
  bool has_changed = read_at < watched.known_since;
  for (auto one = watched.recent.rbegin(); one != watched.recent.rend() && one->first > read_at;
       ++one) {
    has_changed = has_changed || ((source.ns.empty() || source.ns == one->second.first) &&
                                  (source.name.empty() || source.name == one->second.second));
  }
  if (has_changed) changed_(reader);
}

void LookupWatches::OnEvent(Watched& watched, const Key& key, const Labels* before,
                            const Labels* after) {
  constexpr std::size_t kMaxRecent = 512;
  if (!watched.informer->is_synced()) return;
  watched.recent.emplace_back(++clock_, key);
  if (watched.recent.size() > kMaxRecent) {
    watched.known_since = watched.recent.front().first;
    watched.recent.pop_front();
  }
  for (const Key& read : {key, Key(key.first, {}), Key()}) {
    for (auto at = watched.readers.lower_bound({read, ""});
         at != watched.readers.end() && at->first.first == read; ++at) {
      const auto is_selected = [&](const Labels* labels) {
        return labels != nullptr && labels->MayMatch(at->first.second);
      };
      if (!is_selected(before) && !is_selected(after)) continue;
      for (const Owner& reader : at->second) changed_(reader);
    }
  }
}

void LookupWatches::ForEachUnwatched(const Notify& visit) const {
  for (const auto& [name, watched] : watched_) {
    if (watched.informer->problem().empty()) continue;
    for (const auto& [lookup, readers] : watched.readers) {
      for (const Owner& reader : readers) visit(reader);
    }
  }
}

void LookupWatches::Retain(const std::function<bool(const Owner&)>& keep) {
  for (auto& [name, watched] : watched_) {
    for (auto& [lookup, readers] : watched.readers) std::erase_if(readers, std::not_fn(keep));
    std::erase_if(watched.readers, [](const auto& item) { return item.second.empty(); });
  }
  std::erase_if(watched_, [](const auto& item) { return item.second.readers.empty(); });
}

void LookupWatches::FollowVersions() {
  for (auto& [name, watched] : watched_)
    FollowServedVersion(*env_.client.resources(), watched.resource, *watched.informer);
}

}  // namespace portcullis::background
