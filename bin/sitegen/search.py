"""Makes mdBook's search highlight whole words, and no stop words. mdBook has no setting or theme file for that."""

from pathlib import Path

HELPERS = Path(__file__).with_name("marks.js")
RESULT = "function formatSearchResult(result, searchterms) {"
PATCHES = {
    RESULT: RESULT + " searchterms = significantWords(searchterms);",
    "marker.mark(words, {": "marker.markRegExp(wordPattern(words), {",
}


def patch_search(site: Path) -> None:
    script = site / "searcher.js"
    code = script.read_text(encoding="utf-8")
    for old, new in PATCHES.items():
        if code.count(old) != 1:
            raise ValueError(f"mdBook's searcher.js has changed; adapt the patch of {old!r}")
        code = code.replace(old, new)
    script.write_text(f"{code}\n{HELPERS.read_text(encoding='utf-8')}", encoding="utf-8")
