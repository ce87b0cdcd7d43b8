#include "controllers/registration/known_paths.h"

#include <algorithm>
#include <ranges>

#include "controllers/registration/keyed_paths.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "functions/crypto.h"
#include "json/json.h"
#include "kube/path_key.h"
#include "webhooks/route.h"

namespace portcullis::controllers {
namespace {

std::string DigestOfPath(std::string_view path) {
  return webhooks::ShortDigest(path, kube::kPathKeyDigits);
}

}  // namespace

bool KnownPaths::Includes(std::string_view path) const {
  return HasExactly(path) || SecretOf(path) != nullptr ||
         (kube::SplitPathKey(path).key.empty() && HasExactly(kEveryKeylessPath));
}

bool KnownPaths::HasExactly(std::string_view path) const {
  const auto is_same = [path](const std::string& other) {
    return functions::EqualInConstantTime(other, path);
  };
  const auto seen = seen_.find(kube::SplitPathKey(path).plain);
  return (seen != seen_.end() && std::ranges::any_of(seen->second, is_same)) ||
         history_.digests.contains(DigestOfPath(path));
}

const std::string* KnownPaths::SecretOf(std::string_view path) const {
  const kube::SplitPath split = kube::SplitPathKey(path);
  if (split.key.empty()) return nullptr;
  for (const auto& [secret, entry] : history_.secrets) {
    if (functions::EqualInConstantTime(KeyedPath(split.plain, secret), path)) return &secret;
  }
  return nullptr;
}

void KnownPaths::See(std::span<const std::string> paths) {
  for (const std::string& path : paths) {
    std::vector<std::string>& alike = seen_[kube::SplitPathKey(path).plain];
    if (!std::ranges::contains(alike, path)) alike.push_back(path);
  }
}

KnownPaths::History KnownPaths::Parse(std::string_view annotation) {
  base::Arena arena;
  const doc::Value root = json::Parse(annotation, arena).value_or(doc::Value());
  const auto read = [&root](std::string_view member) {
    Entries out;
    for (const auto& [name, entry] : doc::MapAt(root, member).as_map()) {
      out[std::string(name.as_string())] = {doc::IntegerAt(entry, {"until"}),
                                            doc::IntegerAt(entry, {"created"})};
    }
    out.erase("");
    return out;
  };
  return {read("secrets"), read("digests")};
}

void KnownPaths::Merge(std::string_view annotation, std::int64_t now) {
  const auto merge = [now](const Entries& stored, Entries& own) {
    for (const auto& [name, entry] : stored) {
      Entry& known = own.try_emplace(name, entry).first->second;
      known.until = std::max(known.until, entry.until);
    }
    // After the clock was set back, a time in the future must not keep an old key alive.
    for (auto& [name, entry] : own)
      entry = {std::min(entry.until, now + kLife), std::min(entry.created, now)};
  };
  const History stored = Parse(annotation);
  merge(stored.secrets, history_.secrets);
  merge(stored.digests, history_.digests);
}

void KnownPaths::Age(std::int64_t now) {
  for (const std::string& path : seen_ | std::views::values | std::views::join) {
    const std::string* secret = SecretOf(path);
    (secret != nullptr ? history_.secrets[*secret] : history_.digests[DigestOfPath(path)]).until =
        now + kLife;
  }
  seen_.clear();
  for (Entries* entries : {&history_.secrets, &history_.digests})
    std::erase_if(*entries, [now](const auto& one) { return one.second.until < now; });
}

std::string KnownPaths::Annotation() const {
  base::Arena arena;
  const auto write = [&arena](const Entries& entries) {
    doc::MapBuilder out;
    for (const auto& [name, entry] : entries) {
      doc::MapBuilder times;
      if (entry.created != 0) times.Set("created", doc::Value::Int(entry.created));
      times.Set("until", doc::Value::Int(entry.until));
      out.Set(name, times.Build(arena));
    }
    return out.Build(arena);
  };
  doc::MapBuilder out;
  out.Set("secrets", write(history_.secrets));
  out.Set("digests", write(history_.digests));
  return json::ToString(out.Build(arena));
}

bool KnownPaths::IsRecordedIn(std::string_view annotation) const {
  const auto covers = [](const Entries& stored, const Entries& own) {
    return std::ranges::all_of(own, [&stored](const auto& one) {
      const auto found = stored.find(one.first);
      return found != stored.end() && found->second.until >= one.second.until - kTolerance;
    });
  };
  const History stored = Parse(annotation);
  return covers(stored.secrets, history_.secrets) && covers(stored.digests, history_.digests);
}

bool KnownPaths::NeedsSecret(std::int64_t interval, std::int64_t now) const {
  return std::ranges::none_of(history_.secrets,
                              [&](const auto& one) { return one.second.created > now - interval; });
}

void KnownPaths::AddSecret(const std::string& secret, std::int64_t now) {
  history_.secrets[secret] = {.until = now + kLife, .created = now};
}

std::string KnownPaths::SecretAt(std::int64_t latest) const {
  std::map<std::int64_t, std::string_view> by_age;
  for (const auto& [secret, entry] : history_.secrets) by_age[entry.created] = secret;
  if (by_age.empty()) return {};
  const auto later = by_age.upper_bound(latest);
  return std::string((later == by_age.begin() ? later : std::prev(later))->second);
}

}  // namespace portcullis::controllers
