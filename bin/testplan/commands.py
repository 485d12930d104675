"""The commands that bin/test calls."""

import hashlib
from collections import Counter
from datetime import UTC, datetime
from pathlib import Path

from .catalog import Catalog, Suite
from .changes import Selection, Step
from .git import Git, GitError
from .results import WHOLE, Result, Results, Run
from .sources import Sources

# The line of a class's phases that has the CPU time of the whole machine, divided by its cores.
BUSY = "cpu"


class Commands:
    def __init__(self, root: Path, results: Path) -> None:
        self._root = root
        self._git = Git(root)
        self._sources = Sources(root)
        self._catalog = Catalog(root, self._sources)
        self._results = Results(results)

    def _collect(self) -> None:
        self._results.collect(self._root, self._sources.modules)

    def suites(self) -> None:
        for suite in self._catalog.suites.values():
            print(suite.name, suite.kind, suite.minutes)

    def begin(self, name: str, options: list[str], only: set[str], resume: bool, excludes: Path) -> None:
        """Prints the run's id, unless nothing is left to run; and writes which classes Maven must leave out."""
        self._collect()  # before this run overwrites the reports of a killed one
        variant = hashlib.sha256("\0".join(options).encode()).hexdigest()[:12] if options else "default"
        try:
            tree = self._git.tree()
            commit = self._git.describe(tree)
        except GitError:
            if resume:
                raise
            tree = commit = "unknown"
        run = Run(name, variant, tree, commit, datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%f"))
        passed = self._results.passed(run) if resume else set()
        left_out = (passed - {WHOLE}) | ({test.name for test in self._sources.tests()} - only if only else set())
        # The first line is Maven's default, which the file replaces.
        lines = ["**/*$*", *(name.replace(".", "/") + ".java" for name in sorted(left_out))]
        excludes.write_text("\n".join(lines) + "\n", encoding="utf-8")
        if WHOLE not in passed and not (only and only <= passed):
            print(run.id())

    def end(self, run: Run, passed: bool, seconds: float, is_whole: bool) -> None:
        self._collect()
        try:
            is_unchanged = self._git.tree() == run.tree
        except GitError:
            return
        if not is_unchanged:
            print(f"files changed while '{run.suite}' ran, so its results are not remembered")
            own = [result for result in self._results.all if result.run == run]
            self._results.add([Result(run, result.name, False, result.seconds, result.phases) for result in own])
        elif is_whole or not passed:
            self._results.add([Result(run, WHOLE, passed, seconds)])

    def _minutes(self, step: Step) -> float:
        """By the classes' last times on this machine; for the others, by their share of the suite's time."""
        suite = self._catalog.suites[step.suite]
        if step.options:
            return min(suite.minutes, sum(1 + option.count(",") for option in step.options) / 3)
        if not step.classes:
            return suite.minutes
        latest = self._results.latest(suite.name)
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
        print(f"{len(files)} files differ from {since}")
        for path in selection.unknown:
            print(f"bin/suites.toml does not know {path}, so it counts as affecting every suite")
        chosen: list[Step] = []
        deferred: list[Step] = []
        total = 0.0
        for step in steps:
            done = self._results.passed(Run(step.suite, "default", tree, "", ""))
            minutes = 0 if WHOLE in done or step.classes and step.classes <= done else self._minutes(step)
            if limit is not None and minutes and total + minutes > limit:
                deferred.append(step)
            else:
                chosen.append(step)
                total += minutes
        self._print_steps(f"to run, in about {total:.0f} min:", chosen)
        self._print_steps(f"LEFT OUT, although affected; run them without --minutes {limit or 0:g}:", deferred)
        others = [name for name in self._catalog.suites if name not in {step.suite for step in steps}]
        if others:
            print("left out, as no changed file is their subject:", *others)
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
            runs = [
                result.run for result in self._results.all
                if (result.run.suite, result.run.variant, result.name, result.passed)
                == (suite.name, "default", WHOLE, True)
            ]
            last = max(runs, key=lambda run: run.started, default=None)
            when = f"{last.commit:<10}{last.started[:16].replace('T', ' ')}" if last else "never"
            print(f"{suite.name:<14}{suite.minutes:>3} min  {when:<29}{self._state(suite, tree, last)}")

    def _state(self, suite: Suite, tree: str, last: Run | None) -> str:
        latest = self._results.latest(suite.name, tree=tree)
        passed = self._results.passed(Run(suite.name, "default", tree, "", ""))
        if WHOLE in passed:
            return "passed"
        if latest:
            failed = [name.rpartition(".")[2] for name in latest if name not in passed and name != WHOLE]
            if suite.kind == "whole":
                return "FAILED"
            counted = f"{len(passed)} of {len(self._catalog.classes(suite))} classes passed"
            return counted + ("; not passed: " + ", ".join(failed) if failed else "")
        try:
            steps = Selection(self._catalog, self._sources, self._git.changed(last.tree, tree)).steps() if last else []
        except GitError:  # tested in another clone
            return "not run"
        reason = next((step.reason for step in steps if step.suite == suite.name), None)
        return "not run" + (f"; affected by {reason}" if reason else "; its subject is unchanged" if last else "")

    def times(self, suites: list[str], since: str, count: int) -> None:
        """Prints the slowest classes and phases, by the newest result of each class."""
        self._collect()
        newest = {
            (result.run.suite, result.name): result
            for result in sorted(self._results.all, key=lambda result: result.run.started)
            if result.name != WHOLE and result.run.started >= since and (not suites or result.run.suite in suites)
        }
        phases: Counter[str] = Counter()
        for result in newest.values():
            phases.update({name: round(seconds) for name, seconds in result.phases.items() if name != BUSY})
        for result in sorted(newest.values(), key=lambda result: -result.seconds)[:count]:
            busy = f", CPU {result.phases[BUSY] / result.seconds:.0%} busy" if BUSY in result.phases else ""
            print(f"{result.seconds:5.0f} s  {result.name} ({result.run.suite}{busy})")
        if phases:
            print("the system tests, by phase:")
        for name, seconds in phases.most_common(count):
            print(f"{seconds:5d} s  {name}")
