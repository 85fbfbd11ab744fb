package group

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

const peoplePerPage = 50

func buildPeopleTab(req groupRequest) (doc.Page, error) {
	view, err := req.loadGroup()
	if err != nil {
		return nil, err
	}

	if req.isEvaluator {
		return req.peopleInCounts(view.Group), nil
	}

	var access *apiv1.ListGrantsResponse
	if req.Facilitates {
		access, err = rpc.ListGrants.Call(req.http.Context(), req.http.API,
			&apiv1.ListGrantsRequest{Workspace: req.Workspace, Initiative: req.groupID})
		if err != nil {
			return nil, err
		}
	}

	readers, err := req.http.LoadReaders(req.http.Context(), req.groupID)
	if err != nil {
		return nil, err
	}

	page := req.peoplePage(view.Group, access, req.http.URL, req.requestedPage().Number)
	named := section{Title: req.Say("page/readers-who"), Rows: req.readerRows(readers)}
	switch {
	case named.Rows == nil:
	case req.Facilitates: // she comes for the members
		page.Sections = append(page.Sections, named)
	default:
		page.Sections[0].Title = req.Say("page/readers-members")
		page.Sections = slices.Insert(page.Sections, 0, named)
	}
	return page, nil
}

func (s pageState) readerRows(readers *apiv1.ReadersView) (rows []doc.Row) {
	add := func(names []string, rightKey string) {
		for _, name := range names {
			rows = append(rows, doc.Row{Title: cmp.Or(name, s.Say("page/somebody")), Icon: "person", Note: s.Say(rightKey)})
		}
	}

	add(readers.GetFacilitators(), "page/person-facilitates")
	add(readers.GetAdministrators(), "page/readers-administers")
	return rows
}

func (s pageState) peopleInCounts(group *apiv1.InitiativeView) listPage {
	total := 0
	for _, side := range group.GetSides() {
		total += int(side.People)
	}

	evaluation := tabs.Links{Workspace: s.Workspace}.With("initiative", s.groupID)
	return listPage{
		Title: s.Say("page/tab-people"), Introduction: s.headCountText(total, group.GetSides()),
		Sections: []section{{Links: []link{{Text: s.Say("page/group-people-roles"), Href: evaluation.Page(tabs.People)}}}},
	}
}

func splitMembers(group *apiv1.InitiativeView) (people, organisations []*apiv1.ParticipantView) {
	for _, member := range doc.Members(group.GetParticipants()) {
		if isOrganisation := member.Delegation != nil; isOrganisation {
			organisations = append(organisations, member)
		} else {
			people = append(people, member)
		}
	}
	return people, organisations
}

func (s pageState) peoplePage(
	group *apiv1.InitiativeView, access *apiv1.ListGrantsResponse, pageURL *url.URL, pageNumber uint32,
) listPage {
	names := doc.NewGroupPeople(s.Locale, group.GetParticipants())
	people, organisations := splitMembers(group)
	sortKey := func(member *apiv1.ParticipantView) string {
		if member.Participant == s.Me {
			return "" // sorts first
		}
		return strings.ToLower(names.Name(member.Participant))
	}
	slices.SortStableFunc(people, func(a, b *apiv1.ParticipantView) int { return cmp.Compare(sortKey(a), sortKey(b)) })

	pageCount := uint32(max(1, (len(people)+peoplePerPage-1)/peoplePerPage))
	pageNumber = min(max(1, pageNumber), pageCount)
	offset := int(pageNumber-1) * peoplePerPage
	peopleOnPage := people[offset:min(offset+peoplePerPage, len(people))]

	toRow := func(member *apiv1.ParticipantView) doc.Row {
		return s.memberRow(names, member, site.AccountOf(group, access.GetGrants(), member.Participant))
	}
	pager := doc.NewPager(pageURL, &apiv1.ListExtent{Number: pageNumber, Pages: pageCount})
	page := listPage{
		Title: s.Say("page/tab-people"), Introduction: s.headCountText(len(people), group.GetSides()),
		Sections: []section{{Rows: mapRows(peopleOnPage, toRow), Pager: pager, Links: s.peopleLinks()}},
	}
	if len(site.Readers(access.GetGrants())) > 0 {
		page.Sections[0].Links = append(page.Sections[0].Links, s.pageLink("page/reader-list", "/people/readers"))
	}
	if !s.Facilitates {
		page.Introduction += " " + s.Say("page/group-invited-readers")
	}
	if s.Facilitates && !s.hasEnded {
		page.Introduction += " " + s.Say("page/person-open")
		page.PrimaryButton = link{Text: s.Say("page/person-add"), Href: s.address("/people/new")}
		page.Sections = slices.Insert(page.Sections, 0, s.facilitatorSection(access))
	}
	for _, person := range group.GetParticipants() {
		hasLeft := person.MembershipEnd != nil && person.MergedInto == ""
		if hasLeft && site.AccountOf(group, access.GetGrants(), person.Participant).GetWholeWorkspace() {
			page.Introduction += " " + s.Say("page/person-still-reads", "name", names.Name(person.Participant))
		}
	}
	if len(organisations) > 0 && pageNumber == pageCount {
		rows := mapRows(organisations, toRow)
		page.Sections = append(page.Sections, section{Title: s.Say("page/group-organisations"), Rows: rows})
	}
	if guests := doc.Members(group.GetGuests()); s.Facilitates && len(guests) > 0 && pageNumber == pageCount {
		guestNames := doc.NewGroupPeople(s.Locale, guests)
		rows := mapRows(guests, func(guest *apiv1.ParticipantView) doc.Row {
			return doc.Row{Title: guestNames.Name(guest.Participant), Icon: "person", Href: s.address("/people/" + guest.Participant)}
		})
		page.Sections = append(page.Sections, section{Title: s.Say("page/guest-list"), Rows: rows})
	}

	return page
}

