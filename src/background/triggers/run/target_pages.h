#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TARGET_PAGES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TARGET_PAGES_H_

// Lists the targets of a mutate-existing rule one page at a time, so that a rule which mutates all
// ConfigMaps, say, never has them all in memory. The caller evaluates the rule, writes the mutated
// targets, and repeats both for as long as Next returns true. It blocks on the API server, so use
// it from a job.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "background/evaluator.h"

namespace portcullis::background {

class TargetPages final : public policy::TargetSource {
 public:
  // The arguments must outlive this object. `tenant`, if not empty, is the only namespace that may
  // be read. `secrets` learns the values of listed Secrets, so that messages can mask them.
  TargetPages(ClusterClient& client, std::string_view tenant, input::SecretMask& secrets)
      : client_(client), tenant_(tenant), secrets_(secrets) {}

  // Returns the current page of the objects with these labels. The policy engine calls it.
  provider::Lookup List(const provider::ResourceName& resource, std::string_view ns,
                        const doc::Value& labels) override;
  // Discards the current page of each list. Returns whether any of those lists has another page.
  bool Next();
  // Returns whether the rule has tried to list any targets.
  bool is_used() const { return !collections_.empty(); }
  // Returns the last error of List, if there was one.
  const std::optional<base::Error>& error() const { return error_; }

 private:
  struct Collection {
    // The current page, or null if it has not been read yet.
    doc::Value page;
    // The API server's `continue` token for the next page.
    std::string token;
    bool has_ended = false;
  };

  base::Result<doc::Value> Read(const provider::ResourceName& name, std::string_view ns,
                                const doc::Value& labels);

  ClusterClient& client_;
  const std::string_view tenant_;
  input::SecretMask& secrets_;
  base::Arena arena_;
  std::map<std::string, Collection> collections_;  // by path and selector
  std::optional<base::Error> error_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TARGET_PAGES_H_
