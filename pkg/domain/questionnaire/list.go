package questionnaire

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"tavolo/pkg/domain/territory"
)

// This file parses the spreadsheet in which a research team lists the organisations to survey. Its columns are the
// name, e-mail address, region, number of residents, and whether the organisation serves a territory.

// Listed describes one organisation that is to receive a survey. It is read from a row of an uploaded spreadsheet.
type Listed struct {
	// Name, Address and Region describe an organisation that is to receive a survey. Address is an e-mail address, or
	// empty.
	Name, Address, Region string
	// Residents is the population of the area that the surveyed organisation serves.
	Residents uint32
	// WithoutTerritory is true if the organisation serves no geographic area, so that it has no residents to count.
	WithoutTerritory bool
}

// ListFault identifies the error in a row of an uploaded list of organisations.
type ListFault string

const (
	// NameMissing means that the row has no name.
	NameMissing ListFault = "name"
	// NameTwice means that an earlier row has the same name.
	NameTwice ListFault = "twice"
	// WrongAddress means that the e-mail address is not valid.
	WrongAddress ListFault = "address"
	// WrongRegion means that the region is not known.
	WrongRegion ListFault = "region"
	// WrongResidents means that the number of residents is not a whole number.
	WrongResidents ListFault = "residents"
	// WrongTerritory is the error for a spreadsheet cell that should say whether the organisation serves a geographic
	// area, but contains neither yes nor no.
	WrongTerritory ListFault = "territory"
	// ResidentsMissing means that the organisation serves a territory but has no number of residents.
	ResidentsMissing ListFault = "no-residents"
	// NameHasAddress is the error for a spreadsheet row whose name cell contains an e-mail address.
	NameHasAddress ListFault = "name-address"
	// UnknownCell is the error for a spreadsheet cell whose meaning cannot be guessed. It occurs only without headings.
	UnknownCell ListFault = "unknown"
)

// ListProblem describes an invalid row in an uploaded list of organisations.
type ListProblem struct {
	// Row is the index of the row, counted from 0.
	Row int
	// Name is the name of the organisation in that row. Found is the content of the invalid cell, or empty.
	Name, Found string
	Fault       ListFault
}

// columnKind is the meaning of a column in an uploaded list of organisations.
type columnKind int

const (
	// otherColumn is a column that Tavolo does not recognize.
	otherColumn columnKind = iota
	nameColumn
	// addressColumn holds the e-mail address.
	addressColumn
	regionColumn
	residentsColumn
	// servesAreaColumn is a yes/no column. "Yes" means that the organisation is responsible for a geographic area.
	servesAreaColumn
)

// headingPrefixes lists the prefixes that identify the heading of each kind of column, in lower case and with letters
// only. Each list starts with the best prefix, so that "email" beats "address" in a table that has both headings.
var headingPrefixes = []struct {
	kind     columnKind
	prefixes []string
}{
	{servesAreaColumn, []string{"territor", "haunterritorio", "serveunterritorio", "servesaterritory", "servesterritory"}},
	{addressColumn, []string{
		"email", "mail", "indirizzoemail", "indirizzomail", "indirizzodiposta", "posta", "pec", "indirizzo", "address",
	}},
	{regionColumn, []string{"region"}}, // also matches the Italian "regione"
	{residentsColumn, []string{"resident", "abitanti", "popolazione", "population", "inhabitants"}},
	{nameColumn, []string{
		"nomed", "nameof", "dipartimento", "department", "organi", "denominazione", "nome", "name", "ente", "azienda",
	}},
}

// parseHeading returns the kind of column that a heading denotes, or otherColumn. A lower rank means a better match.
func parseHeading(heading string) (kind columnKind, rank int) {
	// A region or an e-mail address is data, not a heading.
	if _, isRegion := findRegion(heading); isRegion || strings.Contains(heading, "@") {
		return otherColumn, 0
	}

	lowerCaseLetters := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, heading)

	for _, candidate := range headingPrefixes {
		for i, prefix := range candidate.prefixes {
			if strings.HasPrefix(lowerCaseLetters, prefix) {
				return candidate.kind, i
			}
		}
	}

	return otherColumn, 0
}

// ReadList parses a spreadsheet of organisations to survey. Columns are recognized by their headings, which may come
// after a title. Without headings, the first cell is the name and the other cells are recognized by their content. If
// any row is invalid, it returns all problems and no organisations.
func ReadList(rows [][]string) (organisations []Listed, problems []ListProblem) {
	firstDataRow, columns := findHeadings(rows)
	seenNames := map[string]bool{}
	for i, row := range rows {
		if i < firstDataRow || strings.TrimSpace(strings.Join(row, "")) == "" {
			continue
		}

		organisation, fault, badCell := readRow(row, columns)
		normalizedName := strings.ToLower(strings.Join(strings.Fields(organisation.Name), " "))
		isTotalsRow := isTotal(normalizedName) && organisation.Address == "" && organisation.Region == ""
		if isTotalsRow {
			continue
		}
		if fault == "" && seenNames[normalizedName] {
			fault = NameTwice
		}
		seenNames[normalizedName] = true

		if fault != "" {
			problems = append(problems, ListProblem{Row: i, Name: organisation.Name, Found: badCell, Fault: fault})
			continue
		}
		organisations = append(organisations, organisation)
	}

	if len(problems) > 0 {
		return nil, problems
	}

	return organisations, nil
}

func isTotal(name string) bool {
	return slices.Contains([]string{"totale", "totali", "total", "totals"}, strings.TrimRight(name, " :"))
}

