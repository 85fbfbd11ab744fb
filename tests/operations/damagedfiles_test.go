package operations

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
	"unicode/utf8"

	"tavolo/cmd/tavolo/datadir"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

var damagedFiles = flag.String("damaged-files", "", "damage each kind of file whose path matches this pattern, such as .")

// idInPath matches what distinguishes the files of one kind.
var idInPath = regexp.MustCompile(`dsm-[a-z]+|` + Orari + `[^/]*|[0-9a-f-]{16,}|[a-z2-7]{24,}|\d+|/obs/[^/]+`)

// largestOfEachKind returns one file below data for each kind. Files of zeros have nothing to damage.
func largestOfEachKind(t *testing.T, data string) map[string]string {
	paths, sizes := map[string]string{}, map[string]int{}
	ForEachFile(t, data, func(path string, content []byte) {
		kind := idInPath.ReplaceAllString(strings.TrimPrefix(path, data+"/"), "*")
		if size := len(strings.Trim(string(content), "\x00")); size > sizes[kind] {
			paths[kind], sizes[kind] = path, size
		}
	})
	return paths
}

func TestDamagedFile_IsNoticedOrHarmless(t *testing.T) {
	if *damagedFiles == "" {
		t.Skip("a long run, with a backup for each kind of file; run it with -damaged-files .")
	}

	o := beginOperation(t, *slipsSeed)
	only, launcher := o.hosts[0], NewLauncher(t)
	o.liveIn()
	only.front.stop()

	folders, intact := []string{only.front.data, o.recordDir, o.keysDir}, t.TempDir()
	for i, folder := range folders {
		launcher.MustRun("cp", "-a", folder, filepath.Join(intact, fmt.Sprint(i)))
	}

	files := largestOfEachKind(t, only.front.data)
	for _, kind := range slices.Sorted(maps.Keys(files)) {
		if !regexp.MustCompile(*damagedFiles).MatchString(kind) {
			continue
		}

		if !utf8.Valid(ReadFile(t, files[kind])) || !flipDigit(t, files[kind]) {
			o.flipBit(files[kind])
		}
		t.Logf("%s: %s", kind, o.judgeDamage())

		only.front.signal(syscall.SIGKILL)
		for i, folder := range folders {
			o.remove(folder)
			launcher.MustRun("cp", "-a", filepath.Join(intact, fmt.Sprint(i)), folder)
		}
	}
}

func (o *operation) liveIn() {
	for i, kind := range kindNames() {
		if added := o.add(kind); i%2 == 0 {
			o.erase(added)
		}
	}

	const secretVote = slipsSession + ":segreto"
	voter := o.electors[0]
	o.openVote(secretVote, true, 24*time.Hour)
	o.send(voter.phone, &commandv1.CastSecretBallot{
		Workspace: DSM, Decision: secretVote, Participant: voter.participant, Choice: eventv1.Choice_CHOICE_FOR,
	})
	o.send(voter.phone, &commandv1.SubmitSecretAnswers{
		Workspace: DSM, Questionnaire: o.openQuestionnaire(eventv1.Anonymity_ANONYMITY_ANONYMOUS).Questionnaire,
		Respondent: voter.participant, Answers: []*commandv1.SecretAnswer{{Question: "q1", Words: "Niente"}},
	})

	o.decide(Orari + ":prima:voto")
	o.subscriber.await(Orari+":prima:voto", 1)
	o.backUp()
	if problems := o.redChecks(); len(problems) > 0 {
		o.t.Fatalf("problems before any damage = %q, want none", problems)
	}
}

// judgeDamage starts Tavolo and makes a backup. If nothing fails, that backup must bring back a server that delivers
// a webhook. It returns what has happened.
func (o *operation) judgeDamage() string {
	only := o.hosts[0]
	only.front.start()
	Until(o.t, "Tavolo starts or refuses", func() bool { return only.front.output.Has(readyText) || only.front.hasEnded() })
	if only.front.hasEnded() {
		return "the start is refused"
	}
	if status, _ := only.run(o.nightlyJob("--keep", "1")...); status != 0 {
		return "the backup or its drill fails"
	}
	if problems := o.redChecks(); len(problems) > 0 {
		return "a check fails: " + problems[0]
	}

	only.front.stop()
	entries, _ := os.ReadDir(only.front.data)
	for _, entry := range entries {
		if entry.Name() != datadir.CheckpointsFolder {
			o.remove(filepath.Join(only.front.data, entry.Name()))
		}
	}
	only.expect(0, "Restored", "restore", "--from", o.recordDir, "--keys-from", o.keysDir, "--replacement")

	o.subscriber.forget()
	only.front.start().await(readyText)
	o.operator = OperatorClient(o.t, only.front.data)
	o.send(o.electors[0].phone, &apiv1.GetMeRequest{})
	o.decide(Orari + ":dopo:voto")
	o.subscriber.await(Orari+":dopo:voto", 1)
	return "passes, and the restored server delivers"
}
