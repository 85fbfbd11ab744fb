// Package territory defines the Italian regions and their grouping into macro areas.
//
// There is no single grouping: the national survey of 2025 reports responses for five areas and coverage for three,
// and the two do not nest. Each grouping is therefore a named and versioned Partition. Two are built in (macro5 and
// macro3), and operators can add others in the same format. Every figure by area names its partition and version.
//
// Workspaces state their region as free text. Find accepts Italian and English names, common spellings, and the
// codes of the statistical office. The two autonomous provinces count as regions because they govern their own
// health services, but they lie within region 04.
package territory

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"tavolo/pkg/domain/decider"
)

// Region is an Italian region or autonomous province.
type Region struct {
	// Code is the national statistical office's code: 01 to 20 for the regions, and 21 and 22 for the two provinces.
	Code string `json:"code"`
	It   string `json:"it"`
	En   string `json:"en"`
	// Also lists the spellings by which the region is also known.
	Also []string `json:"also,omitempty"`
	// Within is set only if this entry is an autonomous province. It is the code of the surrounding region.
	Within string `json:"within,omitempty"`
}

// Area is a macro area of Italy: a group of regions, such as the North.
type Area struct {
	Code string `json:"code"`
	It   string `json:"it"`
	En   string `json:"en"`
	// Regions lists the codes of the area's regions. A province that is not listed belongs to the area of its region.
	Regions []string `json:"regions"`
}

// Partition is a division of all Italian regions into areas.
type Partition struct {
	// List is the name of this list of areas, such as "macro5" for the division of Italy into five macro areas.
	List    string `json:"list"`
	Version int    `json:"version"`
	Note    string `json:"note,omitempty"`
	Areas   []Area `json:"areas"`
}

// The names of the built-in partitions.
const (
	Macro5 = "macro5"
	Macro3 = "macro3"
)

//go:embed lists/*.json
var lists embed.FS

// regions lists all regions and autonomous provinces, sorted by code.
var regions = func() []Region {
	var list struct {
		Regions []Region `json:"regions"`
	}
	must(json.Unmarshal(readEmbedded("regions"), &list))
	return list.Regions
}()

// builtInPartitions holds the two divisions of Italy into macro areas that are embedded in the program.
var builtInPartitions = func() (divisions Partitions) {
	for _, name := range []string{Macro5, Macro3} {
		p, err := Parse(readEmbedded(name))
		must(err)
		divisions = append(divisions, p)
	}
	return divisions
}()

func readEmbedded(name string) []byte {
	data, err := lists.ReadFile("lists/" + name + ".json")
	must(err)
	return data
}

func must(err error) {
	if err != nil {
		panic("territory: load the embedded lists of regions and areas: " + err.Error())
	}
}

// Regions returns all regions and autonomous provinces.
func Regions() []Region { return slices.Clone(regions) }

// Find returns the region with the given name or code, if there is one. It ignores case, spaces and punctuation.
func Find(name string) (Region, bool) {
	want := normalise(name)
	if want == "" {
		return Region{}, false
	}

	matches := func(spelling string) bool { return normalise(spelling) == want }
	for _, r := range regions {
		if r.Code == want || matches(r.It) || matches(r.En) || slices.ContainsFunc(r.Also, matches) {
			return r, true
		}
	}

	return Region{}, false
}

// MaxInOneList is the number of departments that a page lists without dividing them.
const MaxInOneList = 12

// IsListedByRegion reports whether some departments are too many for one list, and lie in several regions. It takes the
// region of each, by name or code.
func IsListedByRegion(regionOfEach []string) bool {
	codes := map[string]bool{}
	for _, name := range regionOfEach {
		region, _ := Find(name)
		codes[region.Code] = true
	}
	return len(regionOfEach) > MaxInOneList && len(codes) > 1
}

func normalise(name string) string {
	name = strings.TrimPrefix(strings.ToLower(strings.TrimSpace(name)), "regione ")
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, name)
}

// Partitions lists the ways in which a server can divide Italy into macro areas.
type Partitions []*Partition

// PartitionsWith returns the built-in divisions of Italy into macro areas, followed by the extra divisions. It returns
// an error if two divisions have the same name (the field List).
func PartitionsWith(extra ...*Partition) (Partitions, error) {
	partitions := slices.Clone(builtInPartitions)
	for _, p := range extra {
		if _, isDuplicate := partitions.Named(p.List); isDuplicate {
			return nil, decider.Refuse("territory/list-twice", "list", p.List)
		}
		partitions = append(partitions, p)
	}

	return partitions, nil
}

