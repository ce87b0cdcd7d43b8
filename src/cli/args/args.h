#ifndef PORTCULLIS_CLI_ARGS_ARGS_H_
#define PORTCULLIS_CLI_ARGS_ARGS_H_

// The command line as plain values.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <map>
#include <memory>
#include "controllers/selection.h"
#include "pipeline/inputs/console.h"
#include "pipeline/inputs/options.h"
#include "project/files/bundles.h"
#include "project/git/git_sources.h"
#include "registry/options.h"

namespace portcullis::pipeline {
class DiagnosticSink;
class Inputs;
class Session;
}  // namespace portcullis::pipeline

namespace portcullis::project {
class Checkout;
}  // namespace portcullis::project

namespace portcullis::cli {

// What most commands make from their arguments.
using pipeline::DiagnosticSink;
using pipeline::Inputs;
using pipeline::Session;

// Of `serve`; texts of durations are as Go writes them: 500ms, 1m30s.
struct ServeArgs {
  bool in_cluster = false;
  std::vector<std::string> look_ups;
  bool cached_look_ups = false;
  bool secret_parameters = false;
  registry::Options registry;
  std::string kyverno_namespace;
  std::string predicts_kyverno;  // "true" or "false"; empty: as --kyverno-compat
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
  std::string key_rotation;
  bool ignore_failures = false;
  bool observe = false;
  std::string listen = "0.0.0.0:9443";
  std::string certificate;
  std::string key;
  std::string write_certificate;
  std::string client_ca;
  std::string client_name = "kube-apiserver";
  std::string log_format;
  std::string client_timeout = "10s";
  std::string max_wait = "20ms";
  std::string shutdown_delay = "5s";
  std::size_t threads = 0;
  std::size_t max_body = std::size_t{20} << 20;
  std::size_t max_connections = 10'000;
};

// Results of `apply` in a file.
struct ResultFile {
  std::string format;
  std::string path;
};

struct MigrateArgs {
  std::string ns;  // of Portcullis
  std::string kyverno_namespace;
  std::string directory;
  std::string image;
  std::string chart = "deploy/chart";
  std::string step;   // empty: the next one
  std::string stage;  // "1" to "5"; empty: any
  std::string wait = "0s";
  bool lists_sources = false;
  std::vector<std::string> logs;  // empty: those of the replicas
  std::string since;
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

struct Args;
class Settings;

struct DiffArgs {
  std::vector<std::string> old_resources;  // empty: the same as now
  std::string since;                       // a git revision: what policies and resources were there
  std::string old_now;                     // the time that the old policies see; empty: `now`
  bool search = false;
  bool one_operation = false;  // --operation was given
  std::string counterexamples;
  std::size_t seed = 1;
  std::size_t max_objects = 0;  // 0: the default of the search
  // The values of the flags whose effect the search cannot show. Those of files are not among them.
  std::vector<std::string> beyond_search;
  // If the policies have several versions, the name of a cluster that gets this side's version.
  std::string cluster;
  // With --since: the keys of today's portcullis.yaml for which `diff` has no flag, such as
  // `strict` and `failOn`, as the flags of `apply` parse them.
  std::shared_ptr<const Args> of_apply;
  // With --since: the paths that the command line gives in place of a key, by the key's name. It
  // has only the keys that are not taken from the revision, such as `schemas`.
  std::map<std::string, std::vector<std::string>> given_paths;
  // Parses the same command line again, with the checkout's portcullis.yaml. Paths in the result
  // still name files of the working tree. Returns nullopt after printing an error.
  std::function<std::optional<Args>(const project::Checkout&)> parse_at_revision;
};

struct TestArgs {
  std::vector<std::string> paths;
  std::string file_name = "kyverno-test.yaml";
  std::string case_selector = "policy=*,rule=*,resource=*";
  bool fail_only = false;
  bool require_tests = false;
  bool coverage = false;
  bool gaps = false;
  bool fails_on_deprecations = false;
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
  bool checks_one_attestation = false;
};

struct WebhooksArgs {
  std::vector<std::string> configurations;
  std::string answers;  // file with what webhooks answer
  bool show_down = false;
  std::string url;
  std::string configuration_name = "portcullis";
  int timeout_seconds = 10;
};

// How the results of `apply`, `validate` and `scan` are shown.
struct ResultArgs {
  bool show_passes = false;
  bool only_objects = false;  // Kyverno's -i: mutated objects alone, to be piped
  bool generate_exceptions = false;
  bool exempts_containers = false;  // the generated exceptions
  std::string exception_ttl = "720h";
};

// The options of the pipeline, then what is about output, then the options of each command.
struct Args : pipeline::Options {
  int (*run)(const Args&) = nullptr;         // null: help or an error was printed
  int status = 0;                            // then
  std::shared_ptr<const Settings> settings;  // what the declarations say of all flags
  bool clones = true;                        // git URLs and bundles among the paths
  project::GitOptions git;                   // for the git URLs
  std::vector<Args> environments;     // of portcullis.yaml that are to be checked, each whole
  bool ignores_environments = false;  // there are some, but the command line names the manifests
  std::vector<std::string> warnings;  // about flags that do not have the effect that they suggest
  // Maps each git URL among the paths to the local path that has replaced it.
  std::map<std::string, std::string> clones_by_url;
  // Downloads the bundles of this run. Main sets it.
  std::shared_ptr<project::Bundles> bundles;

  bool detailed_results = false;
  bool report_as_json = false;           // -o report: JSON instead of YAML
  std::string format = "text";           // report::FormatNames; of standard output
  std::vector<ResultFile> result_files;  // the same results in files
  bool stats = false;                    // counts by policy first
  std::optional<std::size_t> limit;      // findings that `text` lists
  std::string color = "auto";            // or always, never

  // check
  bool static_manifests = false;  // `policies` are directories that an API server reads

  // review, webhooks route: files with requests
  std::vector<std::string> requests;
  std::string endpoint = "/admit";  // the path to which `review` posts

  // webhooks
  std::string service = "portcullis/portcullis";  // NAMESPACE/NAME[:PORT]
  std::string ca_bundle;                          // PEM file

  ResultArgs results;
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

// Whether the inputs make sense together, which no parser of options can check. If not, it prints
// why.
bool CheckInputs(const Args& args);

// Returns the lists of paths that may contain git URLs.
std::vector<std::vector<std::string>*> ClonablePathsOf(Args& args);

// The standard streams, with problems on standard error.
pipeline::Console ConsoleOf(const Args& args);

// Colours on standard output (or standard error): asked for with --color or FORCE_COLOR, or a
// terminal, and no NO_COLOR.
bool UseColor(const Args& args, int descriptor);
// Columns of the terminal (COLUMNS, else what it says itself); 0 for files and pipes, in which no
// line is wrapped.
std::size_t TerminalWidth(int descriptor);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_ARGS_H_
