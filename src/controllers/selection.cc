#include "controllers/selection.h"

#include <string_view>
#include <utility>

namespace portcullis::controllers {

base::Result<Selection> Selection::Parse(const std::vector<std::string>& names) {
  static constexpr std::pair<std::string_view, bool Selection::*> kNames[] = {
      {"reports", &Selection::reports},
      {"events", &Selection::events},
      {"generate", &Selection::generate},
      {"mutate-existing", &Selection::mutate_existing},
      {"cleanup", &Selection::cleanup},
      {"ttl", &Selection::ttl},
      {"native-policies", &Selection::native_policies}};
  Selection out;
  for (const std::string& name : names) {
    bool is_known = false;
    std::string known = "all";
    for (const auto& [text, field] : kNames) {
      known.append(", ").append(text);
      if (name == text || name == "all") out.*field = is_known = true;
    }
    if (!is_known)
      return base::Error(base::ErrorCode::kInvalid,
                         "unknown controller \"" + name + "\"; expected one of " + known);
  }
  return out;
}

}  // namespace portcullis::controllers
