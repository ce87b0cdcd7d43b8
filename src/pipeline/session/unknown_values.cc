#include "pipeline/session/unknown_values.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "baseline/check_reads.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/kinds.h"
#include "report/created_kind.h"
#include "report/findings.h"
#include "schema/quantity.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;
using policy::ResultRow;
using project::UnknownField;

// Returns true if `rows` has the same outcome as `row` for the same check.
bool KeepsVerdict(std::span<const ResultRow> rows, const ResultRow& row) {
  return std::ranges::any_of(rows, [&](const ResultRow& other) {
    return other.policy == row.policy && other.rule == row.rule && other.binding == row.binding &&
           other.outcome == row.outcome &&
           (row.policy->type->family != policy::Family::kNative ||
            other.policy_path == row.policy_path);
  });
}

// Returns true if the rule's text names the field at `path` or its parent, so that the rule may
// read it.
bool MentionsField(const project::RuleTerms& terms, const doc::Path& path) {
  // Rules may iterate over labels or limits without naming the key.
  const std::size_t size = path.size();
  if (size == 2 && path[0].key == "metadata" && terms.Mentions(path[1].key + "s")) return true;
  return terms.Mentions(path.back().key) ||
         (size > 2 && terms.Mentions(path[size - 2].key) && path[size - 2].key != "spec") ||
         (size > 1 && path.back().is_index() && terms.Mentions(path[size - 2].key));
}

// Returns true if the rule's text names each key of `path`, apart from `spec`, `template` and
// `jobTemplate`.
bool MentionsPath(const project::RuleTerms& terms, doc::PathView path) {
  return std::ranges::all_of(path, [&](const doc::PathStep& step) {
    return step.is_index() || step.key == "spec" || step.key == "template" ||
           step.key == "jobTemplate" || terms.Mentions(step.key);
  });
}

// Returns a value that the Pod Security Standards allow in a field that they read.
Value AllowedByPodSecurity(const doc::Path& path) {
  const std::string_view key = path.back().key;
  const std::string_view parent = path.size() > 1 ? path[path.size() - 2].key : std::string_view();
  if (parent == "add") return Value::String("NET_BIND_SERVICE");
  if (parent == "drop") return Value::String("ALL");
  if (parent == "annotations") return Value::String("runtime/default");
  if (parent == "seLinuxOptions" || key == "host") return Value::String("");
  if (key == "type") return Value::String("RuntimeDefault");
  if (key == "name") return Value::String("kernel.shm_rmid_forced");  // of a sysctl
  if (key == "procMount") return Value::String("Default");
  if (key == "mountMode") return Value::String("ReadOnly");
  if (key == "hostPort" || key == "runAsUser") return Value::Int(key == "runAsUser" ? 1 : 0);
  return Value::Bool(key == "runAsNonRoot");
}

class UnknownValues {
 public:
  UnknownValues(Session& session, const input::Document& document,
                std::span<const UnknownField> fields)
      : session_(session), document_(document), fields_(fields) {}

  // Returns the unknown field on which the row depends, or null if the row stays the same for every
  // value tried.
  const UnknownField* CauseOf(const ResultRow& row) {
    const project::RuleTerms& terms = session_.TermsOf(*row.policy, row.rule);
    const bool is_finding = report::IsFinding(row.outcome);
    for (const UnknownField& field : fields_) {
      const bool is_reported = row.stable_path() == doc::RenderPath(field.path);
      const bool names_path = MentionsPath(terms, field.path);
      // Trying values does not work for an unknown map or list, or after an error, because `${VAR}`
      // makes most parsers fail.
      const bool is_blind = terms.is_opaque() ||
                            doc::ValueAt(document_.root, field.path).is_null() ||
                            row.outcome == policy::Outcome::kError;
      const bool is_about_field = !is_finding || row.stable_path().empty() ||
                                  row.stable_path().starts_with(doc::RenderPath(field.path)) ||
                                  doc::RenderPath(field.path).starts_with(row.stable_path());
      if (is_blind && (is_reported || (names_path && is_about_field))) return &field;
    }
    Session::Trial trial = session_.TrialOf(*row.policy);
    trial.created_kind = report::CreatedKindOf(row);
    if (is_finding && terms.Mentions("podSecurity")) {
      if (const UnknownField* field = ProbePodSecurity(row, trial)) return field;
    }
    return Probe(
        trial, terms, [&](std::span<const ResultRow> rows) { return !KeepsVerdict(rows, row); },
        is_finding ? &row : nullptr);
  }

