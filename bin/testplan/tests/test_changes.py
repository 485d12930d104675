"""'bin/test changed' selects what a change can affect, in this repository."""

import subprocess
import unittest
from pathlib import Path

from testplan.catalog import Catalog, matches
from testplan.changes import REPOSITORY_TESTS, Selection
from testplan.sources import Sources

ROOT = Path(__file__).resolve().parents[3]
SOURCES = Sources(ROOT)
CATALOG = Catalog(ROOT, SOURCES)
FILES = subprocess.check_output(["git", "ls-files"], cwd=ROOT, text=True).splitlines()


def path_of(name):
    return next(path for path in FILES if path.endswith("/" + name))


def select(*paths):
    """The selected suites, each with its classes or options; with none if all of it runs."""
    steps = Selection(CATALOG, SOURCES, list(paths)).steps()
    return {step.suite: {name.rpartition(".")[2] for name in step.classes} | set(step.options) for step in steps}


class CatalogTest(unittest.TestCase):
    def test_every_file_is_known(self):
        self.assertEqual([], Selection(CATALOG, SOURCES, [path for path in FILES if "/java/" not in path]).unknown)

    def test_every_pattern_matches_a_file(self):
        groups = [CATALOG.everything, CATALOG.nothing, *CATALOG.linters.values()]
        groups += [suite.paths for suite in CATALOG.suites.values()]
        patterns = {pattern for group in groups for pattern in group}
        self.assertEqual([], [each for each in patterns if not any(matches(path, (each,)) for path in FILES)])

    def test_every_tag_is_a_suite_or_a_need(self):
        tags = {tag for file in SOURCES.java.values() for tag in file.tags if not tag.startswith("needs.")}
        self.assertEqual(set(), tags - CATALOG.suites.keys())

    def test_every_suite_is_in_the_manual(self):
        manual = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8")
        self.assertEqual([], [name for name in CATALOG.suites if f"\n| `{name}` |" not in manual])


class SelectionTest(unittest.TestCase):
    def test_nothing_changed(self):
        self.assertEqual({}, select())

    def test_main_code_selects_the_unit_tests_of_dependents_and_its_suites(self):
        selected = select(path_of("Replicator.java"))

        self.assertIn("SimulationTest", selected["unit"])
        self.assertNotIn("ProtoCodecTest", selected["unit"])
        for suite in ("core", "chaos", "sim", "mutants", "failover"):
            self.assertEqual(set(), selected[suite], suite)
        self.assertNotIn("console", selected)
        self.assertRegex(min(selected["lint"]), "^java=.*replication,.*volume$")

    def test_main_code_selects_the_long_tests_of_dependents(self):
        self.assertIn("NotifierTest", select(path_of("HttpSender.java"))["long"])

    def test_a_system_test_selects_only_itself(self):
        selected = select(path_of("FailoverIT.java"))

        self.assertEqual({"lint", "unit", "failover"}, selected.keys())
        self.assertEqual({"FailoverIT"}, selected["failover"])
        self.assertEqual(set(REPOSITORY_TESTS), selected["unit"])

    def test_a_fixture_selects_its_users_through_other_fixtures(self):
        selected = select(path_of("Ansible.java"))

        self.assertIn("DeployIT", selected["deploy"])
        self.assertIn("FullStopIT", selected["upgrade"])
        self.assertNotIn("failover", selected)

    def test_a_class_runs_in_the_suite_of_each_of_its_methods(self):
        selected = select(path_of("ReleasedDataIT.java"))

        self.assertIn("ReleasedDataIT", selected["core"] & selected["volumes"])

    def test_a_page_selects_the_test_that_runs_its_commands(self):
        self.assertIn("RecoveryIT", select("docs/recovery.md")["recovery"])
        self.assertEqual({"lint", "unit"}, select("docs/concepts.md").keys())
        self.assertEqual({"manual"}, select("docs/concepts.md")["lint"])

    def test_a_playbook_selects_its_linter_and_no_compiler(self):
        selected = select("deploy/ansible/upgrade.yml")

        self.assertEqual({"ansible-lint"}, selected["lint"])
        self.assertEqual(set(), selected["deploy"] | selected["upgrade"])

    def test_a_deleted_test_selects_the_compiler(self):
        self.assertEqual({"java=volume"}, select("volume/src/test/java/io/ashlar/volume/GoneTest.java")["lint"])

    def test_the_root_pom_and_an_unknown_file_select_everything(self):
        for path in ("pom.xml", "new-directory/file"):
            self.assertEqual(dict.fromkeys(CATALOG.suites, set()), select(path))
