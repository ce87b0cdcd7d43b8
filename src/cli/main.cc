#include "cli/main.h"

#include <fcntl.h>
#include <unistd.h>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <iterator>
#include <string>
#include <vector>

#include <algorithm>
#include <memory>
#include "base/progress_counter.h"
#include "base/read_files.h"
#include "cli/args/parser.h"
#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "input/oci_inputs.h"
#include "report/findings.h"
#include "report/output.h"
#include "schema/version_table.h"
#include "world/lookups.h"
#include "yaml/yaml.h"

namespace portcullis::cli {

void PrintMachineDocument(const Args& args, const doc::Value& document) {
  PrintMachineDocument(args.format, document, stdout);
}

void PrintMachineDocument(std::string_view format, const doc::Value& document, std::FILE* out) {
  const std::string text =
      format == "json" ? report::JsonText(document, 2) + "\n" : yaml::ToString(document);
  std::fwrite(text.data(), 1, text.size(), out);
}

int Conclude(const RunOutcome& outcome, const Args& args, bool shows_failures) {
  report::Ending ending;
  ending.causes = CausesOf(outcome, args);
  if (shows_failures && !ending.has_other_causes()) return ending.status();
  std::fflush(stdout);
  report::PrintText(report::ClosingLines(ending), stderr);
  return ending.status();
}

namespace {

// A program may be started with standard streams that are closed (`>&-`). The next file that is
// opened would take such a place, and results would be written into it. What stands there now can
// neither be read nor written, so that the failure is told.
void HoldStandardStreams() {
  for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(descriptor, F_GETFD) >= 0 || errno != EBADF) continue;
    // The lowest free number is the one that is looked at.
    if (::open("/dev/null", descriptor == STDIN_FILENO ? O_WRONLY : O_RDONLY) < 0) return;
  }
}

// In a container the program is process 1, for which Linux drops every signal that has no handler.
// `serve` replaces these handlers with its own, to finish the requests that are under way.
void EndOnSignalsAsProcessOne() {
  if (::getpid() != 1) return;
  for (const int number : {SIGTERM, SIGINT, SIGHUP, SIGQUIT}) {
    std::signal(number, [](int received) {
      constexpr int kKilledBySignal = 128;  // the status that a shell would report
      ::_exit(kKilledBySignal + received);
    });
  }
}

// Returns the git URLs that FetchGitSources will clone.
std::vector<std::string> GitUrlsOf(Args& args) {
  std::vector<std::string> urls;
  if (args.run == nullptr || !args.clones) return urls;
  for (const std::vector<std::string>* paths : ClonablePathsOf(args))
    std::ranges::copy_if(*paths, std::back_inserter(urls), project::IsGitUrl);
  for (Args& environment : args.environments) urls.append_range(GitUrlsOf(environment));
  return urls;
}

// Replaces git URLs with the paths of their clones.
base::Result<void> FetchGitSources(Args& args, project::GitSources& sources) {
  if (args.run == nullptr || !args.clones) return {};
  PC_TRY(sources.CheckLogin(GitUrlsOf(args)));
  if (args.apply.fix && !args.apply.dry_run &&
      std::ranges::any_of(args.resources, project::IsGitUrl))
    return base::Error(base::ErrorCode::kInvalid,
                       "--fix cannot write to a git URL; clone the repository first");
  for (std::vector<std::string>* paths : ClonablePathsOf(args)) {
    for (std::string& path : *paths) {
      if (!project::IsGitUrl(path)) continue;
      PC_ASSIGN(const std::string clone, sources.Fetch(path));
      args.clones_by_url[path] = clone;
      path = clone;
    }
  }
  for (Args& environment : args.environments) {
    PC_TRY(FetchGitSources(environment, sources));
    args.clones_by_url.merge(environment.clones_by_url);
  }
  return {};
}

// Replaces the URLs of bundles with the directories that hold their files.
base::Result<void> FetchBundles(Args& args, const std::shared_ptr<project::Bundles>& bundles) {
  args.bundles = bundles;
  if (args.run == nullptr || !args.clones) return {};
  if (args.apply.fix && !args.apply.dry_run && std::ranges::any_of(args.resources, input::IsOciUrl))
    return base::Error(base::ErrorCode::kInvalid, "--fix cannot write to a bundle");
  for (std::vector<std::string>* paths : ClonablePathsOf(args)) {
    for (std::string& path : *paths) {
      if (!input::IsOciUrl(path)) continue;
      PC_ASSIGN(path, bundles->Fetch(path));
    }
  }
  for (Args& environment : args.environments) PC_TRY(FetchBundles(environment, bundles));
  return {};
}

}  // namespace

int Main(int argc, char** argv) {
  EndOnSignalsAsProcessOne();
  HoldStandardStreams();
  // If the caller ignores this signal, the system discards the exit statuses of Git and Helm.
  std::signal(SIGCHLD, SIG_DFL);
  base::RememberReadFiles(true);
  Args args = ParseArgs(argc, argv, DeclareProgram);
  if (args.run == RunServe) {
    base::RememberReadFiles(false);
  } else {
    base::ProgressCounter::EnableOnTerminal();
  }
  if (args.kubernetes != 0) schema::TargetVersion(args.kubernetes);
  // A gate also puts them into its reports.
  if (!args.evaluation.has_gate) {
    for (const std::string& warning : args.warnings)
      report::PrintLine("warning: " + warning, stderr);
  }
  if (!args.default_namespace.empty()) world::SetDefaultNamespace(args.default_namespace);
  project::GitSources sources(args.git);
  base::Result<void> fetched = FetchGitSources(args, sources);
  if (fetched.ok()) fetched = FetchBundles(args, std::make_shared<project::Bundles>(args.registry));
  if (!fetched.ok()) {
    report::PrintLine("error: " + fetched.error().message, stderr);
    if (!fetched.error().hint.empty()) report::PrintLine("  hint: " + fetched.error().hint, stderr);
    return kExitInput;
  }
  // `| head` ends a run at once, unless a file is to be written, too.
  if (!args.output_path.empty() || !args.result_files.empty() || args.apply.fix) {
    std::signal(SIGPIPE, SIG_IGN);
  }
  int status = args.run != nullptr ? args.run(args) : args.status;
  // A reader that went away (`| head`) or a full disk must not look like success.
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
    std::fputs("error: writing to standard output failed\n", stderr);
    status = kExitInput;
  }
  return status;
}

}  // namespace portcullis::cli
