#include "cli/diff/diff_settings.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>

#include "cli/args/settings.h"
#include "project/config/config.h"
#include "project/files/input_record.h"
#include "project/system/paths.h"

namespace portcullis::cli {
namespace {

// Maps each key of portcullis.yaml to its values and to the contents of the files that they name.
using SettingContents = std::map<std::string_view, std::set<std::string>>;

void AddFileContents(std::string path, std::set<std::string>& contents) {
  // A --schemas location may end in a `{{ }}` template for the file name. Read the directory before
  // the template.
  if (const std::size_t action = path.find("{{"); action != std::string::npos)
    path.resize(path.rfind('/', action) + 1);
  contents.insert(project::FileText(path));
  for (const std::string& file : project::VisibleFilesBelow(path))
    contents.insert(std::string(project::FileNameOf(file)) + "\n" + project::FileText(file));
}

// Reads the settings in `file` that `diff --since` does not take from the revision. `revision` is
// null for the new side.
SettingContents ReadUncomparedSettings(const Settings& settings, const std::string& file,
                                       const project::Checkout* revision) {
  if (file.empty()) return {};
  // Resolve the old revision's paths as if its file were in the working tree, so that they compare
  // equal to the new paths.
  std::string place = project::JoinPath(project::AbsolutePath("."), file);
  if (revision != nullptr && project::IsAtOrBelow(place, revision->root()))
    place.replace(0, revision->root().size(), revision->repository());
  const project::Config config = project::ReadConfig(settings.keys(), place, {.path = file});
  SettingContents out;
  for (const project::Setting& setting : config.settings) {
    using project::ConfigType;
    const ConfigType type = setting.key->type;
    if (type == ConfigType::kOutputs || settings.IsFromRevision(*setting.key)) continue;
    std::set<std::string>& contents = out[setting.key->name];
    contents.insert(setting.key->flag);  // record the flag, since a switch has no values
    for (const std::string& value : setting.values) {
      contents.insert(value);
      if (type == ConfigType::kPath || type == ConfigType::kPaths)
        AddFileContents(revision == nullptr ? value : revision->PathOf(value).value_or(""),
                        contents);
    }
  }
  return out;
}

}  // namespace

UncomparedSettings CompareSettings(const Args& args, const std::string& old_file,
                                   const project::Checkout& revision) {
  const Settings& settings = *args.settings;
  const std::string& new_file = args.config_file;
  SettingContents before = ReadUncomparedSettings(settings, old_file, &revision);
  SettingContents after = ReadUncomparedSettings(settings, new_file, nullptr);
  for (const auto& [key, paths] : args.diff.given_paths) {
    for (const std::string& given : paths) {
      const std::string path = project::JoinPath(project::AbsolutePath("."), given);
      AddFileContents(revision.PathOf(path).value_or(""), before[key]);
      AddFileContents(path, after[key]);
    }
  }
  UncomparedSettings out;
  out.of_apply = args.diff.of_apply->apply;
  for (const project::ConfigKey& key : settings.keys()) {
    if (before[key.name] != after[key.name]) out.changed.emplace_back(key.name);
  }
  return out;
}

bool NeedsSchemas(const Args& side) {
  using project::Gap;
  const auto is_named = [&side](Gap gap) {
    const std::string_view name = project::kGapNames.at(static_cast<std::size_t>(gap));
    return std::ranges::count(side.apply.fail_on, name) != 0;
  };
  return side.apply.validate == pipeline::ValidateMode::kStrict || is_named(Gap::kSchema) ||
         is_named(Gap::kRules) || is_named(Gap::kEncrypted);
}

}  // namespace portcullis::cli
