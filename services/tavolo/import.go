package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/minutes"
	"tavolo/pkg/sealing"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/access"
)

// importCmd records minutes files permanently.
type importCmd struct {
	Files      []string `arg:"" name:"file" help:"Minutes files (tavolo-minutes/1), YAML or JSON."`
	SamePerson []string `help:"Short ids of participants who are the same person although another name is recorded for them. Without it that is asked and nothing is recorded." placeholder:"ID"`
	Replace    bool     `help:"The files replace the meetings that have their ids, although day and title are others. Without it that is asked."`
	Because    string   `help:"Why the files correct decisions that are recorded already. Readers see it beside what was changed; without it, that no reason was given." placeholder:"REASON"`
	source
}

func (c *importCmd) Run(ctx context.Context, t *terminal) error {
	files, err := readFiles(c.Files, t.err)
	if err != nil {
		return err
	}

	if err := checkSessionIDs(files); err != nil && !c.Replace {
		return err
	}

	for i := range files {
		files[i].answers, files[i].because = minutes.Answers{SamePerson: c.SamePerson, Replace: c.Replace}, c.Because
	}

	d, err := c.open(ctx, t, true)
	if err != nil {
		return err
	}

	recorded, unchanged, corrected, kept := 0, 0, 0, 0
	err = d.recordAll(ctx, t, files, func(r *commandv1.Receipt) {
		kept += int(r.GetWordsKept())
		switch {
		case r.Commits == 0:
			unchanged++
		case r.GetCorrection():
			corrected++
		default:
			recorded++
		}
	})
	if err = errors.Join(err, d.close()); err != nil {
		return err
	}

	if corrected > 0 && c.Because == "" && !slices.ContainsFunc(files, input.hasReason) {
		_, _ = say(t.err, "If a decision was changed, readers see that no reason was given. State the reason of a correction with --because, or in the file with corrected_because.\n")
	}
	if _, err = say(t.out, "%s recorded, %d corrected, %d unchanged.\n", count(recorded, "session"), corrected, unchanged); err != nil || kept == 0 {
		return err
	}

	_, err = fmt.Fprintln(t.out, sentence("minutes/words-kept", language(), map[string]string{"n": strconv.Itoa(kept)}))
	return err
}

// input is one minutes file, with its author's answers to the questions about it.
type input struct {
	name    string
	data    []byte
	file    *minutes.File
	answers minutes.Answers
	// because is the reason for corrections that the file does not explain.
	because string
}

// hasReason reports whether the file explains a correction.
func (in input) hasReason() bool {
	return slices.ContainsFunc(in.file.Items, func(x minutes.Item) bool {
		return slices.ContainsFunc(x.Decisions, func(d minutes.Decision) bool { return len(d.CorrectedBecause) > 0 })
	})
}

// checkSessionIDs refuses two files that give one session id to different minutes: the later would replace the earlier.
func checkSessionIDs(files []input) error {
	first := map[string]input{}
	for _, f := range files {
		id := f.file.Department.ID + " " + f.file.Initiative.ID + ":" + f.file.Session.ID
		was, twice := first[id]
		if twice && !bytes.Equal(was.data, f.data) {
			return refused{sentence("minutes/same-session", language(), map[string]string{"file": f.name, "other": was.name, "session": f.file.Session.ID})}
		}
		first[id] = f
	}

	return nil
}

// fileRefusal is a refusal with its position in a file, in both languages.
type fileRefusal struct{ it, en string }

func (s fileRefusal) Error() string { return s.en }

// refusal returns the error for the API; here returns the one for the terminal.
func (s fileRefusal) refusal() error {
	return decider.Refuse("minutes/refused", "problems", s.en).Telling("problems@it", s.it)
}

func (s fileRefusal) forTerminal() error {
	if language() == "it" {
		return refused{s.it}
	}
	return refused{s.en}
}

// readFiles reads and checks all files before any is recorded: one refused file refuses the whole call. It writes
// remarks on probable mistakes to remarks.
func readFiles(names []string, remarks io.Writer) ([]input, error) {
	var files []input
	var sentences []string
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, refuse(
				"%s: cannot be read (%v). Check the name and whether you may read it.", name, readErrorReason(err),
			)
		}

		f, err := parseMinutes(name, data)
		if err != nil {
			sentences = append(sentences, err.Error())
			continue
		}

		if found := f.Remarks(); len(found) > 0 {
			_, _ = fmt.Fprintln(remarks, found.Text(language()))
		}

		files = append(files, input{name: name, data: data, file: f})
	}

	if len(sentences) > 0 {
		return nil, refused{strings.Join(sentences, "\n")}
	}

	return files, nil
}

