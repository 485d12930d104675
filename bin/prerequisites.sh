# shellcheck shell=bash
# What tests need besides the JDK and Maven: root and Debian packages. Sourced by bin/test.
#
# A test declares a need with the JUnit tag "needs.root" or "needs.PACKAGE". Tests that run as root
# may use every package in PACKAGES.

PACKAGES=(libisal2 libiscsi-bin qemu-utils qemu-block-extra fio e2fsprogs btrfs-progs gcc libc6-dev
    qemu-system-x86 iproute2 xz-utils zstd sqlite3 shellcheck openssl curl libucx0 librdmacm1 ibverbs-providers
    ansible ansible-lint systemd systemd-container mmdebstrap openssh-client libvirt-clients libxml2-utils)

# Packages that one suite needs. They are installed only for that suite, and for a test that is
# run by name and has the package's tag.
declare -A SUITE_PACKAGES=(
    [lint]="npm libperl-critic-perl flake8 mypy yamllint python3-yaml"
    [backup]="jq libnbd-bin"
    [console]="chromium-driver npm python3-yaml"
    [core]="chromium-driver"
    [deploy]="rpm"
    [integrations]="libio-socket-ssl-perl libjson-perl"
    [interfaces]="prometheus"
    [soak]="gnuplot-nox"
)

# Packages that would start a service of the same name. Tests start their own servers.
MASKED_SERVICES=(prometheus)

declare -A LINTER_PACKAGES=(
    [ansible-lint]=ansible-lint [javascript]=npm [perl]=libperl-critic-perl [python]="flake8 mypy"
    [shellcheck]=shellcheck [yamllint]=yamllint [manual]=python3-yaml
)

# The tags of the tests that cannot run here.
UNMET_TAGS=()

is_available() {
    # Node.js from other sources includes npm, and conflicts with Debian's package of it.
    [ "$1" != npm ] || ! command -v npm > /dev/null || return 0
    dpkg-query -W -f '${db:Status-Status}' "$1" 2> /dev/null | grep -qx installed
}

# test_sources CLASS[#METHOD][,...]
test_sources() {
    local names name
    IFS=, read -ra names <<< "$1"
    for name in "${names[@]%%#*}"; do
        find ./{*,integrations/*}/src/test -name "${name##*.}.java"
    done
}

# The source files of the tests that -Dit.test names in OPTIONS.
named_tests() {
    local argument
    for argument in "${OPTIONS[@]}"; do
        [[ $argument != -Dit.test=* ]] || test_sources "${argument#*=}"
    done
}

# What the suites in SUITES and the named tests need.
needed_packages() {
    local suite package sources
    printf '%s\n' "${PACKAGES[@]}"
    mapfile -t sources < <(named_tests)
    for suite in "${!SUITE_PACKAGES[@]}"; do
        for package in ${SUITE_PACKAGES[$suite]}; do
            if [[ " ${SUITES[*]} " = *" $suite "* ]] || grep -qF "@Tag(\"needs.$package\")" /dev/null "${sources[@]}"; then
                echo "$package"
            fi
        done
    done
}

missing_packages() {
    local package
    for package in $(needed_packages); do
        is_available "$package" || echo "$package"
    done
}

# install_packages PACKAGE...: as root, or through a sudo that asks for no password
install_packages() {
    local as_root=() service
    if [ "$(id -u)" != 0 ]; then
        sudo -n true 2> /dev/null || return 1
        as_root=(sudo -n)
    fi
    local apt=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 -q -y)
    echo "installing: $*"
    for service in "${MASKED_SERVICES[@]}"; do
        if [[ " $* " = *" $service "* && -d /etc/systemd/system && ! -e /etc/systemd/system/$service.service ]]; then
            echo "masking $service.service, so that it does not start"
            "${as_root[@]}" ln -s /dev/null "/etc/systemd/system/$service.service" || return 1
        fi
    done
    "${apt[@]}" update > /dev/null && "${apt[@]}" install --no-install-recommends "$@" > /dev/null
}

need_python() {
    command -v python3 > /dev/null || install_packages python3 || true
    python3 -c 'import tomllib' 2> /dev/null || die "bin/test needs Python 3.11 or later: apt-get install python3"
}

# Whether a suite has yet to install its programs from conda-forge.
needs_micromamba() {
    [[ " ${SUITES[*]} " = *" backup "* && ! (-x target/seaweedfs/bin/weed && -x target/minio/bin/minio) ]] \
        || [[ " ${SUITES[*]} " = *" console "* && -z $(find_mdbook) ]] \
        || [[ " ${SUITES[*]} " = *" kubernetes "* && ! -x system-tests/target/kubernetes/programs/bin/helm ]]
}

# Installs what is missing if it can, and sets UNMET_TAGS. With CI=true an unmet need ends the run.
check_prerequisites() {
    local missing
    mapfile -t missing < <(missing_packages)
    if [ ${#missing[@]} != 0 ] && ! install_packages "${missing[@]}"; then
        echo "missing packages; to install them: sudo apt-get install ${missing[*]}"
    fi
    mapfile -t missing < <(missing_packages)
    UNMET_TAGS=("${missing[@]/#/needs.}")
    [ "$(id -u)" = 0 ] || UNMET_TAGS+=(needs.root)
    if needs_micromamba && ! command -v micromamba > /dev/null; then
        UNMET_TAGS+=(needs.micromamba)
    fi
    if [ "${CI:-}" = true ] && [ ${#UNMET_TAGS[@]} != 0 ]; then
        die "CI=true allows no skipped tests, but these are missing: ${UNMET_TAGS[*]#needs.}"
    fi
}

# skip WHAT: adds a line to the list that bin/test prints at its end
skip() {
    echo "$1" >> "$SKIPPED"
}

# has_linter NAME: otherwise it is listed as skipped
has_linter() {
    local package
    if [[ $1 = manual && -z $(find_mdbook) ]] && ! command -v micromamba > /dev/null; then
        skip "the linter 'manual' (needs micromamba)"
        return 1
    fi
    for package in ${LINTER_PACKAGES[$1]:-}; do
        is_available "$package" || { skip "the linter '$1' (needs $package)"; return 1; }
    done
}

# list_unmet FILE-PATTERN: lists the test classes that have a tag in UNMET_TAGS as skipped
list_unmet() {
    local tag file
    for tag in "${UNMET_TAGS[@]}"; do
        while read -r file; do
            skip "${file%%/*}: $(basename "$file" .java) (needs ${tag#needs.})"
        done < <(grep -rlF --include="$1" "@Tag(\"$tag\")" -- */src/test)
    done
}
