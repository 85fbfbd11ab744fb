// Questions to the gateway: Connect as plain JSON. The types are those of the contract (src/gen); nothing of them is left in the browser.
import { signal } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";
import type {
  AskBackRequestJson, DismissAdmissionRequestJson, AskToBeForgottenRequestJson, ForgetPersonRequestJson, ForgetPersonResponseJson, StayRequestJson, BecomeParticipantRequestJson, ComeBackRequestJson, ConfirmReturnRequestJson, ConfirmReturnResponseJson, KnowDeviceRequestJson, MakeWayBackRequestJson, WayBackJson, EnterRequestJson, GetMeRequestJson, InvitationMadeJson, InvitationViewJson, InviteRequestJson, ListDevicesRequestJson,
  ListDevicesResponseJson, ListGrantsRequestJson, ListGrantsResponseJson, ListInvitationsRequestJson, ListInvitationsResponseJson,
  LookAtInvitationRequestJson, MeViewJson, RenameRequestJson, RevokeInvitationRequestJson, SignOutRequestJson,
  SwitchPersonRequestJson, MergeSeatsRequestJson, MergeSeatsResponseJson, SplitSeatsRequestJson, KnowSeatRequestJson, GetNewsRequestJson, AskForNewsRequestJson, StopNewsRequestJson, NewsViewJson,
} from "./gen/tavolo/api/v1/account_pb";
import type { ListArrivalsRequestJson, ListArrivalsResponseJson } from "./gen/tavolo/api/v1/arrival_pb";
import type { CancelErasureRequestJson, ListErasuresRequestJson, ListErasuresResponseJson } from "./gen/tavolo/api/v1/erasure_pb";
import type { GetReadersRequestJson, ReadersViewJson } from "./gen/tavolo/api/v1/readers_pb";
import type { AnswerHandoverRequestJson } from "./gen/tavolo/api/v1/handover_pb";
import type { AskPasskeyRequestJson, ListPasskeysRequestJson, ListPasskeysResponseJson, PasskeyChallengeJson, RemovePasskeyRequestJson, RequirePasskeysRequestJson, UsePasskeyRequestJson } from "./gen/tavolo/api/v1/passkey_pb";
import type { GetBallotPapersRequestJson, GetBallotPapersResponseJson } from "./gen/tavolo/api/v1/blind_pb";
import type { TakeBallotPaperJson, UnlockBoxJson } from "./gen/tavolo/command/v1/blind_pb";
import type { GetGroupRequestJson, GetTitlesRequestJson, GroupTitlesJson, GroupViewJson, ListGroupDecisionsRequestJson, ListGroupDecisionsResponseJson, ListGroupMeetingsRequestJson, ListGroupMeetingsResponseJson } from "./gen/tavolo/api/v1/group_pb";
import type { PublishPlacesJson } from "./gen/tavolo/command/v1/headline_pb";
import type { AskLoginRequestJson, AskLoginResponseJson, RemoveLoginRequestJson, UseLoginRequestJson } from "./gen/tavolo/api/v1/login_pb";
import type { ResumeMembershipJson } from "./gen/tavolo/command/v1/commitments_pb";
import type { CorrectAttendanceJson } from "./gen/tavolo/command/v1/attendance_pb";
import type { PreviewMinutesRequestJson, PreviewMinutesResponseJson } from "./gen/tavolo/api/v1/preview_pb";
import type { ReadDocumentRequestJson, ReadDocumentResponseJson } from "./gen/tavolo/api/v1/draft_pb";
import type { GetSignalsRequestJson, GetSignalsResponseJson } from "./gen/tavolo/api/v1/evidence_pb";
import type {
  AddWebhookRequestJson, CreateSubscriptionRequestJson, EnableWebhookRequestJson, EndWebhookRequestJson, EndWebhookResponseJson, ListDeadLettersRequestJson, ListSubscriptionsRequestJson, ListSubscriptionsResponseJson, ReplayDeadLettersRequestJson,
  RevokeSubscriptionRequestJson, SubscriptionMadeJson, TestWebhookRequestJson,
} from "./gen/tavolo/api/v1/feed_pb";
import type {
  DecisionViewJson, GetDecisionRequestJson, GetInitiativeRequestJson, GetOwnBallotsRequestJson, GetOwnBallotsResponseJson, GetSessionRequestJson, GetTutoringRequestJson, GetTutoringResponseJson, ImportMinutesRequestJson, InitiativeViewJson, ListContributionsRequestJson,
  ListContributionsResponseJson, ListWorkspacesRequestJson, ListWorkspacesResponseJson, SessionViewJson,
} from "./gen/tavolo/api/v1/record_pb";
import type { PowerRequestJson, PowerResponseJson, ListRolesRequestJson, ListRolesResponseJson } from "./gen/tavolo/api/v1/roles_pb";
import type { DeadLettersResponseJson, ReplayResponseJson, SubscriptionJson, WebhookAddedJson, WebhookJson, WebhookTestedJson } from "./gen/tavolo/feed/v1/subscription_pb";
import type { ListProposalsRequestJson, ListVoteRulesRequestJson, ListVoteRulesResponseJson, ProposalsViewJson } from "./gen/tavolo/api/v1/console_pb";
import type { ListQuestionnairesRequestJson, ListQuestionnairesResponseJson } from "./gen/tavolo/api/v1/asking_pb";
import type { GetNotebookRequestJson, GetNotesRequestJson, NotebookViewJson, NotesViewJson } from "./gen/tavolo/api/v1/notes_pb";
import type { RecordAgreementJson, RecordOutsideDecisionJson, TakeBackOutcomeJson } from "./gen/tavolo/command/v1/agreement_pb";
import type { ChangeTaskJson, RecordFollowUpJson, RecordMemberRequestJson, ReviewTaskJson } from "./gen/tavolo/command/v1/request_pb";
import type { PostponeItemJson, TakeNotesJson } from "./gen/tavolo/command/v1/notes_pb";
import type { CloseQuestionnaireJson } from "./gen/tavolo/command/v1/questionnaire_pb";
import type { GetHomeRequestJson, HomeViewJson } from "./gen/tavolo/api/v1/home_pb";
import type { AdoptMinutesJson } from "./gen/tavolo/command/v1/commitments_pb";
import type { EndInitiativeJson, ReopenInitiativeJson } from "./gen/tavolo/command/v1/ending_pb";
import type * as command from "./gen/tavolo/command/v1/command_pb";
import { heard } from "./clock";
import { notesInLanguage } from "./notetexts";
import { hearClient, renew } from "./renew";
import { uuid } from "./uuid";
import { type Arguments, type Message, has, spoken, withWords } from "./words";

