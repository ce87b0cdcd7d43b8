// Finds what a user must know before migrating from Kyverno, as far as the policies show it:
// documents that do not load, known differences, and rules that name Kyverno's service accounts.

#include "migrate/policy_findings.h"

#include <algorithm>

#include "analysis/effects.h"
#include "base/join.h"
#include "base/text.h"
#include "differences/facts.h"
#include "json/json.h"
#include "variables/scan.h"

namespace portcullis::migrate {
namespace {

using differences::Row;
using differences::SubjectOf;

void AddRow(const Row& row, std::string subject, std::string object, Findings& findings) {
  findings.Add({row.needs_attention ? Level::kAttention : Level::kNote, row.code,
                std::move(subject), row.message, &row},
               std::move(object));
}

// Returns an object that the matched policy applies to. For an exception, it returns an object of
// one of the policies that the exception names.
std::string ExampleOf(const differences::Match& match, const Examples& examples) {
  std::vector<std::string> subjects = StringsAt(match.rule, "exempts");
  subjects.push_back(match.subject());
  for (const std::string& subject : subjects) {
    if (const auto example = examples.find(subject); example != examples.end())
      return example->second;
  }
  return {};
}

// Returns whether a constant of a policy can stand for `name`. It can be a wildcard pattern, or
// whole parts of the name between colons and hyphens, or a regular expression that begins with such
// parts.
bool StandsFor(std::string_view constant, std::string_view name) {
  if (base::WildcardMatch(constant, name)) return true;
  if (constant.starts_with('^')) constant.remove_prefix(1);
  const std::size_t special = constant.find_first_of("$([\\");
  constant = constant.substr(0, std::min({special, constant.find(".*"), constant.find(".+")}));
  const auto is_edge = [&](std::size_t at) {
    return at == 0 || at == name.size() || std::string_view(":-").contains(name.substr(at, 1)) ||
           std::string_view(":-").contains(name.substr(at - 1, 1));
  };
  for (std::size_t at = name.find(constant); !constant.empty() && at != name.npos;
       at = name.find(constant, at + 1)) {
    if (is_edge(at) && is_edge(at + constant.size())) return true;
  }
  return false;
}

// Works out whether a rule names the accounts or roles of only one of the two engines.
class NameCheck {
 public:
  explicit NameCheck(const Identities& identities) : identities_(identities) {}

  // Notes that the rule compares the field at `path` with `constant`.
  void Add(std::string_view path, std::string_view constant) {
    const bool is_theirs = Names(path, constant, identities_.kyverno_namespace,
                                 identities_.accounts, identities_.roles);
    const bool is_ours = Names(path, constant, identities_.own_namespace,
                               {"portcullis-controllers"}, {"portcullis-controllers"});
    names_kyverno_ = names_kyverno_ || (is_theirs && !is_ours);
    names_portcullis_ = names_portcullis_ || (is_ours && !is_theirs);
  }

  void AddRule(const analysis::Rule& rule) {
    for (const auto& [path, read] : rule.reads) {
      for (const std::string& constant : read.constants) Add(path, constant);
    }
    const bool binds =
        rule.products.contains("RoleBinding") || rule.products.contains("ClusterRoleBinding");
    for (const std::string& constant : rule.constants) {
      if (constant.starts_with("system:serviceaccount:")) Add(kUser, constant);
      if (constant.starts_with("system:serviceaccounts:")) Add(kGroups, constant);
      if (binds) Add("object/subjects/name", constant);
    }
  }

  void AddConfig(const Value& data) {
    for (const auto& [key, path] : {std::pair{"excludeUsernames", kUser},
                                    {"excludeGroups", kGroups},
                                    {"excludeRoles", "request/roles"},
                                    {"excludeClusterRoles", "request/clusterRoles"}}) {
      for (const std::string& item : CommaItems(data.StringAt(key)))
        Add(path, std::string_view(item).substr(item.starts_with('!') ? 1 : 0));
    }
    base::Arena arena;
    const Value conditions = json::Parse(data.StringAt("matchConditions"), arena).value_or({});
    const Value document = MapWithoutUnset(
        arena, {{"spec", MapWithoutUnset(arena, {{"matchConditions", conditions}})}});
    for (const analysis::Rule& rule : analysis::RulesOf(document)) AddRule(rule);
  }

  bool names_only_kyverno() const { return names_kyverno_ && !names_portcullis_; }

 private:
  static constexpr std::string_view kUser = "request/userInfo/username";
  static constexpr std::string_view kGroups = "request/userInfo/groups";

  static bool Names(std::string_view path, std::string_view constant, const std::string& ns,
                    const std::vector<std::string>& accounts,
                    const std::vector<std::string>& roles) {
    const auto any = [&](const std::vector<std::string>& names, const std::string& prefix) {
      return std::ranges::any_of(
          names, [&](const std::string& name) { return StandsFor(constant, prefix + name); });
    };
    const auto is_one_of = [&](const std::vector<std::string>& names) {
      return std::ranges::any_of(names, [&](const std::string& name) {
        return base::WildcardMatch(constant, name) || constant == ns + ":" + name;
      });
    };
    if (path == kUser) return any(accounts, "system:serviceaccount:" + ns + ":");
    if (path == kGroups) return any({ns}, "system:serviceaccounts:");
    if (path == "serviceAccountNamespace") return base::WildcardMatch(constant, ns);
    if (path == "serviceAccountName" || path == "object/subjects/name") return is_one_of(accounts);
    return (path == "request/roles" || path == "request/clusterRoles") && is_one_of(roles);
  }