// parseMinutes reads a minutes file. It explains a refusal in the language of the terminal.
func parseMinutes(name string, data []byte) (*minutes.File, error) {
	f, err := minutes.Parse(name, data)
	var problems minutes.Problems
	if errors.As(err, &problems) {
		return nil, refused{problems.Text(language())}
	}
	return f, err
}

// progressBarMinimum is the number of files from which a progress bar is shown.
const progressBarMinimum = 20

// parallelInitiatives is how many initiatives are recorded in parallel. While one waits for the disk or for a service, the
// others proceed.
const parallelInitiatives = 4

// recordAll records the files: those of one initiative in order, different initiatives in parallel. The first refusal stops
// the rest.
func (d *recordAccess) recordAll(ctx context.Context, t *terminal, files []input, done func(*commandv1.Receipt)) error {
	var bar *progressbar.ProgressBar
	if f, ok := t.err.(*os.File); ok && len(files) >= progressBarMinimum && term.IsTerminal(int(f.Fd())) {
		bar = progressbar.NewOptions(len(files), progressbar.OptionSetWriter(t.err), progressbar.OptionSetDescription("recording"), progressbar.OptionClearOnFinish(), progressbar.OptionThrottle(100*time.Millisecond))
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	var mu sync.Mutex
	one := func(f input) bool {
		if ctx.Err() != nil {
			return false
		}

		r, err := d.record(ctx, f)
		mu.Lock()
		defer mu.Unlock()

		if err != nil {
			cancel(err)
			return false
		}

		done(r)
		if bar != nil {
			_ = bar.Add(1)
		}

		return true
	}

	var order []string
	byInitiative := map[string][]input{}
	for _, f := range files {
		key := f.file.Department.ID + " " + f.file.Initiative.ID
		if byInitiative[key] == nil {
			order = append(order, key)
		}
		byInitiative[key] = append(byInitiative[key], f)
	}

	work := make(chan []input)
	var wg sync.WaitGroup
	for range parallelInitiatives {
		wg.Go(func() {
			for group := range work {
				for _, f := range group {
					if !one(f) {
						break
					}
				}
			}
		})
	}

	founded := map[string]bool{}
	for _, key := range order {
		group := byInitiative[key]
		if ws := group[0].file.Department.ID; !founded[ws] { // found the workspace before other files need it
			founded[ws] = true
			if !one(group[0]) {
				break
			}
			group = group[1:]
		}
		work <- group
	}

	close(work)
	wg.Wait()

	if cause := context.Cause(ctx); cause != nil {
		return cause
	}

	return nil
}

// permitAll permits every import: a user of the machine is already trusted.
func permitAll(string, string, ...*commandv1.Command) error { return nil }

// importer records minutes files over NATS: it queries what is recorded, has the texts sealed, and sends one batch of
// commands.
type importer struct {
	nc *nats.Conn
	// addSteps inserts steps that minutes cannot express. Nil: none.
	addSteps func(steps []minutes.Step, pseudonyms map[string]string) []minutes.Step
}

// importTries is how often an import is tried when other clients write to the same session meanwhile.
const importTries = 3

// record imports a file that was uploaded to the gateway. permit authorizes the sender for the initiative, and then
// for the commands that the file results in.
func (i importer) record(ctx context.Context, q *apiv1.ImportMinutesRequest, permit gateway.ImportPermit) (*commandv1.Receipt, error) {
	f, err := minutes.Parse(q.Name, q.File)
	var problems minutes.Problems
	if errors.As(err, &problems) {
		return nil, fileRefusal{problems.Text("it"), problems.Text("en")}.refusal()
	}

	if err := permit(f.Department.ID, f.Initiative.ID); err != nil {
		return nil, err
	}

	r, err := i.file(
		ctx, input{q.Name, q.File, f, minutes.Answers{SamePerson: q.SamePerson, Replace: q.Replace}, q.Because}, permit,
	)

	var place fileRefusal
	if errors.As(err, &place) {
		return nil, place.refusal()
	}

	return r, err
}

// file records one minutes file, completely or not at all.
func (i importer) file(ctx context.Context, in input, permit gateway.ImportPermit) (*commandv1.Receipt, error) {
	for try := 1; ; try++ {
		r, err := i.tryImport(ctx, in, permit)
		if again := decider.CodeOf(err); again == "eventlog/conflict" || strings.HasSuffix(again, "/already-enrolled") || strings.HasSuffix(again, "/already-prepared") || strings.HasSuffix(again, "/already-founded") || strings.HasSuffix(again, "/already-open") {
			if try < importTries {
				continue
			}
		}
		return r, err
	}
}

func (i importer) tryImport(ctx context.Context, in input, permit gateway.ImportPermit) (*commandv1.Receipt, error) {
	f := in.file
	ws := f.Department.ID
	answer := &apiv1.RecordedResponse{}
	ask := &apiv1.RecordedRequest{Workspace: ws, Initiative: f.Initiative.ID, Session: f.Session.ID, CaughtUp: true}

	look := func() (recorded *minutes.Recorded, err error) {
		if err := bus.Request(ctx, i.nc, "query.recorded", ask, answer); err != nil {
			return nil, err
		}
		return recorded, json.Unmarshal(answer.Recorded, &recorded)
	}

	recorded, err := look()
	if err != nil {
		return nil, err
	}

	if asked := minutes.Questions(f, recorded, in.answers); len(asked) > 0 {
		return nil, questionsRefusal(asked)
	}

	var refs []string
	pseudonyms, names := map[string]string{"": ""}, map[string]string{}
	for _, p := range f.Participants {
		// Also a member whose short id in the room is not valid in a file.
		if m, known := recorded.Members[p.ID]; known {
			pseudonyms[p.ID], names[m.Participant] = m.Participant, p.ID
			continue
		}
		refs = append(refs, p.ID)
	}

	if len(refs) > 0 {
		enrolled := &peoplev1.EnrolResponse{}
		if err := bus.Request(ctx, i.nc, "people.enrol", &peoplev1.EnrolRequest{Workspace: ws, Initiative: f.Initiative.ID, Refs: refs}, enrolled); err != nil {
			return nil, err
		}

		ask.KnownAs = map[string]string{}
		for n, ref := range refs {
			pseudonyms[ref], names[enrolled.Participants[n]] = enrolled.Participants[n], ref
			for _, m := range recorded.Members {
				// They were forgotten, and old minutes have their earlier short id.
				if m.Participant == enrolled.Participants[n] {
					ask.KnownAs[m.Participant] = ref
				}
			}
		}

		if len(ask.KnownAs) > 0 {
			if recorded, err = look(); err != nil {
				return nil, err
			}
		}
	}

	steps := minutes.Steps(f, recorded, pseudonyms)
	minutes.Explain(steps, in.because)
	receipt := &commandv1.Receipt{Sequence: answer.Sequence}
	if kept := minutes.Kept(f, recorded); kept > 0 {
		receipt.WordsKept = proto.Uint32(uint32(kept))
	}

	kept := receipt.WordsKept // the receipt of the ledger overwrites it
	if len(steps) == 0 {
		return receipt, nil
	}
	if i.addSteps != nil {
		steps = i.addSteps(steps, pseudonyms)
	}

	batch := &commandv1.CommandBatch{}
	correlation := uuid.Must(uuid.NewV7()).String()
	for _, s := range steps {
		s.Command.Id = uuid.Must(uuid.NewV7()).String()
		s.Command.Actor = &eventv1.Actor{
			Capacity: eventv1.Capacity_CAPACITY_IMPORT, Token: access.CallerFrom(ctx).Program,
		}
		s.Command.Correlation = correlation
		batch.Commands = append(batch.Commands, s.Command)
	}

	if err := permit(ws, f.Initiative.ID, batch.Commands...); err != nil {
		return receipt, err
	}
	if err := sealing.Seal(ctx, i.nc, ws, batch.Commands...); err != nil {
		return receipt, err
	}
	if err := bus.Request(ctx, i.nc, "cmd."+ws, batch, receipt); err != nil {
		return receipt, addPosition(in.name, f, steps, names, err)
	}

	receipt.Correction, receipt.WordsKept = proto.Bool(recorded.Session != nil), kept
	return receipt, nil
}

// questionsRefusal refuses a file until its author has answered the questions. Only the author may see the names in them.
func questionsRefusal(asked []minutes.Question) error {
	in := func(lang string) string {
		var lines []string
		for _, q := range asked {
			lines = append(lines, q.Text(lang))
		}
		return strings.Join(lines, "\n")
	}

	return decider.Refuse("minutes/questions", "questions", strconv.Itoa(len(asked))).Telling("questions@it", in("it"), "questions@en", in("en"))
}

// addPosition turns a refusal by the domain into a sentence with its position in the file.
func addPosition(name string, f *minutes.File, steps []minutes.Step, names map[string]string, err error) error {
	var r *decider.Refusal
	if !errors.As(err, &r) || r.Code == "eventlog/conflict" || r.Args["command"] == "" {
		return err
	}

	n, convErr := strconv.Atoi(r.Args["command"])
	if convErr != nil || n >= len(steps) {
		return err
	}

	args := map[string]string{}
	for k, v := range r.Args {
		if ref, ok := names[v]; ok {
			v = ref
		}
		args[k] = v
	}

	line, column := f.Place(steps[n].Path)
	in := func(lang string) string {
		return fmt.Sprintf("%s:%d:%d %s: %s", name, line, column, steps[n].Path, sentence(r.Code, lang, args))
	}

	return fileRefusal{in("it"), in("en")}
}
