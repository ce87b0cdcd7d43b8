#include "project/graph/built_policies.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>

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

void BuiltPolicies::Add(const input::Document& document) {
  if (document.input.ends_with(input::kRenderedMark))
    policies_.insert_or_assign({std::string(document.input), document.Locate({}).line}, document);
}

const input::Document* BuiltPolicies::Find(const base::Error& problem) const {
  const auto after = policies_.upper_bound({problem.span.file, problem.span.line});
  if (after == policies_.begin()) return nullptr;
  const auto& [place, document] = *std::prev(after);
  // A text that cannot be parsed is a document of its own, and not a part of the one before it.
  const bool is_unparsed = problem.code == base::ErrorCode::kSyntax && problem.path.empty();
  const bool is_about_it =
      place.first == problem.span.file && input::IsPolicyRole(document.role) && !is_unparsed;
  return is_about_it ? &document : nullptr;
}

std::string BuiltPolicies::SourceOf(const input::Document& policy) {
  const std::optional<base::SourceSpan> place = origins_.Locate(policy, {});
  return place ? place->file : std::string(policy.input);
}

std::vector<input::Document> BuiltPolicies::PlainFormsOf(const input::Document& policy) {
  std::vector<input::Document> forms;
  for (const bool is_renamed : {false, true}) {
    if (!forms.empty()) break;
    std::ranges::copy_if(plain_, std::back_inserter(forms), [&](const input::Document& plain) {
      return plain.kind == policy.kind &&
             (is_renamed ? SourcePath(SourceOf(plain)) == SourcePath(SourceOf(policy))
                         : plain.name() == policy.name());
    });
  }
  return forms;
}

void BuiltPolicies::PointToSource(base::Error& problem) {
  const input::Document* policy = Find(problem);
  if (policy == nullptr) return;
  const input::Document& document = *policy;
  const std::string title = std::string(document.kind) + " " + std::string(document.name());
  const std::optional<base::SourceSpan> place =
      origins_.Locate(document, FieldAtPlace(document, problem.span));
  // The field may come from a patch, in another file.
  const bool is_in_source = !place || place->file == SourceOf(document);
  if (!is_in_source || !problem.message.contains(title)) {
    problem.hint += (problem.hint.empty() ? "in " : "\n    in ") + title +
                    (is_in_source ? "" : " of " + SourceOf(document));
  }
  // The sink shows the release of a remote chart, and the template with it.
  if (place && !origins_.PlaceOfRelease(document.input)) problem.span = *place;
}

}  // namespace portcullis::project
