"""What the site's pages get besides mdBook's work, or in its place."""

import tempfile
import unittest
from pathlib import Path

from sitegen.check import problems_of
from sitegen.options import keep_options_whole
from sitegen.plain import render_plain
from sitegen.search import patch_search


class PagesTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def marked(self, html):
        page = self.root / "a.html"
        page.write_text(html)
        keep_options_whole(self.root)
        return page.read_text().replace('<span class="whole">', "[").replace("</span>", "]")

    def test_options_and_verbs_stay_on_one_line(self):
        self.assertEqual(
            "a --b <code>node [ok-to-stop] 2 [--dry-run] -</code>",
            self.marked("a --b <code>node ok-to-stop 2 --dry-run -</code>"))

    def test_a_word_that_is_wider_than_a_phone_may_break(self):
        self.assertEqual(
            "<code>[--directory]=/var/lib/ashlar/control-state</code>",
            self.marked("<code>--directory=/var/lib/ashlar/control-state</code>"))

    def test_code_blocks_are_unchanged(self):
        block = '<pre class="x"><code>ashlar --help\n</code></pre>'
        self.assertEqual(block, self.marked(block))

    def test_a_search_script_that_cannot_be_patched_fails_the_build(self):
        (self.root / "searcher.js").write_text("another version")
        with self.assertRaisesRegex(ValueError, "searcher.js has changed"):
            patch_search(self.root)

    def test_plain_pages_have_working_links_and_no_markup_from_their_text(self):
        source, site = self.root / "src", self.root / "html"
        (source / "dev").mkdir(parents=True)
        (source / "index.md").write_text("# Home\n[a\ncode](dev/a.md#the-cas-node_down) ![b](b.png) <script>\n")
        (source / "dev/a.md").write_text("## The CA's NODE_DOWN\n```sh\n# comment\n```\n[home](../index.md)\n")
        (source / "b.png").write_bytes(b"")
        render_plain(source, site)
        self.assertEqual([], problems_of(site))
        self.assertIn('<a href="dev/a.html#the-cas-node_down">', (site / "index.html").read_text())
        self.assertNotIn('id="comment"', (site / "dev/a.html").read_text())
