#include "policy/kyverno/classic/match.h"

#include <algorithm>

#include "base/join.h"
#include "base/strings.h"
#include "base/work_meter.h"
#include "doc/accessors.h"
#include "doc/metadata.h"
#include "pattern/operators.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using pattern::HasWildcard;
using pattern::MatchWildcard;

// "v1", "v1beta1" or "*".
bool IsVersion(std::string_view text) {
  if (text == "*") return true;
  const auto digits = [&](std::size_t at) {
    const std::size_t start = at;
    while (at < text.size() && text[at] >= '0' && text[at] <= '9') ++at;
    return at == start ? std::string_view::npos : at;
  };
  if (!text.starts_with('v')) return false;
  const std::size_t major = digits(1);
  if (major == std::string_view::npos) return false;
  if (major == text.size()) return true;
  const std::string_view rest = text.substr(major);
  const std::size_t word = rest.starts_with("alpha") ? 5 : rest.starts_with("beta") ? 4 : 0;
  return word != 0 && digits(major + word) == text.size();
}

bool IsLowerCase(std::string_view text) {
  return std::none_of(text.begin(), text.end(), [](char c) { return c >= 'A' && c <= 'Z'; });
}

bool MatchesAny(const std::vector<std::string>& patterns, std::string_view text) {
  return std::any_of(patterns.begin(), patterns.end(),
                     [&](const std::string& item) { return MatchWildcard(item, text); });
}

// A member of `metadata`; null when there is none.
Value Metadata(const Value& object, std::string_view name) {
  const Value* metadata = doc::Member(object, "metadata");
  const Value* member = metadata == nullptr ? nullptr : doc::Member(*metadata, name);
  return member == nullptr ? Value::Null() : *member;
}

bool HasPair(const Value& map, std::string_view key, std::string_view value) {
  if (!map.is_map() || !base::CountWork(map.size())) return false;
  for (const doc::MapEntry& entry : map.as_map()) {
    if (entry.value.is_string() && MatchWildcard(key, entry.key.as_string()) &&
        MatchWildcard(value, entry.value.as_string())) {
      return true;
    }
  }
  return false;
}

}  // namespace

KindPattern KindPattern::Parse(std::string_view text) {
  std::vector<std::string_view> parts = base::Split(text, '/');
  const std::vector<std::string_view> last = base::Split(parts.back(), '.');
  parts.pop_back();
  parts.insert(parts.end(), last.begin(), last.end());
  const auto make = [](std::string_view group, std::string_view version, std::string_view kind,
                       std::string_view subresource) {
    return KindPattern{std::string(group), std::string(version), std::string(kind),
                       std::string(subresource)};
  };
  switch (parts.size()) {
    case 1:
      return make("*", "*", parts[0], "");
    case 2:
      if (parts[0] == "*" && parts[1] == "*") return make("*", "*", "*", "*");
      if (parts[0] == "*" && IsLowerCase(parts[1])) return make("*", "*", "*", parts[1]);
      if (IsVersion(parts[0])) return make("*", parts[0], parts[1], "");
      return make("*", "*", parts[0], parts[1]);
    case 3:
      if (IsVersion(parts[0])) return make("*", parts[0], parts[1], parts[2]);
      return make(parts[0], parts[1], parts[2], "");
    case 4:
      return make(parts[0], parts[1], parts[2], parts[3]);
    default:
      return {};
  }
}

WildcardSelector WildcardSelector::Compile(const Value& selector) {
  WildcardSelector out;
  const Value* labels = doc::Member(selector, "matchLabels");
  std::vector<doc::MapEntry> plain;
  if (labels != nullptr && labels->is_map()) {
    for (const doc::MapEntry& entry : labels->as_map()) {
      const std::string_view value =
          entry.value.is_string() ? entry.value.as_string() : std::string_view();
      if (HasWildcard(entry.key.as_string()) || HasWildcard(value)) {
        out.wildcards_.emplace_back(entry.key.as_string(), value);
      } else {
        plain.push_back(entry);
      }
    }
  }
  if (out.wildcards_.empty()) {
    out.plain_ = match::LabelSelector::Compile(selector);
    return out;
  }
  base::Arena arena;
  std::vector<doc::MapEntry> members{{Value::String("matchLabels"), doc::MakeMap(arena, plain)}};
  if (const Value* expressions = doc::Member(selector, "matchExpressions")) {
    members.push_back({Value::String("matchExpressions"), *expressions});
  }
  out.plain_ = match::LabelSelector::Compile(doc::MakeMap(arena, members));
  return out;
}

