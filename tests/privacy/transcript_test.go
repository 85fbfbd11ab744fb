package privacy

import (
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// action is one thing that a test does to a drawnServer. All go through do, so that another build can repeat them.
type action struct {
	Kind actionKind
	// Sender is the name of a device, or for an actionRecord a pseudonym.
	Sender string
	// Pattern groups the requests of one procedure or route.
	Pattern, Method, Path, Body string
	Headers                     []string
	Command                     []byte

	Now      time.Time
	Response string
}

type actionKind string

const (
	actionSend        actionKind = "send"
	actionRead        actionKind = "read"
	actionRecord      actionKind = "record"
	actionImport      actionKind = "import"
	actionAwaitViews  actionKind = "await views"
	actionAwaitFeeds  actionKind = "await feeds"
	actionAwaitCounts actionKind = "await counts"
)

// do returns the response to a request. That of an actionSend has the status and the code in its first line.
func (srv *drawnServer) do(a action) string {
	srv.T.Helper()

	a.Now, a.Response = srv.Options.Clock(), ""
	switch a.Kind {
	case actionSend:
		response, data := MustSend(srv.T, srv.devices[a.Sender], http.MethodPost, srv.URL+a.Path, a.Body,
			append([]string{"Origin", srv.URL, "Accept-Language", "en"}, a.Headers...)...)
		a.Response = fmt.Sprint(response.StatusCode, " ", response.Header.Get("Tavolo-Code"), "\n", string(data))
	case actionRead:
		text := srv.Read(srv.devices[a.Sender], "en", a.Method, a.Path, a.Body)
		a.Response = strings.ReplaceAll(lagNotice.ReplaceAllString(text, ""), srv.Node.Gateway.Addr(), "HOST")
	case actionRecord:
		command := &commandv1.Command{}
		noError(srv.T, proto.Unmarshal(a.Command, command))
		srv.probedMeeting.as(a.Sender, bodyOf(command))
	case actionImport:
		srv.ImportMinutes([]byte(a.Body))
	case actionAwaitViews:
		srv.AwaitViews()
	case actionAwaitFeeds:
		srv.AwaitEntries(srv.feedToken, srv.CountReleases().Count())
	case actionAwaitCounts:
		srv.AwaitAnswerCounts(exchangeWorkspace, a.Path)
	}

	if srv.transcript != nil {
		noError(srv.T, srv.transcript.Encode(a))
	}
	return a.Response
}

func (srv *drawnServer) as(participant string, command proto.Message) {
	srv.T.Helper()

	encoded, err := proto.Marshal(commandv1.NewCommand(command))
	noError(srv.T, err)
	srv.do(action{Kind: actionRecord, Sender: participant, Command: encoded})
}

func bodyOf(command *commandv1.Command) proto.Message {
	message := command.ProtoReflect()
	return message.Get(message.WhichOneof(message.Descriptor().Oneofs().ByName("of"))).Message().Interface()
}

// createTranscript returns an encoder for the actions of one server. The file is complete when the test has ended.
func createTranscript(t *testing.T, path string) *gob.Encoder {
	file, err := os.Create(path)
	noError(t, err)

	compressor, err := gzip.NewWriterLevel(file, gzip.BestSpeed)
	noError(t, err)
	t.Cleanup(func() { noError(t, errors.Join(compressor.Close(), file.Close())) })
	return gob.NewEncoder(compressor)
}

func readTranscript(t *testing.T, path string) iter.Seq[action] {
	return func(yield func(action) bool) {
		file, err := os.Open(path)
		noError(t, err)
		defer file.Close()

		decompressor, err := gzip.NewReader(file)
		noError(t, err)
		for decoder := gob.NewDecoder(decompressor); ; {
			var a action
			err := decoder.Decode(&a)
			if errors.Is(err, io.EOF) {
				return
			}
			if noError(t, err); !yield(a) {
				return
			}
		}
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
