# shellcheck shell=bash
# What tests need besides the JDK and Maven: root and Debian packages. Sourced by bin/test.
#
# A test declares a need with the JUnit tag "needs.root" or "needs.PACKAGE". Tests that run as root
# may use every package of the list.

PACKAGES=(libiscsi-bin qemu-utils qemu-block-extra fio e2fsprogs gcc libc6-dev
    qemu-system-x86 iproute2 xz-utils zstd sqlite3 shellcheck openssl curl libucx0
    ansible ansible-lint systemd systemd-container mmdebstrap openssh-client libvirt-clients libxml2-utils)

# The tags of the tests that cannot run here.
UNMET_TAGS=()

is_available() {
    dpkg-query -W -f '${db:Status-Status}' "$1" 2> /dev/null | grep -qx installed
}

missing_packages() {
    local package
    for package in "${PACKAGES[@]}"; do
        is_available "$package" || echo "$package"
    done
}

# install_packages PACKAGE...: as root, or through a sudo that asks for no password
install_packages() {
    local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 -q -y)
    if [ "$(id -u)" != 0 ]; then
        sudo -n true 2> /dev/null || return 1
        apt=(sudo -n "${apt[@]}")
    fi
    echo "installing: $*"
    "${apt[@]}" update > /dev/null && "${apt[@]}" install --no-install-recommends "$@" > /dev/null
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
    if [ "${CI:-}" = true ] && [ ${#UNMET_TAGS[@]} != 0 ]; then
        die "CI=true allows no skipped tests, but these are missing: ${UNMET_TAGS[*]#needs.}"
    fi
}

# skip WHAT: adds a line to the list that bin/test prints at its end
skip() {
    echo "$1" >> "$SKIPPED"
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
