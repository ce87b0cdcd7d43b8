#ifndef PORTCULLIS_AUTOGEN_WALKER_H_
#define PORTCULLIS_AUTOGEN_WALKER_H_

// Finds the places of one expression that read the Pod, and collects what has to change there
// (docs/spec/kyverno-cel-policies.md 9.5). It follows the Pod through variables, macros and
// optionals: in `[object].all(o, o.spec.hostPID)` the place is `o.spec`. Borrows everything. Used
// for one expression, by one thread.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "autogen/generate.h"
#include "autogen/mover.h"
#include "autogen/patch_literals.h"
#include "cel/syntax/ast.h"

namespace portcullis::autogen {

using AliasTable = std::map<std::string, Alias, std::less<>>;

class Walker {
 public:
  Walker(const cel::Ast& ast, Group group, Author author, AliasTable& aliases);

  // Walks the tree and says what the whole expression is. To be called once, before all else.
  Shape Walk();

  // The changed text. If the whole expression is a part of the Pod, such as `object.metadata`,
  // `kept` says whether that is to be the workload's and not the template's. `trimmed` leaves out
  // blanks and comments around the expression.
  std::string Render(const Shape& root, bool kept, bool trimmed);
  // Tells the variables that are parts of the Pod how this expression uses them. If the whole
  // expression is such a variable, that is no use yet.
  void CastVotes(const Shape& root);
  // Returns how many bytes Render may paste in place of variables.
  std::size_t MostPastedBytes() const;

  const std::string& refusal() const { return refusal_; }
  // Whether the expression reads something that tells a workload from a Pod: `object.kind`,
  // `object.spec.template`, `object.spec.jobTemplate`.
  bool about_workloads() const { return about_workloads_; }
  std::string Reason() const;
  bool patch_paths_open() const { return patches_ && literals_.paths_open(); }

 private:
  using Kind = Shape::Kind;

  // A place that reads `metadata` or `spec` of the Pod, or a variable that is one of them.
  struct Place {
    Kind kind = Kind::kOther;
    Edit move;  // without text: nothing to do
    Edit keep;  //
    Alias* alias = nullptr;
    std::string said;           // as its author wrote it
    std::string kept_for;       // the field that asks for the workload's
    bool optional_use = false;  // `variables.?md`
    bool shadowed = false;      // a macro hides a name that the definition of `alias` may use
    bool wants_keep = false;
    bool wants_move = false;
  };
  struct Binding {
    std::string_view name;
    Shape shape;
  };
  struct Access {                           // `.f`, `.?f`, `["f"]`, `[?"f"]`, has(x.f)
    std::optional<std::string_view> field;  // none: not known before evaluation
    bool index = false;
    bool optional = false;
  };

  Shape Visit(cel::ExprId id);
  Shape VisitIdent(const cel::Expr& node);
  Shape VisitCall(const cel::Expr& node);
  Shape VisitMethod(const cel::Expr& node);
  Shape VisitOptional(const cel::Expr& node);
  Shape VisitEquality(const cel::Expr& node);
  Shape VisitContains(const cel::Expr& node);
  Shape VisitList(const cel::Expr& node);
  Shape VisitMap(const cel::Expr& node);
  Shape VisitComprehension(const cel::Expr& node);
  Shape VisitAccess(const cel::Expr& node, cel::ExprId target, const Access& access);
  Shape ReadPod(const cel::Expr& node, const cel::Expr& target, const Shape& pod,
                const Access& access);
  Shape ReadVariable(const cel::Expr& node, const Access& access);
  Shape ItemOf(const Shape& list) const;
  // The whole Pod, or a part of it, goes where it can no longer be followed.
  void Escape(const Shape& shape, std::string_view where);
  void Resolve(const Shape& shape, std::optional<std::string_view> field);
  Edit InsertSteps(const cel::Expr& node, const cel::Expr& target, const Access& access) const;
  std::uint32_t AddPlace(std::uint32_t at, Place place);
  std::optional<std::string> PasteAlias(const Place& place, bool kept) const;
  void Refuse(std::string reason);
  void Remark(std::string text);

  static Shape Join(const Shape& a, const Shape& b);
  std::string_view Source(std::uint32_t begin, std::uint32_t end) const;

  const cel::Ast& ast_;
  Group group_;
  const bool patches_;    // Object{} and JSONPatch{} literals are moved too
  const bool exception_;  // see Author::kException
  bool about_workloads_ = false;
  AliasTable& aliases_;
  std::vector<cel::Token> tokens_;
  PatchLiterals literals_;
  std::vector<Place> places_;
  std::map<std::uint32_t, std::uint32_t> place_at_;  // by where the edit is: copies share a place
  std::vector<Binding> scope_;
  int depth_ = 0;
  std::string refusal_;
  std::vector<std::string> remarks_;
};

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_WALKER_H_