func (s pageState) facilitatorSection(access *apiv1.ListGrantsResponse) section {
	links := []link{
		{Text: s.Say("page/group-invite"), Href: s.address("/settings") + "#invite"},
		s.pageLink("page/private", "/people/sides"),
	}
	if len(access.GetReturning()) > 0 {
		links = append(links, s.pageLink("page/waiting", ""))
	}
	return section{Links: links}
}

// memberRow returns the row of one member. A facilitator reads sides on other pages, because neighbours see this one.
func (s pageState) memberRow(people doc.People, member *apiv1.ParticipantView, account *apiv1.GrantLine) doc.Row {
	row := doc.Row{Title: people.Name(member.Participant), Icon: "person"}

	// Show the name's initial instead of the icon, unless the name is replaced by an alias such as "Participant 3".
	for _, letter := range row.Title {
		if unicode.IsLetter(letter) && row.Title != people.Alias(member) {
			row.Icon, row.Initial = "", string(unicode.ToUpper(letter))
			break
		}
	}

	if s.Facilitates {
		row.Href, row.Aside = s.address("/people/"+member.Participant), s.memberState(member, account)
	} else if member.Constituency != "" {
		row.Note = s.Constituency(member.Constituency)
	}
	if member.Participant == s.Me {
		row.Aside = s.Say("page/group-you")
	}

	return row
}

func (s pageState) memberState(member *apiv1.ParticipantView, account *apiv1.GrantLine) string {
	switch {
	case account.GetGrant() >= apiv1.Grant_GRANT_FACILITATE:
		return s.Say("page/person-facilitates")
	case awaitsPrivateQuestion(member):
		return s.Say("page/person-open-questions")
	case member.OrganisationKind() == "" && !account.GetHasDevice():
		return s.Say("page/person-without-phone")
	}
	return ""
}

// awaitsPrivateQuestion leaves out the name in the minutes, which OpenQuestions counts, because that is asked in the room.
func awaitsPrivateQuestion(member *apiv1.ParticipantView) bool {
	isUnasked := func(code string) bool {
		return slices.ContainsFunc(member.Consents, func(c *eventv1.ConsentStated) bool { return c.Consent == code && c.Unasked })
	}
	lacksSide := member.OpenQuestions > 1 || member.OpenQuestions == 1 && !isUnasked(initiative.NameInMinutes)
	answersResearch := func(c *eventv1.ConsentStated) bool { return c.Consent == initiative.Research && !c.Unasked }
	return lacksSide || member.OrganisationKind() == "" && !slices.ContainsFunc(member.Consents, answersResearch)
}

// constituencyOrder is the display order of stakeholder groups; "psw" means peer support workers. Groups that are not
// listed come after these.
var constituencyOrder = []string{"user", "family", "psw", "professional"}

func (s pageState) headCountText(total int, stakeholderGroups []*apiv1.SideView) string {
	rank := func(group *apiv1.SideView) int {
		if group.Constituency == "" {
			return len(constituencyOrder) + 1
		}
		if i := slices.Index(constituencyOrder, group.Constituency); i >= 0 {
			return i
		}
		return len(constituencyOrder) // custom groups follow the standard ones
	}
	byRank := func(a, b *apiv1.SideView) int { return rank(a) - rank(b) }

	var text strings.Builder
	text.WriteString(s.Say("page/group-people-n", "n", total) + ".")
	for _, group := range slices.SortedStableFunc(slices.Values(stakeholderGroups), byRank) {
		text.WriteString(" " + s.Constituency(group.Constituency) + ": " + doc.Itoa(group.People) + ".")
	}
	return text.String()
}

func (s pageState) peopleLinks() (links []link) {
	links = append(links, s.pageLink("page/group-memberships", "/membership"))
	if s.canParticipate {
		links = append(links, link{Text: s.Say("page/group-evaluators"), Href: "/w/" + s.Workspace + "/readers"})
	}
	if s.isMember() {
		links = append(links, s.pageLink("page/leave", "/membership/"+s.Me))
	}
	return links
}
