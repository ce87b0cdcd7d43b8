#ifndef PORTCULLIS_INPUT_HELMFILE_H_
#define PORTCULLIS_INPUT_HELMFILE_H_

// The names of Helmfile's state files, which deploy charts (docs/gitops.md). A pure function.

#include <string_view>

namespace portcullis::input {

// `helmfile*.yaml` and the YAML files in `helmfile.d`, also with `.gotmpl` appended.
inline bool HasHelmfileName(std::string_view path) {
  if (path.ends_with(".gotmpl")) path = path.substr(0, path.rfind('.'));
  if (!path.ends_with(".yaml") && !path.ends_with(".yml")) return false;
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const std::string_view directory = path.substr(0, path.size() - name.size());
  return name.starts_with("helmfile") || directory.ends_with("helmfile.d/");
}

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_HELMFILE_H_
