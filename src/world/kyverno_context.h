#ifndef PORTCULLIS_WORLD_KYVERNO_CONTEXT_H_
#define PORTCULLIS_WORLD_KYVERNO_CONTEXT_H_

// The context look-ups of Kyverno's CEL policies answered from documents: objects among the inputs,
// Context and ClusterResource files, mocked HTTP responses and global context entries
// (docs/spec/kyverno-cel-policies.md 11.2, docs/spec/cli-and-server.md 2.7, 2.8). Nothing is ever
// fetched.
//
// Fill it at load, then share it const: reading is thread-safe. Documents are borrowed and must
// outlive it. The type table is read at look-ups, so CustomResourceDefinitions may be added to it
// while the context is filled.

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "policy/kyverno/common/projection.h"
#include "provider/providers.h"
#include "schema/schema.h"
#include "world/held_objects.h"

namespace portcullis::world {

struct KyvernoContextOptions {
  // With no object given at all, a look-up of resources is an error instead of "does not exist".
  bool strict = false;
  // The whole cluster is here: of a kind of which none is given there is none.
  bool complete = false;
  // A policy that lists a kind of which nothing is given gets an error instead of an empty list, so
  // that a rule that counts cannot pass unchecked. An `apiCall` always does.
  bool lists_only_given = false;
  // Reads the objects of a file that a global context entry names; without it that is an error.
  std::function<base::Result<std::vector<doc::Value>>(const std::string& file)> read_file;
};

class DocumentKyvernoContext : public provider::KyvernoContext {
 public:
  explicit DocumentKyvernoContext(const schema::TypeTable& types,
                                  KyvernoContextOptions options = {})
      : types_(types), options_(std::move(options)), held_(&types) {}
  // Answers from `data`, which outlives it, as it looks from a file (held_objects.h).
  DocumentKyvernoContext(const DocumentKyvernoContext& data, Viewpoint* from)
      : data_(&data), from_(from), types_(data.types_), held_(nullptr) {}
  DocumentKyvernoContext(const DocumentKyvernoContext&) = delete;
  DocumentKyvernoContext& operator=(const DocumentKyvernoContext&) = delete;

  // ---- filling; errors carry the path in the document ----
  // An object of the cluster; what is no API object is ignored. Of several with the same identity
  // the first one counts, or that which is nearest to where a look-up is made. Look-ups find it as
  // a cluster stores it.
  void AddResource(const doc::Value& object, const base::SourceSpan& span = {});
  // Kind Context of cli.kyverno.io.
  base::ErrorList AddContext(const doc::Value& document);
  // Kind ClusterResource: its objects. Loading `spec.crds` is the caller's: see CrdFiles.
  base::ErrorList AddClusterResource(const doc::Value& document);
  static std::vector<std::string> CrdFiles(const doc::Value& cluster_resource);
  // Kind GlobalContextEntry of kyverno.io. The family of classic policies checks such documents.
  base::ErrorList AddGlobalContextEntry(const doc::Value& document);
  // Lists with the form of `apiCallResponses` and `globalContextEntries` of test files; `path` is
  // where the list stands.
  base::ErrorList AddApiCallResponses(const doc::Value& list, const std::string& path);
  base::ErrorList AddGlobalContextEntries(const doc::Value& list, const std::string& path);
  void AddImage(std::string_view image, const doc::Value& data);

  // ---- provider::KyvernoContext ----
  provider::Lookup GetResource(const provider::ResourceName& resource, std::string_view ns,
                               std::string_view name, base::Arena& arena) const override;
  provider::Lookup ListResources(const provider::ResourceName& resource, std::string_view ns,
                                 const doc::Value& labels, base::Arena& arena) const override;
  provider::Lookup PostResource(const provider::ResourceName& resource, std::string_view ns,
                                const doc::Value& payload, base::Arena& arena) const override;
  provider::Lookup ResourceOfKind(std::string_view group, std::string_view version,
                                  std::string_view kind, base::Arena& arena) const override;
  std::optional<bool> Namespaced(std::string_view api_version,
                                 std::string_view kind) const override;
  provider::Lookup Http(const provider::HttpCall& call, base::Arena& arena) const override;
  provider::Lookup GlobalReference(std::string_view name, std::string_view projection,
                                   base::Arena& arena) const override;
  provider::Lookup ImageData(std::string_view image, base::Arena& arena) const override;
  provider::Lookup ApiPath(std::string_view url_path, base::Arena& arena) const override;

