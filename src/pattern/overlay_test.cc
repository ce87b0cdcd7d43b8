#include "pattern/overlay.h"

#include <gtest/gtest.h>

#include <string>

#include "json/json.h"
#include "yaml/yaml.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

constexpr std::string_view kPodHead = "apiVersion: v1\nkind: Pod\nspec: ";
constexpr std::string_view kMapHead = "apiVersion: v1\nkind: ConfigMap\ndata: {k: v}\nmetadata: ";
constexpr std::string_view kCustomHead = "apiVersion: example.com/v1\nkind: Widget\nspec: ";

struct OverlayCase {
  std::string_view head;
  std::string_view patch;
  std::string_view member;    // of the resource
  std::string_view expected;  // the member afterwards, or the error; "same": nothing changed
};

class OverlayTable : public testing::TestWithParam<OverlayCase> {
 protected:
  Value Read(const std::string& text) {
    auto parsed = yaml::Parse(arena_.CopyString(text), arena_);
    EXPECT_TRUE(parsed.ok()) << text;
    return parsed.ok() ? *parsed : Value();
  }
  base::Arena arena_;
};

TEST_P(OverlayTable, ChangesWhatTheAnchorsSay) {
  const OverlayCase& test = GetParam();
  const Value resource = Read(std::string(test.head) + std::string(test.member));
  const Overlaid overlaid = ApplyOverlay(Read(std::string(test.patch)), resource, arena_);
  if (!overlaid.ok()) {
    EXPECT_EQ(overlaid.error, test.expected);
    return;
  }
  const std::string_view after = test.expected == "same" ? test.member : test.expected;
  const Value expected = Read(std::string(test.head) + std::string(after));
  EXPECT_TRUE(doc::DataEqual(overlaid.object, expected))
      << json::ToString(overlaid.object) << "\nexpected " << json::ToString(expected);
}

