#ifndef PORTCULLIS_SERVER_PUBLISHED_SCHEMAS_H_
#define PORTCULLIS_SERVER_PUBLISHED_SCHEMAS_H_

// Follows the OpenAPI documents of the API groups that a policy merges into, and for which neither
// a CRD nor our tables suffice. Most clusters have no such group, and then nothing is read. A
// document that cannot be read again stays as it was.
//
// Thread of the loop, except where it says otherwise.

#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <string>

#include "base/byte_budget.h"
#include "doc/value.h"
#include "kube/api_client.h"
#include "schema/cluster_schemas.h"
#include "telemetry/complaints.h"

namespace portcullis::server {

// Adds the API groups of the objects that the policy changes with an ApplyConfiguration. "*" stands
// for all.
void AddMergedGroups(const doc::Value& policy, std::set<std::string>& groups);

class PublishedSchemas {
 public:
  // `client` and `log` are borrowed. The schemas are charged to `budget`.
  PublishedSchemas(kube::ApiClient& client, telemetry::Log& log,
                   std::shared_ptr<base::ByteBudget> budget);
  ~PublishedSchemas() { client_.Cancel(call_); }
  PublishedSchemas(const PublishedSchemas&) = delete;
  PublishedSchemas& operator=(const PublishedSchemas&) = delete;

  // The groups that have kinds without a CRD. If the cluster is newer than our tables, this adds
  // the built-in groups.
  void SetUnknownGroups(std::set<std::string> groups);

  // Any thread but that of the loop. Follows `merged` from now on, and waits a moment for the
  // documents of new groups, so that a policy's first request finds them. The result may outlive
  // this.
  schema::ClusterSchemaSource Follow(const std::set<std::string>& merged);

 private:
  struct Shared;
  struct Listed {
    std::string path;
    std::string url;  // in the index, where it ends with a hash of the content
  };

  void ReadIndex();
  void OnIndex(const kube::ApiAnswer& answer);
  void ReadNext();
  void OnDocument(const Listed& listed, const kube::ApiAnswer& answer);
  void StopWaiting();

  kube::ApiClient& client_;
  // They raise no alert: most mutations need no schema, and one that does fails by itself.
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_;
  const std::shared_ptr<Shared> shared_;
  net::Wakeup wakeup_;
  net::Timer next_round_;
  std::set<std::string> unknown_;
  kube::ApiClient::CallId call_ = 0;
  unsigned failed_rounds_ = 0;

  // A round reads the index, and then each document that has changed.
  std::set<std::string> needed_;  // groups
  std::uint64_t request_ = 0;     // Shared::requested when it began
  std::deque<Listed> unread_;
  bool has_failed_ = false;  // the next round comes early
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PUBLISHED_SCHEMAS_H_
