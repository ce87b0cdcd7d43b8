#include "testfile/match.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <unordered_map>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "doc/accessors.h"
#include "policy/common/kinds.h"
#include "testfile/object_comparer.h"

namespace portcullis::testfile {
namespace {

using doc::Value;

constexpr std::string_view kCorrectTheRule =
    "; correct the rule's name or what it matches, or expect skip";

std::string_view Segment(std::string_view text, std::size_t at, std::size_t end) {
  return text.substr(at, end == std::string_view::npos ? end : end - at);
}

// Whether an entry of `resources` names the object: `name`, `namespace/name`, or a payload.
bool Names(std::string_view entry, const Subject& subject) {
  if (subject.payload) return CleanPath(entry) == CleanPath(subject.name);
  const std::size_t slash = entry.find('/');
  if (slash == std::string_view::npos) return entry == subject.name;
  if (entry.find('/', slash + 1) != std::string_view::npos) return false;
  return Segment(entry, 0, slash) == subject.ns && entry.substr(slash + 1) == subject.name;
}

bool Names(const ResourceSpec& spec, const Subject& subject) {
  return !subject.payload && spec.ApiVersion() == subject.api_version && spec.ns == subject.ns &&
         spec.name == subject.name;
}

// The objects of one run by their names, for a test may name thousands.
class SubjectIndex {
 public:
  explicit SubjectIndex(const Evaluated& evaluated) {
    for (const bool targets : {true, false}) {
      for (const Subject& subject : targets ? evaluated.targets : evaluated.triggers) {
        const std::string key = subject.payload ? CleanPath(subject.name) : subject.name;
        by_name_[key].push_back({&subject, targets});
      }
    }
  }

  // Calls `take(subject, is_target)` for each that an entry of `resources` may name.
  template <typename F>
  void Find(std::string_view entry, F&& take) const {
    const std::string name(entry.substr(entry.rfind('/') + 1));
    const std::string path = CleanPath(entry);
    Take(name, take);
    if (path != name) Take(path, take);
  }

 private:
  template <typename F>
  void Take(const std::string& key, F&& take) const {
    const auto found = by_name_.find(key);
    if (found == by_name_.end()) return;
    for (const auto& [subject, is_target] : found->second) take(*subject, is_target);
  }

  std::unordered_map<std::string, std::vector<std::pair<const Subject*, bool>>> by_name_;
};

// An object under test together with the targets of the same identity.
struct Selected {
  const Subject* trigger = nullptr;
  const Subject* target = nullptr;

  const Subject& any() const { return trigger != nullptr ? *trigger : *target; }
};

// The rows of one expectation.
class Matcher {
 public:
  // `evaluated` and `index` are those of the run that the expectation is about, or null.
  Matcher(const MatchInput& input, const Expectation& expectation, const Evaluated* evaluated,
          const SubjectIndex* index, ObjectComparer& objects, Rows& out)
      : input_(input),
        expectation_(expectation),
        objects_(objects),
        out_(out),
        first_(out.rows.size()),
        evaluated_(evaluated),
        index_(index) {}

  void Run() {
    fact_ = FindPolicy();
    CheckPolicy();
    CheckRule();
    CheckFiles();
    const std::vector<Selected> all = Select();
    for (const Selected& selected : all) {
      if (IsKind(selected.any())) names_of_kind_.emplace(selected.any().name);
    }
    for (const Selected& selected : all) MatchSubject(selected);
    if (out_.rows.size() == first_ && !skipped_) {
      if (fact_ != nullptr && !fact_->problem.empty()) {
        AddNothing(fact_->problem);
      } else if (!expectation_.old_resources.empty()) {
        AddNothing("no resource has an old version in " + expectation_.old_resources);
      } else {
        Note("matches no resource", "");
      }
    }
    RequireExpectedObject();
    ApplyStrictness();
  }

 private:
  // ---- what the expectation refers to ---------------------------------------------------------

  const PolicyFact* FindPolicy() const {
    const PolicyFact* found = nullptr;
    for (const PolicyFact& fact : input_.policies) {
      if (fact.name != expectation_.policy_name()) continue;
      if (fact.ns == expectation_.policy_namespace()) return &fact;
      if (found == nullptr) found = &fact;
    }
    return found;
  }

  // A namespace in `policy` counts when some policy is there; Kyverno compares names only.
  bool IsAbout(const Response& response) const {
    if (response.policy != expectation_.policy_name()) return false;
    const std::string_view ns = expectation_.policy_namespace();
    const bool exact = fact_ != nullptr && fact_->ns == ns;
    return !exact || response.policy_ns == ns;
  }

  void CheckPolicy() {
    if (fact_ != nullptr) return;
    std::vector<std::string> names;
    for (const PolicyFact& fact : input_.policies) names.push_back(fact.name);
    Note("no policy \"" + expectation_.policy + "\" is among the policies of the test", ".policy",
         base::ClosestName(expectation_.policy_name(), names));
  }

  void CheckRule() {
    if (expectation_.rule.empty() || fact_ == nullptr || !fact_->problem.empty()) return;
    if (!fact_->has_rules) {
      if (expectation_.rule == fact_->name || expectation_.rule == ResultNameOf(fact_->kind))
        return;
      Note(fact_->kind + " " + fact_->name + " has no rule \"" + expectation_.rule +
               "\": policies of this kind have no named rules, so the row applies to the whole "
               "policy",
           ".rule");
      return;
    }
    if (std::find(fact_->rules.begin(), fact_->rules.end(), expectation_.rule) !=
        fact_->rules.end()) {
      return;
    }
    Note(fact_->kind + " " + fact_->name + " has no rule \"" + expectation_.rule + "\"", ".rule",
         base::ClosestName(expectation_.rule, fact_->rules));
  }

  // An expected object that the kind of policy cannot make would never be compared.
  void CheckFiles() {
    if (fact_ == nullptr || fact_->has_rules || !fact_->problem.empty()) return;
    const policy::PolicyKind* kind = policy::FindPolicyKind(fact_->kind);
    const bool generates = kind != nullptr && kind->verb == policy::Verb::kGenerate;
    const std::string title = fact_->kind + " " + fact_->name;
    if (generates && !expectation_.patched_resources.empty()) {
      Note(title + " changes no object: patchedResources is not compared", ".patchedResources");
    }
    if (generates) return;
    if (!expectation_.generated_resources.empty()) {
      Note(title + " generates nothing: no generated resource is compared", "");
    }
    if (!expectation_.clone_source.empty()) {
      Note(title + " generates nothing: cloneSourceResource is not used", ".cloneSourceResource");
    }
  }

  // ---- objects --------------------------------------------------------------------------------

  void Add(std::vector<Selected>& out, const Subject& subject, bool is_target) {
    const auto [known, is_new] = numbers_.try_emplace(subject.Key(), out.size());
    if (is_new) out.emplace_back();
    Selected& selected = out[known->second];
    (is_target ? selected.target : selected.trigger) = &subject;
  }

  bool expects_skip() const { return expectation_.result == "skip"; }

  // Such a target has a result only for an expectation that names it and expects `skip`.
  static bool IsUntouchedTarget(const Subject& subject) {
    return subject.responses.empty() && !subject.original.is_null();
  }

  template <typename F>
  std::size_t AddIf(std::vector<Selected>& out, F&& wanted) {
    std::size_t count = 0;
    if (evaluated_ == nullptr) return count;
    for (const bool targets : {true, false}) {
      for (const Subject& subject : targets ? evaluated_->targets : evaluated_->triggers) {
        if (!wanted(subject) || (IsUntouchedTarget(subject) && !expects_skip())) continue;
        Add(out, subject, targets);
        ++count;
      }
    }
    return count;
  }

  bool IsKind(const Subject& subject) const {
    return subject.payload || expectation_.kind.empty() || subject.kind == expectation_.kind;
  }

  bool NamesUntouchedTarget(const std::string& entry) const {
    bool found = false;
    if (index_ == nullptr) return found;
    index_->Find(entry, [&](const Subject& subject, bool /*is_target*/) {
      found = found || (IsUntouchedTarget(subject) && Names(entry, subject) && IsKind(subject));
    });
    return found;
  }

