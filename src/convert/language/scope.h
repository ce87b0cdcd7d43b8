#ifndef PORTCULLIS_CONVERT_LANGUAGE_SCOPE_H_
#define PORTCULLIS_CONVERT_LANGUAGE_SCOPE_H_

// What the variables of a classic rule mean in CEL, and the translation of everything that reads
// them: JMESPath, `{{ }}` and context entries. One thread.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/error.h"
#include "convert/language/cases.h"
#include "convert/language/differences.h"
#include "schema/schema.h"

namespace portcullis::convert {

// The work on one policy. It keeps the first reason to decline, so that the translation can go on
// with any value and be thrown away at the end.
class Job {
 public:
  Job(base::Arena& arena, const schema::TypeTable& types) : arena_(arena), types_(types) {}

  // While it lives, reasons are about this field. A relative one counts from the enclosing place.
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

  // While it lives, reasons quote this expression of the policy. It is borrowed.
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

  // `remedy` tells the user what to do.
  Cases Decline(std::string reason, std::string_view remedy = kWriteByHand);
  std::optional<base::Error>& refusal();
  // Notes something that the new policy does otherwise, for the summary.
  void Differs(std::string_view how) { differences_.emplace(how); }
  const std::set<std::string>& differences() const { return differences_; }
  const std::string& path() const { return path_; }
  base::Arena& arena() { return arena_; }
  const schema::TypeTable& types() const { return types_; }

  bool has_context = false;             // so a computed value may be a pattern of the author's
  bool takes_values_literally = false;  // `*` and `?` in a request are no wildcards

 private:
  base::Arena& arena_;
  const schema::TypeTable& types_;
  std::string path_;
  std::string_view quoted_;
  std::optional<base::Error> refusal_;
  std::set<std::string> differences_;
  WorkLimit limit_;
};

// `name[index]`, for a Job::Place.
std::string Indexed(std::string_view name, std::size_t index);

// The request as a rule sees it.
struct Request {
  Cases object;            // `request.object`
  Cases object_in_braces;  // differs when the request deletes
  Cases old_object;
  Expr operation;
  bool is_namespaced = false;  // every matched kind is
  bool is_named = false;       // every request is for a subresource
  bool lacks_images = false;
  std::string policy_namespace;
  std::string variable_prefix;  // for the names of CEL variables
  int stage = 0;                // see Variable
};

class Scope {
 public:
  Scope(Job& job, Request request) : job_(&job), request_(std::move(request)) {}

  Job& job() const { return *job_; }
  const Request& request() const { return request_; }

  Scope With(const std::string& name, const Cases& value) const;
  // The same names for another state of the object.
  Scope WithRequest(Request request) const;
  // With the variables of a `foreach`. `index` may be null.
  Scope WithElement(const Case& element, const Expr& index) const;
  // With the `context` of a rule, loop or target. An entry is translated when it is first used.
  Scope WithContext(const doc::Value& owner) const;
  // With the members of an attestation's predicate, which hide other variables of their names.
  Scope WithPredicate(const Expr& map) const;

  // The variable of this name.
  Cases Find(const std::string& name, bool in_braces) const;

  // A JMESPath expression, which may hold `{{ }}`. It starts at `document`, or at the variables.
  Cases Query(std::string_view text, const Cases* document = nullptr) const;
  // A part of a policy with its `{{ }}` filled. `current` is what `{{ @ }}` means.
  Cases Fill(const doc::Value& value, const Cases* current = nullptr) const;
  // The same for a string, where the result must be one.
  Cases FillText(std::string_view text, const Cases* current = nullptr) const;

 private:
  Cases RequestMember(const Expr& key, bool in_braces) const;

  Job* job_;
  Request request_;
  std::map<std::string, std::function<Cases()>> names_;
  Expr predicate_;
  int loops_ = 0;
};

bool HasVariables(const doc::Value& value);
// How a value stands inside of a string: a string as it is, everything else as JSON.
Cases Spliced(const Cases& value);
// A value that exists only through its members. Using it as a whole declines the policy.
Cases WithMembers(std::string_view name, std::function<std::optional<Cases>(const Expr&)> member);
// Whether an expression uses such a value as a whole.
const Node* FindPlaceholder(const Expr& e);

// One entry of `context` (context_entries.cc).
Cases TranslateEntry(const doc::Value& entry, const Scope& scope);
// `registry`, `path`, `tag` and so on of an image; null for other names.
Expr ImagePart(const Expr& image, std::string_view name);
// The function `image_normalize`.
Cases NormalizedImage(const Expr& image);
// The variable `images` of a Pod's spec (image_variable.cc).
Cases ImagesVariable(const Cases& object, Job& job);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_SCOPE_H_
