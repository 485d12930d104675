"""Markdown sources, then an mdBook project, then HTML, then an archive."""

import argparse
import importlib
import os
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path
from xml.etree import ElementTree

from .check import problems_of
from .length import length_problems
from .navigation import Navigation
from .options import keep_options_whole
from .plain import render_plain
from .reference import CONTRACT, Reference
from .scripts import move_inline_scripts
from .search import patch_search
from .sources import Sources

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
ICON = ROOT / "console/src/main/resources/io/ashlar/console/icon.svg"


def api_reference(is_required: bool) -> str:
    try:
        yaml = importlib.import_module("yaml")
    except ImportError:
        if is_required:
            sys.exit("manual: the API reference needs PyYAML: apt-get install python3-yaml")
        return "# API reference\n\nThis page needs the package python3-yaml. Nodes serve `/v1/openapi.json`.\n"
    return Reference(yaml.safe_load((ROOT / CONTRACT).read_text(encoding="utf-8"))).text()


def render(mdbook: str, directory: Path) -> list[str]:
    """Returns mdBook's warnings, such as that of text which it takes for an HTML tag."""
    version = ElementTree.parse(ROOT / "pom.xml").findtext("{*}version")
    environment = os.environ | {"MDBOOK_BOOK__TITLE": f"Ashlar {version}", "MDBOOK_LOG": "warn"}
    result = subprocess.run([mdbook, "build", directory], env=environment, capture_output=True, text=True, timeout=300)
    if result.returncode != 0:
        sys.exit(f"mdBook failed: {result.stderr}")
    return [f"mdBook: {result.stderr.strip()}"] if result.stderr.strip() else []


def pack(site: Path, archive: Path) -> None:
    """Replaces the archive by a rename, since running nodes have it open. Equal files give equal bytes."""
    partial = archive.with_suffix(".new")
    with zipfile.ZipFile(partial, "w") as packed:
        for file in sorted(site.rglob("*")):
            if file.is_file():
                entry = zipfile.ZipInfo(file.relative_to(site).as_posix())
                entry.external_attr = 0o644 << 16
                packed.writestr(entry, file.read_bytes(), zipfile.ZIP_DEFLATED)
    partial.replace(archive)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--mdbook", required=True, help="if empty, the pages are plain text")
    parser.add_argument("--draft", action="store_true", help="leave out the API reference if PyYAML is missing")
    parser.add_argument("--directory", type=Path, required=True)
    parser.add_argument("--archive", type=Path, required=True)
    parser.add_argument("--check", action="store_true")
    arguments = parser.parse_args()
    book, site = arguments.directory / "book", arguments.directory / "html"

    shutil.rmtree(book, ignore_errors=True)
    shutil.copytree(HERE / "book", book)
    shutil.copyfile(ICON, book / "theme/favicon.svg")
    sources = Sources(ROOT, api_reference(is_required=not arguments.draft))
    navigation = Navigation(sources)
    sources.write(book / "src")
    navigation.write(book / "src")
    warnings = []
    if arguments.mdbook:
        warnings = render(arguments.mdbook, book)
        move_inline_scripts(site)
        keep_options_whole(site)
        patch_search(site)
    else:
        render_plain(book / "src", site)
    pack(site, arguments.archive)

    if arguments.check:
        problems = navigation.problems() + warnings + problems_of(site) + length_problems(ROOT)
        if problems:
            sys.exit("\n".join(f"manual: {problem}" for problem in problems))
    print(f"manual: {len(sources.pages)} pages in {site}" + (" are clean" if arguments.check else ""))


main()
