#include "apiserver/defaulting/rules.h"

#include <map>
#include <span>
#include <string>

#include "apiserver/defaulting/steps.h"
#include "base/error.h"
#include "base/hash.h"
#include "json/json.h"
#include "schema/quantity.h"
#include "schema/version_table.h"

namespace portcullis::apiserver {

void Workspace::Reset(base::Arena& target) {
  arena = &target;
  root = nullptr;
  is_pod = false;
  stored = false;
  now = {};
  rules = true;
  warnings = nullptr;
  path.clear();
  entries.clear();
  hashes.clear();
  items.clear();
}

Fields::Fields(Workspace& workspace, const doc::Value& map)
    : workspace_(workspace), base_(workspace.entries.size()) {
  if (!map.is_map()) return;
  const std::span<const doc::MapEntry> from = map.as_map();
  const auto hashes = map.key_hashes();
  workspace_.entries.insert(workspace_.entries.end(), from.begin(), from.end());
  workspace_.hashes.insert(workspace_.hashes.end(), hashes.begin(), hashes.end());
}

std::size_t Fields::Find(std::string_view name) const {
  const std::uint32_t hash = base::HashBytes(name);
  for (std::size_t i = base_; i < workspace_.hashes.size(); ++i) {
    if (workspace_.hashes[i] == hash && workspace_.entries[i].key.is_string() &&
        workspace_.entries[i].key.as_string() == name) {
      return i;
    }
  }
  return kNone;
}

doc::Value Fields::Get(std::string_view name) const {
  const std::size_t at = Find(name);
  return at == kNone ? doc::Value::Null() : workspace_.entries[at].value;
}

std::string_view Fields::GetString(std::string_view name) const {
  const doc::Value value = Get(name);
  return value.is_string() ? value.as_string() : std::string_view{};
}

void Fields::Set(std::string_view name, const doc::Value& value) {
  changed_ = true;
  const std::size_t at = Find(name);
  if (at != kNone) {
    workspace_.entries[at].value = value;
    return;
  }
  Append(doc::Value::String(name), base::HashBytes(name), value);
}

std::span<const doc::Value> Fields::Items(std::string_view name) const {
  const doc::Value list = Get(name);
  return list.is_list() ? list.as_list() : std::span<const doc::Value>();
}

void Fields::AddItem(std::string_view name, const doc::Value& value) {
  const std::span<const doc::Value> old = Items(name);
  std::vector<doc::Value> items(old.begin(), old.end());
  items.push_back(value);
  Set(name, doc::MakeList(arena(), items));
}

void Fields::Remove(std::string_view name) {
  const std::size_t at = Find(name);
  if (at == kNone) return;
  changed_ = true;
  const auto offset = static_cast<std::ptrdiff_t>(at);
  workspace_.entries.erase(workspace_.entries.begin() + offset);
  workspace_.hashes.erase(workspace_.hashes.begin() + offset);
}

bool Fields::TakeWritten(std::string_view name) {
  const doc::Value value = Get(name);
  if (value.is_null()) return false;
  if ((value.is_list() || value.is_map()) && value.size() == 0) Remove(name);
  return true;
}

doc::Value Fields::Build() {
  const std::size_t n = workspace_.entries.size() - base_;
  built_ = true;
  if (n == 0) return doc::Value::EmptyMap();
  const doc::Value built = doc::MakeMapHashed(
      *workspace_.arena, std::span<const doc::MapEntry>(workspace_.entries.data() + base_, n),
      std::span<const std::uint32_t>(workspace_.hashes.data() + base_, n));
  Drop();
  return built;
}

void Fields::Drop() {
  workspace_.entries.resize(base_);
  workspace_.hashes.resize(base_);
}

doc::Value Fields::BuildList(std::size_t mark) const {
  return doc::MakeList(
      *workspace_.arena,
      std::span<const doc::Value>(workspace_.items.data() + mark, workspace_.items.size() - mark));
}

namespace {

const schema::Schema* ResolveType(std::string_view name) {
  if (const schema::Schema* found = schema::FindBuiltinType(name)) return found;
  return schema::FindBuiltinType("io.k8s.api." + std::string(name));
}

doc::Value ParseLiteral(std::string_view json, base::Arena& arena) {
  auto parsed = json::Parse(json, arena);
  PC_CHECK(parsed.ok());
  return *parsed;
}

}  // namespace

const RuleTable& RuleTable::Get() {
  static const RuleTable table;
  return table;
}

RuleTable::RuleTable() : entries_(schema::kBuiltinTypes.size()) {
  for (const schema::Schema* type : schema::kBuiltinTypes) {
    if (type == nullptr) continue;
    for (const schema::Field& field : type->fields()) {
      if (field.default_text == nullptr) continue;
      entries_[type->type_id].literals.push_back(
          {field.name, ParseLiteral(field.default_text, arena_)});
    }
  }
  for (RuleGroup (*group)() :
       {PodRules, ContainerRules, VolumeRules, CoreRules, ServiceRules, AppsRules, BatchRules,
        AutoscalingRules, NetworkingRules, AdmissionRules, StorageRules, PolicyRules, DeviceRules,
        ExtensionRules}) {
    Add(group());
  }
}

void RuleTable::Add(const RuleGroup& group) {
  for (const LiteralRule& rule : group.literals) {
    const schema::Schema* type = ResolveType(rule.type);
    PC_CHECK(type != nullptr && type->FindField(rule.field) != nullptr);
    entries_[type->type_id].literals.push_back({rule.field, ParseLiteral(rule.json, arena_)});
  }
  for (const HookRule& rule : group.hooks) {
    const schema::Schema* type = ResolveType(rule.type);
    PC_CHECK(type != nullptr);
    Entry& entry = entries_[type->type_id];
    if (rule.hook != nullptr) entry.hooks.push_back(rule.hook);
    if (!rule.kept.empty()) entry.kept = rule.kept;
  }
}

namespace {

struct Amount {
  schema::Quantity quantity;
  std::size_t containers = 0;  // how many containers name it
};
// Ordered, so that added entries have a stable order.
using Amounts = std::map<std::string_view, Amount>;

bool IsHugePages(std::string_view name) { return name.starts_with("hugepages-"); }
bool IsOvercommitted(std::string_view name) { return name == "cpu" || name == "memory"; }
bool IsSupported(std::string_view name) { return IsOvercommitted(name) || IsHugePages(name); }

Amounts Read(const doc::Value& container, std::string_view list) {
  Amounts amounts;
  const doc::Value* resources = container.Find("resources");
  const doc::Value* entries = resources == nullptr ? nullptr : resources->Find(list);
  if (entries == nullptr || !entries->is_map()) return amounts;
  for (const doc::MapEntry& entry : entries->as_map()) {
    if (!entry.value.is_string()) continue;
    auto parsed = schema::Quantity::Parse(entry.value.as_string());
    if (parsed.ok()) amounts[entry.key.as_string()] = {*parsed, 1};
  }
  return amounts;
}

void AddTo(Amounts& sum, const Amounts& more) {
  for (const auto& [name, amount] : more) {
    Amount& total = sum[name];
    total.quantity = total.quantity.Add(amount.quantity);
    total.containers += amount.containers;
  }
}

void RaiseTo(Amounts& sum, const Amounts& other) {
  for (const auto& [name, amount] : other) {
    Amount& total = sum[name];
    if (amount.quantity.Compare(total.quantity) > 0) total.quantity = amount.quantity;
  }
}

// What the containers use together: those that run side by side add up (sidecars among the init
// containers included), and an init container may need more alone.
Amounts Aggregate(const Fields& spec, std::string_view list) {
  Amounts sum;
  const doc::Value containers = spec.Get("containers");
  if (containers.is_list()) {
    for (const doc::Value& container : containers.as_list()) AddTo(sum, Read(container, list));
  }
  const doc::Value init = spec.Get("initContainers");
  if (!init.is_list()) return sum;
  Amounts sidecars;
  Amounts peak;
  for (const doc::Value& container : init.as_list()) {
    const Amounts own = Read(container, list);
    if (container.StringAt("restartPolicy") == "Always") {
      AddTo(sum, own);
      AddTo(sidecars, own);
      RaiseTo(peak, sidecars);
    } else {
      Amounts together = own;
      AddTo(together, sidecars);
      RaiseTo(peak, together);
      for (const auto& [name, amount] : own) ++sum[name].containers;
    }
  }
  RaiseTo(sum, peak);
  return sum;
}

void SetQuantity(Fields& list, std::string_view name, const schema::Quantity& quantity) {
  list.Set(name, doc::MakeString(list.arena(), quantity.ToString()));
}

}  // namespace

void CompletePodResources(Fields& spec) {
  const doc::Value given = spec.Get("resources");
  const doc::Value* given_requests = given.Find("requests");
  const doc::Value* given_limits = given.Find("limits");
  for (const doc::Value* list : {given_requests, given_limits}) {
    if (list != nullptr && !list->is_map()) return;  // a decoding error
  }
  if ((given_requests == nullptr || given_requests->size() == 0) &&
      (given_limits == nullptr || given_limits->size() == 0)) {
    return;
  }
  const bool defaults_limits = !schema::TargetLacks("PodLevelResourcesFixDefaulting");
  std::size_t containers = 0;
  for (const char* list : {"containers", "initContainers"})
    containers += spec.Get(list).is_list() ? spec.Get(list).size() : 0;
  const Amounts limits = Aggregate(spec, "limits");
  const Amounts requests = Aggregate(spec, "requests");
  spec.Edit("resources", false, [&](Fields& resources) {
    const auto complete_limits = [&](auto&& wanted) {
      const doc::Value present = resources.Get("requests");
      resources.Edit("limits", true, [&](Fields& list) {
        for (const auto& [name, amount] : limits) {
          if (!list.Has(name) && wanted(name, amount, present.Find(name))) {
            schema::Quantity limit = amount.quantity;
            if (const doc::Value* request = present.Find(name);
                request != nullptr && request->is_string()) {
              auto parsed = schema::Quantity::Parse(request->as_string());
              if (parsed.ok() && parsed->Compare(limit) > 0) limit = *parsed;
            }
            SetQuantity(list, name, limit);
          }
        }
      });
      if (resources.Get("limits").size() == 0) resources.Remove("limits");
    };
    complete_limits([](std::string_view name, const Amount&, const doc::Value* request) {
      return IsHugePages(name) && request == nullptr;
    });
    const doc::Value pod_limits = resources.Get("limits");
    if (!defaults_limits && !pod_limits.is_map()) return;
    resources.Edit("requests", true, [&](Fields& list) {
      for (const auto& [name, amount] : requests) {
        if (IsOvercommitted(name) && !list.Has(name)) SetQuantity(list, name, amount.quantity);
      }
      if (!pod_limits.is_map()) return;
      for (const doc::MapEntry& limit : pod_limits.as_map()) {
        if (IsSupported(limit.key.as_string())) list.Default(limit.key.as_string(), limit.value);
      }
    });
    if (resources.Get("requests").size() == 0) resources.Remove("requests");
    complete_limits([&](std::string_view name, const Amount& amount, const doc::Value* request) {
      return defaults_limits && IsSupported(name) && request != nullptr &&
             amount.containers == containers;
    });
  });
}

}  // namespace portcullis::apiserver
