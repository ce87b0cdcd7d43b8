// Which variables a policy may use, and its context entries
// (docs/spec/variable-substitution.md 10.7, 11; docs/spec/kyverno-classic.md 17, E4 to E9 and E38
// to E40).

#include <algorithm>
#include <string>
#include <vector>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/regex.h"
#include "go/text.h"
#include "model/field_names.h"
#include "policy/kyverno/classic/context_entries.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/template.h"
#include "yaml/yaml.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using variables::Hole;
using variables::Template;

constexpr std::string_view kInvalid = "policy contains invalid variables: ";

std::string Below(const std::string& path, const std::string& member) {
  return member.empty() ? path : path + "." + member;
}

// The expression of a hole, without its braces.
std::string_view ExpressionOf(const Hole& hole) {
  std::string_view text = hole.text;
  if (text.size() < 4) return text;
  text = go::TrimSpace(text.substr(2, text.size() - 4));
  return text.starts_with('-') ? go::TrimSpace(text.substr(1)) : text;
}

// ---- what a rule defines ------------------------------------------------------------------------

// Calls `visit` with each context entry of a rule, its loops and its targets.
template <typename F>
void ForEachEntry(const model::Rule& rule, const F& visit) {
  for (const Value& part : rule.Scopes()) {
    for (const Value& entry : doc::Items(part, "context")) visit(entry);
  }
}

struct DefinedNames {
  std::vector<std::string_view> names;
  std::vector<std::string_view> config_maps;  // of which only `data` and `metadata` can be read
  std::string patterns;                       // as Kyverno's text lists them

  explicit DefinedNames(const model::Rule& rule) {
    const auto add = [&](const std::string& pattern) {
      if (!patterns.empty()) patterns += ' ';
      patterns += pattern;
    };
    ForEachEntry(rule, [&](const Value& entry) {
      const std::string name(entry.StringAt("name"));
      names.push_back(entry.StringAt("name"));
      if (doc::Member(entry, "configMap") == nullptr) return add(name + "*");
      config_maps.push_back(entry.StringAt("name"));
      for (const char* part : {".data", ".metadata", ".data.*", ".metadata.*"}) add(name + part);
    });
    for (const model::ImageCheck& images : rule.images) {
      for (const Value& attestation : doc::Items(images.value, "attestations")) {
        const std::string_view name = attestation.StringAt("name");
        if (name.empty()) continue;
        names.push_back(name);
        add(std::string(name) + "*");
      }
    }
  }
};

// ---- one rule -----------------------------------------------------------------------------------

class RuleVariables {
 public:
  RuleVariables(const model::Rule& rule, bool background)
      : decoded_(rule),
        rule_(rule.written),
        background_(background),
        has_targets_(!rule.targets.empty()),
        defined_(rule) {}

  // What Kyverno says of the first variable that the rule may not use; empty if there is none.
  std::string Find(base::Arena& arena, std::string& path) {
    const std::string name(rule_.StringAt("name"));
    for (const char* section : {"match", "exclude"}) {
      const Value* block = doc::Member(rule_, section);
      if (block == nullptr || !HasHoles(*block, arena)) continue;
      path = section;
      return "rule \"" + name + "\" should not have variables in " + section + " section";
    }
    for (const model::ImageCheck& images : decoded_.images) {
      const Value* references = doc::Member(images.value, "imageReferences");
      if (references == nullptr || !HasHoles(*references, arena)) continue;
      path = model::field::kVerifyImages;
      return "rule \"" + name + "\" should not have variables in image reference section";
    }
    if (PatchesVariablePath(arena)) {
      path = "mutate.patchesJson6902";
      return "rule \"" + name + "\" should not have variables in patchesJSON6902 path section";
    }
    const Template whole = Template::Compile(rule_, {}, arena);
    const std::string wrap = "variable substitution failed for rule " + name + ": ";
    if (!whole.error().empty()) return wrap + std::string(whole.error());
    // What chooses the targets of a mutation comes before there is a target.
    for (const bool chooses : {true, false}) {
      for (const Hole& hole : whole.holes()) {
        const std::size_t target = ChosenBy(hole.path);
        if ((target != kNoTarget) != chooses || ReadsAttestation(hole.path)) continue;
        const std::string problem = ProblemOf(hole, has_targets_ && !chooses);
        if (problem.empty()) continue;
        path = FieldPath(rule_, hole.path);
        if (!chooses) return wrap + problem;
        return "invalid variables defined at mutate.targets[" + std::to_string(target) +
               "]: " + problem;
      }
    }
    return {};
  }

