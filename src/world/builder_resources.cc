// This part of Builder collects, in two passes, the objects under test that lookups may find. The
// first pass runs before the policies are compiled. The second pass keeps the objects that the
// compiled policies read.

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/analysis.h"
#include "world/builder.h"

namespace portcullis::world {
namespace {

bool ReadsNamespaceObject(const PolicySource& source) {
  const auto is_in_namespace = [](const auto& read) {
    return read.first.starts_with("namespaceObject");
  };
  return source.loaded &&
         std::ranges::any_of(analysis::RulesOf(source.document.root),
                             [&](const analysis::Rule& rule) {
                               return std::ranges::any_of(rule.reads, is_in_namespace);
                             });
}

}  // namespace

// Calls `take` for each variant of the document, that is, each object that results from
// substituting Flux variables. Without variants it passes the document itself. `is_repeated` is
// true if an earlier variant has the same name. Some such repeats get a warning instead of a call.
void Builder::ForEachVariant(const input::Document& document, const TakeVariant& take) {
  // An exception is compiled later, so its variants must outlive this call.
  base::Arena scratch;
  const bool is_exception = document.role == input::DocumentRole::kException;
  const std::vector<doc::Value> variants = variants_(document, is_exception ? arena_ : scratch);
  if (variants.empty()) return take(document, /*is_repeated=*/false);
  if (auto warning = PooledLimitsWarning(document, variants))
    Report(input::Severity::kWarning, *std::move(warning));
  const bool is_part_of_policies = (is_exception && options_.exceptions_within_resources) ||
                                   IsGlobalContextEntry(document.api_version, document.kind);
  input::Document substituted = document;
  for (const doc::Value& variant : variants) {
    const doc::Value* first = EarlierNamesake(variants, variant);
    substituted.root = variant;
    if (first != nullptr && (is_part_of_policies || DifferForPods(*first, variant))) {
      Report(input::Severity::kWarning, FirstVariantWarning(document.Locate({})));
    } else {
      take(substituted, /*is_repeated=*/first != nullptr);
    }
  }
}

void Builder::AddResources(input::DocumentStream& stream, VariantSource variants) {
  using input::DocumentRole;
  variants_ = std::move(variants);
  const input::DocumentStream::HeadFilter matters = [this](std::string_view api_version,
                                                           std::string_view kind) {
    const DocumentRole role = input::RoleOf(api_version, kind);
    return DefinesSomething(role) || role == DocumentRole::kException || IsReadByPlugins(kind);
  };
  const TakeVariant add = [&](const input::Document& variant, bool is_repeated) {
    if (is_repeated) {
      has_repeated_namespaces_ |= variant.role == DocumentRole::kNamespace;
    } else if (variant.role == DocumentRole::kException) {
      AddException(variant, stream.is_kept());
    } else if (!IsReadByPlugins(variant.kind)) {
      Define(variant, Given::kResource);
    } else if (IsWanted(variant, Given::kResource)) {
      AddParam(variant);
    }
  };
  for (input::Document document; stream.Next(&document, matters);) ForEachVariant(document, add);
  stream.Rewind();
  streams_.push_back(&stream);
}

// Further Flux variants of an object with the same name are stored only if policies may read them,
// so that a lookup of such an object gives a warning.
void Builder::KeepResourcesThatPoliciesRead() {
  const bool reads_namespaces =
      has_repeated_namespaces_ && std::ranges::any_of(sources_.all(), ReadsNamespaceObject);
  if (!reads_.looks_up_objects() && !reads_.has_params() && !reads_namespaces) return;
  const input::DocumentStream::HeadFilter is_read = [&](std::string_view api_version,
                                                        std::string_view kind) {
    return reads_.looks_up_objects() || reads_.IsParam(api_version, kind) ||
           (reads_namespaces && kind == "Namespace");
  };
  const TakeVariant keep = [&](const input::Document& variant, bool is_repeated) {
    if (is_repeated && reads_namespaces && variant.role == input::DocumentRole::kNamespace)
      Define(variant, Given::kResource);
    Keep(variant, Given::kResource);
  };
  for (input::DocumentStream* stream : streams_) {
    for (input::Document document; stream->Next(&document, is_read);)
      ForEachVariant(document, keep);
    stream->Rewind();
  }
}

}  // namespace portcullis::world
