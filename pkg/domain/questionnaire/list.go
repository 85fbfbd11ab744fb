package questionnaire

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"tavolo/pkg/domain/territory"
)

// The list of organisations that a research team brings as a table: name, e-mail address, region, residents, and whether
// the organisation serves a territory.

// Listed is an organisation on the list. A missing address is "".
type Listed struct {
	Name, Address, Region string
	Residents             uint32
	WithoutTerritory      bool
}

// ListFault is what is wrong with a row.
type ListFault string

const (
	NameMissing      ListFault = "name"
	NameTwice        ListFault = "twice"
	WrongAddress     ListFault = "address"
	WrongRegion      ListFault = "region"
	WrongResidents   ListFault = "residents"
	WrongTerritory   ListFault = "territory"
	ResidentsMissing ListFault = "no-residents"
	// NameHasAddress is a name with an e-mail address in it: both are in one cell.
	NameHasAddress ListFault = "name-address"
	// UnknownCell is a cell that fits no column, in a table without headings.
	UnknownCell ListFault = "unknown"
)

// ListProblem is a row that a person must correct. Row counts from 0. Found is the cell, or "".
type ListProblem struct {
	Row         int
	Name, Found string
	Fault       ListFault
}

// column is a column of the list.
type column int

const (
	otherColumn column = iota
	nameColumn
	addressColumn
	regionColumn
	residentsColumn
	territoryColumn
)

// headings has the beginnings of the headings of each column, without spaces and signs. If several columns fit, the one
// whose word comes first here is read: tables of departments often have a postal address and the name of a director too.
var headings = []struct {
	of    column
	words []string
}{
	{territoryColumn, []string{"territor", "haunterritorio", "serveunterritorio", "servesaterritory", "servesterritory"}},
	{addressColumn, []string{
		"email", "mail", "indirizzoemail", "indirizzomail", "indirizzodiposta", "posta", "pec", "indirizzo", "address",
	}},
	{regionColumn, []string{"region"}}, // also regione
	{residentsColumn, []string{"resident", "abitanti", "popolazione", "population", "inhabitants"}},
	{nameColumn, []string{
		"nomed", "nameof", "dipartimento", "department", "organi", "denominazione", "nome", "name", "ente", "azienda",
	}},
}

// columnOf returns the column of a heading, and the position of its word in headings.
func columnOf(heading string) (of column, word int) {
	if _, region := findRegion(heading); region || strings.Contains(heading, "@") { // a cell of a table without headings
		return otherColumn, 0
	}

	heading = strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, heading)

	for _, h := range headings {
		if i := slices.IndexFunc(h.words, func(word string) bool { return strings.HasPrefix(heading, word) }); i >= 0 {
			return h.of, i
		}
	}

	return otherColumn, 0
}

// ReadList reads the rows of a table. Columns are recognised by their headings, also below a title. Without headings, the
// first cell is the name, and the others are recognised by what they contain. It returns either all organisations or all
// problems.
func ReadList(rows [][]string) (all []Listed, problems []ListProblem) {
	first, columns := findHeadings(rows)
	seen := map[string]bool{}
	for n, row := range rows {
		if n < first || strings.TrimSpace(strings.Join(row, "")) == "" {
			continue
		}

		one, fault, found := readRow(row, columns)
		same := strings.ToLower(strings.Join(strings.Fields(one.Name), " "))
		if isTotal(same) && one.Address == "" && one.Region == "" {
			continue
		}
		if fault == "" && seen[same] {
			fault = NameTwice
		}

		seen[same] = true
		if fault != "" {
			problems = append(problems, ListProblem{n, one.Name, found, fault})
			continue
		}

		all = append(all, one)
	}

	if len(problems) > 0 {
		return nil, problems
	}

	return all, nil
}

// isTotal reports whether a row is the sum of the others.
func isTotal(name string) bool {
	return slices.Contains([]string{"totale", "totali", "total", "totals"}, strings.TrimRight(name, " :"))
}

// findHeadings returns the column of each cell, and the first row below the headings. Without headings, columns is empty
// and first is 0. Above the headings there can be a title and a few notes.
func findHeadings(rows [][]string) (first int, columns []column) {
	const mostRowsAbove, mostCellsAbove = 10, 2
	for n, row := range rows[:min(len(rows), mostRowsAbove+1)] {
		if columns = readHeadings(row); len(columns) > 0 {
			return n + 1, columns
		}

		cells := 0
		for _, cell := range row {
			if strings.TrimSpace(cell) != "" {
				cells++
			}
		}

		if cells > mostCellsAbove || slices.ContainsFunc(row, func(cell string) bool { return strings.Contains(cell, "@") }) {
			break
		}
	}

	return 0, nil
}

