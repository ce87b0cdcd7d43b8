// Finds the kind of a policy that `create exception` knows only by its name.

#include <set>
#include <string>
#include <vector>

#include "base/join.h"
#include "cli/args/settings.h"
#include "cli/commands/create_parts.h"
#include "input/document_stream.h"
#include "input/files.h"
#include "policy/common/kinds.h"
#include "project/config/config.h"

namespace portcullis::cli {
namespace {

std::vector<std::string> PlacesOfPolicies(const Args& args) {
  if (const std::string file = project::FindConfig(); !file.empty()) {
    const project::Config config = project::ReadConfig(args.settings->keys(), file);
    for (const project::Setting& setting : config.settings) {
      if (setting.key->name == "policies") return setting.values;
    }
  }
  return {"."};
}

}  // namespace

base::Result<std::string> FindKindOfPolicy(const std::string& name, const Args& args) {
  // A file that cannot be read is no fault of this command.
  input::Diagnostics ignored;
  input::DocumentStream stream(input::ExpandPaths(PlacesOfPolicies(args), &ignored), {});
  std::set<std::string> kinds;
  bool is_classic = false;
  for (input::Document one; stream.Next(&one);) {
    const policy::PolicyKind* kind = policy::FindPolicyKind(one.kind);
    if (kind == nullptr || !input::IsPolicyRole(one.role) || one.name() != name) continue;
    if (kind->family == policy::Family::kKyvernoCel) kinds.emplace(kind->name);
    is_classic = is_classic || kind->has_rules;
  }
  if (kinds.size() > 1)
    return base::Error(base::ErrorCode::kInvalid, "--policy: the name " + name +
                                                      " belongs to several kinds (" +
                                                      base::Join(kinds) + "); write KIND/" + name);
  if (kinds.empty() && is_classic)
    return base::Error(base::ErrorCode::kInvalid,
                       "--policy: " + name + " is a classic policy; use --policy-rules, or write " +
                           "KIND/" + name + " if you mean a CEL policy of that name");
  return kinds.empty() ? std::string("ValidatingPolicy") : *kinds.begin();
}

}  // namespace portcullis::cli
