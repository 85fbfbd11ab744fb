package pages

import (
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

var ownDataPage = func() *template.Template {
	t, err := template.ParseFS(embedded, "owndata.html")
	if err != nil {
		panic("pages: " + err.Error()) // the template is embedded
	}
	return t
}()

// HTML writes the data as a single file without external resources.
func (d OwnData) HTML(w io.Writer, lang string) error {
	l := locale(lang)
	since := func(what string, at time.Time) ownLine {
		return ownLine{Says: l.say("page/own-data-since", "what", what, "when", l.day(at))}
	}

	who := ownPart{Title: l.say("page/own-data-account"), Lines: []ownLine{{Says: l.say("page/own-data-name") + ": " + d.Account.GetName()}}}
	devices, news := ownPart{Title: l.say("page/own-data-devices")}, ownPart{Title: l.say("page/own-data-news")}
	for _, x := range d.Devices {
		devices.Lines = append(devices.Lines, since(x.Kind, x.Since.AsTime()))
	}

	for _, x := range d.News {
		what := x.Mail
		if what == "" {
			what = l.say("page/own-data-browser")
		}
		news.Lines = append(news.Lines, since(what, x.Since.AsTime()))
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
			t.Text = l.say(scaleDegrees[t.Text])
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
			if said := l.label(enumValue{f.Enum(), m.Get(f).Enum()}); said != "" {
				all = append(all, said)
			}
		}
	}

	return all
}

// enumValue is an enum value read from the API's descriptors.
type enumValue struct {
	of protoreflect.EnumDescriptor
	n  protoreflect.EnumNumber
}

func (v enumValue) Descriptor() protoreflect.EnumDescriptor { return v.of }
func (v enumValue) Type() protoreflect.EnumType             { return nil }
func (v enumValue) Number() protoreflect.EnumNumber         { return v.n }

// OwnMeeting is a session with contributions or documents of the reader.
type OwnMeeting struct {
	Workspace, Session, Title string
	Said, Added               bool
}

// OwnWords builds the list of these sessions by group, with links to withdraw the reader's own words.
func OwnWords(lang string, groups []string, meetings map[string][]OwnMeeting) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: plain(l.say("page/own-words")), Blocks: []Block{para(plain(l.say("page/own-words-what")))}}
	for i, group := range groups {
		var lines []Line
		for _, m := range meetings[group] {
			line, page := Line{{Text: m.Title, Said: true}, {Text: ": "}}, "/w/"+m.Workspace+"/s/"+m.Session
			if m.Title == "" {
				line[0] = Piece{Text: l.say("page/session")}
			}
			if m.Said {
				line = append(line, Piece{Text: l.say("page/own-words-said"), Href: page + "/words"})
			}
			if m.Said && m.Added {
				line = append(line, Piece{Text: ", "})
			}
			if m.Added {
				line = append(line, Piece{Text: l.say("page/own-words-added"), Href: page + "/documents"})
			}

			lines = append(lines, line)
		}

		if len(lines) > 0 {
			doc.Blocks = append(doc.Blocks, section("group-"+n(i+1), ownWords(group), bullets(lines)))
		}
	}

	if len(doc.Blocks) == 1 {
		doc.Blocks = append(doc.Blocks, emptyNote(l.say("page/own-words-none")))
	}

	level(doc.Blocks, 2)
	return doc
}