 private:
  static constexpr std::size_t kNoTarget = static_cast<std::size_t>(-1);

  static bool HasHoles(const Value& part, base::Arena& arena) {
    return !Template::Compile(part, {}, arena).holes().empty();
  }

  // Outside of loops a patch must say itself where it changes the object.
  bool PatchesVariablePath(base::Arena& arena) const {
    if (!decoded_.mutate.json_patch) return false;
    const auto patch =
        yaml::Parse(WithoutVariables(decoded_.mutate.json_patch.text(), arena), arena);
    return patch.ok() && patch->is_list() &&
           std::ranges::any_of(patch->as_list(), [](const Value& operation) {
             return operation.StringAt("path").find(kVariableWord) != std::string_view::npos;
           });
  }

  // The number of the first target that is chosen by what stands at `path`.
  std::size_t ChosenBy(std::string_view path) const {
    if (!has_targets_) return kNoTarget;
    if (path.starts_with("/context/") || path.starts_with("/preconditions")) return 0;
    constexpr std::string_view kTargets = "/mutate/targets/";
    if (!path.starts_with(kTargets)) return kNoTarget;
    path.remove_prefix(kTargets.size());
    const std::size_t slash = std::min(path.find('/'), path.size());
    constexpr std::string_view kMembers[] = {"/apiVersion", "/kind", "/namespace", "/name", "/uid"};
    if (std::ranges::find(kMembers, path.substr(slash)) == std::end(kMembers)) return kNoTarget;
    std::uint64_t number = 0;
    go::ParseUint(path.substr(0, slash), number);
    return static_cast<std::size_t>(number);
  }

  bool IsAllowed(const std::string& name, const jmespath::Expression& expression,
                 bool in_target) const {
    constexpr std::string_view kAlways[] = {"request", "images", "image"};
    if (std::ranges::find(kAlways, name) != std::end(kAlways) || IsOfElement(name)) return true;
    if (!background_ && (name == "serviceAccountName" || name == "serviceAccountNamespace")) {
      return true;
    }
    if (name == "target") return in_target;
    if (std::ranges::find(defined_.names, name) == defined_.names.end()) return false;
    return std::ranges::find(defined_.config_maps, name) == defined_.config_maps.end() ||
           go::TrimSpace(expression.text()) != name;
  }

  // Kyverno's list, which its texts show. It looks for these words anywhere in the expression.
  std::string Words(bool in_target) const {
    const bool whole = !background_ && !in_target;
    std::string out = whole ? "request" : R"(request\.)";
    if (!background_) out += "|serviceAccountName|serviceAccountNamespace";
    out += "|element|elementIndex|@|images|";
    out += whole ? "image" : R"(images\.|image\.)";
    if (in_target) out += R"(|target\.)";
    return out + R"(|([a-z_0-9]+\()[^{}])";
  }

  std::string ProblemOf(const Hole& hole, bool in_target) const {
    const std::string expression(ExpressionOf(hole));
    if (!hole.error.empty()) {
      constexpr std::string_view kQuery = "incorrect query ";
      std::string error = hole.error;
      if (error.starts_with(kQuery))
        error = "invalid JMESPath query " + error.substr(kQuery.size());
      return "failed to resolve " + expression + " at path " + std::string(hole.path) + ": " +
             error;
    }
    // What fills the holes in it decides what it is.
    if (hole.expression == nullptr) return {};
    std::string shown = expression;
    std::erase(shown, '"');
    const std::string words = Words(in_target);
    if (go::Cached(words).value()->PartialMatch(shown)) return {};
    // Kyverno would have the name of an entry at the front. One known name is enough: `x || ""`
    // also names a member without a name.
    const auto members = hole.expression->root_members();
    if (std::ranges::any_of(members, [&](const std::string& name) {
          return IsAllowed(name, *hole.expression, in_target);
        })) {
      return {};
    }
    return "variable " + shown + " must match regex \"" + words + "\" or patterns [" +
           defined_.patterns + "]";
  }

