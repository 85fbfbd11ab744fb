package backups

import (
	"bytes"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/natsfiles"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ballots"
	"tavolo/services/people"
)

// A restore puts back the answers to open questionnaires without names. The first start closes each questionnaire with
// those that open, or cancels it (services/ballots/restored.go).

// answerLists has the files of each questionnaire, by "workspace/questionnaire".
type answerLists map[string][]backupstore.File

func (a *archive) answers() answerLists {
	lists := answerLists{}
	for _, file := range a.info.Files {
		if folder, isAnswer := strings.CutPrefix(path.Dir(file.Path), datadir.AnswersFolder+"/"); isAnswer {
			lists[folder] = append(lists[folder], file)
		}
	}
	return lists
}

func (a *archive) omitAnswers() {
	a.info.Files = slices.DeleteFunc(a.info.Files, func(file backupstore.File) bool {
		return strings.HasPrefix(file.Path, datadir.AnswersFolder+"/")
	})
}

// extractAnswers skips the files that are damaged in the backup, and the questionnaires that may have closed.
func (f *filler) extractAnswers(lists answerLists) error {
	if f.erased.List != nil { // a backup without keys has no list
		lists.omitErased(f.erased.List)
	}

	f.answers = lists
	intact := backupstore.List{Name: f.data.info.Name}
	for folder, files := range lists {
		if f.mayHaveClosed(folder) {
			continue
		}
		for _, file := range files {
			if f.data.store.Verify(backupstore.List{Files: []backupstore.File{file}}) == nil {
				intact.Files = append(intact.Files, file)
			}
		}
	}

	return f.data.store.Restore(intact, f.dir)
}

// mayHaveClosed also looks at the later backups, because versions up to 1.8.0 did not list a close.
func (f *filler) mayHaveClosed(folder string) bool {
	isListUnsure := f.erased.provenAt.IsZero() || slices.Contains(f.erased.damaged, erasurelist.In(f.keysDir))
	lacksAnswers := func(later *archive) bool { return len(later.answers()[folder]) == 0 }

	return isListUnsure || f.erased.HasAnswers(path.Dir(folder), path.Base(folder)) ||
		slices.ContainsFunc(f.laterRecords(), lacksAnswers)
}

func inspectAnswers(dataDir string) (map[string]ballots.InspectedAnswers, error) {
	kek, err := people.ReadKEK(filepath.Join(dataDir, datadir.KeysFolder))
	if err != nil {
		return nil, err
	}
	return ballots.InspectAnswers(filepath.Join(dataDir, datadir.AnswersFolder), kek)
}

// drillAnswers fails unless each answer in the extracted backup opens.
func drillAnswers(dir string, data, keys *archive) (opened int, err error) {
	byFolder, err := inspectAnswers(dir)
	var damaged []string
	for folder, answers := range byFolder {
		opened += answers.Opened
		for _, name := range answers.Damaged {
			damaged = append(damaged, path.Join(datadir.AnswersFolder, folder, name))
		}
	}

	switch {
	case err != nil || len(damaged) == 0:
		return opened, err
	case opened == 0 && isBefore(data.info, keys.info):
		return 0, decider.Refuse("backup/answers-expired")
	}
	return 0, decider.Refuse("backup/answers-damaged",
		"name", data.info.Name, "n", strconv.Itoa(len(damaged)), "first", slices.Min(damaged))
}

// reportAnswers says what the first start will do with each questionnaire. Call it once the data are in place.
func (r Restore) reportAnswers(t *terminal.Terminal, staged *filler) {
	dir := r.DirOf(bus.People)
	inPlace, err := inspectAnswers(dir)
	if err != nil { // the first start reports it
		return
	}

	folders := slices.AppendSeq(slices.Collect(maps.Keys(staged.answers)), maps.Keys(inPlace))
	slices.Sort(folders)
	for _, folder := range slices.Compact(folders) {
		if r.workspace != "" && path.Dir(folder) != r.workspace {
			continue
		}

		answers, isInPlace := inPlace[folder]
		lost := len(staged.answers[folder]) - answers.Opened
		if r.workspace != "" { // a department keeps its present answers
			lost = len(answers.Damaged)
		}

		switch {
		case r.workspace != "" && !r.hasQuestionnaire(path.Base(folder)):
			t.Warn("cli/restore-answers-later", "questionnaire", folder, "n", answers.Opened+lost)
		case monitor.IsTestCopy(dir):
			_ = t.Say("cli/restore-answers-test-copy", "questionnaire", folder)
		case !isInPlace && staged.mayHaveClosed(folder):
			t.Warn("cli/restore-answers-may-have-closed", "questionnaire", folder)
		case answers.Opened == 0:
			t.Warn("cli/restore-answers-none", "questionnaire", folder)
		default:
			_ = t.Say("cli/restore-answers", "questionnaire", folder, "n", answers.Opened, "lost", lost)
		}
	}
}

// hasQuestionnaire reports whether the department's restored log has opened a questionnaire. It is true of an unreadable
// log, which the first start reports.
func (r Restore) hasQuestionnaire(id string) (isOpened bool) {
	_, err := natsfiles.SurveyStream(r.path(datadir.StreamFolder(r.workspace)), func(_ string, _ uint64, encoded []byte) {
		commit := &eventv1.Commit{}
		if !isOpened && bytes.Contains(encoded, []byte(id)) && proto.Unmarshal(encoded, commit) == nil {
			isOpened = commit.AggregateId == id && slices.ContainsFunc(commit.Events, func(event *eventv1.Event) bool {
				return event.GetQuestionnaireOpened() != nil
			})
		}
	})
	return isOpened || err != nil
}
