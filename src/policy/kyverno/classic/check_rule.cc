// What Kyverno checks in the rules of a policy and in those that it computes for Pod controllers
// (errors E30 to E34 and E49).

#include <algorithm>

#include "base/shorten.h"
#include "base/text.h"
#include "doc/value.h"
#include "go/text.h"
#include "json/json.h"
#include "patch/json_patch.h"
#include "pattern/operators.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/template.h"
#include "yaml/yaml.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kOnlyMetadata =
    "policy can only deal with the metadata field of the resource if the rule does not match any "
    "kind";

bool HasText(std::span<const Value> items, std::string_view text) {
  return std::any_of(items.begin(), items.end(), [&](const Value& item) {
    return item.is_string() && item.as_string() == text;
  });
}

// ---- what a rule is about -----------------------------------------------------------------------

bool HasOnlyMetadata(const Value& pattern) {
  return !pattern.is_map() || std::ranges::all_of(pattern.as_map(), [](const doc::MapEntry& entry) {
    return entry.key.as_string() == "metadata";
  });
}

bool DealsOnlyWithMetadata(const model::Rule& rule) {
  // Kyverno reads the patch as JSON here, and finds nothing in one that is YAML.
  base::Arena arena;
  const auto patch = json::Parse(rule.mutate.json_patch.text(), arena);
  if (patch.ok() && patch->is_list() &&
      std::ranges::any_of(patch->as_list(), [](const Value& operation) {
        return !operation.StringAt("path").starts_with("/metadata");
      })) {
    return false;
  }
  return HasOnlyMetadata(rule.mutate.merge.value) && HasOnlyMetadata(rule.validate.pattern.value) &&
         std::ranges::all_of(rule.validate.any_pattern.items(), HasOnlyMetadata);
}

// The old form of conditions, in a rule about all kinds.
bool ReadsOnlyMetadata(const model::Check& validate) {
  const Value* conditions = doc::Member(validate.deny.value, "conditions");
  if (conditions == nullptr || !conditions->is_list()) return true;
  const auto items = conditions->as_list();
  return std::all_of(items.begin(), items.end(), [](const Value& condition) {
    const std::string_view key = condition.StringAt("key");
    if (key.find("request.object.metadata.") != std::string_view::npos) return true;
    const std::size_t hole = key.find("{{");
    if (hole == std::string_view::npos ||
        key.find("request.object.spec") != std::string_view::npos) {
      return false;
    }
    const std::string_view variable = go::TrimSpace(key.substr(hole + 2));
    return variable.starts_with("request.") || variable.starts_with("serviceAccountName");
  });
}

// Why a rule cannot be about `*`; empty: it can, or is about something else.
std::string_view WildcardProblem(std::span<const Value> kinds, const CheckedRule& rule) {
  if (!HasText(kinds, "*")) return {};
  if (rule.policy.background) {
    return "wildcard policy not allowed in background mode. Set spec.background=false to disable "
           "background mode for this policy rule ";
  }
  if (kinds.size() > 1) return "wildcard policy can not deal with more than one kind";
  const model::Rule& decoded = rule.decoded();
  if (decoded.generate || !decoded.images.empty() || decoded.validate.foreach)
    return "wildcard policy does not support rule type";
  if (!DealsOnlyWithMetadata(decoded) || !ReadsOnlyMetadata(decoded.validate)) return kOnlyMetadata;
  return {};
}

// ---- patches ------------------------------------------------------------------------------------

