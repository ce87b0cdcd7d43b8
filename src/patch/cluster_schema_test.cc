// Tests merging with the schemas that a cluster publishes, and without any schema.

#include <gtest/gtest.h>

#include <random>
#include <string>

#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "patch/structured_merge.h"
#include "patch/undeclared_fields.h"
#include "schema/openapi_document.h"

namespace portcullis::patch {
namespace {

class ClusterSchemaMerge : public testing::Test {
 protected:
  doc::Value Parse(const std::string& text) { return *json::Parse(text, arena_); }

  std::string Merge(const schema::Schema& type, const std::string& live, const std::string& patch,
                    const MergeOptions& options = {}) {
    const MergeResult result = ApplyConfiguration(arena_, type, Parse(live), Parse(patch), options);
    return result.ok() ? json::ToString(result.value) : result.error;
  }

  // Returns an OpenAPI document with the kind Thing, whose field `f` has the given schema.
  base::Result<std::shared_ptr<const schema::OpenApiDocument>> Publish(const std::string& field) {
    return schema::OpenApiDocument::Read(Parse(R"({"components":{"schemas":{
      "Thing":{"type":"object","properties":{"f":)" +
                                               field + R"(},
        "x-kubernetes-group-version-kind":[{"group":"g","version":"v1","kind":"Thing"}]},
      "Opaque":{"type":"object",
        "x-kubernetes-group-version-kind":[{"group":"g","version":"v1","kind":"Opaque"}]},
      "Alias":{"$ref":"#/components/schemas/Item"},
      "Loop":{"$ref":"#/components/schemas/Loop"},
      "io.k8s.apimachinery.pkg.api.resource.Quantity":{"type":"string"},
      "Item":{"type":"object","properties":{
        "name":{"type":"string"},"port":{"type":"integer"},
        "protocol":{"type":"string","default":"TCP"},
        "children":{"type":"array","items":{"$ref":"#/components/schemas/Item"},
          "x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name"]}}}}}})"));
  }

  std::string MergeField(const std::string& field, const std::string& live,
                         const std::string& patch) {
    const auto document = Publish(field);
    if (!document.ok()) return document.error().message;
    const schema::ClusterSchema found =
        schema::OpenApiDocument::Find(*document, {"g", "v1"}, "Thing");
    return Merge(*found.root, R"({"f":)" + live + "}", R"({"f":)" + patch + "}", {});
  }

  static std::string ListOfItems(const std::string& keywords) {
    return R"({"type":"array","items":{"allOf":[{"$ref":"#/components/schemas/Alias"}]})" +
           keywords + "}";
  }

  static const schema::Schema& Pod() {
    return *schema::TypeTable::Builtin().FindKind("v1", "Pod")->schema;
  }

  base::Arena arena_;
};

TEST_F(ClusterSchemaMerge, ListTypesAndPatchStrategies) {
  const auto merge = [&](const std::string& keywords) {
    return MergeField(ListOfItems(keywords), R"([{"name":"a"}])", R"([{"name":"b"}])");
  };
  const std::string merged = R"({"f":[{"name":"a"},{"name":"b"}]})";
  const std::string refused =
      "invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .f";
  const std::string key = R"(,"x-kubernetes-patch-merge-key":"name")";
  const std::string strategy = key + R"(,"x-kubernetes-patch-strategy":)";
  EXPECT_EQ(merge(R"(,"x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name"])"),
            merged);
  EXPECT_EQ(merge(strategy + R"("merge")"), merged);
  EXPECT_EQ(merge(strategy + R"("merge,retainKeys")"), merged);
  EXPECT_EQ(merge(strategy + R"("merge","x-kubernetes-list-type":"atomic")"), refused);
  EXPECT_EQ(merge(key), refused);
  EXPECT_EQ(merge(""), refused);
  for (const std::string keyword :
       {R"("x-kubernetes-list-type":"set")", R"("x-kubernetes-patch-strategy":"merge")"}) {
    EXPECT_EQ(MergeField(R"({"type":"array","items":{"type":"string"},)" + keyword + "}",
                         R"(["a"])", R"(["b"])"),
              R"({"f":["a","b"]})");
  }
}

TEST_F(ClusterSchemaMerge, ReferencesAndDefaults) {
  const std::string ports = ListOfItems(
      R"(,"x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["port","protocol"])");
  EXPECT_EQ(MergeField(ports, R"([{"port":1,"protocol":"TCP","children":[{"name":"a"}]}])",
                       R"([{"port":1,"children":[{"name":"b"}]}])"),
            R"({"f":[{"port":1,"protocol":"TCP","children":[{"name":"a"},{"name":"b"}]}]})");
  EXPECT_EQ(
      MergeField(
          R"({"allOf":[{"$ref":"#/components/schemas/Item"}],"x-kubernetes-map-type":"atomic"})",
          "{}", R"({"name":"a"})"),
      "invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .f");
  EXPECT_EQ(MergeField(R"({"type":"object","additionalProperties":
                {"$ref":"#/components/schemas/io.k8s.apimachinery.pkg.api.resource.Quantity"}})",
                       R"({"memory":"1Gi"})", R"({"cpu":1})"),
            R"({"f":{"memory":"1Gi","cpu":1}})");
  const std::string item = R"({"$ref":"#/components/schemas/Item"})";
  EXPECT_EQ(MergeField(item, R"({"port":"not as published"})", R"({"name":"a"})"),
            R"({"f":{"port":"not as published","name":"a"}})");
  EXPECT_EQ(
      MergeField(item, "{}", R"({"nmae":"a"})"),
      "failed to convert patch object to typed object: .f.nmae: field not declared in schema");
}

