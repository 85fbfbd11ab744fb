package manualcoding

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/decisions"
)

// A sample is defined entirely by its URL: ?n=20&seed=…&who=…&knownAt=…, with optional from and to. The parameters are
// the size, the random seed, the definition of service users, the time as of which the event log is read, and the
// period. So two evaluators who open the same URL judge the same decisions, and Tavolo's judgements never change.
// Without these parameters the page offers to draw a new sample.

const (
	// maxFormBytes is the maximum size of a submitted form on the evaluator's pages.
	maxFormBytes = 64 << 10
	// seedBytes is the size of the random seed that selects a sample's decisions. It encodes to eight characters, which
	// are unpredictable but short enough to read aloud.
	seedBytes = 6
	// maxSeedLength is the maximum length of the URL parameter "seed".
	maxSeedLength = 40
	// readModelLag is subtracted from the current time to get the instant that a new sample is based on. A query about
	// the last two seconds would have to wait for the read models to catch up.
	readModelLag = 3 * time.Second
)

// parseSample returns a nil sample if the URL has no seed. It does not load the sample's decisions.
func parseSample(r *site.Request) (*DecisionSample, int, error) {
	query := r.URL.Query()
	if !query.Has("seed") {
		return nil, 0, nil
	}

	size, sizeErr := strconv.Atoi(query.Get("n"))
	knownAt, timeErr := time.Parse(time.RFC3339, query.Get("knownAt"))
	sample := &DecisionSample{
		Workspace: r.Workspace(), UserDefinition: query.Get("who"), Seed: query.Get("seed"),
		From: query.Get("from"), To: query.Get("to"), KnownAt: timestamppb.New(knownAt),
		ItalianDays: query.Get("days") == "it",
	}
	isBadDay := func(day string) bool {
		_, err := time.Parse(time.DateOnly, day)
		return day != "" && err != nil
	}

	var badParameter string
	switch {
	case sizeErr != nil || size < 1 || size > maxSampleSize:
		badParameter = "n"
	case timeErr != nil:
		badParameter = "knownAt"
	case sample.UserDefinition != evidence.Strict && sample.UserDefinition != evidence.Broad:
		badParameter = "who"
	case isBadDay(sample.From):
		badParameter = "from"
	case isBadDay(sample.To):
		badParameter = "to"
	case len(sample.Seed) > maxSeedLength:
		badParameter = "seed"
	}
	if badParameter != "" {
		return nil, 0, decider.Refuse("gateway/bad-parameter", "parameter", badParameter)
	}

	sample.Query = sample.encode(size)
	return sample, size, nil
}

func (s *DecisionSample) encode(size int) string {
	query := url.Values{
		"n": {strconv.Itoa(size)}, "seed": {s.Seed}, "who": {s.UserDefinition}, "knownAt": {files.FormatTime(s.KnownAt)},
	}
	for name, day := range map[string]string{"from": s.From, "to": s.To} {
		if day != "" {
			query.Set(name, day)
		}
	}
	if s.ItalianDays && s.From+s.To != "" {
		query.Set("days", "it")
	}
	return query.Encode()
}

func (s *DecisionSample) draw(r *site.Request, size int) error {
	request := &apiv1.ListRolesRequest{Workspace: s.Workspace, Who: s.UserDefinition, AsOf: s.KnownAt, KnownAt: s.KnownAt}
	zone := italy.Zone
	if !s.ItalianDays { // stored codes belong to the sample that their id drew
		zone = time.UTC
	}
	if day, err := time.ParseInLocation(time.DateOnly, s.From, zone); err == nil {
		request.From = timestamppb.New(day)
	}
	if day, err := time.ParseInLocation(time.DateOnly, s.To, zone); err == nil {
		request.To = timestamppb.New(day.AddDate(0, 0, 1)) // s.To is inclusive, and request.To is exclusive
	}
	list, err := rpc.Queries{API: r.API}.ListRoles(r.Context(), request)
	if err != nil {
		return err
	}

	var candidateIDs []string
	candidatesByID := map[string]SampledDecision{}
	isForServiceUsers := func(computed *apiv1.Judgement) bool { return computed.Who == s.UserDefinition }
	for _, decision := range list.Decisions {
		if i := slices.IndexFunc(decision.Roles, isForServiceUsers); i >= 0 {
			id := decision.Initiative + ":" + decision.Session + ":" + decision.Id
			candidateIDs = append(candidateIDs, id)
			candidatesByID[id] = SampledDecision{
				ID: id, Question: feedv1.Wording(decision), Computed: decision.Roles[i], summary: decision.Summary,
			}
		}
	}

	s.Population = len(candidateIDs)
	for _, id := range evidence.SampleDecisions(candidateIDs, s.Seed, size) {
		s.Decisions = append(s.Decisions, candidatesByID[id])
	}

	return nil
}