bool WildcardSelector::Matches(const Value& labels) const {
  return plain_.Matches(labels) &&
         std::all_of(wildcards_.begin(), wildcards_.end(),
                     [&](const auto& pair) { return HasPair(labels, pair.first, pair.second); });
}

std::string WildcardSelector::ToString() const {
  std::string out = plain_.ToString();
  for (const auto& [key, value] : wildcards_) {
    if (!out.empty()) out += ',';
    out.append(key).append("=").append(value);
  }
  return out;
}

bool Filter::names_resources() const {
  return !operations.empty() || !kinds.empty() || !names.empty() || !namespaces.empty() ||
         !annotations.empty() || has_selector || has_namespace_selector;
}

namespace {

void ReadResources(const Value& resources, Filter& filter) {
  for (const std::string& name : doc::StringsAt(resources, "operations")) {
    // An operation that does not exist never happens.
    if (const auto operation = match::ParseOperation(name)) {
      filter.operations.push_back(*operation);
    }
  }
  filter.kinds.reserve(doc::Items(resources, "kinds").size());
  for (const std::string& kind : doc::StringsAt(resources, "kinds")) {
    filter.kinds.push_back(KindPattern::Parse(kind));
  }
  filter.names = doc::StringsAt(resources, "names");
  if (const std::string_view name = resources.StringAt("name"); !name.empty()) {
    filter.names.emplace_back(name);
  }
  filter.namespaces = doc::StringsAt(resources, "namespaces");
  if (const Value* annotations = doc::Member(resources, "annotations");
      annotations != nullptr && annotations->is_map()) {
    for (const doc::MapEntry& entry : annotations->as_map()) {
      if (!entry.value.is_string()) continue;
      filter.annotations.emplace_back(entry.key.as_string(), entry.value.as_string());
    }
  }
  if (const Value* selector = doc::Member(resources, "selector")) {
    filter.has_selector = true;
    filter.selector = WildcardSelector::Compile(*selector);
  }
  if (const Value* selector = doc::Member(resources, "namespaceSelector")) {
    filter.has_namespace_selector = true;
    filter.namespace_selector = WildcardSelector::Compile(*selector);
  }
}

Filter ReadFilter(const Value& entry) {
  Filter filter;
  if (const Value* resources = doc::Member(entry, "resources")) ReadResources(*resources, filter);
  filter.roles = doc::StringsAt(entry, "roles");
  filter.cluster_roles = doc::StringsAt(entry, "clusterRoles");
  for (const Value& subject : doc::Items(entry, "subjects")) {
    std::string name(subject.StringAt("name"));
    const std::string_view kind = subject.StringAt("kind");
    if (kind == "ServiceAccount") {
      name = "system:serviceaccount:" + std::string(subject.StringAt("namespace")) + ":" + name;
    }
    filter.subjects.emplace_back(kind, std::move(name));
  }
  return filter;
}

bool KindMatches(const KindPattern& pattern, const match::GroupVersionKind& kind,
                 std::string_view subresource) {
  return MatchWildcard(pattern.group, kind.group) && MatchWildcard(pattern.version, kind.version) &&
         MatchWildcard(pattern.kind, kind.kind) && MatchWildcard(pattern.subresource, subresource);
}

bool KindMatches(const Filter& filter, const Subject& subject) {
  // Ephemeral containers change the Pod itself, so rules for Pods are about them, too.
  const bool whole = subject.subresource == "ephemeralcontainers" && subject.kind.kind == "Pod";
  return std::any_of(filter.kinds.begin(), filter.kinds.end(), [&](const KindPattern& pattern) {
    return KindMatches(pattern, subject.kind, subject.subresource) ||
           (whole && KindMatches(pattern, subject.kind, {}));
  });
}

bool IsNamespace(const Subject& subject) {
  return subject.kind.group.empty() && subject.kind.kind == "Namespace";
}

// metadata.name, or the start of the name that the server will make.
std::string_view NameOf(const Value& object) {
  const std::string_view name = MetadataText(object, "name");
  return name.empty() ? MetadataText(object, "generateName") : name;
}

// Returns the name that `namespaces` is compared with.
std::string_view NamespaceNameOf(const Subject& subject) {
  return MetadataText(subject.object, IsNamespace(subject) ? "name" : "namespace");
}

// A text with wildcards needs at least the part before the first of them.
std::vector<ExceptionNeeds::Text> NeededTexts(const std::vector<std::string>& patterns) {
  std::vector<ExceptionNeeds::Text> out;
  for (const std::string& text : patterns) {
    const std::size_t wildcard = text.find_first_of("*?");
    if (wildcard == 0) return {};
    out.push_back({text.substr(0, wildcard), wildcard != std::string::npos});
  }
  return out;
}

bool NamespaceSelected(const Filter& filter, const Subject& subject, const MatchRules& rules) {
  if (IsNamespace(subject)) {
    return rules.namespaces_by_own_labels
               ? filter.namespace_selector.Matches(match::LabelsOf(subject.object))
               : rules.namespaces_are_selected;
  }
  const std::string_view name = MetadataText(subject.object, "namespace");
  Value labels;
  if (!name.empty() && subject.namespaces != nullptr) {
    const provider::Lookup found = subject.namespaces->Find(name);
    if (found.found()) labels = match::LabelsOf(found.object);
    if (found.state == provider::Lookup::State::kUnknown && subject.unknown_namespace != nullptr &&
        !filter.namespace_selector.OnlyReads("kubernetes.io/metadata.name")) {
      *subject.unknown_namespace = name;
      return false;
    }
  }
  return filter.namespace_selector.Matches(labels);
}

bool SubjectMatches(const std::pair<std::string, std::string>& wanted, const Requester& requester) {
  if (wanted.first == "Group") {
    return std::any_of(requester.groups.begin(), requester.groups.end(),
                       [&](std::string_view group) { return MatchWildcard(wanted.second, group); });
  }
  return (wanted.first == "User" || wanted.first == "ServiceAccount") &&
         MatchWildcard(wanted.second, requester.username);
}

bool Contains(std::span<const std::string_view> list, const std::vector<std::string>& wanted) {
  return std::any_of(wanted.begin(), wanted.end(), [&](const std::string& name) {
    return std::find(list.begin(), list.end(), name) != list.end();
  });
}

std::string KindsText(const Filter& filter) {
  std::vector<std::string> texts;
  for (const KindPattern& kind : filter.kinds) {
    std::string text = kind.group == "*" ? "" : kind.group + "/";
    if (kind.version != "*" || !text.empty()) text += kind.version + "/";
    text += kind.kind;
    if (!kind.subresource.empty()) text += "/" + kind.subresource;
    texts.push_back(std::move(text));
  }
  return base::Join(texts);
}

// The first attribute that does not hold, or nothing. `ask_users`: whether users count.
std::string_view FirstMismatch(const Filter& filter, const Subject& subject,
                               const MatchRules& rules, bool ask_users) {
  if (rules.operations && !filter.operations.empty() &&
      std::find(filter.operations.begin(), filter.operations.end(), subject.operation) ==
          filter.operations.end()) {
    return "operations";
  }
  if (!filter.kinds.empty() && !KindMatches(filter, subject)) return "kinds";
  if (!filter.names.empty() && !MatchesAny(filter.names, NameOf(subject.object))) return "names";
  if (!filter.namespaces.empty() && !MatchesAny(filter.namespaces, NamespaceNameOf(subject)))
    return "namespaces";
  if (!filter.annotations.empty()) {
    const Value actual = Metadata(subject.object, "annotations");
    for (const auto& [key, value] : filter.annotations) {
      if (!HasPair(actual, key, value)) return "annotations";
    }
  }
  if (filter.has_selector && !filter.selector.Matches(Metadata(subject.object, "labels"))) {
    return "selector";
  }
  if (filter.has_namespace_selector && !NamespaceSelected(filter, subject, rules)) {
    return "namespaceSelector";
  }
  if (!ask_users) return {};
  static const Requester kNobody;
  const Requester& who = subject.requester == nullptr ? kNobody : *subject.requester;
  if (!filter.roles.empty() && !Contains(who.roles, filter.roles)) return "roles";
  if (!filter.cluster_roles.empty() && !Contains(who.cluster_roles, filter.cluster_roles)) {
    return "clusterRoles";
  }
  if (!filter.subjects.empty() &&
      std::none_of(filter.subjects.begin(), filter.subjects.end(),
                   [&](const auto& wanted) { return SubjectMatches(wanted, who); })) {
    return "subjects";
  }
  return {};
}

match::Mismatch::About AboutOf(std::string_view attribute) {
  using About = match::Mismatch::About;
  if (attribute == "kinds") return About::kKind;
  const bool is_request = attribute == "operations" || attribute == "roles" ||
                          attribute == "clusterRoles" || attribute == "subjects";
  return is_request ? About::kRequest : About::kObject;
}

// What the filter asks for and what the request has, for people who wonder why a rule is silent.
std::string Explain(const Filter& filter, const Subject& subject, std::string_view attribute) {
  const auto sides = [&](const std::string& wanted, std::string_view actual) {
    return std::string(attribute) + ": " + wanted + ", not " +
           (actual.empty() ? std::string("(none)") : std::string(actual));
  };
  if (attribute == "operations") {
    std::vector<std::string> wanted;
    for (const match::Operation operation : filter.operations) {
      wanted.emplace_back(match::OperationName(operation));
    }
    return sides(base::Join(wanted), match::OperationName(subject.operation));
  }
  if (attribute == "kinds") {
    std::string actual(subject.kind.kind);
    if (!subject.subresource.empty()) actual += "/" + std::string(subject.subresource);
    return sides(KindsText(filter), actual);
  }
  if (attribute == "names") return sides(base::Join(filter.names), NameOf(subject.object));
  if (attribute == "namespaces")
    return sides(base::Join(filter.namespaces), NamespaceNameOf(subject));
  if (attribute == "annotations") {
    std::vector<std::string> wanted;
    for (const auto& [key, value] : filter.annotations) wanted.push_back(key + "=" + value);
    return sides(base::Join(wanted), match::PairsText(Metadata(subject.object, "annotations")));
  }
  if (attribute == "selector") {
    return sides(filter.selector.ToString(), match::PairsText(Metadata(subject.object, "labels")));
  }
  if (attribute == "namespaceSelector") {
    const std::string_view name = MetadataText(subject.object, "namespace");
    Value labels;
    if (!name.empty() && subject.namespaces != nullptr) {
      const provider::Lookup found = subject.namespaces->Find(name);
      if (found.found()) labels = match::LabelsOf(found.object);
    }
    return sides(filter.namespace_selector.ToString(), match::PairsText(labels)) + " (labels of " +
           (name.empty() ? std::string("no namespace") : std::string(name)) + ")";
  }
  static const Requester kNobody;
  const Requester& who = subject.requester == nullptr ? kNobody : *subject.requester;
  if (attribute == "roles") return sides(base::Join(filter.roles), base::Join(who.roles));
  if (attribute == "clusterRoles")
    return sides(base::Join(filter.cluster_roles), base::Join(who.cluster_roles));
  std::vector<std::string> wanted;
  for (const auto& [kind, name] : filter.subjects) wanted.push_back(kind + " " + name);
  return sides(base::Join(wanted), who.username);
}

}  // namespace

