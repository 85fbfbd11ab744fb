// Package peoplecall declares the requests to the people service.
//
// The subjects and message types are published and cannot be renamed, so some differ from the name of their method.
package peoplecall

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Service describes the NATS API of the people service, which manages accounts and encrypts names and texts.
var Service = &call.Service{Prefix: "people", Unreadable: "people/request-unreadable"}

// The methods that encrypt and decrypt names and texts, and manage their keys.
var (
	// Seal encrypts names and texts. The gateway may call it, and it is idempotent (repeatable).
	Seal = declare[*peoplev1.SealRequest, *peoplev1.SealResponse]("seal", forGateway, repeatable)
	// Open decrypts names and texts. The gateway may call it, and it is idempotent (repeatable).
	Open = declare[*peoplev1.OpenRequest, *peoplev1.OpenResponse]("open", forGateway, repeatable)
	// Enrol registers the participants of imported meeting minutes. It returns a pseudonym for each of their ids in the
	// file, such as "u1", and creates the pseudonym if the id is new.
	Enrol = declare[*peoplev1.EnrolRequest, *peoplev1.EnrolResponse]("enrol", forGateway, repeatable)
	// Destroy erases texts by destroying their keys.
	Destroy = declare[*peoplev1.DestroyRequest, *peoplev1.DestroyResponse]("destroy", repeatable)
)

// The methods for accounts and signed-in devices.
var (
	// Identify returns who is signed in on a device.
	Identify = declare[*peoplev1.IdentifyRequest, *peoplev1.IdentifyResponse]("identify", forGateway, repeatable)
	// Me returns the caller's own account.
	Me = declare[*peoplev1.MeRequest, *peoplev1.MeResponse]("me", forGateway, repeatable)
	// Enter accepts an invitation and signs the device in.
	Enter = declare[*peoplev1.EnterRequest, *peoplev1.EnterResponse]("enter", forGateway)
	// JoinAsParticipant makes a member of a group a participant. Its older name "become" remains on the wire.
	JoinAsParticipant = declare[*peoplev1.BecomeRequest, *peoplev1.BecomeResponse]("become", forGateway)
	Rename            = declare[*peoplev1.RenameRequest, *peoplev1.RenameResponse]("rename", forGateway)
	SetLanguage       = declare[*peoplev1.LanguageRequest, *peoplev1.LanguageResponse]("set_language", forGateway, repeatable)
	// SwitchPerson changes who is signed in on a shared device.
	SwitchPerson = declare[*peoplev1.SwitchRequest, *peoplev1.SwitchResponse]("switch", forGateway)
	SignOut      = declare[*peoplev1.SignOutRequest, *peoplev1.SignOutResponse]("sign_out", forGateway)
	// ExpelIntruder is like SignOut, and also ends the secrets with which the device could sign in again.
	ExpelIntruder = declare[*peoplev1.SignOutRequest, *peoplev1.SignOutResponse]("expel_intruder", forGateway)
	ListDevices   = declare[*peoplev1.DevicesRequest, *apiv1.ListDevicesResponse]("devices", forGateway)
	// ApproveDevice confirms that a new device belongs to the person. On the wire it is "know", as in "I know it".
	ApproveDevice = declare[*peoplev1.KnowRequest, *peoplev1.KnowResponse]("know", forGateway)
	// ConfirmSeat confirms a merge of two participant entries: the caller agrees that the duplicate entry ("seat") is
	// also theirs. The call's name on the wire is still "know_seat".
	ConfirmSeat = declare[*peoplev1.KnowSeatRequest, *peoplev1.KnowSeatResponse]("know_seat", forGateway)
	// SetMerged tells the service which participants of an initiative are duplicates of the same person.
	SetMerged = declare[*peoplev1.SetMergedRequest, *peoplev1.SetMergedResponse]("set_merged", forGateway)
	// ConfirmRecorded tells the people service that the gateway has written a pending enrolment or name change to the
	// event log. Its older name "paid" remains on the wire.
	ConfirmRecorded = declare[*peoplev1.PaidRequest, *peoplev1.PaidResponse]("paid", forGateway)
)