// findHeadings looks for the row of headings, which may follow a title and a few notes. It returns the index of the
// first data row and the kind of each column. If there are no headings, it returns 0 and nil.
func findHeadings(rows [][]string) (firstDataRow int, columns []columnKind) {
	const maxIntroRows, maxCellsPerIntroRow = 10, 2 // limits for the title and notes above the headings
	for i, row := range rows[:min(len(rows), maxIntroRows+1)] {
		if columns = readHeadings(row); len(columns) > 0 {
			return i + 1, columns
		}

		filledCells := 0
		for _, cell := range row {
			if strings.TrimSpace(cell) != "" {
				filledCells++
			}
		}

		if filledCells > maxCellsPerIntroRow || strings.Contains(strings.Join(row, ""), "@") {
			break
		}
	}

	return 0, nil
}

func readHeadings(row []string) []columnKind {
	type match struct{ index, rank int } // if several cells name the same kind of column, the lowest rank wins
	bestByKind := map[columnKind]match{}
	for i, cell := range row {
		kind, rank := parseHeading(cell)
		if kind == otherColumn {
			continue
		}
		if best, found := bestByKind[kind]; !found || rank < best.rank {
			bestByKind[kind] = match{index: i, rank: rank}
		}
	}

	if _, hasNameColumn := bestByKind[nameColumn]; !hasNameColumn || len(bestByKind) < 2 {
		return nil
	}

	columns := make([]columnKind, len(row))
	for kind, best := range bestByKind {
		columns[best.index] = kind
	}
	return columns
}

// readRow parses one spreadsheet row into an organisation. columns is empty if the table has no headings. An error in
// the name takes precedence; otherwise fault is the row's first error.
func readRow(row []string, columns []columnKind) (organisation Listed, fault ListFault, badCell string) {
	var parsed listRow
	for i, cell := range row {
		cell = strings.TrimSpace(strings.ReplaceAll(cell, "\u00a0", " ")) // non-breaking spaces
		var cellFault ListFault
		switch {
		case cell == "":
		case len(columns) == 0:
			cellFault = parsed.set(guessColumn(i, cell), cell)
		case i < len(columns) && columns[i] != otherColumn:
			cellFault = parsed.set(columns[i], cell)
		}
		if fault == "" && cellFault != "" {
			fault, badCell = cellFault, cell
		}
	}

	parsed.WithoutTerritory = parsed.servesAreaCell == "no"
	if parsed.servesAreaCell == "" {
		parsed.WithoutTerritory = parsed.Residents == 0
	}

	organisation = parsed.Listed
	populationIsMissing := parsed.servesAreaCell == "yes" && parsed.Residents == 0
	switch {
	case organisation.Name == "":
		return organisation, NameMissing, ""
	case strings.Contains(organisation.Name, "@"):
		return organisation, NameHasAddress, ""
	case fault == "" && populationIsMissing:
		return organisation, ResidentsMissing, ""
	}

	return organisation, fault, badCell
}

// listRow collects the values of one spreadsheet row, which describes an organisation, while its cells are parsed.
type listRow struct {
	Listed
	// servesAreaCell is the cell that says whether the organisation serves a geographic area: "yes", "no" or "".
	servesAreaCell string
}

func (r *listRow) set(kind columnKind, cell string) ListFault {
	var ok bool
	switch kind {
	case nameColumn:
		r.Name = cell
	case addressColumn:
		if r.Address = bareAddress(cell); !isAddress(r.Address) {
			return WrongAddress
		}
	case regionColumn:
		if r.Region, ok = findRegion(cell); !ok {
			return WrongRegion
		}
	case residentsColumn:
		const thousandsSeparators = ".," // both, because the table's language is unknown
		if r.Residents, ok = WholeNumber(cell, thousandsSeparators); !ok {
			return WrongResidents
		}
	case servesAreaColumn:
		if r.servesAreaCell = yesOrNo(cell); r.servesAreaCell == "" {
			return WrongTerritory
		}
	default:
		return UnknownCell
	}

	return ""
}

// guessColumn guesses what a cell means, from its position and content. It is used if an uploaded spreadsheet of
// organisations has no headings.
func guessColumn(cellIndex int, cell string) columnKind {
	_, isRegion := findRegion(cell)
	switch {
	case cellIndex == 0 && !isAddress(cell):
		return nameColumn
	case strings.Contains(cell, "@"):
		return addressColumn
	case yesOrNo(cell) != "": // there is only one yes/no column: "Is it responsible for a geographic area?"
		return servesAreaColumn
	case !strings.ContainsFunc(cell, unicode.IsLetter): // presumably a number: the population of that area
		return residentsColumn
	case isRegion:
		return regionColumn
	}

	return otherColumn
}

func findRegion(cell string) (string, bool) {
	region, ok := territory.Find(cell)
	return region.It, ok
}

func yesOrNo(cell string) string {
	switch strings.ToLower(cell) {
	case "sì", "si", "sí", "yes", "y", "x", "true", "vero":
		return "yes"
	case "no", "n", "false", "falso":
		return "no"
	}
	return ""
}

// addressPattern roughly matches an e-mail address. The people service validates addresses again.
var addressPattern = regexp.MustCompile(`^[^\s@<>,;:"()]+@[^\s@<>,;:"()]+\.[^\s@<>,;:"().]+$`)

func bareAddress(cell string) string {
	if _, bracketed, found := strings.Cut(cell, "<"); found && strings.HasSuffix(bracketed, ">") {
		cell = strings.TrimSuffix(bracketed, ">")
	}
	return strings.TrimPrefix(cell, "mailto:")
}

func isAddress(cell string) bool {
	return len(cell) <= maxAddressBytes && addressPattern.MatchString(cell)
}

// maxAddressBytes is the maximum length of an e-mail address (RFC 5321).
const maxAddressBytes = 254