// Answers that Kyverno 1.19.1 gave too (tests/data/kyverno-golden, kyverno-admission), but for the
// empty maps that it drops.
INSTANTIATE_TEST_SUITE_P(
    Recorded, OverlayTable,
    testing::Values(
        OverlayCase{kMapHead, "{metadata: {labels: {+(a): b, +(c): d}}}", "{labels: {a: z}}",
                    "{labels: {a: z, c: d}}"},
        OverlayCase{kMapHead, "{metadata: {labels: {team: a, +(tier): x}}}", "{name: c}",
                    "{name: c, labels: {team: a, tier: x}}"},
        OverlayCase{kMapHead, "{metadata: {annotations: {q: null}}}", "{name: c}", "same"},
        OverlayCase{kMapHead, "{data: {(k): v}, metadata: {labels: {n: '1'}}}", "{name: c}",
                    "{name: c, labels: {n: '1'}}"},
        OverlayCase{kMapHead, "{data: {(k): nope}, metadata: {labels: {n: '1'}}}", "{name: c}",
                    "same"},
        OverlayCase{kMapHead, "{(data): {k: v}, metadata: {labels: {x: y}}}", "{name: c}",
                    "{name: c, labels: {x: y}}"},
        OverlayCase{kMapHead, "{(data): {k: zz}, metadata: {labels: {x: y}}}", "{name: c}", "same"},
        OverlayCase{kMapHead, "{(spec): {k: zz}, metadata: {labels: {x: y}}}", "{name: c}", "same"},
        OverlayCase{kMapHead, "{'<(data)': {k: v}, metadata: {labels: {x: y}}}", "{name: c}",
                    "{name: c, labels: {x: y}}"},
        OverlayCase{kMapHead, "{'<(data)': {k: q}, metadata: {labels: {x: y}}}", "{name: c}",
                    "same"},
        OverlayCase{kMapHead, "{metadata: {=(labels): {x: y}}}", "{name: c}",
                    "{name: c, =(labels): {x: y}}"},
        OverlayCase{kMapHead, "{metadata: {finalizers: [b]}}", "{finalizers: [a]}",
                    "{finalizers: [b, a]}"},
        OverlayCase{kMapHead, "{data: x}", "{name: c}",
                    "wrong node kind: expected MappingNode but got ScalarNode: node "
                    "contents:\n\"x\"\n"},
        OverlayCase{kPodHead, "{spec: {+(securityContext): {runAsNonRoot: true}}}",
                    "{hostPID: true}", "{hostPID: true, securityContext: {runAsNonRoot: true}}"},
        OverlayCase{kPodHead, "{spec: {securityContext: {+(runAsNonRoot): true}}}",
                    "{securityContext: {fsGroup: 1}}",
                    "{securityContext: {fsGroup: 1, runAsNonRoot: true}}"},
        OverlayCase{kPodHead, "{spec: {containers: [{(image): nginx*, imagePullPolicy: Always}]}}",
                    "{containers: [{name: a, image: 'nginx:1'}, {name: b, image: 'redis:2'}]}",
                    "{containers: [{name: a, image: 'nginx:1', imagePullPolicy: Always}, "
                    "{name: b, image: 'redis:2'}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{(name): zz, image: new}]}}",
                    "{containers: [{name: a}]}", "same"},
        OverlayCase{kPodHead,
                    "{spec: {containers: [{(name): '*', resources: {requests: {+(memory): 1Mi, "
                    "+(cpu): 1m}}}]}}",
                    "{containers: [{name: a}, {name: b}]}",
                    "{containers: [{name: a, resources: {requests: {memory: 1Mi, cpu: 1m}}}, "
                    "{name: b, resources: {requests: {memory: 1Mi, cpu: 1m}}}]}"},
        OverlayCase{kPodHead, "{spec: {tolerations: [{key: b, operator: Exists}]}}",
                    "{tolerations: [{key: a, operator: Exists}]}",
                    "{tolerations: [{key: b, operator: Exists}]}"},
        OverlayCase{kPodHead, "{spec: {volumes: [{name: v, emptyDir: {}}]}}",
                    "{volumes: [{name: w, emptyDir: {}}]}",
                    "{volumes: [{name: v, emptyDir: {}}, {name: w, emptyDir: {}}]}"},
        OverlayCase{
            kPodHead, "{spec: {containers: [{name: a, ports: [{containerPort: 443}]}]}}",
            "{containers: [{name: a, ports: [{containerPort: 80}]}]}",
            "{containers: [{name: a, ports: [{containerPort: 443}, {containerPort: 80}]}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{name: a, args: [x]}]}}",
                    "{containers: [{name: a, args: [y, z]}]}",
                    "{containers: [{name: a, args: [x]}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{name: drop, $patch: delete}]}}",
                    "{containers: [{name: c}, {name: drop}]}", "{containers: [{name: c}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{name: drop, $patch: delete}]}}",
                    "{containers: [{name: c}]}", "same"},
        OverlayCase{kPodHead, "{spec: {hostNetwork: null}}", "{hostNetwork: true, a: 1}", "{a: 1}"},
        // What stands in the place of a text is one.
        OverlayCase{kMapHead, "{metadata: {labels: {a: 5, b: true, c: 5}}}",
                    "{labels: {a: '1', b: x}}", "{labels: {a: '5', b: 'true', c: 5}}"},
        OverlayCase{kCustomHead, "{spec: {$patch: replace, z: 1}}", "{k: v}", "{z: 1}"},
        OverlayCase{kCustomHead, "{spec: {s: {$retainKeys: [type], type: R}}}", "{}",
                    "{s: {$retainKeys: [type], type: R}}"},
        OverlayCase{kCustomHead, "{spec: {items: [{name: b, v: 2}]}}", "{items: [{name: a, v: 1}]}",
                    "{items: [{name: b, v: 2}]}"}));