// The methods for invitations.
var (
	// InviteFirst invites the first facilitator of a new installation. Only the operator's command line may call it.
	InviteFirst = declare[*peoplev1.FirstRequest, *peoplev1.FirstResponse]("first")
	Invite      = declare[*peoplev1.InviteRequest, *peoplev1.InviteResponse]("invite", forGateway)
	// ViewInvitation returns what an invitation is for. Its messages are named after "look at invitation".
	ViewInvitation   = declare[*peoplev1.LookRequest, *peoplev1.LookResponse]("look_at_invitation", forGateway)
	ListInvitations  = declare[*apiv1.ListInvitationsRequest, *apiv1.ListInvitationsResponse]("invitations", forGateway)
	RevokeInvitation = declare[*apiv1.RevokeInvitationRequest, *apiv1.ListInvitationsResponse]("revoke", forGateway)
)

// The methods for permissions and API tokens. A grant is a permission level, such as "facilitate". A right is one
// person's grant in a workspace or a group, and can expire.
var (
	ListGrants = declare[*apiv1.ListGrantsRequest, *apiv1.ListGrantsResponse]("grants", forGateway)
	SetGrant   = declare[*peoplev1.SetGrantRequest, *apiv1.ListGrantsResponse]("set_grant", forGateway)

	HandOver       = declare[*peoplev1.HandOverRequest, *apiv1.HandOverResponse]("hand_over", forGateway)
	AnswerHandover = declare[*peoplev1.AnswerHandoverRequest, *peoplev1.AnswerHandoverResponse]("take_over", forGateway)

	// MakeAdmin makes the creator of a workspace its administrator. Its older name "belong" remains on the wire.
	MakeAdmin     = declare[*peoplev1.BelongRequest, *peoplev1.BelongResponse]("belong", forGateway)
	ListRights    = declare[*apiv1.ListRightsRequest, *apiv1.ListRightsResponse]("rights", forGateway)
	WithdrawRight = declare[*apiv1.WithdrawRightRequest, *apiv1.ListRightsResponse]("withdraw_right", forGateway)
	RenewRight    = declare[*peoplev1.RenewRightRequest, *apiv1.ListRightsResponse]("renew_right", forGateway)
	// ListReaders returns only the rights, and adds those of the valid tokens that facilitate.
	ListReaders = declare[*apiv1.ListRightsRequest, *apiv1.ListRightsResponse]("readers", forGateway)
	// RecordRightUse notes that a person used one of their permissions (rights) today.
	RecordRightUse = declare[*peoplev1.RightUsedRequest, *peoplev1.RightUsedResponse]("right_used", forGateway)
	StoreToken     = declare[*peoplev1.KeepTokenRequest, *apiv1.TokenView]("keep_token", forGateway)
	IdentifyToken  = declare[*peoplev1.IdentifyTokenRequest, *apiv1.TokenView]("identify_token", forGateway)
	ListTokens     = declare[*apiv1.ListTokensRequest, *apiv1.ListTokensResponse]("tokens", forGateway)
	WithdrawToken  = declare[*apiv1.WithdrawTokenRequest, *apiv1.ListTokensResponse]("withdraw_token", forGateway)

	// NoteSubscription stores who made a subscription, which the feeds service does not know.
	NoteSubscription = declare[*peoplev1.NoteSubscriptionRequest, *peoplev1.NoteSubscriptionResponse](
		"note_subscription", forGateway)
	// Visitor returns the names under an evaluator's visit, and her ties to the group.
	Visitor = declare[*peoplev1.VisitorRequest, *peoplev1.VisitorResponse]("visitor", forGateway, repeatable)
)