// addJudgements copies the evaluators' stored judgements to the sample's decisions. Until the current evaluator has
// finished the sample, it also hides the roles that Tavolo computed, so that they cannot bias the evaluator.
func (s *DecisionSample) addJudgements(stored *peoplev1.CodingResponse) {
	s.Finished = stored.GetOwn().GetFinishedAt() != nil
	// Each element holds all judgements of one evaluator. The current evaluator comes first.
	workByEvaluator := append([]*peoplev1.Coding{stored.GetOwn()}, stored.GetOthers()...)

	for i := range s.Decisions {
		decision := &s.Decisions[i]
		isAboutDecision := func(entry *peoplev1.Coded) bool { return entry.Decision == decision.ID }
		for _, evaluatorWork := range workByEvaluator {
			var judgement ManualJudgement
			if j := slices.IndexFunc(evaluatorWork.GetCoded(), isAboutDecision); j >= 0 {
				judgement = ManualJudgement{Role: evaluatorWork.Coded[j].Role, Reason: evaluatorWork.Coded[j].Reason}
			}
			decision.Judgements = append(decision.Judgements, judgement)
		}

		if !s.Finished {
			decision.Computed = nil
		}
	}
}

func (s *DecisionSample) indexOfDecision(id string) int {
	return slices.IndexFunc(s.Decisions, func(decision SampledDecision) bool { return decision.ID == id })
}

// loadSample fails unless the caller is an evaluator. The sample is nil if the URL defines none.
func loadSample(r *site.Request) (sample *DecisionSample, departmentName string, err error) {
	if err := site.RequireEvaluator(r); err != nil {
		return nil, "", err
	}
	sample, size, err := parseSample(r)
	if err != nil {
		return nil, "", err
	}

	department, err := site.LoadDepartment(r) // department is not nil, even on error
	departmentName = department.Id
	if department.Name != "" {
		departmentName = export.DepartmentName(department)
	}
	if err != nil || sample == nil {
		return nil, departmentName, err
	}

	if err := sample.draw(r, size); err != nil {
		return nil, "", err
	}
	savedJudgements, err := r.API.CallPeople(r.Context(), peoplecall.Coding, &peoplev1.CodingRequest{
		Account: r.Caller().Account, Workspace: sample.Workspace, Sample: sample.Query,
	})
	sample.addJudgements(savedJudgements)

	return sample, departmentName, err
}

// sampleStep contains everything that is needed to render the evaluator's current step in judging a sample.
type sampleStep struct {
	// sample is nil if no sample has been drawn yet.
	sample         *DecisionSample
	departmentName string
	// decisionID selects the decision to show. If it is "", the first decision without a judgement is shown.
	decisionID string
	// problem and rejectedInput are the error message and the values of a rejected form.
	problem       string
	rejectedInput ManualJudgement
}

func showSample(r *site.Request) error {
	sample, departmentName, err := loadSample(r)
	if err != nil {
		return err
	}
	step := sampleStep{sample: sample, departmentName: departmentName, decisionID: r.URL.Query().Get("decision")}
	return step.show(r)
}

func (s sampleStep) show(r *site.Request) error {
	status := http.StatusOK
	if s.problem != "" {
		status = http.StatusUnprocessableEntity
	}

	if s.sample == nil || len(s.sample.Decisions) == 0 {
		if s.sample != nil { // the sample's period has no decisions
			s.problem = cmp.Or(s.problem, r.Say("page/coding-nothing"))
		}
		ownSamples, err := loadStartedSamples(r)
		if err != nil {
			return err
		}
		return r.Show(status, startPage(r.Locale(), r.Workspace(), s.departmentName, s.problem, ownSamples))
	}
	if s.sample.Finished {
		return r.Show(status, resultPage(r.Locale(), *s.sample, s.departmentName))
	}

	index := s.sample.indexOfDecision(s.decisionID)
	if index < 0 {
		index = max(0, s.sample.firstUnjudged()) // 0 if all are judged
	}
	decision := s.sample.Decisions[index]

	input, participation, err := loadDecisionToJudge(r, s.sample, decision.ID)
	if err != nil {
		return err
	}
	// loadDecisionToJudge bypasses the access log, so write the entry here.
	r.API.LogRead(r.Context(), &apiv1.GetDecisionRequest{Workspace: r.Workspace(), Decision: decision.ID})

	formValues := cmp.Or(s.rejectedInput, decision.Judgements[currentEvaluator])
	return r.Show(status, decisionPage(r.Locale(), *s.sample, index, input, participation, formValues, s.problem))
}

func loadStartedSamples(r *site.Request) (samples []StartedSample, err error) {
	request := &peoplev1.CodingsRequest{Account: r.Caller().Account, Workspace: r.Workspace()}
	response, err := r.API.CallPeople(r.Context(), peoplecall.ListCodings, request)

	for _, progress := range response.GetCodings() {
		query, _ := url.ParseQuery(progress.Sample) // cannot fail: a sample's id is a query string that encode wrote
		size, _ := strconv.Atoi(query.Get("n"))
		samples = append(samples, StartedSample{
			Query: progress.Sample, Size: size, JudgedCount: int(progress.Done),
			BegunAt: progress.BegunAt, FinishedAt: progress.FinishedAt,
		})
	}

	return samples, err
}

