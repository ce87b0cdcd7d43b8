#ifndef PORTCULLIS_CONVERT_REPOSITORY_BATCH_H_
#define PORTCULLIS_CONVERT_REPOSITORY_BATCH_H_

// Converts all policies of the inputs in parallel. Each conversion is checked with its own search
// and the same seed, so the results do not depend on the number of threads.

#include <cstddef>
#include <functional>
#include <vector>

#include "convert/convert.h"
#include "convert/repository/inputs.h"

namespace portcullis::convert {

struct Batch {
  std::size_t threads = 1;
  // Returns the exceptions to convert with a policy. Any thread may call it.
  std::function<std::vector<const input::Document*>(const input::Document&)> exceptions_of;
  // This function is called every few seconds with the number of finished policies, by one thread
  // at a time.
  std::function<void(std::size_t)> show_progress;
};

// Returns one conversion for each of `inputs.policies()`.
std::vector<Conversion> ConvertAll(const Inputs& inputs, const Options& options,
                                   const Batch& batch);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_BATCH_H_