// The methods for recovering an account on a new device. A person either enters their recovery words (Recover), or asks
// a facilitator to confirm their identity (RequestRecovery).
var (
	// SetRecoveryWords sets the secret words that recover an account. On the wire they are called the "way back".
	SetRecoveryWords = declare[*peoplev1.KeepWayBackRequest, *peoplev1.KeepWayBackResponse]("keep_way_back", forGateway)
	// Recover signs a person in on a new device with their recovery words. On the wire it is called "come back".
	Recover = declare[*peoplev1.ComeBackRequest, *peoplev1.ComeBackResponse]("come_back", forGateway)
	// KeepCard stores the words of a personal card, which a facilitator prints for a member.
	KeepCard = declare[*peoplev1.KeepCardRequest, *peoplev1.KeepCardResponse]("keep_card", forGateway)
	// DismissAdmission ends the notice about a card or a confirmation.
	DismissAdmission = declare[*peoplev1.DismissRequest, *peoplev1.DismissResponse]("dismiss", forGateway)
	// NoteSecrets stores which device entered some secrets last, and EnteredSecrets reads it.
	NoteSecrets    = declare[*peoplev1.NoteSecretsRequest, *peoplev1.NoteSecretsResponse]("note_secrets", forGateway)
	EnteredSecrets = declare[*peoplev1.EnteredSecretsRequest, *peoplev1.EnteredSecretsResponse](
		"entered_secrets", forGateway)
	// MakeIcon prepares an icon for a phone's home screen: it stores the secret with which the icon signs its owner in.
	MakeIcon = declare[*peoplev1.MakeIconRequest, *peoplev1.MakeIconResponse]("make_icon", forGateway)
	// RequestRecovery asks a facilitator to confirm the identity of a person who has lost access. The wire names are
	// older: "ask back" means this request, and "come back" means recovering an account.
	RequestRecovery = declare[*peoplev1.AskBackRequest, *peoplev1.ComeBackResponse]("ask_back", forGateway)
	// ListRecoveries returns the account recoveries ("returns" on the wire) that await a facilitator's confirmation.
	ListRecoveries  = declare[*peoplev1.ReturnsRequest, *peoplev1.ReturnsResponse]("returns", repeatable)
	ConfirmRecovery = declare[*peoplev1.ConfirmRequest, *peoplev1.ConfirmResponse]("confirm", forGateway)
)

// Passkeys, and single sign-on through an organisation.
var (
	BeginPasskey = declare[*peoplev1.AskPasskeyRequest, *apiv1.PasskeyChallenge]("ask_passkey", forGateway)
	// UsePasskey completes a passkey operation, such as a sign-in. It reuses the response type of account recovery.
	UsePasskey    = declare[*peoplev1.UsePasskeyRequest, *peoplev1.ComeBackResponse]("use_passkey", forGateway)
	CheckPasskey  = declare[*peoplev1.CheckPasskeyRequest, *peoplev1.CheckPasskeyResponse]("check_passkey", forGateway)
	ListPasskeys  = declare[*peoplev1.PasskeysRequest, *apiv1.ListPasskeysResponse]("passkeys", forGateway)
	RemovePasskey = declare[*peoplev1.RemovePasskeyRequest, *apiv1.ListPasskeysResponse]("remove_passkey", forGateway)
	BeginLogin    = declare[*peoplev1.AskLoginRequest, *apiv1.AskLoginResponse]("ask_login", forGateway)
	// UseLogin completes a single sign-on. It reuses the response type of account recovery, ComeBackResponse.
	UseLogin    = declare[*peoplev1.UseLoginRequest, *peoplev1.ComeBackResponse]("use_login", forGateway)
	RemoveLogin = declare[*peoplev1.RemoveLoginRequest, *peoplev1.RemoveLoginResponse]("remove_login", forGateway)
)

// The methods for erasing a person's data.
var (
	RequestErasure = declare[*peoplev1.AskToForgetRequest, *peoplev1.AskToForgetResponse]("ask_to_forget", forGateway)
	// CancelErasure cancels the scheduled erasure of a person's data. Its older name "stay" remains on the wire.
	CancelErasure = declare[*peoplev1.StayRequest, *peoplev1.StayResponse]("stay", forGateway)
	ListErasures  = declare[*apiv1.ListErasuresRequest, *apiv1.ListErasuresResponse]("erasures", forGateway)
	// CancelOthersErasure cancels an erasure that an administrator or the operator requested.
	CancelOthersErasure = declare[*apiv1.CancelErasureRequest, *apiv1.ListErasuresResponse]("cancel_erasure", forGateway)
	// BeginErasures starts the data erasures that are due. It returns the people concerned ("leaving" on the wire), who
	// are signed out and can no longer cancel the erasure.
	BeginErasures = declare[*peoplev1.LeavingRequest, *peoplev1.LeavingResponse]("leaving")
	// CompleteErasure finishes an erasure by deleting all that the service stores about a person ("forget" on the
	// wire).
	CompleteErasure = declare[*peoplev1.ForgetRequest, *peoplev1.ForgetResponse]("forget")
	// ScheduleInactive schedules data erasure for long-inactive participants, who are called "unused" on the wire.
	ScheduleInactive = declare[*peoplev1.UnusedRequest, *peoplev1.UnusedResponse]("unused")
)

