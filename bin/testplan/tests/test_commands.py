"""A run is resumed, also after it was killed, only with results of the same options that no change has affected."""

import contextlib
import io
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from testplan.commands import Commands
from testplan.git import GitError
from testplan.results import Run

SUITES = """
everything = []
nothing = []
linters = {}
suites.unit = {kind = "unit", minutes = 1}
suites.core = {kind = "system", minutes = 30, paths = ["cli:"]}
suites.chaos = {kind = "whole", minutes = 3, paths = ["cli:"]}
suites.soak = {kind = "whole", minutes = 150}
"""


class CommandsTest(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.directory / "a clone"
        self.write(".gitignore", "target/")
        self.write("bin/suites.toml", SUITES)
        self.write("pom.xml", "<module>cli</module>")
        self.write("cli/pom.xml", "")
        self.write("cli/src/main/code", "first")
        for name in ("AIT", "BIT", "CTest"):
            self.write(f"cli/src/test/java/p/{name}.java", "class " + name)
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "First")

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def git(self, *arguments):
        identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false"]
        subprocess.run(["git", *identity, *arguments], cwd=self.root, check=True, capture_output=True)

    def call(self, verb, *arguments):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            getattr(Commands(self.root, self.directory / "results"), verb)(*arguments)
        return output.getvalue().strip()

    def begin(self, options=(), only=(), resume=True, unmet=()):
        return self.call("begin", "core", list(options), list(unmet), set(only), resume, self.directory / "excludes")

    def end(self, run, passed=True, is_whole=True):
        return self.call("end", Run.parse(run), passed, 1, is_whole)

    def excluded(self):
        return (self.directory / "excludes").read_text().split()[1:]

    def report(self, run, name, failures=0, skipped=0):
        self.write(
            f"cli/target/failsafe-reports/TEST-p.{name}.xml",
            f'<testsuite name="p.{name}" time="1,200.5" failures="{failures}" errors="0" skipped="{skipped}">'
            f'<properties><property name="ashlar.run" value="{run}"/></properties></testsuite>',
        )

    def plan(self, minutes=None):
        output = self.call("changed", "HEAD", minutes, self.directory / "plan")
        return output, (self.directory / "plan").read_text().splitlines()

    def test_a_killed_run_continues_after_the_classes_that_passed(self):
        self.report(self.begin(), "AIT")
        self.write("cli/target/failsafe-reports/TEST-p.BIT.xml", "<testsuite name=")

        self.assertTrue(self.begin())
        self.assertEqual(["p/AIT.java"], self.excluded())
        self.assertIn("1 of 2 classes passed", self.call("status"))

    def test_suites_that_run_together_are_judged_and_resumed_separately(self):
        tagged = "".join(f'suites.{name} = {{kind = "system", minutes = 1}}\n' for name in ("mirror", "backup"))
        self.write("bin/suites.toml", SUITES + tagged)
        for name, tag in (("MirrorIT", "mirror"), ("BackupIT", "backup"), ("NbdIT", "backup")):
            self.write(f"cli/src/test/java/p/{name}.java", f'@Tag("{tag}")\nclass {name}')

        def begin():
            return self.call("begin", "mirror,backup", [], [], set(), True, self.directory / "excludes")

        run = begin()
        self.report(run, "MirrorIT")
        self.report(run, "BackupIT")
        self.report(run, "NbdIT", failures=1)
        self.write("cli/target/failsafe-reports/p.MirrorIT.phases", "300 waiting for the lock machine")
        self.assertRegex(self.end(run), r"mirror +15 min in its classes\n +backup +40 min .*; not passed: NbdIT$")
        self.assertRegex(self.call("status"), r"mirror .* passed\nbackup .* never +FAILED; 1 of 2 classes")

        self.assertEqual("backup", Run.parse(begin()).suite)
        self.assertEqual(["p/BackupIT.java"], self.excluded())

    def test_a_class_that_failed_or_skipped_a_test_runs_again(self):
        run = self.begin()
        self.report(run, "AIT", failures=1)
        self.report(run, "BIT", skipped=1)
        self.end(run)

        self.assertTrue(self.begin())
        self.assertEqual([], self.excluded())

    def test_a_suite_that_passed_is_skipped_only_on_request_and_with_the_same_options(self):
        self.end(self.begin())

        self.assertEqual("", self.begin())
        self.assertTrue(self.begin(resume=False))
        self.assertTrue(self.begin(options=["-Dashlar.kills=200"]))

    def test_a_later_failure_outweighs_a_pass(self):
        self.end(self.begin())
        self.report(self.begin(resume=False), "AIT", failures=1)

        self.assertTrue(self.begin())

    def test_some_classes_do_not_pass_the_suite(self):
        run = self.begin(only=["p.AIT"])
        self.assertEqual(["p/BIT.java", "p/CTest.java"], self.excluded())
        self.report(run, "AIT")
        self.end(run, is_whole=False)

        self.assertEqual("", self.begin(only=["p.AIT"]))
        self.assertTrue(self.begin())

    def test_an_edit_or_a_new_file_invalidates_the_results_but_a_commit_does_not(self):
        for path in ("cli/src/main/code", "cli/src/main/new"):
            self.end(self.begin())
            self.write(path, "second")
            self.assertRegex(self.call("status"), "core .* affected by " + path)
            self.end(self.begin())
            self.git("add", ".")
            self.git("commit", "-m", "Next")
            self.assertEqual("", self.begin())
            self.write("cli/src/main/code", "third")

    def test_a_class_is_skipped_until_a_change_selects_it(self):
        self.write("cli/src/test/java/p/AIT.java", "class AIT { Fixture fixture; }")
        for path, skipped in (
            ("cli/src/test/java/p/CTest.java", ["p/AIT.java", "p/BIT.java"]),
            ("cli/src/test/java/p/BIT.java", ["p/AIT.java"]),
            ("cli/src/test/java/p/Fixture.java", ["p/BIT.java"]),
            ("cli/src/main/code", []),
            ("unknown", []),
        ):
            run = self.begin(resume=False)
            self.report(run, "AIT")
            self.report(run, "BIT")
            self.end(run)
            self.write(path, "changed")

            self.assertTrue(self.begin())
            self.assertEqual(skipped, self.excluded(), path)

    def test_a_suite_passes_when_its_failed_class_passes_after_a_fix(self):
        run = self.begin()
        self.report(run, "AIT")
        self.report(run, "BIT", failures=1)
        self.end(run, passed=False)
        self.write("cli/src/test/java/p/CTest.java", "changed")
        self.assertRegex(self.call("status"), "core .* never +1 of 2 classes passed; not passed: BIT")

        self.write("cli/src/test/java/p/BIT.java", "fixed")
        run = self.begin()
        self.assertEqual(["p/AIT.java"], self.excluded())
        self.report(run, "BIT")
        self.end(run)
        self.assertRegex(self.call("status"), "core .*:.. +passed\n")

    def test_an_edit_during_a_run_discards_its_results(self):
        run = self.begin()
        self.write("cli/src/main/code", "second")
        self.report(run, "AIT")
        self.assertIn("not remembered", self.end(run))
        self.write("cli/src/main/code", "first")

        self.assertTrue(self.begin())
        self.assertEqual([], self.excluded())

    def test_an_edit_that_was_undone_discards_the_results_also_of_a_killed_run(self):
        for is_killed in (True, False):
            run = self.begin()
            self.write("cli/src/main/code", "second")
            self.report(run, "AIT")
            self.write("cli/src/main/code", "first")
            if not is_killed:
                self.end(run)

            self.assertTrue(self.begin())
            self.assertEqual([], self.excluded())

    def test_a_deletion_during_a_run_discards_its_results(self):
        run = self.begin()
        time.sleep(0.05)  # ctimes are coarser than the run's clock
        (self.root / "cli/src/main/code").unlink()
        self.report(run, "AIT")
        self.call("status")
        self.write("cli/src/main/code", "first")

        self.assertTrue(self.begin())
        self.assertEqual([], self.excluded())

    def test_some_classes_run_again_if_maven_failed_after_them(self):
        run = self.begin(only=["p.AIT"])
        self.report(run, "AIT")
        self.end(run, passed=False, is_whole=False)

        self.assertRegex(self.call("status"), "core .* FAILED")
        self.end(self.begin(only=["p.AIT"]), is_whole=False)
        self.assertEqual("", self.begin(only=["p.AIT"]))

    def test_a_pass_without_root_is_shown_but_does_not_count_with_root(self):
        self.end(self.begin(unmet=["needs.root"]))

        self.assertRegex(self.call("status"), "core .* passed, without root")
        self.assertTrue(self.begin())

    def test_nothing_is_written_into_the_repository(self):
        self.write("cli/src/main/code", "second")
        self.write("untracked", "secret")
        (self.root / "cli/src/test/java/p/BIT.java").unlink()
        before = sorted((self.root / ".git").rglob("*"))

        self.assertIn("differ from HEAD: 3", self.plan()[0])
        self.assertEqual(before, sorted((self.root / ".git").rglob("*")))

    def test_a_limit_that_allows_no_step_is_an_error(self):
        self.write("cli/src/main/code", "second")
        with self.assertRaisesRegex(SystemExit, "no step fits"):
            self.plan(minutes=0.1)

    def test_a_line_that_was_cut_off_loses_no_later_result(self):
        (self.directory / "results").write_text('{"run": "core/def')
        self.end(self.begin())

        self.assertEqual("", self.begin())

    def test_the_plan_is_cheapest_first_and_names_what_it_leaves_out(self):
        self.write("cli/src/main/code", "second")
        self.assertEqual(["unit p.CTest", "chaos -", "core -"], self.plan()[1])

        output, plan = self.plan(minutes=10)
        self.assertEqual(["unit p.CTest", "chaos -"], plan)
        self.assertRegex(output, r"LEFT OUT, although affected.*\n  core +30 min +for cli/src/main/code")
        self.assertRegex(output, "their subject: soak$")

    def test_an_unknown_commit_is_an_error(self):
        with self.assertRaisesRegex(GitError, "nonesuch"):
            self.call("changed", "nonesuch", None, self.directory / "plan")
