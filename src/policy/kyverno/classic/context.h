#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONTEXT_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONTEXT_H_

// What the variables of classic policies are filled from while one request is evaluated
// (docs/spec/variable-substitution.md 8, 10).
//
//   Context context(request);              // {{ request.object.metadata.name }} has a value now
//   {
//     const Context::Level level(context);
//     context.BeginRule(policy.info, "check-team");
//     context.Register(rule.entries);      // evaluated when a variable first asks for them
//     conditions.Evaluate(context, request.arena);
//   }                                      // the entries are forgotten
//
// Everything is made when it is first asked for and kept until what it was made of changes. An
// entry sees what was there when it was registered: entries before it, and variables of the levels
// around it. So it has the same value wherever it is first used.
//
// Serves one request in one thread; everything that it makes lives in the request's arena.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "jmespath/jmespath.h"
#include "policy/common/context.h"
#include "policy/common/family.h"
#include "policy/kyverno/classic/context_entries.h"
#include "policy/kyverno/classic/match.h"
#include "provider/providers.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {

class Context final : public variables::Scope {
 public:
  // `request` is borrowed for the life of the context.
  explicit Context(RequestContext& request);

  // What is set or registered while a Level lives is forgotten at its end. Levels end in the
  // reverse order of their beginning.
  class Level {
   public:
    explicit Level(Context& context);
    ~Level();
    Level(const Level&) = delete;
    Level& operator=(const Level&) = delete;

   private:
    Context& context_;
    std::size_t size_;
    RuleName rule_;
    std::int64_t element_;
    std::uint32_t loops_;
    doc::Value extractors_;
  };

  // The rule that the level is about: values that files give for its variables are found by it.
  void BeginRule(const PolicyInfo& policy, std::string_view rule);
  // Makes the entries known, in order. The last one of a name wins. `entries` must live as long as
  // the level.
  void Register(const ContextEntries& entries);

  // A variable of the level.
  void Set(std::string_view name, const doc::Value& value);
  // `element`, `elementIndex`, and both with the number of the loop: `element0` is that of the
  // outermost one. To be called once in the level of an element.
  void SetElement(const doc::Value& element, std::size_t index);
  // `target`: an existing object that a rule changes. `{{@}}` is then about it.
  void SetTarget(const doc::Value& object) { Set("target", object); }
  // `images` by the extractors of a rule that verifies images, a map from kinds to lists; null: the
  // usual ones.
  void SetImageExtractors(const doc::Value& extractors);

  // From here on `images` is missing, as it is in Kyverno when a deletion is validated.
  void HideImages();
  // Ends that, and tells whether `images` was asked for in the meantime.
  bool ShowImages();

  // The object of the request with what values say of it for the policy.
  doc::Value GivenObject(const PolicyInfo& policy);
  // What is asked for from here on, and until it is called with false, are preconditions.
  void SetInPreconditions(bool in);
  // While lookups are forbidden, each entry other than a `variable` fails when it is asked for.
  void ForbidLookups(bool forbids) { forbids_lookups_ = forbids; }
  // Returns true if an entry was asked for and got no value, even if a `default` hid that.
  bool HasFailedEntry() const;
  // A call of the API that is being made has no answer, not even that something does not exist.
  void NobodyKnows() { is_unknown_ = true; }
  // Takes the answer to a lookup that has failed for the entry that is being loaded.
  void NoteLookup(const provider::Lookup& answer);
  // Counts the reads of entries that have no value because a lookup has failed.
  std::size_t failed_reads() const { return failed_reads_; }
  // Counts those of failed_reads that no `default` may hide. Either our own settings forbid the
  // lookup, or the policy deletes objects and the failure does not say that something is absent.
  std::size_t refused_reads() const { return refused_reads_; }
  // The operation is that of the request, whatever values say.
  void KeepOperation() { keeps_operation_ = true; }
  // Makes `object` that of the request. What was made of the object before is made anew.
  void ReplaceObject(const doc::Value& object);
  // To be called when someone else changed members of the request.
  void ObjectChanged();

  // Changes whenever the context or a provider has put something into the arena that it will use
  // again, apart from `request` and the variables of levels that have ended. See loop_memory.h.
  std::size_t CountCached() const;
  // `request` is made anew at its next use.
  void ForgetRequest() { made_request_ = Made::kNo; }

  RequestContext& request() { return request_; }
  base::Arena& arena() { return request_.arena; }
  // The user of the request with the roles that RBAC objects bind to it.
  const Requester& requester();

  // variables::Scope
  jmespath::Answer Find(std::string_view name, base::Arena& arena) override;
  jmespath::Answer Whole(base::Arena& arena) override;
  jmespath::Host& host() override { return host_; }
  std::string_view current_object() const override;
  bool deletes() const override;
  bool IsAuthored(std::string_view name) const override;
  std::size_t unauthored_reads() const override { return unauthored_reads_; }
  bool HoldsTemplates(std::string_view name) const override;

 private:
  // One name that variables can begin with.
  struct Member {
    enum class State : std::uint8_t { kReady, kWaiting, kFailed };
    std::string_view name;
    const ContextEntry* entry = nullptr;  // null: was set
    State state = State::kReady;
    bool authored = false;  // see Scope::IsAuthored
    bool holds_templates = false;
    bool has_failed_lookup = false;  // see failed_reads
    bool is_refused = false;         // see refused_reads
    doc::Value value;
    std::string_view error;
  };

  class Host final : public jmespath::Host {
   public:
    explicit Host(RequestContext& request) : request_(request) {}
    const provider::Clock* clock() override { return request_.clock(); }
    std::string_view Spend(std::uint32_t steps) override { return request_.Spend(steps); }
    const provider::TextWatch* texts() override { return request_.texts(); }
    const provider::KyvernoSettings& settings() override { return *request_.providers.settings; }

   private:
    RequestContext& request_;
  };

  // The visible member that has this name now; null if there is none.
  const Member* MemberNamed(std::string_view name) const;
  void Push(const Member& member);
  jmespath::Answer Load(std::size_t number);
  // Loads the entries before `number` that have its name. Why one of them has no value.
  std::string_view LoadEarlier(std::size_t number);
  jmespath::Answer BuiltIn(std::string_view name);
  std::optional<doc::Value> Given(std::string_view name, const doc::Value& otherwise,
                                  bool of_rule = false);
  void CheckSize(Member& member);
  doc::Value MakeRequest();
  void MakeImages();

  RequestContext& request_;
  Host host_;
  base::ArenaVector<Member> members_;
  // While an entry is loaded only the members before it can be seen.
  std::size_t visible_ = 0;
  std::size_t size_ = 0;  // of all entries that were loaded
  std::size_t unauthored_reads_ = 0;
  std::size_t failed_reads_ = 0;
  std::size_t refused_reads_ = 0;
  std::size_t cached_ = 0;  // lookups, `images`, the requester, and moves of `members_`
  RuleName rule_;
  std::int64_t element_ = -1;
  std::uint32_t loops_ = 0;
  doc::Value extractors_;

  enum class Made : std::uint8_t { kNo, kYes, kFailed };
  Made made_request_ = Made::kNo;
  bool keeps_operation_ = false;
  bool in_preconditions_ = false;
  bool forbids_lookups_ = false;
  bool is_unknown_ = false;
  doc::Value request_value_;
  Made made_images_ = Made::kNo;
  bool hides_images_ = false;
  bool missed_images_ = false;
  doc::Value images_;
  std::string_view images_error_;
  std::optional<Requester> requester_;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONTEXT_H_
