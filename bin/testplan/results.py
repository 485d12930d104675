"""The results of all runs on this machine: a file with a JSON object on each line."""

import json
from collections.abc import Set
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from xml.etree import ElementTree

# Two results are not for a class: that of the whole suite, and the exit status of any run, also of only some classes.
WHOLE = "*"
EXIT = "exit"

# The phase in which a class waits for another that runs alone. It does not count as its time.
QUEUED = "waiting for the lock machine"

# The variant of a run without options. If some tests cannot run on this machine, it only begins with this.
DEFAULT = "default"


@dataclass(frozen=True)
class Run:
    """One start of a suite. Maven copies its id into each JUnit report, so reports outlive a killed run."""

    suite: str  # or several, separated by commas, whose classes run together
    variant: str  # DEFAULT or a digest of the options, and what the machine lacks
    tree: str
    commit: str
    started: str  # ISO 8601, in UTC

    def id(self) -> str:
        return "/".join(asdict(self).values())

    def parts(self) -> list["Run"]:
        return [replace(self, suite=suite) for suite in self.suite.split(",")]

    def began_after(self, time: float) -> bool:
        return datetime.fromisoformat(self.started).replace(tzinfo=UTC).timestamp() >= time

    @staticmethod
    def parse(text: str) -> "Run":
        return Run(*text.split("/"))


@dataclass(frozen=True)
class Result:
    run: Run
    name: str
    passed: bool
    seconds: float
    phases: dict[str, float] = field(default_factory=dict)


def read_report(file: Path) -> Result | None:
    """A class with a skipped test has not passed."""
    try:
        report = ElementTree.parse(file).getroot()
    except (ElementTree.ParseError, OSError):  # its run was killed, or still writes it
        return None
    run = report.find("properties/property[@name='ashlar.run']")
    if run is None:
        return None
    name = report.attrib["name"]
    passed = all(report.get(count) == "0" for count in ("failures", "errors", "skipped"))
    phases = read_phases(file.with_name(name + ".phases"))
    seconds = float(report.get("time", "0").replace(",", "")) - phases.pop(QUEUED, 0)
    return Result(Run.parse(run.attrib["value"]), name, passed, seconds, phases)


def read_reports(root: Path, modules: list[str]) -> list[Result]:
    files = (file for module in modules for file in (root / module).glob("target/*-reports/TEST-*.xml"))
    return [report for report in map(read_report, files) if report]


def read_phases(file: Path) -> dict[str, float]:
    """The system tests write a line for each phase: its seconds, a space, and its name."""
    lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else []
    return {name: float(seconds) for seconds, _, name in (line.partition(" ") for line in lines) if name}


class Results:
    def __init__(self, file: Path) -> None:
        self._file = file
        self.all: list[Result] = []
        for line in file.read_text(encoding="utf-8", errors="replace").splitlines() if file.exists() else []:
            try:
                fields = json.loads(line)
                self.all.append(Result(**fields | {"run": Run.parse(fields["run"])}))
            except (ValueError, TypeError, KeyError):  # empty, or cut off by a crash
                continue

    def add(self, results: list[Result]) -> None:
        if results:
            lines = [json.dumps(asdict(result) | {"run": result.run.id()}) for result in results]
            self._file.parent.mkdir(parents=True, exist_ok=True)
            with self._file.open("a", encoding="utf-8") as out:
                out.write("\n" + "\n".join(lines))
            self.all += results

    def unknown(self, results: list[Result]) -> list[Result]:
        known = {(result.run, result.name) for result in self.all}
        return [result for result in results if (result.run, result.name) not in known]

    def in_order(self) -> list[Result]:
        return sorted(self.all, key=lambda result: result.run.started)

    def plain_variant(self, suite: str) -> str:
        """That of the newest run without options."""
        variants = [result.run.variant for result in self.in_order() if result.run.suite == suite]
        return next((variant for variant in reversed(variants) if variant.startswith(DEFAULT)), DEFAULT)

    def latest(self, suite: str, variant: str, tree: str | None = None) -> dict[str, Result]:
        """The newest result of each name."""
        return {
            result.name: result
            for result in self.in_order()
            if (result.run.suite, result.run.variant) == (suite, variant) and tree in (None, result.run.tree)
        }


def is_done(passed: set[str], only: Set[str]) -> bool:
    """Maven can fail after the last class has passed, so the classes alone do not decide."""
    return WHOLE in passed or bool(only) and only | {EXIT} <= passed
