version: "3"

# Every command that a person or CI runs. `go tool -modfile=deploy/tools.mod task` lists them.
vars:
  # The running program itself: with the flags below, `go tool` would compile it a second time.
  TASK: "{{shellQuote .TASK_EXE}}"
  TESTALL: TESTALL_TASK={{.TASK}} go run ./deploy/testall
  BUF: npx --yes --package=@bufbuild/buf@1.76.0 buf
  NFPM: go run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.49.2
  GO_BUILD: go build $REBUILD -ldflags="-s -w"
  # The longest packages start first, so that they do not run alone at the end.
  GO_PACKAGES: '{{.GO_PACKAGES | default "./tests/... ./..."}}'
  # Packages are built with the Go that go.mod names, also where GOTOOLCHAIN=local keeps daily builds on the installed one.
  RELEASE_GO: GOTOOLCHAIN=$(sed -n 's/^toolchain //p' go.mod)
  BIOME: npx --yes --package=@biomejs/biome@2.6.13 biome
  # It needs a TypeScript of its own. With the client's version it finds no compiler under npx, and checks no file.
  DEPCRUISE: npx --yes --package=dependency-cruiser@18.9.1 --package=typescript@6.0.3 depcruise

# With the same flags for every Go command, the program, the checks and the tests share what was compiled. They leave out
# debugging data, except in the standard library: `go tool` has compiled that for task, and any flag would compile it again.
env:
  GOFLAGS: -gcflags=all=-dwarf=false -gcflags=std=

