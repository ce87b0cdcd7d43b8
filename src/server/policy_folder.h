#ifndef PORTCULLIS_SERVER_POLICY_FOLDER_H_
#define PORTCULLIS_SERVER_POLICY_FOLDER_H_

// Policies from files and from a cluster, read again and again while a server runs.
//
//   PolicyFolder folder({"policies"}, {});
//   LoadedPolicies loaded = folder.Load();     // at the start, and whenever something changed
//
// What is loaded is one state of all files: when they change while they are read, they are read
// once more. A policy that cannot be used is replaced by its own last version that could, and all
// others move on. If there is none, its failurePolicy decides (stand_in.h). A policy whose file is
// gone is gone, too; one whose file cannot be read is kept. Of several policies of one name the one
// that is in force stays in force, as long as it stands where it stood; at the start that is the
// first one, and files come before the cluster. So nobody lifts a policy by writing another one.
//
// Only what has changed is compiled.
//
// One thread. What is loaded owns all that it needs.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "background/catalog.h"
#include "base/error.h"
#include "engine/policy_set.h"
#include "engine/snapshot.h"
#include "input/document.h"
#include "lookup/look_ups.h"
#include "server/cluster_source.h"
#include "server/crd_schemas.h"
#include "server/parsed_objects.h"
#include "server/routing.h"
#include "server/settings.h"
#include "webhooks/generate.h"

namespace portcullis::server {

// A policy, binding or exception that cannot be used as it is written now, or a whole file (of the
// kind `file`) in which nobody knows what there is.
struct BrokenPolicy {
  enum class Instead : std::uint8_t {
    kOldVersion,  // the last version that could be used is in force
    kRefusal,     // the requests that it would match are refused
    kNothing,     // requests pass without it
    kNamesake,    // another policy of its name is in force
  };
  std::string kind;
  std::string ns;
  std::string name;
  base::Error error;
  Instead instead = Instead::kNothing;
};

// What that means for requests: "its last good version is in force".
std::string_view InsteadText(const BrokenPolicy& broken);

// All that evaluating a request needs.
struct ServedPolicies {
  std::shared_ptr<const engine::Snapshot> snapshot;
  const world::DocumentKyvernoContext* files = nullptr;  // the lookups of the snapshot
  // The policies and bindings that are in force as written, without exceptions and stand-ins.
  std::shared_ptr<const std::vector<std::shared_ptr<const engine::SetDocument>>> documents;
  std::shared_ptr<const Routing> routing;
  std::shared_ptr<const background::Catalog> catalog;
  std::shared_ptr<const Settings> settings;
  bool has_secrets = false;  // policies may read Secrets
  // Null without a cluster.
  std::shared_ptr<const lookup::Cache> cache;
  std::shared_ptr<const CrdSchemas> schemas;
  std::shared_ptr<const controllers::LoadedState> for_controllers;
};

struct LoadedPolicies : ServedPolicies {
  std::vector<BrokenPolicy> broken;
  input::Diagnostics diagnostics;  // all that there is to say, also about those above
  std::vector<std::string> idle;   // Catalog::Idle
  // Policies whose label asks for no reports: "ClusterPolicy\n\nadd-network-policy".
  std::set<std::string, std::less<>> unreported;
  std::set<std::string> merged_groups;  // see AddMergedGroups
  std::vector<std::string> folders;     // in which a change may change what is loaded
  std::uint64_t epoch = 0;              // of ClusterPolicies
  // What policies read of the cluster in vain: their failurePolicy decides.
  std::vector<lookup::Unreadable> unreadable;
  bool has_new_objects = false;  // something in the cluster has changed
  bool waits = false;            // for the cluster: there is no snapshot yet
  std::string missing;           // a file or folder with policies: without it nothing was loaded
  std::size_t compiled = 0;      // documents that were not known before
};

struct FolderOptions {
  std::vector<std::string> paths = {};       // files and folders
  std::vector<std::string> exceptions = {};  // namespaces whose PolicyExceptions count; `*` for all
  bool self_service = false;                 // the others count as those of tenants
  // Whether Kyverno's policies count as if their failurePolicy were Ignore.
  bool ignores_failures = false;
  std::vector<lookup::AllowedLookUp> look_ups = {};  // what policies may ask the cluster for
  // Where the webhooks are, if their configurations are asked for (own_webhooks.h).
  std::optional<webhooks::WebhookTarget> target = {};
  bool cached_look_ups = false;
  bool secret_parameters = false;
  webhooks::RequestFilter filter = {};
  controllers::Selection controllers = {};
  bool kyverno_compat = false;
  bool stops_predicting = false;  // --predict-kyverno=false
};

class PolicyFolder {
 public:
  // `cluster` is borrowed and may be null.
  explicit PolicyFolder(FolderOptions options, ClusterSource* cluster = nullptr)
      : options_(std::move(options)), cluster_(cluster) {}

  LoadedPolicies Load();

  // Whether files came, went or were written since they were loaded, as far as their sizes and
  // times tell.
  bool HasChanged() const;

 private:
  // A policy as it was loaded, or what takes its place.
  struct Version {
    std::string text;  // JSON
    std::string file;
  };
  // The last version of a policy that has loaded.
  struct GoodVersion {
    std::shared_ptr<const engine::SetDocument> compiled;
    std::string file;

    Version Written() const;
  };
  using GoodVersions = std::map<std::string, GoodVersion, std::less<>>;
  struct Attempt;
  using Versions = std::map<std::string, Version, std::less<>>;

  LoadedPolicies Read(const ClusterPolicies& cluster);
  void AddObjects(lookup::Cache cache, LoadedPolicies& loaded);
  std::vector<std::string> Stamps() const;
  bool Build(const std::vector<input::Document>& documents, const ClusterObjects& objects,
             Attempt& attempt, LoadedPolicies& loaded);
  void Replace(const input::Document& document, base::Error error, Attempt& attempt);
  void KeepUnreadable(const std::vector<const input::Document*>& readable,
                      const input::Diagnostics& problems, Attempt& attempt) const;
  void LeaveOutNamesakes(std::vector<input::Document>& documents, Attempt& attempt) const;

  FolderOptions options_;
  ClusterSource* cluster_;
  std::vector<std::string> stamps_;  // of the files that were loaded
  GoodVersions good_;                // by world::KeyOfPolicy
  engine::KnownDocuments known_;
  ParsedObjects parsed_;
  // The discarded sets of the last load, which keep its invalid documents in `known_`.
  std::vector<std::shared_ptr<const engine::PolicySet>> drafts_;

  // Of the cluster: policies stay compiled while only what they read changes.
  ClusterPolicies policies_;
  LoadedPolicies compiled_;  // without objects of the cluster

  std::shared_ptr<const std::vector<lookup::AllowedLookUp>> allowed_;  // as Cache::allowed
  lookup::WantedObjects wanted_;
  std::shared_ptr<const lookup::Cache> cache_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_FOLDER_H_
