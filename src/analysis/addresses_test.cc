// Tests where the analysis expects the objects of generate rules. An address that is too narrow
// would let the controllers delete an object that a rule wants.

#include "analysis/addresses.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "analysis/analysis.h"
#include "base/join.h"
#include "yaml/yaml.h"

namespace portcullis::analysis {
namespace {

class Addresses : public testing::Test {
 protected:
  doc::Value Yaml(const std::string& text) {
    return yaml::Parse(arena_.CopyString(text), arena_).value();
  }
  std::set<Address> OfClassic(const std::string& generate, const std::string& context = "") {
    return ClassicRule(Yaml("{kind: ClusterPolicy}"),
                       Yaml("{context: [" + context + "], generate: {" + generate + "}}"))
        .addresses;
  }
  std::set<Address> OfPolicy(const std::string& spec) {
    return RulesOf(Yaml("{apiVersion: policies.kyverno.io/v1, kind: GeneratingPolicy, spec: {" +
                        spec + "}}"))
        .at(0)
        .addresses;
  }
  // `objects` is the second argument of `generator.Apply`, and may use `variables.v`.
  std::set<Address> OfCel(const std::string& objects, const std::string& variable = "''") {
    return OfPolicy("variables: [{name: v, expression: \"" + variable +
                    "\"}], generate: [{expression: \"generator.Apply(object.metadata.namespace, " +
                    objects + ")\"}]");
  }
  static std::string SecretNamed(const std::string& name) {
    return "[{'apiVersion': dyn('v1'), 'kind': dyn('Secret'), 'metadata': dyn({'name': " + name +
           "})}]";
  }
  // Each of these two returns the only address of a rule that generates a Secret of this name.
  Address ClassicName(const std::string& name, const std::string& context = "") {
    return Only(OfClassic("kind: Secret, name: \"" + name + "\"", context));
  }
  Address CelName(const std::string& name, const std::string& variable = "''") {
    return Only(OfCel(SecretNamed(name), variable));
  }
  static Address Only(const std::set<Address>& addresses) {
    EXPECT_EQ(addresses.size(), 1U);
    return addresses.empty() ? Address() : *addresses.begin();
  }
  std::string ForWeb(const std::set<Address>& addresses) const {
    std::set<std::string> out;
    for (const Address& one : addresses)
      out.insert(one.kind + " " + one.ns.For(web_) + "/" + one.name.For(web_));
    return base::Join(out, ", ");
  }

