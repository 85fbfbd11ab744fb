package markedtext

import (
	"net/url"
	"strings"

	"tavolo/pkg/text/usertext"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// This file converts between a Text and its form in the API.

// FromRuns returns a text as its writer marked it, without control characters and without links that lead to no web
// page. It does not know which name a nickname stands for; Names.Accept does.
func FromRuns(runs []*commandv1.TextRun) Text {
	return accept(runs, func(string) string { return anyName })
}

// Accept is FromRuns for a text of this group.
func (n *Names) Accept(runs []*commandv1.TextRun) Text {
	return accept(runs, func(person string) string { return n.byID[person].NameKey })
}

func accept(runs []*commandv1.TextRun, nameKeyOf func(person string) string) (t Text) {
	for _, sent := range runs {
		run := Run{
			Typed: withoutReserved(usertext.Text(sent.Text)), IsName: sent.Name != nil, NotAName: sent.NotAName && sent.Name == nil,
			Style: Style{Bold: sent.Bold, KeptOut: sent.KeptOut, Link: webAddress(sent.Link)},
		}
		isListed := map[string]bool{}
		for _, person := range sent.Name.GetParticipants() {
			if person != "" && !isListed[person] {
				run.People, isListed[person] = append(run.People, person), true
			}
		}
		if sent.Name.GetNickname() && len(run.People) > 0 {
			run.NicknameFor = nameKeyOf(run.People[0])
		}
		t = t.addJoiningNames(run)
	}
	return t
}

func webAddress(link string) string {
	address, err := url.Parse(link)
	if err != nil || address.Scheme != "http" && address.Scheme != "https" || address.Host == "" ||
		link != withoutReserved(link) || strings.ContainsFunc(link, usertext.IsControl) {
		return ""
	}
	return link
}

// Runs returns t for a writer who may read all of its names.
func (t Text) Runs() (runs []*commandv1.TextRun) {
	for _, run := range t {
		sent := &commandv1.TextRun{
			Text: run.Typed, NotAName: run.NotAName, Bold: run.Style.Bold, Link: run.Style.Link, KeptOut: run.Style.KeptOut,
		}
		if run.IsName {
			sent.Name = &commandv1.NameMark{Participants: run.People, Nickname: run.NicknameFor != ""}
		}
		runs = append(runs, sent)
	}
	return runs
}