interface Questions {
  "AccountService/GetMe": [GetMeRequestJson, MeViewJson];
  "AccountService/LookAtInvitation": [LookAtInvitationRequestJson, InvitationViewJson];
  "AccountService/Enter": [EnterRequestJson, MeViewJson];
  "AccountService/MakeWayBack": [MakeWayBackRequestJson, WayBackJson];
  "AccountService/ComeBack": [ComeBackRequestJson, MeViewJson];
  "AccountService/AskBack": [AskBackRequestJson, MeViewJson];
  "AccountService/ConfirmReturn": [ConfirmReturnRequestJson, ConfirmReturnResponseJson];
  "AccountService/DismissAdmission": [DismissAdmissionRequestJson, MeViewJson];
  "AccountService/KnowDevice": [KnowDeviceRequestJson, MeViewJson];
  "AccountService/MergeSeats": [MergeSeatsRequestJson, MergeSeatsResponseJson];
  "AccountService/SplitSeats": [SplitSeatsRequestJson, MergeSeatsResponseJson];
  "AccountService/KnowSeat": [KnowSeatRequestJson, MeViewJson];
  "AccountService/BecomeParticipant": [BecomeParticipantRequestJson, MeViewJson];
  "AccountService/Rename": [RenameRequestJson, MeViewJson];
  "AccountService/SetLanguage": [{ language: string }, MeViewJson];
  "GroupService/GetGroup": [GetGroupRequestJson, GroupViewJson];
  "GroupService/GetTitles": [GetTitlesRequestJson, GroupTitlesJson];
  "GroupService/ListGroupDecisions": [ListGroupDecisionsRequestJson, ListGroupDecisionsResponseJson];
  "GroupService/ListGroupMeetings": [ListGroupMeetingsRequestJson, ListGroupMeetingsResponseJson];
  "AccountService/SwitchPerson": [SwitchPersonRequestJson, MeViewJson];
  "AccountService/SignOut": [SignOutRequestJson, MeViewJson];
  "AccountService/ListDevices": [ListDevicesRequestJson, ListDevicesResponseJson];
  "AccountService/AskPasskey": [AskPasskeyRequestJson, PasskeyChallengeJson];
  "AccountService/UsePasskey": [UsePasskeyRequestJson, MeViewJson];
  "AccountService/ListPasskeys": [ListPasskeysRequestJson, ListPasskeysResponseJson];
  "AccountService/RemovePasskey": [RemovePasskeyRequestJson, ListPasskeysResponseJson];
  "AccountService/RequirePasskeys": [RequirePasskeysRequestJson, ListPasskeysResponseJson];
  "AccountService/AskLogin": [AskLoginRequestJson, AskLoginResponseJson];
  "AccountService/UseLogin": [UseLoginRequestJson, MeViewJson];
  "AccountService/RemoveLogin": [RemoveLoginRequestJson, MeViewJson];
  "AccountService/GetNews": [GetNewsRequestJson, NewsViewJson];
  "AccountService/AskForNews": [AskForNewsRequestJson, NewsViewJson];
  "AccountService/StopNews": [StopNewsRequestJson, NewsViewJson];
  "AccountService/AskToBeForgotten": [AskToBeForgottenRequestJson, MeViewJson];
  "AccountService/ForgetPerson": [ForgetPersonRequestJson, ForgetPersonResponseJson];
  "AccountService/ListErasures": [ListErasuresRequestJson, ListErasuresResponseJson];
  "AccountService/CancelErasure": [CancelErasureRequestJson, ListErasuresResponseJson];
  "AccountService/Stay": [StayRequestJson, MeViewJson];
  "AccountService/Invite": [InviteRequestJson, InvitationMadeJson];
  "AccountService/ListInvitations": [ListInvitationsRequestJson, ListInvitationsResponseJson];
  "AccountService/RevokeInvitation": [RevokeInvitationRequestJson, ListInvitationsResponseJson];
  "AccountService/ListGrants": [ListGrantsRequestJson, ListGrantsResponseJson];
  "AccountService/GetReaders": [GetReadersRequestJson, ReadersViewJson];
  "AccountService/ListArrivals": [ListArrivalsRequestJson, ListArrivalsResponseJson];
  "AccountService/AnswerHandover": [AnswerHandoverRequestJson, MeViewJson];
  "DecisionService/GetOwnBallots": [GetOwnBallotsRequestJson, GetOwnBallotsResponseJson];
  "DecisionService/GetBallotPapers": [GetBallotPapersRequestJson, GetBallotPapersResponseJson];
  "MinutesService/PreviewMinutes": [PreviewMinutesRequestJson, PreviewMinutesResponseJson];
  "MinutesService/ReadDocument": [ReadDocumentRequestJson, ReadDocumentResponseJson];
  "RoleService/Power": [PowerRequestJson, PowerResponseJson];
  "WorkspaceService/ListWorkspaces": [ListWorkspacesRequestJson, ListWorkspacesResponseJson];
  "InitiativeService/GetInitiative": [GetInitiativeRequestJson, InitiativeViewJson];
  "InitiativeService/GetTutoring": [GetTutoringRequestJson, GetTutoringResponseJson];
  "SessionService/GetSession": [GetSessionRequestJson, SessionViewJson];
  "SessionService/GetNotebook": [GetNotebookRequestJson, NotebookViewJson];
  "SessionService/GetNotes": [GetNotesRequestJson, NotesViewJson];
  "SessionService/ListProposals": [ListProposalsRequestJson, ProposalsViewJson];
  "SessionService/ListVoteRules": [ListVoteRulesRequestJson, ListVoteRulesResponseJson];
  "WorkspaceService/GetHome": [GetHomeRequestJson, HomeViewJson];
  "WorkspaceService/GetRetention": [{ workspace: string; withoutCounts: true }, { rules?: { months?: number }[]; notice?: { complete?: boolean } }];
  "ItemService/ListContributions": [ListContributionsRequestJson, ListContributionsResponseJson];
  "DecisionService/GetDecision": [GetDecisionRequestJson, DecisionViewJson];
  "QuestionnaireService/ListQuestionnaires": [ListQuestionnairesRequestJson, ListQuestionnairesResponseJson];
  "RoleService/ListRoles": [ListRolesRequestJson, ListRolesResponseJson];
  "FeedService/CreateSubscription": [CreateSubscriptionRequestJson, SubscriptionMadeJson];
  "FeedService/ListSubscriptions": [ListSubscriptionsRequestJson, ListSubscriptionsResponseJson];
  "FeedService/RevokeSubscription": [RevokeSubscriptionRequestJson, SubscriptionJson];
  "FeedService/AddWebhook": [AddWebhookRequestJson, WebhookAddedJson];
  "FeedService/TestWebhook": [TestWebhookRequestJson, WebhookTestedJson];
  "FeedService/EnableWebhook": [EnableWebhookRequestJson, WebhookJson];
  "FeedService/EndWebhook": [EndWebhookRequestJson, EndWebhookResponseJson];
  "FeedService/ListDeadLetters": [ListDeadLettersRequestJson, DeadLettersResponseJson];
  "FeedService/ReplayDeadLetters": [ReplayDeadLettersRequestJson, ReplayResponseJson];
  "QuestionnaireService/GetMeetingInfluence": [{ workspace: string; session: string }, { asksUntil?: string; role?: string }];
  "EvidenceService/GetSignals": [GetSignalsRequestJson, GetSignalsResponseJson];
}
export type Question = keyof Questions;
export type Asks<Q extends Question> = Questions[Q][0];
export type Answers<Q extends Question> = Questions[Q][1];

