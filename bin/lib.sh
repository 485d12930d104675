# Shared by the scripts of this directory; to be sourced. Sets ROOT and, by need_jdk, JAVA_HOME.

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
DIST=$ROOT/cli/target/dist
# Lists the sources of the last build, and has the time at which that began.
BUILD_STAMP=$DIST/.built
# Exists from Maven's start until it has succeeded.
BUILD_INCOMPLETE=$DIST/.incomplete
# Has the time at which the last build of all modules and tests began.
ALL_STAMP=$DIST/.built-all
# For the results of tests, and what they build from other commits. All clones share it.
CACHE=${ASHLAR_CACHE:-${XDG_CACHE_HOME:-${HOME:-$ROOT/target}/.cache}/ashlar}
# The generator of the manual's site, and where bin/manual installs it.
MDBOOK_VERSION=0.5.2
MDBOOK_PREFIX=$CACHE/mdbook-$MDBOOK_VERSION

die() {
    echo "$(basename "$0"): $*" >&2
    exit 1
}

# The major version of a JDK's home, or nothing.
jdk_version() {
    [ -x "$1/bin/javac" ] && sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null
}

# Exports JAVA_HOME of a JDK 25: the caller's, else the first of the usual places.
need_jdk() {
    local home
    for home in "${JAVA_HOME:-}" /usr/lib/jvm/*25* "${HOME:-}"/.sdkman/candidates/java/25*; do
        if [ -n "$home" ] && [ "$(jdk_version "$home")" = 25 ]; then
            export JAVA_HOME="$home"
            return
        fi
    done
    die "no JDK 25 found: install one (Debian 13: apt-get install openjdk-25-jdk; else Temurin 25) or set JAVA_HOME"
}

need_maven() {
    command -v mvn > /dev/null || die "no Maven found: install it (apt-get install maven)"
}

# The path of mdBook, or nothing.
find_mdbook() {
    if [ -x "$MDBOOK_PREFIX/bin/mdbook" ]; then
        echo "$MDBOOK_PREFIX/bin/mdbook"
    elif [ "$(mdbook --version 2> /dev/null)" = "mdbook v$MDBOOK_VERSION" ]; then
        command -v mdbook
    fi
}

# Whether a test can have its own network namespace.
can_isolate() {
    [ "$(id -u)" = 0 ] && PATH=$PATH:/usr/sbin:/sbin command -v ip > /dev/null && unshare --net true 2> /dev/null
}

# Free MiB of the disk of a directory.
free_mib() {
    df --output=avail -m "$1" | tail -1 | tr -d ' '
}

# need_disk DIRECTORY MIB PURPOSE
need_disk() {
    local free
    free=$(free_mib "$1")
    [ "$free" -ge "$2" ] || die "$3 needs $2 MiB free on the disk of $1, there are $free: free some first"
}

modules() {
    sed -n 's|.*<module>\(.*\)</module>|\1|p' "$ROOT/pom.xml"
}

# find_sources FIND-EXPRESSION...: on the files and directories from which the program is built, below ROOT
find_sources() (
    cd "$ROOT" && find pom.xml ./*/pom.xml ./*/src/main -regextype egrep \
        -regex '[.]/(benchmarks|chaos-tests|simulation|system-tests|test-support)/.*' -prune -o "$@"
)

# Whether the program is built, and no source has changed since. A directory's ctime shows that a file was deleted.
is_built() {
    [[ -f $BUILD_STAMP && ! -f $BUILD_INCOMPLETE && -z "$(find_sources -cnewer "$BUILD_STAMP" -print -quit)" ]]
}

# is_current FILE: whether this file, such as an AOT cache, was made after the last change of a JAR or of the JDK. An
# empty file counts.
is_current() {
    [ -f "$1" ] && [ -z "$(find "$JAVA_HOME/release" -cnewer "$1")" ] \
        && [ -z "$(find "$ROOT"/cli/target/ashlar-cli-*.jar "$DIST/lib" -name '*.jar' -newer "$1" -print -quit)" ]
}
