package pages

import (
	"cmp"
	"encoding/base64"
	"html/template"
	"io"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// OwnData is all data about a person, for that person, as data or as a self-contained file to read.
type OwnData struct {
	MadeAt  time.Time        `json:"madeAt"`
	Account *apiv1.MeView    `json:"-"`
	Devices []*apiv1.Device  `json:"-"`
	News    []*apiv1.NewsWay `json:"-"`
	Seats   []OwnSeat        `json:"-"`
}

// OwnSeat contains the person's entries in the record of an initiative.
type OwnSeat struct {
	Workspace, Initiative string
	Record                *apiv1.OfOneResponse
	// Files are the documents that the person added, by index of the entry.
	Files map[int]OwnFile
}

// OwnFile is a document; Content is empty if the file would become too large.
type OwnFile struct {
	Type    string
	Content []byte
}

type ownPart struct {
	Title string
	Lines []ownLine
}

type ownLine struct {
	Says        string
	Texts       []string
	Image, File template.URL
}

var ownDataPage = template.Must(template.ParseFS(embedded, "owndata.html"))

// HTML writes the data as a single file without external resources.
func (d OwnData) HTML(w io.Writer, lang string) error {
	l := locale(lang)
	since := func(what string, at time.Time) ownLine {
		return ownLine{Says: l.say("page/own-data-since", "what", what, "when", l.day(at))}
	}

	name := ownLine{Says: l.say("page/own-data-name") + ": " + d.Account.GetName()}
	who := ownPart{Title: l.say("page/own-data-account"), Lines: []ownLine{name}}

	devices := ownPart{Title: l.say("page/own-data-devices")}
	for _, x := range d.Devices {
		devices.Lines = append(devices.Lines, since(x.Kind, x.Since.AsTime()))
	}

	news := ownPart{Title: l.say("page/own-data-news")}
	for _, x := range d.News {
		news.Lines = append(news.Lines, since(cmp.Or(x.Mail, l.say("page/own-data-browser")), x.Since.AsTime()))
	}

	parts := []ownPart{who, devices, news}
	for _, s := range d.Seats {
		part := ownPart{Title: s.Record.Title}
		for i, e := range s.Record.Entries {
			part.Lines = append(part.Lines, l.ownEntry(e, s.Files[i]))
		}
		parts = append(parts, part)
	}

	return ownDataPage.Execute(w, map[string]any{"Lang": lang, "Title": l.say("page/own-data"), "Made": l.say("page/own-data-made", "when", l.day(d.MadeAt)), "Parts": parts, "None": l.say("page/own-data-none")})
}

func (l locale) ownEntry(e *apiv1.OfOneEntry, file OwnFile) ownLine {
	says := []string{l.moment(e.At) + ": " + l.say("event/"+e.Event)}
	says = append(says, l.codes(e)...)
	if e.Kind != "initiative" && e.Title != "" {
		says = append(says, l.say("page/own-data-in", "title", e.Title))
	}

	line := ownLine{Says: strings.Join(says, ", ")}
	for _, t := range e.Texts {
		switch {
		case t.Text == "":
			t.Text = l.say("page/own-data-gone")
		case t.Field == "degree":
			t.Text = l.scaleDegree(t.Text)
		case t.Field == "none":
			t.Text = l.say("page/ask-none")
		}
		line.Texts = append(line.Texts, t.Text)
	}

	if file.Type != "" {
		// The type was detected from the content, and is never HTML.
		url := template.URL("data:" + file.Type + ";base64," + base64.StdEncoding.EncodeToString(file.Content))
		switch {
		case len(file.Content) == 0:
			line.Texts = append(line.Texts, l.say("page/own-data-large"))
		case strings.HasPrefix(file.Type, "image/"):
			line.Image = url
		default:
			line.File = url
		}
	}

	return line
}

// codes returns the choices in an entry, such as a vote, a kind of contribution or a consent.
func (l locale) codes(e *apiv1.OfOneEntry) (all []string) {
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
			if said := l.enumLabel(f.Enum(), m.Get(f).Enum()); said != "" {
				all = append(all, said)
			}
		}
	}

	return all
}
