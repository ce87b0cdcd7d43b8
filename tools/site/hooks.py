"""MkDocs hooks that make a site of Markdown that is written for GitHub.

The site has the layout of the repository, so relative links work unchanged. It holds
the README, docs/ and every file that those link to, except docs/spec.
"""

import functools
import os
import pathlib
import re

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page
from mkdocs.utils import get_relative_url

ROOT = pathlib.Path(__file__).resolve().parents[2]
LINK_PATH = re.compile(r"(?<=\]\()[\w./-]+(?=[#)])")
LINK = re.compile(r"\[([^][]+)\]\(([\w./-]+)(?:#[\w-]*)?\)")
LIST_MARKER = re.compile(r" *(?:[-*]|\d+\.) ")
INLINE_CODE = re.compile(r"<code>[^<]*</code>(?!</pre>)")
FLAG = re.compile(r"(?<=[> ])--?[a-z][a-z\d-]*")
MERMAID = "assets/mermaid/dist/mermaid.min.js"
# Long lists and program listings match most queries, so the search ranks them below the pages that explain.
LISTS = {"docs/differences.md", "docs/upgrading.md", "docs/reference/flags.md", "docs/reference/embedding.md"}
INDEXES = {"docs/README.md", "docs/more-permissive.md"}
# These notes on Kubernetes and Kyverno are for contributors. A user could take them for a description of Portcullis.
LEFT_OUT = "docs/spec/"


def target_of(page: str, link: str) -> str:
    """Return the repository path that a link on `page` points to. A directory stands for its README."""
    path = os.path.normpath(os.path.join(os.path.dirname(page), link))
    return f"{path}/README.md" if (ROOT / path).is_dir() else path


def linked_pages(index: str, markdown: str) -> dict[str, str]:
    """Returns the titles, by path, of the pages that the first column of an index's tables links to."""
    first_cells = "".join(re.findall(r"^\|[^|]*", markdown, re.M)).replace("`", "")
    pages = {target_of(index, link): title for title, link in re.findall(r"\[([^]]+)\]\(([^)#]+)\)", first_cells)}
    return {path: title for path, title in pages.items() if not path.startswith(LEFT_OUT)}


def subpages(path: str) -> dict[str, str]:
    """Returns the pages of which NAME.md is the index. They are in the directory NAME beside it."""
    if not (ROOT / path).with_suffix("").is_dir():
        return {}
    return linked_pages(path, (ROOT / path).read_text())


@functools.cache
def sections() -> dict[str, dict[str, str]]:
    """Map each section of the manual's index to the paths and titles of its pages."""
    texts = (ROOT / "docs/README.md").read_text().split("\n## ")[1:]
    return {text.partition("\n")[0]: linked_pages("docs/README.md", text) for text in texts}


def nav_entry(path: str, title: str) -> dict[str, object]:
    below = [{question: page} for page, question in subpages(path).items()]
    return {title: [{"All questions": path}, *below] if below else path}


def on_config(config: MkDocsConfig) -> None:
    config.nav = [{"Overview": "README.md"}, {"All pages": "docs/README.md"}]
    for heading, pages in sections().items():
        config.nav.append({heading: [nav_entry(path, title) for path, title in pages.items()]})


def listing(directory: pathlib.Path) -> str:
    names = sorted(path.name for path in directory.iterdir() if path.is_file())
    # Do not link files in src/, because links would bring the whole source tree into the site.
    item = "- `{0}`\n" if directory.is_relative_to(ROOT / "src") else "- [{0}]({0})\n"
    return f"# {directory.name}\n\n" + "".join(map(item.format, names))


def on_files(files: Files, config: MkDocsConfig) -> Files:
    site = Files(file for file in files if file.src_dir != config.docs_dir)  # keep only the theme's files
    for name in (MERMAID, "assets/mermaid/LICENSE"):
        source = name.replace("assets/mermaid", os.environ["PORTCULLIS_MERMAID"])
        site.append(File.generated(config, name, abs_src_path=source))
    pending = ["README.md", *config.extra_css, *(f"docs/{file.src_uri}" for file in files.documentation_pages())]
    while pending:
        name = pending.pop()
        path = ROOT / name
        if name in site.src_uris or name.startswith(("../", "/", LEFT_OUT)):
            continue
        if path.is_file():
            file = File(name, str(ROOT), config.site_dir, config.use_directory_urls)
        elif path.name == "README.md" and path.parent.is_dir():
            file = File.generated(config, name, content=listing(path.parent))
        else:
            continue  # MkDocs reports the broken link
        site.append(file)
        if file.is_documentation_page():
            pending += [target_of(name, link) for link in LINK_PATH.findall(file.content_string)]
    return site


def with_strict_lists(markdown: str) -> str:
    """Reformat lists for Python-Markdown, which needs an empty line before a list, and four spaces per level."""
    lines: list[str] = []
    open_items: list[int] = []  # the column at which each open item's text starts
    is_code = False
    for line in markdown.splitlines():
        indent = len(line) - len(line.lstrip())
        marker = None if is_code else LIST_MARKER.match(line)
        if marker and not open_items:
            lines.append("")
        if line and not is_code:
            open_items = [column for column in open_items if column <= indent]
        lines.append("    " * len(open_items) + line[max(open_items, default=0) :])
        if marker:
            open_items.append(marker.end())
        if line.lstrip().startswith("```"):
            is_code = not is_code
    return "\n".join(lines)


def search_settings(name: str) -> dict[str, bool | float]:
    """Rank users' pages first, and exclude the indexes and the pages in the source tree."""
    if name in INDEXES or name.startswith(("src/", "tests/")):
        return {"exclude": True}
    for_users = {"README.md", "SECURITY.md", "deploy/README.md"}.union(
        *(pages for heading, pages in sections().items() if heading != "Develop")
    )
    is_for_users = name in for_users or f"{os.path.dirname(name)}.md" in for_users
    return {"boost": 0.5 if name in LISTS else 1 if is_for_users else 0.2}


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    name = page.file.src_uri
    page.meta["search"] = search_settings(name)

    def with_readme(link: re.Match[str]) -> str:
        is_directory = ((ROOT / name).parent / link[0]).is_dir()
        return os.path.join(link[0], "README.md") if is_directory else link[0]

    def as_text_if_left_out(link: re.Match[str]) -> str:
        target = target_of(name, link[2])
        is_left_out = target.startswith(LEFT_OUT) and (ROOT / target).exists()  # MkDocs reports a broken link
        return f"{link[1]} (`{target}` in the repository)" if is_left_out else link[0]

    markdown = LINK.sub(as_text_if_left_out, markdown)
    return with_strict_lists(LINK_PATH.sub(with_readme, markdown))


def table_cell(cell: re.Match[str]) -> str:
    """Marks the names that site.css keeps on one line. In a table, GitHub also unescapes a `|` in code."""
    return re.sub(r"<code>(?=[^\s<]{1,45}</code>)", '<code class="name">', cell[0]).replace("\\|", "|")


def inline_code(code: re.Match[str]) -> str:
    """Marks the flags, which a browser would otherwise break after any of their hyphens."""
    return FLAG.sub(r'<span class="flag">\g<0></span>', code[0])


def on_page_content(html: str, page: Page, **_: object) -> str:
    html = re.sub(r"<td.*?</td>", table_cell, html)
    html = INLINE_CODE.sub(inline_code, html)
    if '<pre class="mermaid">' in html:  # Load our copy of Mermaid, or the theme would download it.
        html += f'<script src="{get_relative_url(MERMAID, page.url)}"></script>'
    return html
