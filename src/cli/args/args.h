#ifndef PORTCULLIS_CLI_ARGS_ARGS_H_
#define PORTCULLIS_CLI_ARGS_ARGS_H_

// The command line as plain values.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <map>
#include "controllers/selection.h"
#include "project/files/search.h"
#include "project/git/git_sources.h"
#include "registry/options.h"

namespace portcullis::cli {

// Of `serve`; texts of durations are as Go writes them: 500ms, 1m30s.
struct ServeArgs {
  std::string kubeconfig;
  std::string context;
  bool in_cluster = false;
  std::vector<std::string> look_ups;
  bool cached_look_ups = false;
  registry::Options registry;
  bool kyverno_compat = false;
  std::string kyverno_config = "kyverno/kyverno";
  std::string kyverno_namespace;
  std::vector<std::string> controllers;
  std::string controllers_role = "both";
  std::string resync_interval = "1h";
  std::string deletion_grace_period = "10m";
  controllers::Tuning tuning;
  std::string resource_filters, exclude_usernames, exclude_groups, exclude_roles,
      exclude_cluster_roles;
  std::size_t memory_limit = 0;
  std::string native = "skip";  // or evaluate
  std::string service;          // that is registered: NAMESPACE/NAME[:PORT]
  std::string webhook_owner;
  std::string certificate_life = "8760h";
  std::vector<std::string> exception_namespaces;
  bool self_service_exceptions = false;
  bool ignore_failures = false;
  bool observe = false;
  std::string listen = "0.0.0.0:9443";
  std::string certificate;
  std::string key;
  std::string write_certificate;
  std::string log_format;
  std::string client_timeout = "10s";
  std::string max_wait = "20ms";
  std::string shutdown_delay = "5s";
  std::size_t threads = 0;
  std::size_t max_body = std::size_t{8} << 20;
  std::size_t max_connections = 10'000;
};

// Results of `apply` in a file.
struct ResultFile {
  std::string format;
  std::string path;
};

// What becomes of the API server's own validation: nothing, warnings, or failures.
enum class ValidateMode : std::uint8_t { kOff, kWarn, kStrict };

// How a command uses the evaluation that several share (cli/run). That code asks for these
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
  const char* baseline_scope = "apply";  // stored with its unchecked inputs and warnings
  const char* unread_hint = nullptr;     // for a manifest among the policies, if not the usual one
  const char* no_resources =
      "no resources given: pass them with -r, such as -r . for this directory";
};

struct ApplyArgs {
  bool all_violations = false;
  bool generate_exceptions = false;
  bool exempts_containers = false;  // the generated exceptions
  std::string exception_ttl = "720h";
  ValidateMode validate = ValidateMode::kOff;
  bool server_side = false;  // all manifests are deployed with server-side apply
  bool audit_warn = false;
  bool show_passes = false;
  std::vector<std::string> why;  // policies whose decisions are explained beside the results
  int warn_exit_code = 0;
  bool warn_no_pass = false;
  bool quiet_headings = false;  // Kyverno's -i: mutated objects alone, to be piped
  bool fix = false;             // mutated objects are written back into their files
  bool dry_run = false;         // with `fix`: as a diff only
  bool post_renderer = false;   // all manifests are given back, mutated ones in place
  std::string baseline;         // file with old findings, which do not count
  bool update_baseline = false;
  bool allow_ignores = false;  // comments and annotations in manifests may excuse findings
  bool show_ignored = false;
  std::vector<std::string> schemas;  // locations of JSON Schemas
  bool from_cluster = false;         // take the version and the CRDs from the current cluster
  std::vector<std::string> fail_on;  // of project::kGapNames
  std::vector<std::string> accept;
};

// Of `scan` and `apply --cluster`. The flags that `serve` has too are in ServeArgs.
struct ScanArgs {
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

struct MigrateArgs {
  std::string ns;  // of Portcullis
  std::string kyverno_namespace;
  std::string directory;
  std::string image;
  std::string chart = "deploy/chart";
  std::string step;  // empty: the next one
  std::string wait = "0s";
  bool lists_sources = false;
  std::string table;
  std::string mismatches;
  bool shows_rules = false;
};

struct CreateArgs {
  std::string kind;  // the subcommand
  std::string output;
  bool background = true;
  std::map<std::string, std::vector<std::string>> options;  // by long name, without dashes
};

struct DiffArgs {
  std::vector<std::string> old_resources;  // empty: the same as now
  std::string since;                       // a git revision: what policies and resources were there
  std::string old_now;                     // the time that the old policies see; empty: `now`
  bool search = false;
  bool one_operation = false;  // --operation was given
  std::string counterexamples;
  std::size_t seed = 1;
  std::size_t max_objects = 0;  // 0: the default of the search
};

struct TestArgs {
  std::vector<std::string> paths;
  std::string file_name = "kyverno-test.yaml";
  std::string case_selector = "policy=*,rule=*,resource=*";
  bool fail_only = false;
  bool require_tests = false;
  bool coverage = false;
};

struct CelArgs {
  std::string expression;   // of `cel functions`: a word to look for
  std::string environment;  // empty: the first one in which the expression compiles
  std::string vars_file;
  std::string container;
  bool no_macros = false;
};

struct JpArgs {
  std::vector<std::string> expressions;  // also names of functions
  std::vector<std::string> query_files;
  std::string input;
  bool compact = false;
  bool unquoted = false;
};

struct AutogenArgs {
  std::string target = "controllers";  // or native
};

// The search takes its seed and size from DiffArgs.
struct ConvertArgs {
  std::string target = "kyverno";  // or native
  std::string directory;           // empty: standard output
  bool replaces = false;
  bool denies_existing_violations = false;
  bool keeps_init_order = false;
  bool takes_values_literally = false;
  bool shows_drafts = false;
};

struct WebhooksArgs {
  std::vector<std::string> configurations;
  std::string answers;  // file with what webhooks answer
  bool show_down = false;
  std::string url;
  std::string configuration_name = "portcullis";
  int timeout_seconds = 10;
};

// Options that several commands share, followed by the options of each command.
struct Args {
  int (*run)(const Args&) = nullptr;  // null: help or an error was printed
  int status = 0;                     // then
  Evaluation evaluation;
  bool clones = true;  // git URLs among the paths

