#include "variables/hole.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/shorten.h"
#include "base/strings.h"
#include "base/text.h"
#include "doc/edit.h"
#include "doc/expansion.h"
#include "go/text.h"
#include "variables/stored_template.h"

namespace portcullis::variables {
namespace {

using doc::Value;
using jmespath::Answer;
using jmespath::Expression;

bool IsWordPart(std::string_view text) {
  return std::all_of(text.begin(), text.end(), base::IsWordCharacter);
}
bool IsWord(std::string_view text) {
  return !text.empty() && !base::IsDigit(text.front()) && IsWordPart(text);
}

// `request.object` as it reads while a request deletes.
std::string_view DeletedText(std::string_view text, base::Arena& arena) {
  constexpr std::string_view kObject = "request.object";
  base::Scratch out;
  for (;;) {
    const std::size_t at = text.find(kObject);
    *out += text.substr(0, at);
    if (at == std::string_view::npos) break;
    *out += "request.oldObject";
    text.remove_prefix(at + kObject.size());
  }
  return arena.CopyString(*out);
}

// The expression for a longer place is compiled at each use, so that the policy does not keep a
// copy of the path for each variable.
constexpr std::size_t kLongestCompiledPlace = 128;

bool IsLongPlace(const Field* place) {
  return place != nullptr && place->length > kLongestCompiledPlace;
}

// The steps of a place behind the object, as a JMESPath expression.
std::string PlaceText(std::string_view object, const Field* place) {
  if (place == nullptr) return std::string(object);
  std::string text = PlaceText(object, place->parent.get());
  if (place->index >= 0) {
    text += '[' + std::to_string(place->index) + ']';
  } else {
    text += '.';
    text += IsWord(place->key) ? std::string(place->key) : go::GoJsonString(place->key, false);
  }
  return text;
}

}  // namespace

// ---- the scope ----------------------------------------------------------------------------------

Answer ScopeView::Note(const Answer& answer) {
  if (answer.state == Answer::State::kError) failure_ = answer.error;
  return answer;
}

Answer ScopeView::Find(std::string_view name, base::Arena& arena) {
  if (!deletes_ || name != "request") return Note(scope_.Find(name, arena));
  if (has_request_) return {Answer::State::kValue, request_, {}};
  Answer answer = Note(scope_.Find(name, arena));
  if (!answer.ok() || !answer.value.is_map()) return answer;
  // The object may be missing: without a user Kyverno shows the old one alone.
  if (const Value* old = answer.value.Find("oldObject"); old != nullptr) {
    answer.value = doc::WithEntry(arena, answer.value, "object", *old);
  }
  request_ = answer.value;
  has_request_ = true;
  return answer;
}

Answer ScopeView::Whole(base::Arena& arena) {
  Answer answer = Note(scope_.Whole(arena));
  if (!deletes_ || !answer.ok()) return answer;
  if (const Answer request = Find("request", arena); request.ok()) {
    answer.value = doc::WithEntry(arena, answer.value, "request", request.value);
  }
  return answer;
}

// ---- compiling ----------------------------------------------------------------------------------

HoleCode::HoleCode(const ScannedHole& hole, const SharedField& place) : source_(hole.source) {
  const bool is_text = hole.pieces.size() == 1 && hole.pieces[0].hole.empty();
  if (hole.depth > kMaxHoleDepth) {
    error_ = "variables are nested more than " + std::to_string(kMaxHoleDepth) + " levels deep";
    text_ = source_;
  } else if (hole.pieces.empty()) {
    error_ = "invalid query (nil)";
  } else if (!is_text) {
    CompileParts(hole.pieces, place);
  } else if (hole.pieces[0].text == "@") {
    CompilePlace(place);
  } else {
    text_ = hole.pieces[0].text;
    CompileExpression(text_);
    may_name_template_ = compiled_ && !hole.is_shallow && IsPlainDataKey(expression_);
    if (may_name_template_) place_ = place;
  }
}

void HoleCode::CompileExpression(const std::string& text) {
  auto parsed = Expression::Parse(text);
  compiled_ = parsed.ok();
  if (compiled_) {
    expression_ = std::move(parsed).value();
  } else {
    error_ = "incorrect query " + text + ": " + parsed.error().message;
  }
}

void HoleCode::CompilePlace(const SharedField& place) {
  is_place_ = true;
  place_ = place;
  // To the checks of a policy, a long place reads the nearest field above it that is short.
  const Field* compiled = place.get();
  while (IsLongPlace(compiled)) compiled = compiled->parent.get();
  CompileExpression(PlaceText("request.object", compiled));
}

void HoleCode::CompileParts(const std::vector<Piece>& pieces, const SharedField& place) {
  parts_.emplace_back();
  for (const Piece& piece : pieces) {
    if (piece.hole.empty()) {
      parts_.back().text = piece.text;
    } else {
      inner_.emplace_back(piece.hole.front(), place);
      parts_.emplace_back();
    }
  }
  FindPlaces();
  std::string text;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    text += parts_[i].text;
    if (i == inner_.size()) break;
    // Only numbers and JSON can say what becomes of such a literal.
    if (parts_[i].place == Place::kJson || parts_[i].place == Place::kJsonText) return;
    text += jmespath::kHole;
  }
  auto parsed = Expression::Parse(text);
  compiled_ = parsed.ok();
  if (compiled_) expression_ = std::move(parsed).value();
}