Block Block::Compile(const Value& block) {
  Block out;
  const auto read = [&](std::string_view name, Form form) {
    for (const Value& entry : doc::Items(block, name)) out.filters_.push_back(ReadFilter(entry));
    if (!out.filters_.empty()) out.form_ = form;
    return !out.filters_.empty();
  };
  if (read("any", Form::kAny) || read("all", Form::kAll)) return out;
  Filter filter = ReadFilter(block);
  if (filter.empty()) return out;
  out.form_ = Form::kFlat;
  out.filters_.push_back(std::move(filter));
  return out;
}

bool Block::Matches(const Subject& subject, const MatchRules& rules, std::string* why,
                    match::Mismatch::About* cause) const {
  // Without a user nothing is asked about users. What is left must say something.
  const bool ask_users =
      rules.users_are_asked || (subject.requester != nullptr && subject.requester->known);
  auto explained = match::Mismatch::About::kObject;
  const auto mismatch = [&](const Filter& filter) {
    if (filter.empty() || (!ask_users && !filter.names_resources())) {
      if (why != nullptr && why->empty()) *why = "the filter is empty";
      return true;
    }
    const std::string_view attribute = FirstMismatch(filter, subject, rules, ask_users);
    // The filter that came closest says more than one for other kinds.
    if (!attribute.empty() && why != nullptr &&
        (why->empty() || explained == match::Mismatch::About::kKind)) {
      *why = Explain(filter, subject, attribute);
      explained = AboutOf(attribute);
      if (cause != nullptr) *cause = explained;
    }
    return !attribute.empty();
  };
  if (form_ == Form::kAll) return std::none_of(filters_.begin(), filters_.end(), mismatch);
  const bool matched =
      std::any_of(filters_.begin(), filters_.end(), [&](const Filter& f) { return !mismatch(f); });
  if (matched && why != nullptr) why->clear();
  return matched;
}

