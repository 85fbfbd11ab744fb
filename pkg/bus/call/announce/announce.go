// Package announce declares the subjects on which services broadcast that something changed. An announcement has no
// response and may be lost, so subscribers also check for changes regularly.
package announce

import "strings"

const (
	changeSubjectPrefix = "changed."
	accessSubjectPrefix = "left."

	// AllChanges is a wildcard for every subject that starts with "changed.", whatever its number of tokens.
	AllChanges = changeSubjectPrefix + ">"
	// AnyInitiative is a wildcard subject that matches the change announcements of every initiative (see Changed).
	AnyInitiative = changeSubjectPrefix + "*.*"
	// AnyAccessChange is a wildcard subject that matches the sign-outs and changes of rights on every device (see
	// AccessChanged).
	AnyAccessChange = accessSubjectPrefix + "*"
	// AccessCount is the NATS subject of a counter that is published every second, in decimal. The counter has an
	// arbitrary start, and grows with each announced sign-out or change of rights. Subscribers to AnyAccessChange
	// receive it too, and compare it with their own count to detect a lost announcement.
	AccessCount = accessSubjectPrefix + "count"
	// FeedEntries is the NATS subject that announces that the feeds have new entries (they were "fed").
	FeedEntries = "fed"
)

// Changed returns the NATS subject that announces a change in the read models of an initiative (a group).
func Changed(workspace, initiative string) string {
	return changeSubjectPrefix + workspace + "." + initiative
}

// ParseChanged extracts the workspace and the initiative from a subject that Changed returned.
func ParseChanged(subject string) (workspace, initiative string) {
	workspace, initiative, _ = strings.Cut(strings.TrimPrefix(subject, changeSubjectPrefix), ".")
	return workspace, initiative
}

// AccessChanged returns the subject that announces a sign-out or a change of rights on a device.
func AccessChanged(device string) string { return accessSubjectPrefix + device }

// ParseAccessChanged extracts the device id from a subject that AccessChanged returned.
func ParseAccessChanged(subject string) (device string) {
	return strings.TrimPrefix(subject, accessSubjectPrefix)
}
