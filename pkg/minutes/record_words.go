package minutes

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Conversion of the texts around a decision between files and the record.

// documents links new documents to an item. It removes none, because an older file does not list later ones.
func (p *stepPlan) documents(x Item, path string) {
	for i, d := range x.Documents {
		if slices.ContainsFunc(p.recorded.Items[x.ID].Documents, func(was Document) bool { return was.URL == d.URL && was.Title == d.Title }) {
			continue
		}
		p.add(path+".documents["+strconv.Itoa(i)+"]", p.opened, &commandv1.Command{Of: &commandv1.Command_LinkAttachment{LinkAttachment: &commandv1.LinkAttachment{
			Workspace: p.ws(), Item: p.item(x.ID), Title: clearText(d.Title), Url: clearText(d.URL), By: p.pseudonym[d.By]}}})
	}
}

// recordItem records the texts and documents of an agenda item.
func (p *stepPlan) recordItem(n int) {
	path := "items[" + strconv.Itoa(n) + "]"
	p.wording(p.file.Items[n], path)
	p.documents(p.file.Items[n], path)
}

// recordRefusedItems records the refused items. It does not change known ones, because a later meeting may have
// admitted them.
func (p *stepPlan) recordRefusedItems() {
	for n, x := range p.file.Refused {
		if _, known := p.recorded.Items[x.ID]; !known {
			path := "refused_items[" + strconv.Itoa(n) + "]"
			p.wording(x, path)
			p.documents(x, path)
			p.refuseNewItem(x, path)
		}
	}
}

func (p *stepPlan) refuse(x Item, path string) {
	if x.RefusedBecause != "" {
		p.add(path+".refused_because", p.opened, &commandv1.Command{Of: &commandv1.Command_RefuseItem{
			RefuseItem: &commandv1.RefuseItem{Workspace: p.ws(), Item: p.item(x.ID), Reason: clearText(x.RefusedBecause)},
		}})
	}
}

// refuseNewItem refuses a new item that was not admitted later. It must run after the item's contributions and
// decisions, because a refused item accepts no more.
func (p *stepPlan) refuseNewItem(x Item, path string) {
	if _, known := p.recorded.Items[x.ID]; !known && x.AdmittedBecause == "" {
		p.refuse(x, path)
	}
}

// newDecision records a new decision with the reasons of its corrections and its disputes. The file does not have
// the versions before the corrections, so for these only the question is recorded.
func (p *stepPlan) newDecision(n, d int) {
	x := &p.file.Items[n]
	steps := withSources(p.decision(n, d), p.consulted(x, &x.Decisions[d]))
	if because := x.Decisions[d].CorrectedBecause; len(because) > 0 {
		p.steps = append(p.steps, steps[0])
		p.correct(n, d, steps, because)
	} else {
		p.steps = append(p.steps, steps...)
	}

	p.steps = append(p.steps, p.disputes(n, d)...)
}

// correct replaces the recorded decision by steps, once for each reason.
func (p *stepPlan) correct(n, d int, steps []Step, because []string) {
	for _, reason := range because {
		c := &commandv1.CorrectDecision{
			Workspace: p.ws(), Decision: p.decisionID(p.file.Items[n].Decisions[d].ID), Reason: clearText(reason),
		}
		for _, s := range steps {
			c.Steps = append(c.Steps, s.Command)
		}
		p.add(p.file.DecisionPath(n, d), p.opened, &commandv1.Command{Of: &commandv1.Command_CorrectDecision{CorrectDecision: c}})
	}
}

// itemOf returns an item with its texts, earlier titles, and the reasons for its refusal or admission.
func itemOf(i ItemRecord, refs map[string]string, open Open) Item {
	x := Item{
		ID: ownID(i.ID), Title: open(i.Title), ProposedBy: refs[i.ProposedBy], Documents: documentsOf(i.State, refs, open),
		RefusedBecause: open(i.RefusedBecause),
	}

	for _, w := range i.Wordings {
		if was := open(w.Title); was != "" {
			x.EarlierTitles = append(x.EarlierTitles, was)
		}
	}

	if i.Phase == item.Admitted {
		x.AdmittedBecause = open(i.Reason)
	}

	return x
}

// refusedItems returns the items that were refused during the session or its preparation. The record does not link
// refusals to a session. So an item refused while two sessions were being prepared belongs to both, and one refused
// outside any preparation belongs to none.
func (r *Record) refusedItems() (items []ItemRecord) {
	for _, x := range r.Items {
		if !x.RefusedAt.IsZero() && !slices.Contains(r.Session.Items, x.ID) && r.isDuringSession(x.RefusedAt) {
			items = append(items, x)
		}
	}
	return items
}

// isDuringSession reports whether a time lies between the announcement of the session and its end. Without a recorded
// end, the session lasts until the end of its day.
func (r *Record) isDuringSession(at time.Time) bool {
	s := r.Session
	if at.Before(s.PreparedAt) {
		return false
	}
	return !at.After(latest(s.OpenedAt, s.ClosedAt)) || s.ClosedAt.IsZero() && day(at) == day(s.OpenedAt)
}

