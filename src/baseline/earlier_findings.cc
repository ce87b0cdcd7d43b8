#include "project/findings/baseline.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "doc/edit.h"
#include "doc/fields.h"
#include "doc/path.h"
#include "functions/crypto.h"
#include "input/document_stream.h"
#include "json/json.h"
#include "project/system/paths.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

constexpr doc::Field kHole[] = {
    {"environment", doc::FieldType::kString}, {"path", doc::FieldType::kString, {}, true},
    {"object", doc::FieldType::kString},      {"class", doc::FieldType::kString},
    {"digest", doc::FieldType::kString},      {"reason", doc::FieldType::kString},
    {"code", doc::FieldType::kString},        {"field", doc::FieldType::kString},
    {"count", doc::FieldType::kInteger},      {"command", doc::FieldType::kString},
};
constexpr doc::Field kFinding[] = {
    {"environment", doc::FieldType::kString}, {"policy", doc::FieldType::kString, {}, true},
    {"rule", doc::FieldType::kString},        {"resource", doc::FieldType::kString, {}, true},
    {"path", doc::FieldType::kString},        {"count", doc::FieldType::kInteger},
    {"digest", doc::FieldType::kString},      {"source", doc::FieldType::kString},
    {"value", doc::FieldType::kString},       {"version", doc::FieldType::kInteger},
};
constexpr doc::Field kFile[] = {{"findings", doc::FieldType::kObjects, kFinding},
                                {"unchecked", doc::FieldType::kObjects, kHole},
                                {"warnings", doc::FieldType::kObjects, kHole},
                                {"version", doc::FieldType::kInteger}};
constexpr std::int64_t kBaselineVersion = 2;

std::int64_t VersionOf(const Value& object, std::int64_t fallback) {
  const Value* version = object.Find("version");
  return version != nullptr && version->is_int() ? version->as_int() : fallback;
}

FindingId PolicyAndResource(const FindingId& id) { return {id.policy, {}, id.resource, {}}; }

FindingId WithSource(FindingId id, std::string source) {
  id.source = std::move(source);
  return id;
}

// List items without a name may change places.
FindingId WithoutIndexes(FindingId id) {
  for (std::size_t at = id.path.find('['); at != std::string::npos;
       at = id.path.find('[', at + 1)) {
    const std::size_t end = id.path.find_first_not_of("0123456789", at + 1);
    if (end != std::string::npos && id.path[end] == ']') id.path.erase(at + 1, end - at - 1);
  }
  return id;
}

// In flow style, where brackets and commas have a meaning.
void AppendText(std::string& out, std::string_view text) {
  const bool is_plain = text.find_first_of("[]{},#&*!|>'\"%@`: \t") == std::string_view::npos &&
                        yaml::ChooseStyle(text, false) == yaml::StringStyle::kPlain;
  if (is_plain) {
    out += text;
  } else {
    yaml::AppendDoubleQuoted(&out, text);
  }
}

// Longer texts in lists are known by their places.
constexpr std::size_t kMaxName = 100;

std::string ScalarText(std::string_view key, const Value& value) {
  std::string text = value.is_string() ? std::string(value.as_string()) : json::ToString(value);
  return key == "image" ? text.substr(0, text.find_first_of(":@", text.rfind('/') + 1)) : text;
}

}  // namespace

std::string BaselineLine(const Value& entry) {
  std::string out = "- {";
  for (const auto& [key, value] : entry.as_map()) {
    out.append(out.ends_with('{') ? "" : ", ").append(key.as_string()).append(": ");
    value.is_string() ? AppendText(out, value.as_string()) : void(out += json::ToString(value));
  }
  return out + "}\n";
}

std::string FindingId::ToString() const {
  std::string out = policy;
  if (!rule.empty()) out += "/" + rule;
  out += " on " + resource;
  if (!path.empty()) out += " at " + path;
  if (!source.empty()) out += " in " + source;
  return out;
}

std::string StablePath(const Value& object, std::string_view path) {
  const auto steps = doc::ParsePath(path);
  if (!steps.ok()) return std::string(path);
  std::string out;
  const Value* at = &object;
  for (const doc::PathStep& step : *steps) {
    const Value* next = nullptr;
    if (at != nullptr && step.is_index() && at->is_list() &&
        static_cast<std::uint64_t>(step.index) < at->size()) {
      next = &at->as_list()[static_cast<std::size_t>(step.index)];
    } else if (at != nullptr && !step.is_index() && at->is_map()) {
      next = at->Find(step.key);
    }
    // An item that is a text is its own name: another one in its place is another finding.
    std::string_view name;
    if (step.is_index() && next != nullptr) {
      if (next->is_map()) name = next->StringAt("name");
      if (next->is_string() && next->size() <= kMaxName) name = next->as_string();
    }
    if (name.empty()) {
      doc::AppendStep(&out, step);
    } else {
      out.append("[").append(name).append("]");
    }
    at = next;
  }
  return out;
}

