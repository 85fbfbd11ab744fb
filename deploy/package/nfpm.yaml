# What an installation has, for `task package`. Files come from .package/, where the task puts them.
name: tavolo
arch: ${GOARCH}
version: ${VERSION}
version_schema: none # semantic versioning would read the revision as a pre-release
maintainer: ${MAINTAINER}
description: |
  Meetings of co-production in mental health, and their record
  People who use services, families and professionals prepare, meet and vote;
  from the record follows which role each of them really had.
section: web
depends: [libc6]
recommends: [ca-certificates]
suggests: [sshfs, gocryptfs]
contents:
  - {src: .package/root/usr, dst: /usr, type: tree}
  # Every operator edits this file. If a release changes it, dpkg stops their upgrade with a question.
  - {src: deploy/package/default, dst: /etc/default/tavolo, type: config|noreplace, file_info: {mode: 0640}}
scripts:
  preinstall: deploy/package/before-install.sh
  postinstall: deploy/package/after-install.sh
  preremove: deploy/package/before-remove.sh