  std::vector<Selected> Select() {
    std::vector<Selected> out;
    for (std::size_t i = 0; i < expectation_.resources.size(); ++i) {
      const std::string& entry = expectation_.resources[i];
      bool right_kind = false;
      std::size_t count = 0;
      const bool is_untouched = NamesUntouchedTarget(entry);
      const auto take = [&](const Subject& subject, bool is_target) {
        if (!Names(entry, subject)) return;
        // A target often has the name of its trigger, so the kind must tell them apart.
        if (is_untouched && expects_skip() ? !IsKind(subject) : IsUntouchedTarget(subject)) return;
        right_kind = right_kind || IsKind(subject);
        Add(out, subject, is_target);
        ++count;
      };
      if (index_ != nullptr) index_->Find(entry, take);
      const std::string at = ".resources[" + std::to_string(i) + "]";
      if (count == 0 && !expectation_.old_resources.empty()) {
        AddNothing("\"" + entry + "\" must be in both resources and " + expectation_.old_resources);
      } else if (count == 0 && is_untouched) {
        Note("no policy changes the target \"" + entry + "\", so its result is skip", at);
      } else if (count == 0) {
        Note("no resource is named \"" + entry + "\"", at, ClosestResource(entry));
      } else if (!right_kind) {
        Note("\"" + entry + "\" is not of kind " + expectation_.kind + ": kind is not compared",
             ".kind");
      }
    }
    if (expectation_.has_resources) {
      for (const ResourceSpec& spec : expectation_.specs) {
        // Kyverno does not compare the kind. Here it tells objects of one name apart.
        std::size_t count = AddIf(out, [&](const Subject& subject) {
          return Names(spec, subject) && subject.kind == spec.kind;
        });
        if (count == 0) count = AddIf(out, [&](const Subject& one) { return Names(spec, one); });
        if (count == 0)
          Note("no resource matches " + spec.kind + " " + spec.name, ".resourceSpecs");
      }
    } else if (!expectation_.specs.empty()) {
      Note("resourceSpecs without resources are ignored: all resources are compared",
           ".resourceSpecs");
    }
    if (out.empty() && out_.rows.size() == first_) {
      AddIf(out, [](const Subject& subject) { return !IsUntouchedTarget(subject); });
      const bool right_kind = std::any_of(out.begin(), out.end(),
                                          [&](const Selected& item) { return IsKind(item.any()); });
      if (!right_kind && !out.empty() && expectation_.resources.empty()) {
        Note("no resource of the test is a " + expectation_.kind + ": kind is not compared",
             ".kind");
      }
    }
    return out;
  }

  std::string_view ClosestResource(const std::string& entry) {
    names_.clear();
    if (evaluated_ == nullptr) return {};
    for (const Subject& subject : evaluated_->triggers) {
      const bool with_ns = entry.find('/') != std::string::npos && !subject.ns.empty();
      names_.push_back(with_ns ? subject.ns + "/" + subject.name : subject.name);
    }
    return base::ClosestName(entry, names_);
  }

  // ---- rows -----------------------------------------------------------------------------------

  bool IsWanted(const Response& response, const RuleResponse& rule) const {
    const std::string& name = expectation_.rule;
    return name.empty() || !response.has_rules || rule.rule == name ||
           rule.rule == "autogen-" + name || rule.rule == "autogen-cronjob-" + name;
  }

  void MatchSubject(const Selected& selected) {
    const std::size_t before = out_.rows.size();
    bool skipped = false;
    const auto has_rows = [&] { return out_.rows.size() != before; };
    if (selected.trigger != nullptr) {
      for (const Response& response : selected.trigger->responses) {
        if (!IsAbout(response)) continue;
        for (const RuleResponse& rule : response.rules) {
          if (!IsWanted(response, rule)) continue;
          if (rule.generates && !rule.generated.empty()) {
            for (const Value& object : rule.generated) AddGenerated(rule, object);
          } else if (!AddRow(*selected.trigger, rule, response.object)) {
            skipped = true;
          }
        }
        if (!has_rows() && !skipped) AddExcluded(*selected.trigger);
      }
    }
    if (selected.target != nullptr) {
      for (const Response& response : selected.target->responses) {
        if (!IsAbout(response)) continue;
        for (const RuleResponse& rule : response.rules) {
          if (!IsWanted(response, rule)) continue;
          if (!AddRow(*selected.target, rule, response.object)) skipped = true;
        }
      }
      const Value& original = selected.target->original;
      const bool is_loaded = fact_ != nullptr && fact_->problem.empty();
      if (!has_rows() && !skipped && expects_skip() && is_loaded && !original.is_null())
        skipped = !AddRow(*selected.target, ResultOfUntouchedTarget(), original);
    }
    skipped_ = skipped_ || skipped;
    if (!has_rows() && !skipped) AddNotFound(selected.any());
  }

