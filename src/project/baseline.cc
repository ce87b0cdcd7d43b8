#include "project/baseline.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "doc/fields.h"
#include "doc/path.h"
#include "functions/crypto.h"
#include "input/document_stream.h"
#include "json/json.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

constexpr doc::Field kFinding[] = {
    {"policy", doc::FieldType::kString, {}, true},
    {"rule", doc::FieldType::kString},
    {"resource", doc::FieldType::kString, {}, true},
    {"path", doc::FieldType::kString},
    {"count", doc::FieldType::kInteger},
    {"digest", doc::FieldType::kString},
    {"value", doc::FieldType::kString},
    {"version", doc::FieldType::kInteger},
};
constexpr doc::Field kFile[] = {{"findings", doc::FieldType::kObjects, kFinding},
                                {"version", doc::FieldType::kInteger}};
constexpr std::int64_t kBaselineVersion = 2;

std::int64_t VersionOf(const Value& object, std::int64_t fallback) {
  const Value* version = object.Find("version");
  return version != nullptr && version->is_int() ? version->as_int() : fallback;
}

FindingId PolicyAndResource(const FindingId& id) { return {id.policy, {}, id.resource, {}}; }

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

}  // namespace

std::string FindingId::ToString() const {
  std::string out = policy;
  if (!rule.empty()) out += "/" + rule;
  out += " on " + resource;
  if (!path.empty()) out += " at " + path;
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
  if (steps.empty() || value == nullptr || !(value->is_string() || value->is_number()) ||
      object.StringAt("kind") == "Secret")
    return {};
  std::string text = value->is_string() ? std::string(value->as_string()) : json::ToString(*value);
  if (steps.back().key == "image")
    text = text.substr(0, text.find_first_of(":@", text.rfind('/') + 1));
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
    const Value* list = doc::Member(document.root, "findings");
    if (list == nullptr || !list->is_list()) continue;
    for (const Value& item : list->as_list()) {
      if (!item.is_map()) continue;
      const Value* count = item.Find("count");
      const auto text = [&item](std::string_view key) { return std::string(item.StringAt(key)); };
      const FindingId id{text("policy"), text("rule"), text("resource"), text("path"),
                         text("digest")};
      if (VersionOf(item, version) < kBaselineVersion) coarse_.insert(PolicyAndResource(id));
      for (std::string_view rest = item.StringAt("value"); !rest.empty();) {
        const std::string value(rest.substr(0, rest.find(' ')));
        rest.remove_prefix(std::min(value.size() + 1, rest.size()));
        counts_[id].known_values.insert(value);
        values_[WithoutIndexes(id)].insert(value);
      }
      counts_[id].known +=
          count != nullptr && count->is_int() ? std::max<std::int64_t>(count->as_int(), 0) : 1;
    }
  }
  problems.insert(problems.begin(), stream.diagnostics().begin(), stream.diagnostics().end());
  return problems;
}

bool Baseline::Covers(const FindingId& id, bool is_detail) {
  Count& count = counts_[id];
  ++count.found;
  if (is_detail) {
    ++count.details;
  } else {
    ++found_;
  }
  if (!coarse_.contains(PolicyAndResource(id))) return count.found <= count.known;
  if (is_detail) ++tolerated_;
  return is_detail || count.found - count.details <= count.known;
}

bool Baseline::AcceptsValue(const FindingId& id, const std::string& value) {
  if (!has_details_ || value.empty()) return true;
  Count& count = counts_[id];
  count.found_values.insert(value);
  if (!count.known_values.empty()) return values_[WithoutIndexes(id)].contains(value);
  if (count.known != 0) ++without_value_;
  return true;
}

bool Baseline::CoversInVersion1(const FindingId& id) {
  Count& count = counts_[id];
  return ++count.found_in_version1 <= count.known;
}

std::vector<FindingId> Baseline::Outdated() const {
  std::vector<FindingId> out;
  for (const auto& [id, count] : counts_) {
    if (count.found < count.known && IsTouched(id)) out.push_back(id);
  }
  return out;
}

std::size_t Baseline::untouched() const {
  std::size_t out = 0;
  for (const auto& [id, count] : counts_) {
    if (!IsTouched(id)) out += static_cast<std::size_t>(count.known);
  }
  return out;
}

std::string Baseline::Text() const {
  std::string out = "# Suppressed findings. Written by `portcullis apply --update-baseline`.\n";
  if (has_details_) out += "version: " + std::to_string(kBaselineVersion) + "\n";
  std::string lines;
  for (const auto& [id, count] : counts_) {
    const std::int64_t number = IsTouched(id) ? count.found : std::max(count.found, count.known);
    if (number == 0) continue;
    lines += "- {policy: ";
    AppendText(lines, id.policy);
    for (const auto& [key, text] :
         {std::pair{", rule: ", &id.rule}, std::pair{", resource: ", &id.resource},
          std::pair{", path: ", &id.path}, std::pair{", digest: ", &id.digest}}) {
      if (text->empty()) continue;
      lines += key;
      AppendText(lines, *text);
    }
    if (const auto& values = IsTouched(id) ? count.found_values : count.known_values;
        !values.empty()) {
      lines += ", value: ";
      AppendText(lines, base::Join(values, " "));
    }
    if (number > 1) lines += ", count: " + std::to_string(number);
    if (has_details_ && !IsTouched(id) && coarse_.contains(PolicyAndResource(id)))
      lines += ", version: 1";
    lines += "}\n";
  }
  return out + (lines.empty() ? "findings: []\n" : "findings:\n" + lines);
}

}  // namespace portcullis::project
