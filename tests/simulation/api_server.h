#ifndef PORTCULLIS_TESTS_SIMULATION_API_SERVER_H_
#define PORTCULLIS_TESTS_SIMULATION_API_SERVER_H_

// A Kubernetes API server in memory. It aborts on any request that it does not model, and
// contract.py compares what it does model with a real one. All values live as long as the server.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/api_resources.h"
#include "background/cluster/objects.h"
#include "base/arena.h"
#include "doc/value.h"
#include "match/request.h"

namespace portcullis::simulation {

inline constexpr std::string_view kControllersUser = "system:serviceaccount:portcullis:portcullis";
inline constexpr const char* kApplyPatch = "application/apply-patch+yaml";

struct Request {
  std::string method = "GET";
  std::string target;  // path and query
  std::string body = {};
  std::string user = "ann";  // also its field manager, unless the query names one
  std::string content_type = "application/merge-patch+json";  // of a PATCH
  std::string accept = {};
  int replica = -1;           // that has sent it
  std::uint64_t sent_at = 0;  // milliseconds

  bool IsServerSideApply() const { return method == "PATCH" && content_type == kApplyPatch; }
};

struct Response {
  int status = 200;
  doc::Value object = {};

  bool ok() const { return status < 300; }
};

// One stored change of an object.
struct Write {
  std::int64_t version = 0;
  std::uint64_t time = 0;  // milliseconds
  Request request;
  const background::ApiResource* resource = nullptr;
  std::string subresource;
  doc::Value before;  // null: it is created
  doc::Value after;   // null: it is deleted

  const doc::Value& object() const { return after.is_null() ? before : after; }
  // "secrets/shop/web".
  std::string Key() const;
};

bool HasFinalizers(const doc::Value& object);

class ApiServer {
 public:
  // What a path and a query select.
  struct Selection {
    const background::ApiResource* resource = nullptr;
    std::string ns, name, subresource;
    std::string label;  // "key" or "key=value"
    bool is_metadata_only = false;
    bool is_collection = false;  // `name` then comes from a field selector
    std::map<std::string, std::string> query;

    bool Has(const doc::Value& object) const;
    std::string Option(const std::string& option) const;
  };
  struct Watch {
    Selection selection;
    std::int64_t version = 0;  // it has shown all changes up to here
    std::uint64_t milliseconds = 0;
  };

  ApiServer();

  // Blocks if `admit` does.
  Response Handle(const Request& request);
  Selection Select(const Request& request) const;
  // Nullopt: the request is no watch.
  std::optional<Watch> WatchOf(const Request& request) const;
  // The next events, one on each line. They are an error if the history has expired.
  std::string Events(Watch& watch);
  void ExpireHistory() { oldest_version_ = version_; }
  // Stores an object as it is, with its UID, resourceVersion and managedFields.
  void Load(const doc::Value& object);

  // Returns the header `Date` of an answer that is sent now.
  static std::string Date();

  // Null: it does not exist. `key` is as Write::Key.
  doc::Value Find(const std::string& key) const;
  const std::map<std::string, doc::Value>& objects() const { return objects_; }
  const std::vector<Write>& log() const { return log_; }
  std::string PathOf(const doc::Value& object) const;
  doc::Value Parse(std::string_view json);
  base::Arena& arena() { return arena_; }

  // A new object after mutating admission.
  struct Mutated {
    doc::Value object;
    // The managedFields are dated back by this time, as if admission had taken that much longer.
    std::chrono::seconds extra_time{0};
  };
  // The mutating webhooks for creations. They may block, and may rename the object.
  std::function<Mutated(const doc::Value& object)> mutate;
  // The admission webhooks. False rejects the request.
  std::function<bool(const match::AdmissionRequest&)> admit;
  std::function<void(const Write&)> on_write;
  // Serves one more resource, as if its CRD had been installed.
  void AddResource(const background::ApiResource& resource) {
    resources_.push_back(resource);
    discovery_.clear();
  }

 private:
  const background::ApiResource& ResourceOf(const doc::Value& object) const;
  doc::Value Discovery(bool is_core);
  Response List(const Selection& selection);
  Response Create(const Request& request, const Selection& selection);
  Response Update(const Request& request, const Selection& selection);
  Response Apply(const Request& request, const Selection& selection);
  Response Delete(const Request& request, const Selection& selection);
  Response Finalize(const Request& request, const Selection& selection);
  // The object that a write of `given` makes of `before`, without its managedFields.
  doc::Value Updated(const Selection& selection, const doc::Value& before, const doc::Value& given);
  doc::Value Normalized(const Selection& selection, doc::Value object);
  doc::Value ScaleOf(const doc::Value& object);
  bool Admits(const Request& request, const Selection& selection, const doc::Value& before,
              const doc::Value& after, const doc::Value& options);
  // `written_at` is the time for managedFields. If it is empty, the current time is used.
  Response Store(const Request& request, const Selection& selection, const doc::Value& before,
                 doc::Value after, std::string_view written_at = {});
  doc::Value Shown(const Selection& selection, const doc::Value& object);
  Response Failure(int status, std::string_view reason, std::string_view name = {});
  std::string_view Timestamp(std::int64_t seconds = std::time(nullptr));

  base::Arena arena_;
  std::deque<background::ApiResource> resources_;  // writes point to them
  std::map<std::string, doc::Value> objects_;
  std::set<std::string> deleted_namespaces_;  // all others count as existing
  std::vector<Write> log_;
  std::int64_t version_ = 1;
  std::int64_t oldest_version_ = 0;
  std::uint64_t serial_ = 0;  // of UIDs
  // By `continue` token, the rest of a list and its resourceVersion.
  std::map<std::string, std::pair<std::vector<doc::Value>, std::int64_t>> pages_;
  std::map<bool, doc::Value> discovery_;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_API_SERVER_H_
