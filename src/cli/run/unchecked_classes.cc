#include "cli/run/unchecked_classes.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/join.h"

namespace portcullis::cli {
namespace {

using project::Gap;

// No run could check an encrypted object, and `apply` is about schemas only if it is told so.
bool CountsWhenStrict(Gap gap, ValidateMode mode) {
  if (gap == Gap::kSchema || gap == Gap::kRules) return mode >= ValidateMode::kStrict;
  return gap != Gap::kEncrypted;
}

}  // namespace

bool FailsAsUnchecked(const Args& args, const project::InputRecord& record, bool is_empty,
                      DiagnosticSink& sink) {
  std::vector<std::string_view> fatal;
  bool is_named = false;
  for (std::size_t i = 0; i < project::kGapNames.size(); ++i) {
    const auto gap = static_cast<Gap>(i);
    const std::string_view name = project::kGapNames[i];
    if (!record.Has(gap) || std::ranges::count(args.apply.accept, name) != 0) continue;
    const bool fails = std::ranges::count(args.apply.fail_on, name) != 0;
    if (fails || (args.strict && CountsWhenStrict(gap, args.apply.validate))) fatal.push_back(name);
    is_named = is_named || fails;
  }
  if (fatal.empty()) return false;
  const std::string names = base::Join(fatal, ",");
  sink.Advice({base::ErrorCode::kUnsupported,
               is_named
                   ? "the run fails on input that was not checked: " + names
                   : "--strict fails on input that was not checked; to allow it, add --accept " +
                         names + (is_empty && !args.allow_empty ? " --allow-empty" : "")});
  return true;
}

}  // namespace portcullis::cli
