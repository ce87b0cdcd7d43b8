#include "policy/kyverno/classic/validate.h"

#include <algorithm>
#include <charconv>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "autogen/debugging.h"
#include "base/shorten.h"
#include "doc/expansion.h"
#include "json/json.h"
#include "pattern/labels.h"
#include "pattern/matcher.h"
#include "policy/kyverno/classic/debug_rules.h"
#include "policy/kyverno/classic/loop.h"
#include "policy/kyverno/classic/place.h"
#include "policy/kyverno/classic/requester_rules.h"
#include "policy/kyverno/classic/shown_checks.h"
#include "policy/kyverno/common/exempt_containers.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using pattern::Matcher;
using pattern::Mismatch;
using variables::Rendered;
using variables::Template;

constexpr std::string_view kFailed = "validation error: ";

// The text of the author for a failure.
struct Message {
  std::string_view text;
  bool failed = false;          // a variable in it cannot be filled
  bool is_text = true;          // or a value of another type, which one variable filled as a whole
  std::string_view error = {};  // why it failed
};

Message RenderMessage(const Template& message, RuleRun& run) {
  if (message.constant()) {
    const Value& text = message.document();
    return {text.is_string() ? text.as_string() : std::string_view(), false};
  }
  const Rendered rendered = message.RenderForPeople(run.context, run.arena());
  if (!rendered.ok()) return {{}, true, true, rendered.error};
  return {variables::ShownText(rendered.value, run.arena()), false, rendered.value.is_string()};
}

// Whether the author wrote something at all.
bool IsWritten(const Template& message) {
  const Value& text = message.document();
  return text.is_string() && !text.as_string().empty();
}

// `validation error: MESSAGE. ` in front of `text`.
std::string_view Sentence(const Message& message, std::string_view text, RuleRun& run) {
  if (message.text.empty()) return run.Join({kFailed, text});
  return run.Join({kFailed, message.text, message.text.ends_with('.') ? " " : ". ", text});
}

void TellMember(const Mismatch& mismatch, RuleRun& run, RuleResult& out) {
  out.path = mismatch.member;
  if (!run.request.explain_failures) return;
  if (!mismatch.found.is_null()) out.value = Shown(mismatch.found, run.arena());
  if (!mismatch.expected.is_null()) out.expected = Shown(mismatch.expected, run.arena());
}

// `pattern`, or the alternatives of `anyPattern`.
class PatternCheck final : public Check {
 public:
  PatternCheck(const Value& pattern, bool any, std::string path, const Template& message,
               CompileContext& compile)
      : path_(std::move(path)),
        any_(any),
        pattern_(Template::Compile(pattern, {.path = {}}, compile.arena)),
        message_(message) {
    if (pattern_.constant())
      matchers_ = Matchers(pattern_.document(), compile.arena, &compile.patterns);
  }

  std::optional<RuleResult> Evaluate(RuleRun& run, const Value& subject) const override {
    if (subject.is_null()) return std::nullopt;
    if (run.whole != nullptr && HasAnchorOnContainers(pattern_.document()))
      return RuleResult::Error("an anchor in the pattern of its foreach looks at all containers");
    if (pattern_.constant()) return Match(run, subject, matchers_, pattern_.document());
    const Rendered pattern = pattern_.RenderToApply(run.context, run.arena());
    if (!pattern.ok()) {
      return RuleResult::Error(run.Join({"variable substitution failed: ", pattern.error}));
    }
    const Value filled = pattern::WithLabelsAsText(pattern_.document(), pattern.value, run.arena());
    return Match(run, subject, Matchers(filled, run.arena()), filled);
  }

  bool is_pattern() const override { return true; }

 private:
  using MatcherList = std::span<const Matcher* const>;

  // One for each alternative. They live in the arena.
  MatcherList Matchers(const Value& pattern, base::Arena& arena,
                       pattern::SharedPatterns* shared = nullptr) const {
    const std::size_t count = !any_ ? 1 : pattern.is_list() ? pattern.size() : 0;
    auto* out = arena.AllocateArray<const Matcher*>(count);
    for (std::size_t i = 0; i < count; ++i) {
      const Value& one = any_ ? pattern.as_list()[i] : pattern;
      out[i] = shared != nullptr ? shared->Compile(one) : Matcher::Compile(one, arena);
    }
    return {out, count};
  }

