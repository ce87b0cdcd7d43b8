#include "analysis/flow.h"

#include <algorithm>

#include "analysis/function_flags.h"
#include "base/strings.h"
#include "doc/path.h"
#include "go/text.h"
#include "json/json.h"
#include "schema/names.h"

namespace portcullis::analysis {
namespace {

// These limits keep the analysis small, because each variable of a policy can double the number of
// possible values.
constexpr std::size_t kMaxParts = 200;
constexpr std::size_t kMaxTexts = 16;
constexpr std::size_t kMaxTextSize = 4096;

template <typename T>
void AddDistinct(std::vector<T>& to, const std::vector<T>& from) {
  for (const T& one : from) {
    if (to.size() < kMaxParts && std::ranges::count(to, one) == 0) to.push_back(one);
  }
}

// Enforces kMaxTexts and kMaxTextSize, putting the marker kUnknown in place of what is dropped.
void Bound(std::vector<std::string>& texts) {
  if (texts.size() > kMaxTexts) {
    texts.resize(kMaxTexts);
    texts.back() = kUnknown;
  }
  for (std::string& text : texts) {
    if (text.size() > kMaxTextSize) text = kUnknown;
  }
}

// Returns the HOST or HOST:PORT of an HTTP(S) URL, or "" if the URL has no valid literal host.
std::string HostOf(std::string_view url) {
  const std::string lower = go::ToLower(go::TrimSpace(url));
  if (!lower.starts_with("http://") && !lower.starts_with("https://")) return {};
  const std::size_t start = lower.find("//") + 2;
  std::string host = lower.substr(start, lower.find_first_of("/?#", start) - start);
  const std::size_t colon = host.find(':');
  const bool has_valid_port =
      colon == host.npos ||
      (colon + 1 < host.size() && host.find_first_not_of("0123456789", colon + 1) == host.npos);
  return has_valid_port && schema::IsDns1123Subdomain(host.substr(0, colon)) ? host : "";
}

// Returns true if the field at `path` is known by its name to be a map. That tells whether a
// computed step of a JSON Patch path is a key or a list index.
bool HasKeys(std::string_view path) {
  constexpr std::string_view kMaps[] = {"labels",       "annotations", "data",   "stringData",
                                        "nodeSelector", "matchLabels", "limits", "requests",
                                        "selector",     "object",      "spec",   "metadata"};
  return std::ranges::count(kMaps, path.substr(path.rfind('/') + 1)) != 0;
}

}  // namespace

Flow Flow::Of(const doc::Value& constant) {
  Flow out;
  if (constant.is_list()) {
    for (const doc::Value& item : constant.as_list()) out.Add(Of(item));
  } else if (constant.is_string()) {
    out.texts = out.constants = {std::string(constant.as_string())};
  } else if (constant.is_number() || constant.is_bool()) {
    out.texts = out.constants = {json::ToString(constant)};
  }
  out.is_null = constant.is_null();
  return out;
}

Flow Flow::Nested(int depth) const {
  Flow out = *this;
  for (Nesting& nesting : out.nestings) nesting.depth += depth;
  // A list that is filtered by the time has no time in its items.
  out.has_time = out.has_time_in_name = false;
  out.pattern = out.name_pattern = {};
  return out;
}

void Flow::Add(const Flow& other) {
  AddDistinct(reads, other.reads);
  AddDistinct(nestings, other.nestings);
  AddDistinct(constants, other.constants);
  AddDistinct(objects, other.objects);
  is_http = is_http || other.is_http;
  is_patch = is_patch || other.is_patch;
  is_computed = is_computed || other.is_computed;
}

void Flow::Append(const Flow& other) {
  Add(other);
  is_computed = is_computed || texts != std::vector<std::string>{""};
  std::vector<std::string> joined;
  for (const std::string& start : texts) {
    for (const std::string& end : other.texts) joined.push_back(start + end);
  }
  texts = std::move(joined);
  Bound(texts);
}

void Flow::Join(const Flow& other) {
  Add(other);
  AddDistinct(texts, other.texts);
  Bound(texts);
}

std::string Below(std::string_view path, std::string_view name) {
  std::string out(path);
  if (!out.empty()) out += '/';
  out += doc::EscapePointerToken(name);
  return base::ReplaceAll(out, kUnknown, kAnyStep);
}

void Tracker::RecordRead(Flow::Entry& entry) const {
  entry.second.places.insert(place);
  if (!IsMessage(place)) entry.second.fingerprint += source;
}

Flow Tracker::At(std::string_view path) {
  Flow::Entry* entry = nullptr;
  for (std::size_t end = 0; end != path.npos;) {
    end = path.find('/', end + 1);
    entry = &*rule.reads.try_emplace(std::string(path.substr(0, end))).first;
    RecordRead(*entry);
  }
  return Flow::Of(*entry);
}

Flow Tracker::Select(const Flow& from, std::string_view name) {
  Flow out{.constants = from.constants, .is_computed = from.is_computed};
  if (name == "items") out.objects = from.objects;
  if (from.reads.size() == kMaxParts) rule.has_unknown_reads = true;
  for (Flow::Entry* entry : from.reads) {
    const std::string& path = entry->first;
    if (entry->second.is_image || (path == "lookup" && name == "items")) {
      out.Add(Flow::Of(*entry));
    } else if (path == "request" && (name == "object" || name == "oldObject")) {
      out.Add(At(name));
    } else if (path.size() < kMaxTextSize) {
      Flow::Entry& member = *rule.reads.try_emplace(Below(path, name)).first;
      RecordRead(member);
      out.Add(Flow::Of(member));
    }
  }
  return out;
}

Flow Tracker::Variable(std::string_view name) {
  if (const auto known = scope.find(name); known != scope.end()) {
    for (Flow::Entry* entry : known->second.reads) entry->second.places.insert(place);
    if (known->second.has_time) ++time_uses;
    return known->second;
  }
  if (constexpr std::string_view kPrefix = "variables."; name.starts_with(kPrefix))
    undefined_variables.emplace(name.substr(kPrefix.size()));
  if (name == "exceptions") rule.reads_exceptions = true;
  if (name == "http") return {.is_http = true};
  if (name == "images") {
    Flow out;
    for (const std::string list : {"containers", "initContainers", "ephemeralContainers"})
      out.Add(At("object/spec/" + list + "/image"));
    for (Flow::Entry* entry : out.reads) entry->second.is_image = true;
    return out;
  }
  if (name.starts_with("elementIndex")) return At("elementIndex");
  constexpr std::string_view kRoots[] = {
      "object", "oldObject",          "namespaceObject",         "request",   "target",
      "params", "serviceAccountName", "serviceAccountNamespace", "authorizer"};
  return std::ranges::count(kRoots, name) != 0 ? At(name) : Flow{.is_computed = true};
}

void Tracker::Relate(const Flow& parts, bool tests_equality) const {
  for (Flow::Entry* entry : parts.reads)
    entry->second.constants.insert(parts.constants.begin(), parts.constants.end());
  if (!tests_equality || parts.is_computed || parts.reads.size() > 1) NoteOtherTest(parts);
}

void Tracker::NoteOtherTest(const Flow& value) const {
  if (IsMessage(place)) return;
  for (Flow::Entry* entry : value.reads) entry->second.has_other_tests = true;
}

void Tracker::UseWhole(const Flow& value) const {
  if (IsMessage(place)) return;
  if (value.nestings.size() == kMaxParts) rule.has_unknown_reads = true;
  for (const Flow::Nesting& nesting : value.nestings) nesting.entry->second.is_whole = true;
}

// Paths have no step for a list item, so iterating over one item counts as using the whole list.
void Tracker::Enumerate(const Flow& value, bool by_position) const {
  if (IsMessage(place)) return;
  if (value.nestings.size() == kMaxParts) rule.has_unknown_reads = true;
  for (const auto& [entry, depth] : value.nestings) {
    Read& read = entry->second;
    read.is_whole = read.is_whole || depth < 0 || (depth > 0 && by_position);
    read.is_enumerated = read.is_enumerated || depth == 0;
    read.is_ordered = read.is_ordered || by_position;
  }
}

Flow Tracker::Constant(const doc::Value& value) {
  Flow out = Flow::Of(value);
  if (!IsMessage(place)) rule.constants.insert(out.constants.begin(), out.constants.end());
  return out;
}

void Tracker::AddLookUp(const Objects& objects) {
  rule.resources.insert({objects.api_version, objects.resource});
  rule.looked_up.insert(objects);
}

void Tracker::AddWritten(const Flow& objects, const Flow& ns) {
  if (objects.objects.empty()) rule.written.insert({std::string(kUnknown), std::string(kUnknown)});
  if (objects.objects.empty() || objects.objects.size() >= kMaxParts)
    rule.addresses.insert({.ns = ns.pattern});
  for (const Objects& one : objects.objects) {
    rule.written.insert({one.api_version, one.kind, one.resource, ns.OnlyText()});
    rule.addresses.insert({one.kind.empty() || !IsKnown(one.kind) ? "*" : one.kind, ns.pattern,
                           one.name_pattern, one.has_time_in_name});
  }
}

void Tracker::AddCall(std::string_view name) {
  rule.calls.emplace(name);
  if (FunctionReadsClock(name)) ++time_uses;
}

void Tracker::AddUrl(const Flow& url) {
  rule.outside.http = true;
  for (const std::string& text : url.texts) {
    if (std::string host = HostOf(text); !host.empty()) {
      rule.outside.hosts.insert(std::move(host));
    } else {
      rule.outside.has_unknown_host = true;
    }
  }
}

void Tracker::AddPatchOperation(const Flow& op, const Flow& pointer,
                                const std::optional<std::string>& value) {
  const bool has_index =
      std::ranges::count(pointer.reads, "elementIndex", &Flow::Entry::first) != 0;
  for (const std::string& text : pointer.texts) {
    Write write{.path = "object", .op = {}, .items = {}, .value = value};
    const std::vector<std::string> steps =
        doc::ParsePointer(text).value_or({std::string(kUnknown)});
    for (const std::string& step : steps) {
      const bool is_number = !step.empty() && step.find_first_not_of("-0123456789") == step.npos;
      const bool may_be_index = step == kUnknown && (has_index || &step != &steps.back());
      write.is_by_position = (is_number || may_be_index) && !HasKeys(write.path);
      if (write.is_by_position) {
        write.items.push_back({write.path, std::string(kAnyStep)});
      } else {
        write.path = Below(write.path, step);
      }
    }
    for (const std::string& name : op.texts) {
      write.op = IsKnown(name) ? name : "add";
      if (name == "test") {
        At(write.path);
      } else {
        rule.writes.push_back(write);
      }
    }
  }
}

}  // namespace portcullis::analysis
