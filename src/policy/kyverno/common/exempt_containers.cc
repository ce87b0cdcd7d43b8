#include "policy/kyverno/common/exempt_containers.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno {
namespace {

using doc::Value;

constexpr std::uint8_t kCreates = BitOf(match::Operation::kCreate);
constexpr std::uint8_t kUpdates = BitOf(match::Operation::kUpdate);
constexpr std::string_view kListsOfContainers[] = {"initContainers", "containers",
                                                   "ephemeralContainers"};

// Calls `visit` for each Pod spec below `value`: a map with containers. Readers bound the depth.
void VisitPodSpecs(const Value& value, doc::Path& path,
                   absl::FunctionRef<void(const Value&, const doc::Path&)> visit) {
  if (value.is_map() && !doc::Items(value, "containers").empty()) return visit(value, path);
  const auto descend = [&](doc::PathStep step, const Value& child) {
    path.push_back(std::move(step));
    VisitPodSpecs(child, path, visit);
    path.pop_back();
  };
  for (std::size_t i = 0; value.is_list() && i < value.size(); ++i)
    descend(static_cast<std::int64_t>(i), value.as_list()[i]);
  if (!value.is_map()) return;
  for (const doc::MapEntry& entry : value.as_map()) {
    if (entry.key.is_string() && (entry.value.is_map() || entry.value.is_list()))
      descend(std::string(entry.key.as_string()), entry.value);
  }
}

void VisitPodSpecsOf(const Value& object,
                     absl::FunctionRef<void(const Value&, const doc::Path&)> visit) {
  for (const char* name : {"spec", "template"}) {
    doc::Path path = {name};
    if (const Value* part = doc::Member(object, name)) VisitPodSpecs(*part, path, visit);
  }
}

const ExceptionScope* FirstThatNames(const ExceptionScopes& exceptions, const Value& container) {
  for (const ExceptionScope* exception : exceptions) {
    for (const ContainerSelector& selector : exception->containers) {
      if (selector.Matches(container)) return exception;
    }
  }
  return nullptr;
}

// Whether `test` holds for a container of the object.
bool HasContainer(const Value& object, absl::FunctionRef<bool(const Value&)> test) {
  bool found = false;
  VisitPodSpecsOf(object, [&](const Value& spec, const doc::Path& /*path*/) {
    for (const std::string_view list : kListsOfContainers)
      found = found || std::ranges::any_of(doc::Items(spec, list), test);
  });
  return found;
}

// An object without its exempt containers.
struct Remainder {
  Remainder(const Value& whole, const ExceptionScopes& granted, base::Arena& arena)
      : object(whole) {
    VisitPodSpecsOf(whole, [&](const Value& spec, const doc::Path& path) {
      const auto exception_of = [&](const Value& one) { return FirstThatNames(granted, one); };
      if (std::ranges::all_of(doc::Items(spec, "containers"), exception_of)) {
        emptying = exception_of(doc::Items(spec, "containers").front());
        return;
      }
      Value rest = spec;
      for (const std::string_view list : kListsOfContainers) {
        const std::span<const Value> items = doc::Items(spec, list);
        doc::ListBuilder kept;
        for (std::size_t i = 0; i < items.size(); ++i) {
          if (const ExceptionScope* exception = exception_of(items[i])) {
            left_out.push_back(
                {doc::RenderPath(path), list, i, items[i].StringAt("name"), exception});
          } else {
            kept.Add(items[i]);
          }
        }
        if (kept.size() == items.size()) continue;
        rest = kept.size() == 0 ? doc::WithoutEntry(arena, rest, list)
                                : doc::WithEntry(arena, rest, list, kept.Build(arena));
      }
      object = doc::SetAt(arena, object, path, rest).value_or(object);
    });
  }

  Value object;
  std::vector<ExemptContainer> left_out;
  const ExceptionScope* emptying = nullptr;  // it would leave no regular container
};

bool Objects(Outcome outcome) { return outcome == Outcome::kFail || outcome == Outcome::kError; }

class ContainerJudge {
 public:
  ContainerJudge(RequestContext& context, const ExceptionScopes& exceptions,
                 absl::FunctionRef<ExceptionScopes(RequestContext&)> grant,
                 absl::FunctionRef<Outcome(RequestContext&)> evaluate)
      : context_(context), grant_(grant), evaluate_(evaluate) {
    for (const ExceptionScope* exception : exceptions) {
      if (exception->Covers(context.request)) named_.push_back(exception);
    }
  }

