#ifndef PORTCULLIS_KUBE_KUBECONFIG_FILE_H_
#define PORTCULLIS_KUBE_KUBECONFIG_FILE_H_

// Reads one kubeconfig file as a document. The functions are thread-safe.

#include <filesystem>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::kube {

// Parses the file. The result is always a map, and an empty file gives an empty map.
base::Result<doc::Value> ParseKubeconfig(const std::string& path, base::Arena& arena);

// Returns the item with this name from one of the kubeconfig's lists, or null if there is none.
// `kind` is the singular of the list's name, such as "user" for `users`.
const doc::Value* FindNamed(const doc::Value& owner, std::string_view kind, std::string_view name);

// Returns the decoded base64 content of the field `<name>-data`, or else the content of the file
// named in the field `<name>`. That path is relative to `folder`.
base::Result<std::string> DataOrFile(const doc::Value& owner, const std::string& name,
                                     const std::filesystem::path& folder);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_KUBECONFIG_FILE_H_
