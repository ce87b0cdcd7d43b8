#include "cel/eval/trace.h"

namespace portcullis::cel {

const Trace::Entry* Trace::FindFrom(std::size_t start, ExprId expr) const {
  for (std::size_t i = entries_.size(); i-- > start;) {
    if (entries_[i].expr == expr) return &entries_[i];
  }
  return nullptr;
}

std::optional<bool> Trace::AlwaysHeld(ExprId expr) const {
  return expr < always_held_.size() ? always_held_[expr] : std::nullopt;
}

void Trace::Record(ExprId expr, const doc::Value& value) {
  entries_.push_back({expr, value});
  if (!value.is_bool()) return;
  if (expr >= always_held_.size()) always_held_.resize(expr + std::size_t{1});
  always_held_[expr] = always_held_[expr].value_or(true) && value.as_bool();
}

void Trace::BeginLoop(const Plan& plan, const Fold& fold) {
  loops_.push_back({&plan, &fold, entries_.size(), entries_.size()});
}

void Trace::BeginIteration() { DropOneIteration(); }

void Trace::EndLoop() {
  DropOneIteration();
  loops_.pop_back();
}

Trace::Relevance Trace::RelevanceOfCurrent(const Loop& loop) const {
  const Fold& fold = *loop.fold;
  const auto value_of = [&](NodeId node) {
    const Entry* entry = node == 0 ? nullptr : FindFrom(loop.current, loop.plan->nodes[node].expr);
    return entry == nullptr ? doc::Value() : entry->value;
  };
  const doc::Value predicate = value_of(fold.predicate);
  if (predicate.is_error() || value_of(fold.item).is_error() || value_of(fold.value).is_error())
    return Relevance::kFailed;
  const bool is_all = fold.kind == Fold::Kind::kAll;
  if (!predicate.is_bool() || predicate.as_bool() == is_all) return Relevance::kNone;
  return is_all || fold.kind == Fold::Kind::kExists ? Relevance::kDecided : Relevance::kSelected;
}

// Drops either the current iteration or the one kept so far. In the end, the first of the most
// relevant iterations remains, or the last iteration if none is relevant.
void Trace::DropOneIteration() {
  Loop& loop = loops_.back();
  const Relevance relevance = RelevanceOfCurrent(loop);
  const auto current = entries_.begin() + static_cast<std::ptrdiff_t>(loop.current);
  if (relevance > loop.relevance || loop.relevance == Relevance::kNone) {
    entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(loop.kept), current);
    loop.relevance = relevance;
  } else {
    entries_.erase(current, entries_.end());
  }
  loop.current = entries_.size();
}

}  // namespace portcullis::cel