// loadDecisionToJudge loads a decision of the sample, redacted for evaluators and without its computed roles. It also
// counts how service users took part, which requires the unredacted data.
func loadDecisionToJudge(
	r *site.Request, sample *DecisionSample, id string,
) (input decisions.Input, counts Participation, err error) {
	request := &apiv1.GetDecisionRequest{Workspace: sample.Workspace, Decision: id, KnownAt: sample.KnownAt}
	decision, err := rpc.GetDecision.Unredacted(r.Context(), r.API, request)
	if err != nil {
		return input, counts, err
	}
	group, err := site.LoadUnredactedInitiative(r, sample.Workspace, id)
	if err != nil {
		return input, counts, err
	}
	contributions, err := site.LoadContributions(r, rpc.ListContributions.Unredacted, decision.Item, doc.SessionOf(id))
	if err != nil {
		return input, counts, err
	}

	spoke := map[string]bool{}
	for _, contribution := range contributions {
		timesKnown := decision.ClosedAt != nil && contribution.At != nil
		cameAfterVote := timesKnown && contribution.At.AsTime().After(decision.ClosedAt.AsTime())
		if !cameAfterVote {
			spoke[contribution.By] = true
		}
	}
	counts = countParticipation(decision, group.GetParticipants(), spoke, sample.UserDefinition)

	evaluator := access.Reader{IsEvaluator: true}
	evaluator.RedactDecision(decision)
	evaluator.RedactInitiative(group)

	return decisions.Input{Workspace: sample.Workspace, Decision: decision, Initiative: group}, counts, nil
}

func handleSampleForm(r *site.Request) error {
	form, err := r.ReadForm(maxFormBytes)
	if err != nil {
		return err
	}
	sample, departmentName, err := loadSample(r)
	if err != nil {
		return err
	}

	address := "/w/" + url.PathEscape(r.Workspace()) + "/coding?"
	step := sampleStep{sample: sample, departmentName: departmentName}
	showProblem := func(problem string) error {
		step.problem = problem
		return step.show(r)
	}

	if sample == nil {
		// Draw a new sample. Its URL defines it completely, so nothing is stored yet.
		size, err := strconv.Atoi(form.Get("n"))
		isValidSize := err == nil && size >= 1 && size <= maxSampleSize
		if !isValidSize || form.Get("do") != "begin" {
			return showProblem(r.Say("page/coding-bad-number"))
		}
		knownAt := r.Now().Add(-readModelLag).Truncate(time.Second) // read the log as of a moment ago
		sample = &DecisionSample{
			UserDefinition: cmp.Or(form.Get("who"), evidence.Strict), Seed: access.NewSecret(seedBytes),
			From: form.Get("from"), To: form.Get("to"), ItalianDays: true, KnownAt: timestamppb.New(knownAt),
		}
		return r.Redirect(address + sample.encode(size))
	}

	decisionID := form.Get("decision")
	judgement := ManualJudgement{Role: form.Get("role"), Reason: strings.ReplaceAll(form.Get("reason"), "\r\n", "\n")}
	if form.Has("leave") {
		judgement.Role = skippedMarker
	}

	request := &peoplev1.CodingRequest{Account: r.Caller().Account, Workspace: r.Workspace(), Sample: sample.Query}
	switch form.Get("do") {
	case "judge":
		if sample.indexOfDecision(decisionID) < 0 || judgement.Role == "" {
			step.decisionID, step.rejectedInput = decisionID, judgement
			return showProblem(r.Say("page/coding-no-role"))
		}
		request.Put = &peoplev1.Coded{Decision: decisionID, Role: judgement.Role, Reason: judgement.Reason}
	case "finish":
		if sample.firstUnjudged() >= 0 {
			return showProblem(r.Say("page/coding-not-all"))
		}
		request.Finish = true
	default:
		return showProblem(r.Say("page/stale"))
	}

	if _, err := r.API.CallPeople(r.Context(), peoplecall.Coding, request); err != nil {
		step.decisionID, step.rejectedInput = decisionID, judgement
		return showProblem(r.ReportRefusal(r.Refusal(err)))
	}
	return r.Redirect(address + sample.Query)
}

func downloadSample(r *site.Request) error {
	sample, _, err := loadSample(r)
	if err != nil {
		return err
	}
	if sample == nil || !sample.Finished {
		return decider.Refuse("coding/not-finished")
	}

	var file bytes.Buffer
	if err := (export.CSV{}).Write(&file, sampleTable(*sample)); err != nil {
		return fmt.Errorf("encode the sample's judgements as CSV: %w", err)
	}

	return r.Download(sample.Workspace+"-coding", "csv", files.TypeCSV, file.Bytes())
}
