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
	// UnknownCell is the error for a spreadsheet cell whose meaning cannot be guessed, and is not given by a heading.
	UnknownCell ListFault = "unknown"
	// OnlyName means that a row has nothing but a name, unlike the rest of the list. It may be a title or a note.
	OnlyName ListFault = "only-name"
	// NameColumnMissing means that no heading is a known one for the organisation's name.
	NameColumnMissing ListFault = "no-name-column"
	// HeadingTwice means that two headings fit the same kind of column equally well. Name and Found are these headings.
	HeadingTwice ListFault = "heading-twice"
	// PartOfResidents means that the only heading about residents may count a part of them. Found is that heading.
	PartOfResidents ListFault = "part-of-residents"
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

// knownHeadings has the patterns of headings, in lower case and with letters only. If two headings give the same kind of
// column, the earlier pattern wins, so that "E-mail" beats "Indirizzo".
var knownHeadings = []struct {
	kind    columnKind
	pattern *regexp.Regexp
}{
	{addressColumn, regexp.MustCompile(`email|^mail|^indirizzo(mail|diposta)|^postaelettronica$`)},
	{addressColumn, regexp.MustCompile(`^(posta|pec|indirizzopec)`)},
	{addressColumn, regexp.MustCompile(`^(indirizzo|address)`)},
	{residentsColumn, allResidentsPattern},
	{residentsColumn, regexp.MustCompile(residentsExpr)},
	{servesAreaColumn, regexp.MustCompile(`^(haun|serveun|servesa?)?territor`)},
	{regionColumn, regexp.MustCompile(`^region`)},
	// This matches only a whole heading, because "Nome direttore" is not the organisation's name.
	{nameColumn, regexp.MustCompile(`^(nome|name|denominazione|ragionesociale)$|^((nome|denominazione)(del|dell|della)?` +
		`|nameof(the)?)?(dipartiment[oi](disalutementale)?|dsm|organizzazion[ei]|ent[ei]|aziend[ae](sanitari[ae])?` +
		`|struttur[ae]|associazion[ei]|(department|organi[sz]ation)(s|name)?)$`)},
	{nameColumn, otherOrganisationPattern},
}

const residentsExpr = `(resident[eis]|abitanti|popolazione|population|inhabitants)`

var (
	// allResidentsPattern matches "N. residenti al 2025", but not "Residenti minori".
	allResidentsPattern = regexp.MustCompile(`^(n|nr|num|numero|number|di|of|tot|total[ei]?|bacino)*` + residentsExpr +
		`+(tot|total[ei]?|al|nel|in|anno|gennaio|dicembre|dati|fonte|istat|censimento|n|servit[ai]|served|diriferimento` +
		`|(del)?(territorio|bacino))*$`)
	// agesPattern matches the ages in a heading such as "Popolazione 0-17" or "Residenti 65+", but no date.
	agesPattern = regexp.MustCompile(`[<>≥≤+]|(^|\s|\()\d{1,2} ?[-–] ?\d{1,3}($|\s|\))`)
	// otherOrganisationPattern matches a heading that names the organisation only if no better one does.
	otherOrganisationPattern = regexp.MustCompile(`^(asl|ausl|ulss|asp|asst|csm|servizio|centro|cooperativa|istituto|service)` +
		`(disalutementale|diappartenenza|diriferimento|diurno)?$`)
	// numberOrPlacePattern matches the heading of a column that only numbers the rows, or says where they are.
	numberOrPlacePattern = regexp.MustCompile(`^(n|nr|num|numero|no|id|cod|codice|code|progressivo|prov|provincia|città|city)?$`)
)

// parseHeading returns the kind of column that a heading denotes, or otherColumn. A lower rank means a better match.
func parseHeading(heading string) (kind columnKind, rank int) {
	letters := lowerCaseLetters(heading)
	for i, known := range knownHeadings {
		if known.pattern.MatchString(letters) {
			return known.kind, i
		}
	}
	return otherColumn, 0
}

func lowerCaseLetters(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}

