#include "migrate/own_values.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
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

// The entries that each planned list would lose, by the list's path.
using LostEntries = std::map<std::string, std::vector<std::string>>;

// Adds each list in `planned` that loses entries through `own`. A null in `own` removes the planned
// value.
void CompareValues(const Value& planned, const Value& own, const std::string& path,
                   LostEntries& out) {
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
  for (const Value& item : planned.as_list()) {
    // The plan asks the user to replace this entry, and names the exceptions that this affects.
    if (path == "exceptionNamespaces" && own.is_list() && item.is_string() &&
        item.as_string() == "*")
      continue;
    if (!own.is_list() ||
        std::ranges::none_of(own.as_list(), std::bind_front(doc::DataEqual, item)))
      out[path].push_back(json::ToString(item));
  }
}

constexpr const char* kPlannedValueFiles[] = {"values.yaml", "controllers.yaml"};

}  // namespace

base::Result<std::vector<std::string>> FindReplacedLists(const std::string& directory) {
  const std::filesystem::path folder = directory;
  LostEntries lost;
  base::Arena arena;
  for (const char* name : kPlannedValueFiles) {
    PC_ASSIGN(const Value planned, ReadValuesFile(folder / name, arena));
    if (std::error_code error; !std::filesystem::exists(folder / "my-values.yaml", error)) break;
    PC_ASSIGN(const Value own, ReadValuesFile(folder / "my-values.yaml", arena));
    CompareValues(planned, own, {}, lost);
  }
  std::vector<std::string> out;
  for (const auto& [path, entries] : lost)
    out.push_back("my-values.yaml replaces the planned list " + path + ", and lacks " +
                  base::Join(entries) + "; add that there, or remove it from the plan's file");
  return out;
}

base::Result<void> RequirePlannedListsVisible(const std::string& path, std::string_view before,
                                              std::string_view after) {
  namespace fs = std::filesystem;
  const fs::path folder = fs::path(path).parent_path();
  const fs::path complete = folder / "chart-values.yaml";
  std::error_code ignored;
  if (path.empty() || fs::path(path).filename() == complete.filename() ||
      !fs::exists(folder / "plan.json", ignored))
    return {};
  base::Arena arena;
  // Other tools write a plan.json too.
  const Value summary = ReadValuesFile(folder / "plan.json", arena).value_or({});
  if (summary.StringAt("schema") != "portcullis/migration-plan/v1") return {};
  const auto values_of = [&arena](std::string_view text) {
    const Value values = yaml::Parse(text, arena).value_or({});
    return values.is_map() ? values : Value::EmptyMap();
  };
  LostEntries already;
  LostEntries lost;
  for (const char* name : kPlannedValueFiles) {
    if (!fs::exists(folder / name, ignored)) continue;
    PC_ASSIGN(const Value planned, ReadValuesFile(folder / name, arena));
    CompareValues(planned, values_of(before), {}, already);
    CompareValues(planned, values_of(after), {}, lost);
  }
  std::erase_if(lost, [&](const auto& one) { return already.contains(one.first); });
  if (lost.empty()) return {};
  base::Error error(base::ErrorCode::kInvalid,
                    "this file has only a part of the values of a migration, and Helm would let "
                    "it replace these planned lists: " +
                        base::Join(lost, ", ", [](const auto& one) { return one.first; }));
  error.span.file = path;
  error.hint = fs::exists(complete, ignored)
                   ? "extend " + complete.string() + " instead, which has all the values"
                   : "until Kyverno is uninstalled, give Kyverno the policy and its permissions, "
                     "and run `migrate plan` again. Afterwards, extend the chart-values.yaml that "
                     "uninstall.sh saves, or the output of `helm get values portcullis -o yaml`";
  return error;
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
