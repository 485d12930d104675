"""The Maven modules, and the Java files of their tests."""

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

TAG = r'@Tag\("([^"]+)"\)'


def closure(start: Iterable[str], neighbours: Callable[[str], Iterable[str]]) -> set[str]:
    found = set(start)
    pending = list(found)
    while pending:
        new = set(neighbours(pending.pop())) - found
        found |= new
        pending += new
    return found


@dataclass(frozen=True)
class JavaFile:
    name: str
    module: str
    path: str
    text: str

    @cached_property
    def simple_name(self) -> str:
        return self.name.rpartition(".")[2]

    @cached_property
    def package(self) -> str:
        return self.name.rpartition(".")[0]

    @cached_property
    def words(self) -> set[str]:
        return set(re.findall(r"\b[A-Z]\w+", self.text))

    @cached_property
    def tags(self) -> set[str]:
        return set(re.findall(TAG, self.text))

    @cached_property
    def class_tags(self) -> set[str]:
        return set(re.findall("(?m)^" + TAG, self.text))

    @cached_property
    def is_test(self) -> bool:
        return self.name.endswith(("Test", "IT")) and not re.search(r"(?m)^(public )?abstract class", self.text)

    def uses(self, name: str) -> bool:
        package, _, simple_name = name.rpartition(".")
        return simple_name in self.words and (package == self.package or name in self.text)


class Sources:
    def __init__(self, root: Path) -> None:
        self._root = root
        self.modules: list[str] = re.findall(r"<module>(.*)</module>", self._read("pom.xml"))

    def _read(self, path: str | Path) -> str:
        return (self._root / path).read_text(encoding="utf-8", errors="replace")

    @cached_property
    def _dependencies(self) -> dict[str, set[str]]:
        by_artifact = {"ashlar-" + Path(module).name: module for module in self.modules}
        return {
            module: {
                by_artifact[artifact]
                for artifact in re.findall(r"<artifactId>(.*?)</artifactId>", self._read(module + "/pom.xml"))
                if artifact in by_artifact
            }
            for module in self.modules
        }

    def product(self) -> set[str]:
        """The modules from which the ashlar command is built."""
        return closure(["cli"], lambda module: self._dependencies[module]) - {"test-support"}

    def dependents(self, modules: Iterable[str]) -> set[str]:
        """These modules, and those that depend on them."""
        return closure(modules, lambda used: (user for user in self.modules if used in self._dependencies[user]))

    def module_of(self, path: str) -> str | None:
        return next((module for module in self.modules if path.startswith(module + "/")), None)

    @cached_property
    def java(self) -> dict[str, JavaFile]:
        """The files in src/test/java, by the name of their class."""
        files = {}
        for module in self.modules:
            for file in sorted((self._root / module / "src/test/java").rglob("*.java")):
                path = str(file.relative_to(self._root))
                files[class_name(path)] = JavaFile(class_name(path), module, path, self._read(file))
        return files

    def tests(self) -> list[JavaFile]:
        return [file for file in self.java.values() if file.is_test]

    def with_users(self, names: Iterable[str]) -> set[str]:
        """These classes of src/test/java, and those that use them, also through others."""
        return closure(names, lambda used: (name for name, file in self.java.items() if file.uses(used)))

    def naming(self, path: str) -> set[str]:
        """The classes with a string that names this file. A name without an extension needs its directory too."""
        parts = Path(path).parts
        name = "/".join(parts[-1:] if "." in parts[-1] else parts[-2:])
        pattern = re.compile(r'["/]' + re.escape(name) + r'["# ]')
        return {file.name for file in self.java.values() if name in file.text and pattern.search(file.text)}


def class_name(path: str) -> str:
    return path.partition("/java/")[2].removesuffix(".java").replace("/", ".")
