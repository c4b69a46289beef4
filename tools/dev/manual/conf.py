"""Sphinx's settings for tools/dev/site. The source folder is the root of the repository."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

project = "Seedbed"
extensions = ["myst_parser", "navigation", "source_links", "experiments", "llms_txt"]
root_doc = "README"
include_patterns = [
    "README.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "docs/**.md",
    "exercises/*/README.md",
    "integrations/skills/*/SKILL.md",
    "protocols/**.md",
    "results/*.md",
]
exclude_patterns = [".*", "build", "**/node_modules"]

myst_heading_anchors = 6
smartquotes = False  # would turn the two hyphens of an option into a dash
highlight_language = "none"
# Pygments has no lexer for textproto, and excerpts of code need not be well formed.
suppress_warnings = ["misc.highlighting_failure"]

html_theme = "furo"
html_title = "Seedbed"
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_copy_source = False
html_show_copyright = False
html_use_index = False
