#include "server/exception_uses.h"

#include <cstddef>
#include <string_view>

namespace portcullis::server {
namespace {

constexpr std::array<std::string_view, 2> kExceptionGroups = {"kyverno.io", "policies.kyverno.io"};

std::size_t ExceptionGroupOf(const policy::PolicyInfo& policy) {
  return policy.type->family == policy::Family::kKyvernoClassic ? 0 : 1;
}

}  // namespace

ExceptionUses::ExceptionUses(const engine::PolicySet& set, const ExceptionUses& before) {
  for (const engine::PolicySet::Member& member : set.families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      for (const std::string& key : member.set->info(i).exceptions) {
        const std::size_t group = ExceptionGroupOf(member.set->info(i));
        const auto known = before.by_group_[group].find(key);
        by_group_[group].try_emplace(
            key, known != before.by_group_[group].end() ? known->second : std::make_shared<Uses>());
      }
    }
  }
}

ExceptionUses::Uses* ExceptionUses::Find(const policy::PolicyInfo& policy,
                                         std::string_view exception) const {
  const Counts& counts = by_group_[ExceptionGroupOf(policy)];
  const auto found = counts.find(exception);
  return found == counts.end() ? nullptr : found->second.get();
}

void ExceptionUses::AddMetrics(telemetry::MetricsText& out) const {
  out.Begin("portcullis_exception_uses_total", "counter",
            "Admission results in which a PolicyException exempted an object or a part of it, "
            "by group, namespace and exception.");
  for (std::size_t group = 0; group < by_group_.size(); ++group) {
    for (const auto& [key, uses] : by_group_[group]) {
      const std::size_t name = key.find('/') + 1;
      out.Sample({{"group", kExceptionGroups[group]},
                  {"namespace", std::string_view(key).substr(0, name == 0 ? 0 : name - 1)},
                  {"exception", std::string_view(key).substr(name)}},
                 static_cast<double>(uses->count.load()));
    }
  }
}

}  // namespace portcullis::server
