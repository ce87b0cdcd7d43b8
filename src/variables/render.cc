#include <algorithm>

#include "base/shorten.h"
#include "base/strings.h"
#include "doc/containers.h"
#include "doc/expansion.h"
#include "json/json.h"
#include "variables/program.h"

namespace portcullis::variables {
namespace {

using doc::Value;

constexpr json::WriteOptions kSplicedJson{
    .escape_html = true, .sort_keys = true, .long_exponents = true};

// A value that must stay one step of a path, or one value of a query.
std::string_view UrlPart(std::string_view text, base::Arena& arena) {
  constexpr std::string_view kKept = "-._~=,:@";
  base::Scratch out;
  for (const char c : text) {
    if (base::IsAlnum(c) || kKept.find(c) != std::string_view::npos) {
      *out += c;
    } else {
      base::AppendPercentEscape(*out, c);
    }
  }
  return out->size() == text.size() ? text : arena.CopyString(*out);
}

class Renderer {
 public:
  Renderer(const TemplateProgram& program, Scope& scope, base::Arena& arena, bool is_for_people)
      : program_(program), view_(scope), arena_(arena), is_for_people_(is_for_people) {}

  Rendered Run() {
    if (!program_.error.empty())
      return {Value(), program_.error, program_.error_expression, program_.error_path};
    Rendered out;
    if (Render(program_.root, out.value)) return out;
    return {Value(), error_, expression_, path_};
  }

 private:
  bool Fail(std::string_view error, const TemplateNode& node) {
    error_ = error;
    path_ = node.path;
    return false;
  }

  bool Render(std::uint32_t number, Value& out) {
    const TemplateNode& node = program_.nodes[number];
    switch (node.kind) {
      case TemplateNode::Kind::kHole:
        return Fill(*node.segments[0].hole, node, out);
      case TemplateNode::Kind::kText:
        return is_for_people_ ? RenderShortened(node, out) : RenderText(node, out);
      case TemplateNode::Kind::kList:
        return RenderList(node, out);
      case TemplateNode::Kind::kMap:
        return RenderMap(node, out);
    }
    return false;
  }

  bool Fill(const HoleCode& hole, const TemplateNode& node, Value& out) {
    Scope& scope = view_.scope();
    const std::size_t reads = program_.is_url ? scope.unauthored_reads() : 0;
    const Filling filling =
        node.is_embedded ? hole.FillEmbedded(view_, arena_) : hole.Fill(view_, arena_);
    out = filling.value;
    if (filling.ok()) {
      if (program_.is_url && out.is_string() &&
          (scope.unauthored_reads() != reads || !hole.IsAuthored(scope))) {
        constexpr std::size_t kBytesToEscape = 6;  // three for each byte, and a copy
        if (!arena_.MayExpand(kBytesToEscape * out.size()))
          return Fail(doc::kTooLargeToExpand, node);
        out = Value::String(UrlPart(out.as_string(), arena_));
      }
      return true;
    }
    expression_ = filling.expression;
    return Fail(base::JoinShortened(arena_, {"failed to resolve ", filling.expression, " at path ",
                                             node.path, ": ", filling.error}),
                node);
  }

  bool RenderText(const TemplateNode& node, Value& out) {
    const std::size_t count = node.segments.size();
    auto* const pieces = arena_.AllocateArray<std::string_view>(count);
    std::size_t size = 0;
    for (std::size_t i = 0; i < count; ++i) {
      const TemplateNode::Segment& segment = node.segments[i];
      Value value = Value::String(segment.text);
      if (segment.hole != nullptr && !Fill(*segment.hole, node, value)) return false;
      const auto piece = SplicedText(value, kMaxTextSize - size, arena_);
      if (!piece) {
        return Fail(arena_.Join({"the string at path ", node.path,
                                 " is longer than 1048576 bytes after variable substitution; a "
                                 "variable that is the whole string may be longer"}),
                    node);
      }
      pieces[i] = *piece;
      size += piece->size();
    }
    out = JoinPieces({pieces, count}, view_.scope(), arena_);
    return true;
  }

  bool RenderShortened(const TemplateNode& node, Value& out) {
    auto* const pieces = arena_.AllocateArray<std::string_view>(node.segments.size());
    std::size_t count = 0;
    for (std::size_t size = 0; count < node.segments.size() && size <= base::kLongestText;
         ++count) {
      const TemplateNode::Segment& segment = node.segments[count];
      Value value = Value::String(segment.text);
      if (segment.hole != nullptr && !Fill(*segment.hole, node, value)) return false;
      pieces[count] = ShownText(value, arena_);
      size += pieces[count].size();
    }
    out = Value::String(ShownText(JoinPieces({pieces, count}, view_.scope(), arena_), arena_));
    return true;
  }

