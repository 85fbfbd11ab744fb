package export

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// kindKeys maps each column type to the key of its translated name in the message catalogue.
var kindKeys = map[Kind]string{
	Text: "type/text", Code: "type/code", Integer: "type/integer",
	Decimal: "type/decimal", Day: "type/day", Moment: "type/moment",
}

// WriteCodebook writes a Markdown description of a data export: how the data was produced, and the meaning of each
// table, column and coded value.
func WriteCodebook(w io.Writer, document *Document, lang string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n%s\n", document.Title.In(lang), document.At.UTC().Format(time.RFC3339))
	for _, paragraph := range document.guideParagraphs(lang) {
		fmt.Fprintf(&b, "\n%s\n", paragraph)
	}
	for _, paragraph := range document.Method {
		fmt.Fprintf(&b, "\n%s\n", paragraph.In(lang))
	}

	fmt.Fprintf(&b, "\n%s\n", LabelsFor("codebook/missing-values").In(lang))

	for _, table := range document.tablesInCodebookOrder() {
		fmt.Fprintf(&b, "\n## %s: %s (n = %d)\n", table.Name, table.In(lang), len(table.Rows))
		if advice := document.advice(table, lang); advice != "" {
			fmt.Fprintf(&b, "\n%s\n", advice)
		}
		for _, column := range table.Columns {
			typeName := LabelsFor(kindKeys[column.Kind]).In(lang)
			fmt.Fprintf(&b, "\n### %s\n\n%s. %s.", column.Name, column.Labels.In(lang), typeName)
			if about := column.About.In(lang); about != "" {
				b.WriteString(" " + about)
			}

			b.WriteString("\n")
			if len(column.Values) > 0 {
				b.WriteString("\n| SPSS | " + LabelsFor(kindKeys[Code]).In(lang) + " | |\n|---|---|---|\n")
			}

			for i, value := range column.Values {
				fmt.Fprintf(&b, "| %d | `%s` | %s |\n", i+1, value.Code, strings.ReplaceAll(value.In(lang), "|", "\\|"))
			}
		}
	}

	_, err := io.WriteString(w, b.String())
	return err
}

// WriteR writes an R script that loads the CSV files of a data package and labels their columns and coded values.
func WriteR(w io.Writer, document *Document, lang string) error {
	var b strings.Builder
	b.WriteString("# source(\"labels.R\", encoding = \"UTF-8\")\n")
	for _, table := range document.Tables {
		fmt.Fprintf(&b, "\n%[1]s <- read.csv(\"data/%[1]s.csv\", encoding = \"UTF-8\", ", table.Name)
		fmt.Fprintf(&b, "na.strings = c(\"\", \"%s\"), stringsAsFactors = FALSE)\n", suppressedMarker)

		for _, column := range table.Columns {
			if len(column.Values) > 0 {
				var codes, labels []string
				for _, value := range column.Values {
					codes = append(codes, strconv.QuoteToASCII(value.Code))
					labels = append(labels, quoteR(value.In(lang)))
				}
				fmt.Fprintf(&b, "%[1]s$%[2]s <- factor(%[1]s$%[2]s, levels = c(%[3]s), labels = c(%[4]s))\n",
					table.Name, column.Name, strings.Join(codes, ", "), strings.Join(labels, ", "))
			}
			fmt.Fprintf(&b, "attr(%s$%s, \"label\") <- %s\n", table.Name, column.Name, quoteR(column.In(lang)))
		}
	}

	_, err := io.WriteString(w, b.String())
	return err
}

func quoteR(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", " ").Replace(text) + `"`
}
