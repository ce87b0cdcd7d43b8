#ifndef PORTCULLIS_PIPELINE_INPUTS_OPTIONS_H_
#define PORTCULLIS_PIPELINE_INPUTS_OPTIONS_H_

// What a run reads, and how it judges that, as plain values. Nothing here says how results are
// shown: that is up to the ResultSink and the Console.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "project/files/search.h"
#include "registry/options.h"

namespace portcullis::pipeline {

class ValidCrds;
struct Options;

// Finds, in any options, a member that names one file or several.
using PathMember = std::variant<std::string*, std::vector<std::string>*>;
using InputMember = PathMember (*)(Options&);
// As in `MemberOf<&Options::apply, &ApplyOptions::baseline>`.
template <auto... kMembers>
PathMember MemberOf(Options& options) {
  return &(options.*....*kMembers);
}

// What becomes of the API server's own validation: nothing, warnings, or failures.
enum class ValidateMode : std::uint8_t { kOff, kWarn, kStrict };

// How a command uses the evaluation that several share (Session). That code asks for these
// properties, and never which command runs.
struct Evaluation {
  bool has_policies = true;  // false: it needs none, and the results are about validity alone
  bool assumes_pss = false;  // without policies, it checks the baseline Pod Security Standards
  // Each document gets a verdict on its validity, also an exception, a CRD or an undecodable one.
  bool judges_documents = false;
  bool old_means_update = false;  // a manifest that has an old object is an UPDATE
  bool needs_bindings = false;    // as in a cluster, a native policy without one does nothing
  bool weighs_exceptions = true;  // if it sees a whole cluster
  bool checks_rivals = true;      // evaluates with each of several equally near definitions
  bool has_gate = false;          // its findings go to a Gate, which asks the baseline
  bool warns_of_pods = false;     // of workloads whose Pods would be rejected, without `check_pods`
  const char* baseline_scope = "apply";  // stored with its unchecked inputs and warnings
  const char* unread_hint = nullptr;     // for a manifest among the policies, if not the usual one
  const char* no_resources =
      "no resources given: pass them with -r, such as -r . for this directory";
};

// What a gate checks, accepts and changes.
struct ApplyOptions {
  bool all_violations = false;
  ValidateMode validate = ValidateMode::kOff;
  bool server_side = false;  // all manifests are deployed with server-side apply
  bool audit_warn = false;
  std::vector<std::string> why;  // policies whose decisions are explained beside the results
  bool explains_all = false;     // as if `why` named every policy
  int warn_exit_code = 0;
  bool warn_no_pass = false;
  bool fix = false;            // mutated objects are written back into their files
  bool dry_run = false;        // with `fix`: as a diff only
  bool post_renderer = false;  // all manifests are given back, mutated ones in place
  std::string baseline;        // file with old findings, which do not count
  bool update_baseline = false;
  bool allow_ignores = false;  // comments and annotations in manifests may excuse findings
  bool show_ignored = false;
  std::vector<std::string> schemas;  // locations of JSON Schemas
  bool from_cluster = false;         // take the version and the CRDs from the current cluster
  std::vector<std::string> fail_on;  // of project::kGapNames
  std::vector<std::string> accept;
};

// Of `scan` and `apply --cluster`.
struct ScanOptions {
  bool enabled = false;
  bool as_admission = false;  // `apply`: policies validate the mutated object, and rules generate
  bool cluster_policies = false;
  bool cluster_scoped_only = false;
  std::vector<std::string> namespaces;
  std::vector<std::string> names;
  std::string selector;
  std::uint32_t shard = 0;
  std::uint32_t shards = 1;
  std::string shard_by = "object";
  int page_size = 100;
  bool plan = false;
  bool compare_reports = false;
};

// The options of a run in one environment.
struct Options {
  Evaluation evaluation;

  // The inputs: files, directories, globs, or - for standard input.
  std::vector<std::string> policies;
  // Those of `policies` that follow `-r PATH` on the command line, and so may be meant as
  // resources.
  std::vector<std::string> after_resources;
  std::string pss;  // LEVEL[:VERSION] of the Pod Security Standards (pod_security.h)
  std::vector<std::string> exceptions;  // files with PolicyExceptions
  bool exceptions_within_resources = false;
  std::vector<std::string> payloads;  // documents of any form
  std::vector<std::string> http_payloads;
  std::vector<std::string> envoy_payloads;
  std::vector<std::string> resources;
  std::vector<std::string> params;
  std::vector<std::string> crds;
  std::vector<std::string> namespaces;
  std::vector<std::string> context_files;
  std::vector<std::string> targets;  // existing objects for policies that change such
  project::SearchOptions search;     // of folders
  std::string changed_since;  // a git revision: only files that have changed since are evaluated
  std::string config_file;    // the portcullis.yaml that was read; empty: none
  std::string environment;    // its name in that file; empty if the file has no environments
  std::vector<InputMember> inputs;  // all members that flags declare as inputs

  // The requests.
  int kubernetes = 0;  // the minor version; 0: not given
  std::string userinfo;
  std::string values_file;
  std::vector<std::string> set_values;  // KEY=VALUE
  std::string authorizer;  // allow, deny, no-opinion; empty: RBAC objects, else no opinion
  std::string operation = "CREATE";
  std::string old_file;
  std::string default_namespace;  // of objects that name none; empty: `default` is assumed
  bool defaulting = true;
  std::string now;  // RFC 3339; empty: the time of the machine
  registry::Options registry;

  // The cluster, and the settings of the server that runs there.
  std::string kubeconfig;
  std::string context;
  bool kyverno_compat = false;
  std::string kyverno_config = "kyverno/kyverno";
  std::vector<std::string> exception_namespaces;
  bool self_service_exceptions = false;
  std::vector<std::string> excluded_namespaces;  // beside those that are always left out

  // The results.
  bool strict = false;
  bool allow_empty = false;
  bool check_pods = false;             // the rejected Pod of a workload is a result of the workload
  bool verbose = false;                // lists what is counted otherwise
  bool quiet = false;                  // findings and errors only
  bool show_secrets = false;           // values of Secrets are not masked
  bool shows_objects = false;          // some output contains whole mutated objects
  std::string severity;                // findings of policies below it do not count
  std::vector<std::string> only;       // policies whose results count; empty: all
  std::string output_path;             // file or folder for mutated objects
  std::optional<bool> output_is_file;  // not set: the suffix of that path decides
  std::size_t threads = 0;             // 0: one for each processor

  std::shared_ptr<ValidCrds> valid_crds;  // shared with other runs of this process; may be null

  ApplyOptions apply;
  ScanOptions scan;
};

// The time that policies see and reports carry, in nanoseconds since 1970: `now`, else the clock of
// the machine.
std::int64_t RunTime(const Options& options);

// How many threads evaluate.
std::size_t ThreadCount(const Options& options);

// Every file and directory that the options name for the run to read.
std::vector<std::string> InputPathsOf(const Options& options);
// Those that one member names.
std::vector<std::string> PathsIn(PathMember member);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_OPTIONS_H_