void HoleCode::FindPlaces() {
  char quote = 0;
  bool in_string = false;  // of a JSON literal
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const std::string& text = parts_[i].text;
    for (std::size_t at = 0; at < text.size(); ++at) {
      const char c = text[at];
      if (quote == 0) {
        if (c == '\'' || c == '"' || c == '`') quote = c;
        in_string = false;
      } else if (c == '\\') {
        ++at;
      } else if (c == quote) {
        quote = 0;
      } else if (quote == '`' && c == '"') {
        in_string = !in_string;
      }
    }
    if (i == inner_.size()) return;
    Place& place = parts_[i].place;
    if (quote != 0) {
      place = quote != '`' ? Place::kQuoted : in_string ? Place::kJsonText : Place::kJson;
      continue;
    }
    const std::string& next = parts_[i + 1].text;
    const bool touches_hole = (i != 0 && text.empty()) || (next.empty() && i + 1 < inner_.size());
    if (touches_hole || (!text.empty() && base::IsWordCharacter(text.back())) ||
        (!next.empty() && base::IsWordCharacter(next.front()))) {
      place = Place::kWord;
      continue;
    }
    const std::size_t before = text.find_last_not_of(" \t\r\n");
    const std::size_t behind = next.find_first_not_of(" \t\r\n");
    const bool in_brackets = before != std::string::npos && behind != std::string::npos &&
                             (text[before] == '[' || text[before] == ':') &&
                             (next[behind] == ']' || next[behind] == ':');
    place = in_brackets ? Place::kIndex : Place::kBare;
  }
}

// ---- filling ------------------------------------------------------------------------------------

bool HoleCode::IsAuthored(const Scope& scope) const {
  if (is_place_ || (compiled_ && expression_.reads_whole_root())) return false;
  if (!compiled_ && inner_.empty()) return false;
  const auto authored = [&](std::string_view name) { return scope.IsAuthored(name); };
  return (!compiled_ || std::ranges::all_of(expression_.root_members(), authored)) &&
         std::ranges::all_of(inner_, [&](const HoleCode& hole) { return hole.IsAuthored(scope); });
}

namespace {

struct Evaluation {
  ScopeView& view;
  base::Arena& arena;
  const Value* document;

