#include "webhooks/endpoint.h"

#include "go/time.h"
#include "webhooks/path.h"

namespace portcullis::webhooks {

std::optional<Endpoint> Endpoint::Parse(std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  Endpoint out;
  std::string_view rest = path;
  if (TakeSegment(rest) != "admit") {
    out.kyverno_ = KyvernoEndpoint::Parse(path);
    if (out.kyverno_ && out.kyverno_->protects_labels()) out.revision_ = TakeSegment(rest);
    return out.kyverno_ ? std::optional(out) : std::nullopt;
  }
  const std::string_view part = TakeSegment(rest);
  if (part.empty()) return out;
  if (part != "validate" && part != "mutate") return std::nullopt;
  out.part_ = part == "mutate" ? engine::Part::kMutation : engine::Part::kValidation;
  std::string_view names = rest;
  const std::string_view failure = TakeSegment(names);
  if (failure == "fail" || failure == "ignore") {
    out.fails_open_ = failure == "ignore";
    rest = names;
  }
  out.route_ = Route::Parse(TakeSegment(names = rest));
  if (out.route_) rest = names;
  if (out.route_ && out.route_->is_pinned()) out.revision_ = out.route_->revision;
  if (const std::string_view kinds = TakeSegment(names = rest);
      out.route_ && out.route_->kind == "any" && part == "mutate" &&
      kinds.starts_with(kKindsPrefix)) {
    out.route_->kinds = kinds;
    rest = names;
  }
  out.names_ = TakeSegment(names = rest).empty() ? std::string_view() : rest;
  return out;
}

bool Endpoint::Concerns(const policy::PolicyInfo& policy) const {
  // Kyverno evaluates such a policy when its path names it.
  if (policy.background_only && !kyverno_) return false;
  const bool validates = part_ == engine::Part::kValidation;
  // Policies move between webhooks. Without knowing the revision, only all of them leave no gap;
  // but a mutation must not run twice.
  if (route_) return (validates && route_->is_pinned()) || route_->Selects(policy, names_);
  // Its failurePolicy may have changed since the configuration was written.
  if (validates && !names_.empty()) return HasSegment(names_, policy.name);
  return (!fails_open_ || policy.fails_open == *fails_open_) &&
         (names_.empty() || HasSegment(names_, policy.name));
}

std::string_view Endpoint::UnknownName(const engine::PolicySet& set) const {
  if (route_) return {};
  const auto is_known = [&](std::string_view name) {
    for (const engine::PolicySet::Member& member : set.families()) {
      for (std::size_t i = 0; i < member.set->size(); ++i) {
        if (member.set->info(i).name == name) return true;
      }
    }
    return false;
  };
  std::string_view rest = names_;
  while (!rest.empty()) {
    const std::string_view name = TakeSegment(rest);
    if (!name.empty() && !is_known(name)) return name;
  }
  return {};
}

std::optional<std::chrono::nanoseconds> TimeoutOf(std::string_view target) {
  constexpr std::string_view kName = "timeout=";
  std::size_t at = target.find('?');
  while (at != std::string_view::npos) {
    target.remove_prefix(at + 1);
    at = target.find('&');
    const std::string_view parameter = target.substr(0, at);
    if (!parameter.starts_with(kName)) continue;
    const auto parsed = go::ParseGoDuration(parameter.substr(kName.size()));
    if (!parsed || *parsed <= 0) return std::nullopt;
    return std::chrono::nanoseconds(*parsed);
  }
  return std::nullopt;
}

}  // namespace portcullis::webhooks
