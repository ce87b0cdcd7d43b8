#ifndef PORTCULLIS_CLI_ARGS_HELP_TEXTS_H_
#define PORTCULLIS_CLI_ARGS_HELP_TEXTS_H_

// What --help says beyond the definitions of the options. `command` is a path such as "cel eval",
// and `option` the first long name. Each function returns an empty text if it has none. Pure.

#include <string_view>

namespace portcullis::cli {

// "0 text; 1 text". A command may instead begin its footer with "Exit status: " and such a line.
std::string_view ExitStatusesOf(std::string_view command);

// FILE, DURATION and the like. An option may instead set its type_name().
std::string_view ValueNameOf(std::string_view command, std::string_view option);

std::string_view ServeGroupOf(std::string_view option);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_HELP_TEXTS_H_
