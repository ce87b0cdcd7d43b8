#ifndef PORTCULLIS_MIGRATE_OBSERVED_LOG_H_
#define PORTCULLIS_MIGRATE_OBSERVED_LOG_H_

// Reads the requests that `serve --observe` has logged (src/server/observation.cc), and notes where
// the logs may lack some (docs/reference/migrate.md). The class is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/installation.h"

namespace portcullis::migrate {

// A request that Portcullis would have denied or changed, or could not evaluate.
struct ObservedRequest {
  std::string time;  // as the log has it
  std::int64_t time_seconds = 0;
  std::string uid;      // of the webhook call
  std::string outcome;  // "deny", "mutate" or "unknown"
  // The policies that caused the outcome, such as "Policy shop/no-latest", and those of them whose
  // failurePolicy is Ignore.
  std::set<std::string> policies;
  std::set<std::string> failing_open;
  std::string operation;
  bool is_dry_run = false;
  std::string kind;
  std::string group;
  std::string version;
  std::string resource;
  std::string sub_resource;
  std::string ns;
  std::string name;
  // It is empty if the API server had not yet given the object a UID.
  std::string object_uid;
  // These two are set only for an update that changes the object. `new_digest` is a
  // kube::ContentDigest, and is also empty for a Secret.
  std::string old_resource_version;
  std::string new_digest;

  // Returns a text such as "Deployment shop/web".
  std::string DescribeObject() const;
};

class ObservedLog {
 public:
  // Requests and gaps from before `since_seconds` are left out.
  explicit ObservedLog(std::int64_t since_seconds) : since_seconds_(since_seconds) {}

  // Adds a saved log. Text before a line's JSON, such as the name of its Pod, is ignored. It fails
  // if the text is not the log of an observing server.
  base::Result<void> AddFile(const std::string& path, std::string_view text);
  // Adds the logs of all replicas, including those from before their last restart. It blocks on the
  // API server, and fails if Portcullis does not observe.
  base::Result<void> AddReplicas(background::ClusterClient& client, const Portcullis& portcullis);

  const std::vector<ObservedRequest>& requests() const { return requests_; }
  // Returns a sentence for each place at which requests may be missing.
  const std::vector<std::string>& gaps() const { return gaps_; }
  // Returns the number of files or replicas.
  std::size_t sources() const { return sources_; }

 private:
  struct Extent {
    std::optional<std::int64_t> first_seconds;  // the time of the first line
    bool has_start = false;                     // the line with which a server begins to observe
    bool has_requests = false;
  };

  Extent AddText(const std::string& source, std::string_view text);
  void AddRequest(const Value& line, std::int64_t time_seconds);
  // Adds the log of a Pod's container, or of the one before it. Returns the time of its first line.
  std::optional<std::int64_t> AddContainer(background::ClusterClient& client, const Value& pod,
                                           bool is_previous);
  // `end_seconds` is when the gap ends, or nullopt if that is unknown.
  void AddGap(const std::string& text, std::optional<std::int64_t> end_seconds);

  const std::int64_t since_seconds_;
  std::size_t sources_ = 0;
  std::vector<ObservedRequest> requests_;
  std::set<std::string> call_uids_;
  // The position in `requests_` of each denied creation, by the UID of its object.
  std::map<std::string, std::size_t> creations_;
  std::vector<std::string> gaps_;
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OBSERVED_LOG_H_
