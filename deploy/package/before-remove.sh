#!/bin/sh
# An upgrade leaves it running until the new version is there. The data folder is never removed.
set -e
if [ "$1" != upgrade ] && [ -d /run/systemd/system ]; then
	systemctl disable --now tavolo.service tavolo-storage.service
	if findmnt --source tavolo-storage --mountpoint /mnt/tavolo >/dev/null; then umount --lazy /mnt/tavolo; fi
fi