  // apply, check, explain
  std::vector<std::string> policies;
  bool static_manifests = false;  // `check`: `policies` are directories that an API server reads
  int kubernetes = 0;             // minor number of --kubernetes-version; 0: not given
  std::string pss;                // LEVEL[:VERSION] of the Pod Security Standards (pod_security.h)
  std::vector<std::string> exceptions;  // files with PolicyExceptions
  bool exceptions_within_resources = false;
  std::vector<std::string> payloads;  // --json: documents of any form
  std::vector<std::string> http_payloads;
  std::vector<std::string> envoy_payloads;
  std::vector<std::string> resources;
  std::vector<std::string> params;
  std::vector<std::string> crds;
  std::vector<std::string> namespaces;
  std::vector<std::string> context_files;
  std::vector<std::string> targets;  // existing objects for policies that change such
  std::string userinfo;
  std::string values_file;
  std::vector<std::string> set_values;  // KEY=VALUE
  std::string authorizer;  // allow, deny, no-opinion; empty: RBAC objects, else no opinion
  std::string operation = "CREATE";
  std::string old_file;
  std::string default_namespace;  // of objects that name none; empty: `default` is assumed
  bool defaulting = true;
  bool strict = false;
  bool allow_empty = false;
  bool verbose = false;       // -v: lists what is counted otherwise
  bool show_secrets = false;  // also `test`: values of Secrets are not masked
  bool detailed_results = false;
  bool report_as_json = false;           // -o report: JSON instead of YAML
  std::string now;                       // RFC 3339; empty: the time of the machine
  std::string format = "text";           // report::FormatNames; of standard output
  std::vector<ResultFile> result_files;  // the same results in files
  bool stats = false;                    // counts by policy first
  bool quiet = false;                    // one line for each finding, and nothing else
  std::optional<std::size_t> limit;      // findings that `text` lists
  std::string severity;                  // findings of policies below it do not count
  std::vector<std::string> only;         // policies whose results count; empty: all
  std::string output_path;               // Kyverno's -o PATH: file or folder for mutated objects
  std::size_t threads = 0;               // also `test`; 0: one for each processor
  std::string color = "auto";            // or always, never
  registry::Options registry;
  project::GitOptions git;        // for URLs among the paths
  project::SearchOptions search;  // of folders
  std::string config_file;        // the portcullis.yaml that was read; empty: none
  std::string changed_since;  // a git revision: only files that have changed since are evaluated
  std::string environment;    // the name of this one, if it is among `environments`
  std::vector<Args> environments;     // of portcullis.yaml that are to be checked, each whole
  bool ignores_environments = false;  // there are some, but the command line names the manifests

  // review, webhooks route: files with requests
  std::vector<std::string> requests;
  std::string endpoint = "/admit";  // the path to which `review` posts

  // webhooks
  std::string service = "portcullis/portcullis";  // NAMESPACE/NAME[:PORT]
  std::string ca_bundle;                          // PEM file
  std::vector<std::string> excluded_namespaces;   // beside those that are always left out

  ApplyArgs apply;
  ScanArgs scan;
  MigrateArgs migrate;
  DiffArgs diff;
  CreateArgs create;
  TestArgs test;
  CelArgs cel;
  JpArgs jp;
  AutogenArgs autogen;
  ConvertArgs convert;
  WebhooksArgs webhooks;
  ServeArgs serve;

  std::string schema_name;  // of `schema`

  // completion
  std::string shell;
};

// The time that policies see and reports carry, in nanoseconds since 1970: --now, else the clock of
// the machine.
std::int64_t RunTime(const Args& args);

// How many threads evaluate: --threads, else one for each processor.
std::size_t ThreadCount(const Args& args);

// Colours on standard output (or standard error): asked for with --color or FORCE_COLOR, or a
// terminal, and no NO_COLOR.
bool UseColor(const Args& args, int descriptor);
// Columns of the terminal (COLUMNS, else what it says itself); 0 for files and pipes, in which no
// line is wrapped.
std::size_t TerminalWidth(int descriptor);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_ARGS_H_
