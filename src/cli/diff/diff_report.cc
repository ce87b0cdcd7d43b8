// Formats the result of `portcullis diff` as text or as a JSON or YAML document: the objects whose
// admission decision differs between the old and the new policies. An "objection" is a violation or
// an evaluation error, and an "effect" is a mutation, a generated object or a deletion.

#include "cli/diff/diff_report.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>

#include "base/count_text.h"
#include "base/join.h"
#include "base/shorten.h"
#include "report/findings.h"

namespace portcullis::cli {
namespace {

using doc::Value;
using search::Change;
using search::Decision;
using search::Effect;

constexpr std::size_t kDetailIndent = 10;

Value CountValue(std::size_t n) { return Value::Int(static_cast<std::int64_t>(n)); }

std::string_view EffectName(Effect::Kind kind) {
  constexpr std::string_view kNames[] = {"mutate", "generate", "update", "delete"};
  return kNames[static_cast<std::size_t>(kind)];
}

std::vector<std::string> LinesOfEffects(const Decision& decision) {
  constexpr std::size_t kMaxValue = 120;
  std::vector<std::string> out;
  for (const Effect& effect : decision.effects) {
    const std::string subject =
        effect.object.empty() ? "" : std::string(EffectName(effect.kind)) + " " + effect.object;
    if (effect.kind == Effect::Kind::kDeletion) out.push_back("deleted by " + effect.policy);
    if (!subject.empty()) out.push_back(subject);
    for (const Effect::Field& field : effect.fields) {
      const bool is_identity = field.path == "apiVersion" || field.path == "kind" ||
                               field.path == "metadata.name" || field.path == "metadata.namespace";
      if (is_identity && !subject.empty()) continue;
      out.push_back((subject.empty() ? "" : effect.object + " ") + field.path + ": " +
                    base::Shortened(field.value, kMaxValue));
    }
  }
  return out;
}

Value DecisionDocument(const Decision& decision, base::Arena& arena) {
  doc::ListBuilder objections;
  for (const search::Objection& objection : decision.objections) {
    doc::MapBuilder item;
    item.Set("policy", Value::String(objection.policy));
    item.Set("rule", Value::String(objection.rule));
    item.Set("admission", Value::String(search::AdmissionName(objection.admission)));
    item.Set("error", Value::Bool(objection.is_error));
    item.Set("message", Value::String(objection.message));
    objections.Add(item.Build(arena));
  }
  doc::ListBuilder effects;
  for (const Effect& effect : decision.effects) {
    doc::MapBuilder fields;
    for (const Effect::Field& field : effect.fields)
      fields.Set(field.path, Value::String(field.value));
    doc::MapBuilder item;
    item.Set("action", Value::String(EffectName(effect.kind)));
    item.Set("policy", Value::String(effect.policy));
    item.Set("object", Value::String(effect.object));
    item.Set("fields", fields.Build(arena));
    effects.Add(item.Build(arena));
  }
  doc::MapBuilder out;
  out.Set("admission", Value::String(search::AdmissionName(decision.admission)));
  out.Set("error", Value::Bool(decision.by_error));
  out.Set("objections", objections.Build(arena));
  out.Set("effects", effects.Build(arena));
  return out.Build(arena);
}

void SetPlaceMembers(const base::SourceSpan& place, doc::MapBuilder& out) {
  out.Set("file", Value::String(place.file));
  out.Set("line", CountValue(place.line));
  out.Set("column", CountValue(place.column));
}

Value VerdictDocument(const project::VerdictChange& change, base::Arena& arena) {
  const project::Verdict& worse = change.is_worse() ? change.after : change.before;
  doc::MapBuilder item;
  item.Set("policy", Value::String(change.id.policy));
  item.Set("rule", Value::String(change.id.rule));
  item.Set("resource", Value::String(change.id.resource));
  SetPlaceMembers(worse.place, item);
  item.Set("before", Value::String(change.before.word));
  item.Set("after", Value::String(change.after.word));
  item.Set("message", Value::String(worse.message));
  return item.Build(arena);
}

// Returns how severe the decision's first objection is, or -1 if it has none.
int StrengthOf(const Decision& decision) {
  return decision.objections.empty() ? -1 : decision.objections.front().strength();
}

// Returns the decision whose violations explain the change. That is the stricter of the old and the
// new decision, or the new one if only it comes from an evaluation error.
const PlacedDecision& StricterSide(const DecisionChange& change) {
  if (!change.before) return *change.after;
  if (!change.after) return *change.before;
  const Decision& after = change.after->decision;
  const bool is_new_error = after.by_error && !change.before->decision.by_error;
  return !is_new_error && StrengthOf(change.before->decision) > StrengthOf(after) ? *change.before
                                                                                  : *change.after;
}

std::string DeletionLine(const DeletionOfObject& unwanted) {
  constexpr std::string_view kFates[] = {"stay", "be deleted after the grace period",
                                         "be deleted at once"};
  return report::PrintableLine(unwanted.object) + " would " +
         std::string(kFates[static_cast<std::size_t>(unwanted.deletion.when)]) + ", because " +
         std::string(unwanted.deletion.reason) + "\n";
}

Value DeletionsDocument(const std::vector<DeletionOfObject>& unwanted, base::Arena& arena) {
  constexpr std::string_view kNames[] = {"never", "afterGracePeriod", "atOnce"};
  doc::ListBuilder out;
  for (const DeletionOfObject& one : unwanted) {
    doc::MapBuilder item;
    item.Set("object", Value::String(one.object));
    item.Set("deleted", Value::String(kNames[static_cast<std::size_t>(one.deletion.when)]));
    item.Set("reason", Value::String(one.deletion.reason));
    out.Add(item.Build(arena));
  }
  return out.Build(arena);
}

// Returns the text for one object whose decision has changed: a headline, and then the details.
std::string ChangeEntry(const DecisionChange& change, const report::Style& style,
                        std::size_t width) {
  static const Decision kNothing;
  const Decision& before = change.before ? change.before->decision : kNothing;
  const Decision& after = change.after ? change.after->decision : kNothing;
  const bool is_paired = change.before && change.after;
  const std::string headline = is_paired      ? ChangeHeadline(before, after, style)
                               : change.after ? "new manifest: " + after.ToString()
                                              : "removed manifest (was " + before.ToString() + ")";
  std::string details;
  if (before.ToString() != after.ToString())
    details = ObjectionLines(StricterSide(change).decision);
  details += EffectLines(before, after);
  for (const DeletionOfObject& one : change.unwanted) details += DeletionLine(one);
  const base::SourceSpan& place = change.place();
  const std::string position =
      place.line == 0 ? "" : std::to_string(place.line) + ":" + std::to_string(place.column) + "  ";
  std::string out =
      "  " + position + style.Bold(report::PrintableLine(change.resource)) + "  " + headline;
  out += change.environment.empty() ? "\n" : "  [" + change.environment + "]\n";
  if (details.empty()) return out;
  details.pop_back();
  return out + report::Indent(details, kDetailIndent, width);
}

std::string DiffSummary(const DiffReport& diff) {
  std::map<Change, std::size_t> counts;
  std::size_t removed = 0;
  std::set<std::string_view> changed;
  for (const DecisionChange& change : diff.decisions) {
    changed.insert(change.resource);
    if (!change.after) {
      ++removed;
      continue;
    }
    for (const Change one : change.changes()) ++counts[one];
  }
  std::vector<std::string> parts;
  for (const auto& [change, count] : counts) {
    parts.push_back(std::to_string(count) + " " +
                    std::string(change == Change::kDeleted ? "now deleted" : ChangeText(change)));
  }
  if (removed != 0) parts.push_back(std::to_string(removed) + " removed");
  if (parts.empty()) parts.emplace_back("no decision changes");
  if (!diff.undecided.empty())
    parts.push_back(std::to_string(diff.undecided.size()) + " not compared");
  std::string out =
      base::CountText(diff.resources, "resource", "resources") + ": " + base::Join(parts) + "\n";
  if (!diff.uncompared_settings.empty())
    out +=
        "changed settings that were not compared: " + base::Join(diff.uncompared_settings) + "\n";
  if (!diff.unchecked_inputs.empty()) {
    constexpr std::size_t kMostNames = 5;
    out += "changed inputs that were not compared: " +
           report::PrintableLine(base::JoinSome(diff.unchecked_inputs, kMostNames)) + "\n";
  }
  std::set<std::string_view> worse;
  for (const project::VerdictChange& verdict : diff.verdicts) {
    if (verdict.is_worse() && !changed.contains(verdict.id.resource))
      worse.insert(verdict.id.resource);
  }
  if (worse.empty()) return out;
  return out + base::CountText(worse.size(), "resource fails", "resources fail") +
         " another rule, with the same decision; -o json lists the verdicts\n";
}

}  // namespace

std::vector<Change> DecisionChange::changes() const {
  if (before && after) return search::Compare(before->decision, after->decision);
  std::vector<Change> out =
      after ? search::Compare({}, after->decision) : search::Compare(before->decision, {});
  std::erase_if(out, [](Change change) {
    return change == Change::kMutation || change == Change::kGeneration ||
           change == Change::kTargets;
  });
  return out;
}

const base::SourceSpan& DecisionChange::place() const { return StricterSide(*this).place; }

void MaskDecision(const input::SecretMask& secrets, Decision& decision) {
  for (search::Objection& objection : decision.objections) secrets.Mask(&objection.message);
  for (Effect& effect : decision.effects) {
    for (Effect::Field& field : effect.fields) secrets.Mask(&field.value);
  }
}

std::string ChangeHeadline(const Decision& before, const Decision& after,
                           const report::Style& style) {
  std::vector<std::string> parts;
  for (const Change change : search::Compare(before, after)) {
    if (change > Change::kAdmitted && change != Change::kError) {
      const std::string_view text = ChangeText(change);
      parts.push_back(change == Change::kDeleted ? style.Red(text) : style.Yellow(text));
      continue;
    }
    const bool lost_denial =
        change == Change::kAdmitted && after.admission != search::Admission::kAdmitted;
    const std::string text = (lost_denial ? "now admitted, but " : "now ") + after.ToString();
    parts.push_back((change == Change::kDenied ? style.Red(text) : style.Yellow(text)) + " (was " +
                    before.ToString() + ")");
  }
  return base::Join(parts);
}

std::string ObjectionLines(const Decision& decision) {
  std::string out;
  for (const search::Objection& objection : decision.objections) {
    // Show only the most severe violations, because the others do not affect the decision.
    if (objection.admission != decision.objections.front().admission) break;
    const std::string name =
        objection.policy + (objection.rule.empty() ? "" : "/") + objection.rule;
    out += report::PrintableLine(name) + (name.empty() ? "" : ": ") +
           report::PrintableText(objection.message) + "\n";
  }
  return out;
}

std::string EffectLines(const Decision& before, const Decision& after) {
  constexpr std::size_t kMaxLines = 12;
  const std::vector<Change> changes = search::Compare(before, after);
  if (std::ranges::none_of(changes, [](Change change) {
        return change > Change::kAdmitted && change != Change::kError;
      }))
    return {};
  std::string out;
  const auto add = [&out](const char* mark, const std::vector<std::string>& lines,
                          const std::vector<std::string>& others) {
    const std::set<std::string> common(others.begin(), others.end());
    std::size_t count = 0;
    for (const std::string& line : lines) {
      if (!common.contains(line) && ++count <= kMaxLines)
        out += mark + report::PrintableLine(line) + "\n";
    }
    if (count > kMaxLines) out += mark + ("and " + std::to_string(count - kMaxLines) + " more\n");
  };
  const std::vector<std::string> old_lines = LinesOfEffects(before);
  const std::vector<std::string> new_lines = LinesOfEffects(after);
  add("- ", old_lines, new_lines);
  add("+ ", new_lines, old_lines);
  return out;
}

void SetDecisionMembers(const std::vector<Change>& changes, const Decision* before,
                        const Decision* after, doc::MapBuilder& out, base::Arena& arena) {
  doc::ListBuilder names;
  for (const Change change : changes) names.Add(Value::String(search::ChangeName(change)));
  out.Set("changes", names.Build(arena));
  out.Set("before", before == nullptr ? Value::Null() : DecisionDocument(*before, arena));
  out.Set("after", after == nullptr ? Value::Null() : DecisionDocument(*after, arena));
}

std::string DiffText(const DiffReport& diff, const report::Style& style, std::size_t width) {
  std::string out;
  const std::string* file = nullptr;
  for (const DecisionChange& change : diff.decisions) {
    if (file == nullptr || change.place().file != *file) {
      file = &change.place().file;
      out += (out.empty() ? "" : "\n") + style.Bold(report::PrintableLine(*file)) + "\n";
    }
    out += ChangeEntry(change, style, width);
  }
  if (const std::size_t count = diff.shown_workloads().size(); count != 0) {
    out += (out.empty() ? "" : "\n") +
           style.Bold(std::to_string(count) +
                      (count == 1 ? " workload could no longer replace its Pods"
                                  : " workloads could no longer replace their Pods")) +
           "\n";
  }
  for (const BlockedWorkload& workload : diff.shown_workloads()) {
    std::string lines = ObjectionLines(workload.decision);
    if (!lines.empty()) lines.pop_back();
    out += "  " + style.Bold(report::PrintableLine(workload.resource)) +
           (workload.environment.empty() ? "\n" : "  [" + workload.environment + "]\n") +
           report::Indent(lines, kDetailIndent, width);
  }
  return out + (out.empty() ? "" : "\n") + DiffSummary(diff);
}

doc::MapBuilder DiffDocument(const DiffReport& diff, base::Arena& arena) {
  doc::ListBuilder verdicts;
  std::size_t worse = 0;
  for (const project::VerdictChange& change : diff.verdicts) {
    verdicts.Add(VerdictDocument(change, arena));
    if (change.is_worse()) ++worse;
  }
  doc::ListBuilder decisions;
  for (const DecisionChange& change : diff.decisions) {
    doc::MapBuilder item;
    item.Set("resource", Value::String(change.resource));
    if (!change.environment.empty()) item.Set("environment", Value::String(change.environment));
    SetPlaceMembers(change.place(), item);
    SetDecisionMembers(change.changes(), change.before ? &change.before->decision : nullptr,
                       change.after ? &change.after->decision : nullptr, item, arena);
    if (!change.unwanted.empty()) item.Set("unwanted", DeletionsDocument(change.unwanted, arena));
    decisions.Add(item.Build(arena));
  }
  doc::ListBuilder workloads;
  for (const BlockedWorkload& workload : diff.shown_workloads()) {
    doc::MapBuilder item;
    item.Set("resource", Value::String(workload.resource));
    if (!workload.environment.empty()) item.Set("environment", Value::String(workload.environment));
    item.Set("after", DecisionDocument(workload.decision, arena));
    workloads.Add(item.Build(arena));
  }
  doc::MapBuilder out;
  out.Set("schema", Value::String("portcullis/diff/v1"));
  out.Set("resources", CountValue(diff.resources));
  out.Set("decisions", decisions.Build(arena));
  doc::ListBuilder undecided;
  for (const DecisionChange& pair : diff.undecided) undecided.Add(Value::String(pair.resource));
  out.Set("notCompared", undecided.Build(arena));
  doc::ListBuilder settings;
  for (const std::string& key : diff.uncompared_settings) settings.Add(Value::String(key));
  if (settings.size() != 0) out.Set("settingsNotCompared", settings.Build(arena));
  doc::ListBuilder inputs;
  for (const std::string& name : diff.unchecked_inputs) inputs.Add(Value::String(name));
  if (inputs.size() != 0) out.Set("inputsNotCompared", inputs.Build(arena));
  out.Set("workloads", workloads.Build(arena));
  out.Set("changes", verdicts.Build(arena));
  out.Set("worse", CountValue(worse));
  out.Set("better", CountValue(diff.verdicts.size() - worse));
  return out;
}

}  // namespace portcullis::cli
