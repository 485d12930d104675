"""The results of all runs on this machine: a file with a JSON object on each line."""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path
from xml.etree import ElementTree

# The name in a result that is for a suite as a whole.
WHOLE = "*"


@dataclass(frozen=True)
class Run:
    """One start of a suite. Maven copies its id into each JUnit report, so reports outlive a killed run."""

    suite: str
    variant: str  # "default", or a digest of the options and of the tests that cannot run here
    tree: str
    commit: str
    started: str

    def id(self) -> str:
        return "/".join(asdict(self).values())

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
    seconds = float(report.get("time", "0").replace(",", ""))
    return Result(Run.parse(run.attrib["value"]), name, passed, seconds, read_phases(file.with_name(name + ".phases")))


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

    def collect(self, root: Path, modules: list[str]) -> None:
        """Adds the JUnit reports that are not yet known."""
        known = {(result.run, result.name) for result in self.all}
        files = (file for module in modules for file in (root / module).glob("target/*-reports/TEST-*.xml"))
        reports = filter(None, map(read_report, files))
        self.add([report for report in reports if (report.run, report.name) not in known])

    def latest(self, suite: str, variant: str = "default", tree: str | None = None) -> dict[str, Result]:
        """The newest result of each class, and of the whole suite."""
        return {
            result.name: result
            for result in sorted(self.all, key=lambda result: result.run.started)
            if (result.run.suite, result.run.variant) == (suite, variant) and tree in (None, result.run.tree)
        }

    def passed(self, run: Run) -> set[str]:
        """What need not run again. The suite has not passed if one of its classes has failed since."""
        latest = self.latest(run.suite, run.variant, run.tree)
        passed = {name for name, result in latest.items() if result.passed}
        return passed if len(passed) == len(latest) else passed - {WHOLE}
