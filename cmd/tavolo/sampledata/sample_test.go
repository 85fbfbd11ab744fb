package sampledata_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// sealed stands for texts that the people service would have encrypted.
var sealed = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}}

// department is the record of a department with its timeline.
type department struct {
	*evidencetest.Record
	timeline *evidencetest.Timeline
}

// recordYear applies the minutes of a year, with what they omit, as the ledger would. Ids serve as pseudonyms.
func recordYear(t interface{ Fatalf(string, ...any) }, year []sampledata.Initiative) []department {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	var order []string
	folds, timelines := map[string]map[aggregate.Key]*aggregate.Aggregate{}, map[string]*evidencetest.Timeline{}
	seq := uint64(0)

	for _, initiative := range year {
		if folds[initiative.Workspace] == nil {
			order = append(order, initiative.Workspace)
			folds[initiative.Workspace] = map[aggregate.Key]*aggregate.Aggregate{}
			timelines[initiative.Workspace] = &evidencetest.Timeline{}
		}

		aggregates := folds[initiative.Workspace]
		load := func(k aggregate.Key) (*aggregate.Aggregate, error) {
			if aggregates[k] == nil {
				aggregates[k] = aggregate.New(k)
			}
			return aggregates[k], nil
		}

		for _, meeting := range initiative.Meetings {
			data, err := json.Marshal(meeting.File)
			if err != nil {
				t.Fatalf("encode minutes: %v", err)
			}

			file, err := minutesfile.Parse("made.json", data)
			if err != nil {
				t.Fatalf("parse minutes: %v", err)
			}

			ids := map[string]string{"": ""}
			for _, p := range file.Participants {
				ids[p.ID] = p.ID
			}

			for _, step := range meeting.Weave(minutesfile.Steps(file, alreadyRecorded(file, aggregates), ids), ids) {
				if a := step.Command.GetAmendProposal(); a != nil {
					a.Text = sealed
				}
				if r := step.Command.GetReportUnloggedDecision(); r != nil {
					r.Text = sealed
				}

				step.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
				_, key, err := aggregate.TargetOf(step.Command)
				if err != nil {
					t.Fatalf("find aggregate: %v", err)
				}

				a, _ := load(key)
				events, err := aggregate.Decide(a, step.Command, load, now)
				if err != nil {
					t.Fatalf("decide %s of %s: %v", step.Path, file.Session.ID, err)
				}
				if len(events) == 0 {
					continue
				}

				commit := &eventv1.Commit{
					Id: "c", Aggregate: string(key.Kind), AggregateId: key.ID, Version: a.Version + 1,
					RecordedAt: timestamppb.New(now), Schema: 1, Events: events, Actor: step.Command.Actor,
				}
				seq++
				if err := a.Apply(seq, commit); err != nil {
					t.Fatalf("apply commit: %v", err)
				}

				for _, e := range events {
					timelines[initiative.Workspace].Note(key, decider.Fact{Commit: commit.Id, Event: e, Seq: seq})
				}
			}
		}
	}

	var records []department
	for _, workspace := range order {
		aggregates := slices.Collect(maps.Values(folds[workspace]))
		records = append(records, department{evidencetest.NewRecord(workspace, now, aggregates), timelines[workspace]})
	}

	return records
}

