#include "cli/commands/test_gaps.h"

#include <algorithm>
#include <filesystem>
#include <span>
#include <system_error>
#include <utility>

#include "base/join.h"
#include "base/shell_word.h"
#include "controllers/requirements/chart_grants.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "gaps/pod_specs.h"
#include "go/text.h"
#include "input/source_names.h"
#include "json/json.h"

namespace portcullis::cli {
namespace {

using doc::Value;

// Masks the values of Secrets in every string, because a Pod may repeat such a value in any field.
// The recursion is safe, because the parsers limit the depth of documents.
Value WithMaskedStrings(const Value& value, const input::SecretMask& secrets, base::Arena& arena) {
  if (value.is_string())
    return doc::MakeString(arena, secrets.Masked(std::string(value.as_string())));
  if (value.is_list()) {
    doc::ListBuilder items(value);
    for (Value& item : items.items()) item = WithMaskedStrings(item, secrets, arena);
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map())
    members.Set(WithMaskedStrings(key, secrets, arena), WithMaskedStrings(member, secrets, arena));
  return members.Build(arena);
}

// Returns compact YAML with one line for each container. Only the maps along `path` are written in
// block style.
std::string CompactYaml(const Value& map, doc::PathView path, const std::string& indent = {}) {
  std::string out;
  for (const auto& [key, value] : map.as_map()) {
    out += indent + controllers::FlowText(key) + ":";
    if (!path.empty() && key.as_string() == path.front().key && value.is_map()) {
      out += "\n" + CompactYaml(value, path.subspan(1), indent + "  ");
    } else if (value.is_list() && value.size() != 0) {
      for (const Value& item : value.as_list())
        out += "\n" + indent + "- " + controllers::FlowText(item);
      out += "\n";
    } else {
      out += " " + controllers::FlowText(value) + "\n";
    }
  }
  return out;
}

// Returns the patch that a client would send to a subresource to make the gap's request.
Value PatchOf(const gaps::Gap& gap, base::Arena& arena) {
  const Value spec = doc::MapAt(gap.object, "spec");
  const auto patch = [&](const char* field, const Value& value) {
    return gaps::WithMember(Value::EmptyMap(), {"spec", field}, value, arena);
  };
  if (gap.move == testfile::Move::kScale) return patch("replicas", gap.replicas);
  if (gap.move == testfile::Move::kDebugContainer)
    return patch("ephemeralContainers", doc::FieldAt(spec, "ephemeralContainers"));
  doc::ListBuilder resized;
  for (const Value& container : doc::Items(spec, "containers")) {
    const Value name = doc::FieldAt(container, "name");
    if (doc::DataEqual(container, gaps::ContainerNamed(gap.old_object, "containers",
                                                       container.StringAt("name"))))
      continue;
    resized.Add(doc::MapWithAll(
        arena, {{"name", name}, {"resources", doc::FieldAt(container, "resources")}}));
  }
  return patch("containers", resized.Build(arena));
}

// Returns the gap's request as YAML. For a subresource, that is the existing object, followed by a
// comment with the `kubectl patch` command.
std::string RequestText(const gaps::Gap& gap, base::Arena& arena) {
  doc::Path path = gaps::PodSpecPath(gap.object);
  if (path.empty()) path = {"spec"};
  if (gap.subresource.empty()) return CompactYaml(gap.object, path);
  const Value metadata = doc::MapAt(gap.object, "metadata");
  const std::string_view ns = metadata.StringAt("namespace");
  // Scaling uses `--type merge`, because custom resources do not accept strategic merge patches.
  const bool scales = gap.move == testfile::Move::kScale;
  return CompactYaml(gap.old_object, path) + "# then: kubectl patch " +
         base::ShellWord(go::ToLower(gap.object.StringAt("kind"))) + " " +
         base::ShellWord(metadata.StringAt("name", "NAME")) +
         (ns.empty() ? "" : " -n " + base::ShellWord(ns)) + " --subresource " +
         std::string(gap.subresource) + (scales ? " --type merge" : "") + " -p " +
         base::ShellWord(json::ToString(PatchOf(gap, arena))) + "\n";
}

}  // namespace

GapsOfTest DescribeGaps(const gaps::PolicyGaps& found, const testfile::IntendedGaps& intended,
                        const input::SecretMask& secrets) {
  const policy::PolicyInfo& info = *found.policy;
  GapsOfTest out{.policy = info.ns.empty() ? info.name : info.ns + "/" + info.name,
                 .place = info.span,
                 .gaps = {},
                 .is_tried = found.is_tried,
                 .not_tried = secrets.Masked(found.not_tried)};
  base::SourceSpan shown = info.span;
  shown.file = input::WithCloneUrls(std::filesystem::path(shown.file).lexically_normal().string());
  base::Arena arena;
  for (gaps::Gap gap : found.gaps) {
    if (intended.Accepts(info.ns, info.name, gap.move)) continue;
    gap.object = WithMaskedStrings(gap.object, secrets, arena);
    gap.old_object = WithMaskedStrings(gap.old_object, secrets, arena);
    out.gaps.push_back({.policy = out.policy,
                        .place = shown,
                        .move = std::string(testfile::NameOf(gap.move)),
                        .from = secrets.Masked(gap.from),
                        .message = secrets.Masked(gap.message),
                        .rule = gap.rule,
                        .rule_message = secrets.Masked(gap.rule_message),
                        .help = gap.help,
                        .object = json::ToString(gap.object),
                        .old_object = json::ToString(gap.old_object),
                        .subresource = std::string(gap.subresource),
                        .request = RequestText(gap, arena)});
  }
  return out;
}

void GapCollector::Add(GapsOfTest next) {
  std::error_code ignored;
  const std::string file = std::filesystem::weakly_canonical(next.place.file, ignored).string();
  const auto [position, is_new] =
      positions_.try_emplace({file, next.place.line, next.policy}, policies_.size());
  if (is_new) {
    policies_.push_back(std::move(next));
    return;
  }
  GapsOfTest& known = policies_[position->second];
  for (report::TestGap& gap : next.gaps) {
    if (std::ranges::count(known.gaps, gap.move, &report::TestGap::move) == 0)
      known.gaps.push_back(std::move(gap));
  }
  // Prefer the `not_tried` text of a test that could try the policy, because it is more
  // informative.
  if (next.is_tried && (!known.is_tried || known.not_tried.empty()))
    known.not_tried = std::move(next.not_tried);
  known.is_tried = known.is_tried || next.is_tried;
}

report::TestGaps GapCollector::Report() const {
  report::TestGaps out;
  for (const GapsOfTest& one : policies_) {
    out.found.insert(out.found.end(), one.gaps.begin(), one.gaps.end());
    if (one.is_tried) ++out.tried;
    if (!one.not_tried.empty()) out.not_tried.push_back({one.policy, one.not_tried});
  }
  return out;
}

}  // namespace portcullis::cli