// The commands that this client sends, each answered by a receipt once it is in the log.
export interface Commands {
  "WorkspaceService/FoundWorkspace": command.FoundWorkspaceJson;
  "WorkspaceService/DescribeWorkspace": command.DescribeWorkspaceJson;
  "WorkspaceService/StateRetention": command.StateRetentionJson;
  "InitiativeService/OpenInitiative": command.OpenInitiativeJson;
  "InitiativeService/DescribeInitiative": command.DescribeInitiativeJson;
  "InitiativeService/EndInitiative": EndInitiativeJson;
  "InitiativeService/ReopenInitiative": ReopenInitiativeJson;
  "InitiativeService/EnrolParticipants": command.EnrolParticipantsJson;
  "InitiativeService/DeclareCapacity": command.DeclareCapacityJson;
  "InitiativeService/AskRoom": command.AskRoomJson;
  "InitiativeService/ResumeMembership": ResumeMembershipJson;
  "InitiativeService/StateConsents": command.StateConsentsJson;
  "InitiativeService/ChooseTutor": command.ChooseTutorJson;
  "InitiativeService/SetStandingRule": command.SetStandingRuleJson;
  "MinutesService/ImportMinutes": ImportMinutesRequestJson;
  "InitiativeService/TakeTask": command.TakeTaskJson;
  "InitiativeService/ChangeTask": ChangeTaskJson;
  "InitiativeService/ReviewTask": ReviewTaskJson;
  "InitiativeService/EndTask": command.EndTaskJson;
  "InitiativeService/SetPublication": command.SetPublicationJson;
  "SessionService/PrepareSession": command.PrepareSessionJson;
  "SessionService/DescribeSession": command.DescribeSessionJson;
  "SessionService/AskDates": command.AskDatesJson;
  "SessionService/TakeBackDatesAnswer": command.TakeBackDatesAnswerJson;
  "SessionService/MergeDatesAnswers": command.MergeDatesAnswersJson;
  "SessionService/ChooseDate": command.ChooseDateJson;
  "SessionService/EndDates": command.EndDatesJson;
  "SessionService/OpenSession": command.OpenSessionJson;
  "SessionService/SeatParticipants": command.SeatParticipantsJson;
  "SessionService/UnseatParticipant": command.UnseatParticipantJson;
  "SessionService/CorrectAttendance": CorrectAttendanceJson;
  "SessionService/SetAgenda": command.SetAgendaJson;
  "SessionService/SetCurrentItem": command.SetCurrentItemJson;
  "SessionService/TakeNotes": TakeNotesJson;
  "SessionService/PostponeItem": PostponeItemJson;
  "QuestionnaireService/CloseQuestionnaire": CloseQuestionnaireJson;
  "SessionService/PauseSession": command.PauseSessionJson;
  "SessionService/ResumeSession": command.ResumeSessionJson;
  "SessionService/AskClarity": command.AskClarityJson;
  "SessionService/GiveClarity": command.GiveClarityJson;
  "SessionService/BeginWriting": command.BeginWritingJson;
  "SessionService/WriteNote": command.WriteNoteJson;
  "SessionService/EndWriting": command.EndWritingJson;
  "SessionService/CallTutor": command.CallTutorJson;
  "SessionService/BeginCircle": command.BeginCircleJson;
  "SessionService/AnswerCircle": command.AnswerCircleJson;
  "SessionService/TakeTemperature": command.TakeTemperatureJson;
  "SessionService/AskToLead": command.AskToLeadJson;
  "SessionService/AgreeToLead": command.AgreeToLeadJson;
  "SessionService/HandOverLead": command.HandOverLeadJson;
  "SessionService/AdoptMinutes": AdoptMinutesJson;
  "SessionService/WithdrawDocument": command.WithdrawDocumentJson;
  "SessionService/HideDocument": command.HideDocumentJson;
  "SessionService/CloseSession": command.CloseSessionJson;
  "SessionService/CallOffSession": command.CallOffSessionJson;
  "SessionService/ReopenSession": command.ReopenSessionJson;
  "SessionService/TakeBackOpening": command.TakeBackOpeningJson;
  "ItemService/ProposeItem": command.ProposeItemJson;
  "ItemService/AdmitItem": command.AdmitItemJson;
  "ItemService/RefuseItem": command.RefuseItemJson;
  "ItemService/WithdrawItem": command.WithdrawItemJson;
  "ItemService/DescribeItem": command.DescribeItemJson;
  "ItemService/RecordContributions": command.RecordContributionsJson;
  "ItemService/LinkAttachment": command.LinkAttachmentJson;
  "ItemService/RemoveAttachment": command.RemoveAttachmentJson;
  "InitiativeService/PublishPlaces": PublishPlacesJson;
  "ItemService/RaiseHand": command.RaiseHandJson;
  "ItemService/LowerHand": command.LowerHandJson;
  "ItemService/GiveFloor": command.GiveFloorJson;
  "ItemService/ReturnFloor": command.ReturnFloorJson;
  "ItemService/WordContribution": command.WordContributionJson;
  "ItemService/WithdrawContribution": command.WithdrawContributionJson;
  "ItemService/HideContribution": command.HideContributionJson;
  "DecisionService/PoseDecision": command.PoseDecisionJson;
  "DecisionService/WriteCharter": command.WriteCharterJson;
  "DecisionService/OpenVoting": command.OpenVotingJson;
  "DecisionService/NotePresence": command.NotePresenceJson;
  "DecisionService/CastBallots": command.CastBallotsJson;
  "DecisionService/CastSecretBallot": command.CastSecretBallotJson;
  "DecisionService/TakeBallotPaper": TakeBallotPaperJson;
  "DecisionService/UnlockBox": UnlockBoxJson;
  "DecisionService/GiveProxy": command.GiveProxyJson;
  "DecisionService/TakeBackProxy": command.TakeBackProxyJson;
  "DecisionService/GiveAdvice": command.GiveAdviceJson;
  "DecisionService/RecordAgreement": RecordAgreementJson;
  "DecisionService/RecordOutsideDecision": RecordOutsideDecisionJson;
  "DecisionService/RecordMemberRequest": RecordMemberRequestJson;
  "DecisionService/RecordFollowUp": RecordFollowUpJson;
  "DecisionService/TakeBackOutcome": TakeBackOutcomeJson;
  "DecisionService/CloseVoting": command.CloseVotingJson;
  "DecisionService/RecordAct": command.RecordActJson;
  "DecisionService/StrikeDecision": command.StrikeDecisionJson;
  "DecisionService/ContestMinutes": command.ContestMinutesJson;
  "DecisionService/MakeInquiry": command.MakeInquiryJson;
  "DecisionService/AnswerInquiry": command.AnswerInquiryJson;
  "DecisionService/SettleDispute": command.SettleDisputeJson;
  "DecisionService/AnswerSettlement": command.AnswerSettlementJson;
  "DecisionService/AnswerBallotClaim": command.AnswerBallotClaimJson;
  "DecisionService/WithdrawDispute": command.WithdrawDisputeJson;
  "DecisionService/CancelVoting": command.CancelVotingJson;
  "DecisionService/BeginRound": command.BeginRoundJson;
  "DecisionService/AmendProposal": command.AmendProposalJson;
}
export type Command = keyof Commands;

