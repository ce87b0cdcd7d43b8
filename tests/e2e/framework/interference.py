"""A platform between the replicas and the API server that edits or refuses webhook configurations as they are written."""

import io
import json
import random
import zlib

from framework.fault_proxy import FaultProxy, Forwarder, failure

NAME_LABEL = "kubernetes.io/metadata.name"


def require(hook, selector, key, operator, *values):
    requirement = {"key": key, "operator": operator} | ({"values": list(values)} if values else {})
    hook.setdefault(selector, {}).setdefault("matchExpressions", []).append(requirement)


def lists_namespaces(hook):
    return [
        e["values"]
        for e in hook.get("namespaceSelector", {}).get("matchExpressions", [])
        if (e["key"], e["operator"]) == (NAME_LABEL, "In")
    ]


# Each edit changes a webhook, and returns whether that weakens it.
def exclude_namespace(hook):
    require(hook, "namespaceSelector", NAME_LABEL, "NotIn", "kube-system", "platform")
    return not lists_namespaces(hook)


def exclude_again(hook):
    """All but the check of policies skip kube-system anyway."""
    was_absent = "namespaceSelector" not in hook
    require(hook, "namespaceSelector", NAME_LABEL, "NotIn", "kube-system")
    return was_absent


def exclude_objects(hook):
    require(hook, "objectSelector", "tier", "DoesNotExist")
    return True


def fail_open(hook):
    was, hook["failurePolicy"] = hook["failurePolicy"], "Ignore"
    return was == "Fail"


def shorten_timeout(hook):
    hook["timeoutSeconds"] -= 1
    return True


def lengthen_timeout(hook):
    hook["timeoutSeconds"] += 1
    return False


def drop_rule(hook):
    return hook["rules"].pop()


def split_rules(hook):
    hook["rules"] = [
        rule | {"operations": [operation]} for rule in reversed(hook["rules"]) for operation in rule["operations"]
    ]
    return False


def add_condition(hook):
    hook.setdefault("matchConditions", []).append({"name": "platform", "expression": "request.operation != 'CREATE'"})
    return True


def remove(hook):
    hook.clear()
    return True


def leave(hook):
    """Only the configuration's annotation changes."""
    return False


EDITS = [
    exclude_namespace,
    exclude_again,
    exclude_objects,
    fail_open,
    shorten_timeout,
    lengthen_timeout,
    drop_rule,
    split_rules,
    add_condition,
    remove,
    leave,
]


def names_resource(*plurals):
    return lambda hook: any(
        resource.split("/")[0] in plurals for rule in hook.get("rules", []) for resource in rule["resources"]
    )


def is_check(hook):
    return not hook["clientConfig"]["service"]["path"].startswith("/admit")


def refusals(plural):
    """By name, tests of whether a webhook is refused."""
    return {
        "wildcards": names_resource("*"),
        plural: names_resource(plural, "*"),
        "updates": lambda hook: not is_check(hook) and any("UPDATE" in rule["operations"] for rule in hook["rules"]),
        "conditions": lambda hook: any(condition["name"] == "c" for condition in hook.get("matchConditions", [])),
        "object selectors": lambda hook: "objectSelector" in hook,
        "Fail": lambda hook: hook["failurePolicy"] == "Fail",
    }


class Platform(FaultProxy):
    """For the configurations in `phases`: `edit` changes the webhooks that `picks` selects, and one that `refuses` selects gets the write `status`.
    `writes`: the phase of each write or dry run. `weakened`: by phase, the webhooks that were weakened in the last write, as they were sent."""

    def __init__(self, work):
        super().__init__(work)
        self.RequestHandlerClass = Interferer
        self.phases, self.status, self.description = ("mutating", "validating"), 400, "no interference"
        self.edit, self.picks, self.refuses = None, lambda hook: True, lambda hook: False
        self.writes, self.weakened = [], {}
        self.stamps = (
            False  # whether its annotation changes with each write; if not, a repeated write changes no resourceVersion
        )

    def draw(self, seed, drawn):
        """Even seeds edit, and odd ones refuse. Consecutive seeds go through all edits and refusals."""
        dice = random.Random(f"platform {seed}")
        self.phases = dice.choice([("mutating",), ("validating",), *[("mutating", "validating")] * 3])
        if len(drawn.denying) in (0, len(drawn.policies)):  # the other configuration has no policy
            self.phases = ("validating",) if drawn.denying else ("mutating",)
        if seed % 2 == 0:
            self.edit, share = EDITS[seed // 2 % len(EDITS)], dice.choice([1, 1, 2])
            self.stamps = dice.random() < 0.5
            self.picks = lambda hook: zlib.crc32(f"{seed} {hook['name']}".encode()) % share == 0
            self.description = f"{self.edit.__name__} in {self.phases}"
        else:
            choices = list(refusals(dice.choice(drawn.resources).plural).items())
            (name, self.refuses), self.status = choices[seed // 2 % len(choices)], dice.choice([400, 403, 422])
            self.description = f"{self.status} for {name} in {self.phases}"

    def is_refused(self, configuration):
        return phase_of(configuration) in self.phases and any(map(self.refuses, configuration.get("webhooks", [])))

    def admit(self, configuration, is_dry_run):
        """Edits the configuration, and returns whether it may be written."""
        phase = phase_of(configuration)
        self.writes.append(phase)
        if self.is_refused(configuration):
            return False
        if self.edit and phase in self.phases:
            configuration["metadata"]["annotations"]["platform.example.com/write"] = str(len(self.writes) * self.stamps)
            sent = [(json.loads(json.dumps(hook)), hook) for hook in configuration["webhooks"]]
            weakened = [before for before, hook in sent if self.picks(hook) and self.edit(hook)]
            configuration["webhooks"] = [hook for _, hook in sent if hook]
            if not is_dry_run:
                self.weakened[phase] = weakened
        return True


def phase_of(configuration):
    return configuration["kind"].removesuffix("WebhookConfiguration").lower()


class Interferer(Forwarder):
    def write(self):
        if "webhookconfigurations" not in self.path:
            return self.forward()
        configuration = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if not self.server.admit(configuration, "dryRun" in self.path):
            self.begin(self.server.status)
            self.chunk(json.dumps(failure(self.server.status)).encode())  # its text names no webhook and no rule
            return self.chunk(b"")
        body, connection = json.dumps(configuration).encode(), self.rfile
        self.headers.replace_header("Content-Length", str(len(body)))
        self.rfile = io.BytesIO(body)
        try:
            return self.forward()
        finally:
            self.rfile = connection

    do_POST = do_PUT = write
