"""The command line, for bin/test."""

import argparse
import signal
import sys
from pathlib import Path

from .commands import Commands
from .git import GitError
from .results import Run


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(prog="bin/test")
    top.add_argument("--results", type=Path, required=True)
    verbs = top.add_subparsers(dest="verb", required=True)
    verbs.add_parser("suites")
    verbs.add_parser("status")

    begin = verbs.add_parser("begin")
    begin.add_argument("suite")
    begin.add_argument("--option", action="append", default=[])
    begin.add_argument("--unmet", action="append", default=[])
    begin.add_argument("--only", default="")
    begin.add_argument("--resume", action="store_true")
    begin.add_argument("--excludes", type=Path, required=True)

    end = verbs.add_parser("end")
    end.add_argument("run", type=Run.parse)
    end.add_argument("status", type=int)
    end.add_argument("seconds", type=float)
    end.add_argument("--partial", action="store_true")

    changed = verbs.add_parser("changed")
    changed.add_argument("commit", nargs="?")
    changed.add_argument("--minutes", type=float)
    changed.add_argument("--dry-run", action="store_true")
    changed.add_argument("--plan", type=Path, required=True, help=argparse.SUPPRESS)

    times = verbs.add_parser("times")
    times.add_argument("suite", nargs="*")
    times.add_argument("--count", type=int, default=40)
    times.add_argument("--since", default="", help=argparse.SUPPRESS)
    return top


def main() -> None:
    given = parser().parse_args()
    commands = Commands(Path.cwd(), given.results)
    match given.verb:
        case "suites":
            commands.suites()
        case "status":
            commands.status()
        case "begin":
            only = set(given.only.split(",")) - {""}
            commands.begin(given.suite, given.option, given.unmet, only, given.resume, given.excludes)
        case "end":
            commands.end(given.run, given.status == 0, given.seconds, not given.partial)
        case "changed":
            commands.changed(given.commit, given.minutes, Path("/dev/null") if given.dry_run else given.plan)
        case "times":
            commands.times(given.suite, given.since, given.count)


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # for "bin/test status | head"
    try:
        main()
    except GitError as e:
        sys.exit(f"bin/test: this needs a Git clone, and a commit that is in it: {e}")
