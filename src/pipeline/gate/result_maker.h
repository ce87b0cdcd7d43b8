#ifndef PORTCULLIS_PIPELINE_GATE_RESULT_MAKER_H_
#define PORTCULLIS_PIPELINE_GATE_RESULT_MAKER_H_

// From the row that a policy wrote about a resource to the result that every format is made of:
// with the places of both members, and for formats that people read the line of source and what to
// write. One thread.

#include <map>

#include "input/document.h"
#include "policy/common/verdict.h"
#include "report/remedy.h"
#include "report/results.h"
#include "world/policy_sources.h"

namespace portcullis::pipeline {

class ResultMaker {
 public:
  // `outcome` is what the row counts as, `types` are the kinds that there are. Texts of the result
  // live as long as the row, the policies and this maker.
  report::Result Make(const input::Document& document, const policy::ResultRow& row,
                      policy::Outcome outcome, world::PolicySources& policies,
                      const schema::TypeTable& types, bool with_source, bool is_deletion);

 private:
  const report::PolicyTexts* TextsOf(const policy::PolicyInfo& policy,
                                     world::PolicySources& policies);

  std::map<const policy::PolicyInfo*, report::PolicyTexts> texts_;
  report::Remedies remedies_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_RESULT_MAKER_H_
