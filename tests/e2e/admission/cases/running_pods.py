"""A running Pod takes no debug container that a policy forbids, and a new label does not change its spec."""

from framework.objects import classic, mutating, rules, thing, validating
from stage import check

UNPRIVILEGED = "object.spec.?ephemeralContainers.orValue([]).all(c, !c.?securityContext.?privileged.orValue(false))"
WRITES = ["CREATE", "UPDATE"]
PODS = {"kinds": ["Pod"], "operations": WRITES}


def running_pod(site):
    pod = thing("Pod", "web", "default", spec={"containers": [{"name": "app", "image": "app:1"}]})
    site.put(thing("ServiceAccount", "runner", "default"))
    pod["spec"]["serviceAccountName"] = "runner"
    site.put(pod)
    return pod


def debug(site, pod, **container):
    """Returns the status and the body of the answer to a dry run of `kubectl debug`."""
    debugged = site.get(pod)
    debugged["spec"]["ephemeralContainers"] = [{"name": "shell", "image": "shell:1"} | container]
    status, _, body = site.api.req("PUT", site.api.obj_path(pod) + "/ephemeralcontainers?dryRun=All", debugged)
    return status, str(body)


def label(site, pod):
    """Returns the status and the body of the answer to a new label."""
    labelled = site.get(pod)
    labelled["metadata"]["labels"] = {"role": "primary"}
    status, _, body = site.api.req("PUT", site.api.obj_path(pod), labelled)
    return status, body


def test_a_cel_policy_for_pods_judges_debug_containers(site):
    pod = running_pod(site)
    site.replica()
    site.enact(validating("unprivileged", UNPRIVILEGED, match=rules("pods", operations=WRITES)))
    status, text = debug(site, pod, securityContext={"privileged": True})
    check("a privileged one is denied", status != 200 and "unprivileged says no" in text, text)
    status, text = debug(site, pod)
    check("another is admitted", status == 200, text)


def test_an_older_pod_takes_a_label_but_no_debug_container(site):
    pod = running_pod(site)
    site.replica()
    site.enact(classic("restricted", {"podSecurity": {"level": "restricted", "version": "latest"}}, match=PODS))
    status, text = debug(site, pod, securityContext={"privileged": True})
    check("the debug container is denied", status != 200 and "takes no debug container" in text, text)
    status, body = label(site, pod)
    check("the label is admitted", status == 200, body)


def test_a_label_leaves_the_spec_of_an_older_pod_alone(site):
    pod = running_pod(site)
    before = site.get(pod)["spec"]
    site.replica()
    patch = {"metadata": {"annotations": {"seen": "yes"}}, "spec": {"containers": [{"name": "app", "image": "app:2"}]}}
    site.enact(
        classic("image", match=PODS, mutate={"patchStrategicMerge": patch}),
        mutating("hostname", "Object{spec: Object.spec{hostname: 'a'}}", match=rules("pods", operations=WRITES)),
    )
    status, body = label(site, pod)
    check("the spec stays", status == 200 and body["spec"] == before, body)
    check("the metadata is mutated", body["metadata"].get("annotations") == {"seen": "yes"}, body)
