#!/bin/sh
# Mounts rented SFTP storage for the backups, for tavolo-storage.service. sshfs reaches the storage, and gocryptfs
# encrypts what goes there. Neither keeps files to send later, so a backup that has ended has left this machine.
set -eu

host=tavolo-storage # an entry of /root/.ssh/config
password=/root/tavolo-backup-password
remote=/run/tavolo-storage/remote
encrypted=$remote/tavolo
plain=/mnt/tavolo

if [ "${1-}" = unmount ]; then
	for folder in $plain/record $plain/keys $remote; do
		umount --lazy --no-canonicalize "$folder" 2>/dev/null || true # a failed start has not mounted all
	done
	exit
fi

# The mount points are read-only and outlast this service. While the storage is away, not even root can then put a backup
# on the server's own disk in its place.
if ! mountpoint -q $plain; then
	install -d -m 755 $plain
	if [ -n "$(find $plain ! -type d -print -quit)" ]; then
		echo "$plain has files that are not on the storage. Move that folder away, and restart this service." \
			"If they are backups, make a new one and then delete them." >&2
		exit 1
	fi
	mount -t tmpfs -o mode=755 tavolo-storage $plain
	install -d -m 755 $plain/record $plain/keys
	mount -o remount,ro $plain
fi

# sshfs would not say why it cannot connect or sign in.
sftp -b /dev/null -o ConnectTimeout=15 $host

# Storage lets nobody change an owner, so every file is shown as the service's.
install -d -m 700 "${remote%/*}" $remote
sshfs $host: $remote -o "allow_other,uid=$(id -u tavolo),gid=$(id -g tavolo)" \
	-o BatchMode=yes,ConnectTimeout=15,ServerAliveInterval=15
mkdir -p $encrypted

if [ ! -s $password ]; then
	content=$(ls $encrypted)
	if [ -n "$content" ]; then
		echo "The storage already has backups. Write their password into $password." >&2
		exit 1
	fi
	# It will be typed from paper, and hexadecimal digits have no O or l to mistake.
	od -An -N14 -tx2 /dev/urandom | sed 's/^ //; s/ /-/g' >$password
	sync $password
fi
chmod 600 $password
# A pasted password may bring spaces, which an editor does not show.
if grep -qE '^\s|\s$' $password; then sed -i -E 's/^\s+|\s+$//g' $password; fi

for half in record keys; do
	mkdir -p $encrypted/$half
	# gocryptfs refuses to initialize a folder that has files. Deterministic names need no extra file in each folder, which
	# a lost connection could leave unwritten.
	[ -e $encrypted/$half/gocryptfs.conf ] || gocryptfs -q -init -deterministic-names -passfile $password $encrypted/$half
	mkdir -p $plain/$half
	gocryptfs -q -allow_other -noprealloc -passfile $password $encrypted/$half $plain/$half
done
systemd-notify --ready

# A server can keep the connection alive while its disk hangs. systemd then misses this signal and ends the mounts, which
# frees every program that waits for them.
while mountpoint -q $plain/record && mountpoint -q $plain/keys && ls $plain/record $plain/keys >/dev/null; do
	systemd-notify WATCHDOG=1
	sleep 10
done
echo "The storage is gone." >&2
exit 1
