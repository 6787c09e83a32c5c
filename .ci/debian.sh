# shellcheck shell=bash disable=SC2154 # stage.sh sets the folders
# Every Debian package that a stage installs. The stage `debian` calls each `needs_` function on a clean system.

has_python() { python3 -m pip --version && python3 -m ensurepip --version; }

needs_python() {
    from_debian has_python python3-pip python3-venv
    # The tests start Python hundreds of times, and the wrappers of version managers are slow.
    PATH="$(python3 -c 'import os, sys; print(os.path.dirname(sys.executable))'):$PATH"
}

has_python_tests() { python3 -c 'import test.test_poll'; }

needs_python_tests() {
    needs_python
    from_debian has_python_tests "libpython3.$(python3 -c 'import sys; print(sys.version_info.minor)')-testsuite"
}

has_wasi() { echo 'int main(void) {}' | clang --target=wasm32-wasi -x c -o "$work/empty.wasm" -; }
needs_wasi() { from_debian has_wasi clang lld wasi-libc libclang-rt-dev-wasm32; }

has_node() { node --version && npx --version; }
needs_node() { from_debian has_node nodejs npm; }

has_java() { javac -version; }
needs_java() { from_debian has_java default-jdk-headless; }

# These are the names in tests/cli/chromium.rs. Ubuntu has no such package, but GitHub's runners have a browser.
has_browser() { type -P chromium-headless-shell || type -P chromium || type -P chromium-browser || type -P google-chrome; }
needs_browser() { from_debian has_browser chromium-headless-shell fonts-dejavu-core; }

# QuickJS is written in C, and gcc cannot compile it to WebAssembly.
has_clang() { type -P clang llvm-ar; }
needs_clang() { from_debian has_clang clang llvm; }

has_script() { type -P script; }
needs_script() { from_debian has_script bsdutils; }

has_slurm() { PATH="$PATH:/usr/sbin" type slurmctld slurmd sbatch munged ip; }
needs_slurm() { from_debian has_slurm slurmctld slurmd slurm-client munge iproute2; }

has_file_systems() { type mkfs.ext4 mkfs.xfs losetup; }

needs_file_systems() {
    PATH="$PATH:/usr/sbin"
    from_debian has_file_systems e2fsprogs xfsprogs mount
}

has_gdb() { gdb --version; }
needs_gdb() { from_debian has_gdb gdb; }

has_tshark() { tshark --version; }
needs_tshark() { from_debian has_tshark tshark; }

has_valgrind() { valgrind --version; }
needs_valgrind() { from_debian has_valgrind valgrind; }

has_debootstrap() { [[ -x /usr/sbin/debootstrap && -e /usr/share/keyrings/debian-archive-keyring.gpg ]]; }
needs_debootstrap() { from_debian has_debootstrap debootstrap debian-archive-keyring; }

has_redis_tools() { type -P redis-check-rdb; }
has_servers() { etcd --version && redis-server --version; }

# Provides etcd and Redis. It does not install the packages of the servers, because they would start services.
needs_servers() {
    local folder="$tools/servers"
    PATH="$folder/usr/bin:$PATH"
    has_servers >/dev/null 2>&1 && return

    rm -rf "$folder"
    mkdir -p "$folder"
    download() { (cd "$folder" && apt-get download -qq etcd-server); }
    download || { retry as_root apt-get update -qq && retry download; }
    dpkg -x "$folder"/etcd-server*.deb "$folder"

    # Debian's Redis is one file, which acts by the name that it is called.
    from_debian has_redis_tools redis-tools
    cp "$(type -P redis-check-rdb)" "$folder/usr/bin/redis-server"
    has_servers >/dev/null
}

has_router() { type ip nft nsenter sysctl unshare; }

needs_router() {
    PATH="$PATH:/usr/sbin"
    from_debian has_router iproute2 nftables procps util-linux
}

# As for etcd, the package would start a service.
needs_nats() {
    local folder="$tools/nats"
    PATH="$folder/usr/sbin:$PATH"
    nats-server --version >/dev/null 2>&1 && return

    rm -rf "$folder"
    mkdir -p "$folder"
    download() { (cd "$folder" && apt-get download -qq nats-server); }
    download || { retry as_root apt-get update -qq && retry download; }
    dpkg -x "$folder"/nats-server*.deb "$folder"
    nats-server --version >/dev/null
}
