// The page to which an entry of the start page leads.
import type { HomeEntryJson } from "../gen/tavolo/api/v1/home_pb";
import { address, initiativeOf, sessionOf } from "../route";

// A facilitator answers a proposal on the page of the next meeting, so she plans one first if there is none.
export function addressOf(entry: HomeEntryJson, nextMeeting?: string): string {
  const { kind, workspace = "", id = "", number, link, decision } = entry;
  const group = address.initiative(workspace, initiativeOf(id));
  const allRequests = `${group}/requests`;
  const oneRequest = `${address.decision(workspace, id)}/confirm`;
  switch (kind) {
    case "HOME_ENTRY_KIND_AGREEMENT":
      return `${address.session(workspace, sessionOf(id))}/minutes`;
    case "HOME_ENTRY_KIND_UNSENT_MINUTES":
      return `${address.session(workspace, id)}/minutes/send`;
    case "HOME_ENTRY_KIND_PROPOSAL":
      return nextMeeting ? `${address.session(workspace, nextMeeting)}#prepare` : `${group}/meetings/new`;
    case "HOME_ENTRY_KIND_UNASKED_MEMBERS":
      return `${group}/people/sides`;
    case "HOME_ENTRY_KIND_RULE_LACKS_SIDES":
      return `${group}/people/sides?show=1`;
    case "HOME_ENTRY_KIND_INFLUENCE":
      return `${address.session(workspace, id)}/influence`;
    case "HOME_ENTRY_KIND_FORGOTTEN_MEETING":
      return address.session(workspace, id);
    case "HOME_ENTRY_KIND_MISSED_MEETING":
    case "HOME_ENTRY_KIND_UNCONFIRMED_END":
      return `${address.session(workspace, id)}/minutes`;
    case "HOME_ENTRY_KIND_DATES":
      return `/when/${workspace}/${id}/${link}`;
    case "HOME_ENTRY_KIND_QUESTIONNAIRE":
    case "HOME_ENTRY_KIND_RESULT":
      return `/ask/${workspace}/${id}`;
    case "HOME_ENTRY_KIND_ENDORSEMENT":
      return `/w/${workspace}/t/${id}/${number}`;
    case "HOME_ENTRY_KIND_CONFIRMATION":
      return number ? allRequests : oneRequest;
    case "HOME_ENTRY_KIND_WRITTEN_FOR_MANAGEMENT":
      return decision?.summary?.request?.toOtherBody ? oneRequest : allRequests;
    case "HOME_ENTRY_KIND_VOTE":
    case "HOME_ENTRY_KIND_COUNT":
    case "HOME_ENTRY_KIND_IMPLEMENTATION":
      return address.liveDecision(workspace, id);
    case "HOME_ENTRY_KIND_INQUIRY":
      return `${address.liveDecision(workspace, id)}#inquiries`;
    case "HOME_ENTRY_KIND_DISPUTE":
    case "HOME_ENTRY_KIND_SETTLEMENT":
    case "HOME_ENTRY_KIND_BALLOT_CLAIM":
      return `${address.decision(workspace, id)}/change`;
    case "HOME_ENTRY_KIND_REQUEST":
      return `${address.decision(workspace, id)}/request`;
    case "HOME_ENTRY_KIND_TASK":
      return `${group}/tasks/${number}`;
    case "HOME_ENTRY_KIND_PROPOSAL_ACCEPTED":
    case "HOME_ENTRY_KIND_PROPOSAL_REFUSED":
      return `${group}/items`;
    default:
      return address.decision(workspace, id);
  }
}
