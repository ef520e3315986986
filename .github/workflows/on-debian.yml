name: Run on Debian

on:
  workflow_call:
    inputs:
      name:
        type: string
        required: true
      command:
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.name == 'build' && 45 || 300 }} # with empty caches, etcd is built first
    container:
      # The scripts install Debian's packages. Tests create network namespaces, and wait for processes that init must reap.
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - name: Install Git
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends git ca-certificates unzip
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # ReleasedProgramsTest reads the released commit
          persist-credentials: false
      - uses: actions/cache@v4
        with:
          path: |
            /root/.m2/repository
            /root/.cache/rondo
          key: maven-${{ hashFiles('**/pom.xml', '.ci/*', '.ci/etcd/go.mod') }}
          restore-keys: maven-
      - uses: actions/setup-go@v5
        with:
          go-version-file: .ci/etcd/go.mod
          cache-dependency-path: .ci/etcd/go.sum
      - if: inputs.name == 'before-release'
        uses: gradle/actions/setup-gradle@v4
        with:
          gradle-version: current
      - if: inputs.name == 'readme'
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/newest-etcd # if this fails, the scripts would go on with an older etcd
      - run: ${{ inputs.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ inputs.name }}
          path: "**/target/surefire-reports"
