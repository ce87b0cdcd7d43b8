// Applies PolicyExceptions that exempt individual containers, such as a sidecar. If a Pod or
// workload fails a rule, the rule is evaluated again without those containers. Updates get extra
// evaluations, so that an exempt container cannot excuse a new violation in another one.

#include "policy/kyverno/common/exempt_containers.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "pattern/anchor.h"
#include "policy/kyverno/common/objects.h"
#include "policy/kyverno/common/request_containers.h"

namespace portcullis::policy::kyverno {
namespace {

using doc::Value;

constexpr std::uint8_t kCreates = BitOf(match::Operation::kCreate);
constexpr std::uint8_t kUpdates = BitOf(match::Operation::kUpdate);

// Returns the first exception that selects the container, or null.
const ExceptionScope* FirstThatNames(const ExceptionScopes& exceptions, const Value& container) {
  for (const ExceptionScope* exception : exceptions) {
    if (NamesContainer(*exception, container)) return exception;
  }
  return nullptr;
}

// Returns the exception that exempts a container, or null if there is none.
using ExceptionOfContainer = absl::FunctionRef<const ExceptionScope*(const Value&)>;

// Holds an object without its exempt containers. If all regular containers of a Pod spec are
// exempt, that spec stays unchanged, unless `may_empty` is true.
struct Remainder {
  Remainder(const Value& whole, ExceptionOfContainer exception_of, bool may_empty,
            base::Arena& arena)
      : object(whole) {
    VisitPodSpecsOf(whole, [&](const Value& spec, const doc::Path& path) {
      const std::span<const Value> regular = doc::Items(spec, "containers");
      if (std::ranges::all_of(regular, [&](const Value& one) { return exception_of(one); })) {
        exception_of_all_containers = exception_of(regular.front());
        if (!may_empty) return;
      }
      Value rest = spec;
      for (const std::string_view list : kListsOfContainers) {
        const std::span<const Value> items = doc::Items(spec, list);
        doc::ListBuilder kept;
        for (std::size_t i = 0; i < items.size(); ++i) {
          if (const ExceptionScope* exception = exception_of(items[i])) {
            left_out.push_back(
                {doc::RenderPath(path), list, i, items[i].StringAt("name"), exception});
            containers.push_back(items[i]);
          } else {
            kept.Add(items[i]);
          }
        }
        if (kept.size() == items.size()) continue;
        rest = kept.size() == 0 && list != "containers"
                   ? doc::WithoutEntry(arena, rest, list)
                   : doc::WithEntry(arena, rest, list, kept.Build(arena));
      }
      object = doc::SetAt(arena, object, path, rest).value_or(object);
    });
  }

  Value object;
  std::vector<ExemptContainer> left_out;
  std::vector<Value> containers;  // the containers that `left_out` describes
  // An exception that would leave a Pod spec without regular containers, or null.
  const ExceptionScope* exception_of_all_containers = nullptr;
};

bool FailsOrErrs(Outcome outcome) {
  return outcome == Outcome::kFail || outcome == Outcome::kError;
}

// Returns the request rewritten as a CREATE of `object`.
match::AdmissionRequest CreationOf(const Value& object, match::AdmissionRequest request) {
  request.operation = match::Operation::kCreate;
  request.object = object;
  request.old_object = {};
  request.sub_resource = request.request_sub_resource = {};
  return request;
}

// Evaluates one rule on variants of one request, and chooses the result that counts. An exception
// is "granted" if its conditions hold for the request.
class ContainerJudge {
 public:
  ContainerJudge(RequestContext& context, RuleEvaluator evaluate)
      : context_(context), request_(context.request), evaluate_(evaluate) {}