  RuleResult Match(RuleRun& run, const Value& subject, MatcherList matchers,
                   const Value& pattern) const {
    if (run.request.observer != nullptr) Show(run, subject, pattern);
    const auto excuses = [&](const Matcher* matcher) {
      return matcher->Match(subject, run.arena(), run.exempt_containers).excuses;
    };
    if (!run.exempt_containers.empty() && HasGlobalAnchorOnContainers(pattern) &&
        std::ranges::any_of(matchers, excuses))
      return RuleResult::Error("a global anchor in its pattern looks at all containers");
    if (!any_)
      return Single(run, matchers.front()->Match(subject, run.arena(), run.exempt_containers));
    if (pattern.is_list()) return Any(run, subject, matchers);
    return RuleResult::Error(run.Join(
        {"failed to deserialize anyPattern, expected type array: ", Shown(pattern, run.arena())}));
  }

  void Show(RuleRun& run, const Value& subject, const Value& pattern) const {
    const ComparisonWatch watch(*run.request.observer, run.policy, run.rule);
    const std::string_view name = subject.bits() == run.resource().bits() ? "object" : "element";
    if (!any_) watch.Pattern(path_, pattern, subject, name);
    for (std::size_t i = 0; any_ && pattern.is_list() && i < pattern.size(); ++i) {
      watch.Pattern(Index(path_, i), pattern.as_list()[i], subject, name);
    }
  }

  RuleResult Single(RuleRun& run, const Mismatch& mismatch) const {
    const std::string_view rule = run.rule.name;
    if (mismatch.outcome == pattern::Outcome::kPass) return Passed(run);
    if (mismatch.outcome == pattern::Outcome::kSkip) {
      return RuleResult::Of(Outcome::kSkip, mismatch.error);
    }
    const bool has_path = mismatch.outcome == pattern::Outcome::kFail && !mismatch.path.empty();
    const Message message = RenderMessage(message_, run);
    RuleResult out;
    out.message_error = message.error;
    out.outcome = has_path ? Outcome::kFail : Outcome::kError;
    if (message.failed) {
      out.message = run.Join({kFailed, "variables substitution error in rule ", rule,
                              " execution error: ", mismatch.error});
    } else if (has_path) {
      out.message =
          Sentence(message, run.Join({"rule ", rule, " failed at path ", mismatch.path}), run);
    } else {
      out.message =
          Sentence(message, run.Join({"rule ", rule, " execution error: ", mismatch.error}), run);
    }
    out.rule_path = path_;
    TellMember(mismatch, run, out);
    return out;
  }

  // One alternative is enough.
  RuleResult Any(RuleRun& run, const Value& subject, MatcherList matchers) const {
    const std::string_view rule = run.rule.name;
    TextList failures{base::ArenaAllocator<std::string_view>(run.arena())};
    TextList skips{base::ArenaAllocator<std::string_view>(run.arena())};
    RuleResult out;
    for (std::size_t i = 0; i < matchers.size(); ++i) {
      // Each alternative keeps its own message, which quotes the object.
      if (i != 0 && !run.arena().MayExpand(0)) return RuleResult::Error(doc::kTooLargeToExpand);
      const Mismatch mismatch = matchers[i]->Match(subject, run.arena(), run.exempt_containers);
      const std::string_view number = Number(i, run.arena());
      if (mismatch.outcome == pattern::Outcome::kPass) {
        return RuleResult::Of(Outcome::kPass, run.Join({"validation rule '", rule, "' anyPattern[",
                                                        number, "] passed."}));
      }
      if (mismatch.outcome == pattern::Outcome::kSkip) {
        skips.push_back(run.Join({"rule ", rule, "[", number, "] skipped: ", mismatch.error}));
        continue;
      }
      if (failures.empty()) {
        TellMember(mismatch, run, out);
        out.rule_path = run.Join({path_, "[", number, "]"});
      }
      failures.push_back(
          mismatch.path.empty()
              ? run.Join({"rule ", rule, "[", number, "] failed: ", mismatch.error})
              : run.Join({"rule ", rule, "[", number, "] failed at path ", mismatch.path}));
    }
    if (!failures.empty()) {
      const Message message = RenderMessage(message_, run);
      const std::string_view all = base::JoinShortened(run.arena(), failures, " ");
      out.outcome = Outcome::kFail;
      out.message_error = message.error;
      out.message = message.failed ? run.Join({kFailed, "variables substitution error in rule ",
                                               rule, " execution error: ", all})
                                   : Sentence(message, all, run);
      return out;
    }
    if (!skips.empty())
      return RuleResult::Of(Outcome::kSkip, base::JoinShortened(run.arena(), skips, " "));
    return RuleResult::Of(Outcome::kPass, RenderMessage(message_, run).text);
  }