// alreadyRecorded returns the parts of a file that the views would report as recorded.
func alreadyRecorded(file *minutesfile.File, aggregates map[aggregate.Key]*aggregate.Aggregate) *minutesfile.Recorded {
	recorded := &minutesfile.Recorded{Members: map[string]minutesfile.Member{}, Items: map[string]minutesfile.Item{}}
	for key, a := range aggregates {
		switch {
		case key.Kind == aggregate.Workspace:
			recorded.Department = &file.Department
		case key.Kind == aggregate.Initiative && key.ID == file.Initiative.ID:
			recorded.Initiative = &file.Initiative
			for _, p := range file.Participants {
				if _, enrolled := a.Initiative.LookUpMember(p.ID); enrolled {
					recorded.Members[p.ID] = minutesfile.Member{
						Participant: p.ID, Name: p.Name, Constituency: p.Constituency, EmployedByDepartment: p.EmployedByDepartment,
					}
				}
			}
		case key.Kind == aggregate.Item && a.Version > 0:
			for _, item := range file.Items {
				if key.ID == file.Initiative.ID+":"+item.ID {
					recorded.Items[item.ID] = minutesfile.Item{Title: item.Title, ProposedBy: item.ProposedBy}
				}
			}
		}
	}

	return recorded
}

func TestMake_DepartmentsReachIntendedRoles(t *testing.T) {
	t.Parallel()

	decidertest.Few(t, 15, func(t *rapid.T) {
		n := rapid.IntRange(1, 2).Draw(t, "departments")
		roles := sampledata.Roles{
			None: rapid.IntRange(0, 2).Draw(t, "none"), Consultative: rapid.IntRange(0, 2).Draw(t, "consultative"),
			Decisive: rapid.IntRange(0, 2).Draw(t, "decisive"), Other: rapid.IntRange(0, 1).Draw(t, "other"),
		}
		total := roles.None + roles.Consultative + roles.Decisive + roles.Other
		if total == 0 {
			roles.Other, total = 1, 1
		}

		n *= total // so that the proportion is exact
		year := sampledata.Year{Departments: n, Decisions: n * rapid.IntRange(sampledata.LeastPerDepartment, 24).Draw(t, "each"),
			Seed: rapid.Uint64().Draw(t, "seed"), Calendar: 2025, Roles: roles}

		decisions := 0
		var departments []evidence.Department
		for _, r := range recordYear(t, year.Make()) {
			decisions += len(r.Decisions)
			departments = append(departments, r.Department(evidence.Strict, time.Time{}, time.Time{}))
			page := r.Reading(nil).PeriodData(evidence.Strict, time.Time{}, time.Time{}, r.AsOf).FirstPage(r.AsOf)
			if own := page.Rows[2].Roles.Cases(); own < role.LeastIncluded {
				t.Errorf("a department has %d small agreements, want a row of them", own)
			}
		}

		table, err := evidence.Table3(departments, n, 0)
		if err != nil {
			t.Fatal(err)
		}

		for r, want := range map[role.Role]int{
			role.None: roles.None, role.Consultative: roles.Consultative, role.Decisive: roles.Decisive, role.Other: roles.Other,
		} {
			if got := evidencetest.RoleRow(table, r).Evidenced; got.Part*total != want*n || got.Whole != n {
				t.Errorf("departments with role %s: %d of %d, want %d of %d", r, got.Part, got.Whole, want, total)
			}
		}

		if decisions != year.Decisions {
			t.Errorf("%d decisions, want %d", decisions, year.Decisions)
		}
	})
}

func TestMake_ProposesEachItemOnce(t *testing.T) {
	t.Parallel()

	ahead := 0
	year := sampledata.Year{Departments: 61, Decisions: 20000, Seed: 1, Calendar: 2025, Roles: sampledata.Survey}
	for _, initiative := range year.Make() {
		seen, enrolled := map[string]bool{}, map[string]bool{}
		for _, meeting := range initiative.Meetings {
			for _, proposal := range meeting.Ahead {
				ahead++
				inOrder := !proposal.Decided.Before(proposal.Proposed) && !proposal.Decided.After(meeting.File.Session.OpenedAt)
				if seen[proposal.Item] || !inOrder {
					t.Errorf("%s %s: got %+v, want a new item, proposed and then decided before the session",
						initiative.Workspace, initiative.ID, proposal)
				}
				if !enrolled[proposal.By] {
					t.Errorf("%s %s: proposer %s is not yet enrolled", initiative.Workspace, initiative.ID, proposal.By)
				}
				seen[proposal.Item] = true
			}

			for _, p := range meeting.File.Participants {
				enrolled[p.ID] = true
			}

			for _, item := range meeting.File.Items {
				seen[item.ID] = true
			}
		}
	}

	if ahead == 0 {
		t.Error("got no item proposed before a session, want some")
	}
}

