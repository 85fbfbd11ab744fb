// Package owndata writes the personal data export: everything that is stored about a person, as one readable file.
package owndata

import (
	"cmp"
	"embed"
	"encoding/base64"
	"html/template"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Data contains everything that is stored about a person, for their personal data export.
type Data struct {
	MadeAt  time.Time       `json:"madeAt"`
	Account *apiv1.MeView   `json:"-"`
	Devices []*apiv1.Device `json:"-"`
	// NotificationChannels lists the email addresses and browsers at which the person receives notifications.
	NotificationChannels []*apiv1.NewsWay `json:"-"`
	// Groups has the person's data from each group (initiative) that they belong or belonged to.
	Groups []GroupData `json:"-"`
	// Drafts lists the unfinished questionnaires that the person saved.
	Drafts []Draft `json:"-"`
}

// Draft is an unfinished questionnaire that the person saved, stored as the values of its HTML form.
type Draft struct {
	SavedAt time.Time  `json:"savedAt"`
	Fields  url.Values `json:"fields"`
}

func (d Draft) texts() (texts []string) {
	for _, name := range []string{"title", "sender", "purpose", "reply-to"} {
		texts = append(texts, d.Fields.Get(name))
	}
	questions, optionsByQuestion := d.Fields["text"], d.Fields["options"]
	for i, question := range questions {
		if i < len(optionsByQuestion) {
			question += "\n" + optionsByQuestion[i]
		}
		texts = append(texts, strings.TrimSpace(question))
	}
	texts = append(texts, d.Fields.Get("organisations"))

	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// GroupData contains a person's data from one group: the events about them, and the files that they uploaded.
type GroupData struct {
	Workspace, Initiative string
	Events                *apiv1.OfOneResponse
	// Files contains the documents that the person uploaded, keyed by the index of their entry in Events.Entries.
	Files map[int]File
	// Roles has a table for each year. Only the readable copy has it, because roles are derived and not stored.
	Roles []*apiv1.MarkTable
}

// Append adds the entries of another seat of the same person. The texts that name her are the same for both.
func (g *GroupData) Append(other GroupData) {
	for index, file := range other.Files {
		g.Files[len(g.Events.Entries)+index] = file
	}
	g.Events.Entries = append(g.Events.Entries, other.Events.Entries...)
}

// File is an uploaded document. Content is empty if including it would make the export too large.
type File struct {
	Type    string
	Content []byte
}

type exportSection struct {
	Title string
	Lines []exportEntry
}

// exportEntry is one list item in the HTML export. Image and File are data: URLs of an attached document.
type exportEntry struct {
	Summary     string
	Texts       []string
	Image, File template.URL
}

//go:embed owndata.html
var templates embed.FS

var ownDataPage = template.Must(template.ParseFS(templates, "owndata.html"))

// HTML writes the personal data export as one self-contained HTML file. It has sections for the account, the devices,
// the notification channels, each group that the person belongs to, and their questionnaire drafts.
func (d Data) HTML(w io.Writer, lang string) error {
	loc := doc.Locale(lang)
	newDatedEntry := func(label string, addedAt time.Time) exportEntry {
		return exportEntry{Summary: loc.Say("page/own-data-since", "what", label, "when", loc.Day(addedAt))}
	}

	name := exportEntry{Summary: loc.Say("page/own-data-name") + ": " + d.Account.GetName()}
	account := exportSection{Title: loc.Say("page/own-data-account"), Lines: []exportEntry{name}}

	devices := exportSection{Title: loc.Say("page/own-data-devices")}
	for _, device := range d.Devices {
		devices.Lines = append(devices.Lines, newDatedEntry(device.Kind, device.Since.AsTime()))
	}

	notifications := exportSection{Title: loc.Say("page/own-data-news")}
	for _, channel := range d.NotificationChannels {
		channelLabel := cmp.Or(channel.Mail, loc.Say("page/own-data-browser"))
		notifications.Lines = append(notifications.Lines, newDatedEntry(channelLabel, channel.Since.AsTime()))
	}

	sections := []exportSection{account, devices, notifications}
	for _, group := range d.Groups {
		section := exportSection{Title: group.Events.Title}
		for i, event := range group.Events.Entries {
			section.Lines = append(section.Lines, describeEntry(loc, event, group.Files[i]))
		}
		sections = append(sections, section)

		if roles := describeRoles(loc, group); len(roles.Lines) > 0 {
			sections = append(sections, roles)
		}
		if len(group.Events.Mentions) > 0 {
			sections = append(sections, describeMentions(loc, group.Events))
		}
	}

	drafts := exportSection{Title: loc.Say("page/own-data-drafts")}
	for _, draft := range d.Drafts {
		drafts.Lines = append(drafts.Lines, exportEntry{Summary: loc.Day(draft.SavedAt), Texts: draft.texts()})
	}
	if len(drafts.Lines) > 0 {
		sections = append(sections, drafts)
	}

	omissions := "page/own-data-secrets" // docs/rules/secret.md keeps them off the device
	if d.Account.GetAdmitted() != nil {
		omissions = "page/own-data-withheld"
	}
	made := loc.Say("page/own-data-made", "when", loc.Day(d.MadeAt)) + " " + loc.Say(omissions)

	return ownDataPage.Execute(w, map[string]any{
		"Lang": lang, "Title": loc.Say("page/own-data"), "Made": made,
		"Parts": sections, "None": loc.Say("page/own-data-none"),
	})
}

func describeMentions(loc doc.Locale, record *apiv1.OfOneResponse) exportSection {
	kinds := map[string]string{
		"notes": "page/own-data-named-notes", "meeting_title": "page/own-data-named-meeting",
		"item_title": "page/own-data-named-item", "wording": "page/own-data-named-wording",
		"task": "page/own-data-named-task", "letterhead": "page/letterhead",
	}

	section := exportSection{Title: loc.Say("page/own-data-named", "title", record.Title)}
	for _, mention := range record.Mentions {
		summary := loc.Say(kinds[mention.Kind])
		if mention.At != nil {
			summary = loc.Day(mention.At.AsTime()) + ": " + summary
		}
		if mention.SessionTitle != "" && mention.Kind != "meeting_title" {
			summary += ", " + loc.Say("page/own-data-in", "title", mention.SessionTitle)
		}
		section.Lines = append(section.Lines, exportEntry{Summary: summary, Texts: []string{mention.Text}})
	}

	return section
}

func describeEntry(loc doc.Locale, entry *apiv1.OfOneEntry, file File) exportEntry {
	summaryParts := describeFacts(loc, entry)
	if entry.Kind != "initiative" && entry.Title != "" {
		summaryParts = append(summaryParts, loc.Say("page/own-data-in", "title", entry.Title))
	}

	listItem := exportEntry{
		Summary: loc.Moment(entry.At) + ": " + strings.Join(summaryParts, ", "), Texts: describeTexts(loc, entry.Texts),
	}

	if file.Type != "" {
		// The data URL is safe, because the media type was detected from the content and is never HTML.
		dataURL := template.URL("data:" + file.Type + ";base64," + base64.StdEncoding.EncodeToString(file.Content))
		switch {
		case len(file.Content) == 0:
			listItem.Texts = append(listItem.Texts, loc.Say("page/own-data-large"))
		case strings.HasPrefix(file.Type, "image/"):
			listItem.Image = dataURL
		default:
			listItem.File = dataURL
		}
	}

	return listItem
}
