"""A Sphinx extension that lets the manual's experiments open in the site's own `play`.

In the repository, an experiment links to the section of the guide that explains how to get `play`
for a browser. The title of that link is the query of the experiment's address:

    [Open it](../guide/play.md#in-a-browser "?scenario=raft/calm&at=1.5")

If the site has `play`, the link leads there instead.
"""

# mypy: disable-error-code="import-not-found, import-untyped"
import html
import re

from source_links import relative_url
from sphinx.application import Sphinx

EXPERIMENT = re.compile(r'\[([^][]+)\]\([\w./]*play\.md#in-a-browser "(\?[^"]*)"\)')


def link_experiments(app: Sphinx, page: str, source: list[str]) -> None:
    def link(match: re.Match[str]) -> str:
        address = relative_url("play/index.html", page) + match[2]
        return f'<a href="{html.escape(address)}">{match[1]}</a>'

    if app.config.has_play:
        source[0] = EXPERIMENT.sub(link, source[0])


def setup(app: Sphinx) -> None:
    app.add_config_value("has_play", default=False, rebuild="env")
    app.connect("source-read", link_experiments)