bool Block::NamesRequest(const Subject& subject) const {
  return std::ranges::any_of(filters_, [&](const Filter& filter) {
    return (filter.operations.empty() ||
            std::ranges::count(filter.operations, subject.operation) != 0) &&
           (filter.kinds.empty() || KindMatches(filter, subject));
  });
}

bool Block::Excludes(const Subject& subject, const MatchRules& rules, std::string* why) const {
  const auto excludes = [&](const Filter& filter) {
    return !filter.empty() && FirstMismatch(filter, subject, rules, true).empty();
  };
  if (filters_.empty()) return false;
  if (form_ == Form::kAll) {
    if (why != nullptr) *why = "all";
    return std::all_of(filters_.begin(), filters_.end(), excludes);
  }
  const auto found = std::find_if(filters_.begin(), filters_.end(), excludes);
  if (why != nullptr && form_ == Form::kAny) {
    *why = "any[" + std::to_string(found - filters_.begin()) + "]";
  }
  return found != filters_.end();
}

ExceptionNeeds Block::Needs() const {
  ExceptionNeeds out;
  for (const Filter& filter : filters_) {
    ExceptionNeeds own;
    own.fields[kObjectNamespace] = NeededTexts(filter.namespaces);
    own.fields[kObjectName] = NeededTexts(filter.names);
    if (form_ == Form::kAll || &filter == filters_.data()) {
      out.And(own);
    } else {
      out.Or(own);
    }
  }
  return out;
}

IndexedValues IndexedValuesOf(const Subject& subject) {
  IndexedValues out;
  out[kObjectNamespace] = NamespaceNameOf(subject);
  out[kObjectName] = NameOf(subject.object);
  return out;
}

void AddToIndex(const Block& block, IndexEntry& entry) {
  constexpr std::uint8_t kAllOperations = (1U << match::kOperationCount) - 1;
  for (const Filter& filter : block.filters()) {
    std::uint8_t operations = filter.operations.empty() ? kAllOperations : 0;
    for (const match::Operation operation : filter.operations) {
      operations |= BitOf(operation);
    }
    if (filter.kinds.empty()) {
      entry.kinds.push_back({{}, operations});
    }
    for (const KindPattern& kind : filter.kinds) {
      const bool plain = !HasWildcard(kind.kind) && kind.subresource.empty();
      entry.kinds.push_back({plain ? kind.kind : std::string(), operations, kind.group,
                             kind.version, kind.kind, kind.subresource});
    }
  }
}

}  // namespace portcullis::policy::kyverno::classic
