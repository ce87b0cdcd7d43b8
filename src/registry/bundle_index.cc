// Compares the index of a policy bundle with the documents in its files.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/strings.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "registry/bundle.h"
#include "registry/protocol.h"
#include "yaml/yaml.h"

namespace portcullis::registry {
namespace {

// A file's path, and the position of a document in that file, from zero.
using BundlePlace = std::pair<std::string_view, std::int64_t>;

base::Error BundleDocumentError(const BundlePlace& place, const std::string& problem) {
  return {base::ErrorCode::kInvalid, "document " + std::to_string(place.second) +
                                         " of the bundle's file " + go::GoQuote(place.first) + " " +
                                         problem};
}

// Returns the texts from which the index's digests are computed. The format defines them: each line
// ends with a line feed, a separator stays if nothing precedes it, and a document with only
// comments is left out.
std::vector<std::string> DigestedDocuments(std::string_view file) {
  std::vector<std::string> documents;
  std::string document;
  bool has_content = false;
  if (file.ends_with('\n')) file.remove_suffix(file.ends_with("\r\n") ? 2 : 1);
  for (std::string_view line : base::Split(file, '\n')) {
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.starts_with("---") && !document.empty()) {
      if (std::exchange(has_content, false)) documents.push_back(document);
      document.clear();
      continue;
    }
    const std::string_view content = go::TrimSpace(line);
    has_content = has_content || (!content.empty() && !content.starts_with('#'));
    document.append(line).push_back('\n');
  }
  if (has_content) documents.push_back(std::move(document));
  return documents;
}

// Fails unless the index's `entry` describes the document. Returns the document's identity, which
// is its kind, namespace and name.
base::Result<std::string> CheckBundleDocument(const std::string& text, const doc::Value& entry,
                                              const BundlePlace& place) {
  if (DigestOf(text) != entry.StringAt("digest"))
    return BundleDocumentError(place, "does not have the digest that the index states");
  base::Arena arena;
  const base::Result<doc::Value> document = yaml::Parse(text, arena);
  if (!document.ok())
    return BundleDocumentError(place, "is not valid: " + document.error().message);
  const doc::Value metadata = doc::MapAt(*document, "metadata");
  for (const auto& [owner, field] : {std::pair{*document, "apiVersion"},
                                     {*document, "kind"},
                                     {metadata, "namespace"},
                                     {metadata, "name"}}) {
    if (owner.StringAt(field) != entry.StringAt(field))
      return BundleDocumentError(place, std::string("has another ") + field + " in the index");
  }
  const std::string_view version = entry.StringAt("apiVersion");
  if (version != "policies.kyverno.io/v1" && version != "policies.kyverno.io/v1beta1")
    return BundleDocumentError(place, "is not of policies.kyverno.io/v1 or v1beta1");
  return std::string(arena.Join(
      {entry.StringAt("kind"), "/", entry.StringAt("namespace"), "/", entry.StringAt("name")}));
}

}  // namespace

base::Result<void> CheckBundleIndex(const doc::Value& config,
                                    const std::vector<BundleFile>& files) {
  std::set<std::string_view> sets;
  for (const doc::Value& set : doc::Items(config, "sets")) sets.insert(set.StringAt("name"));
  std::map<BundlePlace, doc::Value> unseen;
  for (const doc::Value& entry : doc::Items(config, "resources")) {
    const BundlePlace place(entry.StringAt("path"), doc::IntegerAt(entry, "documentIndex"));
    if (!unseen.emplace(place, entry).second)
      return BundleDocumentError(place, "is in the index twice");
    if (entry.StringAt("set").empty() || !sets.contains(entry.StringAt("set")))
      return BundleDocumentError(place, "belongs to none of the bundle's sets");
  }
  std::set<std::string> identities;
  for (const BundleFile& file : files) {
    BundlePlace place(file.path, 0);
    for (const std::string& text : DigestedDocuments(file.text)) {
      const auto entry = unseen.extract(place);
      if (entry.empty()) return BundleDocumentError(place, "is not in the index");
      PC_ASSIGN(const std::string identity, CheckBundleDocument(text, entry.mapped(), place));
      if (!identities.insert(identity).second)
        return BundleDocumentError(place, "repeats " + go::GoQuote(identity));
      ++place.second;
    }
  }
  if (!unseen.empty())
    return BundleDocumentError(unseen.begin()->first, "is in the index, but not in the archive");
  if (identities.empty()) return base::Error(base::ErrorCode::kInvalid, "the bundle is empty");
  return {};
}

}  // namespace portcullis::registry
