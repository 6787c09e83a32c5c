# shellcheck shell=bash
# Provides the tools of the stages and of `release/build`. The caller's working directory is the checkout.

tools="$PWD/target/tools"

fail() {
    echo "error: $*" >&2
    exit 1
}

# Tries a download three times.
retry() {
    "$@" || { sleep 5 && "$@"; } || { sleep 20 && "$@"; }
}

# Installs a package of conda-forge, such as `jq=1.*`, in a folder that is named after it. Needs no root.
from_conda() {
    local folder="$tools/${1%%=*}"
    [[ -e "$folder/$1" ]] && return

    type -P micromamba >/dev/null || fail "$1 is missing: install micromamba, which gets it from conda-forge"
    rm -rf "$folder"
    retry micromamba create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge "$1"
    touch "$folder/$1"
}

# Appends the programs of such a package to PATH, unless the first argument is already there.
program_from_conda() {
    type -P "$1" >/dev/null && return
    from_conda "$2"
    PATH="$PATH:$tools/${2%%=*}/bin"
}

# Puts a compiler first in PATH that has the standard library of these targets, unless the present one has. conda-forge
# lacks them for the pinned version.
needs_target() {
    local triple folder="$tools/rust"
    for triple; do
        [[ -d "$(rustc --print target-libdir --target "$triple")" ]] && continue

        # Two stages can get here at once.
        mkdir -p "$tools"
        (
            ! type -P flock >/dev/null || flock 9
            from_conda 'rust=1.96.0'
            [[ -d "$folder/lib/rustlib/$triple" ]] || retry micromamba install --quiet --yes --prefix "$folder" \
                --override-channels --channel conda-forge "rust-std-$triple=1.96.0"
        ) 9>"$folder.lock"
        PATH="$folder/bin:$PATH"
    done
}

# Installs a package of PyPI, such as `ruff==0.14.*`, and puts its programs first in PATH. Needs no root.
from_pypi() {
    local folder="$tools/${1%%=*}"
    if [[ ! -e "$folder/$1" ]]; then
        retry python3 -m pip install --quiet --upgrade --root-user-action ignore --target "$folder" "$1"
        touch "$folder/$1"
    fi
    PATH="$folder/bin:$PATH"
}

as_root() {
    if ((EUID == 0)); then
        "$@"
    else
        echo "this needs root: $*" >&2
        sudo "$@"
    fi
}

# Installs Debian packages, unless the command in the first argument already succeeds.
from_debian() {
    local check="$1"
    shift
    "$check" >/dev/null 2>&1 && return

    type -P apt-get >/dev/null || fail "install what Debian calls $*"
    retry as_root apt-get update -qq
    retry as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
    "$check" >/dev/null || fail "$* did not provide what \`$check\` looks for"
}

# Prepares Cargo for the simulator of the site. The program needs only the C compiler that links it.
for_webassembly() {
    needs_target wasm32-unknown-unknown
    type -P clang llvm-ar >/dev/null || fail "the interpreter of scripts needs clang and llvm-ar for WebAssembly"
    export CC_wasm32_unknown_unknown=clang AR_wasm32_unknown_unknown=llvm-ar CARGO_TARGET_DIR="$PWD/target/cross"
}
