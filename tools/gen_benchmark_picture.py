#!/usr/bin/env python3
"""Draws docs/benchmarks.svg from the tables of docs/benchmarks.md, and writes its alt text into README.md.

With --check it writes nothing, and fails if a file is out of date.
"""

import dataclasses
import html
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
PAGE = "docs/benchmarks.md"
PICTURE = "docs/benchmarks.svg"
NUMBER = r"\d+(?:\.\d+)?"
FOOTNOTE = "Request times include the API server. A request without any policy is 1×."

# The picture is narrow, so that its text is still legible on a phone. All lengths are in pixels.
WIDTH = 570
MARGIN = 14
AXIS = 94
LONGEST_BAR = 350
BAR_HEIGHT = 14
BAR_PITCH = 18
COMPARISON_PITCH = 66
LINE_PITCH = 17
# The picture has its own background, because the page's theme may differ from the system's colour scheme.
STYLE = """
text { font: 14px Helvetica, Arial, sans-serif; fill: #1f2328 }
.title { font-weight: bold }
.note { font-size: 13px; fill: #59636e }
.background { fill: #f6f8fa }
.axis { stroke: #59636e }
.portcullis { fill: #0f766e }
.kyverno { fill: #818b98 }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc }
  .note { fill: #aab2bd }
  .background { fill: #151b23 }
  .axis { stroke: #aab2bd }
  .portcullis { fill: #2dd4bf }
}
"""


@dataclasses.dataclass(frozen=True)
class Figure:
    text: str
    value: float


@dataclasses.dataclass(frozen=True)
class Comparison:
    measure: str
    load: str
    unit: str
    figures: dict[str, Figure]  # keyed by engine


def only_match(pattern: str, text: str) -> str:
    """Return the text that the pattern captures, which must be the same wherever it matches."""
    found = set(re.findall(pattern, text, re.M))
    if len(found) != 1:
        sys.exit(f"{PAGE}: expected one value for `{pattern}`, but found {sorted(found)}")
    return found.pop()


def read_figure(cell: str, unit: str) -> Figure:
    """Reads `3.7` or the start of `0.22 s, 17 MiB`. The page writes a ratio without its unit, ×."""
    suffix = "" if unit == "×" else f" {unit}"
    found = re.fullmatch(rf"({NUMBER}){suffix}(?:, .*)?", cell)
    if not found:
        sys.exit(f"{PAGE}: `{cell}` is not a figure in {unit}")
    return Figure(found[1] + (suffix or unit), float(found[1]))


def read_comparisons(page: str) -> list[Comparison]:
    def compare(measure: str, load: str, unit: str, first_cells: str) -> Comparison:
        ours, theirs = only_match(rf"^\| {re.escape(first_cells)} \| ([^|]+ \| [^|]+) \|$", page).split(" | ")
        figures = {"Portcullis": read_figure(ours, unit), "Kyverno": read_figure(theirs, unit)}
        return Comparison(measure, load, unit, figures)

    namespaces = "10,000 namespaces, with 10,000 Roles and 30,000 RoleBindings"
    return [
        compare("CPU time of the CLI", "1,000 manifests and 10 ValidatingPolicies", "s", "ValidatingPolicy | 1,000"),
        compare("CPU time per request*", "28 library policies", "×", "20 validations and 8 mutations"),
        compare("CPU time per request*", "one policy that adds a label", "×", "One mutation that adds a label"),
        compare("Memory of the webhook", "10,000 namespaces and their RBAC objects", "MiB", namespaces),
    ]


def draw_comparison(comparison: Comparison, top: int, scale: float) -> list[str]:
    title = f'<tspan class="title">{html.escape(comparison.measure)}</tspan> with {html.escape(comparison.load)}'
    shapes = [f'<text x="{MARGIN}" y="{top + 12}">{title}</text>']
    for row, (engine, figure) in enumerate(comparison.figures.items()):
        y = top + 21 + row * BAR_PITCH
        bar = f'x="{AXIS}" y="{y}" height="{BAR_HEIGHT}"'
        shapes.append(f'<text x="{MARGIN}" y="{y + 12}">{engine}</text>')
        shapes.append(f'<rect class="{engine.lower()}" {bar} width="{figure.value * scale:.1f}"/>')
        shapes.append(f'<text x="{AXIS + figure.value * scale + 6:.1f}" y="{y + 12}">{figure.text}</text>')
    shapes.append(f'<path class="axis" d="M{AXIS - 0.5} {top + 19}v{2 * BAR_PITCH}"/>')
    return shapes


def describe(comparisons: list[Comparison], version: str) -> str:
    """Return the picture's alt text."""
    sentences = [f"Bar chart of Portcullis against Kyverno {version}."]
    for comparison in comparisons:
        figures = " against ".join(figure.text for figure in comparison.figures.values())
        sentences.append(f"{comparison.measure.rstrip('*')} with {comparison.load}: {figures}.")
    return " ".join([sentences[0], FOOTNOTE, *sentences[1:]])


def draw(comparisons: list[Comparison], version: str) -> str:
    """Return the SVG. Bars start at zero and are proportional to their figures, with one scale for each unit."""
    shapes = []
    y = MARGIN
    for comparison in comparisons:
        same_unit = [other for other in comparisons if other.unit == comparison.unit]
        largest = max(figure.value for other in same_unit for figure in other.figures.values())
        shapes += draw_comparison(comparison, y, LONGEST_BAR / largest)
        y += COMPARISON_PITCH
    legend = f"Compared with Kyverno {version}. Less is better."
    for note in (legend, f"* {FOOTNOTE}"):
        shapes.append(f'<text class="note" x="{MARGIN}" y="{y + 10}">{html.escape(note)}</text>')
        y += LINE_PITCH
    height = y + MARGIN // 2
    size = f'width="{WIDTH}" height="{height}"'
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} viewBox="0 0 {WIDTH} {height}" role="img">',
        f"<title>{html.escape(describe(comparisons, version))}</title>",
        f"<!-- Generated by tools/gen_benchmark_picture.py from {PAGE}. -->",
        f"<style>{STYLE}</style>",
        f'<rect class="background" {size} rx="6"/>',
        *shapes,
        "</svg>",
    ]
    return "\n".join(lines) + "\n"


def main() -> int:
    page = (ROOT / PAGE).read_text()
    comparisons = read_comparisons(page)
    version = " and ".join(sorted(set(re.findall(r"Kyverno (\d+\.\d+)\.\d+", page))))
    image = f"![{describe(comparisons, version)}]({PICTURE})"
    readme, count = re.subn(rf"!\[[^]]*\]\({re.escape(PICTURE)}\)", image, (ROOT / "README.md").read_text())
    if count == 0:
        sys.exit(f"README.md does not show {PICTURE}")
    status = 0
    for name, text in {PICTURE: draw(comparisons, version), "README.md": readme}.items():
        path = ROOT / name
        if path.exists() and path.read_text() == text:
            continue
        if "--check" in sys.argv:
            print(f"{name} does not match {PAGE}: run tools/gen_benchmark_picture.py", file=sys.stderr)
            status = 1
        else:
            path.write_text(text)
    return status


if __name__ == "__main__":
    sys.exit(main())