std::string ValueDigest(const Value& object, std::string_view path) {
  constexpr std::size_t kDigits = 12;
  const doc::Path steps = doc::ParsePath(path).value_or({});
  const Value* value = doc::Lookup(object, steps);
  if (steps.empty() || value == nullptr || object.StringAt("kind") == "Secret") return {};
  std::set<std::string> parts;
  if (value->is_string() || value->is_number()) parts.insert(ScalarText(steps.back().key, *value));
  for (std::size_t i = 0; value->is_map() && i < value->size(); ++i) {
    const auto& [key, member] = value->as_map()[i];
    if (member.is_map() || member.is_list() || steps.front().key == "metadata") return {};
    parts.insert(std::string(key.as_string()) + ": " + ScalarText(key.as_string(), member));
  }
  if (parts.empty()) return {};
  const std::string text = base::Join(parts, "\n");
  return std::string(functions::Sha256(text).view().substr(0, kDigits));
}

input::Diagnostics Baseline::Read(const std::string& path) {
  input::DocumentStream stream({{.path = path}},
                               {.keep_limit = input::kKeepAll, .shape = input::Shape::kValues});
  input::Diagnostics problems;
  input::Document document;
  const auto fail = [&](base::Error error) {
    if (error.path.starts_with('.')) error.path.erase(0, 1);
    error.span = document.LocateField(error.path);
    problems.push_back({input::Severity::kError, std::move(error)});
  };
  while (stream.Next(&document)) {
    if (document.root.is_null()) continue;
    doc::FieldFindings found =
        doc::CheckMembers(document.root, {"", doc::FieldType::kObject, kFile}, "");
    for (const std::string& unknown : found.unknown) {
      base::Error error(base::ErrorCode::kUnknownField, "unknown key");
      error.path = unknown;
      fail(std::move(error));
    }
    for (base::Error& error : found.errors) fail(std::move(error));
    const std::int64_t version = VersionOf(document.root, 1);
    if (version > kBaselineVersion)
      fail({base::ErrorCode::kUnsupported, "the baseline was written by a newer release",
            "version"});
    for (const char* key : {"unchecked", "warnings"}) {
      for (const Value& item : doc::Items(document.root, key))
        holes_.push_back(doc::DeepCopy(arena_, item));
    }
    for (const Value& item : doc::Items(document.root, "findings")) {
      if (!item.is_map()) continue;
      const std::string environment(item.StringAt("environment"));
      if (!environment.empty() && environment != environment_) {
        other_lines_[environment] += BaselineLine(item);
        continue;
      }
      const Value* count = item.Find("count");
      const auto text = [&item](std::string_view key) { return std::string(item.StringAt(key)); };
      const FindingId id{text("policy"), text("rule"),   text("resource"),
                         text("path"),   text("digest"), text("source")};
      if (!id.source.empty()) sourced_.insert(WithSource(PolicyAndResource(id), id.source));
      if (VersionOf(item, version) < kBaselineVersion) coarse_.insert(PolicyAndResource(id));
      for (const std::string_view value : Split(item.StringAt("value"), ' ')) {
        counts_[id].known_values.emplace(value);
        values_[WithoutIndexes(id)].emplace(value);
      }
      counts_[id].is_shared = environment.empty();
      counts_[id].known +=
          count != nullptr && count->is_int() ? std::max<std::int64_t>(count->as_int(), 0) : 1;
    }
  }
  problems.insert(problems.begin(), stream.diagnostics().begin(), stream.diagnostics().end());
  return problems;
}

bool Baseline::HasVersion1(const FindingId& id) const {
  return coarse_.contains(PolicyAndResource(id)) &&
         !sourced_.contains(WithSource(PolicyAndResource(id), id.source));
}

std::vector<FindingId> Baseline::Alike(FindingId id) const {
  id.source.clear();
  std::vector<FindingId> out;
  for (auto at = counts_.lower_bound(id); at != counts_.end() && WithSource(at->first, {}) == id;
       ++at) {
    if (at->second.known != 0) out.push_back(at->first);
  }
  return out;
}

std::vector<std::string> Baseline::OtherSources(const FindingId& id) const {
  std::vector<std::string> out;
  for (const FindingId& entry : Alike(id)) {
    if (!entry.source.empty() && entry.source != id.source) out.push_back(entry.source);
  }
  return out;
}

bool Baseline::AcceptsValue(const FindingId& entry, const std::string& value) const {
  return value.empty() || counts_.at(entry).known_values.empty() ||
         values_.at(WithoutIndexes(entry)).contains(value);
}

