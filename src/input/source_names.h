#ifndef PORTCULLIS_INPUT_SOURCE_NAMES_H_
#define PORTCULLIS_INPUT_SOURCE_NAMES_H_

// The names of inputs that are not plain files: rendered output and temporary clones.

#include <string>
#include <string_view>

namespace portcullis::input {

// `SOURCE (rendered)`, or `SOURCE [RELEASE] (rendered)` for one of several forms of a source.
std::string RenderedName(std::string_view source, std::string_view release);
// The SOURCE of such a name. Other names are returned unchanged.
std::string_view RenderedSource(std::string_view name);

// From now on, output names the files in `directory` as `URL//PATH`. This holds for the whole
// process: call it before other threads start.
void NameClone(const std::string& directory, const std::string& url);
bool HasClones();
// The text with URLs in place of those directories.
std::string WithCloneUrls(std::string text);
// The reverse, for one file name.
std::string LocalPathOf(const std::string& name);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_SOURCE_NAMES_H_