  // For a policy without results, returns an unknown field whose value may make the policy match
  // and fail, or null.
  const UnknownField* CauseOfNoMatch(const policy::PolicyInfo& policy) {
    return Probe(
        session_.TrialOf(policy), session_.TermsOf(policy, {}),
        [&](std::span<const ResultRow> rows) {
          return std::ranges::any_of(rows, [&](const ResultRow& row) {
            return row.policy == &policy && report::IsFinding(row.outcome);
          });
        },
        nullptr);
  }

 private:
  // Adapts a candidate value to the field's type and fixed text. Returns nullopt if the field
  // cannot hold the value.
  std::optional<Value> Fit(const UnknownField& field, const Value& candidate) {
    if (field.is_string && (!field.prefix.empty() || !field.suffix.empty())) {
      if (!candidate.is_string()) return std::nullopt;
      std::string_view text = candidate.as_string();
      if (text.starts_with(field.prefix)) text.remove_prefix(field.prefix.size());
      if (text.ends_with(field.suffix)) text.remove_suffix(field.suffix.size());
      // For the field `app:${TAG}` and the rule's constant `*:latest`, this tries `app:latest`.
      if (!field.prefix.empty() && text.size() > 1 && text[0] == 'x' &&
          text[1] == field.prefix.back())
        text.remove_prefix(2);
      return Value::String(values_.Join({field.prefix, text, field.suffix}));
    }
    const bool is_custom = schema::TypeTable::Builtin().FindKindOf(document_.root) == nullptr;
    if (!is_custom && candidate.tag() != doc::ValueAt(document_.root, field.path).tag())
      return std::nullopt;
    if (!field.is_string && candidate.is_string() &&
        !schema::Quantity::Parse(candidate.as_string()).ok())
      return std::nullopt;
    return candidate;
  }

  std::span<const ResultRow> Evaluate(const Value& object, const Session::Trial& trial) {
    input::Document changed = document_;
    changed.root = object;
    results_.Reset();
    return session_.Try(changed, trial, results_).answer.rows;
  }

  Value With(const Value& object, const UnknownField& field, const Value& candidate) {
    const std::optional<Value> value = Fit(field, candidate);
    return value ? doc::SetAt(values_, object, field.path, *value).value_or(object) : object;
  }

  // Gives each unknown field that a `podSecurity` rule reads an allowed value. Returns one of those
  // fields if the rule then no longer fails, or null.
  const UnknownField* ProbePodSecurity(const ResultRow& row, const Session::Trial& trial) {
    const world::PolicySource* source = session_.policies().Find(row.policy->span);
    if (source == nullptr) return nullptr;
    const baseline::Check check{.rule = std::string(row.rule), .kind = std::string(document_.kind)};
    const std::vector<doc::Path> read =
        baseline::ReadsOf(source->document.root, check).object.PlacesIn(document_.root).leaves;
    values_.Reset();
    Value allowed = document_.root;
    const UnknownField* first = nullptr;
    for (const UnknownField& field : fields_) {
      const auto holds_field = [&field](const doc::Path& leaf) {
        return std::ranges::starts_with(field.path, leaf);
      };
      if (std::ranges::none_of(read, holds_field)) continue;
      allowed = With(allowed, field, AllowedByPodSecurity(field.path));
      if (first == nullptr) first = &field;
    }
    return first != nullptr && !KeepsVerdict(Evaluate(allowed, trial), row) ? first : nullptr;
  }

