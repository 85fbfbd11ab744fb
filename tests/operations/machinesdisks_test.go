package operations

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/natsfiles"
	"tavolo/pkg/vault"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// A thief has every file of all three machines. The log keeps a name's ciphertext for ever, and Raft's files may keep a
// ballot's, so no file may have their keys. Packages sqlite and erase test the free blocks of a disk.

// secret is a key that was shown to decrypt a name or ballots.
type secret struct {
	what string
	// forms has each way in which a file could hold the key, or the name itself.
	forms [][]byte
}

func newSecret(what string, key vault.Key, wrapped []byte) secret {
	found := secret{what: what}
	for _, raw := range [][]byte{key[:], wrapped} {
		found.forms = append(found.forms, raw, hex.AppendEncode(nil, raw), base64.RawStdEncoding.AppendEncode(nil, raw))
	}
	return found
}

// stealName decrypts a member's name twice: in the log files of machine 3, and in her account.
func (s *site) stealName(p *voter) []secret {
	t, dataDir := s.t, s.leader().single.data
	t.Helper()

	open := func(what string, owner vault.Owner, wrapped []byte, place vault.Place, sealed *eventv1.Sealed) secret {
		key := UnwrapKey(t, dataDir, owner, sealed.KeyId, wrapped)
		if name, err := vault.Open(key, place, sealed); name != p.name {
			t.Fatalf("%s gives %q, %v; want %q", what, name, err, p.name)
		}

		found := newSecret(what+" of "+p.name, key, wrapped)
		found.forms = append(found.forms, []byte(p.name))
		return found
	}

	commit, inLog := s.findEnrolment(p)
	owner, wrapped := vault.Owner{Workspace: DSM, Subject: p.pseudonym}, []byte(nil)
	QueryCopy(t, filepath.Join(dataDir, datadir.KeysFolder, "keys.db"),
		`SELECT record, wrapped_dek FROM key WHERE key_id = x'`+hex.EncodeToString(inLog.KeyId)+`'`,
		func(scan func(...any) error) error { return scan(&owner.Record, &wrapped) })

	// An account's name is the epoch of the KEK, its wrapped key and its ciphertext.
	const epochEnd, wrappedEnd = 4, 64
	stored, inAccount := []byte(nil), &eventv1.Sealed{}
	QueryCopy(t, filepath.Join(dataDir, datadir.KeysFolder, "accounts.db"), `SELECT name FROM account WHERE id = '`+p.account+`'`,
		func(scan func(...any) error) error { return scan(&stored) })
	if err := proto.Unmarshal(stored[wrappedEnd:], inAccount); err != nil {
		t.Fatal(err)
	}

	return []secret{
		open("the key in the record", owner, wrapped, vault.Place{Workspace: DSM, Commit: commit, Field: "name"}, inLog),
		open("the key in the account", vault.Owner{Subject: p.account, Record: "name"}, stored[epochEnd:wrappedEnd],
			vault.Place{Commit: p.account, Field: "name"}, inAccount),
	}
}

func (s *site) findEnrolment(p *voter) (commitID string, name *eventv1.Sealed) {
	s.t.Helper()
	s.until("machine 3 has the enrolment", time.Minute, func() bool {
		// A scan can fail while the server writes.
		_, _ = natsfiles.Survey(s.machines[2].nats.data, func(_ string, _ uint64, body []byte) {
			commit := &eventv1.Commit{}
			_ = proto.Unmarshal(body, commit)
			for _, event := range commit.Events {
				if enrolled := event.GetParticipantEnrolled(); enrolled.GetParticipant() == p.pseudonym {
					commitID, name = commit.Id, enrolled.Name
				}
			}
		})
		return name != nil
	})
	return commitID, name
}

// stealVote lets everyone cast a secret ballot, and decrypts them all.
func (v *vote) stealVote(decision string) secret {
	for _, p := range v.voters {
		v.castSecret(p, decision)
	}

	leader := v.site.leader()
	stolen := StealVote(v.site.t, leader.single.data, leader.dial("single.yaml", bus.Box), DSM, decision, len(v.voters))
	return newSecret("the key of "+decision, stolen.Key, stolen.Wrapped)
}

// filesWith searches all files of a machine: its settings, its NATS server's, and both data folders.
func (m *machine) filesWith(wanted secret) (paths []string) {
	ForEachFile(m.t, m.dir, func(path string, content []byte) {
		if slices.ContainsFunc(wanted.forms, func(form []byte) bool { return bytes.Contains(content, form) }) {
			paths = append(paths, strings.TrimPrefix(path, m.dir))
		}
	})
	return paths
}

// expectOnlyOn waits until exactly the given machines have each secret.
func (s *site) expectOnlyOn(when string, secrets []secret, holders ...*machine) {
	s.t.Helper()

	deadline := time.Now().Add(busyResumeLimit)
	for _, wanted := range secrets {
		for _, m := range s.machines {
			want, paths := slices.Contains(holders, m), m.filesWith(wanted)
			for ; (len(paths) > 0) != want && time.Now().Before(deadline); paths = m.filesWith(wanted) {
				time.Sleep(100 * time.Millisecond)
			}
			if (len(paths) > 0) != want {
				s.t.Errorf("%s, machine %d has %s in the files %v; want it there: %t", when, m.number, wanted.what, paths, want)
			}
		}
	}
}

func (s *site) erase(p *voter) {
	s.t.Helper()
	s.mustCall(s.operator(nil), &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: p.pseudonym, Reason: "Chiesto per iscritto", AtOnce: true,
	}, &apiv1.ForgetPersonResponse{})
}

func TestDestroyedKeysLeaveAllThreeDisks(t *testing.T) {
	if !*allMachineFaults {
		t.Skip("runs with -machines")
	}

	s := startSite(t, Program(t).Path)
	voting := s.openVote(phonesUsual)
	leader, standby := s.leader(), s.standby()
	remaining := s.stealName(voting.voters[0])

	// prepare returns the keys of a new member and of a secret vote, and a function that destroys them.
	prepare := func(name, decision string) (secrets []secret, destroy func()) {
		member := s.enter(name)
		secrets = append(s.stealName(member), voting.stealVote(decision))
		s.expectOnlyOn("before the erasure", secrets, leader, standby)

		return secrets, func() {
			s.erase(member)
			voting.expectWholeCount(decision)
		}
	}

	first, destroy := prepare("Ermenegilda Zanfrognini", voting.secretIDs[0])
	destroy()
	s.expectOnlyOn("after an erasure beside the standby", first)

	second, destroy := prepare("Baldassarre Quagliarulo", voting.secretIDs[1])
	standby.end(syscall.SIGKILL)
	destroy()
	s.expectOnlyOn("after an erasure without the standby", second, standby)

	standby.start()
	s.untilComplete()
	s.expectOnlyOn("after the standby's return", slices.Concat(first, second))
	s.expectOnlyOn("at the end", remaining, leader, standby)
}