  std::string path_;
  bool any_;
  Template pattern_;
  Template message_;
  MatcherList matchers_;  // of a pattern without variables
};

// `deny`: the rule fails when the conditions hold.
class DenyCheck final : public Check {
 public:
  DenyCheck(const Value& deny, std::string path, const Template& message, CompileContext& compile)
      : path_(std::move(path)), message_(message) {
    const Value* conditions = doc::Member(deny, "conditions");
    if (conditions != nullptr) {
      conditions_ = Conditions::Compile(*conditions, Child(path_, "conditions"), compile.arena,
                                        compile.reader);
    }
  }

  std::optional<RuleResult> Evaluate(RuleRun& run, const Value& /*subject*/) const override {
    std::optional<ComparisonWatch> watch;
    if (run.request.observer != nullptr) watch.emplace(*run.request.observer, run.policy, run.rule);
    const ConditionsAnswer answer =
        conditions_.Evaluate(run.context, run.arena(), watch ? &*watch : nullptr);
    if (!answer.error.empty()) {
      return RuleResult::Error(run.Join({"failed to check deny conditions: ", answer.error}));
    }
    if (!answer.holds) return Passed(run);
    RuleResult out = RuleResult::Of(Outcome::kFail, {});
    Tell(run, answer, out);
    AddAdvice(answer.advice, run, out);
    out.rule_path = answer.decided.empty() ? std::string_view(path_) : answer.decided;
    if (run.request.explain_failures) {
      const Member member = MemberBehind(answer, run.context, run.resource(), run.arena());
      out.path = member.path;
      if (!member.value.is_null()) out.value = Shown(member.value, run.arena());
    }
    return out;
  }

 private:
  // The author's texts. Without any, that the rule failed.
  void Tell(RuleRun& run, const ConditionsAnswer& answer, RuleResult& out) const {
    TextList texts{base::ArenaAllocator<std::string_view>(run.arena())};
    bool failed = false;
    bool is_text = true;
    std::size_t size = 0;
    const auto add = [&](const Template& written) {
      if (!IsWritten(written) || size > base::kLongestText) return;
      const Message message = RenderMessage(written, run);
      failed = failed || message.failed;
      if (message.failed) out.message_error = message.error;
      is_text = message.is_text;
      texts.push_back(message.text);
      size += message.text.size();
    };
    add(message_);
    for (const Template* text : answer.templates) add(*text);
    if (failed) {
      // Kyverno tells only what the conditions say, as it is written.
      out.message = answer.message;
      if (out.message.empty()) out.unfilled = message_.document().as_string();
    } else if (texts.empty()) {
      out.message = run.Join({kFailed, "rule ", run.rule.name, " failed"});
    } else if (texts.size() == 1 && !is_text) {
      out.message =
          "the produced message didn't resolve to a string, check your policy definition.";
    } else {
      out.message = base::JoinShortened(run.arena(), texts, "; ");
    }
  }

  std::string path_;
  Conditions conditions_;
  Template message_;
};

// `foreach`: a check for each element of a list.
class LoopCheck final : public Check {
 public:
  LoopCheck(std::span<const model::Check> loops, const Template& message, CompileContext& compile) {
    for (const model::Check& loop : loops) {
      ConditionReader outer = std::exchange(compile.reader, compile.reader.InLoop(loop.value));
      Entry entry;
      entry.loop = Loop::Compile(loop.value, loop.path, compile);
      const Value* scope = doc::Member(loop.value, "elementScope");
      if (scope != nullptr && scope->is_bool()) entry.element_scope = scope->as_bool();
      entry.counts_from_element = loop.is_pattern();
      entry.check = CompileCheck(loop, message, compile);
      compile.reader = std::move(outer);
      if (entry.check != nullptr) entries_.push_back(std::move(entry));
    }
  }

