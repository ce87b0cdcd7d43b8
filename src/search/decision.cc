#include "search/decision.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "policy/common/family.h"

namespace portcullis::search {
namespace {

using doc::Value;
using policy::Outcome;

struct ChangeWords {
  std::string_view name;
  std::string_view text;
};
constexpr ChangeWords kChangeWords[] = {
    {"denied", "now denied"},
    {"warned", "now warned"},
    {"audited", "now audited"},
    {"admitted", "now admitted"},
    {"deleted", "would delete"},
    {"kept", "no longer deleted"},
    {"mutation", "mutated differently"},
    {"generation", "with other generated objects"},
    {"targets", "with other changes to existing objects"},
    {"error", "with an evaluation error on one side"},
};

bool HasAction(const policy::ResultRow& row, std::string_view action) {
  return row.action.contains(action);
}

bool Enforces(const policy::ResultRow& row) {
  return HasAction(row, "Deny") || HasAction(row, "Enforce");
}

bool IsObjection(const policy::ResultRow& row) {
  if (row.outcome == Outcome::kError) return true;
  // A deleting policy "fails" on the objects that it keeps.
  const bool deletes =
      row.policy->type != nullptr && row.policy->type->verb == policy::Verb::kDelete;
  return !deletes && (row.outcome == Outcome::kFail || row.outcome == Outcome::kWarn);
}

Objection ObjectionOf(const policy::ResultRow& row, const engine::Answer& answer) {
  Objection out;
  out.is_error = row.outcome == Outcome::kError;
  out.admission = out.is_error ? Admission::kAdmitted : Admission::kAudited;
  if (!row.policy->background_only) {
    if (HasAction(row, "Warn")) out.admission = Admission::kWarned;
    if (Enforces(row) && (!out.is_error || !answer.allowed)) out.admission = Admission::kDenied;
  }
  out.lacks_digest = row.lacks_digest;
  out.policy = row.policy->name;
  out.rule = row.rule;
  out.message = row.message;
  out.path = row.path;
  out.policy_path = row.policy_path;
  return out;
}

void AddObjections(const engine::Answer& answer, Decision& out) {
  bool explains_denial = false;
  for (const policy::ResultRow& row : answer.rows) {
    if (!IsObjection(row)) continue;
    out.objections.push_back(ObjectionOf(row, answer));
    explains_denial = explains_denial || Enforces(row);
  }
  if (!answer.allowed && !explains_denial) {
    Objection& refusal = out.objections.emplace_back();
    refusal.admission = Admission::kDenied;
    refusal.is_error = true;
    refusal.message = answer.status.message;
  }
  std::ranges::stable_sort(out.objections, std::greater(), &Objection::strength);
  if (!out.objections.empty()) {
    out.admission = out.objections.front().admission;
    out.by_error = out.objections.front().is_error;
  }
  // Classic policies warn without saying so in their action.
  if (!answer.warnings.empty()) out.admission = std::max(out.admission, Admission::kWarned);
}

// Lists the scalars and empty containers that are new or changed in `after`, and the fields that
// were removed from `before`.
class FieldChanges {
 public:
  explicit FieldChanges(std::vector<Effect::Field>& out) : out_(out) {}

  // Compares one field. A null pointer means that the field is absent.
  void Add(const Value* before, const Value* after, int depth = 0) {
    constexpr int kMaxDepth = 100;
    if (after == nullptr) return out_.push_back({path_, "(removed)"});
    if (before != nullptr && doc::DataEqual(*before, *after)) return;
    if ((!after->is_map() && !after->is_list()) || after->size() == 0 || depth > kMaxDepth)
      return out_.push_back({path_, json::ToString(*after, {.sort_keys = true})});
    const Value none = after->is_map() ? Value::EmptyMap() : Value::List({});
    const Value& old = before != nullptr && before->tag() == after->tag() ? *before : none;
    if (after->is_list()) {
      for (std::size_t i = 0; i < std::max(old.size(), after->size()); ++i)
        Below(static_cast<std::int64_t>(i), ItemAt(old, i), ItemAt(*after, i), depth);
      return;
    }
    for (const std::uint32_t i : doc::KeyOrder(*after)) {
      const doc::MapEntry& entry = after->as_map()[i];
      Below(std::string(entry.key.as_string()), old.FindKey(entry.key), &entry.value, depth);
    }
    for (const std::uint32_t i : doc::KeyOrder(old)) {
      const Value& key = old.as_map()[i].key;
      if (after->FindKey(key) == nullptr)
        Below(std::string(key.as_string()), nullptr, nullptr, depth);
    }
  }

 private:
  static const Value* ItemAt(const Value& list, std::size_t i) {
    return i < list.size() ? &list.as_list()[i] : nullptr;
  }

  void Below(const doc::PathStep& step, const Value* before, const Value* after, int depth) {
    const std::size_t size = path_.size();
    doc::AppendStep(&path_, step);
    Add(before, after, depth + 1);
    path_.resize(size);
  }

