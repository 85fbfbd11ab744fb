import assert from "node:assert/strict";
import { test } from "node:test";
import type { DescMessage } from "@bufbuild/protobuf";
import { meFields, notebookFields, roomFields } from "../src/offline/copy/fields";
import { type Message, messageType, nestedType, withEveryField } from "./contract";

// The fields that stay off the device, by reason and message.
const droppedByCopy: Record<string, Record<string, string>> = {
  "It can tell a side, a consent, a refusal or a ballot, or is computed from them.": {
    ParticipantView: `ref constituency employedByDepartment consents speaksFor delegation sideSource consentSources
      openQuestions withheld`,
    ContributionView: "textLeftOut wordsGone hiddenReason",
    DecisionView: `electors advice acts plannedElectors amendments count sides unnamed quorumsNow headcount
      correctedBallots recordCorrections correctedActs askedAgain contestedBy contest
      disputes openDisputes answers votersWithheld`,
    Summary: "circumstances",
    AgreementAnswers: "confirmed denied",
    ItemSource: "stated asked tooFewAnswers",
    SessionView: "talk sides unnamed missingSides attendanceCorrections",
    NoteName: "inMinutes",
    NotebookView: "notQuoted",
  },
  "It belongs to a formal vote, which needs the server.": {
    DecisionView: `round consentRound cancelledAt cancelledBecause arrived options lot box keyLost paperCodes
      comparable turnout reworded amendedInRound removed lapsedProxies replacedBallots countedTwice
      sidesChanged`,
    Rule: `veto requiresFor chair holder options requires minSupport dots most counting places secondCall
      call`,
    Charter: "secret precommittedBy rolePromised roleAsked electorate boxed",
    BallotCast: "enteredBy origin selection",
  },
  "It belongs to the live room, or to another tool that needs the server.": {
    SessionView: `sequence floor waiting unclear circle withoutBreakSince writing calls documents dates
      questionnaires themes`,
    SessionSummary: "dateFound datesOpen endUnconfirmed mayReopen",
    LeadView: "asks changes",
    FormView: "until spoke passed notes",
    ItemView: "attachments replies unfinished",
    DecisionView: "inquiries nextSteps remindedAt",
    ConfirmationView: "linkHash links closedToLinks",
    ManagementView: "linkHash links",
    Membership: "second unconfirmed endsAt secretsWithheld secondWithheld",
    MeView: `formerMemberships shared people empty hasWayBack newDevices askedBack mergedSeats
      forgottenBecause forgottenUnused forgottenSeat login blindVotes demo card admitted admissions signedOut
      handover endedEvaluations`,
  },
  "A field that the copy keeps says as much as the notebook needs.": {
    DecisionView: "question proposal closedAt ratifier confirmation tasks",
    Threshold: "majority",
    Rule: "byManagement",
    Charter: "ratification due onlyAdvises toOtherBody openQuestion followed matter",
    Summary: "amended tally unsent",
    ConfirmationView: "due answeredAt confirmed sentAt",
    OutcomeChange: "at takenBack",
    NotebookView: "approved",
  },
  "It is a detail without which a meeting can be written.": {
    SessionSummary: "closedAt movedFrom calledOffAt calledOffBecause forgotten wholeDay partOf imported",
    MinutesView: "lapse",
    ParticipantView: "leftAt elsewhere forgottenBecause number mergedInto memberSince membershipEnd alike",
    ContributionView: "seconds answers reply enteredBy byProgram at amends takesUp corrections correctedAt",
    DecisionView: `outcomeReason openedAt corrections shortened standingRule recordedBy statedOutcome undecided
      countsWithheld smallCells sources votersWithheld wordingFixed fewCanDoubt lastTask
      correctedTotals passagesChosen ruleNotes staysPrivate`,
    Charter: "implementer standingRule confirmer confirmFromSending",
    ConfirmationView: "confirmer origin answerSequence wordingSequence",
    ItemView: "wordings reason earlierContributions answeredAt withdrawnEarly",
    SessionView: "approvedBy minutesSequence smallCells seatsOmitted minutesFrame noSeats",
    TaskView: "takenAt endedAt changedAt",
    StandingRuleView: "source since sequence",
    ReportedStep: "recordedBy",
    NoteParagraph: "item addedAt",
    NotePart: "link",
    NotebookParagraph: "by",
  },
  "Only the notebook's own paragraphs need it, and they keep it.": {
    ParagraphLayout: "blankLines keptOut",
    TextRun: "bold link keptOut",
  },
};

// Of a message that the copy empties, such as a quorum, it keeps only that there is one.
function missingIn(copy: Message, type: DescMessage): string[] {
  return type.fields.flatMap((field) => {
    const [value] = [copy[field.jsonName]].flat();
    if (!value) return `${type.name}.${field.jsonName}`;

    const nested = nestedType(field);
    return nested && Object.keys(value).length > 0 ? missingIn(value as Message, nested) : [];
  });
}

test("the offline copy keeps or drops every field", () => {
  const filters = { SessionView: roomFields, NotebookView: notebookFields, MeView: meFields };
  const missing = Object.entries(filters).flatMap(([name, filter]) => {
    const type = messageType(`tavolo.api.v1.${name}`);
    return missingIn(filter(withEveryField(type)), type);
  });
  const listed = Object.values(droppedByCopy)
    .flatMap((byMessage) => Object.entries(byMessage))
    .flatMap(([message, fields]) => fields.split(/\s+/).map((field) => `${message}.${field}`));

  const forgotten = [...new Set(missing)].filter((field) => !listed.includes(field));
  assert.deepEqual(forgotten, [], `keep in src/offline/copy/fields.ts, or list in droppedByCopy: ${forgotten}`);
  const kept = listed.filter((field) => !missing.includes(field));
  assert.deepEqual(kept, [], `listed in droppedByCopy, but not dropped: ${kept}`);
});

test("the offline copy keeps no veto", () => {
  const room = (...circumstances: string[]) => ({ openPoints: [{ summary: { circumstances } }] });
  assert.deepEqual(roomFields(room("veto", "asked_again")), room("asked_again"));
});
