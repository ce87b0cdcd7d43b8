#ifndef PORTCULLIS_MIGRATE_SURVEY_H_
#define PORTCULLIS_MIGRATE_SURVEY_H_

// Everything that a plan is made from, apart from the objects that policies match. One thread;
// reading blocks.

#include <string>
#include <vector>

#include "background/evaluator.h"
#include "controllers/requirements/requirements.h"
#include "controllers/selection.h"
#include "migrate/grants.h"
#include "migrate/installation.h"
#include "migrate/sleeping_policies.h"
#include "world/builder.h"

namespace portcullis::migrate {

// Of one exception: where it is, and whether it is a classic one.
struct ExceptionPlace {
  std::string ns;
  std::string description;
  bool is_classic = false;
};

struct Survey {
  // Both are borrowed. `the_found` has an admission controller.
  Survey(background::ClusterClient& the_client, const Installation& the_found)
      : client(the_client), found(the_found), kyverno(the_found.kyverno), grants(the_found) {}

  // Reads all but the policies, which depend on `exception_namespaces`.
  base::Result<void> Read();
  // Both are borrowed.
  void SetPolicies(world::Builder& built, const background::PolicyView& loaded);

  const background::Catalog& catalog() const { return *view->catalog; }
  Value DocumentOf(const background::PolicyEntry& policy) const;
  // Returns what one of `documents` needs of the installation, as for `create chart-values`.
  std::vector<controllers::Requirement> RequirementsOf(const Value& document) const;
  // Returns whether Kyverno has the flag --allowHTTPInNamespacedPolicies.
  bool KyvernoAllowsTenantsHttp() const;
  // Returns whether Kyverno lets this policy call services.
  bool KyvernoAllowsCallsOf(const Value& policy) const;
  bool IsOpenShift() const;
  // Whether a list of my-values.yaml has the item. Of `lookUp`, the namespace after `@` is ignored.
  bool OwnValuesList(std::string_view list, std::string_view item) const;

  background::ClusterClient& client;
  const Installation& found;
  const Kyverno& kyverno;
  base::Arena arena;
  Grants grants;
  std::string cluster_id;     // the UID of kube-system
  Value config;               // Kyverno's ConfigMap; null if it is missing
  Value own_values;           // my-values.yaml of the plan; null without one
  SleepingPolicies sleeping;  // none after the cut-over, when Portcullis runs them
  std::vector<Value> accounts;
  std::vector<Value> context_entries;
  std::vector<ExceptionPlace> exceptions;
  std::vector<std::string> exception_namespaces;
  controllers::Selection controllers;  // those that Kyverno runs
  controllers::Tuning tuning;          // as Kyverno's flags say

  world::Builder* builder = nullptr;
  const background::PolicyView* view = nullptr;
  std::vector<Value> documents;  // policies, bindings, exceptions and GlobalContextEntries
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SURVEY_H_
