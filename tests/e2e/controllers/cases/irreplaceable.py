"""Claims, volumes, Namespaces and passwords go only with their trigger, and Secrets keep their random keys."""

import json
import shlex
import subprocess

import stage
from framework.objects import grant, rules, thing
from stage import check

from controllers.cases.changed_policies import BINDING, CLAIM, NOTES, PASSWORD, cel, classic, edit, found, identities
from controllers.cases.common import account, backlog, becomes, listed_items, literal, settle, start, stop, stored
from controllers.cases.revoked_access import BINDINGS, access


def for_tenants(name, ns, *parts, operations=("CREATE",), **variables):
    """A GeneratingPolicy for the ServiceAccounts with the label `tenant`."""
    policy = cel(name, ns, *parts)
    policy["spec"]["matchConstraints"] = rules("serviceaccounts", operations=operations)
    policy["spec"]["matchConditions"].append(
        {"name": "tenant", "expression": "object.metadata.?labels.?tenant.hasValue()"}
    )
    policy["spec"]["variables"] = [{"name": key, "expression": value} for key, value in variables.items()]
    return policy


def planned(site, *options):
    """The action for each name."""
    words = ["scan", "--plan", "--controllers=generate", "-o", "json", f"--kubeconfig={site.kubectl.config}"]
    done = subprocess.run([stage.BINARY, *words, *options], capture_output=True, text=True, check=False)
    return {one["resource"]["name"]: one["action"] for one in json.loads(done.stdout)["changes"]}


def is_alive(site, o):
    return (now := stored(site, o)) is not None and "deletionTimestamp" not in now["metadata"]


def test_kept_kinds(site, ns):
    volume = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/data"}}
    wide = [thing("Namespace", ns + "-tenant"), thing("PersistentVolume", ns, spec=volume)]
    kept = [*wide, thing("PersistentVolumeClaim", "files", ns)]
    for resource in ("namespaces", "persistentvolumes"):
        site.put(*grant(resource, "", resource, "create update delete"))
    policy = for_tenants("tenant", ns, CLAIM, NOTES)
    policy["spec"]["generate"] += [{"expression": f"generator.Apply('', [{literal(o)}])"} for o in wide]
    replica = start(site)
    site.enact(policy)
    site.put(account("a", ns, tenant="yes"))
    becomes("all are generated", lambda: all(is_alive(site, o) for o in kept), True)
    settle(replica)
    stop(replica)
    site.patch(account("a", ns), account("a", ns, tenant=None))
    preview = {"notes": "delete"} | {o["metadata"]["name"]: "unclaimed" for o in kept}
    check("the preview deletes only the ConfigMap", planned(site) == preview, planned(site))
    start(site)
    becomes("so does the leader", lambda: found(site, ns, NOTES), None)
    becomes("the others are listed", lambda: len(backlog(site, "unclaimed")), 3)
    check("and stay", all(is_alive(site, o) for o in kept))
    entry = next(one for one in listed_items(site, "unclaimed") if one["object"].startswith("Namespace"))
    check("the entry says what that means", "its workloads keep running" in entry["detail"], entry)
    site.kubectl(*shlex.split(entry["keepCommand"])[1:])
    becomes("its command ends the entry", lambda: len(backlog(site, "unclaimed")), 2)
    site.remove(account("a", ns))
    becomes("the rest goes with the trigger", lambda: [is_alive(site, o) for o in kept], [True, False, False])


def test_kept_keys(site, ns):
    def policy(host):
        data = {"host": host, "plain": "{{random()}}", "prefixed": "{{random.random('[a-z]{16}')}}"}
        made = for_tenants("login", ns, thing("Secret", "db", stringData=data))
        made["spec"]["useServerSideApply"] = True
        return made

    def changed():
        return sorted(key for key, value in found(site, ns, PASSWORD)["data"].items() if value != before[key])

    other = thing("Secret", "other", stringData={"password": "{{random.random()}}"})
    replica = start(site)
    site.enact(policy("one"), for_tenants("other", ns, other))
    site.put(account("a", ns, tenant="yes"))
    becomes("the Secrets are generated", lambda: all(identities(site, ns, [PASSWORD, other])), True)
    before, other_before = found(site, ns, PASSWORD)["data"], identities(site, ns, [other])
    check("an edit shows how to replace keys", "portcullis/overwrite" in str(edit(site, policy("two")).warnings))
    becomes("it changes only the fixed key", changed, ["host"])
    site.patch(account("a", ns), account("a", ns, tier="web"))
    settle(replica)
    check("a label changes no password", changed() == ["host"] and identities(site, ns, [other]) == other_before)
    site.kubectl("annotate", "-n", ns, "secret/db", "portcullis/overwrite=true")
    becomes("the annotation replaces them", changed, ["host", "plain", "prefixed"])