  Row NewRow(const std::string& rule, std::string resource) const {
    Row row;
    row.policy = expectation_.policy;
    row.rule = rule;
    row.resource = std::move(resource);
    row.expected = expectation_.result;
    row.path = expectation_.path;
    return row;
  }

  // Returns true if the expectation means an object of its own kind, and selects this one as well
  // only because kinds are not compared.
  bool IsBystander(const Subject& subject) const {
    if (IsKind(subject)) return false;
    return expectation_.resources.empty() ? !names_of_kind_.empty()
                                          : names_of_kind_.contains(subject.name);
  }

  void AddExcluded(const Subject& subject) {
    Row row = NewRow(expectation_.rule, subject.Key());
    row.ok = row.expected == "pass" || row.expected == "skip" || IsBystander(subject);
    // Whoever expects `skip` does check something: the row fails once the policy matches.
    row.vacuous = row.ok && row.expected != "skip";
    row.actual = "skip";
    row.is_excluded = true;
    row.reason = "Excluded";
    row.message = "the policy does not apply to the resource";
    if (!row.ok) row.message += kCorrectTheRule;
    if (row.vacuous) {
      Note("policy " + expectation_.policy + " does not apply to " + subject.Key() +
               ", so the row checks nothing",
           "");
    }
    out_.rows.push_back(std::move(row));
  }

  // An expected object is compared only where the rule applies. One such resource suffices, because
  // a name also selects its namesakes in other namespaces.
  void RequireExpectedObject() {
    if (expectation_.patched_resources.empty() && expectation_.generated_resources.empty()) return;
    const std::span<Row> rows = std::span(out_.rows).subspan(first_);
    if (skipped_ || !std::ranges::all_of(rows, &Row::vacuous)) return;
    for (Row& row : rows) {
      row.ok = row.vacuous = false;
      row.message += kCorrectTheRule;
    }
  }

  void AddNotFound(const Subject& subject) {
    if (fact_ != nullptr && fact_->problem.empty() && expectation_.result == "skip")
      return AddExcluded(subject);
    Row row = NewRow(expectation_.rule, subject.Key());
    row.reason = "Not found";
    row.message = "no policy of this name gave a result";
    if (fact_ != nullptr && !fact_->problem.empty()) {
      row.reason = fact_->problem;
      row.message = fact_->problem;
    } else if (fact_ != nullptr) {
      row.message = fact_->kind + " " + fact_->name + " does not match the resource";
    }
    out_.rows.push_back(std::move(row));
  }

  void AddNothing(const std::string& reason) {
    Row row = NewRow(expectation_.rule, base::Join(expectation_.resources, "\n"));
    row.reason = reason;
    row.message = reason;
    out_.rows.push_back(std::move(row));
  }

  void CompareStatus(const RuleResponse& rule, Row& row) const {
    // A mutation that finds nothing to change in a target satisfies both `pass` and `skip`.
    row.actual = rule.is_unchanged && expects_skip() ? "skip" : policy::OutcomeName(rule.outcome);
    row.message = rule.message;
    row.ok = row.actual == row.expected;
    row.reason = row.ok ? "Ok" : "Want " + row.expected + ", got " + row.actual;
    if (row.ok || !rule.exceptions.empty()) return;
    for (const std::string& why : rule.withheld) row.message += "\nnot exempted by " + why;
  }

  // False when the row does not count because its object is not in the file.
  bool AddRow(const Subject& subject, const RuleResponse& rule, const Value& object) {
    Row row = NewRow(rule.rule, subject.Key());
    CompareStatus(rule, row);
    if (!rule.message_error.empty()) Note(BrokenMessageNote(subject, rule), "");
    const bool has_expected = !expectation_.patched_resources.empty();
    if (has_expected && subject.payload) {
      objects_.ComparePayload(expectation_, object, row);
    } else if (has_expected && !objects_.ComparePatched(expectation_, object, row, notes_) &&
               !expectation_.fail_on_missing) {
      Note(expectation_.patched_resources + " has no " + subject.kind + " " + subject.name +
               ": the mutated object is not compared",
           ".patchedResources");
      return false;
    }
    out_.rows.push_back(std::move(row));
    return true;
  }

