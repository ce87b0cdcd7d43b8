#include "convert/rules/tolerance.h"

#include <algorithm>

#include "convert/tree/simplify.h"

namespace portcullis::convert {
namespace {

// Returns true if the node may end in an error. An error on the old object would fail the shared
// variable, and deny the update that repairs the object. The listed functions are safe, because
// their arguments are tested first.
bool MayRaise(const Expr& e) {
  constexpr std::string_view kTotal[] = {"string", "type", "dyn", "isQuantity", "quantity"};
  return e->op == Op::kIndex || e->op == Op::kVerbatim || e->op == Op::kVariable ||
         (e->op == Op::kCall && std::ranges::count(kTotal, e->text) == 0);
}

}  // namespace

void ShareChecks(const Selection& selection, const Expr& updates, std::vector<Check>& now,
                 std::vector<Check>& before) {
  const auto has_schema = [](const Resource& one) {
    return one.known != nullptr && !one.known->custom;
  };
  if (now.size() != before.size() || !std::ranges::all_of(selection.resources, has_schema)) return;
  Expr subject = SubjectOf(selection, View::kRequest);
  Expr old = SubjectOf(selection, View::kOldObject);
  if (selection.has_controllers()) {
    subject = PodOf(subject, "pod");
    old = PodOf(old, "oldPod");
  }
  const Expr local =
      NewLocal(selection.has_controllers() ? "pod" : "o", Type::kAny, Name("object"));
  Exprs tests;
  for (std::size_t i = 0; i < now.size(); ++i) {
    const Expr fails = Tidy(Replace(now[i].fails, subject, local));
    if (now[i].fails_first != nullptr || before[i].fails_first != nullptr ||
        Count(fails, local) == 0 || Contains(fails, MayRaise) ||
        !Same(fails, Tidy(Replace(before[i].fails, old, local))))
      return;
    tests.push_back(Not(fails));
  }
  const Expr subjects = If(updates, List({subject, old}), List({subject}));
  for (std::size_t i = 0; i < now.size(); ++i) {
    const Expr complies = Variable("complies", Loop("map", subjects, local, tests[i]));
    now[i].fails = Not(Index(complies, Int(0), Type::kBool));
    before[i].fails = Not(Index(complies, Int(1), Type::kBool));
  }
}

}  // namespace portcullis::convert
