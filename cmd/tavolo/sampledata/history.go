package sampledata

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// History configures sample data for one department whose public groups meet every month for several years. Each
// calendar year has the same meetings regardless of Years, so that histories of different lengths can be compared.
type History struct {
	// Years is how many years of sample data to generate. Groups is the number of working groups.
	Years, Groups int
	Seed          uint64
	// LastYear is the calendar year with which the history ends.
	LastYear int
	// Months is the number of monthly meetings that a group holds each year, starting in January. Zero means twelve.
	Months int
}

const (
	// HistoryWorkspace is the workspace id of the fictional department in the multi-year sample data (see History).
	HistoryWorkspace = "dsm-001"
	// DecisionsPerMeeting is the number of decisions in each meeting of a History. Each meeting also has one agenda
	// item without a decision.
	DecisionsPerMeeting = 3
)

// HistoryGroup returns the id of the nth working group in the multi-year sample data, such as "g01". n starts at 1.
func HistoryGroup(n int) string { return fmt.Sprintf("g%02d", n) }

// LastSession returns the full id of a group's last session, such as "g01:s2025-12". Groups are numbered from 1.
func (h History) LastSession(group int) string {
	return fmt.Sprintf("%s:s%d-%02d", HistoryGroup(group), h.LastYear, h.months())
}

func (h History) months() int { return cmp.Or(h.Months, 12) }

// Make generates the meetings of all groups, month by month. Each returned Initiative contains a single meeting.
//
// Each meeting assigns a task (an action item) and completes the previous task. The first meeting of each year also
// starts a jointly written document and runs a questionnaire.
func (h History) Make() (meetings []Initiative) {
	groups := make([]*historyGroup, h.Groups)
	for i := range groups {
		groups[i] = h.newGroup(i + 1)
	}

	for year := h.LastYear - h.Years + 1; year <= h.LastYear; year++ {
		for month := range h.months() {
			for _, group := range groups {
				meetings = append(meetings, Initiative{
					Workspace: HistoryWorkspace, ID: group.initiative.ID, Meetings: []Meeting{group.generateMeeting(year, month)},
				})
			}
		}
	}

	return meetings
}

// historyGroup is a working group in the multi-year sample data. It carries state from meeting to meeting.
type historyGroup struct {
	number     int
	seed       uint64
	initiative minutesfile.Initiative
	roster     roster

	// yearGenerator generates the meetings of the current calendar year. It is reseeded every January.
	yearGenerator *generator
	// meetingCount is the number of meetings generated so far. It is also the number of the latest task.
	meetingCount uint32
}

// Group 1 does strategic planning. The other groups cycle through topics, and each cycle gets a new zone number in the
// title.
func (h History) newGroup(groupNumber int) *historyGroup {
	initiative := minutesfile.Initiative{
		ID: HistoryGroup(groupNumber), Title: "Piano del dipartimento", Scope: minutesfile.ScopeStrategicPlanning,
		Stage: minutesfile.StageDesign,
	}
	if groupNumber > 1 {
		topicIndex := groupNumber - 2
		topic, zone := topics[topicIndex%len(topics)], topicIndex/len(topics)+1
		initiative.Title = fmt.Sprintf("%s, zona %d", topic.title, zone)
		initiative.Scope, initiative.Area = minutesfile.ScopeArea, topic.area
	}

	members := newRoster(department{}, rand.New(rand.NewPCG(h.Seed, uint64(groupNumber))))
	return &historyGroup{number: groupNumber, seed: h.Seed, initiative: initiative, roster: members}
}

