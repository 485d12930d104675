"""Markdown that is written for GitHub becomes an mdBook project."""

import tempfile
import unittest
from pathlib import Path

from sitegen.navigation import Navigation
from sitegen.reference import CONTRACT, INTRODUCTION
from sitegen.sources import TOP_PAGES, Sources

README = f"""# Ashlar

See [disks](docs/disks.md#replace).

## Documentation

### Operations

| hosts | [hosts](docs/hosts.md), [again](docs/hosts.md#chap) |

### Internals

| design | [a](ARCHITECTURE.md), [b](docs/adr), [c](CHANGELOG.md), [d](CONTRIBUTING.md) |
| API | [e](docs/api.md), [f]({CONTRACT}) |
"""


class SourcesTest(unittest.TestCase):
    def setUp(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        files = {page: "# Top\n" for page in TOP_PAGES} | {
            "README.md": README,
            "docs/hosts.md": "# Hosts\n[file](../deploy/a.conf) [the\nrole](../deploy) [gone](../gone)\n## GET /{host}",
            "docs/disks.md": "# Disks\n",
            "docs/adr/0001-raft.md": "# ADR 1\n[home](../../README.md#limits) [![path](../path.svg)](../hosts.md)\n",
            CONTRACT: "openapi: 3.1.0",
            "docs/api.md": "# API\n",
            "docs/path.svg": "<svg/>",
            "deploy/a.conf": "listen",
        }
        for path, text in files.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        self.book = root / "book"
        sources = Sources(root, INTRODUCTION)
        self.navigation = Navigation(sources)
        sources.write(self.book)
        self.navigation.write(self.book)

    def text(self, place):
        return (self.book / place).read_text()

    def test_links_follow_their_pages(self):
        self.assertIn("[disks](disks.md#replace)", self.text("index.md"))
        self.assertIn("[b](adr/index.md)", self.text("index.md"))
        self.assertIn("[home](../index.md#limits) [![path](../path.svg)](../hosts.md)", self.text("adr/0001-raft.md"))
        self.assertEqual("<svg/>", self.text("path.svg"))

    def test_a_source_file_is_copied_and_a_directory_is_named(self):
        self.assertIn(
            "[file](source/deploy/a.conf.txt) the\nrole (`deploy` in the source tree) [gone](../gone)",
            self.text("hosts.md"))
        self.assertEqual("listen", self.text("source/deploy/a.conf.txt"))

    def test_the_reference_takes_the_place_of_the_openapi_document(self):
        self.assertIn("[f](api-reference.md)", self.text("index.md"))
        self.assertIn("- [API reference](api-reference.md)", self.text("SUMMARY.md"))
        self.assertIn("[The HTTP API](api.md)", self.text("api-reference.md"))

    def test_a_heading_keeps_its_braces(self):
        self.assertIn("## GET /{host\\}", self.text("hosts.md"))

    def test_the_navigation_follows_the_tables(self):
        self.assertIn("# Operations\n\n- [Hosts](hosts.md)\n\n# Internals", self.text("SUMMARY.md"))
        self.assertIn("- [Design decisions](adr/index.md)\n  - [ADR 1](adr/0001-raft.md)", self.text("SUMMARY.md"))
        self.assertIn("- [ADR 1](0001-raft.md)", self.text("adr/index.md"))

    def test_a_page_outside_the_tables_is_a_problem(self):
        self.assertEqual(
            ['docs/disks.md is in no table under "Documentation" in README.md'], self.navigation.problems())
