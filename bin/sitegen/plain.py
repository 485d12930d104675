"""Renders the pages as text with working links, for a development cluster on a machine without mdBook."""

import html
import re
import shutil
from pathlib import Path

PAGE = """<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Ashlar</title>
<p><a href="{root}index.html">Contents</a>. This is the manual as plain text. For the full site with a search, run
<code>bin/manual</code> in the source tree, and restart the nodes.</p>
<pre style="white-space: pre-wrap">{text}</pre>
</html>
"""

LINK = re.compile(r"\[(?P<text>[^\[\]]*)\]\((?P<target>[^()\s]+)\)")
FENCE_OR_HEADING = re.compile(r"^```.*?^```|^#+ (?P<title>[^\n]*)", re.MULTILINE | re.DOTALL)


def render_plain(source: Path, site: Path) -> None:
    shutil.rmtree(site, ignore_errors=True)
    shutil.copytree(source, site, ignore=shutil.ignore_patterns("*.md"))
    for page in source.rglob("*.md"):
        place = page.relative_to(source).with_suffix(".html")
        text = html.escape(page.read_text(encoding="utf-8"))
        text = LINK.sub(_link, FENCE_OR_HEADING.sub(_heading, text))
        (site / place).write_text(PAGE.format(root="../" * (len(place.parts) - 1), text=text), encoding="utf-8")


def _heading(match: re.Match[str]) -> str:
    if match["title"] is None:
        return match[0]
    anchor = re.sub("[^a-z0-9 _-]", "", html.unescape(match["title"]).lower()).replace(" ", "-")
    return f'<b id="{anchor}">{match[0]}</b>'


def _link(match: re.Match[str]) -> str:
    target = re.sub(r"^([^:]*)\.md(?=#|$)", r"\1.html", match["target"])
    return f'<a href="{target}">{match["text"]}</a>'
