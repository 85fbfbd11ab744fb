package citations

import (
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/web/pages/internal/tabs"
)

const decisionsPerPage = 50

// A page has room for the main columns of a file. The first column of each list heads the rows.
var (
	decisionColumns = []string{"closed_on", "matter", "label", "strict_role", "strict_counted", "broad_role", "broad_counted"}
	table3Columns   = []string{"option", "n", "base", "percent", "missing", "declared_percent", "published_percent"}
)

func (p page) decisions() ([]doc.Block, *doc.Pager) {
	rows, pager := doc.OnPage(p.address, p.file.Rows, decisionsPerPage)
	table := p.table(p.Say("page/citation-decisions", "n", len(p.file.Rows)), decisionColumns, rows)
	for i, row := range rows {
		id := row["initiative"] + ":" + row["session"] + ":" + row["decision"]
		table.Rows[i][0] = doc.Line{{Text: p.FormatDay(row["closed_on"]), Href: doc.DecisionAddress(row["workspace"], id)}}
	}

	blocks := []doc.Block{p.Note("page/citation-links"), {Link: new(p.Link("page/known-since", p.changesAddress()))}, {Table: table}}
	if len(rows) == 0 {
		blocks = []doc.Block{blocks[1], p.Empty("page/citation-empty")}
	}
	return blocks, pager
}

// table3 has a table for each question.
func (p page) table3() (blocks []doc.Block) {
	var questions []string
	rowsByQuestion := map[string][]map[string]string{}
	for _, row := range p.file.Rows {
		questions = append(questions, row["item"])
		rowsByQuestion[row["item"]] = append(rowsByQuestion[row["item"]], row)
	}

	for _, question := range slices.Compact(questions) {
		caption := p.file.Label("item", question, p.language())
		blocks = append(blocks, doc.Block{Table: p.table(caption, table3Columns, rowsByQuestion[question])})
		if question == "tools" {
			blocks = append(blocks, p.Note("page/t3-tools-elsewhere"))
		}
	}
	return blocks
}

// table leaves out the columns that are empty in all rows.
func (p page) table(caption string, columns []string, rows []map[string]string) *doc.Table {
	table := &doc.Table{Caption: caption, Rows: make([][]doc.Line, len(rows))}
	for _, column := range columns {
		if !slices.ContainsFunc(rows, func(row map[string]string) bool { return row[column] != "" }) {
			continue
		}

		table.Columns = append(table.Columns, p.file.Heading(column, p.language()))
		for i, row := range rows {
			table.Rows[i] = append(table.Rows[i], doc.Plain(p.cell(column, row)))
		}
	}
	return table
}

func (p page) cell(column string, row map[string]string) string {
	value := row[column]
	switch {
	case value == "":
		return "–"
	case strings.HasSuffix(column, "_role") && decision.Label(row["label"]) == decision.LabelQuestioned:
		return p.MarkWord(row["label"]) // the file keeps the role of a questioned agreement, but no page shows it
	case strings.HasSuffix(column, "percent"):
		return p.LocalizeDecimal(value)
	}
	return p.file.Label(column, value, p.language())
}

func (p page) language() string {
	language, _, _ := strings.Cut(string(p.Locale), "-")
	return language
}

// changesAddress leads to what the record has changed in a department's decisions since they were cited.
func (p page) changesAddress() string {
	links := tabs.Links{Workspace: p.citation.Departments[0].Id, Query: p.filters}
	return links.With("knownAt", p.citation.KnownAt.AsTime().Format(time.RFC3339Nano)).Page(tabs.Changes)
}
