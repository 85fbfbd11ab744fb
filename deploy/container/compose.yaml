# Tavolo in a container, with the defaults of the package. `docs/install.md`, "In a container", explains it.
# Put TAVOLO_PUBLIC_URL into the file .env beside this one, so that every `docker compose up` has it.
services:
  tavolo:
    image: tavolo
    build: {context: ../../.package, dockerfile: ../deploy/container/Dockerfile}
    # Also after a restart of the machine, which on-failure does not cover.
    restart: unless-stopped
    stop_grace_period: 60s
    # Only this machine reaches it. A proxy with TLS in front serves all others.
    ports: ["127.0.0.1:8420:8420"]
    environment:
      TAVOLO_PUBLIC_URL: ${TAVOLO_PUBLIC_URL:-http://localhost:8420}
      # The proxy on the host arrives from the gateway of the network below. Without this all visitors share one limit.
      TAVOLO_TRUSTED_PROXY: ${TAVOLO_NETWORK:-172.30.84}.1
      TAVOLO_LANG: ${TAVOLO_LANG:-it}
      # For notices and alerts by e-mail. Each is passed on if the shell, or the file .env beside this one, sets it.
      TAVOLO_SMTP:
      TAVOLO_SMTP_FROM:
      TAVOLO_SMTP_USER:
      TAVOLO_SMTP_PASSWORD:
      TAVOLO_ALERT_TO:
    volumes:
      - data:/var/lib/tavolo
      - record-backup:/var/backups/tavolo
      - keys-backup:/var/backups/tavolo-keys
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits: {core: 0, nofile: 65536}
  # A container has no timers, so this one does the work of the package's tavolo-backup.timer and .service.
  backup:
    image: tavolo
    pull_policy: never
    restart: unless-stopped
    # It also gets the folders that an override file gives to Tavolo.
    volumes_from: [tavolo]
    volumes:
      - backup-timer:/var/tmp
    environment:
      TAVOLO_LANG: ${TAVOLO_LANG:-it}
      TZ: Europe/Rome
    # A day begins at 02:30 here. A host that is off at that time makes the backup ten minutes after its start.
    entrypoint:
      - sh
      - -c
      - |
        umask 077
        day() { date -d '150 minutes ago' +%F; }
        [ -e /var/tmp/day ] || day > /var/tmp/day
        while sleep 600; do
          [ "$$(day)" != "$$(cat /var/tmp/day)" ] || continue
          nice -n 10 ionice -t -c idle tavolo backup --keep 30 --drill
          day > /var/tmp/day
        done
    init: true
    # Tavolo's own checks report a backup that failed or is late.
    healthcheck: {disable: true}
    network_mode: none
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits: {core: 0, nofile: 65536}
networks:
  default:
    ipam:
      config:
        - subnet: ${TAVOLO_NETWORK:-172.30.84}.0/24
          gateway: ${TAVOLO_NETWORK:-172.30.84}.1
volumes:
  data:
  # Put these two on other disks.
  record-backup:
  keys-backup:
  # It has only the day of the last nightly backup.
  backup-timer:
