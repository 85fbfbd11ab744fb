package datadir

import (
	"path"

	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/natsfiles"
)

// Folders and files of a data folder.
const (
	LogFolder  = "log"
	KeysFolder = "keys"
	// CheckpointsFolder has the signed checkpoints of the event logs. It may be a link to another disk or machine.
	CheckpointsFolder = "checkpoints"
	// WitnessFolder has the signed checkpoints of other installations, which are stored here so that a later rewrite of
	// their event logs can be detected.
	WitnessFolder = "witness"
	// FiguresFolder has the statistics that were received from departments on other machines.
	FiguresFolder = "figures"
	// KEKFile has the key-encryption key, which wraps all other keys. Retired keys are in files named kek-<date>.
	KEKFile = "keys/kek"
	// SigningKeyFile is the file in the keys folder that has the key for signing checkpoints.
	SigningKeyFile = "signing"
	// OperatorTokenFile has the bearer token that gives a program access to the whole API.
	OperatorTokenFile = "operator-token"
	// MetricsTokenFile has a token for monitoring: it gives access to the metrics of the machine and nothing else.
	MetricsTokenFile = "metrics-token"
	// LockFile is locked to prevent two processes from using the folder at once.
	LockFile = "lock"
)

// The databases and folders that can be lost independently of the event log, as paths relative to the data folder.
const (
	KeysPart      = "keys/keys.db"
	AccountsPart  = "keys/accounts.db"
	FeedsPart     = "feeds/feeds.db"
	ReleasesPart  = "releases.db"
	FilesFolder   = "files"
	BallotsFolder = "ballots" // secret votes in progress, with their ballots' decryption keys
	AnswersFolder = "answers" // the answers to open questionnaires without names
)

// Folders of the embedded NATS server, relative to the data folder.
const (
	JetStreamFolder = LogFolder + "/jetstream"
	// TimersFolder holds the clerk's timers, which it rebuilds from all logs if the folder is missing.
	TimersFolder = JetStreamFolder + "/" + natsfiles.ServicesAccount + "/streams/TIMERS"
)

// StreamFolder returns the folder of a workspace's log, relative to the data folder.
func StreamFolder(workspace string) string {
	return path.Join(JetStreamFolder, natsfiles.LogAccount, "streams", eventlog.Stream(workspace))
}

// Entries are the files and subfolders that Tavolo creates in a data folder. The startup checks ignore anything else,
// such as lost+found.
var Entries = []string{
	LogFolder, KeysFolder, "feeds", FilesFolder, WitnessFolder, FiguresFolder, BallotsFolder, AnswersFolder, "views",
	CheckpointsFolder,
	"releases.db", "releases.db-wal", "releases.db-shm", OperatorTokenFile, MetricsTokenFile, LockFile, ReserveFile,
}

// readOnlyFiles are the files that Tavolo never modifies in place. They need no write permission, which a careful
// operator may have removed.
var readOnlyFiles = []string{KEKFile, "keys/" + SigningKeyFile, "feeds/key", OperatorTokenFile, MetricsTokenFile}
