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

  // Checks the certificate's identity, and returns a result with the matching subject and issuer.
  // `certificate` must already be trusted, or be null if the attestor is a plain key.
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

  // Returns the first of `values` that matches `pattern`. `what` is "subject" or "issuer", for the
  // error message.
  base::Result<std::string> Find(const char* what, const Pattern& pattern,
                                 const std::vector<std::string>& values) const;

  std::vector<Rule> rules_;
  StringMap extensions_;
  bool wildcards_ = false;
};

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_IDENTITY_H_
