#include "match/match_resources.h"

#include <algorithm>
#include <array>

#include "base/arena.h"
#include "base/hash.h"
#include "go/text.h"
#include "model/cel_spec.h"
#include "schema/schema.h"

namespace portcullis::match {

LabelSelector LabelSelector::Compile(const doc::Value& selector) {
  LabelSelector out;
  if (const doc::Value* labels = selector.Find("matchLabels");
      labels != nullptr && labels->is_map()) {
    for (const doc::MapEntry& entry : labels->as_map()) {
      if (!entry.key.is_string() || !entry.value.is_string()) continue;
      Requirement& requirement = out.requirements_.emplace_back();
      requirement.key = entry.key.as_string();
      requirement.values.emplace_back(entry.value.as_string());
    }
  }
  if (const doc::Value* list = selector.Find("matchExpressions");
      list != nullptr && list->is_list()) {
    for (const doc::Value& item : list->as_list()) {
      const std::string_view op = item.StringAt("operator");
      Requirement requirement;
      requirement.key = item.StringAt("key");
      if (op == "In") {
        requirement.op = Operator::kIn;
      } else if (op == "NotIn") {
        requirement.op = Operator::kNotIn;
      } else if (op == "Exists") {
        requirement.op = Operator::kExists;
      } else if (op == "DoesNotExist") {
        requirement.op = Operator::kDoesNotExist;
      } else {
        out.error_ = go::GoQuote(op) + " is not a valid label selector operator";
        return out;
      }
      const doc::Value* values = item.Find("values");
      if (values != nullptr && values->is_list()) {
        for (const doc::Value& value : values->as_list()) {
          if (value.is_string()) requirement.values.emplace_back(value.as_string());
        }
      }
      const bool by_value = requirement.op == Operator::kIn || requirement.op == Operator::kNotIn;
      if (by_value && requirement.values.empty()) {
        out.error_ =
            "values: Invalid value: []: for 'in', 'notin' operators, values set can't be empty";
        return out;
      }
      out.requirements_.push_back(std::move(requirement));
    }
  }
  for (Requirement& requirement : out.requirements_) {
    requirement.hash = base::HashBytes(requirement.key);
  }
  return out;
}

bool LabelSelector::OnlyReads(std::string_view key) const {
  return std::all_of(requirements_.begin(), requirements_.end(),
                     [&](const Requirement& requirement) { return requirement.key == key; });
}

bool LabelSelector::Contradicts(const LabelSelector& other) const {
  std::vector<Requirement> all = requirements_;
  all.insert(all.end(), other.requirements_.begin(), other.requirements_.end());
  return std::ranges::any_of(all, [&all](const Requirement& one) {
    // Only a requirement that needs the label can be contradicted.
    if (one.op != Operator::kIn && one.op != Operator::kExists) return false;
    std::vector<std::string> possible = one.values;
    for (const Requirement& next : all) {
      if (next.key != one.key || next.op == Operator::kExists) continue;
      if (next.op == Operator::kDoesNotExist) return true;
      std::erase_if(possible, [&next](const std::string& value) {
        return (std::ranges::count(next.values, value) != 0) != (next.op == Operator::kIn);
      });
    }
    return one.op == Operator::kIn && possible.empty();
  });
}

bool LabelSelector::Matches(const doc::Value& labels) const {
  if (!error_.empty()) return false;
  for (const Requirement& requirement : requirements_) {
    const doc::Value* value =
        labels.is_map() ? labels.FindHashed(requirement.key, requirement.hash) : nullptr;
    const bool among = value != nullptr && value->is_string() &&
                       std::find(requirement.values.begin(), requirement.values.end(),
                                 value->as_string()) != requirement.values.end();
    bool holds = false;
    switch (requirement.op) {
      case Operator::kIn:
        holds = among;
        break;
      case Operator::kNotIn:
        holds = !among;
        break;
      case Operator::kExists:
        holds = value != nullptr;
        break;
      case Operator::kDoesNotExist:
        holds = value == nullptr;
        break;
    }
    if (!holds) return false;
  }
  return true;
}

doc::Value LabelsOf(const doc::Value& object) {
  const doc::Value* metadata = object.Find("metadata");
  if (metadata == nullptr) return doc::Value::Null();
  const doc::Value* labels = metadata->Find("labels");
  return labels != nullptr && labels->is_map() ? *labels : doc::Value::Null();
}

namespace {

struct GroupResource {
  std::string_view group;
  std::string_view resource;
};

// Resources of different groups that share their storage: the same objects under two names.
constexpr std::array<std::array<GroupResource, 2>, 1> kSharedStorage = {{
    {{{"", "events"}, {"events.k8s.io", "events"}}},
}};

struct Hit {
  bool found = false;
  // The version in which the policy sees the object; null: that of the request.
  const schema::Kind* other = nullptr;
};

// The versions of the requested resource that have the requested subresource, in the order in which
// the server tries them.
std::vector<const schema::Kind*> OtherVersions(const MatchContext& context) {
  if (context.types == nullptr) return {};
  const AdmissionRequest& request = context.request;
  const GroupVersionResource& own = request.resource;
  std::vector<const schema::Kind*> out = EquivalentKinds(*context.types, own.group, own.resource);
  std::erase_if(out, [&](const schema::Kind* kind) {
    return (kind->group == own.group && kind->version == own.version) ||
           (!request.sub_resource.empty() &&
            kind->FindSubresource(request.sub_resource) == nullptr);
  });
  return out;
}

Hit FindRule(const std::vector<Rule>& rules, bool equivalent, const MatchContext& context) {
  const AdmissionRequest& request = context.request;
  for (const Rule& rule : rules) {
    if (rule.MatchesResource(request, request.resource) && rule.MatchesName(request.name)) {
      return {true, nullptr};
    }
  }
  if (!equivalent || rules.empty()) return {};
  const std::vector<const schema::Kind*> others = OtherVersions(context);
  for (const Rule& rule : rules) {
    if (!rule.MatchesName(request.name)) continue;
    for (const schema::Kind* other : others) {
      if (rule.MatchesResource(request, {other->group, other->version, other->plural})) {
        return {true, other};
      }
    }
  }
  return {};
}

bool MatchObjects(const LabelSelector& selector, const AdmissionRequest& request) {
  // An object without metadata has no labels to look at: not even `DoesNotExist` matches it.
  const auto matches = [&](const doc::Value& object) {
    return object.is_map() && object.Find("metadata") != nullptr &&
           selector.Matches(LabelsOf(object));
  };
  return selector.empty() || matches(request.object) || matches(request.old_object);
}

// Is the namespace selected? An error when the labels of the Namespace cannot be had.
bool MatchNamespace(const LabelSelector& selector, const MatchContext& context,
                    std::optional<MatchError>& error) {
  const AdmissionRequest& request = context.request;
  const bool on_namespaces = request.resource.resource == "namespaces";
  if (request.ns.empty() && !on_namespaces) return true;
  if (!selector.error().empty()) {
    error = MatchError{selector.error(), false};
    return false;
  }
  if (selector.empty()) return true;
  if (on_namespaces && request.sub_resource.empty() &&
      (request.operation == Operation::kCreate || request.operation == Operation::kUpdate)) {
    return selector.Matches(LabelsOf(request.object));
  }
  provider::Lookup lookup;
  if (context.namespaces != nullptr) lookup = context.namespaces->Find(request.ns);
  switch (lookup.state) {
    case provider::Lookup::State::kFound:
      return selector.Matches(LabelsOf(lookup.object));
    case provider::Lookup::State::kNotFound:
      error = MatchError{"namespaces " + go::GoQuote(request.ns) + " not found", true};
      return false;
    case provider::Lookup::State::kUnknown: {
      // Its name is the one label that every Namespace is known to have.
      constexpr std::string_view kNameLabel = "kubernetes.io/metadata.name";
      if (selector.OnlyReads(kNameLabel)) {
        base::Arena arena;
        const doc::MapEntry label[] = {
            {doc::Value::String(kNameLabel), doc::Value::String(request.ns)}};
        return selector.Matches(doc::MakeMap(arena, label));
      }
      error = MatchError{UnknownNamespace(request.ns), false};
      return false;
    }
    case provider::Lookup::State::kError:
      error = MatchError{"Internal error occurred: " + lookup.error, false};
      return false;
  }
  return false;
}

// The labels that the namespaceSelector looked at, where they are known.
doc::Value NamespaceLabels(const MatchContext& context) {
  const AdmissionRequest& request = context.request;
  if (request.resource.resource == "namespaces" && !request.object.is_null()) {
    return LabelsOf(request.object);
  }
  if (context.namespaces == nullptr) return doc::Value::Null();
  const provider::Lookup found = context.namespaces->Find(request.ns);
  return found.found() ? LabelsOf(found.object) : doc::Value::Null();
}

Mismatch DescribeExclusion(const std::vector<Rule>& rules, bool equivalent,
                           const MatchContext& context) {
  std::size_t i = 0;
  while (i + 1 < rules.size() && !FindRule({rules[i]}, equivalent, context).found) ++i;
  return {Mismatch::About::kRequest, "excludeResourceRules[" + std::to_string(i) + "] matches"};
}

std::vector<Rule> ReadRules(std::span<const doc::Value> list) {
  std::vector<Rule> out;
  for (const doc::Value& item : list) out.push_back(Rule::FromValue(item));
  return out;
}

LabelSelector ReadSelector(const doc::Value& value, std::string_view field) {
  const doc::Value* selector = value.Find(field);
  return selector == nullptr ? LabelSelector() : LabelSelector::Compile(*selector);
}

}  // namespace

std::vector<const schema::Kind*> EquivalentKinds(const schema::TypeTable& types,
                                                 std::string_view group,
                                                 std::string_view resource) {
  std::vector<const schema::Kind*> out = types.EquivalentVersions(group, resource);
  for (const auto& pair : kSharedStorage) {
    for (std::size_t i = 0; i < 2; ++i) {
      if (pair[i].group != group || pair[i].resource != resource) continue;
      const auto twins = types.EquivalentVersions(pair[1 - i].group, pair[1 - i].resource);
      out.insert(out.end(), twins.begin(), twins.end());
    }
  }
  return out;
}

MatchResources MatchResources::FromValue(const doc::Value& value) {
  MatchResources out;
  out.rules = ReadRules(model::Constraints(value).rules());
  out.exclude_rules = ReadRules(model::Constraints(value).excluded_rules());
  out.namespace_selector = ReadSelector(value, "namespaceSelector");
  out.object_selector = ReadSelector(value, "objectSelector");
  out.equivalent = !model::Constraints(value).is_exact();
  return out;
}

MatchResult MatchResources::Match(const MatchContext& context, Mismatch* why) const {
  MatchResult result;
  // What the rules are about says more than labels do, so people are told of rules first.
  const auto fail = [&](const auto& describe) {
    if (why == nullptr) return result;
    const bool in_rules = rules.empty() || FindRule(rules, equivalent, context).found;
    *why = in_rules ? describe() : DescribeRules(rules, context.request);
    return result;
  };
  // Selector errors count only when everything else matches, so they are kept for the end.
  std::optional<MatchError> namespace_error;
  if (!MatchNamespace(namespace_selector, context, namespace_error) && !namespace_error) {
    return fail([&] {
      return DescribeSelector("namespaceSelector", namespace_selector.ToString(),
                              context.request.ns, NamespaceLabels(context));
    });
  }
  std::optional<MatchError> object_error;
  if (!object_selector.error().empty()) {
    object_error = MatchError{object_selector.error(), false};
  } else if (!MatchObjects(object_selector, context.request)) {
    return fail([&] {
      const AdmissionRequest& request = context.request;
      return DescribeSelector(
          "objectSelector", object_selector.ToString(), "the object",
          LabelsOf(request.object.is_null() ? request.old_object : request.object));
    });
  }
  if (FindRule(exclude_rules, equivalent, context).found) {
    return fail([&] { return DescribeExclusion(exclude_rules, equivalent, context); });
  }

  const Hit hit = rules.empty() ? Hit{true, nullptr} : FindRule(rules, equivalent, context);
  if (!hit.found) return fail([] { return Mismatch(); });

  result.matched = true;
  result.resource = context.request.resource;
  result.kind = context.request.kind;
  if (hit.other != nullptr) {
    const std::string_view subresource = context.request.sub_resource;
    const schema::Subresource* body =
        subresource.empty() ? nullptr : hit.other->FindSubresource(subresource);
    result.resource = {hit.other->group, hit.other->version, hit.other->plural};
    result.kind = body == nullptr
                      ? GroupVersionKind{hit.other->group, hit.other->version, hit.other->kind}
                      : GroupVersionKind{body->group, body->version, body->kind};
  }
  if (object_error) result.error = std::move(object_error);
  if (namespace_error) result.error = std::move(namespace_error);
  return result;
}

std::string UnknownNamespace(std::string_view name) {
  return "the Namespace " + go::GoQuote(name) +
         " is not among the inputs: add it (on the command line with --namespaces FILE)";
}

bool ExemptFromPolicies(const AdmissionRequest& request) {
  const std::string_view group = request.resource.group;
  const std::string_view resource = request.resource.resource;
  if (group == "admissionregistration.k8s.io") {
    return resource == "validatingadmissionpolicies" ||
           resource == "validatingadmissionpolicybindings" ||
           resource == "mutatingadmissionpolicies" || resource == "mutatingadmissionpolicybindings";
  }
  if (group == "authentication.k8s.io") {
    return resource == "tokenreviews" || resource == "selfsubjectreviews";
  }
  if (group == "authorization.k8s.io") {
    return resource == "subjectaccessreviews" || resource == "localsubjectaccessreviews" ||
           resource == "selfsubjectaccessreviews" || resource == "selfsubjectrulesreviews";
  }
  return false;
}

}  // namespace portcullis::match
