#include "search/reads.h"

#include <algorithm>

#include "doc/path.h"
#include "go/time.h"
#include "json/json.h"
#include "pattern/anchor.h"
#include "pattern/scalar.h"
#include "podsecurity/policies.h"
#include "yaml/yaml.h"

namespace portcullis::search {
namespace {

constexpr int kMaxPolicyDepth = 64;

std::size_t SourceHash(const doc::Value& value) {
  return std::hash<std::string>()(json::ToString(value));
}

void AddTimesTo(Read& read, std::int64_t now) {
  for (const std::string& text : std::set(read.constants)) {
    const pattern::Measures measures = pattern::Measures::Of(text);
    if (!measures.is_duration) continue;
    const std::int64_t span = measures.duration / 1'000'000'000;
    for (const std::int64_t offset : {-span - 1, -span, 1 - span, span - 1, span + 1})
      read.constants.insert(go::FormatRfc3339({now + offset, 0}));
  }
  for (auto& [name, member] : read.members) AddTimesTo(member, now);
}

}  // namespace

void Flow::Add(const Flow& other) {
  constexpr std::size_t kMaxParts = 200;
  for (Read* read : other.reads) {
    if (reads.size() < kMaxParts && std::ranges::count(reads, read) == 0) reads.push_back(read);
  }
  for (const std::string& constant : other.constants) {
    if (constants.size() < kMaxParts) constants.push_back(constant);
  }
}

Flow Reads::At(std::initializer_list<std::string_view> names) {
  Flow out{{&root_}, {}};
  for (const std::string_view name : names) out = Select(out, name);
  return out;
}

Flow Reads::Select(const Flow& from, std::string_view name) {
  Flow out{{}, from.constants};
  for (Read* read : from.reads) {
    if (read->is_image || (read == &lookups_ && name == "items")) {
      out.reads.push_back(read);
    } else if (read == namespace_metadata_ && name == "name") {
      out.Add(At({"object", "metadata", "namespace"}));
    } else if (read != &request_) {
      Read& member = read->members[std::string(name)];
      member.fingerprints[side_] += source_;
      out.reads.push_back(&member);
    } else if (name == "name" || name == "namespace") {
      out.Add(At({"object", "metadata", name}));
    } else if (name == "object" || name == "oldObject" || name == "userInfo" || name == "kind") {
      // `request.kind.kind` is the kind of the object.
      out.Add(At({name == "userInfo" ? name : "object"}));
    }
  }
  return out;
}

Flow Reads::Variable(std::string_view name, const Scope& scope) {
  if (const auto known = scope.find(name); known != scope.end()) return known->second;
  if (name == "object" || name == "oldObject" || name == "target") return At({"object"});
  if (name == "namespaceObject") return At({"namespace"});
  if (name == "request") return {{&request_}, {}};
  if (name.starts_with("serviceAccountName")) return At({"userInfo", "username"});
  Flow out;
  if (name != "images") return out;
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"})
    out.Add(At({"object", "spec", list, "image"}));
  for (Read* read : out.reads) read->is_image = true;
  return out;
}

void Reads::Relate(const Flow& parts) {
  for (Read* read : parts.reads)
    read->constants.insert(parts.constants.begin(), parts.constants.end());
}

void Reads::Add(const doc::Value& document, std::size_t side) {
  side_ = side;
  scope_.clear();
  const std::string text = json::ToString(document);
  reads_clock_ =
      reads_clock_ || text.find("time_") != text.npos || text.find("time.now") != text.npos;
  if (const std::string_view ns = doc::LookupKeys(document, {"metadata"}) == nullptr
                                      ? std::string_view()
                                      : document.Find("metadata")->StringAt("namespace");
      !ns.empty())
    Relate({At({"object", "metadata", "namespace"}).reads, {std::string(ns)}});
  if (const doc::Value* spec = document.Find("spec")) Walk(*spec, At({"object"}), 0);
}

void Reads::AddTimes(std::int64_t now_seconds) {
  if (!reads_clock_) return;
  AddTimesTo(root_, now_seconds);
  AddTimesTo(lookups_, now_seconds);
}

void Reads::Walk(const doc::Value& value, const Flow& subject, int depth) {
  if (depth > kMaxPolicyDepth) return;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) Walk(item, subject, depth + 1);
  }
  if (value.is_string()) {
    Template(value);
    AddPointers(value.as_string());
  }
  if (!value.is_map()) return;
  Flow inner = subject;
  if (const std::string_view list = value.StringAt("list"); !list.empty()) {
    inner = scope_["element"] = Jmespath(list, nullptr);
    for (Read* read : inner.reads) read->is_list = true;
  }
  for (const doc::Value& variable : doc::Items(value, "variables")) {
    source_ = SourceHash(variable);
    scope_["variables." + std::string(variable.StringAt("name"))] =
        Cel(variable.StringAt("expression"));
  }
  for (const doc::Value& entry : doc::Items(value, "context")) {
    source_ = SourceHash(entry);
    if (const doc::Value* call = entry.Find("apiCall");
        call != nullptr || entry.Find("configMap") != nullptr) {
      Walk(call != nullptr ? *call : *entry.Find("configMap"), subject, depth + 1);
      const Flow found = LookedUp();
      const std::string_view query = call != nullptr ? call->StringAt("jmesPath") : "";
      scope_[std::string(entry.StringAt("name"))] = query.empty() ? found : Jmespath(query, &found);
    }
    const doc::Value* variable = entry.Find("variable");
    if (variable == nullptr) continue;
    const doc::Value* given = variable->Find("value");
    Flow flow = given == nullptr ? Flow() : Template(*given);
    if (const std::string_view path = variable->StringAt("jmesPath"); !path.empty())
      flow = Jmespath(path, given == nullptr ? nullptr : &flow);
    scope_[std::string(entry.StringAt("name"))] = flow;
  }
  if (value.Find("operator") != nullptr && value.Find("key") != nullptr) {
    source_ = SourceHash(value);
    Flow sides = Template(*value.Find("key"));
    if (const doc::Value* other = value.Find("value")) sides.Add(Template(*other));
    return Relate(sides);
  }
  for (const doc::MapEntry& entry : value.as_map()) {
    const std::string_view key = entry.key.as_string();
    if (key == "variables" || key == "context" || key.starts_with("message")) continue;
    source_ = SourceHash(entry.value);
    if (key == "pattern" || key == "patchStrategicMerge") {
      AddPattern(entry.value, key == "pattern" ? inner : At({"object"}), 0);
    } else if (key == "anyPattern") {
      for (const doc::Value& one : doc::Items(value, key)) AddPattern(one, inner, 0);
    } else if (key == "expression" && entry.value.is_string()) {
      Cel(entry.value.as_string());
      AddPointers(entry.value.as_string());
    } else if (key == "podSecurity") {
      AddPodSecurity();
    } else if (!AddMatching(key, entry.value)) {
      Walk(entry.value, inner, depth + 1);
    }
  }
}