// `patchesJson6902` of the rule itself. True if something is wrong.
bool CheckPatches(const CheckedRule& rule, FieldErrors& errors) {
  const std::string_view text = rule.decoded().mutate.json_patch.text();
  if (text.empty()) return false;
  const auto say = [&](std::string problem) {
    errors.Refused(rule.PathOf("mutate.patchesJson6902"), std::move(problem));
    return true;
  };
  const std::string place = rule.said() + ": ";
  const std::string slash = "path must begin with a forward slash: " + place;
  base::Arena arena;
  const base::Result<Value> patch = yaml::Parse(WithoutVariables(text, arena), arena);
  if (!patch.ok()) return say(slash + patch.error().message);
  const auto operations = patch::DecodeJsonPatch(*patch);
  if (!operations.ok()) return say(slash + operations.error().message);
  for (std::size_t i = 0; i < operations->size(); ++i) {
    const std::string problem(patch::ProblemOf((*operations)[i]));
    if (problem.empty()) continue;
    const std::string shown = json::Excerpt(patch->as_list()[i], base::kLongestText,
                                            {.escape_html = true, .sort_keys = true});
    return say(slash + "invalid operation " + shown + ": " + problem);
  }
  for (const patch::Operation& operation : *operations) {
    if (!operation.path->starts_with("/")) return say(slash + std::string(*operation.path));
  }
  for (const patch::Operation& operation : *operations) {
    if (*operation.op == "test" && !operation.has_value) {
      return say("invalid value: " + place + "operation, missing value field: missing value");
    }
  }
  return false;
}

// ---- blocks -------------------------------------------------------------------------------------

// True if something is wrong.
bool CheckForms(const CheckedRule& rule, FieldErrors& errors) {
  const auto say = [&](std::string_view where, std::string_view text, std::string_view path) {
    std::string said = "path: " + rule.said() + ".";
    said.append(where).append(".: ").append(text);
    errors.Refused(rule.PathOf(path), std::move(said));
    return true;
  };
  for (const char* name : {"exclude", "match"}) {
    const Value block = BlockOf(rule.rule(), name);
    if ((IsFilled(block, "any") || IsFilled(block, "all")) && IsFilled(block, "resources")) {
      return say(name, std::string("can't specify any/all together with ") + name + " resources",
                 std::string(name) + ".resources");
    }
  }
  const Value match = BlockOf(rule.rule(), "match");
  const std::span<const Value> any = doc::Items(match, "any");
  const std::span<const Value> all = doc::Items(match, "all");
  const auto lacks = [](const Value& filter) {
    const Value* resources = doc::Member(filter, "resources");
    return resources == nullptr || !resources->is_map() ||
           std::ranges::all_of(resources->as_map(), [](const doc::MapEntry& entry) {
             return entry.value.is_null() || (entry.value.is_string() && entry.value.size() == 0);
           });
  };
  const std::span<const Value> filters = any.empty() ? all : any;
  const bool missing =
      filters.empty() ? lacks(match) : std::any_of(filters.begin(), filters.end(), lacks);
  return missing && say("match.resources", "match resources not specified", "match");
}

// True if something is wrong.
bool CheckThatKindsAreNamed(const CheckedRule& rule, FieldErrors& errors) {
  const Value match = BlockOf(rule.rule(), "match");
  const bool is_any = IsFilled(match, "any");
  const char* form = is_any ? "any" : "all";
  const std::span<const Value> filters = doc::Items(match, form);
  std::string path = "match.resources";
  if (filters.empty()) {
    if (!KindsOf(match).empty()) return false;
  } else {
    const auto found = std::find_if(filters.begin(), filters.end(),
                                    [](const Value& filter) { return KindsOf(filter).empty(); });
    if (found == filters.end()) return false;
    path = Index(std::string("match.") + form, static_cast<std::size_t>(found - filters.begin()));
  }
  errors.Refused(rule.PathOf(path),
                 std::string(DealsOnlyWithMetadata(rule.decoded())
                                 ? "at least one element must be specified in a kind block, the "
                                   "kind attribute is mandatory when working with the resources "
                                   "element"
                                 : kOnlyMetadata));
  return true;
}

// ---- labels -------------------------------------------------------------------------------------

// The path of a label or annotation that is no text; empty: there is none.
std::string OddLabel(const Value& metadata) {
  for (const char* name : {"labels", "annotations"}) {
    const Value* map = doc::Member(metadata, name);
    if (map == nullptr || !map->is_map()) continue;
    for (const doc::MapEntry& entry : map->as_map()) {
      if (!entry.value.is_string()) {
        return std::string(".") + name + "." + std::string(entry.key.as_string());
      }
    }
  }
  return {};
}

