#ifndef PORTCULLIS_CLI_ARGS_SETTINGS_H_
#define PORTCULLIS_CLI_ARGS_SETTINGS_H_

// Collects three lists from the declarations of flags: the keys of portcullis.yaml, the input files
// of a run, and the settings that `diff --since` takes from the old revision. Thread-safe.

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/args/command.h"
#include "project/config/config.h"

namespace portcullis::cli {

class Settings {
 public:
  struct Input {
    pipeline::InputMember member = nullptr;
    Origin origin = Origin::kThisRun;
    bool is_clonable = false;
  };

  // Reads the flags of the program's commands. It keeps no references to the flags.
  explicit Settings(const Command& program);
  Settings(const Settings&) = delete;
  Settings& operator=(const Settings&) = delete;

  std::span<const project::ConfigKey> keys() const { return keys_; }
  std::span<const Input> inputs() const { return inputs_; }
  bool IsFromRevision(const project::ConfigKey& key) const {
    return keys_from_revision_.contains(key.name);
  }

 private:
  void AddKey(const Flag& flag);

  std::vector<project::ConfigKey> keys_;
  std::set<std::string> choices_;  // owns the allowed values to which `keys_` points
  std::set<std::string_view> keys_from_revision_;
  std::vector<Input> inputs_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_ARGS_SETTINGS_H_
