#include "judge/sorts.h"

#include <algorithm>
#include <vector>

namespace portcullis::simulation {
namespace {

// Returns all that any rule has ever wanted under the name of this Secret.
std::vector<const Wanted*> WishesForSecret(const Timeline& past, const Value& object) {
  std::vector<const Wanted*> out;
  if (object.StringAt("kind") != "Secret") return out;
  for (const Moment& moment : past.Between(0, kForever)) {
    for (const Wish& wish : past.WishesAt(moment)) {
      if (const Wanted* wanted = wish.Find(object)) out.push_back(wanted);
    }
    // No history gives one name to Secrets of different sorts.
    if (!out.empty()) break;
  }
  return out;
}

}  // namespace

bool IsClone(const Timeline& past, const Value& object) {
  return LabelsOf(object).Find("generate.kyverno.io/source-uid") != nullptr ||
         std::ranges::any_of(WishesForSecret(past, object), &Wanted::is_clone);
}

std::set<std::string> PasswordsOf(const Timeline& past, const Value& object) {
  std::set<std::string> out;
  for (const Wanted* wanted : WishesForSecret(past, object)) {
    for (const auto& [path, text] : wanted->content) {
      if (path.starts_with("/data/") && text.find('*') != std::string::npos) out.insert(path);
    }
  }
  return out;
}

Sort SortOf(const Timeline& past, const Value& object) {
  const std::string_view kind = object.StringAt("kind");
  if (kind == "RoleBinding" || (kind == "Secret" && IsClone(past, object))) return Sort::kAccess;
  if (kind == "PersistentVolumeClaim" || kind == "Namespace" || !PasswordsOf(past, object).empty())
    return Sort::kData;
  // A rule that was just deleted can still create a password, which no wish shows.
  if (HasAnnotation(object, "portcullis/random-keys") && WishesForSecret(past, object).empty())
    return Sort::kData;
  return kind == "Database" ? Sort::kCustomResource : Sort::kOther;
}

}  // namespace portcullis::simulation