std::string OddLabelOf(const Value& pattern) {
  if (!pattern.is_map()) return {};
  // Kyverno checks either `metadata` or `spec`, at random. A policy that it can accept may be
  // stored in a cluster, and must keep working.
  const Value* own = doc::Member(pattern, "metadata");
  const Value* inner = doc::LookupKeys(pattern, {"spec", "template", "metadata"});
  const std::string in_spec = inner == nullptr ? std::string() : OddLabel(*inner);
  if (in_spec.empty() && doc::Member(pattern, "spec") != nullptr) return {};
  if (own == nullptr) return in_spec.empty() ? in_spec : ".spec.template.metadata" + in_spec;
  const std::string odd = OddLabel(*own);
  return odd.empty() ? odd : ".metadata" + odd;
}

// Of several loops, Kyverno looks only at the first that has such a map.
template <typename Part>
std::string OddLabelIn(const Part& body, model::Field Part::* member) {
  const auto loop = std::ranges::find_if(
      body.loops, [&](const Part& one) { return (one.*member).value.is_map(); });
  const model::Field& pattern = (loop == body.loops.end() ? body : *loop).*member;
  const std::string odd = OddLabelOf(pattern.value);
  return odd.empty() ? odd : pattern.path + odd;
}

std::string FindOddLabel(const model::Rule& rule) {
  if (std::string odd = OddLabelIn(rule.validate, &model::Check::pattern); !odd.empty()) return odd;
  const std::span<const Value> patterns = rule.validate.any_pattern.items();
  for (std::size_t i = 0; i < patterns.size(); ++i) {
    const std::string odd = OddLabelOf(patterns[i]);
    if (!odd.empty()) return Index(rule.validate.any_pattern.path, i) + odd;
  }
  return OddLabelIn(rule.mutate, &model::Change::merge);
}

}  // namespace

std::string WithoutVariables(std::string_view text, base::Arena& arena) {
  std::string out(text);
  const auto holes = variables::Template::Compile(Value::String(text), {}, arena);
  std::size_t at = 0;
  for (const variables::Hole& hole : holes.holes()) {
    at = out.find(hole.text, at);
    if (at == std::string::npos) break;
    out.replace(at, hole.text.size(), kVariableWord);
    at += kVariableWord.size();
  }
  return out;
}

Value BlockOf(const Value& rule, std::string_view name) {
  const Value* block = doc::Member(rule, name);
  return block == nullptr ? Value::EmptyMap() : *block;
}

FoundKind FindKind(const KindPattern& pattern, const schema::TypeTable& types) {
  for (const schema::Kind* kind : types.All()) {
    if (!base::WildcardMatch(pattern.group, kind->group) ||
        !base::WildcardMatch(pattern.version, kind->version) ||
        !base::WildcardMatch(pattern.kind, kind->kind)) {
      continue;
    }
    if (pattern.subresource.empty()) return FoundKind::kKind;
    const auto parts = kind->subresources();
    if (std::any_of(parts.begin(), parts.end(), [&](const schema::Subresource& part) {
          return base::WildcardMatch(pattern.subresource, part.name);
        })) {
      return FoundKind::kSubresource;
    }
  }
  return FoundKind::kNothing;
}

std::span<const Value> KindsOf(const Value& filter) {
  const Value* resources = doc::Member(filter, "resources");
  return resources == nullptr ? std::span<const Value>() : doc::Items(*resources, "kinds");
}

std::string CheckedRule::PathOf(std::string_view member) const {
  std::string out = Index("spec.rules", computed.source);
  const base::Result<doc::Path> path = doc::ParsePath(member);
  if (!path.ok()) return out;
  const std::string inside = doc::RenderPath(computed.SourcePath(*path));
  if (!inside.empty()) out += "." + inside;
  return out;
}

