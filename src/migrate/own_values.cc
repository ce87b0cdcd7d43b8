#include "migrate/own_values.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <system_error>

#include "base/join.h"
#include "base/small_file.h"
#include "json/json.h"
#include "migrate/reading.h"
#include "yaml/yaml.h"

namespace portcullis::migrate {
namespace {

base::Result<Value> ReadValuesFile(const std::filesystem::path& path, base::Arena& arena) {
  PC_ASSIGN(const std::string text, base::ReadSmallFile(path.string()));
  base::Result<Value> parsed = yaml::Parse(text, arena);
  if (parsed.ok()) return parsed->is_null() ? Value::EmptyMap() : *parsed;
  base::Error error = parsed.TakeError();
  error.span.file = path.string();
  return error;
}

// Adds a sentence to `out` for each list in `planned` that loses entries through `own`. A null in
// `own` removes the planned value.
void CompareValues(const Value& planned, const Value& own, const std::string& path,
                   std::vector<std::string>& out) {
  if (planned.is_map()) {
    for (const auto& [key, value] : planned.as_map()) {
      if (!key.is_string()) continue;
      const std::string name(key.as_string());
      // These lists may be replaced. No policy depends on the first two, and the plan itself asks
      // the user to narrow the last.
      if (name == "tolerations" || name == "affinity" || name == "extraEgress") continue;
      if (const Value* given = own.is_map() ? own.Find(name) : &own)
        CompareValues(value, *given, std::string(path).append(path.empty() ? "" : ".").append(name),
                      out);
    }
  }
  if (!planned.is_list()) return;
  std::vector<std::string> lost;
  for (const Value& item : planned.as_list()) {
    if (!own.is_list() ||
        std::ranges::none_of(own.as_list(), std::bind_front(doc::DataEqual, item)))
      lost.push_back(json::ToString(item));
  }
  if (!lost.empty())
    out.push_back("my-values.yaml replaces the planned list " + path + ", and lacks " +
                  base::Join(lost) + "; add that there, or remove it from the plan's file");
}

}  // namespace

base::Result<std::vector<std::string>> FindReplacedLists(const std::string& directory) {
  const std::filesystem::path folder = directory;
  std::vector<std::string> out;
  base::Arena arena;
  for (const char* name : {"values.yaml", "controllers.yaml"}) {
    PC_ASSIGN(const Value planned, ReadValuesFile(folder / name, arena));
    if (std::error_code error; !std::filesystem::exists(folder / "my-values.yaml", error)) break;
    PC_ASSIGN(const Value own, ReadValuesFile(folder / "my-values.yaml", arena));
    CompareValues(planned, own, {}, out);
  }
  return out;
}

base::Result<Value> ReadPlanFile(const std::string& directory, std::string_view name,
                                 base::Arena& arena) {
  const std::filesystem::path path = std::filesystem::path(directory) / name;
  if (std::error_code error;
      directory.empty() ||
      (std::filesystem::is_directory(directory, error) && !std::filesystem::exists(path, error)))
    return Value();
  return ReadValuesFile(path, arena);
}

}  // namespace portcullis::migrate
