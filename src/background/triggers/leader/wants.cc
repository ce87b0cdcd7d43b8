#include "background/triggers/leader/wants.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace portcullis::background {
namespace {

std::size_t HashOfName(const ObjectRef& ref) { return std::hash<std::string>()(ref.Key()); }

}  // namespace

// The order does not depend on addresses, so that a simulated run can be repeated.
bool Wants::Less::operator()(const std::pair<std::size_t, const Owner*>& a,
                             const std::pair<std::size_t, const Owner*>& b) const {
  return a.first != b.first ? a.first < b.first : *a.second < *b.second;
}

const WantedObject* Wants::Entry::Find(const ObjectRef& ref) const {
  const auto found = std::ranges::find_if(result.objects, [&](const WantedObject& one) {
    return one.ref.name == ref.name && one.ref.Key() == ref.Key();
  });
  return found == result.objects.end() ? nullptr : &*found;
}

Wants::Entry Wants::Set(const Owner& owner, Entry entry) {
  Entry before = Remove(owner);
  const auto& [key, stored] = *entries_.emplace(owner, std::move(entry)).first;
  for (const WantedObject& one : stored.result.objects) wanters_.emplace(HashOfName(one.ref), &key);
  return before;
}

Wants::Entry Wants::Remove(const Owner& owner) {
  const auto found = entries_.find(owner);
  if (found == entries_.end()) return {};
  for (const WantedObject& one : found->second.result.objects)
    wanters_.erase({HashOfName(one.ref), &owner});
  return std::move(entries_.extract(found).mapped());
}

const Wants::Entry* Wants::Find(const Owner& owner) const {
  const auto found = entries_.find(owner);
  return found == entries_.end() ? nullptr : &found->second;
}

std::vector<Owner> Wants::WantersOf(const ObjectRef& ref, std::size_t limit) const {
  std::vector<Owner> out;
  const Owner first;
  const std::size_t hash = HashOfName(ref);
  for (auto one = wanters_.lower_bound({hash, &first});
       one != wanters_.end() && one->first == hash && out.size() < limit; ++one)
    out.push_back(*one->second);
  return out;
}

}  // namespace portcullis::background
