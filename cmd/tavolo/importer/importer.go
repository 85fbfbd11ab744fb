// Package importer records minutes files. For each file it queries what is already recorded, derives the missing
// commands, has their texts encrypted, and sends them as one batch.
package importer

import (
	"context"
	"encoding/json"
	"errors"
	"path"
	"slices"
	"uuid"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/examples"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/privacy/sealing"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/access"
)

// maxAttempts is how often an import is attempted if it conflicts with other clients' commands.
const maxAttempts = 3

// Importer records minutes files over NATS.
type Importer struct {
	Conn *nats.Conn
	// OnlyAudits lets contradictions pass, so that an audit can show them. The record must be a temporary one.
	OnlyAudits bool
	// addSteps, if not nil, adds steps to an import. A step is one command. Sample data uses addSteps for commands that
	// a minutes file cannot express.
	addSteps func(steps []minutesfile.Step, pseudonyms map[string]string) []minutesfile.Step
}

// PermitAll is a gateway.ImportPermit that allows everything. It is used on the command line, where the user is already
// trusted.
func PermitAll(string, string, ...*commandv1.Command) error { return nil }

// ParseUpload parses a minutes file, and returns its mistakes as a refusal of the API.
func ParseUpload(name string, file []byte) (*minutesfile.File, error) {
	parsed, err := minutesfile.Parse(name, file)
	if problems, hasProblems := errors.AsType[minutesfile.Problems](err); hasProblems {
		return nil, fileError(problems.Text).forAPI()
	}
	return parsed, err
}

// ImportUpload records a file that was uploaded to the gateway. It calls permit to check that the sender may import
// into the file's initiative. permit is called again later, to check the commands that are derived from the file.
func (im Importer) ImportUpload(
	ctx context.Context, request *apiv1.ImportMinutesRequest, permit gateway.ImportPermit,
) (*commandv1.Receipt, error) {
	parsed, err := ParseUpload(request.Name, request.File)
	if err != nil {
		return nil, err
	}

	if err := permit(parsed.Department.ID, parsed.Initiative.ID); err != nil {
		return nil, err
	}

	receipt, err := im.importWithRetry(ctx, File{
		Name: request.Name, Data: request.File, Minutes: parsed, Reason: request.Because,
		Answers:       minutesfile.Answers{SamePerson: request.SamePerson, Replace: request.Replace},
		FormerMembers: request.FormerMembers,
	}, permit)

	if fileErr, ok := errors.AsType[fileError](err); ok {
		return nil, fileErr.forAPI()
	}

	return receipt, err
}

// ImportFile imports a minutes file that the operator named on the command line.
func (im Importer) ImportFile(ctx context.Context, file File) (*commandv1.Receipt, error) {
	receipt, err := im.importWithRetry(ctx, file, PermitAll)

	if fileErr, ok := errors.AsType[fileError](err); ok {
		return nil, terminal.Refusal(fileErr(terminal.Language()))
	}

	return receipt, err
}

// ImportExamples records the example minutes. It is idempotent.
func (im Importer) ImportExamples(ctx context.Context) error {
	return im.ImportTranslatedExamples(ctx, func(file []byte) ([]byte, error) { return file, nil })
}

// ImportTranslatedExamples records what translate makes of each file of the example minutes.
func (im Importer) ImportTranslatedExamples(ctx context.Context, translate func([]byte) ([]byte, error)) error {
	entries, err := examples.Minutes.ReadDir(".")
	if err != nil {
		return err
	}

	for _, entry := range entries {
		data, err := examples.Minutes.ReadFile(entry.Name())
		if err == nil {
			data, err = translate(data)
		}
		if err != nil {
			return err
		}

		request := &apiv1.ImportMinutesRequest{Name: entry.Name(), File: data}
		if _, err := im.ImportUpload(ctx, request, PermitAll); err != nil {
			return err
		}
	}

	return nil
}

// importWithRetry starts again if another client wrote to the event log meanwhile.
func (im Importer) importWithRetry(
	ctx context.Context, file File, permit gateway.ImportPermit,
) (*commandv1.Receipt, error) {
	for attempt := 1; ; attempt++ {
		receipt, err := im.attemptImport(ctx, file, permit)
		if !isConflict(err) || attempt == maxAttempts {
			return receipt, err
		}
	}
}

