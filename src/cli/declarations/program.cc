// Lists all commands, and declares those that are about the program itself, such as `version`.

#include <cstdio>
#include <string>

#include "cli/args/parser.h"
#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"
#include "cli/source_commit.h"
#include "schema/kubernetes_version.h"

namespace portcullis::cli {
namespace {

int RunVersion(const Args& args) {
  const std::string newest = schema::KubernetesName(schema::kNewestKubernetes);
  const char* const commit = SourceCommit();
  if (args.format == "json") {
    std::printf("{\"version\": \"" PORTCULLIS_VERSION
                "\", \"kubernetes\": \"%s\", \"commit\": \"%s\"}\n",
                newest.c_str(), commit);
  } else if (args.format == "yaml") {
    std::printf("version: " PORTCULLIS_VERSION "\nkubernetes: \"%s\"\ncommit: \"%s\"\n",
                newest.c_str(), commit);
  } else {
    std::printf("portcullis " PORTCULLIS_VERSION " (Kubernetes %s)\nVersion: " PORTCULLIS_VERSION
                "\n",
                newest.c_str());
    if (*commit != '\0') std::printf("Git commit ID: %s\n", commit);
  }
  return kExitClean;
}

int RunCompletion(const Args& args) {
  Parsed parsed;
  Command program(About{});
  DeclareProgram(program, parsed);
  std::fputs(CompletionScript(program, args.shell).c_str(), stdout);
  return kExitClean;
}

void DeclareVersion(Command& program, Parsed& parsed) {
  Command& command =
      program.Add({.name = "version",
                   .summary = "Print the version",
                   .run = RunVersion,
                   .statuses = kPlainStatuses,
                   .examples = {"portcullis version", "portcullis version -o json"}});
  AddOutput(command, parsed);
}

void DeclareCompletion(Command& program, Parsed& parsed) {
  Command& command = program.Add({.name = "completion",
                                  .summary = "Print a shell completion script",
                                  .run = RunCompletion,
                                  .statuses = kPlainStatuses,
                                  .examples = {"source <(portcullis completion bash)",
                                               "portcullis completion fish | source"}});
  command.Group().Add("shell bash|zsh|fish", &parsed.args.shell, "bash, zsh or fish").Required();
}

// Kyverno's CLI takes --kubeconfig on every command, also on those that read no cluster.
void AcceptUnusedKubeconfig(Command& command, Parsed& parsed) {
  for (Command& subcommand : command.commands) AcceptUnusedKubeconfig(subcommand, parsed);
  if (!command.commands.empty() || command.Find("--kubeconfig") != nullptr) return;
  command.Group(kHiddenGroup).Add("--kubeconfig FILE", &parsed.ignored_word, "ignored").TakeLast();
}

}  // namespace

void DeclareProgram(Command& program, Parsed& parsed) {
  program.summary =
      "Check Kubernetes manifests against admission policies, offline or as an admission webhook.";
  const auto add = [&](std::string_view heading, std::initializer_list<Declare> commands) {
    program.next_heading = heading;
    for (const Declare declare : commands) declare(program, parsed);
  };
  add("Check manifests and clusters", {DeclareApply, DeclareValidate, DeclareScan, DeclareExplain});
  add("Write and test policies",
      {DeclareCreate, DeclareCheck, DeclareTest, DeclareDiff, DeclareAutogen, DeclareCel,
       DeclareJmespath, DeclarePss, DeclareSchema});
  add("Run in a cluster",
      {DeclareServe, DeclareReview, DeclareWebhooks, DeclareTriggers, DeclareCrds});
  add("Move from Kyverno", {DeclareMigrate, DeclareConvert});
  add("Other commands", {DeclareVersion, DeclareCompletion});
  for (Command& command : program.commands) {
    if (command.name == "test" || command.name == "jp" || command.name == "create")
      AcceptUnusedKubeconfig(command, parsed);
  }
  // The parser handles `help` and --version itself, so they need no function to run.
  program.Add({.name = "help", .summary = "Show all flags of a command"});
  program.Group().Add("--version", [] {}, "print the version");
}

}  // namespace portcullis::cli
