"""The commands that bin/test calls."""

import hashlib
from collections import Counter
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from .catalog import Catalog, Suite
from .changes import Selection, Step
from .git import Git, GitError
from .results import DEFAULT, EXIT, WHOLE, Result, Results, Run, is_done, read_reports
from .sources import Sources

# The line of a class's phases that has the CPU time of the whole machine, divided by its cores.
BUSY = "cpu"


class Commands:
    def __init__(self, root: Path, results: Path) -> None:
        self._root = root
        self._git = Git(root, results.with_name("git-objects"))
        self._sources = Sources(root)
        self._catalog = Catalog(root, self._sources)
        self._results = Results(results)
        self._suite_classes: dict[str, set[str]] = {}
        self._steps: dict[tuple[str, str], dict[str, Step] | None] = {}

    def _collect(self) -> None:
        """A report counts as a pass only if no file has changed since its run began."""
        reports = self._results.unknown([
            replace(report, run=part)
            for report in read_reports(self._root, self._sources.modules)
            for part in report.run.parts()
            if part == report.run or report.name in self._classes(part.suite)
        ])
        try:
            changed = self._git.last_change() if reports else 0
        except GitError:  # no run is resumed then
            changed = 0
        self._results.add([replace(each, passed=each.passed and each.run.began_after(changed)) for each in reports])

    def _classes(self, suite: str) -> set[str]:
        if suite not in self._suite_classes:
            known = self._catalog.suites.get(suite)
            self._suite_classes[suite] = self._catalog.classes(known) if known else set()
        return self._suite_classes[suite]

    def _steps_between(self, earlier: str, tree: str) -> dict[str, Step] | None:
        """What the changes between two trees select, by suite. None if the earlier tree is another clone's."""
        if (earlier, tree) not in self._steps:
            try:
                steps = Selection(self._catalog, self._sources, self._git.changed(earlier, tree)).steps()
                self._steps[earlier, tree] = {step.suite: step for step in steps}
            except GitError:
                self._steps[earlier, tree] = None
        return self._steps[earlier, tree]

    def _is_valid(self, result: Result, tree: str) -> bool:
        """A result is valid on the tree of its run, and that of a class also until a change selects the class."""
        if result.run.tree == tree:
            return True
        if result.name not in self._classes(result.run.suite):
            return False
        steps = self._steps_between(result.run.tree, tree)
        if steps is None:
            return False
        step = steps.get(result.run.suite)
        return step is None or bool(step.classes) and result.name not in step.classes

    def _valid(self, suite: str, variant: str, tree: str) -> dict[str, Result]:
        latest = self._results.latest(suite, variant) | self._results.latest(suite, variant, tree)
        return {name: result for name, result in latest.items() if self._is_valid(result, tree)}

    def _passed(self, suite: str, variant: str, tree: str) -> set[str]:
        """The suite has not passed if anything in it has failed since."""
        valid = self._valid(suite, variant, tree)
        passed = {name for name, result in valid.items() if result.passed}
        return passed if len(passed) == len(valid) else passed - {WHOLE}

    def suites(self) -> None:
        for suite in self._catalog.suites.values():
            print(suite.name, suite.kind, suite.minutes)

    def begin(
        self, name: str, options: list[str], unmet: list[str], only: set[str], resume: bool, excludes: Path
    ) -> None:
        """Prints the run's id, unless nothing is left to run; and writes which classes Maven must leave out."""
        self._collect()  # before this run overwrites the reports of a killed one
        started = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%f")
        variant = hashlib.sha256("\0".join(options).encode()).hexdigest()[:12] if options else DEFAULT
        variant += "".join(",without-" + tag.removeprefix("needs.") for tag in sorted(set(unmet)))
        try:
            tree = self._git.tree()
            commit = self._git.describe(tree)
        except GitError:
            if resume:
                raise
            tree = commit = "unknown"
        passed = {each: self._passed(each, variant, tree) if resume else set() for each in name.split(",")}
        left = [each for each in passed if not is_done(passed[each], only)]
        left_out = {test for each in left for test in passed[each]} - {WHOLE, EXIT}
        if len(left) > 1:  # a class may be in several
            left_out -= {test for each in left for test in self._classes(each) - passed[each]}
        if only:
            left_out |= {test.name for test in self._sources.tests()} - only
        # The first line is Maven's default, which the file replaces.
        lines = ["**/*$*", *(name.replace(".", "/") + ".java" for name in sorted(left_out))]
        excludes.write_text("\n".join(lines) + "\n", encoding="utf-8")
        if left:
            print(Run(",".join(left), variant, tree, commit, started).id())

    def end(self, run: Run, passed: bool, seconds: float, is_whole: bool) -> None:
        """Suites that ran together are each judged, and timed, by their classes."""
        self._collect()
        try:
            is_unchanged = self._git.tree() == run.tree and run.began_after(self._git.last_change())
        except GitError:
            return
        if not is_unchanged:
            print(f"files changed while '{run.suite}' ran, so its results are not remembered")
        for part in run.parts():
            classes = [result for result in self._results.all if result.run == part]
            verdict, time = passed, seconds
            if part != run:
                verdict = passed and all(result.passed for result in classes)
                time = sum(result.seconds for result in classes)
                failed = " ".join(result.name.rpartition(".")[2] for result in classes if not result.passed)
                print(f"  {part.suite:<13}{time / 60:4.0f} min in its classes{failed and '; not passed: '}{failed}")
            if is_unchanged:
                names = [EXIT, WHOLE] if is_whole else [EXIT]
                self._results.add([Result(part, name, verdict, time) for name in names])
            else:
                self._results.add([replace(result, passed=False) for result in classes])

    def _minutes(self, step: Step) -> float:
        """By the classes' last times on this machine; for the others, by their share of the suite's time."""
        suite = self._catalog.suites[step.suite]
        if step.options:
            return min(suite.minutes, sum(1 + option.count(",") for option in step.options) / 3)
        if not step.classes:
            return suite.minutes
        latest = self._results.latest(suite.name, self._results.plain_variant(suite.name))
        share = suite.minutes / len(self._catalog.classes(suite))
        return min(suite.minutes, sum(latest[name].seconds / 60 if name in latest else share for name in step.classes))

    def changed(self, since: str | None, limit: float | None, plan: Path) -> None:
        """Prints the plan, and writes a line for each step: its suite, its classes or "-", and its options."""
        self._collect()
        since = since or self._git.base()
        tree = self._git.tree()
        files = self._git.changed(since, tree)
        selection = Selection(self._catalog, self._sources, files)
        steps = sorted(selection.steps(), key=self._minutes)
        print(f"files that differ from {since}: {len(files) or 'none, so nothing is tested; name an earlier commit'}")
        for path in selection.unknown:
            print(f"bin/suites.toml does not know {path}, so it counts as affecting every suite")
        chosen: list[Step] = []
        deferred: list[Step] = []
        total = 0.0
        for step in steps:
            passed = self._passed(step.suite, self._results.plain_variant(step.suite), tree)
            minutes = 0 if is_done(passed, step.classes) else self._minutes(step)
            if limit is not None and minutes and total + minutes > limit:
                deferred.append(step)
            else:
                chosen.append(step)
                total += minutes
        self._print_steps(f"to run, in about {total:.0f} min:", chosen)
        self._print_steps(f"LEFT OUT, although affected; run them without --minutes {limit or 0:g}:", deferred)
        others = [name for name in self._catalog.suites if name not in {step.suite for step in steps}]
        if others and files:
            print("left out, as no changed file is their subject:", *others)
        if deferred and not chosen:
            raise SystemExit(f"bin/test: no step fits into {limit:g} minutes")
        lines = (" ".join([step.suite, ",".join(sorted(step.classes)) or "-", *step.options]) for step in chosen)
        plan.write_text("".join(line + "\n" for line in lines), encoding="utf-8")

    def _print_steps(self, heading: str, steps: list[Step]) -> None:
        if steps:
            print(heading)
        for step in steps:
            size = len(self._catalog.classes(self._catalog.suites[step.suite]))
            part = f"{len(step.classes)} of {size} classes" if step.classes else "some linters" if step.options else ""
            print(f"  {step.suite:<13}{self._minutes(step):4.0f} min  {part:<20}for {step.reason}")

    def status(self) -> None:
        self._collect()
        tree = self._git.tree()
        print(f"{'suite':<14}{'budget':>7}  {'last passed':<29}on {self._git.describe(tree)}")
        for suite in self._catalog.suites.values():
            variant = self._results.plain_variant(suite.name)
            wanted = (suite.name, variant, WHOLE, True)
            results = reversed(self._results.in_order())
            last = next((r.run for r in results if (r.run.suite, r.run.variant, r.name, r.passed) == wanted), None)
            when = f"{last.commit:<10}{last.started[:16].replace('T', ' ')}" if last else "never"
            state = "; ".join(filter(None, [self._state(suite, variant, tree), self._changes(suite, tree, last)]))
            lacks = variant.removeprefix(DEFAULT).replace(",without-", ", without ")
            print(f"{suite.name:<14}{suite.minutes:>3} min  {when:<29}{state or 'not run'}{lacks}")

    def _state(self, suite: Suite, variant: str, tree: str) -> str:
        """Empty if no result of the suite is valid for these sources."""
        latest = self._valid(suite.name, variant, tree)
        passed = self._passed(suite.name, variant, tree)
        if WHOLE in passed or not latest:
            return "passed" if latest else ""
        parts = ["FAILED"] if EXIT in latest.keys() - passed else []
        if suite.kind != "whole":
            parts.append(f"{len(passed - {EXIT})} of {len(self._catalog.classes(suite))} classes passed")
        if failed := latest.keys() - passed - {WHOLE, EXIT}:
            parts.append("not passed: " + ", ".join(sorted(name.rpartition(".")[2] for name in failed)))
        return "; ".join(parts) or "partly skipped"

    def _changes(self, suite: Suite, tree: str, last: Run | None) -> str:
        """What has changed since the suite last passed, if that was on other sources."""
        steps = self._steps_between(last.tree, tree) if last and last.tree != tree else None
        if steps is None:
            return ""
        return f"affected by {steps[suite.name].reason}" if suite.name in steps else "its subject is unchanged"

    def times(self, suites: list[str], since: str, count: int) -> None:
        """Prints the slowest classes and phases, by the newest result of each class."""
        self._collect()
        newest = {
            (result.run.suite, result.name): result
            for result in self._results.in_order()
            if result.name not in (WHOLE, EXIT) and result.run.started >= since
            and (not suites or result.run.suite in suites)
        }
        phases: Counter[str] = Counter()
        for result in newest.values():
            phases.update({name: round(seconds) for name, seconds in result.phases.items() if name != BUSY})
        for result in sorted(newest.values(), key=lambda result: -result.seconds)[:count]:
            busy = f", CPU {result.phases[BUSY] / max(result.seconds, 1):.0%} busy" if BUSY in result.phases else ""
            print(f"{result.seconds:5.0f} s  {result.name} ({result.run.suite}{busy})")
        if phases:
            print("the system tests, by phase:")
        for name, seconds in phases.most_common(count):
            print(f"{seconds:5d} s  {name}")
