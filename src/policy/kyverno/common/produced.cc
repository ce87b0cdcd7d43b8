#include "policy/kyverno/common/produced.h"
#include "base/shorten.h"

namespace portcullis::policy::kyverno {

std::string_view DescribeObject(const doc::Value& object, base::Arena& arena) {
  const schema::GroupVersion version = schema::ParseApiVersion(object.StringAt("apiVersion"));
  const doc::Value* metadata = doc::Member(object, "metadata");
  const bool named = metadata != nullptr && metadata->is_map();
  return base::JoinShortened(
      arena, {version.group, "/", version.version, ", Kind=", object.StringAt("kind"),
              " Name=", named ? metadata->StringAt("name") : "",
              " Namespace=", named ? metadata->StringAt("namespace") : ""});
}

void TellProduced(std::string_view property, std::span<const doc::Value> objects, TextPairs& out) {
  base::Arena& arena = out.get_allocator().arena();
  TextList names{base::ArenaAllocator<std::string_view>(arena)};
  for (std::size_t size = 0; names.size() < objects.size() && size <= base::kLongestText;)
    size += names.emplace_back(DescribeObject(objects[names.size()], arena)).size();
  if (!names.empty()) out.emplace_back(property, base::JoinShortened(arena, names, "; "));
}

bool ByBackgroundController(const match::AdmissionRequest& request) {
  constexpr std::string_view kController =
      "system:serviceaccount:kyverno:kyverno-background-controller";
  return request.user_info.is_map() && request.user_info.StringAt("username") == kController;
}

}  // namespace portcullis::policy::kyverno
