#ifndef PORTCULLIS_CLI_COMMANDS_COMMANDS_H_
#define PORTCULLIS_CLI_COMMANDS_COMMANDS_H_

// The commands. Each takes the parsed command line, writes results to standard output and
// diagnostics to standard error, and returns its exit status.
//
// The statuses mean the same for every command and format:
//   0  nothing is wrong
//   1  a result is a failure or an error, or something is not as expected
//   2  the command line is wrong, an input could not be used or an output not be written; what
//      could be used is evaluated and shown all the same
//   3  nothing was evaluated, unless --allow-empty: no policy, no resource, no test, or no policy
//      that applies to any of the resources; with --strict also when there are warnings
// 2 beats 1, and 1 beats 3.

#include "cli/args/args.h"
#include "cli/run/outcome.h"
#include "doc/value.h"

namespace portcullis::cli {

int RunApply(const Args& args);
int RunTest(const Args& args);
int RunCheck(const Args& args);
int RunCreate(const Args& args);
int RunDiff(const Args& args);
int RunScanPlan(const Args& args);
int RunScanCompare(const Args& args);
int RunMigrateCheck(const Args& args);
int RunMigratePlan(const Args& args);
int RunMigrateStatus(const Args& args);
int RunExplain(const Args& args);
int RunAutogen(const Args& args);

// `convert`: classic policies as CEL policies.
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
int RunTriggers(const Args& args);
int RunVersion(const Args& args);

// Prints a document on standard output as `-o json` or `-o yaml` asks.
void PrintMachineDocument(const Args& args, const doc::Value& document);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_COMMANDS_H_
