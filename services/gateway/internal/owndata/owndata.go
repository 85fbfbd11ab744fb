// Package owndata writes all data about a person as one file that the person can read.
package owndata

import (
	"cmp"
	"embed"
	"encoding/base64"
	"html/template"
	"io"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Data is all data about a person, for that person, as data or as a self-contained file to read.
type Data struct {
	MadeAt  time.Time        `json:"madeAt"`
	Account *apiv1.MeView    `json:"-"`
	Devices []*apiv1.Device  `json:"-"`
	News    []*apiv1.NewsWay `json:"-"`
	Seats   []Seat           `json:"-"`
}

// Seat contains the person's entries in the record of an initiative.
type Seat struct {
	Workspace, Initiative string
	Record                *apiv1.OfOneResponse
	// Files are the documents that the person added, by index of the entry.
	Files map[int]File
}

// File is a document; Content is empty if the file would become too large.
type File struct {
	Type    string
	Content []byte
}

type ownPart struct {
	Title string
	Lines []ownLine
}

type ownLine struct {
	Summary     string
	Texts       []string
	Image, File template.URL
}

//go:embed owndata.html
var templates embed.FS

var ownDataPage = template.Must(template.ParseFS(templates, "owndata.html"))

// HTML writes the data as a single file without external resources.
func (d Data) HTML(w io.Writer, lang string) error {
	l := doc.Locale(lang)
	since := func(what string, at time.Time) ownLine {
		return ownLine{Summary: l.Say("page/own-data-since", "what", what, "when", l.Day(at))}
	}

	name := ownLine{Summary: l.Say("page/own-data-name") + ": " + d.Account.GetName()}
	who := ownPart{Title: l.Say("page/own-data-account"), Lines: []ownLine{name}}

	devices := ownPart{Title: l.Say("page/own-data-devices")}
	for _, x := range d.Devices {
		devices.Lines = append(devices.Lines, since(x.Kind, x.Since.AsTime()))
	}

	news := ownPart{Title: l.Say("page/own-data-news")}
	for _, x := range d.News {
		news.Lines = append(news.Lines, since(cmp.Or(x.Mail, l.Say("page/own-data-browser")), x.Since.AsTime()))
	}

	parts := []ownPart{who, devices, news}
	for _, s := range d.Seats {
		part := ownPart{Title: s.Record.Title}
		for i, e := range s.Record.Entries {
			part.Lines = append(part.Lines, ownEntry(l, e, s.Files[i]))
		}
		parts = append(parts, part)
	}

	return ownDataPage.Execute(w, map[string]any{
		"Lang": lang, "Title": l.Say("page/own-data"), "Made": l.Say("page/own-data-made", "when", l.Day(d.MadeAt)),
		"Parts": parts, "None": l.Say("page/own-data-none"),
	})
}

func ownEntry(l doc.Locale, e *apiv1.OfOneEntry, file File) ownLine {
	says := []string{l.Moment(e.At) + ": " + l.Say("event/"+e.Event)}
	says = append(says, choiceLabels(l, e)...)
	if e.Kind != "initiative" && e.Title != "" {
		says = append(says, l.Say("page/own-data-in", "title", e.Title))
	}

	line := ownLine{Summary: strings.Join(says, ", ")}
	for _, t := range e.Texts {
		switch {
		case t.Text == "":
			t.Text = l.Say("page/own-data-gone")
		case t.Field == "degree":
			t.Text = l.ScaleDegree(t.Text)
		case t.Field == "none":
			t.Text = l.Say("page/ask-none")
		}
		line.Texts = append(line.Texts, t.Text)
	}

	if file.Type != "" {
		// The type was detected from the content, and is never HTML.
		url := template.URL("data:" + file.Type + ";base64," + base64.StdEncoding.EncodeToString(file.Content))
		switch {
		case len(file.Content) == 0:
			line.Texts = append(line.Texts, l.Say("page/own-data-large"))
		case strings.HasPrefix(file.Type, "image/"):
			line.Image = url
		default:
			line.File = url
		}
	}

	return line
}

// choiceLabels returns the choices in an entry, such as a vote, a kind of contribution or a consent.
func choiceLabels(l doc.Locale, e *apiv1.OfOneEntry) (all []string) {
	f := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields().ByName(protoreflect.Name(e.Event))
	if f == nil {
		return nil
	}

	m := (&eventv1.Event{}).ProtoReflect().Mutable(f).Message()
	if protojson.Unmarshal([]byte(e.Facts), m.Interface()) != nil {
		return nil
	}

	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		if f := fields.Get(i); f.Enum() != nil && !f.IsList() && m.Has(f) {
			if said := l.EnumLabel(f.Enum(), m.Get(f).Enum()); said != "" {
				all = append(all, said)
			}
		}
	}

	return all
}
