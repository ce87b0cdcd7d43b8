#include "baseline/stored_wording.h"

#include <cstddef>
#include <utility>

#include "doc/accessors.h"
#include "doc/path.h"

namespace portcullis::baseline {
namespace {

// Each pair has a part of an error, and the text that baselines hash in its place.
constexpr std::pair<std::string_view, std::string_view> kStoredParts[] = {
    {"'RollingUpdate', 'OnDelete', or 'Recreate'", "'RollingUpdate' or 'OnDelete'"},
    {",`spec.schedulingGates` (only deletions of existing scheduling gates),`spec.nodeSelector` "
     "(only additions, and only while the pod has scheduling gates),`spec.affinity.nodeAffinity` "
     "(only while the pod has scheduling gates)",
     ""},
    {"must be set when maxFailedIndexes is set", "when maxFailedIndexes is specified"},
    {"spec.attachRequired: ", "spec.attachedRequired: "}};

// Rewords the error for a CRD's minLength, minItems or minProperties. The field's name ends at
// `end_of_field`, and `unit` names what is counted.
std::string StoredMinimum(const std::string& error, std::size_t end_of_field, std::string_view verb,
                          std::string_view unit) {
  const std::string field = error.substr(0, end_of_field);
  const std::size_t first = error.rfind(" at least ");
  std::string stored = field + ": Invalid value: : " + field + " in body should ";
  return stored.append(verb).append(error, first, error.rfind(' ') + 1 - first).append(unit);
}

}  // namespace

std::string InStoredWording(std::string error, const doc::Value& object, std::string_view path) {
  for (const auto& [part, stored] : kStoredParts) {
    if (const std::size_t at = error.find(part); at != std::string::npos)
      return error.replace(at, part.size(), stored);
  }
  if (error.contains("metadata.ownerReferences[].") && error.ends_with(": Required value"))
    return error + ": must not be empty";
  if (object.StringAt("kind") == "PriorityClass" && error.starts_with("value: ") &&
      error.ends_with("field is immutable"))
    return "value: Forbidden: may not be changed in an update.";
  if (const std::size_t at = error.find(": Too short: must be at least "); at != std::string::npos)
    return StoredMinimum(error, at, "be", "chars long");
  const std::size_t at = error.find(": Too few: ");
  if (at == std::string::npos || error.find(": must have at least ", at) == std::string::npos)
    return error;
  const bool is_list = doc::ValueAt(object, doc::ParsePath(path).value_or({})).is_list();
  return StoredMinimum(error, at, "have", is_list ? "items" : "properties");
}

}  // namespace portcullis::baseline
