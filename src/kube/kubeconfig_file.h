#ifndef PORTCULLIS_KUBE_KUBECONFIG_FILE_H_
#define PORTCULLIS_KUBE_KUBECONFIG_FILE_H_

// One kubeconfig file as a document. Thread-safe.

#include <filesystem>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::kube {

// Always a map. An empty file gives an empty one.
base::Result<doc::Value> ParseKubeconfig(const std::string& path, base::Arena& arena);

// The item of the list `kind`s that has this name, such as one of `users`; null if there is none.
const doc::Value* FindNamed(const doc::Value& owner, std::string_view kind, std::string_view name);

// `NAME-data` in base64, or the file that `NAME` names, relative to `folder`.
base::Result<std::string> DataOrFile(const doc::Value& owner, const std::string& name,
                                     const std::filesystem::path& folder);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_KUBECONFIG_FILE_H_