  // `rejudged` makes an update count as a creation, whatever the exceptions are.
  ContainerDecision Decide(std::string_view rejudged) {
    const match::AdmissionRequest& request = context_.request;
    ContainerDecision real = Evaluate(context_);
    const bool is_update = request.object.is_map() && request.old_object.is_map();
    const auto is_named = [&](const Value& one) { return FirstThatNames(named_, one) != nullptr; };
    const bool may_exempt =
        !named_.empty() && (is_update || Objects(real.outcome)) &&
        (HasContainer(request.object, is_named) || HasContainer(request.old_object, is_named));
    if (!may_exempt && rejudged.empty()) return real;
    const ExceptionScopes granted = Granted(request);
    const Remainder now(request.object, granted, context_.arena);
    match::AdmissionRequest unchanged = request;
    unchanged.object = request.old_object;
    const Remainder before(request.old_object, is_update ? Granted(unchanged) : granted,
                           context_.arena);
    ContainerDecision out = is_update && !Objects(real.outcome)
                                ? Tolerated(real, now, before)
                                : Without(real, request, now, before);
    if (!is_update || out.outcome == Outcome::kFail) return out;
    const std::string_view leaving = rejudged.empty() ? Leaving(now, before) : rejudged;
    if (leaving.empty()) return out;
    ContainerDecision created =
        Without(Evaluate(Creation()), Creation(), now, Remainder({}, {}, context_.arena));
    created.leaving = leaving;
    return Objects(created.outcome) ? created : out;
  }

 private:
  template <typename Call>
  auto Inside(match::AdmissionRequest request, Call call) {
    RequestContext inner(request, context_);
    inner.observer = nullptr;  // the real request alone is shown
    inner.silences = nullptr;
    inner.may_exempt_pod_creator = context_.may_exempt_pod_creator;
    return call(inner);
  }
  ExceptionScopes Granted(const match::AdmissionRequest& request) {
    return Inside(request, grant_);
  }
  ContainerDecision Evaluate(RequestContext& context) {
    ContainerDecision out;
    out.evaluation = evaluations_++;
    out.outcome = evaluate_(context);
    return out;
  }
  ContainerDecision Evaluate(const match::AdmissionRequest& request) {
    return Inside(request, [this](RequestContext& inner) { return Evaluate(inner); });
  }
  ContainerDecision EvaluateRest(match::AdmissionRequest request, const Remainder& now,
                                 const Remainder& before) {
    request.object = now.object;
    request.old_object = before.object;
    ContainerDecision out = Evaluate(request);
    out.left_out = request.object.is_null() ? before.left_out : now.left_out;
    return out;
  }

  match::AdmissionRequest Creation() const {
    match::AdmissionRequest out = context_.request;
    out.operation = match::Operation::kCreate;
    out.old_object = {};
    out.sub_resource = out.request_sub_resource = {};
    return out;
  }

  // `whole` is the result for the request with all its containers.
  ContainerDecision Without(ContainerDecision whole, const match::AdmissionRequest& request,
                            const Remainder& now, const Remainder& before) {
    if (now.emptying != nullptr)
      whole.withheld =
          context_.arena.Join({now.emptying->key, ": no regular container would remain"});
    if (!Objects(whole.outcome) || (request.object.is_null() ? before : now).left_out.empty())
      return whole;
    ContainerDecision rest = EvaluateRest(request, now, before);
    // `failurePolicy: Ignore` would admit an error.
    return rest.outcome == Outcome::kError && whole.outcome == Outcome::kFail ? whole : rest;
  }

  // An update may pass because the old object failed too. That must not be for an exempt container.
  ContainerDecision Tolerated(const ContainerDecision& real, const Remainder& now,
                              const Remainder& before) {
    if (before.left_out.empty()) return real;
    ContainerDecision rest = EvaluateRest(context_.request, now, before);
    return Objects(rest.outcome) && Objects(Evaluate(Creation()).outcome) ? rest : real;
  }

  // A container that is still there, and no longer exempt. An exception that has expired, or whose
  // conditions no longer hold, may still be why a container with that image is running.
  std::string_view Leaving(const Remainder& now, const Remainder& before) const {
    std::string_view out;
    HasContainer(context_.request.old_object, [&](const Value& old) {
      if (FirstThatNames(named_, old) == nullptr) return false;
      const std::string_view name = old.StringAt("name");
      const bool was_exempt =
          std::ranges::count(before.left_out, name, &ExemptContainer::name) != 0;
      const bool leaves = HasContainer(now.object, [&](const Value& kept) {
        return kept.StringAt("name") == name &&
               (was_exempt || kept.StringAt("image") != old.StringAt("image"));
      });
      if (leaves) out = name;
      return leaves;
    });
    return out;
  }

  RequestContext& context_;
  absl::FunctionRef<ExceptionScopes(RequestContext&)> grant_;
  absl::FunctionRef<Outcome(RequestContext&)> evaluate_;
  ExceptionScopes named_;
  std::size_t evaluations_ = 0;
};

// Adds one to each index behind `list`, as in `containers[1]` or `containers/1`, that is at least
// `removed`.
std::string WithItemBack(std::string_view text, const std::string& list, std::size_t removed) {
  std::string out;
  for (std::size_t at = text.find(list); at != std::string_view::npos; at = text.find(list)) {
    const std::size_t digits = std::min(at + list.size() + 1, text.size());
    out += text.substr(0, digits);
    text.remove_prefix(digits);
    std::size_t index = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), index);
    if ((out.back() != '[' && out.back() != '/') || error != std::errc()) continue;
    out += std::to_string(index >= removed ? index + 1 : index);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  }
  return out.append(text);
}

}  // namespace