// How long an answer is waited for, in milliseconds. The gateway itself gives up earlier and says so.
const patience = 20_000;

// Refusal is an error that can be shown: what happened and what to do, as a message. One that passes says nothing about what was sent: the same may be accepted
// in a moment.
export class Refusal extends Error {
  // Only for a command of the outbox: puts it back there as refused, for when no form shows this any more.
  keep?: (() => void) | undefined;

  constructor(readonly says: Message, readonly code = "", readonly passes = false) {
    super(says.key);
  }
}

// noAnswer is what is said when nobody answered, or somebody else did: a proxy before a Tavolo that starts again, the login page of a hotel.
export const noAnswer = (): Refusal => new Refusal({ key: "web/error-network" }, "", true);

// refusalOf finds the words for an error of the gateway.
export function refusalOf(code: string, args: Arguments = {}, passes = false): Refusal {
  return has(code) ? new Refusal({ key: code, with: args }, code, passes) : new Refusal({ key: "web/error-other", with: { code: code || "?" } }, code, passes);
}

interface ErrorBody {
  code?: string;
  details?: { debug?: { code?: string; args?: Arguments } }[];
}

// What Connect calls the failures of a house (services/gateway/reply/status.go); what is too large stays so, and a request that a proxy sent astray may find its way.
const passing = /^(aborted|deadline_exceeded|internal|resource_exhausted|unauthenticated|unavailable|unknown)$/;
export const isOfTheHouse = (connect: string, code: string): boolean => passing.test(connect) && !code.endsWith("/too-large") || /^gateway\/(cross-origin|wrong-host)$/.test(code);

