"""Counts the comparisons of each law, and keeps the smallest witness of each break."""

import dataclasses
import enum

from .executable import DENIED


class Law(enum.StrEnum):
    ORDER = "Order"
    COMPANY = "Company"
    WORKLOAD = "Workload"
    FORM = "Form"
    VALUES = "Values"
    SELECTION = "Selection"
    HISTORY = "History"
    MUTATION = "Mutation"


@dataclasses.dataclass
class Topic:
    """One way in which a law is checked. Each topic must make comparisons, and must meet more than one verdict."""

    comparisons: int = 0
    breaks: int = 0
    verdicts: set = dataclasses.field(default_factory=set)
    witnesses: dict = dataclasses.field(default_factory=dict)  # the shortest shell script for each heading

    def expect_same(self, heading, reference, answer):
        """The two answers must have the same verdict."""
        self.verdicts.add(answer.verdict)
        self.count(heading, answer.verdict == reference.verdict, reference, answer)

    def expect_denied(self, heading, answer, denied, admitted=()):
        """The answer must be a denial, if all answers in `denied` are denials and none in `admitted` is."""
        self.verdicts.add(answer.verdict)
        if all(one.verdict == DENIED for one in denied) and not any(one.verdict == DENIED for one in admitted):
            self.count(heading, answer.verdict == DENIED, denied[0], answer)

    def count(self, heading, holds, *answers):
        self.comparisons += 1
        if not holds:
            self.breaks += 1
            script = "\n".join(answer.script() for answer in answers)
            self.witnesses[heading] = min(script, self.witnesses.get(heading, script), key=len)


class Findings:
    """What the checks have found under one seed."""

    def __init__(self, seed):
        self.seed = seed
        self.topics = {}

    def topic(self, law, name):
        """Returns the topic. A check asks for it before its loops, so that a topic without comparisons is noticed."""
        if (law, name) not in self.topics:
            self.topics[law, name] = Topic()
        return self.topics[law, name]

    def break_count(self):
        return sum(topic.breaks for topic in self.topics.values())

    def comparison_count(self, law):
        return sum(topic.comparisons for (own, _), topic in self.topics.items() if own == law)

    def breaks(self):
        """Returns the witness of each break, by a heading that names the law and the seed."""
        return {
            f"{law} is broken under seed {self.seed}: {name}: {heading}": witness
            for (law, name), topic in sorted(self.topics.items())
            for heading, witness in sorted(topic.witnesses.items())
        }

    def idle_topics(self):
        """Returns a line for each topic whose comparisons could not have failed."""
        return [
            f"{law} checks nothing under seed {self.seed}: {name}: "
            f"{topic.comparisons} comparisons, with the verdicts {sorted(topic.verdicts)}"
            for (law, name), topic in sorted(self.topics.items())
            if not topic.comparisons or len(topic.verdicts) < 2
        ]

    def report(self, witnesses=True):
        """Returns the text of all failures, which is empty if there are none."""
        breaks = [f"{heading}\n{script}\n" if witnesses else heading for heading, script in self.breaks().items()]
        return "\n".join(self.idle_topics() + breaks)
