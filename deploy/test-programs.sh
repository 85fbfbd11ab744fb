#!/bin/sh
# Installs the programs that the tests need, if it may: on Debian and its relatives, as root or through sudo.
# Otherwise it names what is missing, and fails. "browser" is for `task test`, and "all" for the other tests.
set -eu
PATH="$PATH:/usr/sbin"

# Each of these programs has a Debian package of the same name.
proxies="caddy nginx haproxy"
tools="python3 curl jq dpkg"

find_browser="$(dirname "$0")/../web/client/e2e/findbrowser.mjs"
service_policy=${SERVICE_POLICY:-/usr/sbin/policy-rc.d} # a test names another file

case "${1:-}" in
browser | all) needs=$1 ;;
*)
	echo "usage: $0 browser|all" >&2
	exit 2
	;;
esac

missing() {
	for program in "$@"; do
		command -v "$program" >/dev/null || printf '%s ' "$program"
	done
}

missing_packages() {
	node "$find_browser" >/dev/null || printf 'chromium-headless-shell '
	if [ "$needs" = all ]; then
		node "$find_browser" whole >/dev/null || printf 'chromium '
		missing $proxies $tools
	fi
}

as_root() {
	if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

# Debian starts a proxy on installation, on port 80 of every interface, unless the policy forbids it. It also enables
# the proxy for each boot, whatever the policy says. An administrator's own policy and proxies stay as they are.
install_packages() (
	new_services=$([ "$needs" = browser ] || missing $proxies)
	own_policy=
	trap disable_new_services EXIT
	trap 'exit 1' HUP INT TERM

	if [ -n "$new_services" ] && [ ! -e "$service_policy" ]; then
		own_policy=$service_policy
		as_root sh -c 'printf "#!/bin/sh\nexit 101\n" >"$1" && chmod 755 "$1"' sh "$own_policy" || exit
	fi

	as_root apt-get update -qq &&
		as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
)

disable_new_services() {
	[ -z "$own_policy" ] || as_root rm -f "$own_policy"

	for service in $new_services; do
		command -v "$service" >/dev/null || continue
		if command -v systemctl >/dev/null; then
			as_root systemctl --quiet disable "$service"
		elif [ -e "/etc/init.d/$service" ]; then
			as_root update-rc.d "$service" disable
		fi
		# An administrator's policy may have let it start.
		[ ! -d /run/systemd/system ] || as_root systemctl stop "$service"
	done
}

wanted=$(missing_packages)
[ -n "$wanted" ] || exit 0

if command -v apt-get >/dev/null && { [ "$(id -u)" = 0 ] || command -v sudo >/dev/null; }; then
	echo "Installing what the tests need: $wanted"
	install_packages $wanted || true # the next step names what is still missing
fi

wanted=$(missing_packages)
if [ -n "$wanted" ]; then
	echo "The tests need these programs, and could not install them: $wanted" >&2
	echo "Install them, and run the tests again. Any Chrome or Chromium will do, on the PATH or named in CHROMIUM." >&2
	exit 1
fi
