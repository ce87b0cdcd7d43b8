#ifndef PORTCULLIS_CONVERT_CHECK_H_
#define PORTCULLIS_CONVERT_CHECK_H_

// Loads policies as `apply` does, and searches for a request on which a converted policy differs
// from its original. This code is single-threaded.

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "convert/convert.h"
#include "convert/rules/rule.h"
#include "input/document_stream.h"
#include "world/builder.h"

namespace portcullis::convert {

// Policies and exceptions, compiled with the CRDs of the kinds that they name.
class LoadedPolicies {
 public:
  LoadedPolicies(std::span<const input::Document> documents, std::span<const input::Document> crds);
  // Loads the policies from YAML text, and keeps its own copy of the text.
  LoadedPolicies(std::string text, std::span<const input::Document> crds);

  const base::ErrorList& errors() const { return errors_; }
  const engine::Snapshot& snapshot() const { return *snapshot_; }
  const std::vector<doc::Value>& documents() const { return documents_; }

 private:
  void Load(std::span<const input::Document> documents, std::span<const input::Document> crds);

  std::string text_;
  std::optional<input::DocumentStream> stream_;
  world::Builder builder_;
  std::shared_ptr<const engine::Snapshot> snapshot_;
  std::vector<doc::Value> documents_;
  base::ErrorList errors_;
};

// The hint for a translation that is invalid, or that behaves differently from its original.
inline constexpr std::string_view kCorrectDraft =
    "pass --drafts to see the translation, and correct it by hand";

struct CheckResult {
  // The difference that was found. Its path refers to the original policy.
  std::optional<base::Error> difference;
  // Set if the difference is that the converted policy fails to read this missing field.
  std::string absent_field;
  bool mutates_differently = false;
  std::size_t objects = 0;
  std::string unchecked;
};

CheckResult CheckConversion(const LoadedPolicies& original, const LoadedPolicies& converted,
                            const Drafts& drafts, const Options& options, bool tries_updates);

// Runs the search of CheckConversion with each of `options.substitutions` applied to both the
// original and the converted policies. `converted` is YAML.
std::optional<base::Error> CheckSubstituted(const LoadedPolicies& original,
                                            const std::string& converted,
                                            std::span<const input::Document> crds,
                                            const Drafts& drafts, const Options& options);

// Returns a note for each known difference from Kyverno (src/differences/table) that applies to
// `originals`, a policy and its exceptions. These matter because a converted policy behaves like
// Portcullis' classic engine, wherever it runs. Also returns the differences that apply only when
// Kyverno runs the `converted` policies.
std::set<DifferenceNote> DifferencesFromKyverno(std::span<const doc::Value> originals,
                                                std::span<const doc::Value> converted,
                                                base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_CHECK_H_
