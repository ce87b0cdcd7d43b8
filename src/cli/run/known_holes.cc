#include "cli/run/known_holes.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <vector>

#include "base/arena.h"
#include "base/join.h"
#include "base/text.h"
#include "doc/edit.h"
#include "input/files.h"
#include "input/source_names.h"
#include "project/files/search.h"
#include "project/findings/baseline.h"
#include "report/findings.h"

namespace portcullis::cli {
namespace {

std::vector<std::string> AllInputsOf(const Args& args) {
  std::vector<std::string> inputs;
  for (const auto* list : {&args.resources, &args.policies, &args.exceptions, &args.params,
                           &args.crds, &args.namespaces, &args.context_files, &args.targets})
    inputs.insert(inputs.end(), list->begin(), list->end());
  return inputs;
}

// `web.yaml:3:1:` without its line and column.
std::string_view WithoutPosition(std::string_view word) {
  const std::size_t colon = word.find(':');
  if (colon == std::string_view::npos ||
      word.find_first_not_of(":0123456789", colon) != std::string_view::npos)
    return word;
  const std::string_view name = word.substr(0, colon);
  const bool is_place = name == "-" || input::kRenderedMark.ends_with(name) ||
                        input::HasManifestExtension(name) || name.ends_with(".tpl");
  return is_place ? name : word;
}

std::string HoleLine(const HoleEntry& hole, const std::string& environment,
                     const std::string& command, std::int64_t count) {
  doc::MapBuilder entry;
  const auto add = [&entry](std::string_view key, std::string_view text) {
    if (!text.empty()) entry.Set(key, doc::Value::String(text));
  };
  add("environment", environment);
  add("path", hole.path);
  add("object", hole.object);
  add("class", hole.gap);
  add("reason", hole.reason);
  add("digest", hole.digest);
  if (count > 1) entry.Set("count", doc::Value::Int(count));
  add("command", command);
  base::Arena arena;
  return project::BaselineLine(entry.Build(arena));
}

}  // namespace

KnownHoles::KnownHoles(const Args& args)
    : args_(args),
      own_(args.environment, args.evaluation.baseline_scope),
      sources_(args.apply.baseline, AllInputsOf(args)) {
  if (args.apply.baseline.empty()) return;
  const std::string folder =
      std::filesystem::path(project::AbsolutePath(args.apply.baseline)).parent_path().string();
  root_ = project::RepositoryOf(folder);
  if (root_.empty()) root_ = folder;
}

void KnownHoles::Read(std::span<const doc::Value> entries) {
  for (const doc::Value& entry : entries) {
    if (!entry.is_map()) continue;
    const auto text = [&entry](std::string_view key) { return std::string(entry.StringAt(key)); };
    const doc::Value* count = entry.Find("count");
    constexpr std::int64_t kMostAlike = 1'000'000'000;
    const HoleEntry hole{text("path"), text("object"), text("class"), text("reason"),
                         text("digest")};
    holes_[hole].known[{text("environment"), text("command")}] +=
        count != nullptr && count->is_int()
            ? std::clamp<std::int64_t>(count->as_int(), 0, kMostAlike)
            : 1;
  }
}

std::string KnownHoles::StableReason(std::string_view reason, bool has_bare_paths) const {
  namespace fs = std::filesystem;
  constexpr std::string_view kSeparators = " \n,;'\"";
  std::string out;
  while (!reason.empty()) {
    const std::size_t end = std::min(reason.find_first_of(kSeparators), reason.size());
    std::string word(WithoutPosition(reason.substr(0, end)));
    if (word.ends_with(':')) word.pop_back();
    if (out.ends_with("line ") && !word.empty() && std::ranges::all_of(word, base::IsDigit))
      word = "N";
    const bool looks_like_path = word.find('/', 1) != std::string::npos || word == "." ||
                                 word == ".." || input::HasManifestExtension(word);
    if (std::error_code error; looks_like_path ? fs::exists(word, error)
                                               : has_bare_paths && fs::is_directory(word, error)) {
      const std::string url = input::WithCloneUrls(word);
      word = url != word ? url
                         : fs::path(project::AbsolutePath(word)).lexically_relative(root_).string();
    }
    out.append(word).append(reason.substr(0, end).ends_with(':') ? ":" : "");
    if (end != reason.size()) out += reason[end] == '\n' ? ' ' : reason[end];
    reason.remove_prefix(std::min(end + 1, reason.size()));
  }
  return out;
}

bool KnownHoles::Covers(HoleEntry hole) {
  if (args_.apply.baseline.empty() || hole.path.empty()) return false;
  if (last_.first != hole.path) last_ = {hole.path, sources_.NameOf(hole.path)};
  hole.path = last_.second;
  // A word such as `base` may name a directory here, or only be spelled like one.
  const std::string reason = hole.reason.empty() ? hole.gap : hole.reason;
  hole.reason = StableReason(reason, false);
  if (!holes_.contains(hole)) hole.reason = StableReason(reason, true);
  Counts& counts = holes_[hole];
  ++counts.found;
  return args_.apply.update_baseline || std::ranges::any_of(counts.known, [&](const auto& known) {
           return Applies(known.first) && counts.found <= known.second;
         });
}

// `apply` and `validate` share a file, and meet different holes.
bool KnownHoles::IsReplaced(const HoleEntry& hole, const Scope& scope,
                            const LooksFor& looks_for) const {
  return Applies(scope) && (scope.second.empty() || scope.second == own_.second) &&
         (holes_.at(hole).found != 0 || (looks_for(hole.gap) && sources_.IsCovered(hole.path)));
}

std::size_t KnownHoles::Outdated(const LooksFor& looks_for) const {
  std::size_t outdated = 0;
  for (const auto& [hole, counts] : holes_) {
    for (const auto& [scope, known] : counts.known)
      outdated += counts.found < known && IsReplaced(hole, scope, looks_for) ? 1 : 0;
  }
  return outdated;
}

std::string KnownHoles::Text(const LooksFor& looks_for) const {
  std::string unchecked;
  std::string warnings;
  for (const auto& [hole, counts] : holes_) {
    std::map<Scope, std::int64_t> scopes;
    for (const auto& known : counts.known) {
      if (known.second != 0 && !IsReplaced(hole, known.first, looks_for)) scopes.insert(known);
    }
    if (counts.found != 0) scopes[own_] = counts.found;
    for (const auto& [scope, count] : scopes)
      (hole.gap.empty() ? warnings : unchecked) += HoleLine(hole, scope.first, scope.second, count);
  }
  return (unchecked.empty() ? "" : "unchecked:\n" + unchecked) +
         (warnings.empty() ? "" : "warnings:\n" + warnings);
}

std::string KnownHoles::FoundText() const {
  std::size_t unchecked = 0;
  std::size_t warnings = 0;
  for (const auto& [hole, counts] : holes_)
    (hole.gap.empty() ? warnings : unchecked) += static_cast<std::size_t>(counts.found);
  std::vector<std::string> parts;
  if (unchecked != 0)
    parts.push_back(report::CountText(unchecked, "unchecked input", "unchecked inputs"));
  if (warnings != 0) parts.push_back(report::CountText(warnings, "warning", "warnings"));
  return base::Join(parts, " and ");
}

}  // namespace portcullis::cli
