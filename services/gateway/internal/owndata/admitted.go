package owndata

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// sharedEvents are the events about a person that the whole group sees. An event that is not listed counts as secret.
var sharedEvents = []string{
	"participant_seated", "participant_left", "item_proposed", "item_withdrawn", "contribution_recorded",
	"contribution_worded", "contribution_withdrawn", "document_added", "document_withdrawn", "task_taken", "task_ended",
}

// WithholdSecrets reduces the data to what a device may read that another person let in.
func (d *Data) WithholdSecrets() {
	d.NotificationChannels, d.Drafts = nil, nil

	for i := range d.Groups {
		d.Groups[i].WithholdSecrets()
	}
}

// WithholdSecrets reduces the data to what the whole group sees.
func (g *GroupData) WithholdSecrets() {
	var entries []*apiv1.OfOneEntry
	files := map[int]File{}
	for index, entry := range g.Events.Entries {
		if !slices.Contains(sharedEvents, entry.Event) {
			continue
		}
		if file, hasFile := g.Files[index]; hasFile {
			files[len(entries)] = file
		}
		entry.Facts = "{}" // several events repeat the person's side
		entries = append(entries, entry)
	}
	g.Events.Entries, g.Files, g.Roles = entries, files, nil
}
