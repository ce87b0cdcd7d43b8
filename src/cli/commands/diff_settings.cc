#include "cli/commands/diff_settings.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string_view>

#include "cli/args/settings.h"
#include "project/config/config.h"
#include "project/system/paths.h"

namespace portcullis::cli {
namespace {

// The values of each key, and the texts of the files that they name.
using SettingContents = std::map<std::string_view, std::set<std::string>>;

void AddFileContents(std::string path, std::set<std::string>& contents) {
  // A location of schemas may end in a template for the file's name.
  if (const std::size_t action = path.find("{{"); action != std::string::npos)
    path.resize(path.rfind('/', action) + 1);
  contents.insert(project::FileText(path));
  for (const std::string& file : project::VisibleFilesBelow(path))
    contents.insert(std::string(project::FileNameOf(file)) + "\n" + project::FileText(file));
}

// These are the locations of this run, so they include those that a flag names.
bool HaveSchemasChanged(std::span<const std::string> locations, const project::Checkout& revision) {
  return std::ranges::any_of(locations, [&](const std::string& location) {
    const std::string path = project::JoinPath(project::AbsolutePath("."), location);
    std::set<std::string> before;
    std::set<std::string> after;
    AddFileContents(revision.PathOf(path).value_or(""), before);
    AddFileContents(path, after);
    return before != after;
  });
}

// `revision` is null for the new side.
SettingContents ReadUncomparedSettings(const Settings& settings, const std::string& file,
                                       const project::Checkout* revision) {
  if (file.empty()) return {};
  // The paths of both sides are spelt as in the working tree.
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
    contents.insert(setting.key->flag);  // a switch has no values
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
  UncomparedSettings out;
  out.has_excuses = after.contains("baseline") || after.contains("allowIgnores");
  const project::Config config =
      new_file.empty() ? project::Config() : project::ReadConfig(settings.keys(), new_file);
  for (const project::Setting& setting : config.settings) {
    if (setting.key->name == "strict") out.strict = true;
    if (setting.key->name == "baseline") out.baseline = setting.values.front();
    if (setting.key->name == "accept") out.accept = setting.values;
  }
  for (const project::ConfigKey& key : settings.keys()) {
    if (before[key.name] != after[key.name] ||
        (key.name == "schemas" && HaveSchemasChanged(args.apply.schemas, revision)))
      out.changed.emplace_back(key.name);
  }
  return out;
}

}  // namespace portcullis::cli