// The methods for notifications, and for questionnaire invitations and drafts.
var (
	// News reads or changes how a person gets notifications ("news"), for example at which e-mail address.
	News = declare[*peoplev1.NewsRequest, *apiv1.NewsView]("news", forGateway)
	// NewsLink handles a click on the "confirm" or "unsubscribe" link in a notification ("news") e-mail.
	NewsLink = declare[*peoplev1.NewsLinkRequest, *peoplev1.NewsLinkResponse]("news_link", forGateway)
	// MailAvailable reports whether a mail server is configured, and the status of e-mail.
	MailAvailable = declare[*peoplev1.MailAvailableRequest, *peoplev1.MailAvailableResponse](
		"mail_available", forGateway, repeatable)
	// SendMail sends a message of the feeds service.
	SendMail = declare[*peoplev1.SendMailRequest, *peoplev1.SendMailResponse]("send_mail")

	InviteOrganisations = declare[*peoplev1.InviteOrganisationsRequest, *peoplev1.InviteOrganisationsResponse](
		"invite_organisations", forGateway)
	QuestionnaireDrafts = declare[*peoplev1.QuestionnaireDraftsRequest, *peoplev1.QuestionnaireDraftsResponse](
		"questionnaire_drafts", forGateway)
)

// The methods for evaluators and for the access log.
var (
	// Coding is the call that reads or extends an evaluator's manual classification of a sample of decisions.
	// Qualitative research calls such a classification a "coding".
	Coding = declare[*peoplev1.CodingRequest, *peoplev1.CodingResponse]("coding", forGateway)
	// ListCodings lists the manual classifications of decisions ("codings") that an evaluator has started.
	ListCodings = declare[*peoplev1.CodingsRequest, *peoplev1.CodingsResponse]("codings", forGateway)
	// Theming is the call that reads or extends an evaluator's classification of texts by topic (theme). It shares its
	// messages with Coding, the call for classifying decisions.
	Theming = declare[*peoplev1.CodingRequest, *peoplev1.CodingResponse]("theming", forGateway)
	// Cite stores a cited table, and GetCitation returns one.
	Cite        = declare[*peoplev1.CiteRequest, *peoplev1.Citation]("cite", forGateway, repeatable)
	GetCitation = declare[*peoplev1.CitationRequest, *peoplev1.Citation]("citation", forGateway, repeatable)
	// RecordAccess notes in the access log that a person opened a page or a file.
	RecordAccess   = declare[*peoplev1.OpenedRequest, *peoplev1.OpenedResponse]("opened", forGateway)
	ListEvaluators = declare[*peoplev1.EvaluatorsRequest, *peoplev1.EvaluatorsResponse]("evaluators", forGateway)
	// ListAdminAccesses lists the content that administrators looked at in groups to which they do not belong.
	ListAdminAccesses = declare[*peoplev1.LookedRequest, *peoplev1.LookedResponse]("looked", forGateway)
)

// The methods for the list of published counts of people (package publishedcounts).
var (
	// Release adds a file's tables to the list, unless they would reveal a small count beside earlier ones.
	Release = declare[*peoplev1.ReleaseRequest, *peoplev1.ReleaseResponse]("release", forGateway, repeatable)
	// AdoptReleases adds the entries of another list unchecked, because they are already published.
	AdoptReleases = declare[*peoplev1.AdoptReleasesRequest, *peoplev1.ReleaseResponse](
		"adopt_releases", forGateway, repeatable)
)

func declare[Request, Response proto.Message](name string, flags ...call.Flag) call.Method[Request, Response] {
	return call.Declare[Request, Response](Service, name, flags...)
}

// Abbreviations for the method declarations: forGateway lets the gateway call a method, and repeatable marks a method
// as idempotent.
const forGateway, repeatable = call.ForGateway, call.Repeatable
