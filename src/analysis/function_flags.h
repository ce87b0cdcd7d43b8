#ifndef PORTCULLIS_ANALYSIS_FUNCTION_FLAGS_H_
#define PORTCULLIS_ANALYSIS_FUNCTION_FLAGS_H_

// Tells from the tables of the CEL and JMESPath functions whether a call can give another result
// for the same arguments. `call` is a name in `Rule::calls`. The functions are thread-safe.

#include <string_view>

namespace portcullis::analysis {

bool FunctionReadsClock(std::string_view call);
bool FunctionIsRandom(std::string_view call);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_FUNCTION_FLAGS_H_
