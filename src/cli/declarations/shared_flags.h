#ifndef PORTCULLIS_CLI_DECLARATIONS_SHARED_FLAGS_H_
#define PORTCULLIS_CLI_DECLARATIONS_SHARED_FLAGS_H_

// These functions add the flags that several commands share.

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "cli/args/command.h"

namespace portcullis::cli {

using pipeline::MemberOf;
using pipeline::Options;
using project::ConfigType;

inline constexpr std::string_view kInputsGroup = "Inputs";
inline constexpr std::string_view kRequestsGroup = "Requests";
inline constexpr std::string_view kResultsGroup = "Results";
inline constexpr std::string_view kFailureGroup = "What fails the run";
inline constexpr std::string_view kProjectGroup = "Project";
inline constexpr std::string_view kClusterGroup = "Cluster";
inline constexpr std::string_view kRegistryGroup = "Registries and services";

inline constexpr const char* kPathsHelp = "files, directories, globs or -";
// The descriptions of the exit statuses for a command that only prints or writes something.
inline constexpr std::array<std::string_view, 4> kPlainStatuses = {
    "success", "", "invalid usage, or the output cannot be written"};

// These validators are for Flag::Check. Each returns an error message, or "" for a valid value.
std::string PodSecurityProblem(const std::string& word);
std::string NamespaceProblem(const std::string& word);
std::string TimeProblem(const std::string& word);

// Warns if `path`, the value of an -o that expects a path, is the name of an output format. `what`
// is "file" or "directory", for the message.
void WarnOfFormatAsPath(const std::string& path, const char* what);

// Adds -o and the colour flags. The first format is the default. `more` is appended to the help of
// -o.
void AddOutput(Command& command, Parsed& parsed,
               std::vector<std::string> formats = {"text", "json", "yaml"},
               std::string_view more = {}, std::string_view names = "-o,--output");
// Adds --kubernetes-version, and makes the command read that version from portcullis.yaml too.
void AddKubernetesVersion(Command& command, Args& args, std::string_view group = kOptionsGroup);
void AddCrds(FlagGroup group, Args& args);
void AddExceptions(FlagGroup group, Args& args);
// Adds --baseline and --update-baseline.
void AddBaselineFile(FlagGroup group, Args& args);
void AddUserInfo(FlagGroup group, Args& args);
void AddSelfService(FlagGroup group, Args& args);
// Adds --exception-namespace and --self-service-exceptions, which decide which PolicyExceptions
// apply, as they do for `serve`.
void AddExceptionTrust(FlagGroup group, Args& args, std::string_view more = " (default: all)");
void AddDefaultNamespace(FlagGroup group, Args& args);
void AddNow(FlagGroup group, Args& args, const std::string& purpose = "time seen by policies");
void AddShowSecrets(FlagGroup group, Args& args);
void AddThreads(FlagGroup group, Args& args);
void AddPodSecurity(Command& command, Args& args, std::string_view more = {});
// Adds the flags that say which registries may be reached, and how. AddRegistry includes them.
void AddRegistryAccess(FlagGroup flags, registry::Options& options);
void AddRegistry(Command& command, registry::Options& options);
void AddGit(Command& command, Args& args);
// Adds the flags that say which files of a directory are skipped or rendered. It also calls AddGit.
void AddSearch(Command& command, Args& args);
// The flags below affect results differently in `apply` and `diff`, so the caller supplies their
// help.
Flag& AddPolicies(FlagGroup group, Args& args, std::string help);
Flag& AddValidate(FlagGroup group, Parsed& parsed, std::string help);
Flag& AddSchemas(FlagGroup group, Args& args, std::string help);
Flag& AddCheckPods(FlagGroup group, Args& args, std::string help);
Flag& AddServerSide(FlagGroup group, Args& args);
// Adds the flags for manifests, requests and the data that policies may look up. It also calls
// AddSearch and AddRegistry.
void AddEvaluation(Command& command, Parsed& parsed);
void AddConfig(Command& command, Parsed& parsed, ConfigUse use);
// Adds --kubeconfig and --context, with the defaults of kubectl. `needs` names another flag that
// they require, or is empty.
void AddKubeconfig(FlagGroup group, Args& args, std::string_view needs = {});

// Adds the flags that select which objects of a cluster are read. Call FinishClusterSelection from
// `Command::finish`.
void AddClusterSelection(Command& command, Args& args);
void FinishClusterSelection(Parsed& parsed);
// Adds --cluster and the flags of AddClusterSelection to a command that otherwise reads files.
void AddClusterFlag(Command& command, Args& args);
void FinishClusterFlag(const Command& command, Parsed& parsed);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DECLARATIONS_SHARED_FLAGS_H_