  Filling Run(const Expression& expression, std::string_view text,
              std::span<const Value> holes = {}) const;
};

Filling Evaluation::Run(const Expression& expression, std::string_view text,
                        std::span<const Value> holes) const {
  jmespath::Host& host = view.scope().host();
  const Answer answer = document == nullptr ? expression.Evaluate(view, host, arena, holes)
                                            : expression.Evaluate(*document, host, arena, holes);
  if (answer.ok()) return {answer.value, {}, text};
  if (view.deletes()) text = DeletedText(text, arena);
  // What a member says about itself is no matter of the query.
  const bool of_member = !view.failure().empty() && answer.error.data() == view.failure().data();
  return {
      {}, of_member ? answer.error : arena.Join({"JMESPath query failed: ", answer.error}), text};
}

// The text for a variable between quotes, or nothing if the arena refuses it. `earlier` is the size
// of the expression's other quoted values.
std::optional<std::string_view> QuotedText(const Value& value, std::size_t earlier,
                                           base::Arena& arena) {
  constexpr std::size_t kCopies = 3;  // that the evaluation makes to fill a literal
  constexpr std::size_t kMost = base::Arena::kLargestExpansion;
  const auto text = SplicedText(value, arena.Room(kMost) / kCopies, arena);
  const std::size_t size = text ? text->size() : arena.Room(kMost) / kCopies + 1;
  return arena.MayExpand(kCopies * (earlier + size)) ? text : std::nullopt;
}

void AppendWithoutBackticks(std::string_view json, std::string& out) {
  for (const char c : json) {
    if (c == '`') {
      out += "\\u0060";
    } else {
      out += c;
    }
  }
}

}  // namespace

Filling HoleCode::Fill(ScopeView& view, base::Arena& arena, const Value* document) const {
  if (!error_.empty()) return {{}, error_, text_};
  if (!inner_.empty()) return FillInner(view, arena, document);
  const Evaluation evaluation{view, arena, document};
  const bool of_target = is_place_ && view.scope().current_object() == "target";
  if (!of_target && !(is_place_ && IsLongPlace(place_.get())))
    return evaluation.Run(expression_, expression_.text());
  const std::string text = PlaceText(of_target ? "target" : "request.object", place_.get());
  Filling out = evaluation.Run(Expression::Parse(text).value(), text);
  out.expression = out.ok() ? source_ : base::JoinShortened(arena, {out.expression});
  return out;
}

Filling HoleCode::FillEmbedded(ScopeView& view, base::Arena& arena) const {
  const Filling filling = Fill(view, arena);
  if (!may_name_template_ || !filling.ok() || !filling.value.is_string()) return filling;
  const jmespath::KeyPath& key = expression_.root_paths().front();
  if (!view.scope().HoldsTemplates(key.front())) return filling;
  return StoredTemplate(key, text_, view, arena).Render(filling.value.as_string(), place_);
}

