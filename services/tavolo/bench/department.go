package bench

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/sample"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"

	"tavolo/services/gateway/reply"
)

// Department is a freshly started server with an invented history. In its first group, a focus group has just ended, a
// meeting is in progress with an open vote, and a poll is running for the date of the next meeting.
type Department struct {
	Node
	// ImportMillis is the processor time, in ms, that importing the history took.
	ImportMillis float64

	history sample.History
	readers map[Reader]*browser
	// room is the meeting in progress, and vote is the id of its open vote.
	room  *Room
	vote  string
	voter string // the simulated participant's id in the first group
	// ballotCount counts the calls of CastBallot, so that each call can flip the choice.
	ballotCount int
}

// Reader is a kind of user, such as a participant or an evaluator, as whom the benchmark loads screens.
type Reader string

// The kinds of users who load screens from a Department. Participant is a member of up to three groups, and Facilitator
// facilitates the first group. Anyone is not signed in.
const (
	Participant   Reader = "participant"
	Facilitator   Reader = "facilitator"
	Administrator Reader = "administrator"
	Evaluator     Reader = "evaluator"
	Association   Reader = "association"
	Anyone        Reader = "anyone"

	operator Reader = "operator"
)

// participantGroups is the number of groups that the simulated participant joins.
const participantGroups = 3

// browser is the HTTP client of one reader, with their cookies or their token.
type browser struct {
	client http.Client
	token  string
}

// OpenDepartment imports an invented history into a new data folder, and starts a server on that folder. The caller
// must close the returned Department.
func OpenDepartment(
	ctx context.Context, p Program, dir string, history sample.History, progress io.Writer,
) (*Department, error) {
	d := &Department{history: history, readers: map[Reader]*browser{}}
	if err := d.record(ctx, p, dir, progress); err != nil {
		return nil, fmt.Errorf("record history: %w", err)
	}

	var err error
	if d.Node, err = p.StartUnlimited(ctx, dir, progress); err != nil {
		return nil, err
	}
	if err := errors.Join(d.prepare(ctx), d.Close()); err != nil {
		return nil, fmt.Errorf("prepare department: %w", err)
	}

	// Restart the server, so that measurements begin with empty caches.
	d.Node, err = p.StartUnlimited(ctx, dir, progress)
	return d, err
}

// record imports the history into dir, and sets d.ImportMillis.
func (d *Department) record(ctx context.Context, p Program, dir string, progress io.Writer) (err error) {
	node, err := p.Start(ctx, dir, progress, queryServices...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Close()) }()

	nc, err := node.Dial(bus.Operator)
	if err != nil {
		return err
	}

	before := processorTime(os.Getpid())
	err = p.RecordHistory(ctx, nc, d.history, progress)
	d.ImportMillis = processorTime(os.Getpid()) - before

	return err
}

// prepare signs in one user of each kind (Reader). It then records a finished, a running and a planned meeting, and
// waits until the feed of decisions is up to date.
func (d *Department) prepare(ctx context.Context) error {
	for _, reader := range []Reader{Participant, Facilitator, Administrator, Evaluator, Association, Anyone, operator} {
		jar, _ := cookiejar.New(nil) // cannot fail without options
		d.readers[reader] = &browser{client: http.Client{Jar: jar}}
	}

	var err error
	if d.readers[operator].token, err = d.Token(); err != nil {
		return err
	}

	const wholeDepartment = ""
	_, adminErr := d.enter(ctx, Administrator, apiv1.Grant_GRANT_ADMINISTER, wholeDepartment)
	_, evaluatorErr := d.enter(ctx, Evaluator, apiv1.Grant_GRANT_READ, wholeDepartment)
	_, facilitatorErr := d.enter(ctx, Facilitator, apiv1.Grant_GRANT_FACILITATE, sample.HistoryGroup(1))
	if err := cmp.Or(adminErr, evaluatorErr, facilitatorErr); err != nil {
		return err
	}

	// The participant has a different id in each group. Join group 1 last, so that d.voter keeps that group's id.
	for n := min(participantGroups, d.history.Groups); n >= 1; n-- {
		if d.voter, err = d.enter(ctx, Participant, apiv1.Grant_GRANT_TAKE_PART, sample.HistoryGroup(n)); err != nil {
			return err
		}
	}

	if err := d.recordCurrentSessions(ctx); err != nil {
		return err
	}
	return d.subscribe(ctx)
}

// enter invites a user to a group and accepts the invitation for them. If group is empty, the invitation is to the
// whole department. It returns the user's pseudonym.
func (d *Department) enter(ctx context.Context, reader Reader, grant apiv1.Grant, group string) (string, error) {
	invitation, me := &apiv1.InvitationMade{}, &apiv1.MeView{}
	err := d.call(ctx, operator, apiv1connect.AccountServiceInviteProcedure,
		&apiv1.InviteRequest{Workspace: sample.HistoryWorkspace, Initiative: group, Grant: grant}, invitation)
	if err != nil {
		return "", err
	}

	err = d.call(ctx, reader, apiv1connect.AccountServiceEnterProcedure,
		&apiv1.EnterRequest{Secret: invitation.Secret, Name: string(reader), Constituency: "user", Id: NewCommandID()}, me)
	if err != nil {
		return "", err
	}

	for _, membership := range me.Memberships {
		if membership.Initiative == group {
			return membership.Participant, nil
		}
	}

	return "", nil
}

