#ifndef PORTCULLIS_SEARCH_CLUSTER_H_
#define PORTCULLIS_SEARCH_CLUSTER_H_

// Makes up the objects that policies look up, clone or mutate during a search. For example, if a
// policy reads the ConfigMap `teams`, the lookup is recorded, and later cases contain such a
// ConfigMap with varying content. search.h defines *case* and *side*. Nothing here is thread-safe.

#include <map>
#include <span>
#include <string>
#include <vector>

#include "search/generator.h"
#include "world/kyverno_context.h"

namespace portcullis::search {

// One lookup that a policy has made. If `name` is empty, it has asked for a list.
struct RecordedLookup {
  const schema::Kind* kind = nullptr;
  std::string ns;
  std::string name;
  std::map<std::string, std::string> labels;

  bool operator==(const RecordedLookup&) const = default;
};

struct RecordedLookups {
  // The lookups for which the search can make up objects.
  std::vector<RecordedLookup> open;
  // True if a policy needed data that the user has not supplied and the search cannot make up, such
  // as the response to an HTTP call.
  bool has_unanswered = false;
};

// The cluster that policies see while one case is evaluated. A lookup gets the data that the user
// has supplied, if there is any. Otherwise it gets the case's made-up objects, and is recorded in
// `recorded_lookups`.
class CaseCluster final : public world::DocumentKyvernoContext {
 public:
  // `given` has the user's data, and may be null. All arguments must outlive this object.
  CaseCluster(const schema::TypeTable& types, const provider::KyvernoContext* given,
              std::span<const doc::Value> objects, RecordedLookups& recorded_lookups);

  provider::Lookup GetResource(const provider::ResourceName& resource, std::string_view ns,
                               std::string_view name, base::Arena& arena) const override;
  provider::Lookup ListResources(const provider::ResourceName& resource, std::string_view ns,
                                 const doc::Value& labels, base::Arena& arena) const override;
  provider::Lookup ApiPath(std::string_view url_path, base::Arena& arena) const override;
  provider::Lookup PostResource(const provider::ResourceName& resource, std::string_view ns,
                                const doc::Value& payload, base::Arena& arena) const override;
  provider::Lookup Http(const provider::HttpCall& call, base::Arena& arena) const override;
  provider::Lookup GlobalReference(std::string_view name, std::string_view projection,
                                   base::Arena& arena) const override;
  provider::Lookup ImageData(std::string_view image, base::Arena& arena) const override;

 private:
  // Records a lookup. Returns false if the search cannot make up objects of that resource.
  bool Note(const provider::ResourceName& resource, RecordedLookup recorded_lookup) const;
  // Returns `answer`, and sets RecordedLookups::has_unanswered if it has found nothing.
  provider::Lookup Given(provider::Lookup answer) const;

  const schema::TypeTable& known_;
  const world::DocumentKyvernoContext nothing_;
  const provider::KyvernoContext& given_;
  RecordedLookups& recorded_lookups_;
};

// Makes up objects for recorded lookups.
class ClusterGenerator {
 public:
  // `random` and `arena` must outlive this object.
  ClusterGenerator(const Reads& reads, Random& random, base::Arena& arena);

  // Returns a case whose `object` the lookup would find. That object is a variation of `from`, or a
  // new one if `from` is null.
  doc::Value Answer(const RecordedLookup& recorded_lookup, const doc::Value& from);
  Generator& Of(const schema::Kind& kind);

 private:
  Read reads_;
  Random& random_;
  base::Arena& arena_;
  std::map<const schema::Kind*, Generator> generators_;
};

// Returns whether `object` has the kind, namespace and name that the lookup asks for.
bool Answers(const doc::Value& object, const RecordedLookup& recorded_lookup);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_CLUSTER_H_
