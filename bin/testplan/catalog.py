"""The suites and their subjects, from bin/suites.toml."""

import tomllib
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

from .sources import Sources


@dataclass(frozen=True)
class Suite:
    name: str
    kind: str
    minutes: int
    paths: tuple[str, ...]


def matches(path: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(path, pattern) or fnmatchcase(path, pattern + "/*") for pattern in patterns)


class Catalog:
    def __init__(self, root: Path, sources: Sources) -> None:
        self._sources = sources
        table = tomllib.loads((root / "bin/suites.toml").read_text(encoding="utf-8"))
        self.everything = self._expand(table["everything"])
        self.nothing = self._expand(table["nothing"])
        self.linters: dict[str, tuple[str, ...]] = {
            name: self._expand(paths) for name, paths in table["linters"].items()
        }
        self.suites: dict[str, Suite] = {
            name: Suite(name, suite["kind"], suite["minutes"], self._expand(suite.get("paths", [])))
            for name, suite in table["suites"].items()
        }

    def _expand(self, patterns: list[str]) -> tuple[str, ...]:
        expanded: list[str] = []
        for pattern in patterns:
            module, colon, package = pattern.partition(":")
            if pattern == "product":
                expanded += self._expand([name + ":" for name in sorted(self._sources.product())])
            elif package:
                expanded.append(f"{module}/src/main/java/io/ashlar/*/{package}")
            elif colon:
                expanded += [f"{module}/src/main", f"{module}/pom.xml"]
            else:
                expanded.append(pattern)
        return tuple(expanded)

    def classes(self, suite: Suite) -> set[str]:
        """The test classes with a test in this suite."""
        return {test.name for test in self._sources.tests() if suite.name in self.suites_of(test.name)}

    def suites_of(self, name: str) -> set[str]:
        """A test without the tag of a suite is in "unit" or "core"; one on a method does not move its class."""
        test = self._sources.java[name]
        default = set() if test.class_tags & self.suites.keys() else {"core" if name.endswith("IT") else "unit"}
        return default | (test.tags & self.suites.keys())
