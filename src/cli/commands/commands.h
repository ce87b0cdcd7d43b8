#ifndef PORTCULLIS_CLI_COMMANDS_COMMANDS_H_
#define PORTCULLIS_CLI_COMMANDS_COMMANDS_H_

// The commands. Each takes the parsed command line, writes results to standard output and
// diagnostics to standard error, and returns one of the exit statuses of its declaration.

#include <cstdio>
#include <string_view>

#include "cli/args/args.h"
#include "doc/value.h"
#include "pipeline/gate/outcome.h"

namespace portcullis::cli {

using pipeline::kExitClean;
using pipeline::kExitFindings;
using pipeline::kExitInput;
using pipeline::kExitNothing;
using pipeline::RunOutcome;

// Evaluates every object and gives the findings to a Gate, as `Args::evaluation` says.
int RunGate(const Args& args);

int RunTest(const Args& args);
int RunCheck(const Args& args);
int RunCreate(const Args& args);
int RunCreateChartValues(const Args& args);
int RunDiff(const Args& args);
int RunScanPlan(const Args& args);
int RunScanCompare(const Args& args);
int RunMigrateCheck(const Args& args);
int RunMigrateObserved(const Args& args);
int RunMigratePlan(const Args& args);
int RunMigrateStatus(const Args& args);
int RunExplain(const Args& args);
int RunAutogen(const Args& args);
int RunConvert(const Args& args);
int RunPss(const Args& args);
int RunCrds(const Args& args);
int RunSchema(const Args& args);
int RunCelEval(const Args& args);
int RunCelCheck(const Args& args);
int RunCelFunctions(const Args& args);
int RunJmespathQuery(const Args& args);
int RunJmespathParse(const Args& args);
int RunJmespathFunction(const Args& args);
int RunReview(const Args& args);
int RunWebhooksRoute(const Args& args);
int RunServe(const Args& args);
int RunWebhooksCheck(const Args& args);
int RunWebhooksGenerate(const Args& args);
int RunWebhooksRemove(const Args& args);
int RunTriggersList(const Args& args);
int RunTriggersRetry(const Args& args);

// Names the causes on standard error, and returns the exit status. With `shows_failures`, the
// output has ended with those, so they alone need no further line.
int Conclude(const RunOutcome& outcome, const Args& args, bool shows_failures);

// Prints a document on standard output as `-o json` or `-o yaml` asks.
void PrintMachineDocument(const Args& args, const doc::Value& document);
void PrintMachineDocument(std::string_view format, const doc::Value& document, std::FILE* out);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_COMMANDS_H_
