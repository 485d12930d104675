"""Keeps browsers from breaking a line inside an option or a hyphenated verb, which CSS alone cannot do."""

import re
from pathlib import Path

BLOCK_OR_INLINE_CODE = re.compile(r"<pre\b.*?</pre>|<code>(?P<code>[^<]*)</code>", re.DOTALL)

# A longer word may not fit on a phone's line, so only the start of a long option is kept together.
UNBREAKABLE = re.compile(r"(?<!\S)(?:(?=\S*-)\S{2,30}(?!\S)|-+\w{1,28})")


def keep_options_whole(site: Path) -> None:
    for page in site.rglob("*.html"):
        page.write_text(BLOCK_OR_INLINE_CODE.sub(_marked, page.read_text(encoding="utf-8")), encoding="utf-8")


def _marked(match: re.Match[str]) -> str:
    if match["code"] is None:
        return match[0]
    return "<code>" + UNBREAKABLE.sub(r'<span class="whole">\g<0></span>', match["code"]) + "</code>"