  bool RenderList(const TemplateNode& node, Value& out) {
    const std::span<const Value> before = node.document.as_list();
    auto* const items = arena_.AllocateArray<Value>(before.size());
    std::copy(before.begin(), before.end(), items);
    for (const TemplateNode::Child& child : node.children) {
      if (!Render(child.value, items[child.at])) return false;
    }
    out = Value::List({items, before.size()});
    return true;
  }

  bool RenderMap(const TemplateNode& node, Value& out) {
    const std::span<const doc::MapEntry> before = node.document.as_map();
    const std::span<doc::MapEntry> entries(arena_.AllocateArray<doc::MapEntry>(before.size()),
                                           before.size());
    std::copy(before.begin(), before.end(), entries.begin());
    for (const TemplateNode::Child& child : node.children) {
      doc::MapEntry& entry = entries[child.at];
      if (child.key != kNoNode && !RenderKey(child.key, entry.key)) return false;
      if (child.value != kNoNode && !Render(child.value, entry.value)) return false;
    }
    if (!node.has_key_holes) {
      out = doc::MakeMapHashed(arena_, entries, node.document.key_hashes());
      return true;
    }
    // Of keys that came to be the same the last one wins, in the order of what is written.
    const std::span<doc::MapEntry> sorted(arena_.AllocateArray<doc::MapEntry>(entries.size()),
                                          entries.size());
    for (std::size_t i = 0; i < entries.size(); ++i) sorted[i] = entries[node.order[i]];
    out = doc::MakeMapOfLast(arena_, sorted);
    return true;
  }

  bool RenderKey(std::uint32_t number, Value& key) {
    Value text;
    if (!Render(number, text)) return false;
    if (text.is_null()) return true;
    if (!text.is_string()) {
      return Fail(arena_.Join({"expected string after substituting variables in key \"",
                               key.as_string(), "\""}),
                  program_.nodes[number]);
    }
    key = text;
    return true;
  }

  const TemplateProgram& program_;
  ScopeView view_;
  base::Arena& arena_;
  const bool is_for_people_;
  std::string_view error_, expression_, path_;
};

}  // namespace

Rendered Template::Render(Scope& scope, base::Arena& arena) const {
  if (constant()) return {document(), {}, {}, {}};
  return Renderer(*program_, scope, arena, /*is_for_people=*/false).Run();
}

Rendered Template::RenderToApply(Scope& scope, base::Arena& arena) const {
  const Rendered out = Render(scope, arena);
  if (constant() || !out.ok() || doc::MayExpand(out.value, doc::kBytesToApply, arena)) return out;
  return {Value(), doc::kTooLargeToExpand, {}, {}};
}

Rendered Template::RenderForPeople(Scope& scope, base::Arena& arena) const {
  if (constant()) return {document(), {}, {}, {}};
  const base::IgnoredRefusals ignored(arena);
  return Renderer(*program_, scope, arena, /*is_for_people=*/true).Run();
}

Value JoinPieces(std::span<const std::string_view> pieces, Scope& scope, base::Arena& arena) {
  const Value out = Value::String(arena.JoinAll(pieces, {}));
  if (const provider::TextWatch* watch = scope.host().texts(); watch != nullptr) {
    auto* const given = arena.AllocateArray<Value>(pieces.size());
    for (std::size_t i = 0; i < pieces.size(); ++i) given[i] = Value::String(pieces[i]);
    watch->Note({given, pieces.size()}, out);
  }
  return out;
}

std::optional<std::string_view> SplicedText(const Value& value, std::size_t limit,
                                            base::Arena& arena) {
  if (value.is_string())
    return value.size() <= limit ? std::optional(value.as_string()) : std::nullopt;
  const auto text = json::WriteWithin(value, limit, arena, kSplicedJson);
  // A text that would not fit into the policy's memory ends the policy, even in a place that passes
  // over errors, such as the preconditions of a loop.
  constexpr std::size_t kFarTooLong = std::size_t{1} << 30;
  if (const std::size_t room = arena.Room(kFarTooLong);
      !text && room < kFarTooLong && json::WrittenSize(value, room, kSplicedJson) > room)
    arena.Outgrow(kFarTooLong);
  return text;
}

std::string_view ShownText(const Value& value, base::Arena& arena) {
  if (value.is_string()) return base::Shortened(value.as_string(), base::kLongestText, arena);
  if (const auto text = json::WriteWithin(value, base::kLongestText, arena, kSplicedJson))
    return *text;
  return arena.CopyString(json::Excerpt(value, base::kLongestText, kSplicedJson));
}

}  // namespace portcullis::variables
