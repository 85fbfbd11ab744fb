package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go"
)

const (
	// askAgainAfter limits a silence, because a service that has restarted knows nothing of the last request.
	askAgainAfter = 3 * time.Second
	retryPause    = time.Second
)

var errEnded = errors.New("the subscription has ended")

// subscriber is a message.Subscriber for one subscription, whose id is the topic. Watermill's own NATS subscribers would
// get nothing, because Tavolo sends entries only to a reader that asks for them.
type subscriber struct {
	url, token, cursorFile string

	cursor uint64
	stop   context.CancelFunc
	done   chan struct{}
	err    error
}

// Subscribe fails at once for a wrong address or token. Later it reconnects, because NATS also refuses a good token
// while Tavolo starts.
func (s *subscriber) Subscribe(ctx context.Context, id string) (<-chan *message.Message, error) {
	if err := s.loadCursor(); err != nil {
		return nil, fmt.Errorf("read %s: %w", s.cursorFile, err)
	}
	nc, err := s.connect()
	if err != nil {
		return nil, err
	}
	nc.Close()

	out := make(chan *message.Message)
	ctx, s.stop = context.WithCancel(ctx)
	s.done = make(chan struct{})
	go func() {
		defer close(s.done)
		defer close(out)
		s.err = s.run(ctx, id, out)
	}()
	return out, nil
}

func (s *subscriber) Close() error {
	if s.stop != nil {
		s.stop()
		<-s.done
	}
	return nil
}

// Err closes the subscriber, and returns why it had ended by itself, or nil.
func (s *subscriber) Err() error {
	_ = s.Close()
	return s.err
}

// An automatic reconnection could lose entries from the middle of a response.
func (s *subscriber) connect() (*nats.Conn, error) {
	return nats.Connect(s.url, nats.UserInfo("association", s.token), nats.NoReconnect(),
		nats.PingInterval(askAgainAfter), nats.PermissionErrOnSubscribe(true))
}

func (s *subscriber) run(ctx context.Context, id string, out chan<- *message.Message) error {
	for {
		err := s.read(ctx, id, out)
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, errEnded), errors.Is(err, nats.ErrPermissionViolation): // the latter for a wrong id
			return err
		}

		log.Printf("trying again after entry %d: %v", s.cursor, err)
		time.Sleep(retryPause)
	}
}

// read asks for the entries after the cursor, again and again. A request replaces the last one with the same inbox.
func (s *subscriber) read(ctx context.Context, id string, out chan<- *message.Message) error {
	nc, err := s.connect()
	if err != nil {
		return err
	}
	defer nc.Close()
	defer context.AfterFunc(ctx, nc.Close)()

	inbox, err := nc.SubscribeSync("feed." + id + "." + rand.Text())
	for err == nil {
		if err = nc.PublishRequest("ask."+id, inbox.Subject, fmt.Appendf(nil, `{"after":"%d"}`, s.cursor)); err == nil {
			err = s.readResponse(ctx, inbox, out)
		}
	}
	return err
}

// A response ends with an empty message, which has a code if the request was refused.
func (s *subscriber) readResponse(ctx context.Context, inbox *nats.Subscription, out chan<- *message.Message) error {
	for {
		msg, err := inbox.NextMsg(askAgainAfter)
		if errors.Is(err, nats.ErrTimeout) {
			return nil
		}
		if err != nil {
			return err
		}

		switch code := msg.Header.Get("Nats-Service-Error-Code"); {
		case strings.HasPrefix(code, "feeds/token-"):
			return fmt.Errorf("%w: %s", errEnded, code)
		case code != "":
			return errors.New(code)
		case len(msg.Data) == 0:
			return nil
		}

		if err := s.deliver(ctx, msg.Data, out); err != nil {
			return err
		}
	}
}

func (s *subscriber) deliver(ctx context.Context, cloudEvent []byte, out chan<- *message.Message) error {
	var event struct {
		ID       string
		Sequence uint64 `json:",string"`
	}
	if err := json.Unmarshal(cloudEvent, &event); err != nil || event.Sequence <= s.cursor {
		return err
	}

	for ; ; time.Sleep(retryPause) {
		msg := message.NewMessage(event.ID, cloudEvent)
		msg.SetContext(ctx)
		select {
		case out <- msg:
		case <-ctx.Done():
			return ctx.Err()
		}

		select {
		case <-msg.Acked():
			return s.saveCursor(event.Sequence)
		case <-msg.Nacked():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *subscriber) loadCursor() error {
	text, err := os.ReadFile(s.cursorFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		_, err = fmt.Sscan(string(text), &s.cursor)
	}
	return err
}

func (s *subscriber) saveCursor(n uint64) error {
	s.cursor = n
	if err := os.WriteFile(s.cursorFile+".new", fmt.Appendln(nil, n), 0o600); err != nil {
		return err
	}
	return os.Rename(s.cursorFile+".new", s.cursorFile)
}