bool Reads::AddMatching(std::string_view key, const doc::Value& value) {
  if (key == "selector" || key == "objectSelector" || key == "namespaceSelector") {
    AddSelector(value,
                At({key == "namespaceSelector" ? "namespace" : "object", "metadata", "labels"}));
  } else if (key == "annotations") {
    AddPattern(value, At({"object", "metadata", "annotations"}), 0);
  } else if (key == "namespaces") {
    AddPattern(value, At({"object", "metadata", "namespace"}), 0);
  } else if (key == "names" || key == "resourceNames") {
    AddPattern(value, At({"object", "metadata", "name"}), 0);
  } else if (key == "roles" || key == "clusterRoles") {
    AddPattern(value, At({"userInfo", key}), 0);
  } else if (key == "imageReferences" || key == "skipImageReferences" || key == "glob") {
    AddPattern(value, Variable("images", {}), 0);
  } else if (key == "subjects" && value.is_list()) {
    for (const doc::Value& subject : value.as_list()) {
      std::string name(subject.StringAt("name"));
      if (subject.StringAt("kind") == "ServiceAccount")
        name.insert(0, "system:serviceaccount:" + std::string(subject.StringAt("namespace")) + ":");
      const bool is_group = subject.StringAt("kind") == "Group";
      Relate({At({"userInfo", is_group ? "groups" : "username"}).reads, {name}});
    }
  } else {
    return false;
  }
  return true;
}

void Reads::AddSelector(const doc::Value& selector, const Flow& labels) {
  if (const doc::Value* exact = selector.Find("matchLabels")) AddPattern(*exact, labels, 0);
  for (const doc::Value& term : doc::Items(selector, "matchExpressions")) {
    const Flow label = Select(labels, term.StringAt("key"));
    for (const doc::Value& value : doc::Items(term, "values")) AddPattern(value, label, 0);
  }
}

void Reads::AddPattern(const doc::Value& pattern, const Flow& at, int depth) {
  if (depth > kMaxPolicyDepth) return;
  if (pattern.is_list()) {
    for (Read* read : at.reads) read->is_list = true;
    for (const doc::Value& item : pattern.as_list()) AddPattern(item, at, depth + 1);
  } else if (pattern.is_map()) {
    for (const doc::MapEntry& entry : pattern.as_map()) {
      source_ = SourceHash(entry.key) ^ SourceHash(entry.value);
      AddPattern(entry.value, Select(at, pattern::ReadAnchor(entry.key.as_string()).key),
                 depth + 1);
    }
  } else {
    Flow sides = Template(pattern);
    sides.Add(at);
    Relate(sides);
  }
}

// The paths of JSON patches, wherever they are written.
void Reads::AddPointers(std::string_view text) {
  for (const std::string_view start : {"/spec/", "/metadata/"}) {
    for (std::size_t at = text.find(start); at != std::string_view::npos;
         at = text.find(start, at)) {
      const std::size_t end = std::min(text.find_first_of(" \n\"',{", at), text.size());
      Flow flow = At({"object"});
      for (const std::string& token : doc::ParsePointer(text.substr(at, end - at)).value_or({})) {
        if (token.find_first_not_of("-0123456789") != std::string::npos) flow = Select(flow, token);
      }
      at = end;
    }
  }
}

// The standards read what their own CEL form reads.
void Reads::AddPodSecurity() {
  const std::string text = podsecurity::PolicyText({.level = podsecurity::Level::kRestricted});
  base::Arena arena;
  yaml::Splitter splitter(text);
  for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);) {
    const doc::Value document = yaml::Parse(chunk.text, arena).value_or({});
    if (const doc::Value* spec = document.Find("spec")) Walk(*spec, {}, 0);
  }
}

}  // namespace portcullis::search