  // Evaluates the rule as often as needed, and returns the result that counts. If `rejudged` names
  // a container, an update is also validated as a creation, whatever the exceptions are.
  ContainerDecision Decide(absl::FunctionRef<ExceptionScopes()> exceptions,
                           absl::FunctionRef<ExceptionScopes(RequestContext&)> grant,
                           std::string_view rejudged) {
    ContainerDecision real = Record(evaluate_(context_, nullptr));
    if (!request_.object.is_map() || !request_.old_object.is_map()) {
      if (!FailsOrErrs(real.outcome)) return real;
      granted_ = CallWithRequest(request_, grant);
      return granted_.empty() ? real : Exempt(real, request_);
    }
    named_ = exceptions();
    std::erase_if(named_, [this](const ExceptionScope* one) { return !one->Covers(request_); });
    const auto is_named = [&](const Value& one) { return FirstThatNames(named_, one) != nullptr; };
    const bool may_exempt = !named_.empty() && (HasContainer(request_.object, is_named) ||
                                                HasContainer(request_.old_object, is_named));
    if (!may_exempt && rejudged.empty()) return real;
    granted_ = CallWithRequest(request_, grant);
    ContainerDecision out =
        FailsOrErrs(real.outcome) ? ExemptUpdate(real) : RecheckToleratedUpdate(real);
    if (out.outcome == Outcome::kFail) return out;
    const std::string_view changed_container =
        rejudged.empty() ? ContainerLosingExemption() : rejudged;
    if (changed_container.empty()) return out;
    ContainerDecision created = ExemptCreation();
    created.changed_container = changed_container;
    return FailsOrErrs(created.outcome) ? created : out;
  }

 private:
  template <typename Call>
  std::invoke_result_t<Call, RequestContext&> CallWithRequest(match::AdmissionRequest request,
                                                              Call call) {
    RequestContext inner(request, context_);
    inner.observer = nullptr;  // explanations show only the real request
    inner.silences = nullptr;
    inner.may_exempt_pod_creator = context_.may_exempt_pod_creator;
    return call(inner);
  }
  ContainerDecision Record(const RuleOutcome& result) {
    ContainerDecision out;
    out.evaluation = evaluations_++;
    out.outcome = result.outcome;
    if (result.outcome == Outcome::kError) out.error = result.message;
    return out;
  }
  ContainerDecision Evaluate(const match::AdmissionRequest& request,
                             const LeaveOutContainers* leave_out = nullptr) {
    return Record(CallWithRequest(
        request, [&](RequestContext& inner) { return evaluate_(inner, leave_out); }));
  }

  // Evaluates the rule without exempt containers. `now` and `before` select the containers to
  // remove from the new and the old object. `whole` is the failure or error with all containers.
  ContainerDecision EvaluateRest(ContainerDecision whole, const match::AdmissionRequest& request,
                                 ExceptionOfContainer now, ExceptionOfContainer before,
                                 bool may_empty) {
    base::Arena& arena = context_.arena;
    const auto rest_of = [&](const match::AdmissionRequest& given) {
      Remainder object(given.object, now, may_empty, arena);
      const Remainder old(given.old_object, before, may_empty, arena);
      CheckedRequest out{given, std::move(object.containers)};
      out.request.object = object.object;
      out.request.old_object = old.object;
      out.exempt.insert(out.exempt.end(), old.containers.begin(), old.containers.end());
      return out;
    };
    const LeaveOutContainers leave_out = rest_of;
    ContainerDecision rest = Evaluate(request, &leave_out);
    const Value& subject = request.object.is_null() ? request.old_object : request.object;
    rest.left_out = Remainder(subject, now, may_empty, arena).left_out;
    // Never replace a failure with an error, which `failurePolicy: Ignore` would admit.
    if (rest.outcome != Outcome::kError || whole.outcome != Outcome::kFail) return rest;
    if (!rest.left_out.empty()) {
      whole.withheld =
          arena.Join({rest.left_out.front().exception->key,
                      ": the rule cannot be evaluated without the container: ", rest.error});
    }
    return whole;
  }

  // Evaluates a failing request again without the containers of the granted exceptions. `whole` is
  // the result with all containers.
  ContainerDecision Exempt(ContainerDecision whole, const match::AdmissionRequest& request) {
    const auto is_granted = [&](const Value& one) { return FirstThatNames(granted_, one); };
    const Remainder rest(request.object.is_null() ? request.old_object : request.object, is_granted,
                         /*may_empty=*/false, context_.arena);
    if (rest.exception_of_all_containers != nullptr)
      whole.withheld = context_.arena.Join(
          {rest.exception_of_all_containers->key, ": no regular container would remain"});
    if (!FailsOrErrs(whole.outcome) || rest.left_out.empty()) return whole;
    return EvaluateRest(whole, request, is_granted, is_granted, /*may_empty=*/false);
  }

