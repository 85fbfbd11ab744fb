package archtest

import (
	"strings"
	"testing"
)

// ownershipTests lists the tests for each rule of ownership.md, which is identified by its first words. The test fails for
// a rule without a test and for a test that no longer exists.
var ownershipTests = []struct{ rule, tests string }{
	{"An **own** ballot was cast", "TestParticipantsVoteForThemselvesAndByProxy"},
	{"An own ballot replaces an entered one", "TestEnteredBallotNeverReplacesAnOwnOne TestAnOwnBallotReplacesAnEnteredOneOrConfirmsIt TestVotingInPersonEndsAProxy TestACorrectionKeepsWhatPeopleVotedThemselves"},
	{"A voter with a device sees", "TestMinutesSayHowEachBallotCameIn"},
	{"A show of hands also takes the advice", "TestEnteredAdviceNeverReplacesOwnAdvice"},
	{"An entered ballot counts", "TestWhoWroteTheBallotsDownAndWhoCameAreCircled"},
	{"\"That was not my vote\"", "TestMinutesAreContestedByAMemberOnceVotingIsClosed TestEachParticipantHasTheirOwnDispute"},

	{"The rule is fixed at the opening", "TestTheRuleSaysWhoIsInWhenTheVoteOpens TestCharterSetsTheStandingOfArrivals TestTheElectorateCannotChangeOnceVotingIsOpen"},
	{"A person who takes a seat", "TestArrivalBeforeTheCloseHasAVote TestWhoComesWhileAVoteIsOpenIsShownAsAVoterAtOnce"},
	{"A person who leaves keeps", "TestDepartureKeepsTheBallotButNotThePresence TestPeopleWhoLeaveDoNotCountForTheQuorum TestTheQuorumIsReadAtTheOpeningAndAtTheClose"},
	{"A **proxy** is given", "TestGiveProxy TestGiveProxy_LeadersDoNotChangeIt"},
	{
		"A facilitator can enter a proxy",
		"TestProxy_NamesItsRecorder TestProxy_NeverGoesToItsRecorder TestProxies_AreToldToTheMember",
	},
	{"The member can end the proxy", "TestTakeBackProxy"},
	{"A person without a vote reads why", "TestOnlyPresentVotersCastBallots TestWhoeverLeadsSeesWhoHasNoVoteAndWhomTheyWroteDownWrongly"},
	{"Power, quorum and roles use", "TestEventsShowTheElectorateAfterAnyMovements TestWhoWroteTheBallotsDownAndWhoCameAreCircled"},

	{"In a closed meeting no question", "TestNothingIsPosedOpenedOrVotedOnceTheMeetingIsOver TestAVoteWithAClosingTimeOfItsOwnGoesOnAfterTheMeeting TestTheEndOfAMeetingStopsItsVotesInTheSameBatch"},
	{"A vote opened by mistake", "TestAVoteOpenedByMistakeIsCancelledWhileItsResultIsUnknown TestAQuestionIsPutAgainOnceItsVoteWasCancelled TestACancelledVoteIsAFindingAndInNoFigure TestAVoteThatIsStruckIsAFinding"},
	{"A question that was only begun", "TestAQuestionThatWasOnlyBegunIsThrownAway TestAQuestionThatWasOnlyBegunIsReworded"},
	{"A meeting can be called off", "TestAMeetingThatWasAnnouncedCanBeCalledOff TestTheOldDayOfAMovedMeetingStaysReadable TestAMeetingClosedByMistakeGoesOnWithinADay TestAMeetingBegunByMistakeIsAnnouncedAgainUntilTheFirstVote TestAMeetingThatWasCalledOffStaysInCalendarsAsCancelled"},

	{"A dispute ends when its author", "TestFacilitatorCannotEndADispute TestContesterAgreesOrWithdraws TestWithoutAnAnswerForThirtyDaysADisputeLapses TestACorrectionDoesNotEndADispute TestADisputeWithoutAnAnswerLapses TestWhoeverLeadsSeesWhoHasNoVoteAndWhomTheyWroteDownWrongly"},
	{"**The voter asks**", "TestAWrongBallotIsCorrectedWithOneWitnessWhileTheOutcomeStays TestOnlyPeopleWhoWereThereAnswerForThemselves"},
	{
		"**Other people who were there agree**",
		"TestAnotherOutcomeNeedsMoreThanHalfOfTheOtherVoters TestAHolderOfTheProxyIsAmongThoseWhoAgree",
	},
	{"**A facilitator alone cannot change a ballot**", "TestAFacilitatorAloneChangesNoBallot"},
	{
		"**When enough people agree**",
		"TestACorrectionIsDatedAtTheClose TestADisputeSettledInWordsChangesNoBallot TestACorrectedBallotOutlastsALaterCorrectionOfTheDecision",
	},
	{"**An outcome cannot be corrected**", "TestAnOutcomeThatPeopleActedOnStays"},

	{"The speaker can correct or withdraw", "TestSpeakerCorrectsTextAndDestroysTheEarlierOne TestOnlyTheTypistCorrectsATypedText TestWithdrawnTextKeepsSpeakerAndDuration TestApprovedMinutes_OnlyTheSpeakerCorrectsAText TestWordsTakenBackStayAwayWhateverAFileSays TestCorrectedWordsOutliveAnOlderFile"},
	{"A newcomer gives only a name", "TestUnaskedConsentCountsAsRefusedUntilAnswered TestDeclareCapacity_AppliesAtOnceUntilThePersonVotes TestPlaceDecidesNamesAndQuotations"},
	{"A withdrawn consent applies", "TestPlaceDecidesNamesAndQuotations"},
	{"The facilitator can hide words", "TestTextIsHiddenWithAReasonAndShownAgain"},
	{"A member can write from the moment", "TestMembersWriteBeforehandUntilTheMeetingReachesTheItem"},
	{"The words are her contribution", "TestMemberWritesOnAnItemBeforehand"},
	{"The facilitator sees them", "TestSessionShowsWordsWrittenBeforehand"},
	{"They count for the role", "TestMembersWriteBeforehandUntilTheMeetingReachesTheItem"},

	{"Tavolo asks for a person's side", "TestASideOfOneOrTwoPeopleStandsWithAnother TestConsentsAreShownToWhoFacilitatesAndToOneself"},

	{
		"The facilitator can hand the lead",
		"TestLeadIsHandedToAParticipantInTheRoom TestLeadEndsWithMeetingOrDeparture TestFacilitatorTakesTheLeadBack",
	},
	{"A participant can ask for the lead", "TestAskToLeadFixesTheVoters TestMoreThanHalfOfThosePresentGiveTheLead TestLeadNeedsASecondSupporter TestTemporaryLeaderLeadsOnlyTheirSession TestLeadIsNotRequestedWhileALeaderIsPresent"},
	{
		"Everyone can return on a new device",
		"TestWhoHasTheirWordsIsThemselvesOnANewDevice TestWithoutWordsWhoeverLeadsSaysWhoSomebodyIs TestADeviceThatWasLetInIsNewForADay TestConfirmedDeviceCannotChangeOwnVotes",
	},
	{
		"On a shared device, two taps switch",
		"TestPeopleTakeTurnsOnASharedDevice TestSharedDeviceActsForActivePersonOnly",
	},
	{"Hands that were raised", "TestWhoeverLeadsSeesWhatWaits"},

	{"The person leaves every room", "TestFormerMembersAndEndorsersHaveNoVote TestLeavingEndsTasksAndTutoring"},
	{"**Past votes and roles stay.**", "TestFormerMembersAndEndorsersHaveNoVote"},
	{"**The group sees it**", "TestFormerMembersAndEndorsersHaveNoVote"},
	{"A facilitator can let a former member", "TestLeavingEndsTasksAndTutoring"},
	{"**Endorsing gives no vote.**", "TestFormerMembersAndEndorsersHaveNoVote"},

	{"A facilitator asks one person", "TestPrivateRound_LeavesOwnAnswersAlone"},
	{"The start page has one reminder", "TestReminderSparesImportedPeople"},
	{
		"**The record says who gave each answer**",
		"TestOwnSideOverrulesAnEnteredOne TestEvaluatorsAndMembersReadWhatWasEntered",
	},
	{"**The member's own answer wins.**", "TestOwnSideOverrulesAnEnteredOne TestOwnConsentOverrulesAnEnteredOne"},
	{"Before a vote that counts sides", "TestPeopleAddedByNameAreNotAskedYet"},
	{
		"Evaluators read how many sides",
		"TestEvaluatorsAndMembersReadWhatWasEntered TestSideChangesNeedAnEarlierSide",
	},
	{
		"A facilitator can print a [personal card]",
		"TestCardIsLimitedUntilItsWordsAreReplaced TestCardCannotLockItsOwnerOut",
	},
	{
		"A card or a confirmation opens",
		"TestAdmission_LimitsEverythingThatDescendsFromIt TestAdmittedDevicesReadNoSecret TestMemberWithOnlyACardTakesPart",
	},
	{"An invitation to a meeting lasts", "TestInvitationLastsUntilItsMeetingHasEnded"},
	{"A removed person could return", "TestRemovalEndsOpenInvitations"},

	{"A meeting that no one closes", "TestIdleMeetingEndsAtItsLastEntry TestMeetingStaysOpenUnlessIdle"},
	{"A person who arrives late", "TestApologiesAreRecordedAndTakenBack TestMinutesListApologiesGuestsAndShortStays"},
	{"A member sends her own apologies", "TestApologyCanBeUndoneAndRepeated TestApologyLapsesOnlyWithItsDay"},
	{"A **guest** is on the list", "TestAGuestHasNoSay TestAGuestBecomesAMember"},
	{"Only facilitators add guests", "TestADeviceDrawsOnlyAnUnusedPseudonym"},
	{"People are marked present only", "TestNobodyArrivesBeforeTheMeetingRuns TestOpeningClearsOldMarksOfPresence"},
	{"Before she closes a vote", "TestMarkingTheSilentAbsentSavesAConsent"},
	{"A facilitator corrects the list", "TestAttendanceIsCorrectedUntilTheApproval TestAVoterWasThere"},
	{"After the close a correction", "TestAttendanceIsCorrectedUntilTheApproval"},

	{"**A facilitator can end a group**", "TestGroupEndsOnlyWhenNothingRuns"},
	{"**An ended group is read-only.**", "TestEndedGroupAcceptsOnlyPersonalRights"},
	{"**A facilitator can reopen it.**", "TestGroupEndsOnlyWhenNothingRuns"},

	{"The next meeting offers the approval", "TestLaterMeetingApprovesUncontestedMinutes"},
	{"No one is prompted to approve", "TestProposalsAndMinutesWaitForTheFacilitator"},
	{"Approved minutes stay", "TestNoCommandChangesApprovedMinutes TestLaterChangesStandBesideApprovedMinutes"},
	{"Only people's rights", "TestLaterChangesStandBesideApprovedMinutes"},
	{"Reopening the meeting ends", "TestMostOfThosePresentApproveTheMinutes TestLaterChangesStandBesideApprovedMinutes"},

	{"A member passes through any link", "TestEndedLinkLeadsOnlyMembersIn"},
	{"A personal device stays signed in", "TestUseRenewsTheCookie"},
	{"Only a valid invitation", "TestTheDoorAsksWhetherSomebodyIsHereAlready"},
	{"\"Yes\" does not sign the person in", "TestTheDoorAsksWhetherSomebodyIsHereAlready"},
	{"\"No, I am someone else\"", "TestTheDoorAsksWhetherSomebodyIsHereAlready"},
	{"A person who types a similar name", "TestTwoBrowsersOfOnePersonHaveOneVote"},
	{
		"The facilitator of the group",
		"TestTwoBrowsersOfOnePersonHaveOneVote TestSplitSeats_UndoesAMerge",
	},
	{"The seat that was there first", "TestMergeSeats_KeepsTheFirst"},
	{
		"One person counts once",
		"TestMergedSeats_HaveOneVote TestMergedSeats_VoteOfTheWholeGroup TestMergedSeats_ThePersonChoosesTheBallot TestMergedSeats_WhichBallotCounts TestMergedSeats_OneSecretBallot TestSplitSeats_RestoreTheVote TestTwoAnswersOfOnePersonAboutADayCountOnce TestMergeSeats_KeepsThePersonInTheRoomOnce TestMergeSeats_KeepsWordsAndTurn",
	},
}

func TestOwnershipRulesHaveTests(t *testing.T) {
	onPage := map[string]bool{}
	for line := range strings.Lines(readFile(t, "docs/rules/ownership.md")) {
		rule, isBullet := strings.CutPrefix(strings.TrimSpace(line), "* ")

		listed := false
		for _, entry := range ownershipTests {
			if strings.HasPrefix(rule, entry.rule) {
				listed, onPage[entry.rule] = true, true
			}
		}
		if isBullet && !listed {
			t.Errorf("no test is named for %q", rule)
		}
	}

	existing := testNames(t)
	for _, entry := range ownershipTests {
		if !onPage[entry.rule] {
			t.Errorf("no rule begins with %q", entry.rule)
		}

		for _, name := range strings.Fields(entry.tests) {
			if !existing[name] {
				t.Errorf("%q names %s, which does not exist", entry.rule, name)
			}
		}
	}
}
