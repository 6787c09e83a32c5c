name: Prepare a runner
description: Installs the pinned Rust and micromamba, and allows the namespaces that real programs need
runs:
  using: composite
  steps:
    - run: rustup toolchain install
      shell: bash
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
