"""A Sphinx extension that lets the manual's experiments open in the site's own `play`.

Text that is true only beside the static site stands in a comment, so a clone shows only the
commands. The title of a link in it is an address within that site, or only the query of one:

    <!-- with play: [Open it](../guide/play.md#in-a-browser "?scenario=raft/calm&at=1.5") -->

If the site has `play`, it shows the text, and the link leads there.
"""

# mypy: disable-error-code="import-not-found, import-untyped"
import html
import re

from source_links import relative_url
from sphinx.application import Sphinx

EXPERIMENT = re.compile(r'\[([^][]+)\]\([\w./]*play\.md#in-a-browser "([^"]+)"\)')
ONLY_WITH_PLAY = re.compile(r"<!-- with play:(.*?)\s-->", re.DOTALL)


def link_experiments(app: Sphinx, page: str, source: list[str]) -> None:
    def link(match: re.Match[str]) -> str:
        file, mark, query = match[2].partition("?")
        address = relative_url(f"play/{file or 'index.html'}", page) + mark + query
        return f'<a href="{html.escape(address)}">{match[1]}</a>'

    if app.config.has_play:
        source[0] = EXPERIMENT.sub(link, ONLY_WITH_PLAY.sub(r"\1", source[0]))


def setup(app: Sphinx) -> dict[str, bool]:
    app.add_config_value("has_play", default=False, rebuild="env")
    app.connect("source-read", link_experiments)
    return {"parallel_read_safe": True}