// readHeadings returns the column of each cell, or nothing if the row has no headings.
func readHeadings(row []string) []column {
	columns := make([]column, len(row))
	type choice struct{ cell, word int }
	best := map[column]choice{}
	for i, cell := range row {
		of, word := columnOf(cell)
		if chosen, found := best[of]; of != otherColumn && (!found || word < chosen.word) {
			best[of] = choice{i, word}
		}
	}

	for of, chosen := range best {
		columns[chosen.cell] = of
	}

	if _, named := best[nameColumn]; !named || len(best) < 2 {
		return nil
	}

	return columns
}

func readRow(row []string, columns []column) (one Listed, fault ListFault, found string) {
	territory, residents := "", false

	wrong := func(because ListFault, cell string) {
		if fault == "" {
			fault, found = because, cell
		}
	}

	for i, cell := range row {
		cell = strings.TrimSpace(strings.ReplaceAll(cell, "\u00a0", " "))
		of := otherColumn
		switch {
		case len(columns) == 0:
			of = guessColumn(i, cell)
		case i < len(columns):
			of = columns[i]
		}

		if cell == "" {
			continue
		}

		switch of {
		case nameColumn:
			one.Name = cell
		case addressColumn:
			if one.Address = bareAddress(cell); !isAddress(one.Address) {
				wrong(WrongAddress, cell)
			}
		case regionColumn:
			region, known := findRegion(cell)
			if one.Region = region; !known {
				wrong(WrongRegion, cell)
			}
		case residentsColumn:
			if one.Residents, residents = readResidents(cell); !residents {
				wrong(WrongResidents, cell)
			}
		case territoryColumn:
			if territory = yesOrNo(cell); territory == "" {
				wrong(WrongTerritory, cell)
			}
		default:
			if len(columns) == 0 {
				wrong(UnknownCell, cell)
			}
		}
	}

	one.WithoutTerritory = territory == "no" || territory == "" && one.Residents == 0
	switch {
	case one.Name == "":
		fault, found = NameMissing, ""
	case strings.Contains(one.Name, "@"):
		fault, found = NameHasAddress, ""
	case territory == "yes" && one.Residents == 0:
		wrong(ResidentsMissing, "")
	}

	return one, fault, found
}

// guessColumn returns the column of a cell in a table without headings.
func guessColumn(i int, cell string) column {
	_, region := findRegion(cell)
	switch {
	case i == 0 && !isAddress(cell):
		return nameColumn
	case strings.Contains(cell, "@"):
		return addressColumn
	case yesOrNo(cell) != "":
		return territoryColumn
	case strings.IndexFunc(cell, unicode.IsLetter) < 0:
		return residentsColumn
	case region:
		return regionColumn
	}

	return otherColumn
}

func findRegion(cell string) (string, bool) {
	region, known := territory.Find(cell)
	return region.It, known
}

// yesOrNo returns "yes", "no", or "" for anything else.
func yesOrNo(cell string) string {
	switch strings.ToLower(cell) {
	case "sì", "si", "sí", "yes", "y", "x", "true", "vero":
		return "yes"
	case "no", "n", "false", "falso":
		return "no"
	}
	return ""
}

var (
	plainNumber   = regexp.MustCompile(`^\d{1,9}$`)
	groupedNumber = regexp.MustCompile(`^\d{1,3}(?:[.,' ]\d{3}){1,2}$`)
)

// readResidents reads a whole number, also with separators between thousands.
func readResidents(cell string) (uint32, bool) {
	if groupedNumber.MatchString(cell) {
		cell = strings.NewReplacer(".", "", ",", "", "'", "", " ", "").Replace(cell)
	}
	if !plainNumber.MatchString(cell) {
		return 0, false
	}

	number, err := strconv.ParseUint(cell, 10, 32)
	return uint32(number), err == nil
}

// address is the form of an e-mail address. The people service checks it again.
var address = regexp.MustCompile(`^[^\s@<>,;:"()]+@[^\s@<>,;:"()]+\.[^\s@<>,;:"().]+$`)

// bareAddress returns the address in a cell copied from a link or from a mail program, such as "DSM Bari <bari@example.it>".
func bareAddress(cell string) string {
	if _, in, found := strings.Cut(cell, "<"); found && strings.HasSuffix(in, ">") {
		cell = strings.TrimSuffix(in, ">")
	}
	return strings.TrimPrefix(cell, "mailto:")
}

func isAddress(cell string) bool { return len(cell) <= mostAddressBytes && address.MatchString(cell) }

// mostAddressBytes is the longest e-mail address (RFC 5321).
const mostAddressBytes = 254