  std::vector<Effect::Field>& out_;
  std::string path_;
};

// Removes the labels that tie a generated object to its policy and trigger, because they change
// whenever a policy is rewritten.
Value WithoutOwnerLabels(const Value& object, base::Arena& arena) {
  const Value* labels = doc::LookupKeys(object, {"metadata", "labels"});
  if (labels == nullptr || !labels->is_map()) return object;
  doc::MapBuilder kept(*labels);
  for (const doc::MapEntry& entry : labels->as_map()) {
    const std::string_view key = entry.key.as_string();
    if (key.starts_with("generate.kyverno.io/") ||
        (key == "app.kubernetes.io/managed-by" && labels->StringAt(key) == "kyverno"))
      kept.Remove(key);
  }
  const doc::Path path{"metadata", "labels"};
  return (kept.size() == 0 ? doc::RemoveAt(arena, object, path)
                           : doc::SetAt(arena, object, path, kept.Build(arena)))
      .value_or(object);
}

Effect EffectOf(const policy::ProducedObject& produced) {
  using Kind = policy::ProducedObject::Kind;
  Effect out;
  out.policy = produced.policy->name;
  if (produced.kind == Kind::kDeleted) {
    out.kind = Effect::Kind::kDeletion;
    return out;
  }
  out.kind = produced.kind == Kind::kGenerated ? Effect::Kind::kGeneration : Effect::Kind::kTarget;
  out.object = produced.object.StringAt("kind");
  for (const std::string_view name : {"namespace", "name"}) {
    const Value* part = doc::LookupKeys(produced.object, {"metadata", name});
    if (part != nullptr && part->is_string()) out.object.append("/").append(part->as_string());
  }
  base::Arena arena;
  Value object = WithoutOwnerLabels(produced.object, arena);
  // Ignore `generation`, which the API server sets whatever a cloned object says.
  object = doc::RemoveAt(arena, object, doc::Path{"metadata", "generation"}).value_or(object);
  FieldChanges(out.fields).Add(nullptr, &object);
  return out;
}

void SetDigest(Effect& effect) {
  std::string text;
  for (const Effect::Field& field : effect.fields) text += field.path + '\n' + field.value + '\n';
  effect.digest = std::hash<std::string>()(text);
}

// Returns the sorted digests of the effects of one kind. Duplicates are removed, because two
// identical effects do no more than one.
std::vector<std::size_t> DigestsOf(const Decision& decision, Effect::Kind kind) {
  std::vector<std::size_t> out;
  for (const Effect& effect : decision.effects) {
    if (effect.kind == kind) out.push_back(effect.digest);
  }
  std::ranges::sort(out);
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

Change AdmissionChange(Admission before, Admission after) {
  if (after == Admission::kDenied) return Change::kDenied;
  if (before == Admission::kDenied || after == Admission::kAdmitted) return Change::kAdmitted;
  return after == Admission::kWarned ? Change::kWarned : Change::kAudited;
}

}  // namespace

std::string_view AdmissionName(Admission admission) {
  constexpr std::string_view kNames[] = {"admitted", "audited", "warned", "denied"};
  return kNames[static_cast<std::size_t>(admission)];
}

std::string Decision::ToString() const {
  std::string out(AdmissionName(admission));
  if (by_error) out += admission == Admission::kAdmitted ? " despite an error" : " by an error";
  return out;
}

Decision DecisionOf(const engine::Answer& answer, const Value& object, const Value& mutated) {
  Decision out;
  AddObjections(answer, out);
  const bool is_stored = out.admission != Admission::kDenied;
  if (is_stored && answer.mutated) {
    Effect mutation;
    FieldChanges(mutation.fields).Add(&object, &mutated);
    if (!mutation.fields.empty()) out.effects.push_back(std::move(mutation));
  }
  for (const policy::ProducedObject& produced : answer.produced) {
    if (produced.kind == policy::ProducedObject::Kind::kDeleted ||
        ((is_stored || answer.is_existing) && !produced.is_unchanged))
      out.effects.push_back(EffectOf(produced));
  }
  std::ranges::for_each(out.effects, SetDigest);
  return out;
}

void IgnoreRandomValues(Decision& decision, const Decision& again) {
  for (std::size_t i = 0; i < std::min(decision.effects.size(), again.effects.size()); ++i) {
    Effect& effect = decision.effects[i];
    const std::vector<Effect::Field>& other = again.effects[i].fields;
    for (std::size_t k = 0; k < std::min(effect.fields.size(), other.size()); ++k) {
      Effect::Field& field = effect.fields[k];
      if (field.path != other[k].path || field.value == other[k].value) continue;
      field.value = "(random)";
      if (!field.path.starts_with("metadata.")) effect.has_random_content = true;
    }
    SetDigest(effect);
  }
}

std::string_view ChangeName(Change change) {
  return kChangeWords[static_cast<std::size_t>(change)].name;
}

std::string_view ChangeText(Change change) {
  return kChangeWords[static_cast<std::size_t>(change)].text;
}

std::vector<Change> Compare(const Decision& before, const Decision& after) {
  using Kind = Effect::Kind;
  const auto differs = [&](Kind kind) { return DigestsOf(before, kind) != DigestsOf(after, kind); };
  std::vector<Change> out;
  if (before.admission != after.admission)
    out.push_back(AdmissionChange(before.admission, after.admission));
  if (differs(Kind::kDeletion))
    out.push_back(DigestsOf(after, Kind::kDeletion).empty() ? Change::kKept : Change::kDeleted);
  if (before.admission != Admission::kDenied && after.admission != Admission::kDenied) {
    if (differs(Kind::kMutation)) out.push_back(Change::kMutation);
    if (differs(Kind::kGeneration)) out.push_back(Change::kGeneration);
    if (differs(Kind::kTarget)) out.push_back(Change::kTargets);
  }
  if (before.admission == after.admission && before.by_error != after.by_error)
    out.push_back(Change::kError);
  return out;
}

}  // namespace portcullis::search
