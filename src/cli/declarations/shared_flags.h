#ifndef PORTCULLIS_CLI_DECLARATIONS_SHARED_FLAGS_H_
#define PORTCULLIS_CLI_DECLARATIONS_SHARED_FLAGS_H_

// Flags that several commands have.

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
// Of a command that only prints or writes something.
inline constexpr std::array<std::string_view, 4> kPlainStatuses = {
    "success", "", "invalid usage, or the output cannot be written"};

// Checks for Flag::Check.
std::string PodSecurityProblem(const std::string& word);
std::string NamespaceProblem(const std::string& word);
std::string TimeProblem(const std::string& word);

// For an -o that takes a path: warns if that is the name of a format. `what` it names instead.
void WarnOfFormatAsPath(const std::string& path, const char* what);

// -o and the colours. The first format is the default. `more` continues the description.
void AddOutput(Command& command, Parsed& parsed,
               std::vector<std::string> formats = {"text", "json", "yaml"},
               std::string_view more = {}, std::string_view names = "-o,--output");
// With it the command reads that version from portcullis.yaml.
void AddKubernetesVersion(Command& command, Args& args, std::string_view group = kOptionsGroup);
void AddCrds(FlagGroup group, Args& args);
void AddExceptions(FlagGroup group, Args& args);
void AddUserInfo(FlagGroup group, Args& args);
void AddSelfService(FlagGroup group, Args& args);
// The two flags with which the server decides which exceptions count.
void AddExceptionTrust(FlagGroup group, Args& args, std::string_view more = " (default: all)");
void AddDefaultNamespace(FlagGroup group, Args& args);
void AddNow(FlagGroup group, Args& args, const std::string& purpose = "time seen by policies");
void AddShowSecrets(FlagGroup group, Args& args);
void AddThreads(FlagGroup group, Args& args);
void AddPodSecurity(Command& command, Args& args, std::string_view more = {});
void AddRegistry(Command& command, registry::Options& options);
void AddGit(Command& command, Args& args);
// What a search of directories passes over or renders, and AddGit.
void AddSearch(Command& command, Args& args);
// What these mean for a result differs between `apply` and `diff`, so the command describes them.
Flag& AddPolicies(FlagGroup group, Args& args, std::string help);
Flag& AddValidate(FlagGroup group, Parsed& parsed, std::string help);
Flag& AddSchemas(FlagGroup group, Args& args, std::string help);
Flag& AddCheckPods(FlagGroup group, Args& args, std::string help);
Flag& AddServerSide(FlagGroup group, Args& args);
// Resources and all that policies may look up, with AddSearch and AddRegistry.
void AddEvaluation(Command& command, Parsed& parsed);
void AddConfig(Command& command, Parsed& parsed, ConfigUse use);
// --kubeconfig and --context, with the defaults of kubectl. `needs` is a flag, or empty.
void AddKubeconfig(FlagGroup group, Args& args, std::string_view needs = {});

// Which objects of a cluster are read. FinishClusterSelection is for `Command::finish`.
void AddClusterSelection(Command& command, Args& args);
void FinishClusterSelection(Parsed& parsed);
// The same behind --cluster, for a command that otherwise reads files.
void AddClusterFlag(Command& command, Args& args);
void FinishClusterFlag(const Command& command, Parsed& parsed);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DECLARATIONS_SHARED_FLAGS_H_
