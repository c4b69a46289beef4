"""A Sphinx extension that makes links to the repository's files and folders work on the site.

Each linked file gets a plain page below source/, and each linked folder a listing of its contents.
A link to a path that is missing, or that git ignores, is a warning and fails the build.
"""

# mypy: disable-error-code="import-not-found, import-untyped"
import html
import posixpath
import shutil
import subprocess
from collections import defaultdict
from pathlib import PurePosixPath
from urllib.parse import quote

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.util import logging

PAGE = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>{path} - Seedbed</title>
<body style="margin: 1.5em; font-family: sans-serif">
<p><a href="{home}">Seedbed</a> / {path}</p>
<pre style="overflow-x: auto; line-height: 1.4">{content}</pre>
"""


def relative_url(target: str, page: str) -> str:
    return quote(posixpath.relpath(target, posixpath.dirname(page) or "."))


class SourceLinks:
    def __init__(self, app: Sphinx) -> None:
        self.app = app
        self.files: set[str] = set()
        self.folders: dict[str, set[str]] = defaultdict(set)  # the paths directly in each folder
        self.published: dict[str, str] = {}  # from a path in the repository to one in the site
        command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        for name in subprocess.check_output(command, cwd=app.srcdir, text=True).split("\0"):
            if (app.srcdir / name).is_file():
                self.files.add(name)
                for path in [PurePosixPath(name), *PurePosixPath(name).parents[:-1]]:
                    self.folders[str(path.parent)].add(str(path))

    def publish(self, path: str) -> str:
        """Adds a file or folder to the site, at most once, and returns its path there."""
        if path.endswith(".md") and path.removesuffix(".md") in self.app.env.found_docs:
            return path.removesuffix(".md") + ".html"
        if path not in self.published:
            self.published[path] = self.write(path)
        return self.published[path]

    def write(self, path: str) -> str:
        page = f"source/{path}.html"
        (self.app.outdir / page).parent.mkdir(parents=True, exist_ok=True)
        if path in self.folders:
            content = "\n".join(self.entry(child, page) for child in sorted(self.folders[path]))
        elif path.endswith(".svg"):
            return self.copy(path)
        else:
            try:
                content = html.escape((self.app.srcdir / path).read_text(encoding="utf-8"))
            except UnicodeDecodeError:
                return self.copy(path)
        home = relative_url("index.html", page)
        text = PAGE.format(path=html.escape(path), home=home, content=content)
        (self.app.outdir / page).write_text(text, encoding="utf-8")
        return page

    def copy(self, path: str) -> str:
        shutil.copyfile(self.app.srcdir / path, self.app.outdir / "source" / path)
        return f"source/{path}"

    def entry(self, path: str, listing: str) -> str:
        name = posixpath.basename(path) + ("/" if path in self.folders else "")
        return f'<a href="{relative_url(self.publish(path), listing)}">{html.escape(name)}</a>'

    def rewrite_links(self, app: Sphinx, tree: nodes.document) -> None:
        page = app.env.docname
        links = [*tree.findall(addnodes.pending_xref), *tree.findall(addnodes.download_reference)]
        for link in links:
            target = link["reftarget"]
            if link["refdomain"] != "doc":
                path = posixpath.normpath(posixpath.join(posixpath.dirname(page), target))
            elif target in app.env.found_docs:
                continue  # MyST resolves a link to a page, and checks its anchor
            else:
                path = target + ".md"
            label = link[0].children
            if path in self.files or path in self.folders:
                url = relative_url(self.publish(path), page)
                link.replace_self(nodes.reference("", "", *label, refuri=url, internal=True))
            else:
                logging.getLogger(__name__).warning("dead link: %s", target, location=link)
                link.replace_self(nodes.inline("", "", *label))


def setup(app: Sphinx) -> dict[str, bool]:
    # The priority puts this before Sphinx's collector, which would offer the files as downloads.
    app.connect("doctree-read", SourceLinks(app).rewrite_links, priority=100)
    # Two processes may publish one file, and then write the same bytes.
    return {"parallel_read_safe": True}