  // Whether objects of the resource are known, so that one that is not found does not exist.
  virtual bool HasAll(const provider::ResourceName& resource) const;

  // The names of GlobalContextEntries, by their `apiCall` as JSON.
  std::map<std::string, std::vector<std::string>> EntryCalls() const;

 protected:
  // The response to such a call. Unknown without a cluster.
  virtual provider::Lookup EntryResponse(const std::string& /*call*/,
                                         base::Arena& /*arena*/) const {
    return provider::Lookup::Unknown();
  }

 private:
  using ObjectName = std::pair<std::string, std::string>;  // namespace, name
  using Objects = std::map<ObjectName, HeldChain>;
  using KindKey = std::tuple<std::string, std::string, std::string>;  // group, version, kind

  struct Mock {
    doc::Value body;
    std::int64_t status = 200;
  };

  struct GlobalEntry {
    doc::Value data;  // the answer, unless it is a live list
    // A list of the objects given, made at every look-up.
    bool lists_objects = false;
    std::string group, version, resource, ns;
    std::vector<std::pair<std::string, policy::kyverno::Projection>> projections;  // by name
    std::string call;     // its `apiCall` as JSON, which needs a cluster
    std::string problem;  // why it cannot be answered elsewhere; empty: it can
  };

  // The kind that a resource serves, as the objects are filed.
  struct Target {
    KindKey key;
    const schema::Kind* kind = nullptr;  // null: not in the table
    const Objects* objects = nullptr;    // null: none given
  };
  Target Find(const provider::ResourceName& resource) const;
  bool IsIn(const Target& target, const std::string& own, std::string_view ns) const;
  const HeldChain* FindIn(const Target& target, std::string_view ns, std::string_view name) const;
  const HeldObject& Chosen(const HeldChain& objects) const;
  doc::Value Served(const Target& target, const HeldObject& held, bool as_written,
                    base::Arena& arena) const;
  std::string OtherVersion(const Target& target) const;
  // With `strict`: no object is given at all, and no list says that this kind has none.
  bool IsUndescribed(const Target& target) const;
  // The answer to a list of a resource of which nothing is known. It names the remedy.
  provider::Lookup UnknownList(const provider::ResourceName& resource) const;

  // A typed list without items, such as a PodList, says that there is no object of that kind.
  // Returns false for anything else.
  bool AddEmptyList(const doc::Value& list);
  base::ErrorList AddObjects(const doc::Value* list, const std::string& path);
  void AddMock(const doc::Value& item, const std::string& path, base::ErrorList* errors);
  void AddEntry(const doc::Value& item, const std::string& path, base::ErrorList* errors);
  bool EntryData(const doc::Value& item, const std::string& path, doc::Value* data,
                 base::ErrorList* errors);

  // What was added is read through it.
  const DocumentKyvernoContext* data_ = this;
  Viewpoint* from_ = nullptr;
  const schema::TypeTable& types_;
  KyvernoContextOptions options_;
  HeldObjects held_;
  base::Arena arena_;                                     // what is derived from the documents
  std::vector<policy::kyverno::Projection> expressions_;  // that gave values of the arena
  std::map<KindKey, Objects> objects_;
  std::map<std::string, doc::Value, std::less<>> images_;
  std::map<std::string, Mock, std::less<>> mocks_;  // by `METHOD:url` or url
  std::map<std::string, GlobalEntry, std::less<>> entries_;
};

// Whether the object carries all `wanted` labels, a map of strings or null.
bool HasLabels(const doc::Value& object, const doc::Value& wanted);
// A list as look-ups get it: {items: [...]}.
doc::Value ListOf(std::span<const doc::Value> items, base::Arena& arena);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_KYVERNO_CONTEXT_H_
