"""The manual's files in the repository, and their places in the site."""

import posixpath
import re
import shutil
from pathlib import Path

from .reference import CONTRACT

HOME = "README.md"
TOP_PAGES = (HOME, "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md")
IMAGES = (".png", ".svg")

LINK = re.compile(r"\[(?P<text>[^\[\]]*)\]\((?P<path>[^()#\s]+)(?:#[^()\s]*)?\)")
TARGET = re.compile(r"(?<=\]\()[^()#\s]+")

# mdBook would take "{name}" at the end of a heading for attributes, and drop it.
HEADING_BRACE = re.compile(r"^(#{2,6} .*)\}$", re.MULTILINE)


class Sources:
    """Paths are relative to the repository, and places to the site, whose root is the directory "docs"."""

    def __init__(self, root: Path, reference: str) -> None:
        """The API reference is the page of the OpenAPI document, so links to that file also work on GitHub."""
        self._root = root
        self._reference = reference
        files = sorted(file.relative_to(root).as_posix() for file in (root / "docs").rglob("*"))
        self.pages = [*TOP_PAGES, CONTRACT, *(path for path in files if path.endswith(".md"))]
        self._images = [path for path in files if path.endswith(IMAGES)]

    def text(self, page: str) -> str:
        return self._reference if page == CONTRACT else (self._root / page).read_text(encoding="utf-8")

    def title(self, page: str) -> str:
        heading = re.search(r"^# (.+)", self.text(page), re.MULTILINE)
        return heading[1] if heading else page

    def pages_in(self, directory: str) -> list[str]:
        return [page for page in self.pages if posixpath.dirname(page) == directory]

    def place(self, path: str) -> str | None:
        """A directory of pages has an index. Another file is shown as text, and another directory not at all."""
        if path == HOME:
            return "index.md"
        if path == CONTRACT:
            return "api-reference.md"
        if path in self.pages or path in self._images:
            return path.removeprefix("docs/")
        if self.pages_in(path):
            return posixpath.join(path, "index.md").removeprefix("docs/")
        if (self._root / path).is_file() and not path.startswith(("../", "/")):
            return f"source/{path}.txt"
        return None

    def write(self, directory: Path) -> None:
        copies = set(self._images)
        for page in self.pages:
            self._destination(directory, page).write_text(self._converted(page), encoding="utf-8")
            copies |= {resolve(page, target) for target in TARGET.findall(self.text(page))}
        for path in copies.difference(self.pages):
            if self.place(path) and (self._root / path).is_file():
                shutil.copyfile(self._root / path, self._destination(directory, path))

    def _destination(self, directory: Path, path: str) -> Path:
        file = directory / str(self.place(path))
        file.parent.mkdir(parents=True, exist_ok=True)
        return file

    def _converted(self, page: str) -> str:
        """A link to something that does not exist stays as it is, for the check to report."""
        here = posixpath.dirname(str(self.place(page))) or "."

        def unlinked(link: re.Match[str]) -> str:
            path = resolve(page, link["path"])
            if self.place(path) or not (self._root / path).is_dir():
                return link[0]
            name = f"`{path}` in the source tree"
            return name if link["text"].strip("`") == path else f"{link['text']} ({name})"

        def moved(target: re.Match[str]) -> str:
            place = self.place(resolve(page, target[0]))
            return posixpath.relpath(place, here) if place else target[0]

        return HEADING_BRACE.sub(r"\1\\}", TARGET.sub(moved, LINK.sub(unlinked, self.text(page))))


def resolve(page: str, target: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), target))
