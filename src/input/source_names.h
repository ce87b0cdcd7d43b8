#ifndef PORTCULLIS_INPUT_SOURCE_NAMES_H_
#define PORTCULLIS_INPUT_SOURCE_NAMES_H_

// Builds and parses the display names of inputs that are not plain files: rendered charts and
// kustomizations, and the temporary directories of git clones and policy bundles.

#include <string>
#include <string_view>

namespace portcullis::input {

// Returns `SOURCE (rendered)`. If a source is rendered differently for several releases, pass
// `release` to get `SOURCE [RELEASE] (rendered)`.
std::string RenderedName(std::string_view source, std::string_view release);
// Returns the SOURCE part of a name from RenderedName. Other names are returned unchanged.
std::string_view RenderedSource(std::string_view name);

// Makes all later output name the files in `directory` as `URL//PATH`. This affects the whole
// process, and any thread may call it.
void NameClone(const std::string& directory, const std::string& url);
bool HasClones();
// Returns the text with each directory that was passed to NameClone replaced by its URL.
std::string WithCloneUrls(std::string text);
// Turns a `URL//PATH` name back into the file's path in the local clone. Other names are returned
// unchanged.
std::string LocalPathOf(const std::string& name);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_SOURCE_NAMES_H_