// subscribe creates a feed subscription for the simulated outside association. It then polls the feed until the newest
// decision, from the meeting that just ended, appears.
func (d *Department) subscribe(ctx context.Context) error {
	const pollInterval = 250 * time.Millisecond // slow enough for the feed's rate limit

	created, err := d.send(ctx, operator, apiv1connect.FeedServiceCreateSubscriptionProcedure,
		[]byte(`{"label":"Associazione","scope":{}}`), decompress)
	if err != nil {
		return err
	}
	d.readers[Association].token = JSONString(created.body, "token")

	ctx, cancel := context.WithTimeout(ctx, 5*benchTimeout)
	defer cancel()

	for {
		feed, err := d.send(ctx, Association, "/v1/feeds/json?limit=1", nil, decompress)
		if err != nil || strings.Contains(string(feed.body), endedSession) {
			return err
		}
		time.Sleep(pollInterval)
	}
}

// CastBallot makes the simulated participant flip their ballot in the open vote. It waits until the read models have
// applied the ballot.
func (d *Department) CastBallot(ctx context.Context) error {
	d.ballotCount++
	receipt := &commandv1.Receipt{}
	ballot := d.room.ballot(d.vote, d.voter, alternatingChoice(d.ballotCount))
	if err := d.call(ctx, Participant, apiv1connect.DecisionServiceCastBallotsProcedure, ballot, receipt); err != nil {
		return err
	}

	// This query serves only to wait for AtLeastSequence.
	return d.call(ctx, Participant, apiv1connect.WorkspaceServiceGetHomeChangeProcedure,
		&apiv1.GetHomeChangeRequest{
			Workspace: d.room.Workspace, Initiative: sample.HistoryGroup(1), AtLeastSequence: receipt.Sequence,
		}, &apiv1.HomeChange{})
}

// call sends request to an API procedure as the given kind of user, and decodes the result into response.
func (d *Department) call(ctx context.Context, reader Reader, procedure string, request, response proto.Message) error {
	body, err := protojson.Marshal(request)
	if err != nil {
		return err
	}

	answer, err := d.send(ctx, reader, procedure, body, decompress)
	if err != nil {
		return err
	}

	return protojson.Unmarshal(answer.body, response)
}

// response is the successful response to a request.
type response struct {
	body             []byte
	uncompressedSize int    // in bytes
	correlation      string // the id under which the services log the request
}

// errRefused reports a response whose status is neither 200 nor a server error.
var errRefused = errors.New("request refused")

// gzipMode says whether Department.send decompresses a response.
type gzipMode bool

const decompress, keepCompressed gzipMode = false, true

// send sends an HTTP request as the given kind of user: a POST with body, or a GET if body is nil. Timed requests use
// keepCompressed: client and server share this process, so decompressing would count as the server's processor time.
func (d *Department) send(
	ctx context.Context, reader Reader, path string, body []byte, mode gzipMode,
) (result response, err error) {
	method, origin := http.MethodGet, "http://"+d.Address()
	if body != nil {
		method = http.MethodPost
	}

	request, err := http.NewRequestWithContext(ctx, method, origin+path, strings.NewReader(string(body)))
	if err != nil {
		return result, err
	}

	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Sec-Fetch-Site", "same-origin")
	request.Header.Set("Tavolo-Command-Id", NewCommandID())
	if token := d.readers[reader].token; token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if mode == keepCompressed { // net/http does not decompress if the caller sets this header
		request.Header.Set("Accept-Encoding", "gzip")
	}

	httpResponse, err := d.readers[reader].client.Do(request)
	if err != nil {
		return result, err
	}
	defer func() { _ = httpResponse.Body.Close() }()

	result.body, err = io.ReadAll(httpResponse.Body)
	switch {
	case err != nil:
		return result, err
	case httpResponse.StatusCode >= http.StatusInternalServerError:
		return result, fmt.Errorf("request %s: server responded with %s", path, httpResponse.Status)
	case httpResponse.StatusCode != http.StatusOK:
		message := JSONString(result.body, "message")
		return result, fmt.Errorf("%w: path %s, status %s: %s", errRefused, path, httpResponse.Status, message)
	}

	result.uncompressedSize, result.correlation = len(result.body), httpResponse.Header.Get(reply.HeaderCorrelation)
	if httpResponse.Header.Get("Content-Encoding") == "gzip" { // gzip data ends with the original size, in four bytes
		result.uncompressedSize = int(binary.LittleEndian.Uint32(result.body[len(result.body)-4:]))
	}

	return result, nil
}
