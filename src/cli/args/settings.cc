#include "cli/args/settings.h"

#include <algorithm>

namespace portcullis::cli {
namespace {

// Returns the flag's shortest long name, which is the name that the manual uses.
std::string PreferredName(const Flag& flag) {
  std::string preferred;
  for (const std::string& name : flag.names) {
    if (name.starts_with("--") && (preferred.empty() || name.size() < preferred.size()))
      preferred = name;
  }
  return preferred;
}

}  // namespace

Settings::Settings(const Command& program) {
  for (const Command& command : program.commands) {
    for (const Flag& flag : command.flags) {
      if (flag.key && std::ranges::count(keys_, flag.key->name, &project::ConfigKey::name) == 0)
        AddKey(flag);
      if (flag.input != nullptr && std::ranges::count(inputs_, flag.input, &Input::member) == 0)
        inputs_.push_back({flag.input, flag.origin, flag.is_clonable});
    }
  }
}

void Settings::AddKey(const Flag& flag) {
  using project::ConfigType;
  project::ConfigKey& key = keys_.emplace_back(*flag.key);
  key.option = PreferredName(flag);
  key.flag = key.option.empty() ? flag.argument : key.option;
  if (key.type == ConfigType::kOff && !flag.is_switch()) key.option += "=off";
  key.is_per_environment = flag.is_per_environment;
  if (flag.origin != Origin::kThisRun) keys_from_revision_.insert(key.name);
  if (key.type != ConfigType::kText) return;
  for (const std::string& choice : flag.choices)
    key.values.emplace_back(*choices_.insert(choice).first);
}

}  // namespace portcullis::cli