  ContainerDecision ExemptCreation() {
    const match::AdmissionRequest creation = CreationOf(request_.object, request_);
    return Exempt(Evaluate(creation), creation);
  }

  // Applies the exceptions to a failing update. Without the exempt containers, the old object may
  // fail too, as when the rule requires them, and the rule would then tolerate the update. So if
  // the real old object complies, the update is also validated as a creation.
  ContainerDecision ExemptUpdate(const ContainerDecision& real) {
    ContainerDecision out = Exempt(real, request_);
    if (!out.is_exempt() ||
        Evaluate(CreationOf(request_.old_object, request_)).outcome != Outcome::kPass)
      return out;
    ContainerDecision created = ExemptCreation();
    return FailsOrErrs(created.outcome) ? created : out;
  }

  // Rechecks an update that may have passed only because the old object failed too. That old
  // failure must not come from a container that an exception names, whether or not the exception
  // applies to this request. If it does not apply, the container is tolerated only while it is
  // unchanged.
  ContainerDecision RecheckToleratedUpdate(const ContainerDecision& real) {
    const auto before = [&](const Value& one) { return FirstThatNames(named_, one); };
    const auto now = [&](const Value& one) {
      const ExceptionScope* granted = FirstThatNames(granted_, one);
      const auto is_same = [&](const Value& old) { return doc::DataEqual(old, one); };
      return granted == nullptr && HasContainer(request_.old_object, is_same) ? before(one)
                                                                              : granted;
    };
    const Remainder old(request_.old_object, before, /*may_empty=*/true, context_.arena);
    if (old.left_out.empty()) return real;
    const ContainerDecision created = Evaluate(CreationOf(request_.object, request_));
    if (!FailsOrErrs(created.outcome)) return real;
    ContainerDecision rest =
        EvaluateRest(created, request_, now, before, old.exception_of_all_containers != nullptr);
    // Keep the original result for an unchanged object. Otherwise a Pod whose exception cannot be
    // applied could not even lose a finalizer.
    if (!rest.withheld.empty() && IsUnchanged(request_.object, request_.old_object)) return real;
    return FailsOrErrs(rest.outcome) ? rest : real;
  }

  // Returns the name of a container that an exception named before this update, and whose new image
  // is not exempt. This includes exceptions that have expired or whose conditions no longer hold,
  // because they may still be why the container is running.
  std::string_view ContainerLosingExemption() const {
    const auto is_granted = [&](const Value& one) { return FirstThatNames(granted_, one); };
    const Remainder now(request_.object, is_granted, /*may_empty=*/false, context_.arena);
    std::string_view out;
    HasContainer(request_.old_object, [&](const Value& old) {
      const auto has_other_image = [&](const Value& kept) {
        return kept.StringAt("name") == old.StringAt("name") &&
               kept.StringAt("image") != old.StringAt("image");
      };
      if (FirstThatNames(named_, old) != nullptr && HasContainer(now.object, has_other_image))
        out = old.StringAt("name");
      return !out.empty();
    });
    return out;
  }

