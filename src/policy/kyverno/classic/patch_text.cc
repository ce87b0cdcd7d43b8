// `patchesJson6902` (docs/spec/variable-substitution.md 13.5): the text of the policy is read once,
// with a word in the place of each hole, and becomes a template of operations.

#include <algorithm>
#include <string>
#include <utility>

#include "doc/edit.h"
#include "doc/expansion.h"
#include "go/text.h"
#include "policy/common/object_size.h"
#include "policy/kyverno/classic/loop.h"
#include "policy/kyverno/classic/marked_patch.h"
#include "policy/kyverno/classic/mutate.h"
#include "variables/scan.h"
#include "yaml/yaml.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

// Puts what the author wrote between braces back into the texts of the document.
class Restorer {
 public:
  Restorer(const MarkedPatch& marked, base::Arena& arena) : marked_(marked), arena_(arena) {}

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
    const std::string out = marked_.Restore(value.as_string());
    if (out == value.as_string()) return value;
    return Value::String(arena_.CopyString(out), value.flags());
  }

  const MarkedPatch& marked_;
  base::Arena& arena_;
};

// A text without quotes is the one value that YAML takes it for: `value: {{ x }}` with "5" is a
// number, and with "[1, 2]" a list. A list or map needs its brackets, so "a: b" stays text.
Value AsPlain(const Value& value, base::Arena& arena) {
  if (!value.is_string() || !doc::MayParse(value.as_string(), arena)) return value;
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
    if (filled.is_string() || !arena.MayExpand(0)) return filled;
    const auto text = variables::SplicedText(filled, kLargestObject, arena);
    if (!text) arena.set_refused(true);
    return Value::String(text.value_or(""));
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
  const MarkedPatch marked(text);
  const bool only_hole = !marked.only_variable().empty();
  if (only_hole) {
    out.is_variable_ = true;
    out.written_ = Value::String(arena.CopyString(marked.only_variable()));
  } else {
    const auto parsed = yaml::Parse(arena.CopyString(marked.text()), arena);
    if (!parsed.ok()) {
      out.error_ = parsed.error().message;
      return out;
    }
    out.written_ = Restorer(marked, arena).Restore(*parsed, 0);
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
    if (!doc::MayParse(patch.as_string(), arena)) return {{}, doc::kTooLargeToExpand};
    auto read = patch::ReadJsonPatchText(arena, patch.as_string());
    if (!read.ok()) return fail("failed to patch resource: ", read.error().message);
    return {Keep(*read, arena), {}};
  }
  if (!document_.constant()) patch = Typed(written_, patch, arena);
  if (arena.has_refused()) return {{}, doc::kTooLargeToExpand};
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