  // The result for a target that the rule did not write: `skip`, unless an error stopped the rule.
  RuleResponse ResultOfUntouchedTarget() const {
    for (const Subject& trigger : evaluated_->triggers) {
      for (const Response& response : trigger.responses) {
        if (!IsAbout(response)) continue;
        for (const RuleResponse& rule : response.rules) {
          if (IsWanted(response, rule) && rule.outcome == policy::Outcome::kError) return rule;
        }
      }
    }
    RuleResponse out;
    out.rule = expectation_.rule;
    out.outcome = policy::Outcome::kSkip;
    out.message = "the policy does not change the target";
    return out;
  }

  void AddGenerated(const RuleResponse& rule, const Value& object) {
    Row row = NewRow(rule.rule, "/" + std::string(doc::MapAt(object, "metadata").StringAt("name")));
    CompareStatus(rule, row);
    objects_.CompareGenerated(expectation_, object, row, notes_);
    out_.rows.push_back(std::move(row));
  }

  // ---- notes ----------------------------------------------------------------------------------

  void Note(std::string message, const std::string& member, std::string_view near = {}) {
    base::Error note(base::ErrorCode::kNotFound, std::move(message), expectation_.path + member);
    if (!near.empty()) note.hint = "did you mean \"" + std::string(near) + "\"?";
    notes_.push_back(std::move(note));
  }

  void ApplyStrictness() {
    if (input_.strict && !notes_.empty()) {
      const std::string& text = notes_.front().message;
      if (out_.rows.size() == first_) AddNothing(text);
      bool marked = false;
      for (std::size_t i = first_; i < out_.rows.size(); ++i) {
        Row& row = out_.rows[i];
        if (!row.ok) {
          marked = true;
        } else if (row.vacuous) {
          row.ok = false;
          row.is_excluded = true;
          row.reason = "Excluded";
          row.message = text;
          marked = true;
        }
      }
      if (!marked) {
        Row& row = out_.rows[first_];
        row.ok = false;
        row.reason = text;
        row.message = text;
      }
    }
    for (base::Error& note : notes_) out_.notes.push_back(std::move(note));
  }

  const MatchInput& input_;
  const Expectation& expectation_;
  ObjectComparer& objects_;
  Rows& out_;
  std::size_t first_;
  const Evaluated* evaluated_;
  const SubjectIndex* index_;
  std::unordered_map<std::string, std::size_t> numbers_;  // of what is selected, by its key
  const PolicyFact* fact_ = nullptr;
  std::set<std::string_view> names_of_kind_;  // of the selected objects that IsKind accepts
  bool skipped_ = false;
  base::ErrorList notes_;
  std::vector<std::string> names_;
};

}  // namespace

std::string Subject::Key() const {
  if (payload) return "/" + name;
  return api_version + "/" + kind + "/" + ns + "/" + name;
}

bool Subject::SameObject(const Subject& other) const {
  return payload == other.payload && name == other.name && ns == other.ns && kind == other.kind &&
         api_version == other.api_version;
}

std::string BrokenMessageNote(const Subject& subject, const RuleResponse& rule) {
  return "the policy's message cannot be evaluated for " + subject.Key() + ": " +
         rule.message_error;
}

std::string_view ResultNameOf(std::string_view policy_kind) {
  return policy_kind == "ValidatingPolicy" || policy_kind == "NamespacedValidatingPolicy"
             ? "validation"
             : "";
}

Rows MatchExpectations(const MatchInput& input) {
  Rows out;
  ObjectComparer objects(input);
  std::vector<const Expectation*> faultless;    // for the others, the author has been told enough
  std::map<std::string, SubjectIndex> indexes;  // by operation
  for (const auto& [operation, evaluated] : input.runs) indexes.try_emplace(operation, evaluated);
  for (const Expectation& expectation : input.expectations) {
    const auto run = input.runs.find(expectation.run());
    const bool is_there = run != input.runs.end();
    const std::size_t rows = out.rows.size();
    const std::size_t notes = out.notes.size();
    Matcher(input, expectation, is_there ? &run->second : nullptr,
            is_there ? &indexes.at(run->first) : nullptr, objects, out)
        .Run();
    if (out.notes.size() == notes &&
        std::ranges::all_of(std::span(out.rows).subspan(rows), &Row::ok))
      faultless.push_back(&expectation);
  }
  for (const Expectation* expectation : faultless) objects.ReportMissing(*expectation, out);
  return out;
}

}  // namespace portcullis::testfile