FindingId Baseline::EntryFor(const FindingId& id, const std::string& value) const {
  if (HasVersion1(id)) return WithSource(id, {});
  if (const Count& own = counts_.at(id); own.used < own.known) return id;
  // A source with entries of its own was recorded as it is, and was not moved there.
  if (sourced_.contains(WithSource(PolicyAndResource(id), id.source))) return id;
  const bool is_file = id.source != kStdinSource && id.source != kClusterSource;
  FindingId best = id;
  for (const FindingId& entry : Alike(id)) {
    const Count& count = counts_.at(entry);
    if (count.used >= count.known) continue;
    if (!entry.source.empty() && !(is_file && sources_.IsGone(entry.source, entry.resource)))
      continue;
    if (AcceptsValue(entry, value)) return entry;
    best = entry;
  }
  return best;
}

Baseline::Match Baseline::Covers(const FindingId& id, const std::string& value, bool is_detail,
                                 bool may_lack_digest) {
  const std::string recorded = has_details_ ? value : std::string();
  Count& own = counts_[id];
  ++own.found;
  if (!recorded.empty()) own.found_values.insert(recorded);
  FindingId entry = EntryFor(id, recorded);
  const auto is_used_up = [this](const FindingId& one) {
    return counts_[one].used >= counts_[one].known;
  };
  if (may_lack_digest && is_used_up(entry)) {
    FindingId coarse = id;
    coarse.digest.clear();
    counts_.try_emplace(coarse);
    coarse = EntryFor(coarse, recorded);
    if (!is_used_up(coarse)) {
      entry = coarse;
      ++without_digest_;
    }
  }
  Count& count = counts_[entry];
  ++count.used;
  if (!is_detail) ++found_;
  if (is_detail && HasVersion1(id)) {
    ++count.details;
    ++tolerated_;
  } else if (count.used - count.details > count.known) {
    return Match::kNew;
  }
  if (!AcceptsValue(entry, recorded)) return Match::kOtherValue;
  if (!recorded.empty() && count.known != 0 && count.known_values.empty()) ++without_value_;
  if (entry.source != id.source) ++(entry.source.empty() ? without_source_ : moved_);
  return Match::kOld;
}

bool Baseline::CoversInVersion1(const FindingId& id) {
  Count& count = counts_[WithSource(id, {})];
  return ++count.found_in_version1 <= count.known;
}

bool Baseline::IsTouched(const FindingId& id) const {
  return met_.contains(id.resource) && policies_.contains(id.policy) &&
         (id.source.empty() || met_sources_.contains(id.source) ||
          sources_.IsGone(id.source, id.resource));
}

std::int64_t Baseline::Kept(const FindingId& id, const Count& count) const {
  if (!IsTouched(id)) return count.known;
  // What is left of an entry without a source may belong to a file that took no part.
  const std::int64_t left = count.known - count.used;
  return id.source.empty() && left > 0 && sources_.IsDefinedOutsideInputs(id.resource) ? left : 0;
}

std::vector<FindingId> Baseline::Outdated() const {
  std::vector<FindingId> out;
  for (const auto& [id, count] : counts_) {
    if (count.used < count.known && IsTouched(id)) out.push_back(id);
  }
  return out;
}

std::size_t Baseline::untouched() const {
  std::size_t out = 0;
  for (const auto& [id, count] : counts_) out += static_cast<std::size_t>(Kept(id, count));
  return out;
}

std::string Baseline::Text() const {
  std::string out = "# Suppressed findings. Written by `portcullis apply --update-baseline`.\n";
  if (has_details_) out += "version: " + std::to_string(kBaselineVersion) + "\n";
  base::Arena arena;
  std::map<std::string, std::string> by_environment = other_lines_;
  for (const auto& [id, count] : counts_) {
    const std::int64_t kept = Kept(id, count);
    const std::int64_t number = std::max(count.found, kept);
    if (number == 0) continue;
    doc::MapBuilder entry;
    const auto add = [&entry](std::string_view key, std::string_view text) {
      if (!text.empty() || key == "policy") entry.Set(key, Value::String(text));
    };
    const std::string environment = kept != 0 && count.is_shared ? "" : environment_;
    const std::string values = base::Join(kept == 0 ? count.found_values : count.known_values, " ");
    add("environment", environment);
    add("policy", id.policy);
    add("rule", id.rule);
    add("resource", id.resource);
    add("path", id.path);
    add("digest", id.digest);
    add("value", values);
    if (number > 1) entry.Set("count", Value::Int(number));
    add("source", id.source);
    if (has_details_ && id.source.empty() && coarse_.contains(PolicyAndResource(id)))
      entry.Set("version", Value::Int(1));
    by_environment[environment] += BaselineLine(entry.Build(arena));
  }
  const std::string lines =
      base::Join(by_environment, "", [](const auto& one) { return one.second; });
  return out + (lines.empty() ? "findings: []\n" : "findings:\n" + lines);
}

}  // namespace portcullis::project