TEST_F(ClusterSchemaMerge, UnusableDocuments) {
  for (const std::string name : {"Missing", "Loop"}) {
    EXPECT_EQ(MergeField(R"({"$ref":"#/components/schemas/)" + name + "\"}", "[1]", "[2]"),
              "the OpenAPI document is invalid: it does not define " + name);
  }
  EXPECT_FALSE(schema::OpenApiDocument::Read(Parse(R"({"components":[]})")).ok());
  const auto document = Publish(R"({"type":"array","items":7,"properties":null})");
  ASSERT_TRUE(document.ok());
  for (const std::string_view kind : {"Opaque", "Other"}) {
    EXPECT_EQ(schema::OpenApiDocument::Find(*document, {"g", "v1"}, kind).problem,
              "/openapi/v3/apis/g/v1 does not describe it");
  }
}

TEST_F(ClusterSchemaMerge, NoItemIsLostWithoutASchema) {
  const schema::Schema& anything = *schema::AnyCustomSchema(arena_);
  const auto object = [](unsigned items) {
    std::string list;
    for (unsigned i = 0; i < 3; ++i) {
      if ((items >> i & 1) != 0)
        list += (list.empty() ? "" : ",") + (R"({"name":)" + std::to_string(i) + "}");
    }
    return R"({"spec":{"parts":[)" + list + "]}}";
  };
  for (unsigned live = 0; live < 8; ++live) {
    for (unsigned patch = 0; patch < 8; ++patch) {
      const MergeOptions options{
          .replace_atomics = live % 2 == 0, .keep_empty_lists = true, .is_schema_partial = true};
      EXPECT_EQ(Merge(anything, object(live), object(patch), options),
                (live & ~patch) == 0
                    ? object(patch)
                    : ".spec.parts: cannot merge into this list without its schema");
    }
  }
  // A CRD that declares a field as free-form has its lists replaced, as in the API server.
  EXPECT_EQ(Merge(anything, object(1), object(2)), object(2));
}

TEST_F(ClusterSchemaMerge, UndeclaredFieldsOfTheLiveObjectStay) {
  const doc::Path structs[] = {{},
                               {"metadata"},
                               {"spec"},
                               {"spec", "securityContext"},
                               *doc::ParsePath("spec.containers[0]")};
  const doc::Value values[] = {Parse("1"), Parse("null"), Parse(R"([{"a":[]}])"), Parse("{}")};
  const doc::Value patch = Parse(R"({"metadata":{"labels":{"a":"b"}},"spec":{
      "securityContext":{"runAsUser":1},"containers":[{"name":"app","image":"2"}]}})");
  const doc::Value pod =
      Parse(R"({"metadata":{},"spec":{"securityContext":{},"containers":[{"name":"app"}]}})");
  const doc::Value merged_pod = ApplyConfiguration(arena_, Pod(), pod, patch).value;
  std::mt19937 random(1);
  for (int round = 0; round < 100; ++round) {
    doc::Value live = pod;
    doc::Value expected = merged_pod;
    for (doc::Path path : structs) {
      if (random() % 2 == 0) continue;
      path.emplace_back(random() % 2 == 0 ? "aNewField" : "zNewField");
      const doc::Value& value = values[random() % std::size(values)];
      live = *doc::SetAt(arena_, live, path, value);
      expected = *doc::SetAt(arena_, expected, path, value);
    }
    const MergeResult result = ApplyConfiguration(arena_, Pod(), live, patch);
    ASSERT_TRUE(result.ok()) << result.error;
    EXPECT_TRUE(doc::DataEqual(result.value, expected)) << json::ToString(live);
  }
}

TEST_F(ClusterSchemaMerge, DefaultsNeitherDropNorContradictANewerField) {
  const doc::Value written = Parse(R"({"spec":{"mode":"new","containers":[{"name":"a"}],
      "volumes":[{"name":"v","newSource":{}},{"name":"w"}]}})");
  const doc::Value defaulted = Parse(R"({"spec":{
      "containers":[{"name":"a","imagePullPolicy":"Always"}],
      "volumes":[{"name":"v","emptyDir":{}},{"name":"w","emptyDir":{}}]}})");
  EXPECT_EQ(json::ToString(KeepUndeclaredFields(arena_, Pod(), written, defaulted)),
            R"({"spec":{"mode":"new","containers":[{"name":"a","imagePullPolicy":"Always"}],)"
            R"("volumes":[{"name":"v","newSource":{}},{"name":"w","emptyDir":{}}]}})");
}

}  // namespace
}  // namespace portcullis::patch
