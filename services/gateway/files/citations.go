package files

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Citation is a table that the people service stores for good, so that it can be cited. Neither table that can be cited
// counts people, so the list of published counts (package publishedcounts) has no part in it.
type Citation struct{ *peoplev1.Citation }

// Path returns the address of the citation's page.
func (c Citation) Path() string { return "/citations/" + c.Id }

// FilePath returns the address of the file that the checksum covers.
func (c Citation) FilePath() string { return "/v1/citations/" + c.Id + "/table.csv" }

// Name is short enough to say aloud: the department or the territory, the day, and the start of the checksum.
func (c Citation) Name() string {
	subject := c.Departments[0].Id
	if c.Table == export.Table3 {
		subject = strings.ReplaceAll(c.Place, "/", "-") + "-" + c.Table
		subject = strings.TrimPrefix(subject, wholeCountry+"-") // the country may have departments of only one region
	}
	return subject + "-" + italy.Day(c.KnownAt.AsTime()) + "-" + c.Sha256[:8]
}

// Title names the department, or the territory with its number of departments.
func (c Citation) Title(lang string) string {
	if c.Table != export.Table3 {
		return c.Departments[0].Name
	}
	count := export.LabelsFor("place/departments", "n", strconv.Itoa(len(c.Departments)))
	return export.Labels{It: c.PlaceIt, En: c.PlaceEn}.In(lang) + " " + count.In(lang)
}

// Reference returns the sentence for a list of references. base is the server's address.
func (c Citation) Reference(base, lang string) string {
	return catalogue.Sentence("evidence/citation", lang, map[string]string{
		"department": c.Title(lang), "day": italy.Day(c.KnownAt.AsTime()), "name": c.Name(), "rules": c.Rules,
		"address": base + c.Path(),
	})
}

// Content returns the cited file. It fails rather than return other bytes than those of the checksum.
func (c Citation) Content() ([]byte, error) {
	var content []byte
	unpacked, err := gzip.NewReader(bytes.NewReader(c.File))
	if err == nil {
		content, err = io.ReadAll(unpacked)
	}
	if err != nil || checksum(content) != c.Sha256 {
		return nil, decider.Refuse("citation/damaged")
	}
	return content, nil
}

func checksum(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

func (c Citation) localDepartments() (ids []string) {
	for _, department := range c.Departments {
		if department.SignedAt == nil && !department.Erased {
			ids = append(ids, department.Id)
		}
	}
	return ids
}

// ReadCitation returns a stored citation, and logs the access. It asks the views nothing, so it also works while they
// are rebuilt.
func (fl *Files) ReadCitation(ctx context.Context, id string) (Citation, error) {
	if !access.CallerFrom(ctx).Authenticated() {
		return Citation{}, decider.Refuse("account/signed-out")
	}

	stored, err := bus.Call(ctx, fl.Conn, peoplecall.GetCitation, &peoplev1.CitationRequest{Id: id})
	if err != nil {
		return Citation{}, err
	}

	citation := Citation{stored}
	departments := citation.localDepartments()
	if !fl.readsFigures(ctx, departments) {
		return Citation{}, decider.Refuse("citation/not-permitted")
	}

	request := &apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{Departments: departments}}
	fl.logDownload(ctx, request, citation.Table+".csv")
	return citation, nil
}

// readsFigures reports whether the caller may read the figures of all these whole departments. Without any, a citation
// has only departments of other servers, for which the right to one department is enough.
func (fl *Files) readsFigures(ctx context.Context, departments []string) bool {
	reads := func(id string) bool { return fl.API.Permit(ctx, &apiv1.ListRoleLedgerRequest{Workspace: id}) == nil }
	if len(departments) > 0 {
		return !slices.ContainsFunc(departments, func(id string) bool { return !reads(id) })
	}

	const wholeServer = ""
	return reads(wholeServer) || slices.ContainsFunc(access.CallerFrom(ctx).Memberships, func(m *apiv1.Membership) bool {
		return reads(m.Workspace)
	})
}

func (fl *Files) serveCitedFile(w http.ResponseWriter, r *http.Request) error {
	citation, err := fl.ReadCitation(r.Context(), r.PathValue("citation"))
	if err != nil {
		return err
	}
	content, err := citation.Content()
	if err != nil {
		return err
	}

	reply.SetAttachment(w, citation.Name(), "csv")
	reply.WriteBytes(w, http.StatusOK, TypeCSV, content)
	return nil
}
