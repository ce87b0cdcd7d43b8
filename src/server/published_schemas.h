#ifndef PORTCULLIS_SERVER_PUBLISHED_SCHEMAS_H_
#define PORTCULLIS_SERVER_PUBLISHED_SCHEMAS_H_

// Keeps the cluster's OpenAPI documents up to date for the API groups in which policies merge
// objects, if neither a CRD nor our built-in tables have the schemas. Most clusters have no such
// group, and then nothing is read. If a document cannot be read again, its previous version stays
// in use.
//
// Use the class only on the event loop's thread, unless a method says otherwise.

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

// Adds to `groups` the API groups of the objects that the policy changes with an
// ApplyConfiguration. "*" stands for all groups.
void AddMergedGroups(const doc::Value& policy, std::set<std::string>& groups);

class PublishedSchemas {
 public:
  // `client` and `log` must outlive this object. The memory of the schemas is charged to `budget`.
  PublishedSchemas(kube::ApiClient& client, telemetry::Log& log,
                   std::shared_ptr<base::ByteBudget> budget);
  ~PublishedSchemas() { client_.Cancel(call_); }
  PublishedSchemas(const PublishedSchemas&) = delete;
  PublishedSchemas& operator=(const PublishedSchemas&) = delete;

  // Sets the API groups that have kinds without a CRD. If the cluster is newer than our built-in
  // tables, the built-in groups are added.
  void SetUnknownGroups(std::set<std::string> groups);

  // Sets the API groups in which policies merge objects, and returns the source of their schemas,
  // which may outlive this object. It waits briefly for the documents of new groups, so that a
  // policy's first request finds them. Call it from any thread except the event loop's.
  schema::ClusterSchemaSource Follow(const std::set<std::string>& merged);

 private:
  struct Shared;
  struct Listed {
    std::string path;
    std::string url;  // The document's URL in the index, which ends with a hash of its content.
  };

  void ReadIndex();
  void OnIndex(const kube::ApiAnswer& answer);
  void ReadNext();
  void OnDocument(const Listed& listed, const kube::ApiAnswer& answer);
  void StopWaiting();

  kube::ApiClient& client_;
  // These problems raise no alert, because most mutations need no schema, and one that does reports
  // its own error.
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_;
  const std::shared_ptr<Shared> shared_;
  net::Wakeup wakeup_;
  net::Timer next_round_;
  std::set<std::string> unknown_;
  kube::ApiClient::CallId call_ = 0;
  unsigned failed_rounds_ = 0;

  // A round reads the index, and then each document that has changed.
  std::set<std::string> needed_;  // the API groups that this round needs
  std::uint64_t request_ = 0;     // the value of Shared::requested when this round began
  std::deque<Listed> unread_;
  bool has_failed_ = false;  // if true, the next round starts early
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PUBLISHED_SCHEMAS_H_
