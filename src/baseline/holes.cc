#include "cli/run/known_holes.h"

#include <algorithm>
#include <vector>

#include "base/arena.h"
#include "base/count_text.h"
#include "base/join.h"
#include "cli/run/found_notes.h"
#include "cli/run/result_outputs.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/system/paths.h"
#include "report/findings.h"

namespace portcullis::cli {
namespace {

// The innermost field that begins at or before the place.
doc::Path FieldAtPlace(const input::Document& object, const base::SourceSpan& place) {
  const auto position = [](const base::SourceSpan& span) {
    return std::pair(span.line, span.column);
  };
  doc::Path path;
  auto begin = position(object.Locate(path));
  for (const doc::Value* value = &object.root; value->is_map() || value->is_list();) {
    if (begin >= position(place)) break;
    doc::Path best;
    for (std::size_t i = 0; i < value->size(); ++i) {
      path.push_back(value->is_map()
                         ? doc::PathStep(std::string(value->as_map()[i].key.as_string()))
                         : doc::PathStep(static_cast<std::int64_t>(i)));
      if (const auto at = position(object.Locate(path)); at > begin && at <= position(place)) {
        begin = at;
        best = path;
      } else if (at == begin && best.empty()) {
        best = path;
      }
      path.pop_back();
    }
    if (best.empty()) break;
    path = std::move(best);
    value = doc::Lookup(object.root, path);
  }
  return path;
}

std::string HoleLine(const HoleEntry& hole, const std::string& reason,
                     const std::string& environment, const std::string& command,
                     std::int64_t count) {
  doc::MapBuilder entry;
  const auto add = [&entry](std::string_view key, std::string_view text) {
    if (!text.empty()) entry.Set(key, doc::Value::String(text));
  };
  add("environment", environment);
  add("path", hole.path);
  add("object", hole.object);
  add("class", hole.gap);
  add("code", hole.code);
  add("field", hole.field);
  add("digest", hole.digest);
  if (count > 1) entry.Set("count", doc::Value::Int(count));
  add("command", command);
  add("reason", reason);
  base::Arena arena;
  return project::BaselineLine(entry.Build(arena));
}

}  // namespace

std::string CodeName(base::ErrorCode code) {
  using enum base::ErrorCode;
  constexpr std::pair<base::ErrorCode, const char*> kNames[] = {
      {kSyntax, "syntax"},           {kInvalid, "invalid"},
      {kRequired, "required"},       {kDuplicate, "duplicate"},
      {kUnsupported, "unsupported"}, {kForbidden, "forbidden"},
      {kTooMany, "too-many"},        {kUnknownField, "unknown-field"},
      {kNotFound, "not-found"},      {kResourceLimit, "limit"}};
  for (const auto& [known, name] : kNames) {
    if (known == code) return name;
  }
  return "refused";
}

KnownHoles::KnownHoles(const Args& args)
    : args_(args),
      own_(args.environment, args.evaluation.baseline_scope),
      sources_(args.apply.baseline, InputPathsOf(args)) {}

void KnownHoles::Read(std::span<const doc::Value> entries) {
  for (const doc::Value& entry : entries) {
    if (!entry.is_map()) continue;
    const auto text = [&entry](std::string_view key) { return std::string(entry.StringAt(key)); };
    const doc::Value* count = entry.Find("count");
    constexpr std::int64_t kMostAlike = 1'000'000'000;
    Counts& counts = holes_[{text("path"), text("object"), text("class"), text("code"),
                             text("field"), text("digest")}];
    counts.reason = text("reason");
    counts.known[{text("environment"), text("command")}] +=
        count != nullptr && count->is_int()
            ? std::clamp<std::int64_t>(count->as_int(), 0, kMostAlike)
            : 1;
  }
}

const input::Document* KnownHoles::ObjectAt(const base::SourceSpan& place) {
  if (place.line == 0 || !project::IsFile(place.file)) return nullptr;
  if (std::exchange(parsed_, place.file) != place.file) {
    objects_.clear();
    arena_.Reset();
    input::DocumentStream stream({{.path = place.file, .may_repeat_keys = true}},
                                 {.arena = &arena_});
    for (input::Document object; stream.Next(&object);) {
      object.file = object.input = parsed_;  // other names die with the stream
      objects_.push_back(object);
    }
  }
  const auto after = std::ranges::upper_bound(
      objects_, place.line, {},
      [](const input::Document& object) { return object.Locate({}).line; });
  return after == objects_.begin() ? nullptr : &after[-1];
}

HoleEntry KnownHoles::EntryOf(const base::Error& warning, const input::Document* object) {
  HoleEntry entry{warning.span.file, {}, {}, CodeName(warning.code), warning.path};
  if (object == nullptr || object->file != warning.span.file) object = ObjectAt(warning.span);
  if (object == nullptr) {
    // Its path will be that of the whole chart.
    if (const auto source = input::RenderedSource(entry.path);
        source != entry.path && project::IsFile(std::string(source)))
      entry.object = project::FileNameOf(source);
    return entry;
  }
  const std::string field =
      warning.path.empty() ? doc::RenderPath(FieldAtPlace(*object, warning.span)) : warning.path;
  entry.path = object->input;
  entry.object = report::IdOf(object->root).ToString();
  entry.field = project::StablePath(object->root, field);
  entry.digest = project::ValueDigest(object->root, field);
  return entry;
}

KnownHoles::Match KnownHoles::Covers(HoleEntry hole, const std::string& reason,
                                     const std::string& older_digest) {
  if (args_.apply.baseline.empty() || hole.path.empty()) return Match::kNew;
  if (last_.first != hole.path) last_ = {hole.path, sources_.NameOf(hole.path)};
  hole.path = last_.second;
  // An entry with a coarser digest, or none, keeps its meaning until the file is updated.
  for (const std::string& digest : {older_digest, std::string()}) {
    if (args_.apply.update_baseline || IsKnown(hole)) break;
    HoleEntry coarse = hole;
    coarse.digest = digest;
    if (IsKnown(coarse)) hole = std::move(coarse);
  }
  Counts& counts = holes_[hole];
  if (counts.reason.empty()) counts.reason = JoinedLine(reason);
  ++counts.found;
  if (args_.apply.update_baseline || std::ranges::any_of(counts.known, [&](const auto& known) {
        return Applies(known.first) && counts.found <= known.second;
      }))
    return Match::kOld;
  if (!counts.known.empty()) return Match::kNew;
  hole.digest.clear();
  for (auto other = holes_.lower_bound(hole); other != holes_.end(); ++other) {
    hole.digest = other->first.digest;
    if (other->first != hole) break;
    if (!other->second.known.empty()) return Match::kOtherValue;
  }
  return Match::kNew;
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
      (hole.gap.empty() ? warnings : unchecked) +=
          HoleLine(hole, counts.reason, scope.first, scope.second, count);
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
    parts.push_back(base::CountText(unchecked, "unchecked input", "unchecked inputs"));
  if (warnings != 0) parts.push_back(base::CountText(warnings, "warning", "warnings"));
  return base::Join(parts, " and ");
}

}  // namespace portcullis::cli
