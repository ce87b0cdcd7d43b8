#include "pipeline/session/custom_pods.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "schema/schema.h"

namespace portcullis::pipeline {
namespace {

using MemberTest = bool (*)(std::string_view key, const doc::Value& value);

// Returns true if `test` holds for the value or for any member nested in it. The items of a list
// are tested with the key of the list.
bool HasMemberThat(MemberTest test, std::string_view key, const doc::Value& value) {
  if (test(key, value)) return true;
  if (value.is_list()) {
    return std::ranges::any_of(
        value.as_list(), [&](const doc::Value& item) { return HasMemberThat(test, key, item); });
  }
  return value.is_map() && std::ranges::any_of(value.as_map(), [test](const doc::MapEntry& member) {
           return HasMemberThat(test, member.key.as_string(), member.value);
         });
}

bool IsPartOfPodTemplate(std::string_view key, const doc::Value& value) {
  return (key == "containers" && value.is_list()) || (key == "securityContext" && value.is_map());
}

// Returns true if the value looks like a container. An `image` field alone is not enough, because a
// Flux ImageRepository has one and runs nothing.
bool IsSingleContainer(std::string_view key, const doc::Value& value) {
  constexpr std::string_view kKeys[] = {"container", "script", "steps", "sidecars",
                                        "initContainers"};
  constexpr std::string_view kFields[] = {"command",   "args",         "env",
                                          "resources", "volumeMounts", "imagePullPolicy"};
  const auto has = [&value](std::string_view field) { return value.Find(field) != nullptr; };
  return has("image") && (std::ranges::count(kKeys, key) != 0 || std::ranges::any_of(kFields, has));
}

bool IsSettingOfPod(std::string_view key, const doc::Value& value) {
  constexpr std::string_view kKeys[] = {"hostNetwork",
                                        "hostPID",
                                        "hostIPC",
                                        "hostPath",
                                        "podSpecPatch",
                                        "podSecurityContext",
                                        "containerSecurityContext"};
  return std::ranges::count(kKeys, key) != 0 || IsPartOfPodTemplate(key, value) ||
         IsSingleContainer(key, value);
}

bool NamesKind(const policy::IndexEntry& entry, std::string_view kind) {
  return std::ranges::count(entry.kinds, kind, &policy::IndexEntry::KindUse::kind) != 0;
}

bool NamesPods(const policy::IndexEntry& entry) {
  const auto is_pods = [](const match::ResourcePattern& one) {
    return one.resource == "pods" && (one.subresource.empty() || one.subresource == "*");
  };
  return NamesKind(entry, "Pod") || std::ranges::any_of(entry.rules, [&](const match::Rule& rule) {
           return std::ranges::any_of(rule.resources, is_pods);
         });
}

}  // namespace

bool DescribesPods(const doc::Value& spec) { return HasMemberThat(IsSettingOfPod, {}, spec); }

bool EscapesPodPolicy(const input::Document& object, const engine::ManifestResult& result,
                      const engine::PolicySet& policies) {
  const auto names_group =
      [group = schema::ParseApiVersion(object.api_version).group](const match::Rule& rule) {
        return std::ranges::count(rule.groups, group) != 0;
      };
  for (const engine::PolicySet::Member& family : policies.families()) {
    for (std::uint32_t i = 0; i < family.set->size(); ++i) {
      const policy::PolicyInfo& info = family.set->info(i);
      const policy::IndexEntry& entry = family.index.entry(i);
      if (info.type == nullptr || !info.type->validates() || !NamesPods(entry)) continue;
      const bool has_result =
          std::ranges::count(result.answer.rows, &info, &policy::ResultRow::policy) != 0;
      if (!NamesKind(entry, object.kind) &&
          !(has_result && std::ranges::any_of(entry.rules, names_group)))
        return true;
    }
  }
  return false;
}

}  // namespace portcullis::pipeline
