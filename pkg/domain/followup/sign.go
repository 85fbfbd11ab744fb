package followup

// Sign is what a decision's square shows of its result (docs/rules/figures.md, "The squares").
type Sign string

// The values of Sign.
const (
	SignDone    Sign = "done"
	SignInPart  Sign = "in-part"
	SignWaiting Sign = "waiting"
	SignOverdue Sign = "overdue"
	SignStopped Sign = "stopped"
	SignDropped Sign = "dropped"
	NoSign      Sign = ""
)

// Signs has all values of Sign, in the order of the squares.
var Signs = []Sign{SignDone, SignInPart, SignWaiting, SignOverdue, SignStopped, SignDropped, NoSign}

var resultSigns = map[Result]Sign{
	ResultDone: SignDone, ResultFollowed: SignDone, ResultAnswered: SignDone,

	ResultDoneInPart: SignInPart, ResultFollowedInPart: SignInPart,

	ResultWaiting: SignWaiting, ResultUnsent: SignWaiting, ResultPassedOn: SignWaiting, ResultInProgress: SignWaiting,
	ResultToDo: SignWaiting,

	ResultAnswerOverdue: SignOverdue, ResultUnanswered: SignOverdue, ResultOverdue: SignOverdue,

	ResultRefused: SignStopped, ResultBlocked: SignStopped, ResultReversed: SignStopped, ResultNotFollowed: SignStopped,

	ResultRejected: SignDropped, ResultCalledOff: SignDropped, ResultReplaced: SignDropped, ResultDecidedByOthers: SignDropped,
}

// Sign returns NoSign for a code that this version does not know, which a later version's signed file can have.
func (r Result) Sign() Sign { return resultSigns[r] }
