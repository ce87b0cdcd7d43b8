#include "kube/kubeconfig_file.h"

#include "base/small_file.h"
#include "doc/path.h"
#include "go/encoding.h"
#include "input/files.h"
#include "yaml/yaml.h"

namespace portcullis::kube {

base::Result<doc::Value> ParseKubeconfig(const std::string& path, base::Arena& arena) {
  const auto invalid = [&](const std::string& why) {
    return base::Error(base::ErrorCode::kInvalid, path + ": " + why);
  };
  const base::Result<std::string> text = input::ReadWhole({.path = path});
  if (!text.ok()) {
    const std::string& why = text.error().message;
    return why.contains(path) ? text.error() : invalid(why);
  }
  const base::Result<doc::Value> parsed = yaml::Parse(*text, arena);
  if (!parsed.ok()) return invalid(parsed.error().message);
  if (parsed->is_null()) return doc::Value::EmptyMap();
  if (!parsed->is_map()) return invalid("this is not a kubeconfig");
  return *parsed;
}

const doc::Value* FindNamed(const doc::Value& owner, std::string_view kind, std::string_view name) {
  for (const doc::Value& item : doc::Items(owner, std::string(kind) + "s")) {
    if (item.is_map() && item.StringAt("name") == name) return &item;
  }
  return nullptr;
}

base::Result<std::string> DataOrFile(const doc::Value& owner, const std::string& name,
                                     const std::filesystem::path& folder) {
  if (const std::string_view data = owner.StringAt(name + "-data"); !data.empty()) {
    auto text = go::Base64Decode(data);
    if (text.ok()) return text;
    return base::Error(base::ErrorCode::kInvalid, name + "-data: " + text.error().message);
  }
  const std::string_view file = owner.StringAt(name);
  if (file.empty()) return std::string();
  return base::ReadSmallFile((folder / file).string());
}

}  // namespace portcullis::kube