  const Identities& identities_;
  bool names_kyverno_ = false;
  bool names_portcullis_ = false;
};

}  // namespace

std::string FirstErrorOf(const world::PolicySource& source) {
  if (source.report.errors.empty()) return "its kind or version is not supported";
  const base::Error& error = source.report.errors.front();
  return (error.path.empty() || error.message.starts_with(error.path + ": ") ? ""
                                                                             : error.path + ": ") +
         error.message.substr(0, error.message.find('\n'));
}

bool IsKyvernoDocument(const world::PolicySource& source) {
  return source.document.api_version.contains("kyverno.io/");
}

base::Result<void> FindInPolicies(const differences::Finder& finder,
                                  std::span<const world::PolicySource> sources,
                                  const Examples& examples, Findings& findings, bool is_verbose,
                                  const differences::SingleVersionKinds& single) {
  std::vector<Value> documents;
  for (const world::PolicySource& source : sources) {
    if (!IsKyvernoDocument(source)) continue;
    const Value& document = source.document.root;
    if (source.loaded) {
      documents.push_back(document);
    } else if (source.document.kind == "PolicyException") {
      findings.Attention("exception-broken", SubjectOf(document),
                         "it is invalid, so it exempts nothing: " + FirstErrorOf(source));
    } else {
      findings.Attention(
          "policy-broken", SubjectOf(document),
          "Portcullis cannot load it, which blocks the cut-over: " + FirstErrorOf(source));
    }
  }
  base::Arena arena;
  PC_ASSIGN(const std::vector<differences::Match> matches, finder.Find(documents, arena, single));
  for (const differences::Match& match : matches) {
    const Row& row = *match.row;
    if (row.is_harmless() && !is_verbose) continue;
    for (const std::string& detail : match.details) AddRow(row, match.subject(), detail, findings);
    if (!match.details.empty()) continue;
    if (row.lists_policies) {
      AddRow(row, row.subject, match.subject(), findings);
    } else {
      AddRow(row, match.subject(), ExampleOf(match, examples), findings);
    }
  }
  return {};
}

void AddDifference(std::string_view id, std::string subject, std::string object,
                   Findings& findings) {
  AddRow(differences::Table::BuiltIn().At(id), std::move(subject), std::move(object), findings);
}

void FindTemplates(const Value& config_map, const std::vector<world::Reader>& readers,
                   Findings& findings) {
  const auto has_variable = [](const doc::MapEntry& entry) {
    return entry.value.is_string() && variables::HasHoles(entry.value.as_string());
  };
  if (std::ranges::none_of(MapAt(config_map, "data").as_map(), has_variable)) return;
  for (const world::Reader& reader : readers)
    AddDifference("templates-in-config-maps", reader.ToString(), Describe(config_map), findings);
}

void FindBlindPatches(const Value& policy, Findings& findings) {
  for (const analysis::Rule& rule : analysis::RulesOf(policy)) {
    // A rule with targets is not applied twice, because only one engine at a time runs such rules.
    if (rule.type != analysis::Type::kMutateExisting &&
        analysis::RepetitionOf(rule) == analysis::Repetition::kAlways)
      findings.Attention(
          "not-idempotent", SubjectOf(policy),
          "it changes a list, and no condition reads that list. " + std::string(kRepeatedChange));
  }
}

void FindServiceCalls(const Value& policy, Findings& findings) {
  const analysis::Outside uses = analysis::OutsideOf(policy);
  if (uses.has_unknown_host)
    findings.Attention("service-unknown", SubjectOf(policy),
                       "only a request tells which host it calls; copy allowHTTP to "
                       "my-values.yaml, and add the hosts");
  if (!uses.hosts.empty())
    findings.Attention("service-call", SubjectOf(policy),
                       "it calls " + base::Join(uses.hosts) +
                           ", which allowHTTP allows. Check that the service accepts calls from "
                           "the namespace of Portcullis, without a service account token");
}

void FindNamedAccounts(const Value& document, const Identities& identities, Findings& findings) {
  std::vector<NameCheck> checks;
  if (document.StringAt("kind") == "ConfigMap") {
    checks.emplace_back(identities).AddConfig(MapAt(document, "data"));
  } else {
    for (const analysis::Rule& rule : analysis::RulesOf(document))
      checks.emplace_back(identities).AddRule(rule);
  }
  if (std::ranges::none_of(checks, &NameCheck::names_only_kyverno)) return;
  findings.Attention("account-named", SubjectOf(document),
                     "it names an account or role of Kyverno. The controllers will run as "
                     "system:serviceaccount:" +
                         identities.own_namespace + ":portcullis-controllers; name that as well");
}

}  // namespace portcullis::migrate
