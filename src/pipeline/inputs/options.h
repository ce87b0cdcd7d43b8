#ifndef PORTCULLIS_PIPELINE_INPUTS_OPTIONS_H_
#define PORTCULLIS_PIPELINE_INPUTS_OPTIONS_H_

// The options that say what a run reads and how it judges the inputs. They are plain values. How
// results are shown is up to the ResultSink and the Console.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "project/files/search.h"
#include "registry/options.h"

namespace portcullis::pipeline {

class ValidCrds;
struct Options;

// A PathMember points to a member of Options that names one or more files. An InputMember returns
// that member for a given Options object.
using PathMember = std::variant<std::string*, std::vector<std::string>*>;
using InputMember = PathMember (*)(Options&);
// Implements an InputMember for a possibly nested member, for example `MemberOf<&Options::apply,
// &ApplyOptions::baseline>`.
template <auto... kMembers>
PathMember MemberOf(Options& options) {
  return &(options.*....*kMembers);
}

// Selects whether the API server's own validation is skipped, gives warnings, or gives failures.
enum class ValidateMode : std::uint8_t { kOff, kWarn, kStrict };

// Describes how a command uses Session, the evaluation code that several commands share. Session
// looks at these properties, and never at which command is running.
struct Evaluation {
  // If false, the command needs no policies, and its results are only about the objects' validity.
  bool has_policies = true;
  // If true, a run without policies checks the baseline Pod Security Standards.
  bool assumes_pss = false;
  // If true, every document gets a validation result, even an exception, a CRD or a document that
  // cannot be decoded.
  bool judges_documents = false;
  bool old_means_update = false;  // a manifest that has an old object is an UPDATE
  // If true, a native policy without a binding does nothing, as in a cluster.
  bool needs_bindings = false;
  // If true, and the run sees a whole cluster, a PolicyException counts as used only for objects
  // that would fail without it.
  bool weighs_exceptions = true;
  // If true, and a lookup finds several equally near definitions of an object, the manifest is
  // evaluated with each of them.
  bool checks_rivals = true;
  bool has_gate = false;  // If true, findings go to a Gate, which applies the baseline.
  // If true, the run warns about workloads whose Pods would be rejected, even without `check_pods`.
  bool warns_of_pods = false;
  // The scope under which the baseline stores this command's unchecked inputs and warnings.
  const char* baseline_scope = "apply";
  // If set, replaces the usual hint for a manifest that is found among the policies.
  const char* unread_hint = nullptr;
  const char* no_resources =
      "no resources given: pass them with -r, such as -r . for this directory";
};

// The options that say what `apply`, `validate` and `scan` check, accept and change.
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
  bool dry_run = false;        // with `fix`, only print a diff
  bool post_renderer = false;  // print all manifests, with mutations applied
  std::string baseline;        // file with old findings, which do not count
  bool update_baseline = false;
  bool allow_ignores = false;  // comments and annotations in manifests may excuse findings
  bool show_ignored = false;
  std::vector<std::string> schemas;  // locations of JSON Schemas
  bool from_cluster = false;         // take the version and the CRDs from the current cluster
  std::vector<std::string> fail_on;  // classes from project::kGapNames
  std::vector<std::string> accept;
};

// The options of `scan` and `apply --cluster`.
struct ScanOptions {
  bool enabled = false;
  // True for `apply`, where policies validate the mutated object and generate rules run.
  bool as_admission = false;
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
  // The entries of `policies` that follow `-r PATH` on the command line. The user may have meant
  // them as resources.
  std::vector<std::string> after_resources;
  std::string pss;  // LEVEL[:VERSION] of the Pod Security Standards (pod_security.h)
  std::vector<std::string> exceptions;  // files with PolicyExceptions
  bool exceptions_within_resources = false;
  // Files among the policies that no build includes, and whose validations must not count either.
  std::set<std::string> left_out_policies;
  std::vector<std::string> payloads;  // documents of any form
  std::vector<std::string> http_payloads;
  std::vector<std::string> envoy_payloads;
  std::vector<std::string> resources;
  std::vector<std::string> params;
  std::vector<std::string> crds;
  std::vector<std::string> namespaces;
  std::vector<std::string> context_files;
  std::vector<std::string> targets;  // existing objects for mutate-existing policies
  project::SearchOptions search;     // how directories are searched
  std::string changed_since;  // a git revision: only files that have changed since are evaluated
  std::string config_file;    // the portcullis.yaml that was read, if any
  // The environment's name in `config_file`. It is empty if the file has no environments.
  std::string environment;
  std::vector<InputMember> inputs;  // all members that flags declare as inputs

  // The following options describe the simulated admission requests.
  int kubernetes = 0;  // the minor version, or 0 if not given
  std::string userinfo;
  std::string values_file;
  std::vector<std::string> set_values;  // KEY=VALUE
  // The authorizer's answer: allow, deny or no-opinion. If empty, RBAC objects among the inputs
  // decide, and without them it has no opinion.
  std::string authorizer;
  std::string operation = "CREATE";
  std::string old_file;
  // The namespace of objects that name none. If empty, `default` is assumed.
  std::string default_namespace;
  bool defaulting = true;
  std::string now;  // an RFC 3339 time; if empty, the system clock is used
  registry::Options registry;

  // The cluster, and the settings of the server that runs there.
  std::string kubeconfig;
  std::string context;
  bool kyverno_compat = false;
  std::string kyverno_config = "kyverno/kyverno";
  std::vector<std::string> exception_namespaces;
  bool self_service_exceptions = false;
  // Namespaces to exclude in addition to those that are always excluded.
  std::vector<std::string> excluded_namespaces;

  // The following options control the results.
  bool strict = false;
  bool allow_empty = false;
  bool check_pods = false;             // the rejected Pod of a workload is a result of the workload
  bool verbose = false;                // list items instead of only counting them
  bool quiet = false;                  // findings and errors only
  bool show_secrets = false;           // values of Secrets are not masked
  bool shows_objects = false;          // some output contains whole mutated objects
  bool lists_all_exceptions = false;   // some output names each exception that does not apply
  std::string severity;                // findings of less severe policies do not count
  std::vector<std::string> only;       // If not empty, only the results of these policies count.
  std::string output_path;             // file or folder for mutated objects
  std::optional<bool> output_is_file;  // if unset, the suffix of `output_path` decides
  std::size_t threads = 0;             // 0 means one thread for each processor

  std::shared_ptr<ValidCrds> valid_crds;  // shared with other runs of this process; may be null

  ApplyOptions apply;
  ScanOptions scan;
};

// Returns the time that policies see and reports carry, in nanoseconds since 1970. It is
// `options.now` if given, and otherwise the system clock.
std::int64_t RunTime(const Options& options);

// Sets the Kubernetes version and the default namespace of the process to those of the options.
// Call it before loading or evaluating an environment. A live cluster keeps its own version.
void TargetClusterOf(const Options& options);

// Returns the number of threads that evaluate manifests.
std::size_t ThreadCount(const Options& options);

// Returns every file and directory that the options name as an input of the run.
std::vector<std::string> InputPathsOf(const Options& options);
// Returns the paths that one member of Options holds.
std::vector<std::string> PathsIn(PathMember member);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_OPTIONS_H_
