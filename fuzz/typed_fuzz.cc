// Any bytes as the choices that build a well-typed expression of some CEL environment, or of
// JMESPath (tests/extremes/README.md). Properties: no crash, no hang, no unbounded memory; failures
// have a text.

#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "typed_expressions.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using portcullis::extremes::TypedRun;
  if (portcullis::extremes::RunTyped({data, size}).outcome == TypedRun::Outcome::kSilentFailure)
    std::abort();
  return 0;
}
