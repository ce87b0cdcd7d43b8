#include "world/lookups.h"

#include <algorithm>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "match/request.h"

namespace portcullis::world {
namespace {

// One that nobody finds in a file is meant to take the place of what is there.
void AddTo(HeldChain& chain, const doc::Value& object, const base::SourceSpan& span,
           HeldObjects& held) {
  if (span.file.empty()) chain = {};
  held.Add(chain, object, span);
}

const HeldObject& Chosen(const HeldChain& chain, Viewpoint* from) {
  return from == nullptr ? *chain.first : from->Get(chain);
}

std::string& GivenDefaultNamespace() {
  static std::string name;
  return name;
}

}  // namespace

std::string_view DefaultNamespace() {
  return GivenDefaultNamespace().empty() ? std::string_view("default") : GivenDefaultNamespace();
}

void SetDefaultNamespace(std::string name) { GivenDefaultNamespace() = std::move(name); }

void DocumentNamespaces::Add(const doc::Value& object, const base::SourceSpan& span,
                             base::Arena& arena) {
  doc::Value typed = object;
  if (typed.StringAt("kind") != "Namespace") {  // members of a values file need no kind
    typed = doc::WithEntry(arena, typed, "apiVersion", doc::Value::String("v1"));
    typed = doc::WithEntry(arena, typed, "kind", doc::Value::String("Namespace"));
  }
  AddTo(objects_[std::string(doc::MapAt(object, "metadata").StringAt("name"))], typed, span, held_);
}

provider::Lookup DocumentNamespaces::Find(std::string_view name) const {
  const auto it = data_->objects_.find(name);
  if (it == data_->objects_.end()) {
    return complete_ ? provider::Lookup::NotFound() : provider::Lookup::Unknown();
  }
  return provider::Lookup::Found(data_->held_.Stored(Chosen(it->second, from_), "v1"));
}

DocumentParams::Key DocumentParams::KeyOf(std::string_view api_version, std::string_view kind) {
  return {std::string(schema::ParseApiVersion(api_version).group), std::string(kind)};
}

void DocumentParams::Add(const doc::Value& object, const base::SourceSpan& span) {
  const doc::Value metadata = doc::MapAt(object, "metadata");
  auto& objects = objects_[KeyOf(object.StringAt("apiVersion"), object.StringAt("kind"))];
  const auto [entry, is_new] = objects.try_emplace(
      {std::string(metadata.StringAt("namespace")), std::string(metadata.StringAt("name"))});
  if (is_new || span.file.empty()) entry->second.number = count_++;
  AddTo(entry->second.objects, object, span, held_);
}

doc::Value DocumentParams::Stored(const Entry& entry, std::string_view api_version) const {
  return data_->held_.Stored(Chosen(entry.objects, from_), api_version);
}

const DocumentParams::Entries* DocumentParams::Find(std::string_view api_version,
                                                    std::string_view kind) const {
  const auto entries = data_->objects_.find(KeyOf(api_version, kind));
  return entries == data_->objects_.end() ? nullptr : &entries->second;
}

provider::Lookup DocumentParams::Find(std::string_view api_version, std::string_view kind,
                                      std::string_view ns, std::string_view name) const {
  const Entries* entries = Find(api_version, kind);
  if (entries == nullptr) return provider::Lookup::NotFound();
  auto it = entries->find({std::string(ns), std::string(name)});
  if (it == entries->end() && ns == DefaultNamespace()) {
    it = entries->find({std::string(), std::string(name)});
  }
  return it == entries->end() ? provider::Lookup::NotFound()
                              : provider::Lookup::Found(Stored(it->second, api_version));
}

std::vector<doc::Value> DocumentParams::List(std::string_view api_version, std::string_view kind,
                                             std::string_view ns) const {
  std::vector<doc::Value> out;
  const Entries* entries = Find(api_version, kind);
  if (entries == nullptr) return out;
  std::vector<const Entry*> found;
  for (const auto& [key, entry] : *entries) {
    const bool unnamed = ns == DefaultNamespace() && key.first.empty() &&
                         !entries->contains({std::string(ns), key.second});
    if (key.first == ns || unnamed) found.push_back(&entry);
  }
  if (infer_kinds_) {
    std::sort(found.begin(), found.end(),
              [](const Entry* a, const Entry* b) { return a->number < b->number; });
  }
  for (const Entry* entry : found) {
    const HeldObject* held =
        from_ == nullptr ? entry->objects.first : from_->Listed(entry->objects, api_version, kind);
    if (held != nullptr) out.push_back(data_->held_.Stored(*held, api_version));
  }
  return out;
}

std::optional<bool> DocumentParams::Namespaced(std::string_view api_version,
                                               std::string_view kind) const {
  if (!infer_kinds_) return std::nullopt;
  const Entries* entries = Find(api_version, kind);
  if (entries == nullptr) return std::nullopt;
  for (const auto& [key, entry] : *entries) {
    if (!key.first.empty()) return true;
  }
  return false;
}

}  // namespace portcullis::world
