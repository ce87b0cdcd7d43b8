#include "project/graph/built_policies.h"

#include <cstddef>
#include <iterator>

namespace portcullis::project {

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

void BuiltPolicies::Add(const input::Document& document, const input::Document& plain) {
  if (!document.input.ends_with(input::kRenderedMark)) return;
  policies_.insert_or_assign({std::string(document.input), document.Locate({}).line},
                             Policy{document, plain});
}

const BuiltPolicies::Policy* BuiltPolicies::Find(const base::Error& problem) const {
  const auto after = policies_.upper_bound({problem.span.file, problem.span.line});
  if (after == policies_.begin()) return nullptr;
  const auto& [place, policy] = *std::prev(after);
  // A text that cannot be parsed is a document of its own, and not a part of the one before it.
  const bool is_unparsed = problem.code == base::ErrorCode::kSyntax && problem.path.empty();
  const bool is_about_it =
      place.first == problem.span.file && input::IsPolicyRole(policy.document.role) && !is_unparsed;
  return is_about_it ? &policy : nullptr;
}

std::string BuiltPolicies::SourceOf(const Policy& policy) {
  const std::optional<base::SourceSpan> place = origins_.Locate(policy.document, {});
  return place ? place->file : std::string(policy.document.input);
}

void BuiltPolicies::PointToSource(base::Error& problem) {
  const Policy* policy = Find(problem);
  if (policy == nullptr) return;
  const input::Document& document = policy->document;
  problem.hint.append(problem.hint.empty() ? "in " : "\n    in ")
      .append(document.kind)
      .append(" ")
      .append(document.name());
  // The sink shows the release of a remote chart, and the template with it.
  if (origins_.PlaceOfRelease(document.input)) return;
  const std::optional<base::SourceSpan> place =
      origins_.Locate(document, FieldAtPlace(document, problem.span));
  if (!place) return;
  // The field may come from a patch.
  if (const std::string source = SourceOf(*policy); source != place->file)
    problem.hint += " of " + source;
  problem.span = *place;
}

}  // namespace portcullis::project
