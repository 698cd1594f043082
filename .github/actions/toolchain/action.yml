name: Toolchain
description: Installs a JDK 25, Maven 3.10, Node.js 26 and micromamba, which the scripts expect on a Debian machine.
runs:
  using: composite
  steps:
    # In a container job, setup-java caches $HOME/.m2, but Maven takes its home from /etc/passwd.
    - shell: bash
      run: mkdir -p "$HOME/.m2" && ln -sT "$HOME/.m2" /root/.m2
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    - uses: stCarolas/setup-maven@v5
      with:
        maven-version: 3.10.3
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
