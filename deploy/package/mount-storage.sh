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
	head -c 15 /dev/urandom | base32 >$password
	sync $password
fi
chmod 600 $password

for half in record keys; do
	mkdir -p $encrypted/$half
	# gocryptfs refuses to initialize a folder that has files. Deterministic names need no extra file in each folder, which
	# a lost connection could leave unwritten.
	[ -e $encrypted/$half/gocryptfs.conf ] || gocryptfs -q -init -deterministic-names -passfile $password $encrypted/$half
	install -d -m 755 $plain $plain/$half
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
