package export

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
)

// This file writes a Frictionless Tabular Data Package, which is a ZIP file with these contents:
//
//	datapackage.json        description for programs
//	data/<table>.csv        each table, RFC 4180, with codes
//	CODEBOOK.it.md, CODEBOOK.en.md
//	labels.R
//	SHA256SUMS              checksums of all other files, for sha256sum -c
//
// The same document always gives the same bytes.

var openDataLicence = map[string]string{
	"name": "CC-BY-4.0", "path": "https://creativecommons.org/licenses/by/4.0/",
	"title": "Creative Commons Attribution 4.0",
}

// packageProfileURL names the version of the Data Package standard. Readers of version 1 use the profile property.
const packageProfileURL = "https://datapackage.org/profiles/2.0/datapackage.json"

// dataPackage is the content of datapackage.json.
type dataPackage struct {
	Schema    string              `json:"$schema"`
	Profile   string              `json:"profile"`
	Name      string              `json:"name"`
	Title     string              `json:"title"`
	Created   string              `json:"created"`
	Licenses  []map[string]string `json:"licenses,omitempty"`
	Resources []resource          `json:"resources"`
	// Checkpoints is a custom property with the signed checkpoints of the event log, as text.
	Checkpoints string `json:"tavolo:checkpoints,omitempty"`
}

// resource describes one CSV file in datapackage.json.
type resource struct {
	Profile   string         `json:"profile"`
	Type      string         `json:"type"` // replaces Profile in version 2 of the standard
	Name      string         `json:"name"`
	Path      string         `json:"path"`
	Title     string         `json:"title"`
	Format    string         `json:"format"`
	MediaType string         `json:"mediatype"`
	Encoding  string         `json:"encoding"`
	Bytes     int            `json:"bytes"`
	Hash      string         `json:"hash"`
	Dialect   map[string]any `json:"dialect"`
	Schema    tableSchema    `json:"schema"`
}

// tableSchema describes the columns of one CSV file in datapackage.json.
type tableSchema struct {
	Fields        []schemaField `json:"fields"`
	MissingValues []string      `json:"missingValues"`
}

// schemaField describes one column of a CSV file in datapackage.json.
type schemaField struct {
	Name        string         `json:"name"`
	Type        string         `json:"type"`
	Title       string         `json:"title"`
	Description string         `json:"description,omitempty"`
	Constraints map[string]any `json:"constraints,omitempty"`
}

// fieldTypes maps each column type to its name in the Frictionless Table Schema.
var fieldTypes = map[Kind]string{
	Text: "string", Code: "string", Integer: "integer", Decimal: "number", Day: "date", Moment: "datetime",
}

// WritePackage writes a document as a zipped Frictionless data package. Titles are in the given language, and codebooks
// are included in both Italian and English. Only the document of Evaluation.Open gets a licence.
func WritePackage(w io.Writer, document *Document, lang string) error {
	descriptor := dataPackage{
		Schema: packageProfileURL, Profile: "tabular-data-package", Name: strings.ReplaceAll(document.Name, "_", "-"),
		Title: document.Title.In(lang), Created: formatUTC(document.At), Checkpoints: document.Sealed,
	}
	if document.isOpenData {
		descriptor.Licenses = []map[string]string{openDataLicence}
	}

	bundle := &archive{w: w, modified: document.At}
	addWithChecksum := func(name string, write func(io.Writer) error) *archiveFile {
		file := bundle.add(name, write)
		file.digest = sha256.New()
		return file
	}

	for i := range document.Tables {
		t := &document.Tables[i]
		addWithChecksum("data/"+t.Name+".csv", func(w io.Writer) error { return CSV{}.Write(w, t) })
	}
	if err := bundle.compress(); err != nil { // computes the checksums that datapackage.json needs
		return err
	}

	for i, file := range bundle.files { // so far only the CSV files, in the order of the tables
		descriptor.Resources = append(descriptor.Resources, newResource(&document.Tables[i], file, lang))
	}

	addWithChecksum("datapackage.json", func(w io.Writer) error { return writeJSON(w, descriptor) })
	addWithChecksum("CODEBOOK.it.md", func(w io.Writer) error { return WriteCodebook(w, document, Italian) })
	addWithChecksum("CODEBOOK.en.md", func(w io.Writer) error { return WriteCodebook(w, document, English) })
	addWithChecksum("labels.R", func(w io.Writer) error { return WriteR(w, document, lang) })
	if err := bundle.compress(); err != nil { // computes the remaining checksums
		return err
	}

	var checksums bytes.Buffer
	for _, file := range slices.SortedFunc(slices.Values(bundle.files), compareNames) {
		fmt.Fprintf(&checksums, "%x  %s\n", file.digest.Sum(nil), file.name)
	}
	bundle.addBuffer("SHA256SUMS", &checksums)

	return bundle.Close()
}

func writeJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", " ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}

// newResource returns the entry of datapackage.json for a table. csvFile must already be compressed, so that its size
// and checksum are known.
func newResource(table *Table, csvFile *archiveFile, lang string) resource {
	r := resource{
		Profile: "tabular-data-resource", Type: "table", Name: strings.ReplaceAll(table.Name, "_", "-"),
		Path: csvFile.name, Title: table.In(lang), Format: "csv", MediaType: "text/csv", Encoding: "utf-8",
		Bytes: int(csvFile.size), Hash: "sha256:" + hex.EncodeToString(csvFile.digest.Sum(nil)),
		Dialect: map[string]any{"delimiter": ",", "lineTerminator": "\r\n", "header": true},
		Schema:  tableSchema{MissingValues: []string{"", suppressedMarker}},
	}

	for _, column := range table.Columns {
		field := schemaField{Name: column.Name, Type: fieldTypes[column.Kind], Title: column.In(lang),
			Description: column.About.In(lang)}
		if len(column.Values) > 0 {
			var codes []string
			for _, v := range column.Values {
				codes = append(codes, v.Code)
			}
			field.Constraints = map[string]any{"enum": codes}
		}
		r.Schema.Fields = append(r.Schema.Fields, field)
	}

	return r
}