// ReadList parses a spreadsheet of organisations to survey. Columns are recognized by their headings, which may come
// after a title. Without headings, the first cell is the name and the other cells are recognized by their content. If
// any row is invalid, it returns all problems and no organisations.
func ReadList(rows [][]string) (organisations []Listed, problems []ListProblem) {
	var columns []columnKind
	headingRow := findHeadingRow(rows)
	if headingRow >= 0 {
		var problem *ListProblem
		if columns, problem = readHeadings(rows[headingRow]); problem != nil {
			problem.Row = headingRow
			return nil, []ListProblem{*problem}
		}
	}

	hasOnlyName := func(row []string) bool {
		organisation, fault, _ := readRow(row, columns)
		return fault == "" && organisation == Listed{Name: organisation.Name, WithoutTerritory: true} &&
			!slices.ContainsFunc(row, func(cell string) bool { return yesOrNo(cell) != "" })
	}
	hasOnlyNames := !slices.ContainsFunc(rows[headingRow+1:], func(row []string) bool {
		return countFilled(row) > 0 && !hasOnlyName(row)
	})
	seenNames := map[string]bool{}
	for i, row := range rows {
		if i <= headingRow || countFilled(row) == 0 {
			continue
		}

		organisation, fault, badCell := readRow(row, columns)
		normalizedName := strings.ToLower(strings.Join(strings.Fields(organisation.Name), " "))
		isTotalsRow := isTotal(normalizedName) && organisation.Address == "" && organisation.Region == ""
		if isTotalsRow {
			continue
		}
		kindAsHeading, _ := parseHeading(organisation.Name)
		if hasOnlyName(row) && (!hasOnlyNames || kindAsHeading == nameColumn) {
			fault = OnlyName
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
	firstWord, _, _ := strings.Cut(name, " ")
	return slices.Contains([]string{"totale", "totali", "total", "totals"}, strings.TrimRight(firstWord, ":"))
}

func countFilled(row []string) (count int) {
	for _, cell := range row {
		if strings.TrimSpace(cell) != "" {
			count++
		}
	}
	return count
}

// findHeadingRow returns the index of the first row with two known headings, or -1. The row may follow a title and a few
// notes, but no e-mail address.
func findHeadingRow(rows [][]string) int {
	const maxIntroRows, maxCellsPerIntroRow = 10, 2
	for i, row := range rows[:min(len(rows), maxIntroRows+1)] {
		if strings.Contains(strings.Join(row, ""), "@") {
			break
		}

		knownCells := 0
		for _, cell := range row {
			_, isRegion := findRegion(cell) // "Regione Umbria" is data
			if kind, _ := parseHeading(cell); kind != otherColumn && !isRegion {
				knownCells++
			}
		}

		if knownCells >= 2 {
			return i
		}
		if countFilled(row) > maxCellsPerIntroRow {
			break
		}
	}

	return -1
}

// readHeadings returns the kind of each column, or the problem if the headings leave a doubt.
func readHeadings(row []string) ([]columnKind, *ListProblem) {
	isHeading := func(word string) func(string) bool {
		return func(cell string) bool { return strings.EqualFold(strings.TrimSpace(cell), word) }
	}
	hasSurnames := slices.ContainsFunc(row, isHeading("cognome"))

	columns := make([]columnKind, len(row))
	for rank, known := range knownHeadings {
		if slices.Contains(columns, known.kind) {
			continue
		}

		for i, heading := range row {
			isFirstName := hasSurnames && isHeading("nome")(heading)
			if kind, headingRank := parseHeading(heading); kind != known.kind || headingRank != rank || isFirstName {
				continue
			}
			if earlier := slices.Index(columns, known.kind); earlier >= 0 {
				return nil, &ListProblem{Name: row[earlier], Found: heading, Fault: HeadingTwice}
			}
			columns[i] = known.kind
		}
	}

	if names := slices.Index(columns, nameColumn); names < 0 || mayNamePeople(row, columns, names) {
		return nil, &ListProblem{Fault: NameColumnMissing}
	}
	if i := slices.Index(columns, residentsColumn); i >= 0 && !countsAllResidents(row[i]) {
		return nil, &ListProblem{Found: row[i], Fault: PartOfResidents}
	}
	return columns, nil
}

func countsAllResidents(heading string) bool {
	return allResidentsPattern.MatchString(lowerCaseLetters(heading)) && !agesPattern.MatchString(heading)
}

// mayNamePeople reports whether a column "Nome" may have the contact persons, because another column may have their
// organisations: an unknown one before it, or one such as "ASL".
func mayNamePeople(headings []string, columns []columnKind, names int) bool {
	if heading := lowerCaseLetters(headings[names]); heading != "nome" && heading != "name" {
		return false
	}

	for i, heading := range headings {
		letters := lowerCaseLetters(heading)
		isUnknownBefore := i < names && columns[i] == otherColumn && !numberOrPlacePattern.MatchString(letters)
		if isUnknownBefore || otherOrganisationPattern.MatchString(letters) {
			return true
		}
	}
	return false
}

// readRow parses one spreadsheet row into an organisation. columns is empty if the table has no headings. An error in
// the name takes precedence; otherwise fault is the row's first error.
func readRow(row []string, columns []columnKind) (organisation Listed, fault ListFault, badCell string) {
	var parsed listRow
	for i, cell := range row {
		cell = strings.Join(strings.Fields(cell), " ") // also replaces line breaks and non-breaking spaces
		var cellFault ListFault
		switch {
		case cell == "":
		case len(columns) == 0:
			cellFault = parsed.set(guessColumn(i, cell), cell)
		case i < len(columns) && columns[i] != otherColumn:
			cellFault = parsed.set(columns[i], cell)
		case isAddress(cell) && !slices.Contains(columns, addressColumn): // no invitation would be sent
			cellFault = UnknownCell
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
	switch strings.ToLower(strings.TrimRight(cell, "'’`.")) { // people who cannot type "SÌ" write "SI'"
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
