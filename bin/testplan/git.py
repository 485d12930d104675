"""The state of the working tree, in Git's terms."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path


class GitError(Exception):
    pass


class Git:
    def __init__(self, root: Path) -> None:
        self._root = root

    def _run(self, *arguments: str, index: Path | None = None) -> str:
        environment = os.environ | ({"GIT_INDEX_FILE": str(index)} if index else {})
        try:
            result = subprocess.run(
                ["git", *arguments], cwd=self._root, env=environment, capture_output=True, timeout=120,
                text=True, errors="replace",
            )
        except (OSError, subprocess.TimeoutExpired) as e:
            raise GitError(str(e)) from e
        if result.returncode != 0:
            raise GitError(f"'git {' '.join(arguments)}' failed: {result.stderr.strip()}")
        return result.stdout.rstrip("\n")

    def tree(self) -> str:
        """Identifies the contents of all files that Git does not ignore, committed or not."""
        if Path(self._run("rev-parse", "--show-toplevel")) != self._root.resolve():
            raise GitError(f"{self._root} is not a Git clone")
        with tempfile.TemporaryDirectory() as directory:
            index = Path(directory) / "index"
            # The index's time is kept, by which Git detects a file that changed in the same instant.
            shutil.copy2(self._root / self._run("rev-parse", "--git-path", "index"), index)
            self._run("add", "--all", index=index)
            return self._run("write-tree", index=index)

    def describe(self, tree: str) -> str:
        """The current commit, with "+" if the tree differs from it."""
        is_committed = tree == self._run("rev-parse", "HEAD^{tree}")
        return self._run("rev-parse", "--short=8", "HEAD") + ("" if is_committed else "+")

    def base(self) -> str:
        """Where the work left the branch's upstream, or else main."""
        for other in ("@{upstream}", "main", "origin/main"):
            try:
                return self._run("merge-base", "HEAD", other)[:8]
            except GitError:
                continue
        return "HEAD"

    def changed(self, since: str, tree: str) -> list[str]:
        """A renamed file counts under both names."""
        names = self._run("diff", "--name-only", "--no-renames", "-z", "--end-of-options", since, tree, "--")
        return [name for name in names.split("\0") if name]