// Whether the pattern finds nothing although the cluster has its kind, so that no CRD is missing:
// `Scale` is what a subresource holds, and `Pod/scale` is a subresource that Pods lack.
static bool IsMisnamed(const KindPattern& pattern, const schema::TypeTable& types) {
  if (pattern.group != "*" || FindKind(pattern, types) != FoundKind::kNothing) return false;
  for (const schema::Kind* kind : types.All()) {
    if (!pattern.subresource.empty() && pattern.kind == kind->kind) return true;
    for (const schema::Subresource& part : kind->subresources()) {
      if (pattern.kind == part.kind) return true;
    }
  }
  return false;
}

bool CheckKinds(const CheckedRule& rule, FieldErrors& errors, std::vector<std::string>& warnings) {
  const auto check = [&](const Value& filter, const std::string& path) {
    const std::span<const Value> kinds = KindsOf(filter);
    const std::string place = "path: " + rule.said() + "." + path + ".kinds: ";
    if (const std::string_view problem = WildcardProblem(kinds, rule); !problem.empty()) {
      errors.Refused(rule.PathOf(path), place + std::string(problem));
      return false;
    }
    if (!rule.policy.kinds.complete() || HasText(kinds, "*")) return true;
    for (const Value& kind : kinds) {
      if (!kind.is_string()) continue;
      const std::string name(kind.as_string());
      const FoundKind found = FindKind(KindPattern::Parse(name), rule.policy.kinds.types());
      if (found == FoundKind::kNothing) {
        const std::string text =
            "the kind defined in the all match resource is invalid: unable to convert GVK to GVR "
            "for kinds " +
            name;
        if (std::all_of(kinds.begin(), kinds.end(), [&](const Value& other) {
              return other.is_string() &&
                     IsMisnamed(KindPattern::Parse(other.as_string()), rule.policy.kinds.types());
            })) {
          errors.Refused(rule.PathOf(path), place + text);
        } else {  // its CRD may come later
          warnings.push_back(text + ", err: resource not found");
        }
        return false;
      }
      if (found == FoundKind::kSubresource && rule.policy.background && rule.decoded().validate) {
        errors.Refused(rule.PathOf(path),
                       place + "background scan enabled with subresource " + name,
                       "set spec.background to false");
        return false;
      }
    }
    return true;
  };
  for (const char* name : {"match", "exclude"}) {
    const Value block = BlockOf(rule.rule(), name);
    for (const char* form : {"any", "all"}) {
      const std::span<const Value> filters = doc::Items(block, form);
      for (std::size_t i = 0; i < filters.size(); ++i) {
        if (!check(filters[i], Index(std::string(name) + "." + form, i))) return false;
      }
    }
    if (!check(block, name)) return false;
  }
  return true;
}

void CheckRule(const CheckedRule& rule, FieldErrors& errors, std::vector<std::string>& warnings) {
  if (CheckPatches(rule, errors)) return;
  if (rule.decoded().mutate.json_patch && HasText(KindsOf(BlockOf(rule.rule(), "match")), "Pod")) {
    warnings.emplace_back(
        "Pods managed by workload controllers should not be directly mutated using policies. Use "
        "the autogen feature or write policies that match Pod controllers.");
  }
  if (CheckForms(rule, errors) || CheckConditions(rule, errors) || CheckElements(rule, errors) ||
      CheckContext(rule, errors) || CheckExtractors(rule, errors) ||
      CheckThatKindsAreNamed(rule, errors)) {
    return;
  }
  CheckBodies(rule, errors);
  if (!errors.empty()) return;
  CheckImages(rule, errors);
  if (!errors.empty()) return;
  if (const std::string odd = FindOddLabel(rule.decoded()); !odd.empty()) {
    errors.Refused(rule.PathOf(odd),
                   "labels and annotations supports only string values, \"use double quotes around "
                   "the non string values\"");
    return;
  }
  WarnOfRule(rule, warnings);
}

}  // namespace portcullis::policy::kyverno::classic
