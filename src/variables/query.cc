#include "variables/query.h"

#include "variables/hole.h"

namespace portcullis::variables {

Query Query::Compile(std::string_view text) {
  Query out;
  out.text_ = text;
  ScannedHole hole;
  hole.source = text;
  hole.pieces = ScanText(text).pieces;
  for (const Piece& piece : hole.pieces) {
    if (!piece.hole.empty()) hole.depth = std::max(hole.depth, piece.hole.front().depth + 1);
  }
  out.code_ = std::make_shared<const HoleCode>(hole);
  const auto parsed = jmespath::Expression::Parse(text);
  const bool has_holes = !out.code_->inner().empty();
  if (!has_holes && !parsed.ok()) out.error_ = parsed.error().message;
  return out;
}

QueryAnswer Query::Run(Scope& scope, const doc::Value* document, base::Arena& arena) const {
  ScopeView view(scope, false);
  if (code_->inner().size() == 1 && code_->inner()[0].source() == text_) {
    ScopeView in_braces(scope, scope.deletes());
    const Filling whole = code_->inner()[0].Fill(in_braces, arena);
    if (whole.ok() && !whole.value.is_string()) {
      return {{}, "jmespath value must be a string", text_, true, true};
    }
  }
  const Filling filling = code_->Fill(view, arena, document);
  if (!filling.of_inner) return {filling.value, filling.error, filling.expression, false, false};
  return {{},
          arena.Join({"failed to resolve ", filling.expression, " at path : ", filling.error}),
          text_,
          true,
          false};
}

bool Query::IsAuthored(const Scope& scope) const {
  return code_ == nullptr || code_->IsAuthored(scope);
}

}  // namespace portcullis::variables
