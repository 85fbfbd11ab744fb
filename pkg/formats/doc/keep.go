package doc

import (
	"regexp"
	"slices"
	"strings"
)

// This file keeps signatures on one page with the end of the text that they sign. Any block can end that text, at any
// depth, so the writers mark the XML that they have already written.

// signedParagraphs is more than one, because the last can be a mere formula such as "Read and approved".
const signedParagraphs = 2

var (
	// Word keeps a row of a table with what follows, and OpenDocument only a whole table.
	docxParagraphOrRow  = regexp.MustCompile(`<w:tr>.*?</w:tr>|<w:p>.*?</w:p>`)
	odtParagraphOrTable = regexp.MustCompile(`<table:table[ >].*?</table:table>|<text:[ph] .*?</text:[ph]>`)

	xmlText            = regexp.MustCompile(`>[^<]`)
	docxParagraphStart = regexp.MustCompile(`(<w:pPr>(?:<w:pStyle [^>]*>)?)(?:` + keepWithNextXML + `)?`)
	odtStyledStart     = regexp.MustCompile(`<(?:text:p text|table:table table):style-name="[^"]*`)
)

const (
	keepWithNextXML = `<w:keepNext/>`
	odtKeepWithNext = `fo:keep-with-next="always"`
)

// splitEnding splits body before the last matches of paragraph that have any text.
func splitEnding(body string, paragraph *regexp.Regexp) (before, ending string) {
	start, count := len(body), 0
	for _, match := range slices.Backward(paragraph.FindAllStringIndex(body, -1)) {
		if count < signedParagraphs && xmlText.MatchString(body[match[0]:match[1]]) {
			start, count = match[0], count+1
		}
	}
	return body[:start], body[start:]
}

func (f *docx) keepEndingWithNext() {
	before, ending := splitEnding(f.Body.String(), docxParagraphOrRow)
	f.Body.Reset()
	f.Body.WriteString(before + docxParagraphStart.ReplaceAllString(ending, "${1}"+keepWithNextXML))
}

func (f *odt) keepEndingWithNext() {
	before, ending := splitEnding(f.Body.String(), odtParagraphOrTable)
	f.Body.Reset()
	f.Body.WriteString(before + odtStyledStart.ReplaceAllStringFunc(ending, func(start string) string {
		tag, style, _ := strings.Cut(start, `"`)
		return tag + `"` + f.styleKeptWithNext(style)
	}))
}

var addKeepWithNext = strings.NewReplacer(
	`<style:paragraph-properties `, `<style:paragraph-properties `+odtKeepWithNext+` `,
	`<style:table-properties `, `<style:table-properties `+odtKeepWithNext+` `,
)

// styleKeptWithNext copies an automatic style, because no style can inherit from one.
func (f *odt) styleKeptWithNext(style string) string {
	attributes, properties := `style:family="paragraph" style:parent-style-name="`+style+`"`, `<style:paragraph-properties />`
	for definition, name := range f.styleNames {
		if name == style {
			attributes, properties, _ = strings.Cut(definition, ">")
		}
	}

	return f.automaticStyle(attributes, addKeepWithNext.Replace(properties))
}