  std::optional<RuleResult> Evaluate(RuleRun& run, const Value& subject) const override {
    std::size_t applied = 0;
    std::string_view error;
    // A failed lookup is reported only if no element fails, which would deny whatever the
    // failurePolicy. The text is a copy, because the loop frees the memory of each element.
    std::string failed_lookup;
    for (const Entry& entry : entries_) {
      std::optional<RuleResult> decided;
      bool fits = true;
      LoopResult nothing;  // the first element that decides anything ends the loop
      const LoopEnd end = entry.loop.Run(run, &nothing, [&](const Element& element) {
        if (element.has_failed_lookup && failed_lookup.empty()) failed_lookup = element.error;
        // Any other precondition that cannot be evaluated concerns this element only.
        if (!element.error.empty()) return true;
        fits = element.value.is_map() || !entry.element_scope.value_or(false);
        decided = fits ? One(run, entry, element.value, subject) : NoMap(run, element.value);
        if (decided) AddAdvice(element.advice, run, *decided);
        if (decided && decided->outcome == Outcome::kPass) ++applied;
        if (decided && decided->outcome != Outcome::kPass && decided->outcome != Outcome::kSkip) {
          return false;
        }
        decided.reset();
        return true;
      });
      if (decided) {
        if (fits) {
          for (std::string_view* text : {&decided->message, &decided->unfilled}) {
            if (text == &decided->message || !text->empty()) {
              *text = base::JoinShortened(run.arena(), {"validation failure: ", *text});
            }
          }
        }
        return decided;
      }
      if (end.exhausted) {
        return RuleResult::Error(run.Join({"failed to evaluate foreach: ", end.error}));
      }
      if (end.has_failed_lookup && failed_lookup.empty()) failed_lookup = end.error;
      // A list that is not there has no elements.
      if (!end.error.empty() && !end.missing && error.empty()) error = end.error;
    }
    if (applied == 0 && !error.empty()) {
      return RuleResult::Error(run.Join({"failed to evaluate list: ", error}));
    }
    if (!failed_lookup.empty()) {
      return RuleResult::Error(run.Join(
          {"a lookup in foreach failed: ", failed_lookup,
           "; create what the rule looks up, or read it through a variable with a default"}));
    }
    if (applied != 0) return RuleResult::Of(Outcome::kPass, "rule passed");
    return std::nullopt;
  }

 private:
  struct Entry {
    Loop loop;
    std::optional<bool> element_scope;
    bool counts_from_element = false;  // the paths of its failures
    std::unique_ptr<const Check> check;
  };

  static RuleResult NoMap(RuleRun& run, const Value& element) {
    return RuleResult::Error(
        run.Join({"failed to process foreach: cannot use elementScope=true foreach rules for "
                  "elements that are not maps, expected type=map got type=",
                  GoTypeOf(element)}));
  }

  static std::optional<RuleResult> One(RuleRun& run, const Entry& entry, const Value& element,
                                       const Value& subject) {
    const bool scoped = entry.element_scope.value_or(element.is_map());
    std::optional<RuleResult> out = entry.check->Evaluate(run, scoped ? element : subject);
    if (out && out->outcome == Outcome::kFail && run.request.explain_failures) {
      TellElement(run, element, scoped && entry.counts_from_element, *out);
    }
    return out;
  }

  // Makes the place of a failure one in the object. Patterns may count from the element.
  static void TellElement(RuleRun& run, const Value& element, bool from_element, RuleResult& out) {
    const std::string_view place = PlaceOf(element, run.resource(), run.arena());
    if (place.empty() || out.path.starts_with(place)) return;
    if (out.path.empty()) {
      out.path = place;
      out.value = Shown(element, run.arena());
    } else if (from_element) {
      out.path = run.Join({place, out.path.starts_with('[') ? "" : ".", out.path});
    }
  }

  std::vector<Entry> entries_;
};

// The whole rule: the check on the object of the request.
class ValidateBody final : public RuleBody {
 public:
  struct Traits {
    bool allows_existing = true;    // An update may keep a violation.
    bool denies_requester = false;  // See requester_rules.h.
    bool partial = false;           // Exceptions may excuse single controls.
  };

  ValidateBody(std::unique_ptr<const Check> check, const Value& written, Traits traits)
      : check_(std::move(check)), written_(written), traits_(traits) {}

  bool takes_partial_exceptions() const override { return traits_.partial; }
  bool is_pattern() const override { return check_->is_pattern(); }

  void Run(RuleRun& run, RuleResults& out) const override {
    std::optional<RuleResult> result = check_->Evaluate(run, run.request.request.object);
    if (!result) return;
    if (result->outcome == Outcome::kFail && FailedBefore(run)) {
      if (run.request.request.sub_resource == autogen::kDebugSubresource &&
          ChecksDebugContainers(model::DecodeRule(written_))) {
        AddAdvice(
            "the Pod already violates this rule, so it takes no debug container: replace it "
            "with a Pod that complies, or write a PolicyException",
            run, *result);
      } else if (traits_.denies_requester && !IsUpkeep(run.request.request)) {
        AddAdvice(
            "this rule is about who asks, so it also denies updates: exclude this user, or leave "
            "UPDATE out of the rule's operations",
            run, *result);
      } else {
        result = RuleResult::Of(
            Outcome::kSkip, "skipping the rule evaluation as pre-existing violations are allowed");
      }
    }
    out.push_back(*result);
  }

