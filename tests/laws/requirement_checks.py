"""Checks the laws on drawn requirements: each is written in all forms, and tried on drawn Pods and edits of them."""

import itertools

from . import conversions, edits, forms, grammar
from .executable import Results
from .findings import Law
from .forms import CEL, REFERENCE, form_of
from .objects import cron_job_of, deployment_of, job_set_of, namespace_of, template_of, user, with_metadata
from .pods import PodDrawer, plain_pods

DEVELOPER = user("developer")
DRAWN_PODS = 5  # for each requirement
UPDATES = 12  # for each requirement
COMPOUNDS = 24
COMPARED_FORMS = [CEL, *forms.CLASSIC_FORMS, *(f"converted to {target}" for target in conversions.TARGETS)]


def without_images(template):
    spec = template["spec"]
    containers = [{key: value for key, value in one.items() if key != "image"} for one in spec["containers"]]
    return template | {"spec": spec | {"containers": containers}}


class Trial:
    """One requirement in all its forms. The constructor makes the objects, and evaluates them in one run."""

    def __init__(self, findings, dice, requirement):
        self.findings, self.dice, self.requirement = findings, dice, requirement
        self.policies = self.write_policies()
        drawer = PodDrawer(dice, requirement)
        drawn = [drawer.pod() for _ in range(DRAWN_PODS)]
        plain = plain_pods(requirement)
        self.pods = plain + drawn
        self.reorderings = [(pod, *one) for pod in drawn for one in edits.reorderings(pod)]
        self.companies = [(pod, *one) for pod in self.pods for one in edits.companies(dice, pod, self.pods)]
        self.quantities = [(pod, other) for pod in plain for other in edits.respelled_quantities(pod)]
        self.wildcards = [(pod, *one) for pod in plain for one in edits.wildcards(dice, pod)]
        self.workloads = [(pod, wrap(pod)) for pod in self.pods for wrap in (deployment_of, cron_job_of)]
        self.created = Results(self.policies, self.subjects(), userinfo=[DEVELOPER])

    def write_policies(self):
        classic = forms.classic_forms(self.requirement)
        policies = forms.cel_policies(self.requirement) | classic
        for target in conversions.TARGETS:
            policies |= conversions.convert(conversions.draw(self.dice, classic, 1), target)
        return policies

    def subjects(self):
        yield from self.pods
        yield from (other for _, _, other in self.reorderings)
        for _, _, together, apart in self.companies:
            yield from (together, *apart)
        for pods in self.quantities + self.wildcards + self.workloads:
            yield from pods

    def heading(self, label, detail=""):
        return f"{self.requirement} [{label}] {detail}".rstrip()

    def answers(self, *subjects):
        """Yields each label, followed by its answer for each of the subjects."""
        verdicts = [self.created.verdicts(subject) for subject in subjects]
        for label in self.policies:
            yield label, *(one[label] for one in verdicts)

    def check_form(self):
        topics = {form: self.findings.topic(Law.FORM, form) for form in COMPARED_FORMS}
        for pod in self.pods + [together for _, _, together, _ in self.companies]:
            verdicts = self.created.verdicts(pod)
            reference = verdicts.pop(REFERENCE)
            for label, answer in verdicts.items():
                topics[form_of(label)].expect_same(self.heading(label, answer.verdict), reference, answer)

    def check_order(self):
        topics = {name: self.findings.topic(Law.ORDER, name) for name in ("keys", "items")}
        for pod, name, other in self.reorderings:
            for label, before, after in self.answers(pod, other):
                topics[name].expect_same(self.heading(label), before, after)

    def check_company(self):
        topic = self.findings.topic(Law.COMPANY, "newcomers")
        for pod, name, together, apart in self.companies:
            for label, alone, joined, *without in self.answers(pod, together, *apart):
                topic.expect_denied(self.heading(label, f"in {name}"), joined, denied=[alone], admitted=without)

    def check_quantities(self):
        topic = self.findings.topic(Law.VALUES, "equal quantities")
        for pod, other in self.quantities:
            for label, before, after in self.answers(pod, other):
                topic.expect_same(self.heading(label), before, after)

    def check_wildcards(self):
        topic = self.findings.topic(Law.VALUES, "wildcards")
        for pods in self.wildcards:
            for label, original, wild, unknown in self.answers(*pods):
                topic.expect_denied(self.heading(label), wild, denied=[unknown, original])

    def check_workloads(self):
        topics = {kind: self.findings.topic(Law.WORKLOAD, kind) for kind in ("Deployment", "CronJob")}
        for pod, workload in self.workloads:
            for label, of_pod, of_workload in self.answers(pod, workload):
                if label != REFERENCE:  # A native policy for Pods covers no workloads.
                    topics[workload["kind"]].expect_same(self.heading(label), of_pod, of_workload)

    def check_custom_workloads(self):
        """A custom workload gets the verdict of its Pod, also without an image and beside a compliant template."""
        shapes = {
            "custom workload": lambda own, _: [own],
            "custom workload without an image": lambda own, _: [without_images(own)],
            "custom workload with two templates": lambda own, compliant: [*compliant, without_images(own)],
        }
        topics = {shape: self.findings.topic(Law.WORKLOAD, shape) for shape in shapes}
        # Unless: if a rule ends in an error for a template without an image, only the Pods are checked.
        pods = [pod for pod in self.pods if "error" not in self.created.of(pod)[CEL]]
        passing = [pod for pod in pods if self.created.of(pod)[CEL] == {"pass"} and namespace_of(pod) == "shop"]
        compliant = [template_of(pod) for pod in passing[:1]]
        cases = [
            (shape, pod, job_set_of(pod, templates(template_of(pod), compliant)))
            for shape, templates in shapes.items()
            for pod in pods
        ]
        results = Results({CEL: self.policies[CEL]}, [workload for _, _, workload in cases], userinfo=[DEVELOPER])
        for shape, pod, workload in cases:
            answer = results.verdicts(workload)[CEL]
            topics[shape].expect_same(answer.verdict, self.created.verdicts(pod)[CEL], answer)

    def check_updates(self):
        """If the old object complies, an update is denied whenever the creation of the new object is."""
        topic = self.findings.topic(Law.HISTORY, "updates")
        objects = self.pods + [workload for _, workload in self.workloads]
        pairs = [
            (old, new)
            for old, new in itertools.permutations(objects, 2)
            if (old["kind"], namespace_of(old)) == (new["kind"], namespace_of(new))
        ]
        pairs = self.dice.sample(pairs, min(UPDATES, len(pairs)))
        olds, news = ([with_metadata(one, name=f"edit-{i}") for i, one in enumerate(side)] for side in zip(*pairs))
        updated = Results(self.policies, news, old=olds, userinfo=[DEVELOPER])
        for pair, sent in zip(pairs, news):
            verdicts = updated.verdicts(sent)
            for label, old, new in self.answers(*pair):
                topic.expect_denied(self.heading(label), verdicts[label], denied=[new], admitted=[old])


def obeys_laws(findings, dice, requirement):
    before = findings.break_count()
    trial = Trial(findings, dice, requirement)
    trial.check_form()
    trial.check_order()
    trial.check_company()
    trial.check_quantities()
    trial.check_wildcards()
    trial.check_workloads()
    trial.check_updates()
    is_sound = findings.break_count() == before
    trial.check_custom_workloads()  # Its headings name no demand, so its breaks need not keep one out of compounds.
    return is_sound


def check_requirements(findings, dice):
    """Tries each demand alone. Only those that break no law are combined, so that one fault is not listed again."""
    sound = [demand for demand in grammar.DEMANDS if obeys_laws(findings, dice, grammar.Requirement([demand]))]
    for requirement in grammar.draw_compounds(dice, sound, COMPOUNDS):
        obeys_laws(findings, dice, requirement)
