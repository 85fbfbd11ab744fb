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

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/bus/call/apipath"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/reply"
)

// DepartmentServer is a Tavolo server that is filled with the invented history of one health department. In the
// department's first group, a focus group has just ended, a meeting is in progress with an open vote, and a poll is
// running for the date of the next meeting.
type DepartmentServer struct {
	Node
	// ImportMillis is the processor time, in ms, that importing the history took.
	ImportMillis float64

	history  sampledata.History
	browsers map[UserKind]*browser
	// meeting is in progress, and voteID is the id of its open vote.
	meeting       *Meeting
	voteID        string
	participantID string
	// castBallotCalls counts the calls of CastBallot, which alternates between voting for and against.
	castBallotCalls int
	// codedSample is the query string of a sample of decisions that the evaluator has coded.
	codedSample string
	// citation is the id of a citation of the last year.
	citation string
}

// UserKind is a kind of simulated user, such as a participant or an evaluator. It determines the access rights of the
// benchmark's requests.
type UserKind string

// The kinds of simulated users. Participant is a member of up to three groups, and Facilitator facilitates the first
// group. Association is an outside organisation with a feed token. Anyone is not signed in.
const (
	Participant   UserKind = "participant"
	Facilitator   UserKind = "facilitator"
	Administrator UserKind = "administrator"
	Evaluator     UserKind = "evaluator"
	Association   UserKind = "association" // an outside organisation with a feed token
	Anyone        UserKind = "anyone"

	Operator UserKind = "operator"
)

// participantGroups is the number of groups that the simulated participant joins.
const participantGroups = 3

// browser is the HTTP client of one simulated user, with their cookies or their token.
type browser struct {
	client http.Client
	token  string
}

// OpenDepartment imports an invented history into a new data folder, and starts a server on that folder. The caller
// must close the returned DepartmentServer.
func OpenDepartment(
	ctx context.Context, p Program, dir string, history sampledata.History, progress io.Writer,
) (*DepartmentServer, error) {
	server := &DepartmentServer{history: history, browsers: map[UserKind]*browser{}}
	if err := server.importHistory(ctx, p, dir, progress); err != nil {
		return nil, fmt.Errorf("import the sample meetings into the data folder: %w", err)
	}

	var err error
	if server.Node, err = p.StartUnlimited(ctx, dir, progress); err != nil {
		return nil, err
	}
	if err := errors.Join(server.prepare(ctx), server.Close()); err != nil {
		return nil, fmt.Errorf("create the benchmark's users and current meetings: %w", err)
	}

	// Restart the server, so that measurements begin with empty caches.
	server.Node, err = p.StartUnlimited(ctx, dir, progress)
	return server, err
}

func (d *DepartmentServer) importHistory(ctx context.Context, p Program, dir string, progress io.Writer) error {
	return withQueryServices(ctx, p, dir, progress, func(nc *nats.Conn) error {
		before := processorTime(os.Getpid())
		err := p.RecordHistory(ctx, nc, d.history, progress)
		d.ImportMillis = processorTime(os.Getpid()) - before
		return err
	})
}

func (d *DepartmentServer) prepare(ctx context.Context) error {
	for _, kind := range []UserKind{Participant, Facilitator, Administrator, Evaluator, Association, Anyone, Operator} {
		jar, _ := cookiejar.New(nil) // cannot fail without options
		d.browsers[kind] = &browser{client: http.Client{Jar: jar}}
	}

	var err error
	if d.browsers[Operator].token, err = d.Token(); err != nil {
		return err
	}

	const wholeDepartment = ""
	_, adminErr := d.inviteAndAccept(ctx, Administrator, apiv1.Grant_GRANT_ADMINISTER, wholeDepartment)
	_, evaluatorErr := d.inviteAndAccept(ctx, Evaluator, apiv1.Grant_GRANT_READ, wholeDepartment)
	_, facilitatorErr := d.inviteAndAccept(ctx, Facilitator, apiv1.Grant_GRANT_FACILITATE, sampledata.HistoryGroup(1))
	if err := cmp.Or(adminErr, evaluatorErr, facilitatorErr); err != nil {
		return err
	}

	// The participant has a different id in each group. Join group 1 last, so that d.participantID keeps that group's
	// id.
	for n := min(participantGroups, d.history.Groups); n >= 1; n-- {
		if d.participantID, err = d.inviteAndAccept(ctx, Participant,
			apiv1.Grant_GRANT_TAKE_PART, sampledata.HistoryGroup(n)); err != nil {
			return err
		}
	}

	if err := d.recordCurrentSessions(ctx); err != nil {
		return err
	}
	if err := d.addPhoto(ctx); err != nil {
		return err
	}
	if err := d.codeSample(ctx); err != nil {
		return err
	}
	if err := d.citeLastYear(ctx); err != nil {
		return err
	}
	return d.subscribe(ctx)
}

func (d *DepartmentServer) inviteAndAccept(
	ctx context.Context, userKind UserKind, grant apiv1.Grant, group string,
) (string, error) {
	invitation, account := &apiv1.InvitationMade{}, &apiv1.MeView{}
	err := d.call(ctx, Operator, apipath.AccountServiceInvite,
		&apiv1.InviteRequest{Workspace: sampledata.HistoryWorkspace, Initiative: group, Grant: grant}, invitation)
	if err != nil {
		return "", err
	}

	err = d.call(ctx, userKind, apipath.AccountServiceEnter,
		&apiv1.EnterRequest{Secret: invitation.Secret, Name: string(userKind), Constituency: "user", Id: NewCommandID()},
		account)
	if err != nil {
		return "", err
	}

	for _, membership := range account.Memberships {
		if membership.Initiative == group {
			return membership.Participant, nil
		}
	}

	return "", nil
}

