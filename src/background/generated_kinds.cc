#include "background/generated_kinds.h"

#include <cstddef>
#include <set>

#include "analysis/analysis.h"
#include "doc/accessors.h"
#include "engine/manifest.h"
#include "go/text.h"
#include "model/policy.h"
#include "schema/names.h"

namespace portcullis::background {
namespace {

// Returns "*" if `name` has a variable or placeholder. Each of those has characters that no API
// name has.
std::string ApiNameOrAny(std::string_view name) {
  return schema::IsDns1123Subdomain(go::ToLower(name)) ? std::string(name) : "*";
}

// Without an apiVersion, the controllers look for the kind in every group.
std::string ApiGroupOrAny(std::string_view api_version) {
  const std::size_t slash = api_version.find('/');
  const std::string first = ApiNameOrAny(api_version.substr(0, slash));
  return slash == std::string_view::npos && first != "*" ? "" : first;
}

void AddKindsOfGeneration(const model::Generation& part, std::set<GeneratedKind>& out) {
  const auto add = [&out](std::string_view api_version, std::string_view kind) {
    if (!kind.empty()) out.insert({ApiGroupOrAny(api_version), ApiNameOrAny(kind), {}});
  };
  // A kind in `data` replaces that of the rule.
  for (const doc::Value& holder : {part.value, doc::MapAt(part.value, "data")})
    add(part.value.StringAt("apiVersion"), holder.StringAt("kind"));
  for (const std::string& text : doc::StringsAt(model::CloneListOf(part.value), "kinds")) {
    const std::size_t slash = text.rfind('/');  // "apps/v1/Deployment"
    add(slash == std::string::npos ? "" : text.substr(0, slash), text.substr(slash + 1));
  }
}

}  // namespace

std::vector<GeneratedKind> ReadGeneratedKinds(const doc::Value& policy,
                                              const doc::Value& classic_rule) {
  std::set<GeneratedKind> out;
  if (!classic_rule.is_null()) {
    const model::Rule rule = model::DecodeRule(classic_rule);
    for (const model::Generation& part : rule.generate.parts()) AddKindsOfGeneration(part, out);
    return {out.begin(), out.end()};
  }
  for (const analysis::Rule& rule : analysis::RulesOf(policy)) {
    for (const analysis::Objects& objects : rule.written) {
      const bool is_looked_up = !objects.resource.empty();
      out.insert({ApiGroupOrAny(objects.api_version),
                  is_looked_up ? "" : ApiNameOrAny(objects.kind),
                  is_looked_up ? ApiNameOrAny(objects.resource) : ""});
    }
  }
  if (out.empty()) out.insert({"*", "*", {}});  // the analysis could not follow the policy
  return {out.begin(), out.end()};
}

std::vector<GeneratedKind> ResolveGeneratedKinds(const std::vector<GeneratedKind>& named,
                                                 const schema::TypeTable& types) {
  std::set<GeneratedKind> out;
  for (const GeneratedKind& one : named) {
    if (one.kind == "*" || one.resource == "*") {
      out.insert({one.group, "*", "*"});
      continue;
    }
    const std::vector<const schema::Kind*> candidates =
        one.group == "*"
            ? types.All()
            : std::vector{one.kind.empty() ? types.PreferredResource(one.group, one.resource)
                                           : types.PreferredKind(one.group, one.kind)};
    bool is_installed = false;
    for (const schema::Kind* kind : candidates) {
      if (kind == nullptr || kind->plural.empty() ||
          (kind->kind != one.kind && kind->plural != one.resource))
        continue;
      is_installed = true;
      out.insert({std::string(kind->group), std::string(kind->kind), std::string(kind->plural)});
    }
    if (!is_installed && !one.kind.empty())
      out.insert({one.group, one.kind, engine::GuessPlural(one.kind)});
  }
  return {out.begin(), out.end()};
}

}  // namespace portcullis::background