// An early answer was read before the words were here.
const inLanguage = (answer: unknown): unknown => JSON.parse(notesInLanguage(JSON.stringify(answer)));

// ask puts a question. It throws a Refusal, or an AbortError when the signal says that nobody waits any more.
export async function ask<Q extends Question>(question: Q, request: Asks<Q>, signal?: AbortSignal, person?: string): Promise<Answers<Q>> {
  const same = `${question} ${JSON.stringify(request)}`, answer = early.get(same)?.then(inLanguage) ?? post(question, request, { "Accept-Language": spoken.peek().language }, signal, person);
  early.delete(same);
  return await answer as Answers<Q>;
}

const insistAfter = 2000; // milliseconds before the next attempt

// insist repeats a request until it succeeds or is refused for good.
export async function insist<Q extends Question>(
  question: Q,
  request: Asks<Q>,
  signal: AbortSignal,
): Promise<Answers<Q>> {
  for (;;) {
    try {
      return await ask(question, request, signal);
    } catch (cause) {
      if (signal.aborted || !(cause instanceof Refusal && cause.passes)) throw cause;
      await new Promise((wake) => setTimeout(wake, insistAfter));
    }
  }
}

// Questions of the first screen that were put before the screen is there, each for one asker.
const early = new Map<string, Promise<unknown>>();

