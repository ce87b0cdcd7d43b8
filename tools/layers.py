"""The table of the directories in src/. tools/check_layers enforces it, and writes src/README.md from it."""

from typing import NamedTuple


class Directory(NamedTuple):
    layer: int
    name: str
    purpose: str  # one sentence of Markdown; links are relative to src/


class Area(NamedTuple):
    name: str
    purpose: str
    directories: list[Directory]


# Code in an area may use the areas that are listed before it.
AREAS = [
    Area(
        "Foundations",
        "These libraries handle documents and their schemas. They know nothing about policies.",
        [
            Directory(
                0,
                "base",
                "Has errors, arenas, hashing, UTF-8, output files and child processes, and the calls that differ between Linux and macOS.",
            ),
            Directory(
                1,
                "go",
                "Formats and parses numbers, times, URLs and regular expressions as Go does, so that results match those of Kubernetes and Kyverno.",
            ),
            Directory(
                2,
                "doc",
                "Defines the document model: values, accessors, field paths, source locations, edits and strict decoding.",
            ),
            Directory(3, "json", "Reads and writes JSON."),
            Directory(4, "yaml", "Reads and writes YAML."),
            Directory(
                4,
                "schema",
                "Knows the built-in kinds of each Kubernetes version, and reads CRDs, quantities and names.",
            ),
            Directory(
                4,
                "provider",
                "Declares the interfaces to everything outside a request: Namespaces, parameters, lookups and the clock.",
            ),
            Directory(5, "input", "Turns files and strings into documents."),
        ],
    ),
    Area(
        "Languages",
        "These libraries evaluate expressions and patterns.",
        [
            Directory(
                5,
                "model",
                "Decodes every policy and exception, lists their CEL expressions, and alone decides the defaults of their switches and [what an empty field means](../docs/classic.md#empty-fields).",
            ),
            Directory(
                5,
                "functions",
                "Has what CEL and JMESPath functions share: certificates, hashes, image references and cron schedules.",
            ),
            Directory(6, "cel", "Parses, checks and [evaluates CEL](../docs/cel.md)."),
            Directory(6, "jmespath", "Parses and evaluates JMESPath, with Kyverno's functions."),
            Directory(7, "match", "Decides whether resource rules and label selectors match a request."),
            Directory(7, "patch", "Applies JSON Patches and merges."),
            Directory(7, "assert", "Evaluates Kyverno's assertion trees."),
            Directory(7, "guide", "Gives hints for mistakes in CEL expressions, and holds the reference of functions."),
            Directory(7, "variables", "Substitutes `{{ }}` variables in classic policies."),
            Directory(7, "podsecurity", "Checks Pods against the Pod Security Standards."),
            Directory(8, "pattern", "Evaluates the patterns, conditions and anchors of classic policies."),
            Directory(
                8,
                "autogen",
                "Derives rules for Pod controllers from rules for Pods, and native policies from Kyverno's CEL policies.",
            ),
        ],
    ),
    Area(
        "Kubernetes and policies",
        "These libraries do what an API server and each policy family do with a request. None of them opens a connection.",
        [
            Directory(
                6,
                "signature",
                "[Verifies](../docs/reference/signatures.md) cosign, Sigstore and Notary signatures, and TUF metadata.",
            ),
            Directory(
                8,
                "apiserver",
                "Reproduces the API server's defaulting, admission plugins, conversion, warnings and RBAC.",
            ),
            Directory(9, "validation", "Reproduces the API server's [validation of objects](../docs/validate.md)."),
            Directory(
                9,
                "policy",
                "Compiles and runs each policy family: `native`, `kyverno/cel` and [`kyverno/classic`](../docs/classic.md).",
            ),
            Directory(10, "engine", "Indexes the compiled policies, and evaluates a request with them."),
            Directory(
                10,
                "analysis",
                "Works out what a policy reads, writes and calls, from the syntax trees of its expressions.",
            ),
            Directory(10, "telemetry", "Writes logs and keeps metrics."),
            Directory(
                11,
                "world",
                "Builds a snapshot from documents, and answers lookups from those documents when there is no cluster. `hints` explains load errors and evaluation errors.",
            ),
            Directory(
                11,
                "webhooks",
                "Implements both sides of the admission webhook protocol, and plans webhook configurations.",
            ),
            Directory(
                12,
                "mistakes",
                "Finds the mistakes that `check` reports in a policy that a server would accept, such as a misspelt field.",
            ),
        ],
    ),
    Area(
        "Network",
        "These libraries are the clients and the protocols.",
        [
            Directory(6, "transport", "Implements the server's side of TLS and HTTP on buffers, without sockets."),
            Directory(7, "net", "Has the event loop and the HTTP client."),
            Directory(
                7,
                "cloud",
                "Turns a cloud's workload identity into a registry login, and fetches public keys from a KMS.",
            ),
            Directory(
                8,
                "registry",
                "Fetches images' manifests and policy bundles from registries, and searches for signatures.",
            ),
            Directory(
                11, "kube", "Is the Kubernetes client, with kubeconfig files, discovery, watches and leader election."
            ),
        ],
    ),
    Area(
        "In a cluster",
        "These libraries make up `portcullis serve`, the long-running process.",
        [
            Directory(12, "lookup", "Answers policies' lookups from a cluster or the network."),
            Directory(
                13,
                "controllers",
                "Registers the webhooks, works out what policies need, writes their status and generates native policies.",
            ),
            Directory(
                14,
                "background",
                "Runs [reports, generate, mutate-existing and cleanup](../docs/internals/controller-internals.md).",
            ),
            Directory(
                15,
                "server",
                "Is the [webhook process](../docs/internals/server-internals.md), which loads policies and answers requests.",
            ),
        ],
    ),
    Area(
        "Command line",
        "These libraries serve the other commands, and programs that embed Portcullis.",
        [
            Directory(
                9,
                "project",
                "Finds and renders the manifests of a [repository](../docs/architecture.md#a-repository), and reads its configuration.",
            ),
            Directory(
                10,
                "testfile",
                "Reads Test, Values and UserInfo files, and compares results with a test's expectations.",
            ),
            Directory(11, "report", "Writes results in each output format."),
            Directory(
                11,
                "editor",
                "Makes the [JSON Schemas for editors](../docs/first-policy.md#editors) from the tables of fields.",
            ),
            Directory(
                12,
                "baseline",
                "Reads and writes [baselines](../docs/architecture.md#a-baseline), and compares findings with them.",
            ),
            Directory(
                12,
                "search",
                "[Searches for counterexamples](../docs/diff.md#search-for-differences), which are objects that two sets of policies treat differently.",
            ),
            Directory(
                12,
                "differences",
                "Holds the [table of differences](differences/table/README.md) from Kyverno, and finds the rows that apply to a policy.",
            ),
            Directory(12, "embed", "Implements the [C++ API](../docs/reference/embedding.md) in `include/portcullis`."),
            Directory(
                12,
                "gaps",
                "[Finds what a policy omits](../docs/testing.md#gaps), by moving the violations of its tests to other places.",
            ),
            Directory(13, "convert", "[Converts classic policies](../docs/convert.md) into CEL policies."),
            Directory(
                15,
                "migrate",
                "Reads a Kyverno installation, and plans the [migration](../docs/reference/migrate.md) from it.",
            ),
            Directory(
                16,
                "pipeline",
                "Is [the run](../docs/architecture.md#portcullis-apply) of `apply`, `validate` and `scan`, whose parts the other commands use too.",
            ),
            Directory(
                17,
                "cli",
                "Declares each command with its flags and help, parses the arguments and runs the command. The commands are in `commands`, and [`diff`](../docs/architecture.md#portcullis-diff) has its own directory.",
            ),
            Directory(18, "exe", "Has `main`."),
        ],
    ),
]

LAYERS = {directory.name: directory.layer for area in AREAS for directory in area.directories}
AREA_OF = {directory.name: number for number, area in enumerate(AREAS) for directory in area.directories}


def page() -> str:
    """Return the text of src/README.md."""
    text = f"""\
<!-- Generated from tools/layers.py by `tools/check_layers --write`. Do not edit. -->
# The source tree

Each directory is a library. [Architecture](../docs/architecture.md) follows a request and the main commands through them.

The directories form {len(AREAS)} areas. Code in one area may use every area to which the arrows lead, directly or through others:

```text
{" -> ".join(area.name for area in reversed(AREAS))}
```

Each directory also has a layer, and may include only directories of a lower layer. `tools/check_layers` enforces both rules.
"""
    for area in AREAS:
        text += f"\n## {area.name}\n\n{area.purpose}\n\n| Directory | Layer | What it does |\n|---|---|---|\n"
        text += "".join(f"| [`{name}`]({name}) | {layer} | {purpose} |\n" for layer, name, purpose in area.directories)
    return text
