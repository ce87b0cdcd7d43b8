"""The commands of the three pages that teach policies put their examples in force."""

import stage
import yaml
from framework.installation import eventually
from stage import check


def example(path):
    return list(yaml.safe_load_all((stage.ROOT / "examples" / path).read_text()))


def follow(site, page, heading):
    link = site.kubectl.home / "examples"
    if not link.exists():
        link.symlink_to(stage.ROOT / "examples")
    status, output, errors = site.kubectl.documented(heading, page)
    check(f"{page}: {heading}", status == 0, output + errors)


def test_the_guides_native_policy_warns_and_then_denies(site):
    site.put(*example("shop/namespace.yaml"))
    small, large, slow = example("guide/claim-size/resources.yaml")
    message = "500Gi is more than the limit of 100Gi"
    follow(site, "native-policies.md", "Warn first")
    check("the large claim gets a warning", eventually(lambda: message in str(site.create(large).warnings)))
    site.expect("... and is admitted", large)
    follow(site, "native-policies.md", "Then deny")
    check("the large claim is denied", eventually(lambda: message in site.create(large).message))
    site.expect("a small claim is admitted", small)
    site.expect("another storage class is admitted", slow)


def test_the_guides_kyverno_policies_deny(site):
    site.put(*example("shop/namespace.yaml"))
    site.replica("--shutdown-delay=0s")
    for page, name, message in (
        ("cel-policies.md", "own-registry", "copy these images"),
        ("classic-policies.md", "pod-basics", "at most 2Gi"),
    ):
        follow(site, page, "Put it in force")
        good, bad, _ = example(f"guide/{name}/resources.yaml")
        site.expect(f"{name} admits", good)
        site.expect(f"{name} denies", bad, message)
