package rpc

import (
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file is the table of API methods. Each entry configures the pipeline (pipeline.go) for one method, with the
// options that method.go defines. The required grants are declared in the proto files.
//
// A command needs an entry only if participants may send it or if it needs an option. Every other method must have an
// entry, because it declares how the response is redacted. The gateway refuses to start if one is missing.

// Queries.
var (
	ListWorkspaces = apiQuery(query.ListWorkspaces, access.Reader.RedactWorkspaces, withoutTarget)
	// GetRetention returns how long personal data is kept. It shows no personal data, so "" turns off access logging.
	GetRetention  = apiQuery(query.GetRetention, noRedaction, logEvaluator(""))
	GetInitiative = apiQuery(query.GetInitiative, access.Reader.RedactInitiative, logOutsiders(access.ReadOfGroup)).
			preparedBy((*API).resolvePeople)
	// GetTutoring returns the caller's tutor (a member chosen for support), and whom the caller tutors.
	GetTutoring = apiQuery(query.GetTutoring, ownDataOnly, onBehalfOf("participant"), selfOnly)
	// GetOwnYear returns a member's roles and proposals. A facilitator can print them for a member without a phone.
	GetOwnYear = apiQuery(query.GetOwnYear, ownDataOnly, onBehalfOf("participant"), logAdministrator(access.ReadOfGroup))
	// GetSignals returns signs that a participant has trouble taking part. Only they and their tutor may read them.
	GetSignals = apiQuery(query.GetSignals, ownDataOnly, onBehalfOf("participant"), selfOnly, allowTutor)

	GetSession = apiQuery(query.GetSession, access.Reader.RedactSession, logOutsiders(access.ReadOfMeeting)).
			restrictedBy(access.RestrictSession)
	GetNotebook = apiQuery(query.GetNotebook, noRedaction, allowTempLeader, logAdministrator(access.ReadOfMeeting)).
			preparedBy((*API).nameStandIn)
	GetNotes = apiQuery(query.GetNotes, noRedaction, logOutsiders(access.ReadOfMeeting))
	// ListWorkingGroups returns the breakout groups of a meeting.
	ListWorkingGroups = apiQuery(query.ListWorkingGroups, noRedaction, allowParticipants)
	ListContributions = apiQuery(query.ListContributions, access.Reader.RedactContributions,
		logOutsiders(access.ReadOfMeeting))
	ExportMinutes = apiQuery(query.ExportMinutes, noRedaction, asMinutesFile, logAdministrator(access.ReadOfMeeting)).
			preparedBy((*API).restrictMinutes)

	GetDecision       = apiQuery(query.GetDecision, access.Reader.RedactDecision, logOutsiders(access.ReadOfDecision))
	GetOwnBallots     = apiQuery(query.GetOwnBallots, ownDataOnly, onBehalfOf("participant"), selfOnly, neverLogged)
	ListOwnAgreements = apiQuery(query.ListOwnAgreements, ownDataOnly, onBehalfOf("participant"), selfOnly)
	// GetBallotPapers returns the key of a vote with blind signatures, and who has taken a ballot paper.
	GetBallotPapers = apiQuery(query.GetBallotPapers, noRedaction, allowParticipants, neverLogged)
	// Power computes each voter's voting power under a rule.
	Power = apiQuery(query.Power, noRedaction, withoutTarget).fetchedBy((*API).queryPower).
		preparedBy((*API).checkPlannedVote)

	ListRoles = apiQuery(query.ListRoles, access.Reader.RedactRoles, asInMinutes).restrictedBy(access.RestrictRoles)
	// Why explains why a person or group had a certain role in a decision.
	Why = apiQuery(query.Why, access.Reader.RedactRoleExplanation, logEvaluator(access.ReadOfDecision), asInMinutes).
		preparedBy((*API).checkRoleExplanation)
	// ListPersonRoles counts each person's roles, and how they are spread among service users.
	ListPersonRoles = apiQuery(query.ListPersonRoles, access.Reader.RedactPersonRoles, aboutSides, asInMinutes)
	// GetPeopleTable returns each service user's role in each decision.
	GetPeopleTable = apiQuery(query.GetPeopleTable, noRedaction, aboutSides, asInMinutes)
	// SummariseRoles counts the roles of service users in many decisions.
	SummariseRoles = apiQuery(query.SummariseRoles, noRedaction, aboutSides)
	// ListRoleLedger counts the roles in each department's decisions.
	ListRoleLedger = apiQuery(query.ListRoleLedger, noRedaction, aboutSides, asInMinutes)
	ListFindings   = apiQuery(query.ListFindings, access.Reader.RedactFindings, aboutSides, asInMinutes,
		logEvaluator(access.ReadOfFindings))
	ListEvents    = apiQuery(query.ListEvents, access.Reader.RedactEvents, asInMinutes)
	ListRevisions = apiQuery(query.ListRevisions, noRedaction, aboutSides, asInMinutes)

	// ListHeadlines returns a report's key figures. A token for figures may call it.
	ListHeadlines = apiQuery(query.ListHeadlines, access.Reader.RedactHeadlines, aboutSides, allowStatisticsToken, asInMinutes).
			restrictedBy(access.RestrictHeadlines)
	GetFacts               = apiQuery(query.GetFacts, access.Reader.RedactFacts, aboutSides, asInMinutes).restrictedBy(access.RestrictFacts)
	ListEvaluatedDecisions = apiQuery(query.ListEvaluatedDecisions, access.Reader.RedactEvaluatedDecisions, aboutSides, asInMinutes)
	ListYears              = apiQuery(query.ListYears, noRedaction, aboutSides, asInMinutes)

	// GetTable3 returns statistics in the layout of Table 3 of the national survey.
	GetTable3 = apiQuery(query.GetTable3, noRedaction, aboutSides, allowStatisticsToken)

	ListQuestionnaires = apiQuery(query.ListQuestionnaires, access.Reader.RedactQuestionnaires,
		logAdministrator(access.ReadOfGroup)).preparedBy((*API).restrictToCaller)
	// GetMeetingInfluence reports whether a meeting's participants are surveyed about their influence.
	GetMeetingInfluence = apiQuery(query.GetMeetingInfluence, noRedaction, allowParticipants)
	// ListInfluence returns a department's results of the survey on perceived influence, per period.
	ListInfluence      = apiQuery(query.ListInfluence, noRedaction)
	ListJointDocuments = apiQuery(query.ListJointDocuments, noRedaction, allowParticipants,
		logAdministrator(access.ReadOfGroup))
)

// A group's paginated lists, and search.
var (
	// GetTitles returns the titles for breadcrumbs. logEvaluator("") keeps it out of the access log.
	GetTitles = apiQuery(query.GetTitles, access.Reader.RedactTitles, logEvaluator(""))
	GetGroup  = apiQuery(query.GetGroup, access.Reader.RedactGroup, logOutsiders(access.ReadOfGroup))
	// GetDecisionOrigin returns the meeting in which a decision was taken.
	GetDecisionOrigin = apiQuery(query.GetDecisionOrigin, access.Reader.RedactDecisionMeeting,
		logOutsiders(access.ReadOfDecision))
	ListGroupDecisions = apiQuery(query.ListGroupDecisions, access.Reader.RedactDecisionList,
		logOutsiders(access.ReadOfGroup))
	ListGroupMeetings = apiQuery(query.ListGroupMeetings, access.Reader.RedactMeetings, logOutsiders(access.ReadOfGroup))
	ListGroupItems    = apiQuery(query.ListGroupItems, noRedaction, logOutsiders(access.ReadOfGroup)).
				restrictedBy(access.RestrictItems)
	ListGroupTasks     = apiQuery(query.ListGroupTasks, access.Reader.RedactTasks, logOutsiders(access.ReadOfGroup))
	ListGroupDocuments = apiQuery(query.ListGroupDocuments, noRedaction, logOutsiders(access.ReadOfGroup)).
				restrictedBy(access.RestrictDocuments)
	SearchGroup = apiQuery(query.SearchGroup, access.Reader.RedactSearch, asInMinutes, logOutsiders(access.ReadOfGroup)).
			restrictedBy(access.RestrictSearch)

	// ListUnloggedDecisions returns members' reports of decisions that were taken without being recorded in Tavolo.
	ListUnloggedDecisions = apiQuery(query.ListUnloggedDecisions, noRedaction, logOutsiders(access.ReadOfGroup))
	ListWordings          = apiQuery(query.ListWordings, noRedaction, logAdministrator(access.ReadOfGroup))
	// ListOwnVisits returns what the caller recorded as an evaluator. logEvaluator("") keeps it out of the access log.
	ListOwnVisits = apiQuery(query.ListOwnVisits, ownDataOnly, logEvaluator("")).preparedBy((*API).restrictToOwnVisits)
)

// Queries of the start page, and for preparing and leading a meeting.
var (
	// GetHome returns the caller's start page. logEvaluator("") keeps it out of the access log.
	GetHome = apiQuery(query.GetHome, ownDataOnly, logEvaluator(""), withoutTarget).preparedBy((*API).setHomeRights)
	// GetHomeChange returns when a group's data for the start page last changed. It writes no access log entry.
	GetHomeChange = apiQuery(query.GetHomeChange, noRedaction, logEvaluator(""))
	// ListProposals returns the items that can be put on a meeting's agenda.
	ListProposals = apiQuery(query.ListProposals, access.Reader.RedactProposals, allowParticipants,
		logAdministrator(access.ReadOfGroup))
	// ListVoteRules returns the common voting rules. A participant who chairs the meeting may call it too.
	ListVoteRules = apiQuery(query.ListVoteRules, noRedaction, allowTempLeader)
)

// Queries that pages and downloads use, but that are not part of the API. They are never redacted. Each comment
// says why the caller may read the response.
var (
	// Dates returns the poll on a meeting date. The caller must have the secret link to the poll.
	Dates = privateQuery(query.Dates)
	// AwaitedAnswers returns the questionnaires that the caller has yet to answer.
	AwaitedAnswers = privateQuery(query.AwaitedAnswers)
	// OwnAnswers returns a respondent's answers. It finds them by the respondent's own id, device or code.
	OwnAnswers = privateQuery(query.OwnAnswers)
	// PersonalRecord returns everything that a group has recorded about the caller.
	PersonalRecord  = privateQuery(query.PersonalRecord)
	OwnMeetings     = privateQuery(query.OwnMeetings)     // returns only the caller's own data
	PublicDecisions = privateQuery(query.PublicDecisions) // returns only published data
	PublicMeetings  = privateQuery(query.PublicMeetings)  // returns only published data
	// GroupFigures and GroupFigureDecisions depend on no side. The caller must be allowed to read the group, or ask only
	// for the figures of public groups.
	GroupFigures         = privateQuery(query.GroupFigures)
	GroupFigureDecisions = privateQuery(query.GroupFigureDecisions)
	// ListOutcomes returns a group's outcomes. The caller must be allowed to read the group, or hold its link for the
	// management.
	ListOutcomes = privateQuery(query.ListOutcomes)
	// Letters needs a caller who facilitates the group.
	Letters = privateQuery(query.Letters)
	// LedSessions returns the meetings that the caller chairs in place of a facilitator.
	LedSessions = privateQuery(query.LedSessions)
	// DepartmentFigures returns the content of a department's signed file. The caller must administer the department, or
	// have its token for figures.
	DepartmentFigures = privateQuery(query.DepartmentFigures)
	// ReceivedFiles, AddFile and RemoveFile need a caller for whom access.Caller.ManagesReceivedFiles holds.
	ReceivedFiles = privateQuery(query.ReceivedFiles)
	AddFile       = privateQuery(query.AddFile)
	RemoveFile    = privateQuery(query.RemoveFile)

	// QuestionnaireRows returns responses without names. The caller needs the same rights as for ListRoleLedger.
	QuestionnaireRows = privateQuery(query.QuestionnaireRows)

	// Document returns the decryption key of a meeting's attachment. The caller must be the uploader, or a reader of
	// the meeting who is not an evaluator.
	Document = privateQuery(query.Document)
)

// Commands of workspaces and initiatives.
var (
	_ = command[*commandv1.FoundWorkspace](afterCommit((*API).grantToFounder))
	_ = command[*commandv1.WriteNotice]().preparedBy((*API).checkNotice)
	_ = command[*commandv1.OpenInitiative](afterCommit((*API).grantToFounder))
	_ = command[*commandv1.EndInitiative](afterCommit((*API).revokeInvitations)).preparedBy((*API).listUnfinished)
	_ = command[*commandv1.EnrolParticipants](writtenOffline).preparedBy((*API).assignParticipantIDs)
	_ = command[*commandv1.AskRoom](writtenOffline)
	_ = command[*commandv1.SetStandingRule]().preparedBy((*API).addClosedDecisions)
	_ = command[*commandv1.DeclareCapacity](onBehalfOf("participant")).preparedBy((*API).prepareSide)
	_ = command[*commandv1.NameParticipant](onBehalfOf("participant"))
	_ = command[*commandv1.StateConsents](onBehalfOf("participant", "consents.participant")).
		preparedBy((*API).protectConsents)
	_ = command[*commandv1.ReportUnloggedDecision](onBehalfOf("by"))
	_ = command[*commandv1.ChooseTutor](onBehalfOf("participant"), selfOnly).preparedBy((*API).protectSupporter)
	_ = command[*commandv1.EndMembership](onBehalfOf("participant"), refuseTokens, afterCommit((*API).withdrawAccess)).
		preparedBy((*API).prepareEndMembership)
	_ = command[*commandv1.ResumeMembership](writtenOffline, refuseTokens, afterCommit((*API).restoreAccess)).
		preparedBy((*API).checkMayReadmit)
	_ = command[*commandv1.TakeTask](onBehalfOf("participant"), limitsMembers, writtenOffline).
		allowTempLeaderIf(isMeetingTask)
	_ = command[*commandv1.EndTask](allowParticipants, writtenOffline) // the ledger checks who owns the task
	_ = command[*commandv1.ChangeTask](allowParticipants, limitsMembers, writtenOffline).allowTempLeaderIf(isInSession)
	_ = command[*commandv1.ReviewTask](writtenOffline, outlastsLead).allowTempLeaderIf(isInSession)
	_ = command[*commandv1.NameManagement](refuseTokens)
	_ = command[*commandv1.RevokeLetterLink](refuseTokens)
	_ = command[*commandv1.ForgetWording]().preparedBy((*API).findWordingKeys)
	_ = command[*commandv1.RecordVisit](asEvaluator).preparedBy((*API).signVisit)
	_ = command[*commandv1.WithdrawVisit](asEvaluator).preparedBy((*API).signWithdrawal)
)

// Commands of sessions.
var (
	_ = command[*commandv1.PrepareSession](writtenOffline)
	_ = command[*commandv1.DescribeSession]().preparedBy((*API).checkAfterPreviousMeeting)
	_ = command[*commandv1.OpenSession](allowTempLeader, writtenOffline)
	_ = command[*commandv1.TakeBackOpening](allowTempLeader)
	_ = command[*commandv1.CloseSession](allowTempLeader, writtenOffline)
	_ = command[*commandv1.SeatParticipants](onBehalfOf("seats.participant"), allowTempLeader, writtenOffline).
		withAccessCheck((*access.Guard).RequireNoOffices)
	_ = command[*commandv1.UnseatParticipant](onBehalfOf("participant"), allowTempLeader, writtenOffline)
	_ = command[*commandv1.CorrectAttendance](allowTempLeader, writtenOffline)
	_ = command[*commandv1.SetAgenda](allowTempLeader, writtenOffline)
	_ = command[*commandv1.SetCurrentItem](allowTempLeader, writtenOffline)
	_ = command[*commandv1.TakeNotes](allowTempLeader, writtenOffline, outlastsLead).preparedBy((*API).cutNames)
	_ = command[*commandv1.PostponeItem](allowTempLeader, writtenOffline)
	_ = command[*commandv1.ChooseWorkingGroup](onBehalfOf("participant"))
	_ = command[*commandv1.PauseSession](allowAnonymousAttendees, allowTempLeader)
	_ = command[*commandv1.ResumeSession](allowTempLeader)
	_ = command[*commandv1.AskClarity](allowAnonymousAttendees)
	_ = command[*commandv1.GiveClarity](allowTempLeader)
	_ = command[*commandv1.BeginWriting](allowTempLeader)
	_ = command[*commandv1.WriteNote](allowAnonymousAttendees)
	_ = command[*commandv1.EndWriting](allowTempLeader)
	_ = command[*commandv1.CallTutor](onBehalfOf("participant"), selfOnly, allowTutor)
	_ = command[*commandv1.BeginCircle](allowTempLeader)
	_ = command[*commandv1.AnswerCircle](onBehalfOf("participant"), allowTempLeader)
	_ = command[*commandv1.TakeTemperature](allowTempLeader)
	_ = command[*commandv1.AskToLead](onBehalfOf("participant"), selfOnly).
		withAccessCheck((*access.Guard).RequireLeadersAbsent)
	_ = command[*commandv1.AgreeToLead](onBehalfOf("participant"), selfOnly)
	_ = command[*commandv1.HandOverLead](allowTempLeader, refuseTokens)
	_ = command[*commandv1.ApproveMinutes](onBehalfOf("participant"))
	_ = command[*commandv1.AdoptMinutes](allowTempLeader, writtenOffline, outlastsLead)
	// The ledger checks who owns the document.
	_ = command[*commandv1.WithdrawDocument](allowParticipants, afterCommit((*API).removeFiles))
	_ = command[*commandv1.ForgetDocument](afterCommit((*API).removeFiles))
	_ = command[*commandv1.AskDates]().preparedBy((*API).setDatesLink)
)

// Commands of agenda items.
var (
	_ = command[*commandv1.ProposeItem](onBehalfOf("proposed_by"), allowTempLeader, writtenOffline)
	_ = command[*commandv1.DescribeItem](allowTempLeader, writtenOffline)
	_ = command[*commandv1.AdmitItem](allowTempLeader, writtenOffline)
	_ = command[*commandv1.WithdrawItem](allowParticipants).withAccessCheck((*access.Guard).RequireProposer)
	_ = command[*commandv1.LinkAttachment](onBehalfOf("by")).preparedBy((*API).requireWebAddress)
	_ = command[*commandv1.RaiseHand](onBehalfOf("participant"))
	_ = command[*commandv1.LowerHand](onBehalfOf("participant"), allowTempLeader)
	_ = command[*commandv1.GiveFloor](allowTempLeader)
	_ = command[*commandv1.ReturnFloor](onBehalfOf("participant"), allowSecretary, allowTempLeader)
	_ = command[*commandv1.RecordContributions](onBehalfOf("contributions.by"), allowSecretary, allowTempLeader)
	_ = command[*commandv1.CorrectContributions]().preparedBy((*API).addDecisionsOnItem)
	// The ledger checks who wrote the contribution. It would take a token, which has no seat, for the speaker.
	_ = command[*commandv1.WordContribution](onBehalfOf("by"), allowSecretary, allowTempLeader, refuseTokens)
	_ = command[*commandv1.WithdrawContribution](onBehalfOf("by"), denyFacilitator,
		denyWithCode("gateway/words-of-speaker"))
)

// Commands of decisions.
var (
	_ = command[*commandv1.PoseDecision](allowTempLeader)
	_ = command[*commandv1.AmendProposal](allowTempLeader)
	_ = command[*commandv1.WriteCharter](allowTempLeader).preparedBy((*API).completeCharter)
	_ = command[*commandv1.OpenVoting](allowTempLeader)
	_ = command[*commandv1.BeginRound](allowTempLeader)
	_ = command[*commandv1.NotePresence](allowTempLeader)
	_ = command[*commandv1.GiveProxy](onBehalfOf("participant"), selfOnly)
	_ = command[*commandv1.TakeBackProxy](onBehalfOf("participant"), selfOnly)
	_ = command[*commandv1.CastBallots](onBehalfOf("ballots.participant"), allowProxy, allowTempLeader, castOffline).
		preparedBy((*API).protectBallot)
	_ = command[*commandv1.CastSecretBallot](onBehalfOf("participant"), selfOnly, allowProxy, neverLogged, castOffline).
		preparedBy((*API).protectSecretBallot)
	_ = command[*commandv1.TakeBallotPaper](onBehalfOf("participant"), selfOnly, allowProxy, neverLogged)
	_ = command[*commandv1.UnlockBox](allowTempLeader)
	_ = command[*commandv1.GiveAdvice](onBehalfOf("advice.participant"), allowTempLeader, castOffline)
	_ = command[*commandv1.ClaimConsensus](allowTempLeader)
	_ = command[*commandv1.RecordAgreement](allowTempLeader, writtenOffline)
	_ = command[*commandv1.RecordOutsideDecision](allowTempLeader, writtenOffline)
	_ = command[*commandv1.RecordMemberRequest](allowTempLeader, writtenOffline)
	_ = command[*commandv1.RecordFollowUp](writtenOffline, outlastsLead).allowTempLeaderIf(isInSession)
	_ = command[*commandv1.TakeBackStep](allowParticipants) // the ledger checks who wrote the step
	_ = command[*commandv1.DoubtOutcome](onBehalfOf("participant"), withoutAuthor)
	_ = command[*commandv1.TakeBackOutcome](allowTempLeader, writtenOffline)
	_ = command[*commandv1.AnswerAgreement](onBehalfOf("participant"), selfOnly, withoutAuthor).
		preparedBy((*API).prepareAnswer)
	_ = command[*commandv1.CloseVoting](allowTempLeader)
	_ = command[*commandv1.CancelVoting](allowTempLeader)
	_ = command[*commandv1.StrikeDecision]().allowTempLeaderIf(removesDraft)
	_ = command[*commandv1.RecordAct](onBehalfOf("act.by"), allowTempLeader).
		withAccessCheck((*access.Guard).RequireObjector)
	_ = command[*commandv1.AnswerConfirmation](allowParticipants) // the ledger checks who may answer for the management

	_ = command[*commandv1.ContestMinutes](onBehalfOf("by")).preparedBy((*API).guardBallotDispute)
	_ = command[*commandv1.SettleDispute]().preparedBy((*API).guardOwnSettlement)
	_ = command[*commandv1.AnswerBallotClaim](onBehalfOf("by"), selfOnly,
		denyWithCode("decision/claim-not-yours-to-answer")).
		preparedBy(requireProvenIdentity)
	_ = command[*commandv1.AnswerSettlement](onBehalfOf("by"), selfOnly, denyWithCode("decision/not-your-dispute")).
		preparedBy(requireProvenIdentity)
	_ = command[*commandv1.WithdrawDispute](onBehalfOf("by"), selfOnly, denyWithCode("decision/not-your-dispute")).
		preparedBy(requireProvenIdentity)
)

// Commands of questionnaires and joint documents.
var (
	_ = command[*commandv1.OpenQuestionnaire]().preparedBy((*API).setQuestionnaireLink)
	_ = command[*commandv1.SubmitAnswers](onBehalfOf("respondent", "answers.by"), selfOnly, neverLogged)
	_ = command[*commandv1.SubmitSecretAnswers](onBehalfOf("respondent"), selfOnly, neverLogged)
	_ = command[*commandv1.SubmitInfluence](onBehalfOf("participant"), selfOnly, neverLogged)

	_ = command[*commandv1.WritePassage](onBehalfOf("by")).preparedBy((*API).splitPassage)
	_ = command[*commandv1.MovePassage](onBehalfOf("by"))
	_ = command[*commandv1.RemovePassage](onBehalfOf("by"))
	_ = command[*commandv1.TablePassage](onBehalfOf("by"))
	_ = command[*commandv1.PublishVersion]().preparedBy((*API).addPassageDecisions)
	_ = command[*commandv1.StateEndorsement](onBehalfOf("by"), selfOnly) // only a delegate answers for an organisation
)

// Accounts and devices.
var (
	GetMe       = apiHandler((*API).getMe, ownDataOnly, calledAutomatically)
	ListDevices = apiHandler((*API).listDevices, ownDataOnly)

	SetLanguage = apiHandler((*API).setLanguage, ownDataOnly)
	// SwitchPerson changes the active account on a shared device.
	SwitchPerson = apiHandler((*API).switchPerson, ownDataOnly)
	// MakeCard creates the words of a member's personal card.
	MakeCard   = apiHandler((*API).makeCard, noRedaction)
	MergeSeats = apiHandler((*API).mergeParticipants, noRedaction)
	SplitSeats = apiHandler((*API).splitParticipants, ownDataOnly)

	_ = apiHandler((*API).listArrivals, noRedaction, calledAutomatically)
	_ = apiHandler((*API).confirmRecovery, noRedaction)
	_ = apiHandler((*API).lookAtInvitation, ownDataOnly)
	_ = apiHandler((*API).enter, ownDataOnly)
	_ = apiHandler((*API).becomeParticipant, ownDataOnly, signedIn)
	_ = apiHandler((*API).rename, ownDataOnly, signedIn)
	_ = apiHandler((*API).signOut, ownDataOnly)
	_ = apiHandler((*API).createRecoveryPhrase, ownDataOnly, signedIn)
	_ = apiHandler((*API).recoverAccount, ownDataOnly)
	_ = apiHandler((*API).requestRecovery, ownDataOnly)
	_ = apiHandler((*API).approveDevice, ownDataOnly)
	_ = apiHandler((*API).dismissAdmission, ownDataOnly, signedIn)
	_ = apiHandler((*API).confirmMerge, ownDataOnly, signedIn)
	_ = apiHandler((*API).getNotificationSettings, ownDataOnly, signedIn)
	_ = apiHandler((*API).addNotificationChannel, ownDataOnly, signedIn)
	_ = apiHandler((*API).removeNotificationChannel, ownDataOnly, signedIn)
	_ = apiHandler((*API).requestOwnErasure, ownDataOnly, signedIn)
	_ = apiHandler((*API).cancelOwnErasure, ownDataOnly, signedIn)
	_ = apiHandler((*API).forgetPerson, noRedaction)
	_ = apiHandler((*API).listErasures, noRedaction)
	_ = apiHandler((*API).cancelErasure, noRedaction)
	_ = apiHandler((*API).beginPasskey, ownDataOnly)
	_ = apiHandler((*API).usePasskey, ownDataOnly)
	_ = apiHandler((*API).listPasskeys, ownDataOnly)
	_ = apiHandler((*API).removePasskey, ownDataOnly)
	_ = apiHandler((*API).setPasskeyPolicy, ownDataOnly)
	_ = apiHandler((*API).beginLogin, ownDataOnly)
	_ = apiHandler((*API).finishLogin, ownDataOnly)
	_ = apiHandler((*API).removeLogin, ownDataOnly, signedIn)
)

// Invitations, rights and the tokens of programs.
var (
	// Invite creates an invitation. A participant who chairs a meeting may invite people only to that meeting.
	Invite           = apiHandler((*API).invite, noRedaction).allowTempLeaderIf(invitesToSession)
	ListInvitations  = apiHandler(withoutEnded(peoplecall.ListInvitations), noRedaction)
	RevokeInvitation = apiHandler(withoutEnded(peoplecall.RevokeInvitation), noRedaction)
	ListRights       = apiHandler(viaPeopleService(peoplecall.ListRights), noRedaction)
	WithdrawRight    = apiHandler((*API).withdrawRight, noRedaction)
	// RenewRight sets the expiry date of another person's permission.
	RenewRight    = apiHandler((*API).renewRight, noRedaction)
	CreateToken   = apiHandler((*API).createToken, noRedaction)
	ListTokens    = apiHandler(viaPeopleService(peoplecall.ListTokens), noRedaction)
	WithdrawToken = apiHandler(viaPeopleService(peoplecall.WithdrawToken), noRedaction)

	GetReaders = apiHandler((*API).getReaders, noRedaction, allowParticipants, calledAutomatically)
	ListGrants = apiHandler(viaPeopleService(peoplecall.ListGrants), noRedaction, logAdministrator(access.ReadOfPeople))
	SetGrant   = apiHandler((*API).setGrant, noRedaction, logAdministrator(access.ReadOfPeople))
	HandOver   = apiHandler((*API).handOver, noRedaction)
	_          = apiHandler((*API).answerHandover, ownDataOnly, signedIn)
)

// Subscriptions to feeds. Each handler also checks that the caller manages the scope.
var (
	ListSubscriptions  = apiHandler((*API).listSubscriptions, access.Reader.RedactSubscriptions, withoutTarget, allowSubscriber)
	RevokeSubscription = apiHandler((*API).revokeSubscription, noRedaction, withoutTarget)

	_ = apiHandler((*API).createSubscription, noRedaction, withoutTarget)
	_ = apiHandler((*API).addWebhook, noRedaction, withoutTarget, allowSubscriber)
	_ = apiHandler((*API).testWebhook, noRedaction, withoutTarget, allowSubscriber)
	_ = apiHandler((*API).enableWebhook, noRedaction, withoutTarget, allowSubscriber)
	_ = apiHandler((*API).endWebhook, noRedaction, withoutTarget, allowSubscriber)
	_ = apiHandler((*API).listDeadLetters, noRedaction, withoutTarget, allowSubscriber)
	_ = apiHandler((*API).replayDeadLetters, noRedaction, withoutTarget, allowSubscriber)
	_ = apiHandler((*API).listEntries, noRedaction, withoutTarget)
)

// Minutes of past meetings.
var (
	ImportMinutes = apiHandler((*API).importMinutes, noRedaction,
		withFile(minutesUpload), withoutAccessLog, allowMinutesToken, withoutTarget)
	_              = apiHandler((*API).readDocument, noRedaction, withFile(documentUpload), withoutAccessLog)
	PreviewMinutes = apiQuery(query.PreviewMinutes, noRedaction, withFile(minutesUpload), logAdministrator(access.ReadOfGroup)).
			preparedBy((*API).checkPreviewed)
)