func isConflict(err error) bool {
	code := decider.CodeOf(err)
	// These codes, such as "workspace/already-founded", mean that the other client created the same thing first.
	alreadyCreated := []string{"already-enrolled", "already-prepared", "already-founded", "already-open"}
	return code == "eventlog/conflict" || slices.Contains(alreadyCreated, path.Base(code))
}

func (im Importer) attemptImport(
	ctx context.Context, file File, permit gateway.ImportPermit,
) (*commandv1.Receipt, error) {
	if contradictions := file.Minutes.Contradictions(); len(contradictions) > 0 && !im.OnlyAudits {
		return nil, fileError(contradictions.Text)
	}

	workspace := file.Minutes.Department.ID
	request := existingDataRequest(file.Minutes)
	existing, sequence, err := im.queryExistingData(ctx, request)
	if err != nil {
		return nil, err
	}

	// The author must first resolve ambiguities, such as whether two names are the same person.
	if questions := minutesfile.Questions(file.Minutes, existing, file.Answers); len(questions) > 0 {
		isSameMeeting := questions[len(questions)-1].Kind != minutesfile.OtherMeeting
		if isSameMeeting && !im.OnlyAudits && minutesfile.IsOutdated(file.Minutes, existing) { // no answer would help
			return nil, refuseOutdated(request)
		}
		return nil, refuseUnanswered(questions, access.CallerFrom(ctx).APITokenID != "")
	}

	people, err := im.enrol(ctx, file.Minutes, existing)
	if err != nil {
		return nil, err
	}

	// Query again if the file mentions erased members, whose short ids the query then needs (KnownAs). Also query
	// again, including the decisions, if the file has a default voting rule that is not recorded yet.
	hasNewDefaultRule := existing.IsMissingDefaultRuleOf(file.Minutes)
	request.KnownAs, request.WithDecisions = people.erasedShortIDs, hasNewDefaultRule
	if len(people.erasedShortIDs) > 0 || hasNewDefaultRule {
		if existing, sequence, err = im.queryExistingData(ctx, request); err != nil {
			return nil, err
		}
	}

	steps := minutesfile.Steps(file.Minutes, existing, people.pseudonyms)
	if len(steps) > 0 && !im.OnlyAudits && minutesfile.IsOutdated(file.Minutes, existing) {
		return nil, refuseOutdated(request)
	}
	if omitted := minutesfile.OmittedFixedActs(file.Minutes, existing); len(omitted) > 0 {
		return nil, fileError(omitted.Text)
	}

	minutesfile.SetCorrectionReason(steps, file.Reason)
	steps = append(steps, endMemberships(file, existing, people.pseudonyms)...)

	var ignoredTextCount *uint32
	if n := minutesfile.CountIgnoredTexts(file.Minutes, existing); n > 0 {
		ignoredTextCount = new(uint32(n))
	}
	if len(steps) == 0 {
		return &commandv1.Receipt{Sequence: sequence, WordsKept: ignoredTextCount}, nil
	}

	if !im.OnlyAudits {
		if conflicts := minutesfile.Conflicts(file.Minutes, existing); len(conflicts) > 0 {
			return nil, fileError(conflicts.Text)
		}
		minutesfile.RequireStatedOutcomes(file.Minutes, steps)
	}
	if im.addSteps != nil {
		steps = im.addSteps(steps, people.pseudonyms)
	}

	batch := newBatch(steps, access.CallerFrom(ctx).APITokenID, existing.IsCurrent)
	if err := permit(workspace, file.Minutes.Initiative.ID, batch.Commands...); err != nil {
		return nil, err
	}
	markText := minutesfile.Marker(file.Minutes, existing, people.pseudonyms)
	mark := func(field sealing.Field, text markedtext.Text) (markedtext.Text, string, error) {
		return markText(text.Typed(), field.MayNameMembers), file.Minutes.Initiative.ID, nil
	}
	if err := sealing.SealImport(ctx, im.Conn, workspace, mark, batch.Commands...); err != nil {
		return nil, err
	}

	receipt, err := bus.Call(ctx, im.Conn, ledgercall.Commands(workspace), batch)
	if err != nil {
		positioned := addPosition(err, file, steps, people.shortIDs)
		if isConflict(err) { // importWithRetry needs the code, and the last attempt the position
			return nil, errors.Join(err, positioned)
		}
		return nil, positioned
	}

	receipt.Correction = new(existing.Session != nil)
	receipt.WordsKept = ignoredTextCount
	return receipt, nil
}

