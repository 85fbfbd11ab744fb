// Package announce declares the subjects on which services broadcast that something changed. An announcement has no
// response and may be lost, so subscribers also check for changes regularly.
package announce

import "strings"

const (
	changedPrefix       = "changed."
	accessChangedPrefix = "left."

	// AllChanges is a wildcard for every subject that starts with "changed.", whatever its number of tokens.
	AllChanges = changedPrefix + ">"
	// AnyInitiative is a wildcard subject that matches the change announcements of every initiative (see Changed).
	AnyInitiative = changedPrefix + "*.*"
	// AnyAccessChange is a wildcard subject that matches the sign-outs and changes of rights on every device (see
	// AccessChanged).
	AnyAccessChange = accessChangedPrefix + "*"
	// AccessCount is the subject on which the number of access changes announced so far is published every second. The
	// number is decimal and has an arbitrary start. A subscriber to AnyAccessChange receives the number too, and can
	// detect a lost announcement by counting the announcements that arrived.
	AccessCount = accessChangedPrefix + "count"
	// FeedEntries is the subject that announces new entries in the feeds.
	FeedEntries = "fed"
)

// Changed returns the NATS subject that announces a change in the read models of an initiative (a group).
func Changed(workspace, initiative string) string {
	return changedPrefix + workspace + "." + initiative
}

// ParseChanged extracts the workspace and the initiative from a subject that Changed returned.
func ParseChanged(subject string) (workspace, initiative string) {
	workspace, initiative, _ = strings.Cut(strings.TrimPrefix(subject, changedPrefix), ".")
	return workspace, initiative
}

// AccessChanged returns the subject that announces a sign-out or a change of rights on a device.
func AccessChanged(device string) string { return accessChangedPrefix + device }

// ParseAccessChanged extracts the device id from a subject that AccessChanged returned.
func ParseAccessChanged(subject string) (device string) {
	return strings.TrimPrefix(subject, accessChangedPrefix)
}
