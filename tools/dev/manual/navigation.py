"""A Sphinx extension that derives the navigation from docs/README.md.

Each `##` heading there is a group, and the links below it are the group's pages. The Markdown files
thus need no directives, which a forge would show as text.
"""

# mypy: disable-error-code="import-not-found"
import posixpath
import re
import shutil

from sphinx.application import Sphinx

INDEX = "docs/README"

# Pages that the index need not list: for each parent, the pattern of the pages below it.
CHILDREN = {
    "docs/decisions/README": "/docs/decisions/*",
    "docs/guide/exercises": "/exercises/*/README",
    "docs/guide/teaching": "/docs/examples/seats/*",
    "docs/reference/systems": "/protocols/**",
    "results/README": "/results/**",
}


def toctree(entries: list[str], option: str = "") -> str:
    return "\n".join(["", "", "```{toctree}", ":hidden:", option, "", *entries, "```", ""])


def groups_of_index(app: Sphinx) -> dict[str, list[tuple[str, str]]]:
    """Returns the title and the name of each page, under the headings of the index."""
    groups = {}
    for section in (app.srcdir / f"{INDEX}.md").read_text(encoding="utf-8").split("\n## ")[1:]:
        heading, _, body = section.partition("\n")
        groups[heading] = [
            (" ".join(label.replace("`", "").split()), posixpath.normpath("docs/" + page))
            for label, page in re.findall(r"\[([^\]]+)\]\(([^):]+)\.md\)", body)
        ]
    return groups


def append_toctrees(app: Sphinx, page: str, source: list[str]) -> None:
    if page == app.config.root_doc:
        source[0] += toctree([INDEX])
        for heading, pages in groups_of_index(app).items():
            entries = [f"{title} <{name}>" for title, name in pages]
            source[0] += toctree(entries, f":caption: {heading}")
    elif page in CHILDREN:
        source[0] += toctree([CHILDREN[page]], ":glob:")


def write_start_page(app: Sphinx, error: Exception | None) -> None:
    if error is None:
        shutil.copy(app.outdir / f"{app.config.root_doc}.html", app.outdir / "index.html")


def setup(app: Sphinx) -> dict[str, bool]:
    app.connect("source-read", append_toctrees)
    app.connect("build-finished", write_start_page)
    return {"parallel_read_safe": True}
