#ifndef PORTCULLIS_PROJECT_CONFIG_CONFIG_H_
#define PORTCULLIS_PROJECT_CONFIG_CONFIG_H_

// portcullis.yaml: what `portcullis apply` is to do in a repository. Every key stands for an option
// of the command line, and nothing else: the file is read into the words that a user could have
// typed (docs/configuration.md). Each key is declared with its flag, and the caller passes the
// keys.
//
// Plain values and functions without state, thread-safe.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/fields.h"
#include "input/document.h"
#include "input/files.h"

namespace portcullis::project {

enum class ConfigType : std::uint8_t {
  kText,
  kPath,     // relative to the folder of the file
  kPaths,    // a list of them
  kTexts,    // a list of words that stay as they are
  kOutputs,  // a list of formats, each with a path if it goes to a file: `sarif=out.sarif`
  kOn,       // true gives the option
  kOff,      // false gives it
  kNumber,
  kMap,           // texts by name, given as KEY=VALUE
  kEnvironments,  // objects by name, with the keys that are `is_per_environment`
};

struct ConfigKey {
  std::string_view name;
  ConfigType type;
  std::string_view description;
  std::string flag = {};                      // its name, such as `--defaulting` or `policies`
  std::string option = {};                    // the word before each value; empty for an argument
  std::vector<std::string_view> values = {};  // all that there are; none: any
  bool is_per_environment = false;
};

// The result borrows from the key.
doc::Field FieldOf(const ConfigKey& key);

// What the file says about one key, as values of its option. A switch has none.
struct Setting {
  const ConfigKey* key = nullptr;
  std::vector<std::string> values;
  base::SourceSpan place = {};
};

struct Config {
  std::string folder;  // to which the file's paths are relative, as seen from the working folder
  std::vector<Setting> settings;
  std::vector<std::pair<std::string, std::vector<Setting>>> environments;  // by name
  input::Diagnostics problems;  // with their places; any error makes the file useless
};

// The configuration that holds for the working folder: in it, or in the nearest folder above it up
// to the root of the repository. Empty when there is none.
// For another `start` than the working folder, the result is relative to `start`.
std::string FindConfig(const std::string& start = ".");

// The settings point into `keys`.
Config ReadConfig(std::span<const ConfigKey> keys, const std::string& path);
// Reads `file` as if it were at `path`, so that the paths in it are relative to that place.
Config ReadConfig(std::span<const ConfigKey> keys, const std::string& path,
                  const input::InputFile& file);

// What is wrong with a value of `kubernetesVersion` or its flag; empty if nothing is.
std::string KubernetesVersionProblem(const std::string& word);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CONFIG_CONFIG_H_
