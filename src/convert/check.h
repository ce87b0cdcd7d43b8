#ifndef PORTCULLIS_CONVERT_CHECK_H_
#define PORTCULLIS_CONVERT_CHECK_H_

// Loads policies as `apply` does, and searches for a request on which a conversion differs from its
// original. One thread.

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
  // From YAML, which is copied.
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

// What to do about a translation that is invalid, or differs from its original.
inline constexpr std::string_view kCorrectDraft =
    "pass --drafts to see the translation, and correct it by hand";

struct CheckResult {
  std::optional<base::Error> difference;  // its path is in the original
  std::string absent_field;               // if it is that the conversion cannot read this field
  bool mutates_differently = false;
  std::size_t objects = 0;
  std::string unchecked;
};

CheckResult CheckConversion(const LoadedPolicies& original, const LoadedPolicies& converted,
                            const Drafts& drafts, const Options& options, bool tries_updates);

// The same search with each of `options.substitutions` applied to both sides. `converted` is YAML.
std::optional<base::Error> CheckSubstituted(const LoadedPolicies& original,
                                            const std::string& converted,
                                            std::span<const input::Document> crds,
                                            const Drafts& drafts, const Options& options);

// A conversion does what Portcullis' classic engine does, wherever it runs. So this gives a note
// for each row of the table of differences that is about `originals`: a policy and its exceptions.
// It also gives one for each row that only the `converted` policies meet, if Kyverno runs them.
std::set<DifferenceNote> DifferencesFromKyverno(std::span<const doc::Value> originals,
                                                std::span<const doc::Value> converted,
                                                base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_CHECK_H_