tasks:
  default:
    desc: List the tasks.
    cmds: ["{{.TASK}} --list"]
    silent: true

  run:
    desc: Build everything and start the demo (http://127.0.0.1:8420).
    deps: [build]
    cmds: ["./tavolo serve --tour {{.CLI_ARGS}}"]
    interactive: true

  run-services:
    desc: Start the demo as separate processes on a NATS server (nats://127.0.0.1:4222). Ctrl-C stops them all.
    deps: [build]
    cmds: ["deploy/run-services.sh {{.CLI_ARGS}}"]
    interactive: true

  node:
    internal: true
    run: once
    silent: true
    cmds: [deploy/need-node.sh]

  client:
    desc: Build the web client.
    deps: [node]
    run: once
    silent: true
    dir: web/client
    cmds:
      - echo "Building the web client. The first time, npm downloads its libraries."
      - test -d node_modules && test node_modules/.package-lock.json -nt package-lock.json || npm ci --ignore-scripts --no-audit --no-fund
      - npm run --silent build
    sources:
      - package.json
      - package-lock.json
      - browsers.mjs
      - build.mjs
      - copies.mjs
      - words.mjs
      - tsconfig.json
      - src/**/*
      - ../pages/*/*.html
      - ../../services/gateway/site/forms/*.html
      - ../../services/gateway/internal/owndata/*.html
      - ../../pkg/formats/doc/*.html
      - ../../pkg/text/**/*.json
      - ../../pkg/domain/workspace/suggested.json
    generates: [dist/index.html, .screens.json]

  # These packages do not embed the client, so they use the processors while npm waits for the network.
  libraries:
    deps: [node] # so that the advice on node stands alone
    internal: true
    silent: true
    preconditions:
      - {sh: "command -v gcc", msg: "gcc is missing: SQLite is compiled with it. On Debian: apt-get install gcc"}
    env: {GOGC: "400"}
    cmds:
      - echo "Downloading and compiling SQLite, NATS and other libraries. The first time, this takes some minutes."
      - go build ./services/views ./services/people
    sources: [go.mod, go.sum]

  build:
    desc: Build ./tavolo.
    deps: [client, libraries]
    silent: true
    env: {GOGC: "400"} # the compiler and the linker need a seventh less processor time
    cmds:
      - echo "Compiling Tavolo."
      - "{{.GO_BUILD}} -o tavolo ./cmd/tavolo"
    sources: ["go.mod", "go.sum", "cmd/**/*", "web/pages/**/*", "web/client/*.go", "web/client/dist/**/*", "services/**/*", "pkg/**/*", "proto/**/*.go", "examples/*"]
    generates: [tavolo]

  test:
    desc: The tests beside the code, and a group's journey and the README's tour in a browser.
    deps: [build, {task: test-programs, vars: {PROGRAMS: browser}}]
    silent: true
    cmds: ["{{.TESTALL}} test"]

  test-system:
    desc: The tests that `task test` leaves out, which are those below tests/ and the other browser tests.
    deps: [build, test-programs]
    silent: true
    cmds: ["{{.TESTALL}} system"]

  race:
    desc: The tests of the packages that start goroutines, with the race detector.
    deps: [client]
    silent: true
    cmds: ["{{.TESTALL}} race"]

  race-system:
    desc: The tests below tests/, with the race detector.
    deps: [client, test-programs]
    silent: true
    cmds: ["{{.TESTALL}} race-system"]

  test-long:
    desc: All tests with every variant, language and random draw, and then with the race detector. Run it before a release.
    deps: [build, test-programs]
    silent: true
    cmds: ["{{.TESTALL}} long"]

  test-programs:
    desc: Install the browser, the proxies and the other programs that the tests need, or name what is missing.
    deps: [node]
    run: when_changed
    interactive: true
    silent: true
    cmds: ['deploy/test-programs.sh {{.PROGRAMS | default "all"}}']

  changed:
    desc: The quick tests beside the files that changed since the last commit. It names what it leaves out.
    cmds: ["{{.TESTALL}} changed"]

  compile-tests:
    desc: Compile the Go tests without linking them, when no other work wants the processors.
    env: {GOGC: "400"}
    cmds: ["nice -n 19 go list -export -test {{.GO_PACKAGES}} >/dev/null"]

  go-tests:
    desc: Every Go test, or those of GO_PACKAGES, and the slowest of them.
    vars:
      EVENTS: {sh: mktemp}
    # Most test programs are small and short-lived, and rarer garbage collections save processor time.
    env: {GOGC: "400"}
    cmds:
      - defer: rm -f {{.EVENTS}}
      # Two tests at a time in each of three packages keep two processors busy, and leave the whole servers in tests/
      # enough time to respond.
      - go tool -modfile=deploy/tools.mod gotestsum --format=pkgname --format-hide-empty-pkg --jsonfile-timing-events={{.EVENTS}} --packages="{{.GO_PACKAGES}}" -- -vet=off -p=3 -parallel=2 -timeout 40m {{.CLI_ARGS}}
      - go tool -modfile=deploy/tools.mod gotestsum tool slowest --num=12 --jsonfile {{.EVENTS}}

  race-tests:
    desc: Like go-tests, with the race detector in the tests and in the programs that they start.
    env: {CGO_CFLAGS: -O1} # SQLite is compiled again, and this takes half the time
    cmds:
      # Reports go to files, because a test may kill a program or ignore what it prints.
      - |
        reports=$(mktemp -d)
        status=0
        GOFLAGS="$GOFLAGS -race" GORACE="log_path=$reports/race atexit_sleep_ms=0" \
          {{.TASK}} --silent go-tests GO_PACKAGES="{{.GO_PACKAGES}}" -- {{.CLI_ARGS}} || status=1
        if [ -n "$(ls "$reports")" ]; then
          echo "FAILED with data races:"
          cat "$reports"/*
          status=1
        fi
        rm -r "$reports"
        exit $status

  e2e:
    desc: The web client, and its screens in a real browser (Chromium).
    cmds: [{task: client-tests}, {task: browser-tests}]

  client-tests:
    desc: The unit tests of the web client.
    deps: [client]
    dir: web/client
    cmds: [node check.mjs]

  browser-tests:
    desc: The screens in a real browser (Chromium).
    deps: [build, test-programs]
    dir: web/client
    cmds: ['PATH="$PATH:/usr/sbin" npm run --silent e2e -- {{.CLI_ARGS}}'] # Debian keeps nginx and haproxy there

  firefox:
    desc: Entering, voting and the group's tabs in Firefox.
    deps: [build]
    dir: web/client
    preconditions:
      - {sh: 'test -x "${FIREFOX:-/usr/bin/firefox-esr}"', msg: "Firefox is missing. On Debian: apt-get install firefox-esr"}
    cmds: [node --test e2e/firefox.mjs]

  screenshots:
    desc: Take the pictures of the documentation. Needs Poppler's pdftoppm.
    deps: [build]
    dir: web/client
    cmds: [node shots.mjs]

  check:
    desc: Every check of the source, the contract and the libraries. It goes on after a failure.
    deps: [client]
    cmds: ["{{.TESTALL}} each format types biome imports weights proto-lint proto-breaking generated vulnerable vet fix staticcheck deadcode"]

  vet:
    desc: Refuse what go vet finds.
    env: {GOGC: "400"}
    cmds: [go vet ./...]

  fix:
    desc: Refuse Go that `go fix` would modernize, and show the change.
    env: {GOGC: "400"}
    cmds: [go fix -diff ./...]

  staticcheck:
    desc: Refuse what staticcheck finds.
    cmds: [go tool -modfile=deploy/tools.mod staticcheck ./...]

  deadcode:
    desc: Refuse a function that no program can reach. Test tools are exempt, because only tests call them.
    cmds:
      - cmd: |
          found=$(go tool -modfile=deploy/tools.mod deadcode ./...) || exit 1
          dead=$(echo "$found" | grep -vE '^(tests|pkg/testkit)/|test/[^/]+\.go:' || true)
          test -z "$dead" || { echo "$dead"; echo "delete these functions, or move them into test files"; exit 1; }

  types:
    desc: Refuse TypeScript with wrong types.
    deps: [client]
    dir: web/client
    cmds: [node_modules/.bin/tsc --noEmit]

  biome:
    desc: Refuse what Biome finds in new TypeScript.
    dir: web/client
    cmds: ["{{.BIOME}} ci --no-errors-on-unmatched"]

  imports:
    desc: Refuse an import of the client that goes against its layers or closes a circle.
    deps: [client]
    dir: web/client
    cmds: ["{{.DEPCRUISE}} src"]

  weights:
    desc: Refuse a screen of the client that loads more than its budget, and list what each loads.
    deps: [client]
    dir: web/client
    cmds: [node weights.mjs]

  format:
    desc: Refuse Go files that gofmt would change.
    cmds:
      - cmd: files=$(gofmt -l cmd deploy examples pkg services tests web/pages web/client/*.go); test -z "$files" || { echo "run gofmt -w on $files"; exit 1; }

  proto:
    desc: The contract. Lint, no breaking change against what was published, generated code is what the contract says.
    deps: [node]
    cmds: [{task: proto-lint}, {task: proto-breaking}, {task: generated}]

  proto-lint:
    desc: Refuse a contract that breaks the conventions of buf.
    cmds: ["{{.BUF}} lint"]

  proto-breaking:
    desc: Refuse a contract that breaks the published one.
    cmds: ["{{.BUF}} breaking --against proto/landed.binpb"]

  generated:
    desc: Refuse generated code that is not what the contract says.
    cmds:
      - cmd: |
          set -e
          new=$(mktemp -d)
          trap 'rm -rf "$new"' EXIT
          {{.BUF}} generate -o "$new"
          cd "$new" && find . -name '*.go' | while read -r f; do
            cmp -s "$f" "{{.ROOT_DIR}}/$f" || { echo "$f is not what the contract says: run task gen"; exit 1; }
          done
          {{.BUF}} build "{{.ROOT_DIR}}" -o "$new/api.binpb" && cmp -s "$new/api.binpb" "{{.ROOT_DIR}}/services/gateway/apidoc/api.binpb" || { echo "services/gateway/apidoc/api.binpb is old: run task gen"; exit 1; }

  gen:
    desc: Generate the code that the contract says.
    cmds:
      - "{{.BUF}} generate"
      - "{{.BUF}} build -o services/gateway/apidoc/api.binpb"
      - cmd: cd web/client && npm run --silent gen

  publish-contract:
    desc: Make today's contract the one that later ones must not break. Part of a release, never of a fix.
    cmds:
      - "{{.BUF}} build --exclude-source-info -o proto/landed.binpb"
      - grep -m 1 -o '^## [0-9][^ ]*' CHANGELOG.md | cut -c 4- > proto/landed.version

  bench:
    desc: Measure this machine, each figure beside its floor.
    deps: [build]
    cmds: ["./tavolo bench {{.CLI_ARGS}}"]

  faults:
    desc: Try what outlasts power cuts, kills and damaged disks, for six minutes, and write the figures into docs/reliability.md.
    deps: [client]
    cmds:
      - go test -timeout 0 -run TestAcknowledgedWritesSurviveDiskFaults ./tests/durability -v -args -faults=6m -faults-report=../../docs/reliability.md {{.CLI_ARGS}}

  machines:
    desc: Kill, pause and cut off each of three NATS servers, two gateways and two ledgers during a vote, for about fifteen minutes, and print the waits.
    deps: [client]
    preconditions:
      - {sh: "test -x /usr/sbin/haproxy && command -v strace", msg: "HAProxy or strace is missing. On Debian: apt-get install haproxy strace"}
    cmds:
      - go test -timeout 0 -run 'TestVoteSurvivesLossOfMachine|TestSecretBallotsPerSecond|TestStatusReportsStoppedReplica' ./tests/operations -v -args -machines {{.CLI_ARGS}}

  slips:
    desc: Try an operator's acts and slips during a meeting, and compare restores with a model.
    deps: [client]
    cmds:
      - go test -timeout 0 -run Slips ./tests/operations -v -args -slips=10m {{.CLI_ARGS}}

  package:
    desc: Make a .deb and a .tar.gz of the program, with its service, manual, shell completion and licences, in .package/.
    deps: [client]
    preconditions:
      - {sh: "test \"$(git rev-parse --is-shallow-repository)\" = false", msg: "The version of a package needs the history of its source. Clone the repository, or run git fetch --unshallow"}
    vars:
      VERSION: {sh: deploy/package/version.sh}
      GOARCH: {sh: go env GOARCH}
      USR: .package/root/usr
      MAINTAINER: '{{.MAINTAINER | default "Tavolo <tavolo@localhost>"}}' # the project has no address; a publisher gives their own
      COMMITTED: {sh: git log -1 --format=%ct} # the date of every file, so that the same source gives the same package
    env: {VERSION: "{{.VERSION}}", GOARCH: "{{.GOARCH}}", MAINTAINER: "{{.MAINTAINER}}", SOURCE_DATE_EPOCH: "{{.COMMITTED}}"}
    cmds:
      - rm -rf .package
      - mkdir -p {{.USR}}/bin
      - "{{.RELEASE_GO}} {{.GO_BUILD}} -trimpath -o {{.USR}}/bin/tavolo ./cmd/tavolo"
      - install -D -m 644 -t {{.USR}}/lib/systemd/system deploy/package/*.service deploy/package/*.timer
      - install -D -m 755 deploy/package/mount-storage.sh {{.USR}}/lib/tavolo/mount-storage
      - install -D -m 644 deploy/package/sysusers.conf {{.USR}}/lib/sysusers.d/tavolo.conf
      - mkdir -p {{.USR}}/share/man/man1 {{.USR}}/share/man/it/man1 {{.USR}}/share/bash-completion/completions {{.USR}}/share/doc/tavolo
      - TAVOLO_LANG=en {{.USR}}/bin/tavolo --man | gzip -9n > {{.USR}}/share/man/man1/tavolo.1.gz
      - TAVOLO_LANG=it {{.USR}}/bin/tavolo --man | gzip -9n > {{.USR}}/share/man/it/man1/tavolo.1.gz
      - echo 'complete -C /usr/bin/tavolo tavolo' > {{.USR}}/share/bash-completion/completions/tavolo
      - deploy/package/manual.sh {{.USR}}/share/doc/tavolo
      - gzip -9n < CHANGELOG.md > {{.USR}}/share/doc/tavolo/changelog.gz
      - cat LICENSE deploy/package/copyright > {{.USR}}/share/doc/tavolo/copyright
      - deploy/package/licences.sh > {{.USR}}/share/doc/tavolo/libraries.txt
      - go run ./deploy/sbom {{.USR}}/bin/tavolo {{.VERSION}} > {{.USR}}/share/doc/tavolo/sbom.cdx.json
      - chmod -R u=rwX,go=rX .package/root
      - find .package/root -exec touch --no-dereference --date=@{{.COMMITTED}} {} +
      - "{{.NFPM}} package --config deploy/package/nfpm.yaml --packager deb --target .package/"
      - tar -c --sort=name --format=gnu --owner=0 --group=0 --numeric-owner --transform 's,^,tavolo-{{.VERSION}}/,' -C .package/root/usr bin lib share | gzip -9n > .package/tavolo_{{.VERSION}}_{{.GOARCH}}.tar.gz

  reproducible:
    desc: Build the last commit twice, in different folders, and compare the program and the packages byte for byte.
    cmds: [deploy/package/reproducible.sh]

  advisories:
    desc: Before a release, fail on every known vulnerability in the program and the client. Says what could not be checked.
    cmds: ["{{.RELEASE_GO}} go run ./deploy/advisories -release"]

  vulnerable:
    desc: Refuse the vulnerabilities that Go knew at the last release, and report all others. It uses the installed Go.
    deps: [client]
    cmds: [go run ./deploy/advisories]
