// Package signedfigures transfers the statistics of departments from one installation to another in a signed file.
//
// A file has figures by quarter and year (apiv1.SignedFigures). It names no person, group or session, and quotes only
// decisions that are public. Stored files of earlier versions are still read: version 2 has further figures, which the
// reader drops, and version 1 counts only with each department's answers to Table 3 of the national survey.
//
//	tavolo-figures/1                      the oldest version that can read the file
//	tavolo+3c98ef1d+Ac0f…                 public key of the sender
//	{"asOf": …, "departments": […]}       File
//
//	— tavolo PJjv…                        signature over the lines above (golang.org/x/mod/sumdb/note)
package signedfigures

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/readmodel/evidence"
)

const (
	// MaxVersion2Bytes is the size limit of a file. One department takes about 10 KB for each year.
	MaxVersion2Bytes = 32 << 20

	formatPrefix, formatVersion = "tavolo-figures/", 1
	contentVersion              = 3

	maxNameLength = 200 // bytes
)

// File is the content of a signed statistics file that one Tavolo installation sends to another. Unless Single is set,
// it covers all departments of the sending installation, and replaces that installation's previous files.
type File struct {
	// Version is 0 in a file of version 1. Sign sets it.
	Version int `json:"version,omitempty"`
	// Single marks the file of one department, which says nothing about the sender's other departments.
	Single bool `json:"single,omitempty"`
	// AsOf is the time at which the statistics were computed, by the sender's clock.
	AsOf time.Time `json:"asOf"`
	// Rules is the version of the rules by which the roles of service users were determined.
	Rules       string       `json:"rules"`
	Departments []Department `json:"departments"`

	// Key is the public key of the sender.
	Key string `json:"-"`
}

// Department has the statistics of one department.
type Department struct {
	// ID is the id of the department's workspace.
	ID   string `json:"id"`
	Name string `json:"name"`
	// Region is the code of the department's region, or free text.
	Region string `json:"region,omitempty"`
	// Figures counts only in version 1. Its keys are the definitions of service users, "users:strict" and "users:broad".
	Figures map[string]Figures `json:"figures,omitempty"`
	// Detail is nil in version 1.
	Detail *Detail `json:"detail,omitempty"`
}

// Figures is what a file of version 1 says about one department.
type Figures struct {
	// Table3 has the answers that the department would give to the national survey on the participation of service
	// users, derived from its recorded decisions. The survey published these questions in its Table 3.
	Table3 evidence.Answers `json:"table3"`
}

// Sign encodes f and signs it with key. It returns the complete text of the file.
func Sign(f File, key *logproof.Key) (string, error) {
	f.Version = contentVersion
	content, err := json.Marshal(f)
	if err != nil {
		return "", fmt.Errorf("encode department statistics as JSON: %w", err)
	}
	formatLine := formatPrefix + strconv.Itoa(formatVersion)
	return key.SignText(formatLine + "\n" + key.Public() + "\n" + string(content) + "\n")
}

// Open parses a file and verifies its signature against the public key in the file itself. The caller must check that
// it trusts that key. Errors have the code figures/unreadable, figures/newer-format or figures/unsigned.
func Open(text string) (file File, err error) {
	text = logproof.AsSigned(text)
	errUnreadable := decider.Refuse("figures/unreadable")
	formatLine, rest, _ := strings.Cut(text, "\n")
	versionText, hasPrefix := strings.CutPrefix(formatLine, formatPrefix)
	version, err := strconv.Atoi(versionText)

	switch {
	case !hasPrefix || err != nil || version < 1:
		return file, errUnreadable
	case version > formatVersion:
		return file, decider.Refuse("figures/newer-format")
	}

	publicKey, _, _ := strings.Cut(rest, "\n")
	verifiedText, err := logproof.OpenText(text, publicKey)
	if err != nil {
		return file, decider.Refuse("figures/unsigned")
	}

	content := strings.TrimPrefix(verifiedText, formatLine+"\n"+publicKey+"\n")
	if err := json.Unmarshal([]byte(content), &file); err != nil || !file.valid() {
		if file.Version > contentVersion {
			return File{}, decider.Refuse("figures/newer-format")
		}
		return File{}, errUnreadable
	}

	file.Key = publicKey
	return file, nil
}

func (f File) valid() bool {
	seen := map[string]bool{}
	for _, department := range f.Departments {
		tooLong := max(len(department.ID), len(department.Name), len(department.Region)) > maxNameLength
		if department.ID == "" || seen[department.ID] || tooLong {
			return false
		}
		if (f.Single || department.Detail != nil) && !idPattern.MatchString(department.ID) {
			return false
		}
		seen[department.ID] = true

		for _, figures := range department.Figures {
			if !validAnswers(figures.Table3) {
				return false
			}
		}
	}

	return !f.AsOf.IsZero() && len(f.Rules) <= maxNameLength && (!f.Single || len(f.Departments) == 1)
}

func validAnswers(answers evidence.Answers) bool {
	isEmptyOrValid := func(question, code string) bool { return code == "" || evidence.IsAnswer(question, code) }
	for i, area := range answers.Areas {
		if slices.Contains(answers.Areas[:i], area) || !evidence.IsAnswer("areas", area) {
			return false
		}
	}
	return isEmptyOrValid("role", answers.Role) && isEmptyOrValid("tools", answers.Tools) &&
		isEmptyOrValid("engages", answers.Engages)
}
