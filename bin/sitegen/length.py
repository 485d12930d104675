"""Keeps the users' manual short enough to be read."""

from pathlib import Path

WORDS_MAX = 60_000


def length_problems(root: Path) -> list[str]:
    """Counts like "wc -w README.md docs/*.md", so without docs/dev and docs/adr."""
    pages = [root / "README.md", *(root / "docs").glob("*.md")]
    words = sum(len(page.read_text(encoding="utf-8").split()) for page in pages)
    if words <= WORDS_MAX:
        return []
    return [f"README.md and docs/*.md have {words:,} words, and the limit is {WORDS_MAX:,}; shorten them"]