  base::Arena arena_;
  const doc::Value web_ =
      Yaml("{kind: Deployment, metadata: {name: web, namespace: shop, labels: {team: red}}}");
};

TEST_F(Addresses, EveryLanguageGivesTheSameAddress) {
  for (const std::set<Address>& addresses :
       {OfClassic("kind: Secret, namespace: '{{request.namespace}}', "
                  "name: 'db-{{ request.object.metadata.name }}'"),
        OfCel(SecretNamed("'db-' + object.metadata.name")),
        OfCel(SecretNamed("'db-' + string(variables.v)"), "request.name"),
        OfCel("variables.v", SecretNamed("'db-' + object.metadata['name']")),
        OfPolicy("generate: [{template: {interpolate: cel, value: \"{apiVersion: v1, kind: Secret, "
                 "metadata: {name: 'db-(( object.metadata.name ))', "
                 "namespace: '(( object.metadata.namespace ))'}}\"}}]")}) {
    EXPECT_EQ(ForWeb(addresses), "Secret shop/db-web");
    const Address address = Only(addresses);
    EXPECT_EQ(address.name.For({}), "db-*");
    EXPECT_EQ(address.name.TriggerNameIn("db-web"), "web");
    EXPECT_EQ(address.ns.TriggerNamespaceIn("shop"), "shop");
  }
}

TEST_F(Addresses, OnlyAPlainFieldOfTheTriggerNarrowsAName) {
  EXPECT_EQ(ClassicName("a-{{request.object.metadata.labels.team}}").name.For(web_), "a-red");
  EXPECT_EQ(CelName("'a-' + object.metadata.labels['team']").name.For(web_), "a-red");
  for (const std::string part :
       {"request.object.metadata.labels.absent", "request.object.metadata.labels.team || 'none'",
        "to_upper(request.name)", "request.oldObject.metadata.name", "request.userInfo.username",
        "random('[a-z]{4}')", "request.object.metadata.{{request.name}}"})
    EXPECT_EQ(ClassicName("a-{{" + part + "}}").name.For(web_), "a-*") << part;
  for (const std::string part :
       {"object.metadata.name.upperAscii()", "oldObject.metadata.name",
        "object.metadata.?labels.team.orValue('none')", "object.metadata.labels[variables.v]",
        "(has(object.spec) ? 'b' : object.metadata.name)"})
    EXPECT_EQ(CelName("'a-' + " + part).name.For(web_), "a-*") << part;
  EXPECT_EQ(ClassicName("$(./../kind)").name.For(web_), "*");
}

TEST_F(Addresses, ANamespaceIsItsOwnNamespace) {
  EXPECT_EQ(ClassicName("{{request.namespace}}")
                .name.For(Yaml("{kind: Namespace, metadata: {name: shop}}")),
            "shop");
}

TEST_F(Addresses, LoopsAndListsStandForAllTheirObjects) {
  EXPECT_EQ(ForWeb(OfClassic("foreach: [{list: request.object.spec.users, kind: RoleBinding, "
                             "namespace: '{{request.namespace}}', name: 'user-{{element}}'}, "
                             "{list: request.object.spec.homes, kind: Role, "
                             "namespace: '{{element}}', name: reader}]")),
            "Role */reader, RoleBinding shop/user-*");
  EXPECT_EQ(ForWeb(OfClassic("namespace: '{{request.namespace}}', "
                             "cloneList: {namespace: platform, kinds: [v1/Secret]}")),
            "* shop/*");
  // This loop's variable hides the trigger.
  EXPECT_EQ(ForWeb(OfCel("object.spec.items.map(object, {'kind': dyn('Secret'), "
                         "'metadata': dyn({'name': 'a-' + object.metadata.name})})")),
            "Secret shop/a-*");
}

TEST_F(Addresses, AnUnknownKindOrObjectCanBeAny) {
  EXPECT_EQ(ForWeb(OfClassic("kind: '{{request.object.spec.kind}}', name: a")), "* */a");
  EXPECT_EQ(ForWeb(OfCel("object.spec.manifests")), "* shop/*");
  EXPECT_EQ(ForWeb(OfCel("[resource.Get('v1', 'secrets', 'platform', 'registry')]")),
            "* shop/registry");
}

TEST_F(Addresses, ANameRevealsItsTriggerOnlyIfNothingElseVaries) {
  const NamePattern name = ClassicName("db-{{request.name}}-db").name;
  EXPECT_EQ(name.TriggerNameIn("db-db-a-db"), "db-a");
  EXPECT_EQ(name.TriggerNamespaceIn("db-a-db"), "");
  for (const char* other : {"db-db", "db-a", "a-db", ""}) EXPECT_EQ(name.TriggerNameIn(other), "");
  for (const char* ambiguous :
       {"a-b", "{{request.namespace}}-{{request.name}}", "{{request.name}}-{{request.name}}",
        "{{element}}-{{request.name}}"})
    EXPECT_EQ(ClassicName(ambiguous).name.TriggerNameIn("a-b"), "") << ambiguous;
}

TEST_F(Addresses, OnlyATimeInTheNameCounts) {
  const std::string today = "{name: today, variable: {jmesPath: 'time_now_utc()'}}";
  EXPECT_TRUE(ClassicName("a-{{time_now_utc()}}").has_time);
  EXPECT_TRUE(ClassicName("a-{{today}}", today).has_time);
  EXPECT_FALSE(ClassicName("a-{{request.name}}", today).has_time);
  EXPECT_TRUE(CelName("'a-' + variables.v", "string(time.now())").has_time);
  EXPECT_FALSE(CelName("'a'", "string(time.now())").has_time);
  // Access that expires must stay synchronized.
  EXPECT_FALSE(Only(OfClassic("foreach: [{kind: RoleBinding, name: '{{element.name}}', "
                              "list: 'request.object.spec.users[?time_after(until, "
                              "time_now_utc())]'}]"))
                   .has_time);
  EXPECT_FALSE(Only(OfCel("variables.v.map(user, {'kind': dyn('RoleBinding'), "
                          "'metadata': dyn({'name': user.name})})",
                          "object.spec.users.filter(u, timestamp(u.until) > time.now())"))
                   .has_time);
}

}  // namespace
}  // namespace portcullis::analysis
