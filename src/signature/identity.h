#ifndef PORTCULLIS_SIGNATURE_IDENTITY_H_
#define PORTCULLIS_SIGNATURE_IDENTITY_H_

// Matches the identity in a Fulcio certificate against an attestor.

#include <memory>
#include <string>
#include <vector>

#include "go/regex.h"
#include "signature/chain.h"
#include "signature/verifier.h"

namespace portcullis::signature {

class IdentityMatcher {
 public:
  static base::Result<IdentityMatcher> Create(const Attestor& attestor);

  // `certificate` must be trusted, or null for a plain key. Sets the subject and the issuer.
  base::Result<Verified> Match(const Certificate& certificate) const;

 private:
  struct Pattern {
    std::string text;
    std::shared_ptr<const go::Regex> regex;
  };
  struct Rule {
    Pattern subject;
    Pattern issuer;
  };

  // The first of `values` that matches. `what` is "subject" or "issuer".
  base::Result<std::string> Find(const char* what, const Pattern& pattern,
                                 const std::vector<std::string>& values) const;

  std::vector<Rule> rules_;
  StringMap extensions_;
  bool wildcards_ = false;
};

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_IDENTITY_H_
