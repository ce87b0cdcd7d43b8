#ifndef PORTCULLIS_MIGRATE_QUERIES_H_
#define PORTCULLIS_MIGRATE_QUERIES_H_

// What a PromQL query needs of Kyverno. Pure functions.

#include <set>
#include <string>
#include <string_view>

namespace portcullis::migrate {

struct EngineNamespaces {
  std::string kyverno;
  std::string portcullis;
};

// Whether it reads a metric whose name starts with `kyverno_`.
bool ReadsKyvernoMetric(std::string_view query);

// What it uses of Kyverno that Portcullis lacks: metrics, labels, and matchers that fit Kyverno but
// not Portcullis. `targets` are the names of Kyverno's Services and Deployments.
std::set<std::string> MissingIn(std::string_view query, const std::set<std::string>& targets,
                                const EngineNamespaces& namespaces = {});

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_QUERIES_H_