TextList ContainerDecision::Exceptions(base::Arena& arena) const {
  TextList out{base::ArenaAllocator<std::string_view>(arena)};
  for (const ExemptContainer& container : left_out) {
    if (std::ranges::count(out, container.exception->key) == 0)
      out.emplace_back(container.exception->key);
  }
  return out;
}

std::string_view ContainerDecision::Containers(base::Arena& arena) const {
  return arena.CopyString(base::Join(left_out, ", ", [](const ExemptContainer& container) {
    return std::string(container.name) + " (" + container.exception->key + ")";
  }));
}

std::string_view ContainerDecision::Message(std::string_view message, base::Arena& arena) const {
  if (is_exempt()) {
    return arena.Join({"rule is skipped for ", left_out.size() == 1 ? "container " : "containers ",
                       base::Join(left_out, ", ", &ExemptContainer::name),
                       " due to policy exception: ", arena.JoinAll(Exceptions(arena), ", ")});
  }
  std::string text(message);
  // A message does not say in a fixed way which of several templates it is about.
  if (!left_out.empty() && left_out.front().spec == left_out.back().spec) {
    for (const ExemptContainer& container : left_out)
      text = WithItemBack(text, std::string(container.list), container.index);
  }
  if (!leaving.empty())
    text.append(" (judged as a creation: container ").append(leaving).append(" has changed)");
  return arena.CopyString(text);
}

std::string_view ContainerDecision::Path(std::string_view path, base::Arena& arena) const {
  std::string text(path);
  for (const ExemptContainer& container : left_out)
    text = WithItemBack(text, container.spec + "." + std::string(container.list), container.index);
  return arena.CopyString(text);
}

std::string_view RejudgedContainer(const SelfService& terms,
                                   const match::AdmissionRequest& request) {
  if (!terms.is_allowed || request.operation != match::Operation::kUpdate ||
      !request.kind.group.empty() || request.kind.kind != "Pod")
    return {};
  // An update cannot reorder containers.
  for (const std::string_view list : kListsOfContainers) {
    const auto now = doc::Items(MapAt(request.object, "spec"), list);
    const auto before = doc::Items(MapAt(request.old_object, "spec"), list);
    for (std::size_t i = 0; i < std::min(now.size(), before.size()); ++i) {
      if (now[i].StringAt("image") != before[i].StringAt("image")) return now[i].StringAt("name");
    }
  }
  return {};
}

ContainerDecision DecideWithoutContainers(RequestContext& context, const SelfService& terms,
                                          const ExceptionScopes& exceptions,
                                          absl::FunctionRef<ExceptionScopes(RequestContext&)> grant,
                                          absl::FunctionRef<Outcome(RequestContext&)> evaluate) {
  return ContainerJudge(context, exceptions, grant, evaluate)
      .Decide(RejudgedContainer(terms, context.request));
}

void AddUpdates(IndexEntry& entry) {
  for (match::Rule& rule : entry.rules) {
    if ((rule.operations & kCreates) != 0) rule.operations |= kUpdates;
  }
  for (IndexEntry::KindUse& use : entry.kinds) {
    if ((use.operations & kCreates) != 0) use.operations |= kUpdates;
  }
}

void AddPodUpdates(IndexEntry& entry) {
  match::AdmissionRequest pod;
  pod.resource = {"", "v1", "pods"};
  pod.ns = "default";
  const auto matches = [&](match::Operation operation) {
    pod.operation = operation;
    const auto names_pods = [&](const IndexEntry::KindUse& use) {
      return (use.operations & BitOf(operation)) != 0 &&
             base::WildcardMatch(use.kind.empty() ? use.pattern : use.kind, "Pod") &&
             base::WildcardMatch(use.group, "") && base::WildcardMatch(use.subresource, "");
    };
    return std::ranges::any_of(entry.kinds, names_pods) ||
           std::ranges::any_of(entry.rules, [&](const match::Rule& rule) {
             return rule.MatchesResource(pod, pod.resource);
           });
  };
  if (!matches(match::Operation::kCreate) || matches(match::Operation::kUpdate)) return;
  if (entry.kinds.empty()) {
    entry.rules.push_back({{""}, {"v1"}, {{"pods", ""}}, {}, kUpdates});
  } else {
    entry.kinds.push_back({"Pod", kUpdates, "", "v1", "*", ""});
  }
}

}  // namespace portcullis::policy::kyverno