  const model::Rule& decoded_;
  const Value& rule_;
  bool background_;
  bool has_targets_;
  DefinedNames defined_;
};

// ---- who sends a request ------------------------------------------------------------------------

// Whether a variable tells something about the sender, whom only requests have.
bool TellsOfUser(const Hole& hole) {
  if (hole.expression == nullptr) return false;
  const auto members = hole.expression->root_members();
  return std::ranges::any_of(members,
                             [](const std::string& name) {
                               return name == "serviceAccountName" ||
                                      name == "serviceAccountNamespace";
                             }) ||
         std::ranges::any_of(
             std::initializer_list<const char*>{"userInfo", "roles", "clusterRoles"},
             [&](const char* name) { return hole.expression->Reads("request", name); });
}

struct UserVariable {
  std::string text;  // as written, with its braces; empty: there is none
  std::string path;  // in the rule
};

UserVariable FindUserVariable(const Value& rule, base::Arena& arena) {
  const Template compiled = Template::Compile(rule, {}, arena);
  const auto hole = std::ranges::find_if(compiled.holes(), TellsOfUser);
  if (hole == compiled.holes().end()) return {};
  return {hole->text, FieldPath(rule, hole->path)};
}

// "match/any[0]/subjects" where a filter of the rule names users; empty if none does.
std::string UsersOf(const Value& rule) {
  for (const std::string section : {"match", "exclude"}) {
    const Value* block = doc::Member(rule, section);
    if (block == nullptr) continue;
    const auto in = [&](const Value& filter, const std::string& path) -> std::string {
      for (const char* name : {"roles", "clusterRoles", "subjects"}) {
        if (!doc::Items(filter, name).empty()) return path + "/" + name;
      }
      return {};
    };
    if (std::string found = in(*block, section); !found.empty()) return found;
    for (const std::string form : {"any", "all"}) {
      const std::span<const Value> filters = doc::Items(*block, form);
      for (std::size_t i = 0; i < filters.size(); ++i) {
        std::string found = in(filters[i], Index(section + "/" + form, i));
        if (!found.empty()) return found;
      }
    }
  }
  return {};
}

bool ChangesExisting(const model::Rule& rule) { return !rule.targets.empty(); }

// Whether the policy mutates when it is written itself. Kyverno does not check `generateExisting`.
bool RunsOnUpdate(const CheckedPolicy& policy) {
  constexpr std::string_view kFlag = "mutateExistingOnPolicyUpdate";
  return std::ranges::any_of(policy.decoded.rules, [&](const model::Rule& rule) {
    const Value& own = rule.mutate.value;
    return rule.mutate &&
           doc::BoolAt(doc::Member(own, kFlag) != nullptr ? own : policy.spec, kFlag);
  });
}

// Where nobody sends a request, nothing can be asked about its sender.
void CheckSenders(const CheckedPolicy& policy, base::Arena& arena, FieldErrors& errors) {
  std::string prefix;
  if (policy.background) {
    prefix =
        "only select variables are allowed in background mode. Set spec.background=false to "
        "disable "
        "background mode for this policy rule: ";
  } else if (RunsOnUpdate(policy) && !Template::Compile(policy.spec, {}, arena).holes().empty()) {
    prefix =
        "only select variables are allowed in on policy update. Set "
        "spec.mutateExistingOnPolicyUpdate=false to disable update policy mode for this policy "
        "rule: ";
  } else {
    return;
  }
  const std::span<const Value> rules = doc::Items(policy.spec, "rules");
  const bool looks_at_variables = std::ranges::none_of(policy.decoded.rules, ChangesExisting);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const std::string path = Index("spec.rules", i);
    if (looks_at_variables) {
      const UserVariable variable = FindUserVariable(rules[i], arena);
      if (!variable.text.empty()) {
        return errors.Refused(Below(path, variable.path),
                              prefix + "variable " + variable.text + " is not allowed ");
      }
    }
    const std::string users = UsersOf(rules[i]);
    if (users.empty()) continue;
    std::string member = users;
    std::ranges::replace(member, '/', '.');
    return errors.Refused(Below(path, member), prefix + "invalid variable used at path: " +
                                                   Index("spec/rules", i) + "/" + users + " ");
  }
}

}  // namespace

