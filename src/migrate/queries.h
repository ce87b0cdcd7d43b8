#ifndef PORTCULLIS_MIGRATE_QUERIES_H_
#define PORTCULLIS_MIGRATE_QUERIES_H_

// Finds what a PromQL query needs of Kyverno. The functions are pure.

#include <set>
#include <string>
#include <string_view>

namespace portcullis::migrate {

struct EngineNamespaces {
  std::string kyverno;
  std::string portcullis;
};

// Returns whether the query reads a metric whose name starts with `kyverno_`.
bool ReadsKyvernoMetric(std::string_view query);

// Returns what the query uses of Kyverno and Portcullis lacks: metrics, labels, and label matchers
// that match only Kyverno. `targets` are the names of Kyverno's Services and Deployments.
std::set<std::string> MissingIn(std::string_view query, const std::set<std::string>& targets,
                                const EngineNamespaces& namespaces = {});

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_QUERIES_H_
