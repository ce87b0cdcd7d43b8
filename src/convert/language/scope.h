#ifndef PORTCULLIS_CONVERT_LANGUAGE_SCOPE_H_
#define PORTCULLIS_CONVERT_LANGUAGE_SCOPE_H_

// Maps the variables of a classic rule to CEL, and translates everything that reads them: JMESPath,
// `{{ }}` and context entries. Nothing here is thread-safe.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/error.h"
#include "convert/language/cases.h"
#include "convert/language/differences.h"
#include "policy/kyverno/classic/condition_reading.h"
#include "schema/schema.h"

namespace portcullis::convert {

using policy::kyverno::classic::ConditionReader;

// The state of one policy's conversion. To *decline* a policy is to leave it unconverted. A Job
// remembers the first reason for that, so callers need no error handling: the translation goes on,
// and its result is discarded at the end.
class Job {
 public:
  Job(base::Arena& arena, const schema::TypeTable& types) : arena_(arena), types_(types) {}

  // While a Place exists, Decline reports its reasons at `field` of the policy. A relative field is
  // appended to the field of the enclosing Place.
  class Place {
   public:
    Place(Job& job, const std::string& field, bool is_relative = true);
    ~Place() { job_.path_ = outer_; }
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;

   private:
    Job& job_;
    std::string outer_;
  };

  // While a Quote exists, Decline quotes the expression `text` in its reasons. `text` must outlive
  // the Quote.
  class Quote {
   public:
    Quote(Job& job, std::string_view text) : job_(job), outer_(std::exchange(job.quoted_, text)) {}
    ~Quote() { job_.quoted_ = outer_; }
    Quote(const Quote&) = delete;
    Quote& operator=(const Quote&) = delete;

   private:
    Job& job_;
    std::string_view outer_;
  };

  static constexpr std::string_view kWriteByHand =
      "move this rule to a policy of its own, and keep that classic or write it in CEL by hand";
  static constexpr std::string_view kRewriteExpression =
      "write the expression without that, or write the rule in CEL by hand";

  // Marks the policy as not convertible, and returns an error value so that the translation can go
  // on. `remedy` tells the user what to do.
  Cases Decline(std::string reason, std::string_view remedy = kWriteByHand);
  // Returns the first reason to decline the policy, or nullopt if there is none.
  std::optional<base::Error>& refusal();
  // Records that the new policy behaves differently, so that the summary can report it. `how` is an
  // ID from differences.h.
  void Differs(std::string_view how) { differences_.emplace(how); }
  const std::set<std::string>& differences() const { return differences_; }
  const std::string& path() const { return path_; }
  base::Arena& arena() { return arena_; }
  const schema::TypeTable& types() const { return types_; }

  // True if the policy has context entries. A computed value may then be a pattern that the
  // policy's author has written.
  bool has_context = false;
  // True if `*` and `?` in the values of a request are ordinary characters instead of wildcards.
  bool takes_values_literally = false;

 private:
  base::Arena& arena_;
  const schema::TypeTable& types_;
  std::string path_;
  std::string_view quoted_;
  std::optional<base::Error> refusal_;
  std::set<std::string> differences_;
  WorkLimit limit_;
};

// Returns "name[index]", for use as the field of a Job::Place.
std::string Indexed(std::string_view name, std::size_t index);

// Describes in CEL the admission request that a classic rule sees.
struct Request {
  // The value of `request.object` outside `{{ }}`, as in the `list` of a `foreach`.
  Cases object;
  // The value of `request.object` inside `{{ }}`, which in a DELETE is the deleted object.
  Cases object_in_braces;
  Cases old_object;
  Expr operation;
  // True if every kind that the rule matches is namespaced.
  bool is_namespaced = false;
  // True if every request has a name, because the rule matches only subresources.
  bool is_named = false;
  // True if the variable `images` is undefined.
  bool lacks_images = false;
  std::string policy_namespace;
  // The prefix for the names of new CEL variables.
  std::string variable_prefix;
  // The number of mutations that run before this one. Each of them may have changed the object.
  int stage = 0;
};

// The variables that are visible at one place of a rule. Each With function returns a changed copy.
class Scope {
 public:
  Scope(Job& job, Request request) : job_(&job), request_(std::move(request)) {}

  Job& job() const { return *job_; }
  const Request& request() const { return request_; }
  const ConditionReader& reader() const { return *reader_; }

  Scope With(const std::string& name, const Cases& value) const;
  // Returns a scope with the same variables but another request, such as one whose object has been
  // mutated.
  Scope WithRequest(Request request) const;
  // Adds the variables of a `foreach`. `index` may be null.
  Scope WithElement(const Case& element, const Expr& index) const;
  // Adds the `context` of a rule, loop or target. An entry is translated when it is first used.
  Scope WithContext(const doc::Value& owner) const;
  // Sets how the conditions in this scope read their keys and values.
  Scope WithReader(ConditionReader reader) const;
  // Adds the members of an attestation's predicate, which hide other variables of the same names.
  Scope WithPredicate(const Expr& map) const;

  // Returns the value of a variable. `in_braces` says whether it is read inside `{{ }}`.
  Cases Find(const std::string& name, bool in_braces) const;

  // Translates a JMESPath expression, which may contain `{{ }}`. It starts at `document`, or at the
  // variables if that is null.
  Cases Query(std::string_view text, const Cases* document = nullptr) const;
  // Translates a part of a policy, substituting each `{{ }}`. `current` is the value of `{{ @ }}`.
  Cases Fill(const doc::Value& value, const Cases* current = nullptr) const;
  // Works like Fill, but always returns a string, even if `text` is a single `{{ }}`.
  Cases FillText(std::string_view text, const Cases* current = nullptr) const;

 private:
  Cases RequestMember(const Expr& key, bool in_braces) const;

  Job* job_;
  Request request_;
  std::map<std::string, std::function<Cases()>> names_;
  Expr predicate_;
  int loops_ = 0;
  std::shared_ptr<const ConditionReader> reader_ = std::make_shared<const ConditionReader>();
};

// Returns CEL for the name of the requesting user, which is "" if the request has none.
Expr RequestUsername();

bool HasVariables(const doc::Value& value);
// Returns the text that a value has inside a longer string. Anything but a string becomes JSON.
Cases Spliced(const Cases& value);
// Returns a placeholder for a map of which only single members can be translated. A policy that
// uses the whole map is declined.
Cases WithMembers(std::string_view name, std::function<std::optional<Cases>(const Expr&)> member);
// Returns the placeholder from WithMembers if `e` uses one as a whole, and otherwise null.
const Node* FindPlaceholder(const Expr& e);

// Translates one entry of `context` (context_entries.cc).
Cases TranslateEntry(const doc::Value& entry, const Scope& scope);
// Returns the `registry`, `path`, `tag` or another part of an image, or null for an unknown `name`.
Expr ImagePart(const Expr& image, std::string_view name);
// Translates the function `image_normalize`.
Cases NormalizedImage(const Expr& image);
// Translates the variable `images`, which describes the images in a Pod's spec (image_variable.cc).
Cases ImagesVariable(const Cases& object, Job& job);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_SCOPE_H_
