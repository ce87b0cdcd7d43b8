#ifndef PORTCULLIS_INPUT_TEMPLATE_NAMES_H_
#define PORTCULLIS_INPUT_TEMPLATE_NAMES_H_

// Recognises the names of files from which other tools may generate manifests (docs/repository.md).
// The functions are pure.

#include <algorithm>
#include <string_view>

#include "input/files.h"

namespace portcullis::input {

inline bool HasProgramName(std::string_view path) {
  return path.ends_with(".jsonnet") || path.ends_with(".cue");
}

// Returns true for a Jsonnet or CUE file, or for the name of a manifest template such as
// `pod.yaml.j2`.
inline bool HasTemplateName(std::string_view path) {
  constexpr std::string_view kEndings[] = {".j2",   ".jinja",  ".jinja2",   ".tpl",
                                           ".tmpl", ".gotmpl", ".template", ".tftpl",
                                           ".erb",  ".in",     ".envsubst"};
  return HasProgramName(path) || std::ranges::any_of(kEndings, [path](std::string_view ending) {
           return path.ends_with(ending) &&
                  HasManifestExtension(path.substr(0, path.size() - ending.size()));
         });
}

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_TEMPLATE_NAMES_H_
