package evaluation_test

import (
	"strconv"
	"testing"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func cite(s *Server, account, id, version string) (*peoplev1.Citation, error) {
	return Call(s, peoplecall.Cite, &peoplev1.CiteRequest{Account: account, Citation: &peoplev1.Citation{
		Id: id, Version: version, Departments: []*peoplev1.CitedDepartment{{Id: "dsm"}}, File: []byte("packed"),
	}})
}

func TestCitation_FirstOneStays(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)

	first := OK(cite(s, s.Join("link", "Ada").Account, "a", "2.0.0"))(t)
	s.AdvanceClock(time.Hour)
	WantEqual(t, "the same citation by Bruno", OK(cite(s, s.Join("link", "Bruno").Account, "a", "2.1.0"))(t), first)

	s.Restart()
	WantEqual(t, "the citation after a restart", Must(s, peoplecall.GetCitation, &peoplev1.CitationRequest{Id: "a"}), first)
	WantCode(t, Try(s, peoplecall.GetCitation, &peoplev1.CitationRequest{Id: "b"}), "citation/unknown")
}

func TestCitation_LimitIsPerAccountAndYear(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	ada, bruno := s.Join("link", "Ada").Account, s.Join("link", "Bruno").Account
	const limit, operator = 200, ""

	for n := range limit {
		OK(cite(s, ada, strconv.Itoa(n), ""))(t)
	}
	WantCode(t, ErrorOf(cite(s, ada, "one more", "")), "citation/too-many")
	WantCode(t, Try(s, peoplecall.GetCitation, &peoplev1.CitationRequest{Id: "one more"}), "citation/unknown")

	OK(cite(s, ada, "0", ""))(t)
	OK(cite(s, bruno, "of Bruno", ""))(t)
	OK(cite(s, operator, "of the operator", ""))(t)

	s.AdvanceClock(364 * 24 * time.Hour)
	WantCode(t, ErrorOf(cite(s, ada, "one more", "")), "citation/too-many")
	s.AdvanceClock(24 * time.Hour)
	OK(cite(s, ada, "one more", ""))(t)
}
