"""The users' pages have a word limit, and the developers' pages have none."""

import tempfile
import unittest
from pathlib import Path

from sitegen.length import length_problems


class LengthTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "docs/dev").mkdir(parents=True)
        (self.root / "README.md").write_text("| word |\n" * 10_000)
        (self.root / "docs/hosts.md").write_text("word " * 30_000)

    def test_the_limit_itself_is_allowed_and_other_pages_do_not_count(self):
        (self.root / "docs/dev/protocol.md").write_text("more")
        (self.root / "CHANGELOG.md").write_text("more")
        self.assertEqual([], length_problems(self.root))

    def test_one_more_word_is_a_problem(self):
        (self.root / "docs/disks.md").write_text("more")
        self.assertEqual(
            ["README.md and docs/*.md have 60,001 words, and the limit is 60,000; shorten them"],
            length_problems(self.root))
