// `patchesJson6902` (docs/spec/variable-substitution.md 13.5): the text of the policy is read once,
// with a word in the place of each hole, and becomes a template of operations.

#include <algorithm>
#include <string>
#include <utility>

#include "doc/edit.h"
#include "go/text.h"
#include "policy/kyverno/classic/loop.h"
#include "policy/kyverno/classic/mutate.h"
#include "variables/scan.h"
#include "yaml/yaml.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using variables::Piece;

// No text of a policy has such words, and YAML takes them for plain text.
constexpr std::string_view kMark = "\xEE\x80\x80h";
constexpr std::string_view kMarkEnd = "\xEE\x80\x81";

// Puts what the author wrote between braces back into the texts of the document.
class Restorer {
 public:
  Restorer(const std::vector<std::string>& holes, base::Arena& arena)
      : holes_(holes), arena_(arena) {}

  Value Restore(const Value& value, int depth) const {
    constexpr int kDeepest = 200;
    if (depth > kDeepest) return value;
    if (value.is_string()) return Text(value);
    if (value.is_list()) {
      doc::ListBuilder out;
      for (const Value& item : value.as_list()) out.Add(Restore(item, depth + 1));
      return out.Build(arena_);
    }
    if (!value.is_map()) return value;
    doc::MapBuilder out;
    for (const doc::MapEntry& entry : value.as_map()) {
      out.Set(Text(entry.key), Restore(entry.value, depth + 1));
    }
    return out.Build(arena_);
  }

 private:
  Value Text(const Value& value) const {
    const std::string_view text = value.as_string();
    if (text.find(kMark) == std::string_view::npos && text.find("{{") == std::string_view::npos) {
      return value;
    }
    std::string out;
    for (std::size_t at = 0; at < text.size();) {
      if (text.substr(at).starts_with(kMark)) {
        const std::size_t end = text.find(kMarkEnd, at);
        const std::string_view number = text.substr(at + kMark.size(), end - at - kMark.size());
        out += holes_[static_cast<std::size_t>(std::stoul(std::string(number)))];
        at = end + kMarkEnd.size();
      } else if (text.substr(at).starts_with("{{")) {
        out += "\\{{";  // braces that the author escaped stay text
        at += 2;
      } else {
        out += text[at++];
      }
    }
    return Value::String(arena_.CopyString(out), value.flags());
  }

  const std::vector<std::string>& holes_;
  base::Arena& arena_;
};

// A text without quotes is the one value that YAML takes it for: `value: {{ x }}` with "5" is a
// number, and with "[1, 2]" a list. A list or map needs its brackets, so "a: b" stays text.
Value AsPlain(const Value& value, base::Arena& arena) {
  if (!value.is_string()) return value;
  const auto parsed = yaml::Parse(value.as_string(), arena);
  if (!parsed.ok()) return value;
  const std::string_view text = go::TrimSpace(value.as_string());
  const bool fits = parsed->is_map()    ? text.starts_with('{') && text.ends_with('}')
                    : parsed->is_list() ? text.starts_with('[') && text.ends_with(']')
                    : parsed->is_null() ? !text.empty() && !text.starts_with('#')
                                        : true;
  return fits ? *parsed : value;
}

// What filled the holes of `written`, as the kind of text in which they stand.
Value Typed(const Value& written, const Value& filled, base::Arena& arena) {
  if (written.is_string()) {
    if (written.as_string().find("{{") == std::string_view::npos) return filled;
    if ((written.flags() & Value::kQuoted) == 0) return AsPlain(filled, arena);
    return filled.is_string() ? filled : Value::String(variables::SplicedText(filled, arena));
  }
  if (written.is_list() && filled.is_list() && written.size() == filled.size()) {
    auto* items = arena.AllocateArray<Value>(written.size());
    for (std::size_t i = 0; i < written.size(); ++i) {
      items[i] = Typed(written.as_list()[i], filled.as_list()[i], arena);
    }
    return Value::List({items, written.size()});
  }
  if (written.is_map() && filled.is_map() && written.size() == filled.size()) {
    auto* entries = arena.AllocateArray<doc::MapEntry>(written.size());
    for (std::size_t i = 0; i < written.size(); ++i) {
      entries[i] = {filled.as_map()[i].key,
                    Typed(written.as_map()[i].value, filled.as_map()[i].value, arena)};
    }
    return doc::MakeMap(arena, {entries, written.size()});
  }
  return filled;
}

}  // namespace

PatchText PatchText::Compile(std::string_view text, const std::string& path, base::Arena& arena) {
  PatchText out;
  const variables::ScannedText scanned = variables::ScanText(text);
  std::vector<std::string> holes;
  std::string marked;
  for (const Piece& piece : scanned.pieces) {
    if (piece.hole.empty()) {
      marked += piece.text;
      continue;
    }
    marked += kMark;
    marked += std::to_string(holes.size());
    marked += kMarkEnd;
    holes.push_back(piece.hole.front().source);
  }
  const bool only_hole =
      holes.size() == 1 &&
      std::all_of(scanned.pieces.begin(), scanned.pieces.end(), [](const Piece& piece) {
        return !piece.hole.empty() || piece.text.find_first_not_of(" \t\r\n") == std::string::npos;
      });
  if (only_hole) {
    out.is_variable_ = true;
    out.written_ = Value::String(arena.CopyString(holes.front()));
  } else {
    const auto parsed = yaml::Parse(arena.CopyString(marked), arena);
    if (!parsed.ok()) {
      out.error_ = parsed.error().message;
      return out;
    }
    out.written_ = Restorer(holes, arena).Restore(*parsed, 0);
  }
  out.document_ = variables::Template::Compile(
      out.written_, {.path = path, .one_text = true, .is_embedded = !only_hole}, arena);
  return out;
}

PatchText::Rendered PatchText::Render(RuleRun& run) const {
  base::Arena& arena = run.arena();
  const auto fail = [&](std::string_view what, std::string_view error) {
    return Rendered{{}, run.Join({what, error})};
  };
  if (!error_.empty()) return fail("failed to patch resource: ", error_);
  const variables::Rendered rendered = document_.Render(run.context, arena);
  if (!rendered.ok()) return fail("variable substitution failed: ", rendered.error);
  Value patch = rendered.value;
  if (is_variable_) {
    if (!patch.is_string()) {
      return fail("patchesJson6902 must resolve to a string, got ", GoTypeOf(patch));
    }
    auto read = patch::ReadJsonPatchText(arena, patch.as_string());
    if (!read.ok()) return fail("failed to patch resource: ", read.error().message);
    return {Keep(*read, arena), {}};
  }
  if (!document_.constant()) patch = Typed(written_, patch, arena);
  auto operations = patch::DecodeJsonPatch(patch);
  if (!operations.ok()) return fail("failed to patch resource: ", operations.error().message);
  return {Keep(*operations, arena), {}};
}

std::span<const patch::Operation> PatchText::Keep(const std::vector<patch::Operation>& operations,
                                                  base::Arena& arena) {
  auto* out = arena.AllocateArray<patch::Operation>(operations.size());
  std::uninitialized_copy(operations.begin(), operations.end(), out);
  return {out, operations.size()};
}

}  // namespace portcullis::policy::kyverno::classic
