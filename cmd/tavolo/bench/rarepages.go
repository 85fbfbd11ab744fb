package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/png"
	"mime/multipart"
	"net/url"
	"regexp"
	"time"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// This file gives a DepartmentServer what a few routes need and its history lacks.

var blindVote = endedSession + ":cieco"

// recordBlindVote opens a blind vote, and cancels it so that it appears on no home page.
func (d *DepartmentServer) recordBlindVote(ctx context.Context, item string) error {
	const workspace = sampledata.HistoryWorkspace
	group := &apiv1.InitiativeView{}
	err := d.call(ctx, Operator, apipath.InitiativeServiceGetInitiative,
		&apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: sampledata.HistoryGroup(1), Recent: true}, group)
	if err != nil {
		return err
	}

	voters := &Meeting{}
	for _, member := range group.Participants[:min(len(group.Participants), decision.FewestInSecret)] {
		voters.People = append(voters.People, member.Participant)
	}

	charter := SimpleMajority()
	charter.Secret, charter.Boxed = true, true
	_, err = d.meeting.Record(ctx,
		&commandv1.PoseDecision{Workspace: workspace, Decision: blindVote, Item: item, Question: clearText("Chi ci va?")},
		&commandv1.WriteCharter{Workspace: workspace, Decision: blindVote, Charter: charter})
	if err != nil {
		return err
	}

	opening := &commandv1.OpenVoting{Workspace: workspace, Decision: blindVote, Electors: voters.Electors(), Blind: true}
	cancellation := &commandv1.CancelVoting{Workspace: workspace, Decision: blindVote, Reason: clearText("Un'altra volta.")}
	return errors.Join(
		d.call(ctx, Operator, apipath.DecisionServiceOpenVoting, opening, &commandv1.Receipt{}),
		d.call(ctx, Operator, apipath.DecisionServiceCancelVoting, cancellation, &commandv1.Receipt{}))
}

func (d *DepartmentServer) addPhoto(ctx context.Context) error {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	err := errors.Join(form.WriteField("command", NewCommandID()), form.WriteField("text", "La lavagna"))
	if err != nil {
		return err
	}

	file, err := form.CreateFormFile("file", "lavagna.png")
	if err != nil {
		return err
	}
	if err := errors.Join(png.Encode(file, image.NewGray(image.Rect(0, 0, 640, 480))), form.Close()); err != nil {
		return err
	}

	path := "/v1/workspaces/" + sampledata.HistoryWorkspace + "/sessions/" + runningSession + "/documents"
	_, err = d.sendContent(ctx, Facilitator, path, form.FormDataContentType(), body.Bytes(), gunzipResponse)
	return errors.Join(err, d.meeting.awaitViews(ctx))
}

var decisionToCode = regexp.MustCompile(`name="decision" value="([^"]+)"`)

func (d *DepartmentServer) codeSample(ctx context.Context) error {
	// A sample's address has whole seconds. It is drawn from the imported years, so that every run draws the same one.
	knownAt := time.Now().UTC().Truncate(time.Second).Add(time.Second)
	d.codedSample = url.Values{
		"n": {"1"}, "seed": {"bench"}, "who": {evidence.Strict}, "knownAt": {knownAt.Format(time.RFC3339)},
		"to": {fmt.Sprintf("%d-12-31", d.history.LastYear)},
	}.Encode()
	path := "/w/" + sampledata.HistoryWorkspace + "/coding?" + d.codedSample

	page, err := d.Get(ctx, Evaluator, path)
	if err != nil {
		return err
	}
	drawn := decisionToCode.FindSubmatch(page)
	if drawn == nil {
		return fmt.Errorf("code a sample: %s shows no decision", path)
	}

	for _, form := range []url.Values{
		{"do": {"judge"}, "decision": {string(drawn[1])}, "role": {"decisive"}, "reason": {"Hanno votato."}},
		{"do": {"finish"}},
	} {
		const contentType = "application/x-www-form-urlencoded"
		if _, err := d.sendContent(ctx, Evaluator, path, contentType, []byte(form.Encode()), gunzipResponse); err != nil {
			return err
		}
	}

	return nil
}
