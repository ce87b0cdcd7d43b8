#ifndef PORTCULLIS_MIGRATE_SURVEY_H_
#define PORTCULLIS_MIGRATE_SURVEY_H_

// Holds everything that a plan is made from, apart from the objects that policies match. The class
// is not thread-safe, and Read blocks on the API server.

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

// Says where a PolicyException is, and whether it is a classic one.
struct ExceptionPlace {
  std::string ns;
  std::string description;
  bool is_classic = false;
};

struct Survey {
  // Borrows both arguments. `the_found` must have Kyverno's admission controller.
  Survey(background::ClusterClient& the_client, const Installation& the_found)
      : client(the_client), found(the_found), kyverno(the_found.kyverno), grants(the_found) {}

  // Reads everything but the policies, because loading those depends on `exception_namespaces`.
  base::Result<void> Read();
  // Borrows both arguments.
  void SetPolicies(world::Builder& built, const background::PolicyView& loaded);

  const background::Catalog& catalog() const { return *view->catalog; }
  Value DocumentOf(const background::PolicyEntry& policy) const;
  // Returns what one of `documents` needs of the installation, as for `create chart-values`.
  std::vector<controllers::Requirement> RequirementsOf(const Value& document) const;
  // Returns whether Kyverno has the flag --allowHTTPInNamespacedPolicies.
  bool KyvernoAllowsTenantsHttp() const;
  // Returns whether Kyverno lets this policy call services.
  bool KyvernoAllowsCallsOf(const Value& policy) const;
  // Returns which exceptions Portcullis will apply: those of `exception_namespaces`, unless
  // my-values.yaml chooses others.
  world::ExceptionSettings ChosenExceptionSettings() const;
  bool IsOpenShift() const;
  // Returns whether a list of my-values.yaml has the item. It ignores the `@NAMESPACE` of an entry
  // in `lookUp`.
  bool OwnValuesList(std::string_view list, std::string_view item) const;

  background::ClusterClient& client;
  const Installation& found;
  const Kyverno& kyverno;
  base::Arena arena;
  Grants grants;
  std::string cluster_id;     // the UID of kube-system
  Value config;               // Kyverno's ConfigMap; null if it is missing
  Value own_values;           // The plan's my-values.yaml. It is null if there is none.
  SleepingPolicies sleeping;  // It is empty after the cut-over, when Portcullis runs all policies.
  std::vector<Value> accounts;
  std::vector<Value> context_entries;
  std::vector<ExceptionPlace> exceptions;
  std::vector<std::string> exception_namespaces;  // the planned value, as in Kyverno
  controllers::Selection controllers;             // The controllers that Kyverno runs.
  controllers::Tuning tuning;                     // The settings that Kyverno's flags call for.

  world::Builder* builder = nullptr;
  const background::PolicyView* view = nullptr;
  std::vector<Value> documents;  // policies, bindings, exceptions and GlobalContextEntries
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SURVEY_H_