 private:
  // Whether an object that is updated failed before the update, too, and may go on to.
  bool FailedBefore(RuleRun& run) const {
    const match::AdmissionRequest& request = run.request.request;
    const bool update = request.operation == match::Operation::kUpdate &&
                        !request.object.is_null() && !request.old_object.is_null();
    const Action declared = run.rule.has_action ? run.rule.action : run.policy.action;
    if (!traits_.allows_existing || !update || declared != Action::kEnforce) return false;
    // A report is about the object, also when nobody said what it was before.
    if (run.request.purpose == Purpose::kReport &&
        IsUnchanged(request.object, request.old_object)) {
      return false;
    }
    return OnOldObject(run, [&](RuleRun& before) {
      const std::optional<RuleResult> old = check_->Evaluate(before, before.request.request.object);
      return old && old->outcome == Outcome::kFail;
    });
  }

  std::unique_ptr<const Check> check_;
  Value written_;  // The rule is analysed only for the rare request that needs it.
  Traits traits_;
};

}  // namespace

void AddAdvice(std::string_view advice, const RuleRun& run, RuleResult& out) {
  if (!advice.empty() && out.outcome == Outcome::kFail)
    out.message = run.Join({out.message, " (", advice, ")"});
}

std::string_view Shown(const Value& value, base::Arena& arena) {
  constexpr std::size_t kLongest = 200;
  if (const auto text = json::WriteWithin(value, kLongest, arena)) return *text;
  return arena.Join({json::Excerpt(value, 2 * kLongest).substr(0, kLongest), "..."});
}

std::string_view Number(std::size_t number, base::Arena& arena) {
  char digits[20];
  const auto end = std::to_chars(std::begin(digits), std::end(digits), number).ptr;
  return arena.CopyString({digits, static_cast<std::size_t>(end - digits)});
}

RuleResult Passed(const RuleRun& run) {
  return RuleResult::Of(Outcome::kPass,
                        run.Join({"validation rule '", run.rule.name, "' passed."}));
}

std::unique_ptr<const Check> CompileCheck(const model::Check& check, const Template& message,
                                          CompileContext& compile) {
  using Form = model::Check::Form;
  switch (check.form) {
    case Form::kDeny:
      return std::make_unique<DenyCheck>(check.deny.value, check.deny.path, message, compile);
    case Form::kPattern:
      return std::make_unique<PatternCheck>(check.pattern.value, false, check.pattern.path, message,
                                            compile);
    case Form::kAnyPattern:
      return std::make_unique<PatternCheck>(check.any_pattern.value, true, check.any_pattern.path,
                                            message, compile);
    case Form::kLoops:
      return std::make_unique<LoopCheck>(check.loops, message, compile);
    default:
      return nullptr;
  }
}

std::unique_ptr<const RuleBody> CompileValidate(const model::Rule& rule, CompileContext& compile) {
  using Form = model::Check::Form;
  const model::Check& validate = rule.validate;
  const Value* text = doc::Member(validate.value, "message");
  const Value message = text == nullptr ? Value::Null() : *text;
  const Value* allow = doc::Member(validate.value, "allowExistingViolations");
  bool allow_existing = allow == nullptr || !allow->is_bool() || allow->as_bool();
  std::unique_ptr<const Check> check;
  if (validate.form == Form::kManifests) {
    check = CompileManifests(validate.manifests.value, compile);
    allow_existing = false;
  } else if (validate.form == Form::kPodSecurity) {
    check = CompilePodSecurity(validate.pod_security.value);
  } else if (validate.form == Form::kCel) {
    const Value* conditions = doc::Member(rule.written, "celPreconditions");
    check = CompileCel(validate.cel.value, message,
                       conditions == nullptr ? Value::Null() : *conditions, compile);
    allow_existing = false;
  } else {
    check = CompileCheck(validate, Template::Compile(message, {}, compile.arena), compile);
  }
  if (check == nullptr) return nullptr;
  const bool may_tolerate = allow_existing && !rule.preconditions;
  return std::make_unique<ValidateBody>(
      std::move(check), rule.written,
      ValidateBody::Traits{
          .allows_existing = allow_existing,
          .denies_requester = may_tolerate && DeniesRequester(rule, compile.policy_reads),
          .partial = validate.form == Form::kPodSecurity});
}

}  // namespace portcullis::policy::kyverno::classic