// Where Kyverno loses data or changes what it should not.
INSTANTIATE_TEST_SUITE_P(
    NothingIsLost, OverlayTable,
    testing::Values(
        // Elements stay where they are.
        OverlayCase{kPodHead, "{spec: {containers: [{name: b, env: [{name: X, value: '2'}]}]}}",
                    "{containers: [{name: a}, {name: b, env: [{name: X, value: '1'}]}]}",
                    "{containers: [{name: a}, {name: b, env: [{name: X, value: '2'}]}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{(name): c1, image: x}]}}",
                    "{containers: [{name: c0}, {name: c1}]}",
                    "{containers: [{name: c0}, {name: c1, image: x}]}"},
        OverlayCase{kPodHead,
                    "{spec: {containers: [{(name): a, image: A}, {(name): b, image: B}]}}",
                    "{containers: [{name: a, image: x}, {name: b, image: y}]}",
                    "{containers: [{name: a, image: A}, {name: b, image: B}]}"},
        OverlayCase{kPodHead,
                    "{spec: {containers: [{(name): a, image: A}, {(name): b, image: B}, {(name): "
                    "c, image: C}]}}",
                    "{containers: [{name: a}, {name: b}]}",
                    "{containers: [{name: a, image: A}, {name: b, image: B}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{(name): '*', +(imagePullPolicy): Always}]}}",
                    "{containers: [{name: a, imagePullPolicy: Never}, {name: b}]}",
                    "{containers: [{name: a, imagePullPolicy: Never}, "
                    "{name: b, imagePullPolicy: Always}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{(name): '*', +(imagePullPolicy): Always}]}}",
                    "{containers: [{name: a}, {name: b, imagePullPolicy: Never}]}",
                    "{containers: [{name: a, imagePullPolicy: Always}, "
                    "{name: b, imagePullPolicy: Never}]}"},
        // Two elements for one container.
        OverlayCase{kPodHead, "{spec: {containers: [{(name): a, x: 1}, {(image): i, z: 2}]}}",
                    "{containers: [{name: a, image: i}, {name: b}]}",
                    "{containers: [{name: a, image: i, x: 1, z: 2}, {name: b}]}"},
        // An element that names itself is about that container alone. With anchors it adds none.
        OverlayCase{kPodHead, "{spec: {containers: [{name: a, image: A, +(x): 1}]}}",
                    "{containers: [{name: b, image: B}, {name: a}]}",
                    "{containers: [{name: b, image: B}, {name: a, image: A, x: 1}]}"},
        OverlayCase{kPodHead, "{spec: {containers: [{name: c, image: A, +(x): 1}]}}",
                    "{containers: [{name: b}]}", "same"},
        OverlayCase{kPodHead, "{spec: {containers: [{name: c, resources: {+(x): 1}}]}}",
                    "{containers: [{name: b}]}", "same"},
        OverlayCase{kPodHead, "{spec: {containers: [{name: b, env: [{name: TZ, +(value): UTC}]}]}}",
                    "{containers: [{name: b}]}", "same"},
        OverlayCase{kPodHead, "{spec: {volumes: [{name: v, +(emptyDir): {}}]}}", "{a: 1}", "same"},
        // Lists that are merged by another key than the name, and lists without keys.
        OverlayCase{
            kPodHead,
            "{spec: {containers: [{(name): a, ports: [{(containerPort): 80, name: web}]}]}}",
            "{containers: [{name: a, ports: [{containerPort: 80, protocol: TCP}, "
            "{containerPort: 81}]}]}",
            "{containers: [{name: a, ports: [{containerPort: 80, protocol: TCP, name: "
            "web}, {containerPort: 81}]}]}"},
        OverlayCase{kPodHead, "{spec: {tolerations: [{(key): a, effect: NoExecute}]}}",
                    "{tolerations: [{key: b}, {key: a}]}",
                    "{tolerations: [{key: b}, {key: a, effect: NoExecute}]}"},
        OverlayCase{kCustomHead, "{spec: {items: [{(name): a, v: 2}, {name: c}]}}",
                    "{items: [{name: a, v: 1}, {name: b}]}",
                    "{items: [{name: c}, {name: a, v: 2}, {name: b}]}"},
        OverlayCase{kCustomHead, "{spec: {items: [{(name): a, v: x}]}}",
                    "{items: [{name: a, v: {}}, {name: b}]}",
                    "wrong node kind: expected MappingNode but got ScalarNode: node "
                    "contents:\n\"x\"\n"},
        // A condition asks and writes nothing.
        OverlayCase{kPodHead, "{spec: {(securityContext): {runAsUser: '>0'}, hostPID: false}}",
                    "{securityContext: {runAsUser: 5}}",
                    "{securityContext: {runAsUser: 5}, hostPID: false}"},
        OverlayCase{kPodHead, "{spec: {(hostPID): true, a: 1}}", "{hostPID: true}",
                    "{hostPID: true, a: 1}"},
        OverlayCase{kPodHead, "{spec: {(securityContext): {+(x): 1}}}", "{securityContext: {y: 1}}",
                    "{securityContext: {y: 1, x: 1}}"},
        OverlayCase{kPodHead, "{spec: {(securityContext): {+(x): 1}}}", "{a: 1}", "same"}));

// `<( )` in a list says whether the whole patch is about the resource.
INSTANTIATE_TEST_SUITE_P(
    Global, OverlayTable,
    testing::Values(
        OverlayCase{kPodHead, "{spec: {volumes: [{<(hostPath): {path: '*'}}], a: 1}}",
                    "{volumes: [{name: v, emptyDir: {}}, {name: w, hostPath: {path: /x}}]}",
                    "{volumes: [{name: v, emptyDir: {}}, {name: w, hostPath: {path: /x}}], a: 1}"},
        OverlayCase{kPodHead, "{spec: {volumes: [{<(hostPath): {path: '*'}}], a: 1}}",
                    "{volumes: [{name: v, emptyDir: {}}]}", "same"},
        OverlayCase{kPodHead, "{spec: {volumes: [{<(hostPath): {path: '*'}}], a: 1}}", "{b: 1}",
                    "same"}));

}  // namespace
}  // namespace portcullis::pattern
