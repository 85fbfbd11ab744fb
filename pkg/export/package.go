package export

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// Data packages (Frictionless Data, Tabular Data Package) in a ZIP file:
//
//	datapackage.json        description for programs
//	data/<table>.csv        each table, RFC 4180, with codes
//	CODEBOOK.it.md, CODEBOOK.en.md
//	labels.R
//	SHA256SUMS              checksums of all other files, for sha256sum -c
//
// The same document always gives the same bytes.

// licence is the licence of the published data.
var licence = map[string]string{"name": "CC-BY-4.0", "path": "https://creativecommons.org/licenses/by/4.0/", "title": "Creative Commons Attribution 4.0"}

// standard is the version of the Data Package standard. Readers of version 1 use the profile property instead.
const standard = "https://datapackage.org/profiles/2.0/datapackage.json"

type dataPackage struct {
	Schema    string              `json:"$schema"`
	Profile   string              `json:"profile"`
	Name      string              `json:"name"`
	Title     string              `json:"title"`
	Created   string              `json:"created"`
	Licenses  []map[string]string `json:"licenses"`
	Resources []resource          `json:"resources"`
	Sealed    string              `json:"tavolo:checkpoints,omitempty"` // the standard allows additional properties
}

type resource struct {
	Profile   string         `json:"profile"`
	Type      string         `json:"type"` // replaces the profile since version 2
	Name      string         `json:"name"`
	Path      string         `json:"path"`
	Title     string         `json:"title"`
	Format    string         `json:"format"`
	MediaType string         `json:"mediatype"`
	Encoding  string         `json:"encoding"`
	Bytes     int            `json:"bytes"`
	Hash      string         `json:"hash"`
	Dialect   map[string]any `json:"dialect"`
	Schema    schema         `json:"schema"`
}

type schema struct {
	Fields        []field  `json:"fields"`
	MissingValues []string `json:"missingValues"`
}

type field struct {
	Name        string         `json:"name"`
	Type        string         `json:"type"`
	Title       string         `json:"title"`
	Description string         `json:"description,omitempty"`
	Constraints map[string]any `json:"constraints,omitempty"`
}

// fieldTypes contains the type names of Table Schema.
var fieldTypes = map[Kind]string{Text: "string", Code: "string", Integer: "integer", Decimal: "number", Day: "date", Moment: "datetime"}

// WritePackage writes the data package, with titles in the given language and codebooks in both.
func WritePackage(w io.Writer, d *Document, lang string) error {
	p := dataPackage{Schema: standard, Profile: "tabular-data-package", Name: strings.ReplaceAll(d.Name, "_", "-"), Title: d.Title.In(lang), Created: d.At.UTC().Format(time.RFC3339), Licenses: []map[string]string{licence}, Sealed: d.Sealed}
	out := &archive{w: w, at: d.At}

	add := func(name string, write func(io.Writer) error) *member {
		m := out.add(name, write)
		m.digest = sha256.New()
		return m
	}

	for i := range d.Tables {
		t := &d.Tables[i]
		add("data/"+t.Name+".csv", func(w io.Writer) error { return CSV{}.Write(w, t) })
	}

	if err := out.compress(); err != nil { // the description contains the checksums of the tables
		return err
	}

	for i, m := range out.members {
		p.Resources = append(p.Resources, resourceOf(&d.Tables[i], m, lang))
	}

	add("datapackage.json", func(w io.Writer) error {
		e := json.NewEncoder(w)
		e.SetIndent("", " ")
		e.SetEscapeHTML(false)
		return e.Encode(p)
	})

	add("CODEBOOK.it.md", func(w io.Writer) error { return WriteCodebook(w, d, Italian) })
	add("CODEBOOK.en.md", func(w io.Writer) error { return WriteCodebook(w, d, English) })
	add("labels.R", func(w io.Writer) error { return WriteR(w, d, lang) })

	if err := out.compress(); err != nil {
		return err
	}

	out.add("SHA256SUMS", checksums(out.members))
	return out.Close()
}

// checksums returns a function that writes the checksums of members, sorted by name.
func checksums(members []*member) func(io.Writer) error {
	lines := make([]string, len(members))
	for i, m := range slices.SortedFunc(slices.Values(members), func(a, b *member) int {
		return strings.Compare(a.name, b.name)
	}) {
		lines[i] = fmt.Sprintf("%x  %s\n", m.digest.Sum(nil), m.name)
	}

	return func(w io.Writer) error {
		_, err := io.WriteString(w, strings.Join(lines, ""))
		return err
	}
}

func resourceOf(t *Table, content *member, lang string) resource {
	r := resource{
		Profile: "tabular-data-resource", Type: "table", Name: strings.ReplaceAll(t.Name, "_", "-"), Path: content.name, Title: t.In(lang), Format: "csv", MediaType: "text/csv", Encoding: "utf-8",
		Bytes: int(content.size), Hash: "sha256:" + hex.EncodeToString(content.digest.Sum(nil)), Dialect: map[string]any{"delimiter": ",", "lineTerminator": "\r\n", "header": true},
		Schema: schema{MissingValues: []string{"", hidden}},
	}

	for _, c := range t.Columns {
		f := field{Name: c.Name, Type: fieldTypes[c.Kind], Title: c.In(lang), Description: c.About.In(lang)}
		if len(c.Values) > 0 {
			var codes []string
			for _, v := range c.Values {
				codes = append(codes, v.Code)
			}
			f.Constraints = map[string]any{"enum": codes}
		}
		r.Schema.Fields = append(r.Schema.Fields, f)
	}

	return r
}