  // Tries candidate values in the unknown fields that the rule mentions. Returns a field whose
  // value changes the results, or null.
  const UnknownField* Probe(const Session::Trial& trial, const project::RuleTerms& terms,
                            const std::function<bool(std::span<const ResultRow>)>& differs,
                            const ResultRow* finding) {
    std::vector<Value> candidates(terms.candidates().begin(), terms.candidates().end());
    candidates.insert(candidates.end(),
                      {Value::Int(1 << 30), Value::String("1P"), Value::String("1m")});
    std::vector<const UnknownField*> mentioned;
    for (const UnknownField& field : fields_) {
      if (MentionsField(terms, field.path)) mentioned.push_back(&field);
    }
    for (const Value& candidate : candidates) {
      values_.Reset();
      Value all = document_.root;
      for (const UnknownField* field : mentioned) {
        const Value one = With(document_.root, *field, candidate);
        if (one.bits() == document_.root.bits()) continue;
        const std::span<const ResultRow> rows = Evaluate(one, trial);
        if (differs(rows) || (finding != nullptr && MovesToUnknown(rows, *finding, *field)))
          return field;
        all = With(all, *field, candidate);
      }
      if (mentioned.size() > 1 && differs(Evaluate(all, trial))) return mentioned.front();
    }
    return nullptr;
  }

  // Returns true if the finding was at `field`, and `rows` now has it at another unknown field.
  bool MovesToUnknown(std::span<const ResultRow> rows, const ResultRow& finding,
                      const UnknownField& field) const {
    if (finding.stable_path() != doc::RenderPath(field.path)) return false;
    return std::ranges::any_of(rows, [&](const ResultRow& row) {
      return row.policy == finding.policy && row.policy_path == finding.policy_path &&
             row.stable_path() != finding.stable_path() &&
             std::ranges::any_of(fields_, [&](const UnknownField& other) {
               return row.stable_path() == doc::RenderPath(other.path) &&
                      other.path.back() != field.path.back();
             });
    });
  }

  Session& session_;
  const input::Document& document_;
  std::span<const UnknownField> fields_;
  base::Arena values_;
  base::Arena results_;
};

}  // namespace

bool WithdrawUnknownResults(Session& session, const input::Document& document,
                            std::span<const UnknownField> fields, engine::ManifestResult& result,
                            base::Arena& arena, DiagnosticSink& sink) {
  UnknownValues unknown(session, document, fields);
  base::ArenaVector<ResultRow> rows(result.answer.rows.begin(), result.answer.rows.end(),
                                    base::ArenaAllocator<ResultRow>(arena));
  bool any = false;
  const auto withdraw = [&](ResultRow& row, const UnknownField& field) {
    any = true;
    if (report::IsFinding(row.outcome)) result.answer.allowed = true;  // the other rows decide
    row.outcome = policy::Outcome::kSkip;
    row.is_withdrawn = true;
    row.message = arena.Join({"not checked: the value of ${", field.variable, "} is unknown"});
    row.path = row.value = {};
    row.coarse_path.reset();
    base::Error warning(base::ErrorCode::kNotFound,
                        "policy " + row.policy->name + " was " + std::string(row.message),
                        doc::RenderPath(field.path));
    warning.span = document.Locate(field.path);
    warning.hint = "define it in postBuild, or pass --flux-var " + field.variable + "=VALUE";
    sink.Notice(warning);
  };
  std::set<const policy::PolicyInfo*> matched;
  for (ResultRow& row : rows) {
    if (row.policy == &ValidationPolicy()) continue;
    matched.insert(row.policy);
    if (const UnknownField* field = unknown.CauseOf(row)) withdraw(row, *field);
  }
  for (const engine::PolicySet::Member& family : session.set().families()) {
    for (std::size_t i = 0; i < family.set->size(); ++i) {
      const policy::PolicyInfo& policy = family.set->info(i);
      const UnknownField* field =
          matched.contains(&policy) ? nullptr : unknown.CauseOfNoMatch(policy);
      if (field == nullptr) continue;
      rows.emplace_back().policy = &policy;
      withdraw(rows.back(), *field);
    }
  }
  result.answer.rows = rows;
  return any;
}

}  // namespace portcullis::pipeline