Filling HoleCode::FillInner(ScopeView& view, base::Arena& arena, const Value* document) const {
  const std::size_t count = inner_.size();
  auto* const values = arena.AllocateArray<Value>(count);
  auto* const holes = arena.AllocateArray<Value>(count);
  auto* const shown = arena.AllocateArray<std::string_view>(2 * count + 1);
  bool direct = compiled_;
  // These stand in braces, even if the expression around them does not.
  ScopeView in_braces(view.scope(), view.scope().deletes(), view.stored());
  auto* const may_be_code = arena.AllocateArray<bool>(count);
  constexpr std::string_view kTooLong =
      "the expression is too long: its variables make it longer than 1 MiB; put a large variable "
      "in single quotes, or name it without braces";
  std::size_t size = 0;  // of the expression, which the quoted values are no part of
  for (const Part& part : parts_) size += part.text.size();
  std::size_t quoted_size = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t reads = view.scope().unauthored_reads();
    const bool is_whole = inner_[i].source() == source_;  // as in `jmesPath: "{{ x }}"`
    Filling inner =
        is_whole ? inner_[i].Fill(in_braces, arena) : inner_[i].FillEmbedded(in_braces, arena);
    may_be_code[i] = view.stored() == nullptr && view.scope().unauthored_reads() == reads;
    if (!inner.ok()) {
      inner.of_inner = true;
      return inner;
    }
    values[i] = inner.value;
    shown[2 * i] = parts_[i].text;
    if (parts_[i].place == Place::kQuoted) {
      const auto text = QuotedText(inner.value, quoted_size, arena);
      if (!text) return {{}, doc::kTooLargeToExpand, source_};
      quoted_size += text->size();
      holes[i] = Value::String(*text);
      shown[2 * i + 1] = quoted_size <= kMaxTextSize ? *text : "...";
      continue;
    }
    const auto spliced =
        SplicedText(inner.value, kMaxTextSize - std::min(size, kMaxTextSize), arena);
    if (!spliced) return {{}, kTooLong, source_};
    const std::string_view text = *spliced;
    size += text.size();
    shown[2 * i + 1] = text;
    holes[i] = Value::String(text);
    switch (parts_[i].place) {
      case Place::kWord:
        direct = direct && IsWordPart(text);
        break;
      case Place::kIndex: {
        std::int64_t index = 0;
        direct = direct && go::ParseInt(text, index) == go::NumberStatus::kOk;
        holes[i] = Value::Int(index);
        break;
      }
      default:
        direct = direct && inner.value.is_string() && IsWord(text);
    }
  }
  shown[2 * count] = parts_[count].text;
  const std::string_view text = arena.JoinAll({shown, 2 * count + 1}, {});
  if (size > kMaxTextSize) return {{}, kTooLong, source_};
  const Evaluation evaluation{view, arena, document};
  if (direct) return evaluation.Run(expression_, text, {holes, count});

  // The values decide what the expression is. Quoted ones stay out of it all the same.
  base::Scratch built;
  std::size_t quoted = 0;
  for (std::size_t i = 0; i <= count; ++i) {
    *built += parts_[i].text;
    if (i == count) break;
    const std::string_view value = shown[2 * i + 1];
    std::int64_t number = 0;
    const Place place = parts_[i].place;
    if (place == Place::kQuoted) {
      *built += jmespath::kHole;
      holes[quoted++] = holes[i];
    } else if (place == Place::kJsonText) {
      base::Scratch escaped;
      go::AppendGoJsonString(*escaped, value, false);
      AppendWithoutBackticks(std::string_view(*escaped).substr(1, escaped->size() - 2), *built);
    } else if (place == Place::kJson && value.find('`') == std::string_view::npos) {
      *built += value;
    } else if ((place == Place::kWord ? IsWordPart(value) : IsWord(value)) ||
               (values[i].is_string() && may_be_code[i] && inner_[i].IsAuthored(view.scope())) ||
               (place != Place::kBare && go::ParseInt(value, number) == go::NumberStatus::kOk)) {
      *built += value;
    } else if (place != Place::kJson && !values[i].is_string()) {
      *built += '`';
      AppendWithoutBackticks(value, *built);
      *built += '`';
    } else {
      return {{},
              arena.Join({"value of ", inner_[i].source(), " cannot be used as an expression"}),
              text};
    }
  }
  const auto parsed = Expression::Parse(*built, {.request_arena = &arena});
  if (!parsed.ok()) {
    return {{}, arena.Join({"incorrect query ", text, ": ", parsed.error().message}), text};
  }
  Filling out = evaluation.Run(*parsed, text, {holes, quoted});
  // The expression is gone in a moment, and with it its literals.
  if (out.ok() && !doc::MayExpand(out.value, doc::kBytesToCopy, arena))
    return {{}, doc::kTooLargeToExpand, text};
  out.value = doc::DeepCopy(arena, out.value);
  out.error = arena.CopyString(out.error);
  return out;
}

}  // namespace portcullis::variables
