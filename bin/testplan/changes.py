"""Selects the tests that a set of changed files can affect."""

from collections import defaultdict
from dataclasses import dataclass

from .catalog import Catalog, matches
from .sources import Sources, class_name

# These check the sources, formats and documentation of all modules.
REPOSITORY_TESTS = (
    "DocumentationTest", "FormatLockTest", "MethodLengthTest", "ModuleBoundariesTest", "ReleaseVersionTest",
)


@dataclass(frozen=True)
class Step:
    """A suite, or only some of its classes, or some linters; and one of the files that selected it."""

    suite: str
    reason: str
    classes: frozenset[str] = frozenset()
    options: tuple[str, ...] = ()


class Selection:
    def __init__(self, catalog: Catalog, sources: Sources, changed: list[str]) -> None:
        self._catalog = catalog
        self._sources = sources
        self._reasons: dict[str, str] = {}
        self._whole: set[str] = set()
        self._classes: dict[str, set[str]] = defaultdict(set)
        self._linters: set[str] = set()
        self._java_modules: set[str] = set()
        self._followed: set[str] = set()
        self.unknown: list[str] = []
        for path in changed:
            self._add(path)

    def _add(self, path: str) -> None:
        self._add_linters(path)
        subjects = [suite.name for suite in self._catalog.suites.values() if matches(path, suite.paths)]
        is_known = self._add_module_tests(path) or bool(subjects) or matches(path, self._catalog.nothing)
        if matches(path, self._catalog.everything):
            subjects = list(self._catalog.suites)
        elif not is_known:
            self.unknown.append(path)
            subjects = list(self._catalog.suites)
        for suite in subjects:
            self._whole.add(suite)
            self._reasons.setdefault(suite, path)
        if not path.endswith(".java"):
            self._add_users(self._sources.naming(path), path)
        self._add_tests({test.name for test in self._sources.tests() if test.simple_name in REPOSITORY_TESTS}, path)

    def _add_linters(self, path: str) -> None:
        linters = {name for name, paths in self._catalog.linters.items() if matches(path, paths)}
        module = self._sources.module_of(path)
        if module and path.endswith(".java"):
            # A method's annotations also affect the checks of its callers.
            self._java_modules |= self._sources.dependents([module]) if "/src/main/" in path else {module}
        self._linters |= linters
        if self._linters or self._java_modules:
            self._reasons.setdefault("lint", path)

    def _add_module_tests(self, path: str) -> bool:
        """Returns whether the modules' structure says what the file affects."""
        module = self._sources.module_of(path)
        if not module:
            return False
        if path.startswith(module + "/src/test/java/"):
            self._add_users({class_name(path)}, path)
            return True
        if module == "system-tests":
            return bool(self._sources.naming(path))
        # The tests of the module use a test resource; those of its dependents also use anything else.
        modules = {module} if "/src/test/" in path else self._sources.dependents([module])
        tests = {test.name for test in self._sources.tests() if test.module in modules}
        self._add_tests(tests, path, None if "/src/test/" in path else "unit")
        return True

    def _add_users(self, names: set[str], path: str) -> None:
        users = self._sources.with_users(names - self._followed)
        self._followed |= users
        self._add_tests({test.name for test in self._sources.tests() if test.name in users}, path)
        # Some suites name their classes, and the chaos harness uses those of the system tests.
        files = [self._sources.java[name].path for name in users if name in self._sources.java]
        for suite in self._catalog.suites.values():
            if any(matches(file, suite.paths) for file in files):
                self._whole.add(suite.name)
                self._reasons.setdefault(suite.name, path)

    def _add_tests(self, names: set[str], path: str, kind: str | None = None) -> None:
        """Adds these classes to each suite in which they have a test, or to those of one kind."""
        for name in names:
            for suite in self._catalog.suites_of(name):
                if kind not in (None, self._catalog.suites[suite].kind):
                    continue
                self._reasons.setdefault(suite, path)
                if self._catalog.suites[suite].kind == "whole":
                    self._whole.add(suite)
                else:
                    self._classes[suite].add(name)

    def steps(self) -> list[Step]:
        steps = []
        for suite in self._catalog.suites:
            if suite in self._whole:
                steps.append(Step(suite, self._reasons[suite]))
            elif self._classes[suite]:
                steps.append(Step(suite, self._reasons[suite], frozenset(self._classes[suite])))
            elif suite == "lint" and suite in self._reasons:
                java = ["java=" + ",".join(sorted(self._java_modules))] if self._java_modules else []
                steps.append(Step(suite, self._reasons[suite], options=(*java, *sorted(self._linters))))
        return steps