// Named looks up a division of Italy into macro areas by its name (the field List). ok is false if there is none.
func (ps Partitions) Named(name string) (p *Partition, ok bool) {
	if i := slices.IndexFunc(ps, func(p *Partition) bool { return p.List == name }); i >= 0 {
		return ps[i], true
	}
	return nil, false
}

// codePattern matches valid names of partitions and codes of areas, which appear in URLs.
var codePattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,30}$`)

// Parse decodes and validates the JSON for a partition, which divides the Italian regions into areas. Each region,
// given by code or by name, must be in exactly one area.
func Parse(data []byte) (*Partition, error) {
	for i, line := range bytes.Split(data, []byte("\n")) {
		if !utf8.Valid(line) {
			return nil, decider.Refuse("territory/not-utf8", "line", strconv.Itoa(i+1))
		}
	}

	partition := &Partition{}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(partition); err != nil {
		return nil, parseError(err, data)
	}
	if name := partition.List; !codePattern.MatchString(name) || name == "region" {
		return nil, decider.Refuse("territory/list-name", "list", name)
	}
	if partition.Version < 1 {
		return nil, decider.Refuse("territory/no-version")
	}

	if err := partition.resolveRegions(); err != nil {
		return nil, err
	}

	return partition, nil
}

func (p *Partition) resolveRegions() error {
	isAssigned := map[string]bool{}
	for i, area := range p.Areas {
		isValidCode := codePattern.MatchString(area.Code) && area.Code != "unknown"
		if !isValidCode || area.It == "" || area.En == "" {
			return decider.Refuse("territory/area-incomplete", "number", strconv.Itoa(i+1))
		}

		for n, name := range area.Regions {
			region, ok := Find(name)
			if !ok && len(name) == 1 {
				region, ok = Find("0" + name) // spreadsheets drop the leading zero
			}
			if !ok {
				return decider.Refuse("territory/unknown-region", "region", name)
			}
			if isAssigned[region.Code] {
				return decider.Refuse("territory/region-twice", "region", region.Code)
			}

			area.Regions[n] = region.Code
			isAssigned[region.Code] = true
		}
	}

	for _, region := range regions {
		if !region.isCoveredBy(isAssigned) {
			return decider.Refuse("territory/region-missing", "region", region.Code)
		}
		if isAssigned[region.Code] && isAssigned[region.Within] { // a province, and also the region that contains it
			return decider.Refuse("territory/region-twice", "region", region.Code)
		}
	}

	return nil
}

func lineAt(data []byte, offset int64) string {
	offset = min(max(offset, 0), int64(len(data)))
	return strconv.Itoa(bytes.Count(data[:offset], []byte("\n")) + 1)
}

// unknownKeyPattern extracts the field name from encoding/json's error for an unknown field, which has no error type.
var unknownKeyPattern = regexp.MustCompile(`^json: unknown field "(.*)"$`)

func parseError(err error, data []byte) error {
	var syntaxErr *json.SyntaxError
	var typeErr *json.UnmarshalTypeError
	unknownKeyMatch := unknownKeyPattern.FindStringSubmatch(err.Error())
	switch { // an Offset from encoding/json points just past the mistake, hence the -1
	case unknownKeyMatch != nil:
		return decider.Refuse("territory/unknown-key", "key", unknownKeyMatch[1])
	case errors.As(err, &typeErr) && typeErr.Field != "":
		return decider.Refuse("territory/wrong-kind", "line", lineAt(data, typeErr.Offset-1), "key", typeErr.Field)
	case errors.As(err, &syntaxErr):
		return decider.Refuse("territory/not-json", "line", lineAt(data, syntaxErr.Offset-1))
	case errors.Is(err, io.ErrUnexpectedEOF):
		return decider.Refuse("territory/not-json", "line", lineAt(data, int64(len(data))-1))
	}

	return decider.Refuse("territory/unreadable")
}

// An autonomous province is covered by the region that contains it, and a region is covered by all of its autonomous
// provinces.
func (r Region) isCoveredBy(isListed map[string]bool) bool {
	if isListed[r.Code] || isListed[r.Within] {
		return true
	}

	provinceCount := 0
	for _, province := range regions {
		if province.Within == r.Code {
			if !isListed[province.Code] {
				return false
			}
			provinceCount++
		}
	}

	return provinceCount > 0
}

// Of returns the area that contains a region, given by name or code. It returns false if the region is unknown, or if
// its provinces are in different areas.
func (p *Partition) Of(name string) (Area, bool) {
	region, ok := Find(name)
	if !ok {
		return Area{}, false
	}

	for _, area := range p.Areas {
		isListed := map[string]bool{}
		for _, code := range area.Regions {
			isListed[code] = true
		}
		if region.isCoveredBy(isListed) {
			return area, true
		}
	}

	return Area{}, false
}
