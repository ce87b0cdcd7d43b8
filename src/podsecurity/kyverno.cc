#include "podsecurity/kyverno.h"

#include <algorithm>
#include <array>

#include "base/strings.h"
#include "base/work_meter.h"
#include "go/text.h"
#include "podsecurity/probe.h"

namespace portcullis::podsecurity {

namespace {

using doc::Value;

enum class Workload : std::uint8_t { kNone, kPod, kTemplate, kCronJob };

Workload WorkloadOf(std::string_view kind) {
  constexpr std::array<std::string_view, 6> kWithTemplate{
      "DaemonSet", "Deployment", "Job", "ReplicaSet", "ReplicationController", "StatefulSet"};
  if (kind == "Pod") return Workload::kPod;
  if (kind == "CronJob") return Workload::kCronJob;
  return std::find(kWithTemplate.begin(), kWithTemplate.end(), kind) != kWithTemplate.end()
             ? Workload::kTemplate
             : Workload::kNone;
}

// What stands before `spec` of the Pod.
std::string_view TemplatePrefix(std::string_view kind) {
  switch (WorkloadOf(kind)) {
    case Workload::kTemplate:
      return "spec.template.";
    case Workload::kCronJob:
      return "spec.jobTemplate.spec.template.";
    case Workload::kNone:
    case Workload::kPod:
      break;
  }
  return {};
}

// Kyverno replaces words of the path, and the second word for every kind.
std::string ShownPath(std::string_view kind, std::string_view path) {
  std::string to(TemplatePrefix(kind));
  to += "spec";
  return base::ReplaceAll(base::ReplaceAll(path, "spec", to), "metadata", "spec.template.metadata");
}

// The containers that the sentence of a violation names before "must", as Kyverno reads it.
std::vector<std::string_view> NamedContainers(std::string_view detail) {
  std::vector<std::string_view> names;
  const std::size_t begin = detail.find("container");
  const std::size_t end = detail.find(" must", begin);
  if (begin == std::string_view::npos || end == std::string_view::npos) return names;
  std::string_view list = detail.substr(begin, end - begin);
  for (std::size_t open = list.find('"'); open != std::string_view::npos; open = list.find('"')) {
    list.remove_prefix(open + 1);
    const std::size_t close = std::min(list.find('"'), list.size());
    names.push_back(list.substr(0, close));
    list.remove_prefix(std::min(close + 1, list.size()));
  }
  return names;
}

}  // namespace

base::Result<Value> FindPod(const Value& object, base::Arena& arena, Dialect dialect) {
  const Value* holder = &object;
  const Value* metadata_holder = &object;
  const auto step = [&](std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) {
      if (holder != nullptr) holder = doc::Member(*holder, name);
    }
  };
  switch (WorkloadOf(object.StringAt("kind"))) {
    case Workload::kNone:
      return base::Error(base::ErrorCode::kUnsupported, "could not find correct resource type");
    case Workload::kPod:
      return object;
    case Workload::kTemplate:
      step({"spec", "template"});
      metadata_holder = holder;
      break;
    case Workload::kCronJob:
      step({"spec", "jobTemplate"});
      metadata_holder = holder;
      step({"spec", "template"});
      if (dialect == Dialect::kStandard) metadata_holder = holder;
      break;
  }
  std::array<doc::MapEntry, 2> entries;
  std::size_t count = 0;
  const auto add = [&](const Value* parent, std::string_view name) {
    const Value* value = parent == nullptr ? nullptr : doc::Member(*parent, name);
    if (value != nullptr) entries[count++] = {Value::String(name), *value};
  };
  add(metadata_holder, "metadata");
  add(holder, "spec");
  return doc::MakeMap(arena, std::span(entries).first(count));
}

std::string PlaceInObject(std::string_view kind, std::string_view path) {
  std::string place(TemplatePrefix(kind));
  place += path;
  return place;
}

std::string PassText(std::string_view rule) {
  return "Validation rule '" + std::string(rule) + "' passed.";
}

std::string FailureText(std::string_view rule, std::string_view level, std::string_view version,
                        std::string_view kind, std::span<const Violation> violations) {
  std::string text = "Validation rule '";
  text += rule;
  text += "' failed. It violates PodSecurity \"";
  text += level;
  text += ':';
  text += version;
  text += "\": ";
  for (const Violation& violation : violations) {
    text += "(Forbidden reason: ";
    text += violation.reason;
    text += ", field error list: [";
    // A Pod can have tens of thousands, and the text is copied several times on its way.
    constexpr std::size_t kMostListed = 1000;
    const std::size_t listed = std::min(violation.errors.size(), kMostListed);
    for (const FieldError& error : violation.errors.first(listed)) {
      if (!base::CountWork(error.path.size())) break;
      if (&error != violation.errors.data()) text += ", ";
      text += ShownPath(kind, error.path);
      const std::string bad_value = ValueText(error.bad_value);
      if (error.kind == FieldError::Kind::kRequired) {
        text += ": Required value";
      } else if (bad_value.empty()) {
        text += ": Forbidden";
      } else {
        text += " is forbidden, forbidden values found: " + bad_value;
      }
    }
    if (listed < violation.errors.size())
      text += ", and " + std::to_string(violation.errors.size() - listed) + " more";
    text += "])";
  }
  return text;
}

std::string Controls(std::span<const Violation> violations) {
  std::string text;
  for (const Violation& violation : violations) {
    if (!text.empty()) text += ',';
    text += violation.check;
  }
  return text;
}

std::string ControlsJson(std::span<const Violation> violations,
                         const std::function<std::string(std::string_view)>& image_of) {
  std::string text = "[";
  for (const Violation& violation : violations) {
    if (text.size() > 1) text += ',';
    text += "{\"ID\":" + go::GoJsonString(violation.check);
    text += ",\"Name\":" + go::GoJsonString(violation.control) + ",\"Images\":";
    const std::vector<std::string_view> containers = NamedContainers(violation.detail);
    if (containers.empty()) text += "null";
    for (std::size_t i = 0; i < containers.size() && base::CountWork(containers[i].size()); ++i) {
      text += (i == 0 ? "[" : ",") + go::GoJsonString(image_of(containers[i]));
    }
    text += containers.empty() ? "}" : "]}";
  }
  return text + "]";
}

}  // namespace portcullis::podsecurity