// roomOf is how the screens of a session ask for it (web/pages/meeting/client.go asks the same): of votes that are over it has the figures, not who voted.
export const roomOf = (workspace: string, session: string): GetSessionRequestJson => ({ workspace, session, withoutLists: true, fewSeats: true });

// groupOf is how screens ask for a group: without its past, and without who is awaited in its open votes, which would change with each ballot (useGroup).
export const groupOf = (workspace: string, initiative: string): GetInitiativeRequestJson => ({ workspace, initiative, withoutLists: true, recent: true });

// What the page brought with it: answers of the gateway to who opened it, by the address of the question, and when it wrote them. Each is used once, for later
// it would be old.
export function brought(): Record<string, unknown> {
  const page = document.getElementById("answers");
  heard(Date.parse(page?.dataset.at ?? ""), performance.timeOrigin);
  return JSON.parse(page?.textContent ?? "{}") as Record<string, unknown>;
}

// askEarly sees to questions that the first screen is going to ask, so that their answers are there together with the screen: they came with the page, or they
// are put now. A refusal is not kept: what was refused to nobody may be told to whoever signs in.
export function askEarly(questions: Partial<{ [Q in Question]: Asks<Q> }>): void {
  const answers = brought();
  for (const [question, request] of Object.entries(questions)) {
    const same = `${question} ${JSON.stringify(request)}`, known = answers[pathOf(question)], answer = known ? Promise.resolve(known) : post(question, request, {});
    early.set(same, answer);
    answer.catch(() => early.delete(same));
  }
}