func TestMake_IsDeterministic(t *testing.T) {
	t.Parallel()

	write := func(seed uint64) []byte {
		year := sampledata.Year{Departments: 3, Decisions: 90, Seed: seed, Calendar: 2025, Roles: sampledata.Survey}
		data, err := json.Marshal(year.Make())
		if err != nil {
			t.Fatal(err)
		}
		return data
	}

	if !bytes.Equal(write(1), write(1)) {
		t.Error("the same seed gave different years, want equal ones")
	}
	if bytes.Equal(write(1), write(2)) {
		t.Error("two seeds gave the same year, want different ones")
	}
}

// smallYear is a year that contains every kind of decision.
var smallYear = sampledata.Year{Departments: 12, Decisions: 1200, Seed: 1, Calendar: 2025, Roles: sampledata.Survey}

// The sample must contain every reason and every finding that an auditor would look for.
func TestMake_ContainsAllReasonsAndFindings(t *testing.T) {
	t.Parallel()

	reasons, findings, amended, viewsDiffer := map[role.Reason]int{}, map[evidence.Code]int{}, 0, 0
	for _, record := range recordYear(t, smallYear.Make()) {
		for _, d := range record.Decisions {
			roles := map[string]role.Role{}
			for _, judgement := range role.Judge(record.Case(d)) {
				reasons[judgement.Reason]++
				roles[judgement.Who] = judgement.Role
			}
			if roles[evidence.Strict] != roles[evidence.Broad] {
				viewsDiffer++
			}

			if len(d.Decision.Amendments) == 1 && d.Decision.ConsentRound == 2 &&
				d.Decision.Outcome == eventv1.Outcome_OUTCOME_ADOPTED {
				amended++
			}
		}

		for _, f := range record.Findings(record.timeline, time.Time{}, time.Time{}) {
			findings[f.Code]++
		}
	}

	if amended == 0 {
		t.Error("got no decision by consent that was amended and adopted in a second round, want some")
	}
	if viewsDiffer == 0 {
		t.Error("the strict and the broad view agree on every decision, want some to differ")
	}

	for _, want := range []role.Reason{
		role.BindingVote, role.ByConsent, role.DelegatedPower, role.ThroughDelegate, role.AdviceGiven, role.AdviceAdopted,
		role.NeedsRatification, role.TokenVote, role.UnverifiedConsensus, role.Overridden, role.ProxyOutOfConstituency,
		role.VoiceOnly, role.ObjectionDismissed, role.ImplementationRefused, role.InformedOnly, role.Silent, role.Absent,
		role.NotInvited, role.NoDecision, role.NoRule,
	} {
		if reasons[want] == 0 {
			t.Errorf("reasons = %v, want %s among them", reasons, want)
		}
	}

	// These findings occur only in meetings held on devices, or after a correction of minutes or of their rule.
	live := []string{
		string(evidence.Rewritten), "entered_by_staff", "arrival_tipped", "vote_cancelled", "vote_repeated", "closed_early",
		string(evidence.AnswerLate), string(evidence.PeopleRemoved), string(evidence.RequestUnsent),
		"reply_missing", string(evidence.Relabelled), string(evidence.SideChanged), string(evidence.AttendanceCorrected),
		string(evidence.AnswerChanged), string(evidence.OutcomeChanged), string(evidence.OutcomeDiffers),
		string(evidence.SideCorrected),
	}

	for _, want := range evidence.Codes {
		if findings[want] == 0 && !slices.Contains(live, string(want)) {
			t.Errorf("findings = %v, want %s among them", findings, want)
		}
	}
}
