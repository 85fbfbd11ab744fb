package group

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

const peoplePerPage = 50

func buildPeopleTab(req groupRequest) (doc.Page, error) {
	view, err := req.loadGroup()
	if err != nil {
		return nil, err
	}
	return req.peoplePage(view.Group, req.http.URL, req.requestedPage().Number), nil
}

// splitMembers splits the current members of a group into individual people and organisations. An organisation joins a
// group to send delegates to it or to endorse its documents.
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

// peoplePage builds one page of the people tab. It lists the current user first and then the other people by name.
// Organisations follow on the last page.
func (s pageState) peoplePage(group *apiv1.InitiativeView, pageURL *url.URL, pageNumber uint32) listPage {
	names := doc.NewGroupPeople(s.Locale, group.GetParticipants())
	people, organisations := splitMembers(group)
	sortKey := func(member *apiv1.ParticipantView) string {
		if member.Participant == s.Me {
			return "" // sorts first
		}
		return strings.ToLower(names.Name(member.Participant))
	}
	if !s.isEvaluator { // evaluators see numbers instead of names, and the numbers are already sorted
		slices.SortStableFunc(people, func(a, b *apiv1.ParticipantView) int { return cmp.Compare(sortKey(a), sortKey(b)) })
	}

	pageCount := uint32(max(1, (len(people)+peoplePerPage-1)/peoplePerPage))
	pageNumber = min(max(1, pageNumber), pageCount)
	offset := int(pageNumber-1) * peoplePerPage
	peopleOnPage := people[offset:min(offset+peoplePerPage, len(people))]

	toRow := func(member *apiv1.ParticipantView) doc.Row { return s.memberRow(names, member) }
	pager := doc.NewPager(pageURL, &apiv1.ListExtent{Number: pageNumber, Pages: pageCount})
	page := listPage{
		Title: s.Say("page/tab-people"), Introduction: s.headCountText(len(people), group.GetSides()),
		Sections: []section{{Rows: mapRows(peopleOnPage, toRow), Pager: pager, Links: s.peopleLinks()}},
	}
	if len(organisations) > 0 && pageNumber == pageCount {
		rows := mapRows(organisations, toRow)
		page.Sections = append(page.Sections, section{Title: s.Say("page/group-organisations"), Rows: rows})
	}

	return page
}

// memberRow returns the row of one member. It shows the member's stakeholder group (constituency) only if the views
// service disclosed it to the current user.
func (s pageState) memberRow(people doc.People, member *apiv1.ParticipantView) doc.Row {
	row := doc.Row{Title: people.Name(member.Participant), Icon: "person"}

	// Show the name's initial instead of the icon, unless the name is replaced by an alias such as "Participant 3".
	for _, letter := range row.Title {
		if unicode.IsLetter(letter) && row.Title != people.Alias(member) {
			row.Icon, row.Initial = "", string(unicode.ToUpper(letter))
			break
		}
	}

	if member.Constituency != "" {
		row.Note = s.Constituency(member.Constituency)
	}
	if member.Participant == s.Me {
		row.Aside = s.Say("page/group-you")
	}
	if s.Facilitates {
		row.Href = s.address("/membership/" + member.Participant)
	}

	return row
}

// constituencyOrder is the display order of stakeholder groups; "psw" means peer support workers. Groups that are not
// listed come after these.
var constituencyOrder = []string{"user", "family", "psw", "professional"}

// headCountText formats the total number of members, followed by the number in each stakeholder group. Members who
// declared no stakeholder group come last.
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

	text := s.Say("page/group-people-n", "n", total) + "."
	for _, group := range slices.SortedStableFunc(slices.Values(stakeholderGroups), byRank) {
		text += " " + s.Constituency(group.Constituency) + ": " + doc.Itoa(group.People) + "."
	}
	return text
}

// peopleLinks returns the links below the list of people that the current user may follow.
func (s pageState) peopleLinks() (links []link) {
	if s.Facilitates {
		links = append(links, link{Text: s.Say("page/group-invite"), Href: s.address("/settings") + "#invite"})
	}
	links = append(links, s.pageLink("page/group-memberships", "/membership"))
	if s.canParticipate { // the page /readers lists the outside evaluators and what they have read
		links = append(links, link{Text: s.Say("page/group-evaluators"), Href: "/w/" + s.Workspace + "/readers"})
	}
	if s.isMember() { // a link for leaving the group
		links = append(links, s.pageLink("page/leave", "/membership/"+s.Me))
	}
	return links
}