const pathOf = (method: string): string => `/tavolo.api.v1.${method}`;

// Commands that nobody knows the fate of, with the ids they were sent under.
const unsure = new Map<string, string>();
// Those that add something each time. Any other asks for a state, and is a new wish once something else was accepted: a hand goes up, down, and up again.
const adds = /LinkAttachment|RecordAct/;

// tell sends a command and waits until it is in the log. It throws a Refusal; when that passes, nobody knows whether the command arrived: the same one, sent
// again, then goes under the same id and counts once.
export async function tell<C extends Command>(name: C, request: Commands[C], id?: string, person = here(), headers = {}): Promise<command.ReceiptJson> {
  const same = `${name} ${person} ${JSON.stringify(request)}`, sent = id ?? unsure.get(same) ?? uuid();
  unsure.set(same, sent);
  try {
    const receipt = await post(name, request as object, { ...headers, "Tavolo-Command-Id": sent }, undefined, person) as command.ReceiptJson;
    for (const one of unsure.keys()) if (one === same || !adds.test(one)) unsure.delete(one);
    recorded.value = { about: request, sequence: Number(receipt.sequence ?? 0) };
    return receipt;
  } catch (cause) {
    if (!(cause instanceof Refusal && cause.passes)) unsure.delete(same);
    throw cause;
  }
}

// upload sends a form with a file to an address, under the id of the command that it holds.
export const upload = (address: string, form: FormData, id: string): Promise<unknown> => post(address, form, { "Tavolo-Command-Id": id });

// stuck: something failed that only a new page can do, and this one could not be loaded anew by itself.
export const stuck = signal(false);
const unread = /^(gateway\/(not-found|unreadable)|(command|query)\/(malformed|unknown-field|unreadable))$/;

// The last command of this page that went into the log, and where it stands there.
export const recorded = signal<{ about: object; sequence: number }>({ about: {}, sequence: 0 });

// recordedIn returns the sequence of that command if it belongs to the workspace, and otherwise 0.
export const recordedIn = (workspace: string): number => (recorded.value.about as { workspace?: string }).workspace === workspace ? recorded.value.sequence : 0;

// The moment up to which answers show the record, when the views do not get on; "": they show all of it.
export const currentUntil = signal("");

// Times that something was refused because nobody is signed in here.
export const signedOut = signal(0);