// removeOutsiders removes references to people who are not participants of the session, as authors of documents,
// settlements and refused items. Listing them as participants would give them a role in the decisions.
func (f *File) removeOutsiders() {
	inside := map[string]bool{}
	for _, p := range f.Participants {
		inside[p.ID] = true
	}

	keep := func(id *string) {
		if !inside[*id] {
			*id = ""
		}
	}

	for i := range f.Refused {
		keep(&f.Refused[i].ProposedBy)
	}

	for _, x := range slices.Concat(f.Items, f.Refused) {
		for i := range x.Documents {
			keep(&x.Documents[i].By)
		}

		for _, d := range x.Decisions {
			for i := range d.Disputes {
				keep(&d.Disputes[i].ProposedBy)
				for j := range d.Disputes[i].EarlierProposals {
					keep(&d.Disputes[i].EarlierProposals[j].By)
				}
			}
		}
	}
}

func documentsOf(i *item.State, refs map[string]string, open Open) (all []Document) {
	for _, a := range i.Attachments {
		if d := (Document{Title: open(a.Title), URL: open(a.URL), By: refs[a.By]}); d.Title != "" && d.URL != "" {
			all = append(all, d)
		}
	}
	return all
}

// disputes records the disputes of a new decision.
func (p *stepPlan) disputes(n, d int) (steps []Step) {
	x, path := p.file.Items[n].Decisions[d], p.file.DecisionPath(n, d)
	ws, id := p.ws(), p.decisionID(x.ID)
	for i, q := range x.Disputes {
		raised := latest(q.At, p.file.end())
		proposed := latest(q.ProposedAt, raised)
		ended, who := timestamppb.New(latest(q.EndedAt, proposed)), p.pseudonym[q.By]

		add := func(at *timestamppb.Timestamp, c *commandv1.Command) {
			c.OccurredAt = at
			steps = append(steps, Step{path + ".disputes[" + strconv.Itoa(i) + "]", c})
		}

		add(timestamppb.New(raised), &commandv1.Command{Of: &commandv1.Command_ContestMinutes{
			ContestMinutes: &commandv1.ContestMinutes{Workspace: ws, Decision: id, By: who, Text: clearText(q.Text)},
		}})

		propose := func(at time.Time, by, text string) {
			add(timestamppb.New(at), &commandv1.Command{Of: &commandv1.Command_SettleDispute{SettleDispute: &commandv1.SettleDispute{Workspace: ws, Decision: id,
				By: p.pseudonym[by], Text: clearText(text), ContestedBy: who}}})
		}

		for _, e := range q.EarlierProposals {
			at := latest(e.At, raised)
			propose(at, e.By, e.Text)
			if e.Declined {
				add(timestamppb.New(at), &commandv1.Command{Of: &commandv1.Command_AnswerSettlement{
					AnswerSettlement: &commandv1.AnswerSettlement{Workspace: ws, Decision: id, By: who, Text: clearText(e.Answer)},
				}})
			}
		}

		if q.Proposal != "" || q.ProposedBy != "" {
			propose(proposed, q.ProposedBy, q.Proposal)
		}

		switch q.Ended {
		case DisputeAgreed, DisputeDeclined:
			add(ended, &commandv1.Command{Of: &commandv1.Command_AnswerSettlement{AnswerSettlement: &commandv1.AnswerSettlement{Workspace: ws, Decision: id, By: who,
				Agreed: q.Ended == DisputeAgreed, Text: clearText(q.Answer)}}})
		case DisputeTakenBack:
			add(ended, &commandv1.Command{Of: &commandv1.Command_WithdrawDispute{
				WithdrawDispute: &commandv1.WithdrawDispute{Workspace: ws, Decision: id, By: who, Text: clearText(q.Answer)},
			}})
		case DisputeLapsed:
			add(ended, &commandv1.Command{Of: &commandv1.Command_LapseDispute{LapseDispute: &commandv1.LapseDispute{Workspace: ws, Decision: id, ContestedBy: who}}})
		}
	}

	return steps
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// disputesOf returns the disputes about a decision in the order in which they were raised.
func disputesOf(d DecisionRecord, refs map[string]string, open Open) (all []Dispute) {
	for _, q := range slices.Concat(d.Settled, d.Disputes) {
		x := Dispute{By: refs[q.By], Text: open(q.Text), At: q.Since, ProposedBy: refs[q.ProposedBy], Proposal: open(q.Proposal), ProposedAt: q.ProposedAt, Answer: open(q.Answer), EndedAt: q.At}
		for _, e := range q.Earlier {
			x.EarlierProposals = append(x.EarlierProposals, Settlement{By: refs[e.By], Text: open(e.Text), At: e.At, Declined: e.Declined, Answer: open(e.Answer)})
		}

		switch {
		case !q.At.IsZero():
			if x.Ended = disputeEnd(q); x.Ended == DisputeTakenBack {
				x.Answer = open(q.How)
			}
		case q.Declined:
			x.Ended = DisputeDeclined
		}

		all = append(all, x)
	}

	slices.SortStableFunc(all, func(a, b Dispute) int { return a.At.Compare(b.At) })
	return all
}

// disputeEnd returns how a dispute ended. Older records lack the reason; it then counts as taken back.
func disputeEnd(q decision.Dispute) DisputeEnd {
	return cmp.Or(DisputeEnd(Word(q.End)), DisputeTakenBack)
}

// Explain gives the corrections of decisions that state no reason this one.
func Explain(steps []Step, reason string) {
	for _, s := range steps {
		if c := s.Command.GetCorrectDecision(); c != nil && c.Reason == nil {
			c.Reason = clearText(reason)
		}
	}
}