  RequestContext& context_;
  const match::AdmissionRequest& request_;
  RuleEvaluator evaluate_;
  ExceptionScopes named_;    // the exceptions that may name a container of an update
  ExceptionScopes granted_;  // the exceptions whose conditions hold for the request
  std::size_t evaluations_ = 0;
};

// Returns true if `test` holds for any key in the pattern. The parsers limit the depth of the
// recursion.
bool HasPatternKey(const Value& part, bool (*test)(const pattern::AnchoredKey&)) {
  if (part.is_list())
    return std::ranges::any_of(part.as_list(),
                               [&](const Value& item) { return HasPatternKey(item, test); });
  return part.is_map() && std::ranges::any_of(part.as_map(), [&](const doc::MapEntry& entry) {
           return (entry.key.is_string() && test(pattern::ReadAnchor(entry.key.as_string()))) ||
                  HasPatternKey(entry.value, test);
         });
}

// Returns true if some path into the pattern passes through both a global anchor and a list of
// containers. The parsers limit the depth of the recursion.
bool JoinsGlobalAnchorAndContainers(const Value& part, bool has_anchor, bool has_containers) {
  if (has_anchor && has_containers) return true;
  if (part.is_list()) {
    return std::ranges::any_of(part.as_list(), [&](const Value& item) {
      return JoinsGlobalAnchorAndContainers(item, has_anchor, has_containers);
    });
  }
  return part.is_map() && std::ranges::any_of(part.as_map(), [&](const doc::MapEntry& entry) {
           if (!entry.key.is_string()) return false;
           const pattern::AnchoredKey key = pattern::ReadAnchor(entry.key.as_string());
           return JoinsGlobalAnchorAndContainers(
               entry.value, has_anchor || key.anchor == pattern::Anchor::kGlobal,
               has_containers || std::ranges::count(kListsOfContainers, key.key) != 0);
         });
}

// Corrects the indexes in `text` for an item that was removed from `list`. It adds one to each
// index that is at least `removed`, in forms such as `containers[1]` or `containers/1`.
std::string WithRestoredIndexes(std::string_view text, const std::string& list,
                                std::size_t removed) {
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
  if (changed_container.empty()) return message;
  return arena.Join(
      {message, " (judged as a creation: container ", changed_container, " has changed)"});
}

std::string_view ContainerDecision::RenumberedMessage(std::string_view message,
                                                      base::Arena& arena) const {
  // Leave the message alone if containers were removed from several Pod templates, because it does
  // not reliably say which template it is about.
  if (left_out.empty() || left_out.front().spec != left_out.back().spec) return message;
  std::string text(message);
  for (const ExemptContainer& container : left_out) {
    if (!base::CountWork(text.size() / base::kBytesPerUnit)) break;
    text = WithRestoredIndexes(text, std::string(container.list), container.index);
  }
  return arena.CopyString(text);
}

std::string_view ContainerDecision::RenumberedPath(std::string_view path,
                                                   base::Arena& arena) const {
  std::string text(path);
  for (const ExemptContainer& container : left_out)
    text = WithRestoredIndexes(text, container.spec + "." + std::string(container.list),
                               container.index);
  return arena.CopyString(text);
}

std::string_view RejudgedContainer(const SelfService& terms,
                                   const match::AdmissionRequest& request) {
  if (!terms.is_allowed || request.operation != match::Operation::kUpdate ||
      !request.kind.group.empty() || request.kind.kind != "Pod")
    return {};
  // An update cannot reorder a Pod's containers, so they are compared by position.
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
                                          absl::FunctionRef<ExceptionScopes()> exceptions,
                                          absl::FunctionRef<ExceptionScopes(RequestContext&)> grant,
                                          RuleEvaluator evaluate) {
  return ContainerJudge(context, evaluate)
      .Decide(exceptions, grant, RejudgedContainer(terms, context.request));
}

bool HasAnchorOnContainers(const Value& pattern) {
  const auto names_containers = [](const pattern::AnchoredKey& key) {
    return std::ranges::count(kListsOfContainers, key.key) != 0;
  };
  const auto is_condition = [](const pattern::AnchoredKey& key) {
    return key.anchor == pattern::Anchor::kCondition || key.anchor == pattern::Anchor::kGlobal;
  };
  return HasPatternKey(pattern, names_containers) && HasPatternKey(pattern, is_condition);
}

bool HasGlobalAnchorOnContainers(const Value& pattern) {
  return JoinsGlobalAnchorAndContainers(pattern, false, false);
}

bool IsUnchanged(const Value& now, const Value& before) {
  const auto equal = [](const Value& a, const Value& b, std::string_view name) {
    const Value* left = doc::Member(a, name);
    const Value* right = doc::Member(b, name);
    return left == nullptr || right == nullptr ? left == right : doc::DataEqual(*left, *right);
  };
  for (const Value& version : {now, before}) {
    if (!version.is_map()) return false;
    for (const doc::MapEntry& entry : version.as_map()) {
      const std::string_view name = entry.key.as_string();
      if (name != "metadata" && name != "status" && !equal(now, before, name)) return false;
    }
  }
  const Value metadata = doc::MapAt(now, "metadata");
  const Value old = doc::MapAt(before, "metadata");
  return equal(metadata, old, "labels") && equal(metadata, old, "annotations");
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
