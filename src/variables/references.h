#ifndef PORTCULLIS_VARIABLES_REFERENCES_H_
#define PORTCULLIS_VARIABLES_REFERENCES_H_

// References `$(PATH)` from one text of a document to another place of it
// (docs/spec/variable-substitution.md 2.3, 2.4, 4). Internal to this folder.
//
//   limits: {memory: 1Gi}
//   requests: {memory: "$(<=./../../limits/memory)"}       # becomes "<=1Gi"
//
// A relative path starts at the text itself, as if that were a folder. Only texts and numbers can
// be referred to.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "doc/value.h"

namespace portcullis::variables {

class References {
 public:
  // `document` stands at `path` and must outlive the object. Its places are read when the first
  // reference asks for one.
  References(const doc::Value& document, std::string path)
      : document_(document), path_(std::move(path)) {}

  // Whether `text` has anything to do with references.
  static bool Concern(std::string_view text) { return text.find("$(") != std::string_view::npos; }

  // Replaces the references in `text`, which stands at `path` ("/spec/a"), and then takes the
  // backslash from escaped ones. False: `error` has Kyverno's text.
  bool Replace(std::string& text, std::string_view path, std::string& error);

 private:
  bool Resolve(std::string_view reference, std::string_view path, std::string& out,
               std::string& error);
  const doc::Value* Find(const std::string& path);
  void AddPlaces(const doc::Value& value, std::uint64_t path, int depth);

  const doc::Value& document_;
  std::string path_;
  // Everything that is no container, by the hash of its path. The paths would repeat a long key for
  // each value below it.
  std::unordered_map<std::uint64_t, doc::Value> places_;
  bool read_ = false;
};

// One more step of a path as errors show it; a slash in a key has a backslash before it.
std::string ChildPath(std::string_view path, std::string_view key);

// `(name)`, `=(name)` and the like without their anchor.
std::string_view BareKey(std::string_view key);

// How deep a document may be nested: deeper ones are refused, so that whoever walks one may
// recurse.
inline constexpr int kMaxDocumentDepth = 500;

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_REFERENCES_H_
