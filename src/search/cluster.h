#ifndef PORTCULLIS_SEARCH_CLUSTER_H_
#define PORTCULLIS_SEARCH_CLUSTER_H_

// The other objects of a case, which policies look up, copy or change. One thread.

#include <map>
#include <span>
#include <string>
#include <vector>

#include "search/generator.h"
#include "world/kyverno_context.h"

namespace portcullis::search {

// What a policy has asked for. Without a name it is a list.
struct Question {
  const schema::Kind* kind = nullptr;
  std::string ns;
  std::string name;
  std::map<std::string, std::string> labels;

  bool operator==(const Question&) const = default;
};

struct Questions {
  std::vector<Question> open;   // those that the search may answer as it likes
  bool has_unanswered = false;  // others, to which nobody gave the answer
};

// Answers with the data that a side was given, and else with the objects of a case.
class CaseCluster final : public world::DocumentKyvernoContext {
 public:
  // All is borrowed. `given` may be null.
  CaseCluster(const schema::TypeTable& types, const provider::KyvernoContext* given,
              std::span<const doc::Value> objects, Questions& questions);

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
  // False if the search cannot make objects of the resource.
  bool Note(const provider::ResourceName& resource, Question question) const;
  provider::Lookup Given(provider::Lookup answer) const;

  const schema::TypeTable& known_;
  const world::DocumentKyvernoContext nothing_;
  const provider::KyvernoContext& given_;
  Questions& questions_;
};

// Makes and varies the objects that answer questions.
class ClusterGenerator {
 public:
  // `random` and `arena` are borrowed.
  ClusterGenerator(const Reads& reads, Random& random, base::Arena& arena);

  // The case of an object that answers the question: a variation of `from`, if that is a map.
  doc::Value Answer(const Question& question, const doc::Value& from);
  Generator& Of(const schema::Kind& kind);

 private:
  Read reads_;
  Random& random_;
  base::Arena& arena_;
  std::map<const schema::Kind*, Generator> generators_;
};

// Whether the object is one of those that the question is about.
bool Answers(const doc::Value& object, const Question& question);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_CLUSTER_H_
