"""A Sphinx extension that writes llms.txt, the index of a site for language models.

The file has the groups and pages of the navigation. It links to the Markdown of each page, which is
copied beside the page's HTML.
"""

# mypy: disable-error-code="import-not-found, import-untyped"
import shutil

from docutils import nodes
from navigation import groups_of_index
from sphinx.application import Sphinx


def first_paragraph(app: Sphinx, page: str) -> str:
    paragraph = app.env.get_doctree(page).next_node(nodes.paragraph)
    return " ".join(paragraph.astext().split()) if paragraph else ""


def write_index(app: Sphinx, error: Exception | None) -> None:
    if error is not None:
        return
    for page in app.env.found_docs:
        shutil.copyfile(app.srcdir / f"{page}.md", app.outdir / f"{page}.md")
    lines = [f"# {app.config.project}", "", f"> {first_paragraph(app, app.config.root_doc)}"]
    for heading, pages in groups_of_index(app).items():
        lines += ["", f"## {heading}", ""]
        # Sphinx has already warned of a page that is listed but missing.
        lines += [f"- [{title}]({page}.md): {first_paragraph(app, page)}"
                  for title, page in pages if page in app.env.found_docs]
    (app.outdir / "llms.txt").write_text("\n".join(lines) + "\n", encoding="utf-8")


def setup(app: Sphinx) -> dict[str, bool]:
    app.connect("build-finished", write_index)
    return {"parallel_read_safe": True}