bool IsOfElement(std::string_view name) {
  for (const std::string_view word : {"elementIndex", "element"}) {
    if (!name.starts_with(word)) continue;
    const std::string_view number = name.substr(word.size());
    return std::all_of(number.begin(), number.end(), base::IsDigit);
  }
  return false;
}

bool ReadsAttestation(std::string_view path) {
  return path.starts_with("/verifyImages/") &&
         (path.find("/conditions/") != std::string_view::npos ||
          path.find("/validate/deny") != std::string_view::npos);
}

std::vector<std::string_view> NamesDefinedBy(const model::Rule& rule) {
  return DefinedNames(rule).names;
}

std::string FieldPath(const Value& rule, std::string_view path) {
  std::vector<std::string> tokens;
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (path[i] == '/') {
      tokens.emplace_back();
    } else if (!tokens.empty()) {
      if (path[i] == '\\' && i + 1 < path.size() && path[i + 1] == '/') ++i;
      tokens.back() += path[i];
    }
  }
  return doc::RenderPath(doc::PointerToPath(rule, tokens));
}

std::string UserVariablePath(const Value& policy, base::Arena& arena) {
  const Value* spec = doc::Member(policy, "spec");
  const auto rules = spec == nullptr ? std::span<const Value>() : doc::Items(*spec, "rules");
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const UserVariable variable = FindUserVariable(rules[i], arena);
    if (!variable.text.empty()) return Below(Index("spec.rules", i), variable.path);
  }
  return {};
}

void CheckVariables(const CheckedPolicy& policy, base::Arena& arena, FieldErrors& errors) {
  CheckSenders(policy, arena, errors);
  if (!errors.empty()) return;
  const std::vector<model::Rule>& rules = policy.decoded.rules;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    std::string path;
    const std::string problem = RuleVariables(rules[i], policy.background).Find(arena, path);
    if (problem.empty()) continue;
    return errors.Refused(Below(Index("spec.rules", i), path), std::string(kInvalid) + problem);
  }
}

bool CheckElements(const CheckedRule& rule, FieldErrors& errors) {
  base::Arena arena;
  const Template whole = Template::Compile(rule.rule(), {}, arena);
  for (const Hole& hole : whole.holes()) {
    if (hole.expression == nullptr || hole.path.find("/foreach/") != std::string::npos ||
        std::ranges::none_of(hole.expression->root_members(), IsOfElement)) {
      continue;
    }
    errors.Refused(rule.PathOf(FieldPath(rule.rule(), hole.path)),
                   "variable '" + std::string(ExpressionOf(hole)) +
                       "' present outside of foreach at path " + std::string(hole.path));
    return true;
  }
  return false;
}

bool CheckContext(const CheckedRule& rule, FieldErrors& errors) {
  std::string problem;
  ForEachEntry(rule.decoded(), [&](const Value& entry) {
    if (problem.empty() && rule.policy.namespaced &&
        doc::Member(entry, "globalReference") != nullptr)
      problem = "globalReference is not allowed in namespaced policies";
    if (problem.empty()) problem = ContextEntries::ProblemOf(entry);
  });
  // Such a default is never used. Kyverno refuses it here, but not in the context of a loop.
  for (const Value& entry : doc::Items(rule.rule(), "context")) {
    const Value variable = doc::MapAt(entry, "variable");
    if (problem.empty() && doc::Member(variable, "default") != nullptr &&
        variable.StringAt("jmesPath").empty())
      problem = "a variable must define a default value only when a jmesPath expression is defined";
  }
  if (problem.empty() && rule.decoded().validate.cel &&
      !doc::Items(rule.rule(), "context").empty()) {
    problem = "context variables are not supported for CEL expressions in validate rules";
  }
  if (problem.empty()) return false;
  errors.Refused(rule.PathOf("context"), "path: " + rule.said() + ": " + problem);
  return true;
}

}  // namespace portcullis::policy::kyverno::classic