// generateMeeting generates the group's meeting in the given month, where 0 is January.
func (group *historyGroup) generateMeeting(year, month int) Meeting {
	isJanuary := month == 0
	if isJanuary { // reseed, so that a year's meetings do not depend on earlier years
		secondSeed := uint64(year)<<32 | uint64(group.number) // gives each year and group its own random numbers
		group.yearGenerator = &generator{
			roster: group.roster, yearEnd: time.Date(year+1, 1, 1, 0, 0, 0, 0, time.UTC),
			rng: rand.New(rand.NewPCG(group.seed, secondSeed)),
		}
	}

	g := group.yearGenerator
	dayOfMonth := 3 + group.number%20 // spreads the groups over the month
	g.openedAt = time.Date(year, time.Month(month+1), dayOfMonth, 14, 0, 0, 0, time.UTC)
	g.closedAt = g.openedAt.Add(2 * time.Hour)
	file := &minutesfile.File{
		Format: minutesfile.Format, Initiative: group.initiative, Participants: g.chooseAttendees(isJanuary),
		Department: minutesfile.Department{ID: HistoryWorkspace, Name: "Dipartimento inventato", Region: "Umbria"},
		Session: minutesfile.Session{
			ID: g.openedAt.Format("s2006-01"), Kind: minutesfile.SessionMeeting, OpenedAt: g.openedAt, ClosedAt: g.closedAt,
		},
	}

	procedures := decisionCounts{decisive: 1, consulted: DecisionsPerMeeting - 1}.randomProcedures(department{}, g.rng)
	sessionNumber := year*100 + month // so that item ids begin with the year and the month
	meeting := g.fillMeeting(file, sessionNumber, procedures, 28*day)
	file.Items = append(file.Items, minutesfile.Item{
		ID: "i" + g.openedAt.Format("200601") + "-notizie", Title: "Notizie dal dipartimento", ProposedBy: director,
		Contributions: g.contributions(usersOnlySpeak),
	})

	if group.meetingCount == 0 { // no item can be proposed before the group exists
		meeting.Ahead = nil
	}
	group.meetingCount++
	meeting.Untold.Extras = &MeetingExtras{
		TaskNumber: group.meetingCount, TaskOwner: group.roster.users[0], IsFirstOfYear: isJanuary,
	}

	return meeting
}

// MeetingExtras describes what a meeting in the multi-year sample data does besides deciding. It assigns a task, and
// may start a shared document and a questionnaire.
type MeetingExtras struct {
	// TaskNumber numbers the task (action item) that the meeting assigns. It is 1 in a group's first meeting.
	TaskNumber uint32
	TaskOwner  string
	// IsFirstOfYear is true for a year's first meeting, which also creates a shared document and runs a questionnaire.
	IsFirstOfYear bool
}

func (w *MeetingExtras) importSteps(file *minutesfile.File, pseudonyms map[string]string) (steps []minutesfile.Step) {
	workspace, group, owner := file.Department.ID, file.Initiative.ID, pseudonyms[w.TaskOwner]
	at := timestamppb.New(file.Session.ClosedAt)

	// The first meeting makes the group public. Every later meeting completes the previous meeting's task.
	if w.TaskNumber == 1 {
		steps = append(steps, newStep("initiative", at,
			&commandv1.SetPublication{Workspace: workspace, Initiative: group, Public: true, WithPast: true}))
	} else {
		steps = append(steps, newStep("session", at, &commandv1.EndTask{
			Workspace: workspace, Initiative: group, Number: w.TaskNumber - 1, End: eventv1.TaskEnd_TASK_END_DONE,
		}))
	}

	dueDay := file.Session.ClosedAt.AddDate(0, 1, 0).Format(time.DateOnly)
	steps = append(steps, newStep("session", at, &commandv1.TakeTask{
		Workspace: workspace, Initiative: group, Session: group + ":" + file.Session.ID, Participant: owner,
		Text: clearText("Preparare gli inviti per il prossimo incontro"), Due: dueDay,
	}))
	if !w.IsFirstOfYear {
		return steps
	}

	year := file.Session.OpenedAt.Format("2006")
	document, questionnaire := group+":t"+year, group+":q"+year
	return append(steps,
		newStep("session", at, &commandv1.CreateJointDocument{
			Workspace: workspace, Jointdocument: document, Title: clearText("Obiettivi per il " + year),
		}),
		newStep("session", at, &commandv1.WritePassage{
			Workspace: workspace, Jointdocument: document, By: owner, Text: clearText("Ci incontriamo ogni mese."),
		}),
		newStep("session", at, &commandv1.OpenQuestionnaire{
			Workspace: workspace, Questionnaire: questionnaire, Title: clearText("Gli orari del " + year),
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
			ClosesAt: timestamppb.New(file.Session.ClosedAt.Add(7 * day)),
			Questions: []*commandv1.NewQuestion{{
				Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: clearText("Quando preferisci incontrarci?"),
				Options: []*commandv1.NewOption{{Title: clearText("Di mattina")}, {Title: clearText("Di pomeriggio")}},
			}, {
				Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: clearText("Che cosa cambieresti?"),
			}},
		}),
		newStep("session", at, &commandv1.SubmitAnswers{
			Workspace: workspace, Questionnaire: questionnaire, Respondent: owner,
			Answers: []*commandv1.GivenAnswer{
				{Question: "q1", Options: []string{"2"}, By: owner},
				{Question: "q2", Text: clearText("Farei una pausa a metà."), By: owner},
			},
		}),
		newStep("session", at, &commandv1.CloseQuestionnaire{Workspace: workspace, Questionnaire: questionnaire}),
	)
}
