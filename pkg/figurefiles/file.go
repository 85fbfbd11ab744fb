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
	"fmt"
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

	formatPrefix, formatVersion = "tavolo-figures/", 1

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
	// ID is the id of its workspace, Region the code of its region or a free text.
	ID     string `json:"id"`
	Name   string `json:"name"`
	Region string `json:"region,omitempty"`
	// Figures has the figures for each view of the users: users:strict and users:broad.
	Figures map[string]Figures `json:"figures"`
}

// Figures holds the figures of one department for one view of the users.
type Figures struct {
	// Median is the median role over all decisions. Empty: too few decisions.
	Median role.Role        `json:"median,omitempty"`
	Table3 evidence.Answers `json:"table3"`
}

// NewFigures takes the figures of one department from its row of the role ledger and from its own Table 3.
func NewFigures(row *apiv1.LedgerRow, table *apiv1.GetTable3Response) Figures {
	f := Figures{Table3: table3Answers(table)}
	if !row.TooFew {
		f.Median = role.Role(row.Role)
	}
	return f
}

func table3Answers(table *apiv1.GetTable3Response) evidence.Answers {
	answers := evidence.Answers{TooFew: table.TooFew > 0, Silent: table.Silent > 0}
	for _, row := range table.Rows {
		if row.GetEvidenced().GetN() == 0 {
			continue
		}

		switch row.Item {
		case "role":
			answers.Role = row.Option
		case "tools":
			answers.Tools = row.Option
		case "engages":
			answers.Engages = row.Option
		case "areas":
			answers.Areas = append(answers.Areas, row.Option)
		}
	}

	return answers
}

// Sign returns the text of a file.
func Sign(f File, key *history.Key) (string, error) {
	content, err := json.MarshalIndent(f, "", " ")
	if err != nil {
		return "", fmt.Errorf("encode figures: %w", err)
	}
	return key.SignText(formatPrefix + strconv.Itoa(formatVersion) + "\n" + key.Public() + "\n" + string(content) + "\n")
}

// Open verifies the text of a file with the public key in it. Refusals: figures/unreadable, figures/newer-format,
// figures/unsigned.
func Open(text string) (file File, err error) {
	unreadable := decider.Refuse("figures/unreadable")
	firstLine, rest, _ := strings.Cut(text, "\n")
	versionText, hasPrefix := strings.CutPrefix(firstLine, formatPrefix)
	version, err := strconv.Atoi(versionText)

	switch {
	case !hasPrefix || err != nil || version < 1:
		return file, unreadable
	case version > formatVersion:
		return file, decider.Refuse("figures/newer-format")
	}

	key, _, _ := strings.Cut(rest, "\n")
	signed, err := history.OpenText(text, key)
	if err != nil {
		return file, decider.Refuse("figures/unsigned")
	}

	content := strings.TrimPrefix(signed, firstLine+"\n"+key+"\n")
	if err := json.Unmarshal([]byte(content), &file); err != nil || !file.valid() {
		return File{}, unreadable
	}

	file.Key = key
	return file, nil
}

// valid reports whether the file has only answers that the survey has, and each department once.
func (f File) valid() bool {
	seen := map[string]bool{}
	for _, department := range f.Departments {
		tooLong := max(len(department.ID), len(department.Name), len(department.Region)) > maxNameLength
		if department.ID == "" || seen[department.ID] || tooLong {
			return false
		}
		seen[department.ID] = true

		for _, figures := range department.Figures {
			validMedian := figures.Median == "" || evidence.IsAnswer("role", string(figures.Median))
			if !validMedian || !validAnswers(figures.Table3) {
				return false
			}
		}
	}

	return !f.AsOf.IsZero()
}

func validAnswers(answers evidence.Answers) bool {
	valid := func(item, code string) bool { return code == "" || evidence.IsAnswer(item, code) }
	for i, area := range answers.Areas {
		if !evidence.IsAnswer("areas", area) || slices.Contains(answers.Areas[:i], area) {
			return false
		}
	}
	return valid("role", answers.Role) && valid("tools", answers.Tools) && valid("engages", answers.Engages)
}