def test_kept_pair_agrees_after_a_retry(site, ns):
    login, late = thing("Secret", "login", stringData={"password": "{{variables.password}}"}), ns + "-late"
    policy = for_tenants("pair", ns, login, password="random('[a-z]{16}')")
    policy["spec"]["generate"].insert(0, {"expression": f"generator.Apply('{late}', [{literal(login)}])"})
    replica = start(site)
    site.enact(policy)
    site.put(account("a", ns, tenant="yes"))
    becomes("one Secret is generated", lambda: bool(found(site, ns, login)), True)
    site.namespace(late)
    becomes("the other follows its namespace", lambda: bool(found(site, late, login)), True)
    settle(replica)
    check("they agree", found(site, ns, login)["data"] == found(site, late, login)["data"])


def test_kept_values_do_not_keep_access(site, ns):
    site.put(*BINDINGS)
    stamped = classic("stamped", ns, BINDING | access("view", "{{request.object.metadata.labels.lead}}"))
    stamped["spec"]["rules"][0]["generate"]["data"]["metadata"] = {"annotations": {"at": "{{time_now_utc()}}"}}
    # This binding must go on naming what was created beside it.
    named = BINDING | {"metadata": {"name": "named"}} | access("view", "{{variables.user}}")
    dated = for_tenants(
        "dated", ns, thing("ConfigMap", "{{variables.user}}"), named, user="'ci-' + string(int(time.now()))"
    )
    replica = start(site)
    site.enact(stamped, dated)
    site.put(account("a", ns, tenant="yes", lead="ann"))
    becomes("both bind", lambda: all(identities(site, ns, [BINDING, named])), True)
    settle(replica, timers=1)
    stop(replica)
    before = identities(site, ns, [named]), found(site, ns, BINDING)["metadata"]["annotations"]
    site.patch(account("a", ns), account("a", ns, lead="bob"))
    check("the preview shows the stale binding", planned(site) == {"team": "update"}, planned(site))
    start(site)
    becomes("it follows", lambda: found(site, ns, BINDING)["subjects"][0]["name"], "bob")
    check(
        "nothing else changes",
        (identities(site, ns, [named]), found(site, ns, BINDING)["metadata"]["annotations"]) == before,
    )


def test_oversized_object_deletes_nothing(site, ns):
    def trigger(copies):
        made = account("a", ns, tenant="yes")
        aliases = "".join(f", k{i}: *a" for i in range(copies))
        made["metadata"]["annotations"] = {"data": "{a: &a " + "x" * 100_000 + aliases + "}"}
        return made

    copy = thing("ConfigMap", "copy", data="{{yaml.parse(object.metadata.annotations.data)}}")
    replica = start(site)
    site.enact(for_tenants("copies", ns, copy, NOTES, operations=("CREATE", "UPDATE")))
    site.put(trigger(0))
    becomes("both are generated", lambda: all(found(site, ns, part) for part in (copy, NOTES)), True)
    before = [found(site, ns, part) for part in (copy, NOTES)]
    site.patch(trigger(0), trigger(100))
    becomes("the error is logged", lambda: "too large for the API server to store" in replica.log(), True)
    site.patch(trigger(0), trigger(1))
    becomes("a smaller object is written", lambda: list(found(site, ns, copy)["data"]), ["a", "k0"])
    for old in before:
        check("nothing was deleted", stored(site, old)["metadata"]["uid"] == old["metadata"]["uid"])
