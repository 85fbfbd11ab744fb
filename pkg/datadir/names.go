package datadir

// Folders and files of a data folder.
const (
	LogFolder  = "log"
	KeysFolder = "keys"
	// CheckpointsFolder may be a link to another disk or machine.
	CheckpointsFolder = "checkpoints"
	// WitnessFolder has the checkpoints of other departments.
	WitnessFolder = "witness"
	// FiguresFolder has the figures of departments on other machines.
	FiguresFolder = "figures"
	// KEKFile has the key that wraps all others. The names of earlier ones continue with a hyphen and a day.
	KEKFile = "keys/kek"
	// SigningKeyFile is the file in the keys folder that has the key for signing checkpoints.
	SigningKeyFile = "signing"
	// OperatorTokenFile has the token with which programs use the whole API.
	OperatorTokenFile = "operator-token"
	// MetricsTokenFile has a token for monitoring: it gives access to the metrics of the machine and nothing else.
	MetricsTokenFile = "metrics-token"
	// LockFile keeps a second program out of the folder.
	LockFile = "lock"
)

// Parts of a data folder that can be missing on their own, as the manifest names them.
const (
	KeysPart      = "keys/keys.db"
	AccountsPart  = "keys/accounts.db"
	FeedsPart     = "feeds/feeds.db"
	ReleasesPart  = "releases.db"
	FilesFolder   = "files"
	BallotsFolder = "ballots" // keys of open secret votes: a copy of them would reveal the ballots
	AnswersFolder = "answers" // whole answers to open questionnaires without names
)

// Entries are the entries of a data folder that Tavolo creates. The checks ignore all others, such as lost+found.
var Entries = []string{
	LogFolder, KeysFolder, "feeds", FilesFolder, WitnessFolder, FiguresFolder, BallotsFolder, AnswersFolder, "views",
	CheckpointsFolder,
	"releases.db", "releases.db-wal", "releases.db-shm", OperatorTokenFile, MetricsTokenFile, LockFile, ReserveFile,
}

// readOnlyFiles are files that are replaced or never written again. A careful operator may have removed the permission
// to write them.
var readOnlyFiles = []string{KEKFile, "keys/" + SigningKeyFile, "feeds/key", OperatorTokenFile, MetricsTokenFile}
