#ifndef PORTCULLIS_CLI_DECLARATIONS_DECLARATIONS_H_
#define PORTCULLIS_CLI_DECLARATIONS_DECLARATIONS_H_

// Each function here declares one command of the program: its flags, help, exit statuses and the
// function that runs it (cli/args/command.h). The declarations point into `parsed`.

#include "cli/args/command.h"

namespace portcullis::cli {

// Declares all the commands below, grouped under the headings of the help.
void DeclareProgram(Command& program, Parsed& parsed);

void DeclareApply(Command& program, Parsed& parsed);
void DeclareValidate(Command& program, Parsed& parsed);
void DeclareScan(Command& program, Parsed& parsed);
void DeclareExplain(Command& program, Parsed& parsed);
void DeclareCreate(Command& program, Parsed& parsed);
void DeclareCheck(Command& program, Parsed& parsed);
void DeclareTest(Command& program, Parsed& parsed);
void DeclareDiff(Command& program, Parsed& parsed);
void DeclareAutogen(Command& program, Parsed& parsed);
void DeclareCel(Command& program, Parsed& parsed);
void DeclareJmespath(Command& program, Parsed& parsed);
void DeclarePss(Command& program, Parsed& parsed);
void DeclareSchema(Command& program, Parsed& parsed);
void DeclareServe(Command& program, Parsed& parsed);
void DeclareReview(Command& program, Parsed& parsed);
void DeclareWebhooks(Command& program, Parsed& parsed);
void DeclareTriggers(Command& program, Parsed& parsed);
void DeclareCrds(Command& program, Parsed& parsed);
void DeclareMigrate(Command& program, Parsed& parsed);
void DeclareConvert(Command& program, Parsed& parsed);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DECLARATIONS_DECLARATIONS_H_
