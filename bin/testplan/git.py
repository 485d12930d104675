"""The state of the working tree, in Git's terms."""

import json
import os
import shutil
import subprocess
import tempfile
from functools import cached_property
from pathlib import Path


class GitError(Exception):
    pass


class Git:
    """Writes nothing into the repository, which may belong to another user, as under sudo."""

    def __init__(self, root: Path, objects: Path) -> None:
        self._root = root
        self._objects = objects

    def _run(self, *arguments: str, environment: dict[str, str] | None = None, text: str = "") -> str:
        try:
            result = subprocess.run(
                ["git", *arguments], cwd=self._root, env=os.environ | (environment or {}), input=text,
                capture_output=True, timeout=120, text=True, errors="surrogateescape",
            )
        except (OSError, subprocess.TimeoutExpired) as e:
            raise GitError(str(e)) from e
        if result.returncode != 0:
            raise GitError(f"'git {' '.join(arguments)}' failed: {result.stderr.strip()}")
        return result.stdout.rstrip("\n")

    def _path(self, name: str) -> Path:
        return self._root / self._run("rev-parse", "--git-path", name)

    @cached_property
    def _own_objects(self) -> dict[str, str]:
        self._objects.mkdir(parents=True, exist_ok=True)
        quoted = json.dumps(str(self._path("objects")), ensure_ascii=False)
        return {"GIT_OBJECT_DIRECTORY": str(self._objects.resolve()), "GIT_ALTERNATE_OBJECT_DIRECTORIES": quoted}

    def tree(self) -> str:
        """Identifies the contents of all files that Git does not ignore, committed or not."""
        if Path(self._run("rev-parse", "--show-toplevel")) != self._root.resolve():
            raise GitError(f"{self._root} is not a Git clone")
        edited = self._run("ls-files", "-z", "--modified", "--others", "--exclude-standard")
        with tempfile.TemporaryDirectory() as directory:
            index = shutil.copy2(self._path("index"), directory)
            own = self._own_objects | {"GIT_INDEX_FILE": str(index)}
            options = ("--add", "--remove", "--replace", "--info-only", "-z", "--stdin")
            self._run("update-index", *options, environment=own, text=edited)
            return self._run("write-tree", "--missing-ok", environment=own)

    def last_change(self) -> float:
        """The newest ctime of these files. It also shows an edit that was undone. A deletion changes a directory."""
        names = self._run("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
        files = (self._root / name for name in names if name)
        nearest = (next(filter(os.path.lexists, (file, *file.parents))) for file in files)
        return max((path.lstat().st_ctime for path in nearest), default=0)

    def describe(self, tree: str) -> str:
        """The current commit, with "+" if the tree differs from it."""
        is_committed = tree == self._run("rev-parse", "HEAD^{tree}")
        return self._run("rev-parse", "--short=8", "HEAD") + ("" if is_committed else "+")

    def base(self) -> str:
        """Where the commits left main, or else origin/main."""
        for other in ("main", "origin/main"):
            try:
                base = self._run("merge-base", "HEAD", other)
            except GitError:
                continue
            if base != self._run("rev-parse", "HEAD"):
                return base[:12]
        return "HEAD"

    def changed(self, since: str, tree: str) -> list[str]:
        """A renamed file counts under both names."""
        options = ("-r", "--name-only", "--no-renames", "-z", "--end-of-options")
        names = self._run("diff-tree", *options, since, tree, "--", environment=self._own_objects)
        return [name for name in names.split("\0") if name]