func (d *DepartmentServer) subscribe(ctx context.Context) error {
	const pollInterval = 250 * time.Millisecond // slow enough for the feed's rate limit

	created, err := d.send(ctx, Operator, apipath.FeedServiceCreateSubscription,
		[]byte(`{"label":"Associazione","scope":{}}`), gunzipResponse)
	if err != nil {
		return err
	}
	d.browsers[Association].token = JSONString(created.body, "token")

	ctx, cancel := context.WithTimeout(ctx, 5*benchTimeout)
	defer cancel()

	for {
		feed, err := d.Get(ctx, Association, "/v1/feeds/json?limit=1")
		if err != nil || strings.Contains(string(feed), endedSession) {
			return err
		}
		time.Sleep(pollInterval)
	}
}

// CastBallot makes the simulated participant flip their ballot in the open vote. It waits until the read models have
// applied the ballot.
func (d *DepartmentServer) CastBallot(ctx context.Context) error {
	d.castBallotCalls++
	receipt := &commandv1.Receipt{}
	ballot := d.meeting.ballot(d.voteID, d.participantID, alternatingChoice(d.castBallotCalls))
	if err := d.call(ctx, Participant, apipath.DecisionServiceCastBallots, ballot, receipt); err != nil {
		return err
	}

	// This query serves only to wait for AtLeastSequence.
	return d.call(ctx, Participant, apipath.WorkspaceServiceGetHomeChange,
		&apiv1.GetHomeChangeRequest{
			Workspace: d.meeting.Workspace, Initiative: sampledata.HistoryGroup(1), AtLeastSequence: receipt.Sequence,
		}, &apiv1.HomeChange{})
}

func (d *DepartmentServer) call(
	ctx context.Context, userKind UserKind, procedure string, request, response proto.Message,
) error {
	body, err := protojson.Marshal(request)
	if err != nil {
		return err
	}

	answer, err := d.send(ctx, userKind, procedure, body, gunzipResponse)
	if err != nil {
		return err
	}

	return protojson.Unmarshal(answer.body, response)
}

// response is the successful response to a request.
type response struct {
	status           int
	body             []byte
	uncompressedSize int    // in bytes
	correlation      string // the id under which the services log the request
}

// ErrRefused reports a response whose status is neither 200 nor a server error.
var ErrRefused = errors.New("the server rejected the HTTP request")

// gzipMode says whether DepartmentServer.send decompresses a response.
type gzipMode bool

const gunzipResponse, keepGzipped gzipMode = false, true

// Get returns the body at a path, as the given kind of user reads it.
func (d *DepartmentServer) Get(ctx context.Context, userKind UserKind, path string) ([]byte, error) {
	answer, err := d.send(ctx, userKind, path, nil, gunzipResponse)
	return answer.body, err
}

// send sends an HTTP request as the given kind of user: a POST with body, or a GET if body is nil. Timed requests use
// keepGzipped: client and server share this process, so decompressing would count as the server's processor time.
func (d *DepartmentServer) send(
	ctx context.Context, userKind UserKind, path string, body []byte, mode gzipMode,
) (response, error) {
	return d.sendContent(ctx, userKind, path, "application/json", body, mode)
}

func (d *DepartmentServer) sendContent(
	ctx context.Context, userKind UserKind, path, contentType string, body []byte, mode gzipMode,
) (result response, err error) {
	method, origin := http.MethodGet, "http://"+d.Address()
	if body != nil {
		method = http.MethodPost
	}

	request, err := http.NewRequestWithContext(ctx, method, origin+path, strings.NewReader(string(body)))
	if err != nil {
		return result, err
	}

	request.Header.Set("Content-Type", contentType)
	request.Header.Set("Sec-Fetch-Site", "same-origin")
	request.Header.Set("Tavolo-Command-Id", NewCommandID())
	if token := d.browsers[userKind].token; token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if mode == keepGzipped { // net/http does not decompress if the caller sets this header
		request.Header.Set("Accept-Encoding", "gzip")
	}

	httpResponse, err := d.browsers[userKind].client.Do(request)
	if err != nil {
		return result, err
	}
	defer func() { _ = httpResponse.Body.Close() }()

	result.status = httpResponse.StatusCode
	result.body, err = io.ReadAll(httpResponse.Body)
	switch {
	case err != nil:
		return result, err
	case httpResponse.StatusCode >= http.StatusInternalServerError:
		return result, fmt.Errorf("request %s: server responded with %s", path, httpResponse.Status)
	case httpResponse.StatusCode != http.StatusOK:
		message := JSONString(result.body, "message")
		return result, fmt.Errorf("%w: path %s, status %s: %s", ErrRefused, path, httpResponse.Status, message)
	}

	result.uncompressedSize, result.correlation = len(result.body), httpResponse.Header.Get(reply.HeaderCorrelation)
	if httpResponse.Header.Get("Content-Encoding") == "gzip" { // gzip data ends with the original size, in four bytes
		result.uncompressedSize = int(binary.LittleEndian.Uint32(result.body[len(result.body)-4:]))
	}

	return result, nil
}
