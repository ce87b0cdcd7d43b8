"""The certificate Secret and the Leases that earlier releases left mean the same to this one. tests/record/stored_state records them.

A replica in a cluster also exports the metrics of the last release.
"""

import base64
import json
import re
import ssl
import time

import stage
from controllers.cases.common import stop, triggers_command
from framework.installation import eventually
from framework.objects import grant, thing, validating
from stage import check, config_map

RECORDINGS = sorted(stage.ROOT.glob("tests/data/compatibility/installation-*.json"))
INTERFACE = stage.ROOT / "tests/data/compatibility/interface.txt"
# Maps each metric that was deliberately removed since the last release to words from its step in docs/upgrading.md.
BREAKS = {}
SECRET = thing("Secret", "portcullis-certificate", "portcullis")
LEASE, CONTROLLERS_LEASE = (
    thing("Lease", name, "portcullis", "coordination.k8s.io/v1") for name in ("portcullis", "portcullis-controllers")
)
MAY_LEAD = grant("leads", "coordination.k8s.io", "leases", "get create update")
# The recorded ConfigMap exempts the namespace `sec`. It does not exist here, so only the copy in the Lease can say so.
FLAGS = ("--kyverno-compat", "--kyverno-config=sec/pol-kyverno", "--controllers=events", "--shutdown-delay=0s")


def take_over(site, secret, lease, controllers_lease):
    def annotations():
        return site.get(LEASE)["metadata"]["annotations"]

    recorded = lease["metadata"]["annotations"]
    files = {name: base64.b64decode(text).decode() for name, text in secret["data"].items()}
    # A claim lasts ten minutes, so the recorded ones are moved to the present.
    claims = json.loads(recorded["portcullis/authorities"])
    shift = int(time.time()) + 600 - max(claims.values())
    recorded["portcullis/authorities"] = json.dumps({authority: until + shift for authority, until in claims.items()})
    for o in SECRET, LEASE, CONTROLLERS_LEASE:
        site.remove(o)
    site.must_create(secret)
    site.put(controllers_lease)
    check("the last leader's pause is seen", "the controllers are paused" in triggers_command(site, "list").stderr)
    site.put(lease, *MAY_LEAD, validating("never"))

    replica = site.replica(*FLAGS)
    check(
        "the stored certificate is served",
        replica.certificate() == ssl.DER_cert_to_PEM_cert(ssl.PEM_cert_to_DER_cert(files["tls.crt"])),
    )
    check("the replica takes the Lease", eventually(lambda: replica.metric("portcullis_registration_leader")))
    check(
        "the webhooks stay off", eventually(lambda: replica.metric("portcullis_webhooks_off")) and not site.registered()
    )
    check("the controllers stay paused", eventually(lambda: replica.metric("portcullis_controller_paused")))
    check("no annotation is lost", annotations().keys() >= recorded.keys(), annotations())
    triggers_command(site, "retry")
    check(
        "a retry changes the annotation that older replicas watch",
        annotations()["portcullis/retry-triggers"] != recorded["portcullis/retry-triggers"],
    )

    site.patch(LEASE, {"metadata": {"annotations": {"portcullis/webhooks": None}}})
    bundle = base64.b64decode(eventually(site.registered)[0]["clientConfig"]["caBundle"]).decode()
    check(
        "the stored and the claimed authorities are registered",
        all(one in bundle for one in (files["ca.crt"], *claims)),
        bundle,
    )
    answers = [replica.review(config_map("c", namespace), "configmaps") for namespace in ("sec", "default")]
    check("the copy of Kyverno's settings applies", answers[0] == "allowed" and "never says no" in answers[1], answers)
    stop(replica)
    site.replica(*FLAGS, "--certificate-life=30s")  # the next certificate then waits for a second, and not for a minute
    wanted = {
        "ca.crt": secret["data"]["ca.crt"],
        "tls.crt": secret["data"]["next.crt"],
        "tls.key": secret["data"]["next.key"],
    }
    check(
        "the replacement of the certificate is finished",
        eventually(lambda: site.get(SECRET)["data"] == wanted),
        list(site.get(SECRET)["data"]),
    )


def test_certificates_and_leases_of_earlier_releases(site):
    check("there are recordings", RECORDINGS)
    for recording in RECORDINGS:
        try:
            take_over(site, *json.loads(recording.read_text()))
        finally:
            site.reset()
            site.patch(SECRET, {"data": None})


def test_released_metrics(site):
    released = set(re.findall(r"^metric (\w+)$", INTERFACE.read_text(), re.M))
    site.put(*MAY_LEAD)
    exported = set()
    for flags in FLAGS, ["--observe"]:  # an observer runs no controllers
        replica = site.replica(*flags)
        exported.update(re.findall(r"^# TYPE (\w+)", replica.get("/metrics")[1], re.M))
        stop(replica)
    check("a replica exports each metric", released and released - exported == BREAKS.keys(), released - exported)
    for name, step in BREAKS.items():
        check(f"{name} has its upgrade step", step in (stage.ROOT / "docs/upgrading.md").read_text())
