#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_API_CALL_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_API_CALL_H_

// `apiCall` of a context entry: what a path of the Kubernetes API or a service answers
// (docs/spec/variable-substitution.md 10.4, 13.5). The provider of the request decides where
// answers come from; nothing here opens a connection.
//
// What the sender of a request wrote can fill one step of a path or one value of its query, and
// never adds another. Compiled when its policy is loaded, never changes, shared by threads.

#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {

class Context;
struct RuleName;

class ApiCall {
 public:
  // `call`: {urlPath, method, data, service}; `entry` names the entry in messages.
  ApiCall(std::string entry, const doc::Value& call, base::Arena& arena);

  struct Response {
    doc::Value value;
    std::string_view error;
    bool was_sent = false;  // the error, if any, is not one of the policy
  };
  Response Send(Context& context, const RuleName& rule) const;

 private:
  Response Get(std::string_view path, Context& context) const;
  Response Call(std::string_view url, const doc::Value& service, Context& context) const;
  bool Render(const variables::Template& part, Context& context, doc::Value& out,
              std::string_view& error) const;

  std::string entry_;
  std::string written_path_;
  std::string method_;
  variables::Template path_;
  variables::Template data_;
  variables::Template service_;
  bool has_service_ = false;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_API_CALL_H_