func existingDataRequest(file *minutesfile.File) *apiv1.RecordedRequest {
	request := &apiv1.RecordedRequest{
		Workspace: file.Department.ID, Initiative: file.Initiative.ID, Session: file.Session.ID, CaughtUp: true,
		Version: file.Version,
	}
	for _, item := range slices.Concat(file.Items, file.Refused) {
		request.Items = append(request.Items, item.ID)
	}

	return request
}

func (im Importer) queryExistingData(
	ctx context.Context, request *apiv1.RecordedRequest,
) (recorded *minutesfile.Recorded, sequence uint64, err error) {
	response, err := bus.Call(audience.ForProgram(ctx), im.Conn, query.Recorded, request)
	if err != nil {
		return nil, 0, err
	}

	err = json.Unmarshal(response.Recorded, &recorded)
	return recorded, response.Sequence, err
}

// roster maps between the short ids that a minutes file uses for people and their pseudonyms in the record.
type roster struct {
	pseudonyms map[string]string // by short id
	shortIDs   map[string]string // by pseudonym
	// erasedShortIDs has the short ids of members who were erased since the minutes were written, by pseudonym.
	erasedShortIDs map[string]string
}

// enrol maps the short ids by which a minutes file refers to people to their pseudonyms. For a short id that is not
// recorded yet, it requests a pseudonym from the people service.
func (im Importer) enrol(ctx context.Context, file *minutesfile.File, recorded *minutesfile.Recorded) (roster, error) {
	people := roster{
		pseudonyms: map[string]string{"": ""},
		shortIDs:   map[string]string{}, erasedShortIDs: map[string]string{},
	}
	var newIDs []string
	for _, participant := range file.Participants {
		if member, found := recorded.Members[participant.ID]; found {
			people.pseudonyms[participant.ID] = member.Participant
			people.shortIDs[member.Participant] = participant.ID
		} else {
			newIDs = append(newIDs, participant.ID)
		}
	}

	if len(newIDs) == 0 {
		return people, nil
	}
	for _, member := range recorded.Members {
		if slices.Contains(newIDs, member.Participant) { // an export without sides, which would enrol her a second time
			return people, decider.Refuse("minutes/without-sides")
		}
	}

	enrolled, err := bus.Call(ctx, im.Conn, peoplecall.Enrol, &peoplev1.EnrolRequest{
		Workspace: file.Department.ID, Initiative: file.Initiative.ID, Refs: newIDs,
	})
	if err != nil {
		return people, err
	}

	for i, shortID := range newIDs {
		pseudonym := enrolled.Participants[i]
		people.pseudonyms[shortID] = pseudonym
		people.shortIDs[pseudonym] = shortID

		// Erasure removes a member's short id but keeps the pseudonym. So if the pseudonym is known, the member was
		// erased.
		for _, member := range recorded.Members {
			if member.Participant == pseudonym {
				people.erasedShortIDs[pseudonym] = shortID
			}
		}
	}

	return people, nil
}

// newBatch returns the commands of the steps as one batch, marked as an import. apiTokenID identifies the program that
// sent the file; it is "" if a person sent the file.
func newBatch(steps []minutesfile.Step, apiTokenID string, withVersion bool) *commandv1.CommandBatch {
	batch := &commandv1.CommandBatch{}
	correlationID := uuid.NewV7().String()
	for _, step := range steps {
		step.Command.Id = uuid.NewV7().String()
		step.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT, Token: apiTokenID, WithVersion: withVersion}
		step.Command.Correlation = correlationID
		batch.Commands = append(batch.Commands, step.Command)
	}

	return batch
}
