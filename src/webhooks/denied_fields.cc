#include "webhooks/denied_fields.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>

#include "doc/path.h"
#include "policy/common/family.h"
#include "schema/names.h"

namespace portcullis::webhooks {
namespace {

bool DeniesRequest(const policy::ResultRow& row) {
  // A policy that is not scored reports its failures as warnings.
  return (row.outcome == policy::Outcome::kFail || row.outcome == policy::Outcome::kWarn) &&
         policy::Refuses(row.action);
}

// Returns the name of the container that the path leads into. An injected container shifts the
// indexes, so the path alone may not match the client's manifest. The result is empty if the
// failing field is the name itself.
std::string_view ContainerOnPath(const doc::Value& object, std::string_view text) {
  const doc::Path path = doc::ParsePath(text).value_or({});
  for (std::size_t i = 0; i + 1 < path.size(); ++i) {
    const std::string& key = path[i].key;
    if (key != "containers" && key != "initContainers" && key != "ephemeralContainers") continue;
    const doc::Value* container = doc::Lookup(object, doc::PathView(path).first(i + 2));
    if (container == nullptr || (i + 2 < path.size() && path[i + 2].key == "name")) break;
    if (const std::string_view name = container->StringAt("name"); schema::IsDns1123Label(name))
      return name;
  }
  return {};
}

}  // namespace

std::vector<std::string> DeniedFields(const engine::Snapshot& snapshot,
                                      const match::AdmissionRequest& request,
                                      engine::Options options, const engine::Answer& denial,
                                      const input::SecretMask& secrets, base::Arena& arena) {
  std::set<const policy::PolicyInfo*> deniers;
  for (const policy::ResultRow& row : denial.rows) {
    if (DeniesRequest(row)) deniers.insert(row.policy);
  }
  if (deniers.empty()) return {};
  options.places = true;
  // In the validation phase, run only the denying policies. Otherwise run everything again, so that
  // they see the same mutated object.
  if (options.part == engine::Part::kValidation)
    options.only = [&](const policy::PolicyInfo& policy) { return deniers.contains(&policy); };
  const engine::Answer again = engine::Evaluate(snapshot, request, options, arena);
  // The API server shortens all warnings once they exceed 4,096 characters together.
  std::size_t room = 3000;
  std::vector<std::string> out;
  for (const policy::ResultRow& row : again.rows) {
    if (!DeniesRequest(row) || !deniers.contains(row.policy) || row.path.empty()) continue;
    std::string text = "policy " + row.policy->name;
    if (row.policy->type->has_rules) text.append("/").append(row.rule);
    // Mask the path, because a policy can compute one of its keys from a Secret.
    text.append(" failed at ").append(secrets.Masked(std::string(row.path)));
    if (const std::string_view name = ContainerOnPath(again.object, row.path); !name.empty())
      text.append(" (container ").append(name).append(")");
    if (text.size() > room || std::ranges::count(out, text) != 0) continue;
    room -= text.size();
    out.push_back(std::move(text));
  }
  return out;
}

}  // namespace portcullis::webhooks