// Times that something was refused because another person is signed in here than the one whose page this is.
export const otherPerson = signal(0);

// me is undefined until the first answer; without an account nobody is signed in.
export const me = signal<MeViewJson | undefined>(undefined);

// here is the account whose page this is; "": nobody's.
const here = (): string => me.value?.account ?? "";

// These ask who is signed in, or change it on purpose.
const forAnyone = /\/(GetMe|SwitchPerson|LookAtInvitation)$/;

async function post(method: string, request: object, headers: Record<string, string>, signal?: AbortSignal, person = here()): Promise<unknown> {
  const stop = new AbortController(), end = () => stop.abort();
  signal?.addEventListener("abort", end);
  const form = request instanceof FormData, limit = setTimeout(end, form || "file" in request ? patience * 6 : patience), asked = Date.now();
  let response: Response, body: ErrorBody, old = false;
  try {
    response = await fetch(form ? method : pathOf(method), {
      method: "POST", headers: { ...!form && { "Content-Type": "application/json" }, ...person && !forAnyone.test(method) && { "Tavolo-Person": person }, ...headers }, body: form ? request : JSON.stringify(request), signal: stop.signal,
    });
    old = hearClient(response);
    body = JSON.parse(notesInLanguage(await response.text())) as ErrorBody;
    if (!response.headers.has("Tavolo-Correlation")) throw response; // every answer of ours has it
    heard(Date.parse(response.headers.get("Date") ?? ""), asked, 1000); // to the second
  } catch (cause) {
    if (signal?.aborted) throw cause;
    throw noAnswer();
  } finally {
    clearTimeout(limit);
    signal?.removeEventListener("abort", end);
  }
  if (response.ok) {
    if (!/^(Account|Feed)/.test(method) && !("Tavolo-Command-Id" in headers)) currentUntil.value = response.headers.get("Tavolo-Current-Until") ?? "";
    return body;
  }
  const code = response.headers.get("Tavolo-Code") ?? "";
  if (code === "account/signed-out") signedOut.value++;
  if (code === "account/other-person") otherPerson.value++;
  if (code && !has(code)) await withWords(Promise.resolve(), "refusals").catch(() => {}); // most never meet these, so their sentences come only now
  if (old && unread.test(code)) { // nobody knows any more what this page says: the next one may say it better
    stuck.value = await renew(true);
    throw new Refusal({ key: "web/older" }, code, true);
  }
  throw refusalOf(code, body.details?.[0]?.debug?.args, isOfTheHouse(body.code ?? "", code));
}

// Asked is the state of a question on a screen.
export interface Asked<T> {
  data?: T | undefined;
  problem?: Refusal | undefined;
  again: () => void;
}

// useAsked puts a question when the screen opens and whenever what `key` says changes; what is known stays while a newer answer is awaited.
export function useAsked<T>(key: string, put: (signal: AbortSignal) => Promise<T>): Asked<T> {
  const [state, set] = useState<{ key: string; data?: T; problem?: Refusal }>({ key });
  const [tries, setTries] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    put(stop.signal).then(
      (data) => stop.signal.aborted || set({ key, data }),
      (cause: unknown) => stop.signal.aborted || set({ key, problem: cause instanceof Refusal ? cause : new Refusal({ key: "web/error-other", with: { code: String(cause) } }) }),
    );
    return () => stop.abort();
  }, [key, tries]);
  const again = () => { set({ key }); setTries(tries + 1); };
  return { data: state.data, problem: state.problem, again };
}

// useSlowly gives a sequence some time after it moved: what each screen asks anew for it is not asked by a whole room whenever somebody votes.
export function useSlowly(sequence: string | undefined, wait = slowly): string | undefined {
  const [was, set] = useState(sequence), latest = useRef(sequence), moved = was !== sequence;
  latest.current = sequence;
  useEffect(() => {
    const later = moved && setTimeout(() => set(latest.current), Math.min(wait, slowly) * (1 + Math.random()));
    return () => { if (later) clearTimeout(later); };
  }, [moved, was]);
  return was;
}
const slowly = 15_000; // milliseconds
