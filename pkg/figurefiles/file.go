// Package figurefiles passes figures of departments from one machine to another in a signed file.
//
// A file has the median role of each department and its answers to the survey's Table 3, over its whole record. It has
// no person, group, session or decision, and no number of them.
//
//	tavolo-figures/1                      format
//	tavolo+3c98ef1d+Ac0f…                 public key of the sender
//	{"asOf": …, "departments": […]}       File
//
//	— tavolo PJjv…                        signature over the lines above (golang.org/x/mod/sumdb/note)
package figurefiles

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	// MaxBytes limits a file. One department takes about 400 bytes.
	MaxBytes = 1 << 20

	formatPrefix, format = "tavolo-figures/", 1

	maxNameLength = 200 // bytes
)

// File has the figures of a sender's departments. A department that is no longer in its file no longer counts.
type File struct {
	// AsOf is the time of the figures, by the sender's clock.
	AsOf time.Time `json:"asOf"`
	// Rules is the version of the role rules.
	Rules       string       `json:"rules"`
	Departments []Department `json:"departments"`

	// Key is the public key of the sender.
	Key string `json:"-"`
}

// Department has the figures of one department.
type Department struct {
	// ID is the id of its workspace, Region the code of its region or what the department wrote.
	ID     string `json:"id"`
	Name   string `json:"name"`
	Region string `json:"region,omitempty"`
	// Figures has the figures for each view of the users: users:strict and users:broad.
	Figures map[string]Figures `json:"figures"`
}

// Figures are those of one department for one view of the users.
type Figures struct {
	// Median is the median role over all decisions. Empty: too few decisions.
	Median role.Role        `json:"median,omitempty"`
	Table3 evidence.Answers `json:"table3"`
}

// NewFigures takes the figures of one department from its row of the role ledger and from its own Table 3.
func NewFigures(row *apiv1.LedgerRow, table *apiv1.GetTable3Response) Figures {
	f := Figures{Table3: answers(table)}
	if !row.TooFew {
		f.Median = role.Role(row.Role)
	}
	return f
}

func answers(table *apiv1.GetTable3Response) evidence.Answers {
	x := evidence.Answers{TooFew: table.TooFew > 0, Silent: table.Silent > 0}
	for _, r := range table.Rows {
		if r.GetEvidenced().GetN() == 0 {
			continue
		}

		switch r.Item {
		case "role":
			x.Role = r.Option
		case "tools":
			x.Tools = r.Option
		case "engages":
			x.Engages = r.Option
		case "areas":
			x.Areas = append(x.Areas, r.Option)
		}
	}

	return x
}

// Sign returns the text of a file.
func Sign(f File, key *history.Key) (string, error) {
	content, err := json.MarshalIndent(f, "", " ")
	if err != nil {
		return "", err
	}
	return key.SignText(formatPrefix + strconv.Itoa(format) + "\n" + key.Public() + "\n" + string(content) + "\n")
}

// Open verifies the text of a file with the public key in it. Refusals: figures/unreadable, figures/newer-format,
// figures/unsigned.
func Open(text string) (f File, err error) {
	unreadable := decider.Refuse("figures/unreadable")
	first, rest, _ := strings.Cut(text, "\n")
	written, named := strings.CutPrefix(first, formatPrefix)
	version, err := strconv.Atoi(written)

	switch {
	case !named || err != nil || version < 1:
		return f, unreadable
	case version > format:
		return f, decider.Refuse("figures/newer-format")
	}

	key, _, _ := strings.Cut(rest, "\n")
	signed, err := history.OpenText(text, key)
	if err != nil {
		return f, decider.Refuse("figures/unsigned")
	}

	content := strings.TrimPrefix(signed, first+"\n"+key+"\n")
	if json.Unmarshal([]byte(content), &f) != nil || !f.valid() {
		return File{}, unreadable
	}

	f.Key = key
	return f, nil
}

// valid reports whether the file has only answers that the survey has, and each department once.
func (f File) valid() bool {
	seen := map[string]bool{}
	for _, d := range f.Departments {
		if d.ID == "" || seen[d.ID] || len(d.ID) > maxNameLength || len(d.Name) > maxNameLength ||
			len(d.Region) > maxNameLength {
			return false
		}
		seen[d.ID] = true
		for _, x := range d.Figures {
			if x.Median != "" && !evidence.IsAnswer("role", string(x.Median)) || !valid(x.Table3) {
				return false
			}
		}
	}

	return !f.AsOf.IsZero()
}

func valid(x evidence.Answers) bool {
	is := func(item, code string) bool { return code == "" || evidence.IsAnswer(item, code) }
	for i, area := range x.Areas {
		if !evidence.IsAnswer("areas", area) || slices.Contains(x.Areas[:i], area) {
			return false
		}
	}
	return is("role", x.Role) && is("tools", x.Tools) && is("engages", x.Engages)
}
