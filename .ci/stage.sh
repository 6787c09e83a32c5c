# shellcheck shell=bash
# What the stages share. `.ci/run` starts them in the checkout.
set -euo pipefail
source .ci/tools.sh
source .ci/debian.sh

# shellcheck disable=SC2034 # for the stages
program="$PWD/target/release/splitbrain"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

step() {
    printf '\n== after %s s: %s\n' "$SECONDS" "$*"
    "$@"
}

# All stages share one build, so this does nothing after the first time.
build() { step cargo build --release --locked; }

# Runs `cargo test`. A filter that selects nothing is an error, or a renamed test would silently stop running.
tests() {
    step cargo test --release --locked "$@" | tee "$work/tests"
    grep --quiet '^test result: ok. [1-9]' "$work/tests" || fail "no test was selected"
}

# Runs the ignored tests with exactly these names, after the options of Cargo and `--`. Each must exist.
named_tests() {
    local options=()
    while [[ "$1" != -- ]]; do options+=("$1") && shift; done
    shift
    tests "${options[@]}" -- --ignored --exact "$@"
    grep --quiet "^test result: ok. $# passed" "$work/tests" || fail "expected $# tests"
}

# Prints the names of the tests whose reason for `#[ignore]` begins with the name of this stage.
tests_of() { grep --recursive -A1 "#\[ignore = \"$1" tests | grep --only-matching --perl-regexp 'fn \K\w+'; }

# Provides the languages of the programs in adapters/maelstrom/tests.
needs_languages() {
    needs_wasi
    needs_node
    needs_java
    needs_python

    # Debian's Go may be too old for WASI.
    if ! go tool dist list 2>/dev/null | grep wasip1 >/dev/null; then
        from_conda 'go-nocgo=1.26.*'
        PATH="$tools/go-nocgo/bin:$PATH"
    fi
}

needs_linters() {
    program_from_conda shellcheck 'shellcheck=0.*'
    program_from_conda actionlint 'actionlint=1.7.*'
}

needs_cargo_deny() { program_from_conda cargo-deny 'cargo-deny=0.19.*'; }

# Makes packages of PyPI importable.
needs_modules() {
    local package
    for package; do
        from_pypi "$package"
        export PYTHONPATH="$tools/${package%%=*}${PYTHONPATH:+:$PYTHONPATH}"
    done
}

# Provides PostgreSQL, and the libraries of the example `shop`.
needs_shop() {
    local folder
    for folder in /usr/lib/postgresql/*/bin; do PATH="$PATH:$folder"; done
    program_from_conda initdb 'postgresql=17.*'
    needs_modules 'psycopg==3.*' 'psycopg-binary==3.*' 'redis==8.*' 'antithesis==0.*'
}

# Requires a program to give the pinned digests of the scenarios whose line in tests/digests.txt matches a pattern.
has_pinned_digests() {
    local id seed digest options count=0
    while read -r id seed digest; do
        # A schedule takes no seed.
        if grep --quiet '"schedule":' "scenarios/$id.json"; then options=(); else options=(--seed "$seed"); fi
        # A bug that a seed does not show ends with exit code 1; only the digest matters here.
        [[ "$("$1" run "$id" "${options[@]}" 2>&1)" == *"$digest"* ]] || fail "$id, seed $seed: expected $digest"
        count=$((count + 1))
    done < <(grep -v '^#' tests/digests.txt | grep -e "$2")

    echo "$count digests are as pinned"
    ((count > 0))
}
