package archtest

import (
	"os"
	"strings"
	"testing"
)

// owned lists the tests for each rule of ownership.md, which is identified by its first words. The test fails for
// a rule without a test and for a test that no longer exists.
var owned = []struct{ rule, tests string }{
	{"An **own** ballot was cast", "domain/decision TestPeopleVoteForThemselvesAndForWhoGaveThemAProxy"},
	{"An own ballot replaces an entered one", "domain/decision TestAnEnteredBallotNeverReplacesAnOwnOneWhoeverEntersIt TestAnOwnBallotReplacesAnEnteredOneOrConfirmsIt TestWhoGaveAProxyAndVotesTakesTheVoteBack TestACorrectionKeepsWhatPeopleVotedThemselves"},
	{"Who has a device sees at once", "gateway/pages TestMinutesSayHowEachBallotCameIn"},
	{"An entered ballot counts", "domain/evidence TestWhoWroteTheBallotsDownAndWhoCameAreCircled"},
	{"\"That was not my vote\"", "domain/decision TestMinutesAreContestedByAMemberOnceVotingIsClosed TestEverybodyContestsForThemself"},

	{"The charter says one of", "domain/decision TestTheRuleSaysWhoIsInWhenTheVoteOpens TestWhatComersAreEntitledToIsInTheCharter TestTheElectorateCannotChangeOnceVotingIsOpen"},
	{"Who takes a seat before the close", "domain/decision TestWhoTakesASeatBeforeTheCloseHasAVote views TestWhoComesWhileAVoteIsOpenIsShownAsAVoterAtOnce"},
	{"Who leaves keeps the ballot", "domain/decision TestWhoLeavesKeepsTheBallotAndIsNoLongerPresent TestPeopleWhoLeaveDoNotCountForTheQuorum TestTheQuorumIsReadAtTheOpeningAndAtTheClose"},
	{"A **proxy** is the member's own word", "domain/decision TestGiveProxy TestGiveProxy_LeadersDoNotChangeIt"},
	{
		"A member can also tell the facilitator",
		"domain/decision TestProxy_NamesItsRecorder TestProxy_NeverGoesToItsRecorder people TestProxies_AreToldToTheMember",
	},
	{"The member reads the proxy", "domain/decision TestTakeBackProxy"},
	{"Who has no vote reads why", "domain/decision TestOnlyWhoHasAVoteAndIsThereCastsABallot views TestWhoeverLeadsSeesWhoHasNoVoteAndWhomTheyWroteDownWrongly"},
	{"Power, quorum and roles use", "domain/decision TestHoweverPeopleComeAndGoTheRecordSaysWhoWasInIt domain/evidence TestWhoWroteTheBallotsDownAndWhoCameAreCircled"},

	{"In a closed session nothing", "domain/decision TestNothingIsPosedOpenedOrVotedOnceTheMeetingIsOver TestAVoteWithAClosingTimeOfItsOwnGoesOnAfterTheMeeting domain/aggregate TestTheEndOfAMeetingStopsItsVotesInTheSameBatch"},
	{"A vote opened by mistake", "domain/decision TestAVoteOpenedByMistakeIsCancelledWhileItsResultIsUnknown domain/aggregate TestAQuestionIsPutAgainOnceItsVoteWasCancelled domain/evidence TestACancelledVoteIsAFindingAndInNoFigure TestAVoteThatIsStruckIsAFinding"},
	{"A question that was only begun", "domain/decision TestAQuestionThatWasOnlyBegunIsThrownAway TestAQuestionThatWasOnlyBegunIsReworded domain/session TestAMeetingThatWasAnnouncedCanBeCalledOff TestTheOldDayOfAMovedMeetingStaysReadable TestAMeetingClosedByMistakeGoesOnWithinADay TestAMeetingBegunByMistakeIsAnnouncedAgainUntilTheFirstVote gateway/pages TestAMeetingThatWasCalledOffStaysInCalendarsAsCancelled"},

	{"It ends when whoever raised it", "domain/decision TestADisputeIsNotEndedByWhomItConcerns TestWhoeverRaisedADisputeAgreesOrTakesItBack TestWithoutAnAnswerForThirtyDaysADisputeLapses TestACorrectionDoesNotEndADispute clerk TestADisputeWithoutAnAnswerLapses views TestWhoeverLeadsSeesWhoHasNoVoteAndWhomTheyWroteDownWrongly"},
	{"**The voter asks**", "domain/decision TestAWrongBallotIsCorrectedWithOneWitnessWhileTheOutcomeStays TestOnlyPeopleWhoWereThereAnswerForThemselves"},
	{
		"**Other people who were there agree**",
		"domain/decision TestAnotherOutcomeNeedsMoreThanHalfOfTheOtherVoters TestAHolderOfTheProxyIsAmongThoseWhoAgree",
	},
	{"**A facilitator alone cannot change a ballot**", "domain/decision TestAFacilitatorAloneChangesNoBallot"},
	{
		"**When enough people agree**",
		"domain/decision TestACorrectionIsDatedAtTheClose TestADisputeSettledInWordsChangesNoBallot TestACorrectedBallotOutlastsALaterCorrectionOfTheDecision",
	},
	{"**An outcome stays**", "domain/decision TestAnOutcomeThatPeopleActedOnStays"},

	{"The speaker can correct or withdraw", "domain/item TestWhoSaidItCorrectsItAndTheKeyOfTheEarlierWordingIsNamed TestWhoTypedItMendsTheTypingAndNobodyElseDoes TestWordsTakenBackLeaveThatSomebodySpokeAndForHowLong domain/aggregate TestOnceTheMinutesAreApprovedOnlyWhoSaidTheWordsCorrectsThem minutes TestWordsTakenBackStayAwayWhateverAFileSays TestCorrectedWordsOutliveAnOlderFile"},
	{"Whoever comes in gives a name", "domain/initiative TestWhatNobodyAskedHoldsAsRefusedUntilThePersonAnswers domain/aggregate TestWhoSaysLateForWhomTheySitCountsThereAtOnceUntilTheyHaveVoted views TestAConsentThatIsWithdrawnTakesEffectWhereverWordsAreShown"},
	{"A consent that is withdrawn", "views TestAConsentThatIsWithdrawnTakesEffectWhereverWordsAreShown"},
	{"Words that name or harm", "domain/item TestWordsThatHarmSomebodyAreHiddenWithAReasonAndCanBeShownAgain"},

	{"For whom somebody sits is asked", "gateway/pages TestASideOfOneOrTwoPeopleStandsWithAnother gateway TestConsentsAreShownToWhoFacilitatesAndToOneself"},

	{"Handing over the lead", "domain/session TestTheLeadIsHandedToSomebodyInTheRoomAtOnce TestMoreThanHalfOfThosePresentGiveTheLead TestNobodyLeadsByTheirOwnWordAlone gateway TestWhoLeadsOneMeetingLeadsThatOne TestNobodyAsksToLeadWhileSomebodyDoes"},
	{
		"Everyone can make a way back",
		"people TestWhoHasTheirWordsIsThemselvesOnANewDevice TestWithoutWordsWhoeverLeadsSaysWhoSomebodyIs TestADeviceThatWasLetInIsNewForADay gateway TestADeviceThatWasLetInLeavesOwnVotesAlone",
	},
	{
		"On a shared device the next person",
		"people TestPeopleTakeTurnsOnASharedDevice tavolo TestSharedDeviceActsForActivePersonOnly",
	},
	{"Hands that were raised", "views TestWhoeverLeadsSeesWhatWaits"},

	{"Only a valid invitation", "tavolo TestTheDoorAsksWhetherSomebodyIsHereAlready"},
	{"\"Yes\" does not let anyone in", "tavolo TestTheDoorAsksWhetherSomebodyIsHereAlready"},
	{"\"No, I am someone else\"", "tavolo TestTheDoorAsksWhetherSomebodyIsHereAlready"},
	{"A person who does not answer", "tavolo TestTwoBrowsersOfOnePersonHaveOneVote"},
	{
		"The facilitator of the group",
		"tavolo TestTwoBrowsersOfOnePersonHaveOneVote domain/initiative TestSplitSeats_UndoesAMerge",
	},
	{"The seat that was there first", "domain/initiative TestMergeSeats_KeepsTheFirst"},
	{
		"One person counts once",
		"domain/decision TestMergedSeats_HaveOneVote TestMergedSeats_VoteOfTheWholeGroup TestMergedSeats_ThePersonChoosesTheBallot TestMergedSeats_WhichBallotCounts TestMergedSeats_OneSecretBallot TestSplitSeats_RestoreTheVote tavolo TestTwoAnswersOfOnePersonAboutADayCountOnce domain/aggregate TestMergeSeats_KeepsThePersonInTheRoomOnce TestMergeSeats_KeepsWordsAndTurn",
	},
}

func TestOwnershipRulesHaveTests(t *testing.T) {
	page, err := os.ReadFile("../../docs/rules/ownership.md")
	if err != nil {
		t.Fatal(err)
	}

	found := map[string]bool{}
	for line := range strings.Lines(string(page)) {
		rule, bullet := strings.CutPrefix(strings.TrimSpace(line), "* ")
		held := false
		for _, o := range owned {
			if strings.HasPrefix(rule, o.rule) {
				held, found[o.rule] = true, true
			}
		}
		if bullet && !held {
			t.Errorf("no test is named for %q", rule)
		}
	}

	for _, o := range owned {
		if !found[o.rule] {
			t.Errorf("no rule begins with %q", o.rule)
		}

		folder := ""
		for _, word := range strings.Fields(o.tests) {
			if !strings.HasPrefix(word, "Test") {
				folder = word
				continue
			}
			if !hasTest(t, folder, word) {
				t.Errorf("%q: %s has no %s", o.rule, folder, word)
			}
		}
	}
}

// hasTest reports whether a package has a test. folder is relative to pkg or services.
func hasTest(t *testing.T, folder, name string) bool {
	t.Helper()

	for _, root := range []string{"../../pkg/", "../../services/"} {
		files, err := os.ReadDir(root + folder)
		if err != nil {
			continue
		}

		for _, f := range files {
			if !strings.HasSuffix(f.Name(), "_test.go") {
				continue
			}
			text, err := os.ReadFile(root + folder + "/" + f.Name())
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(string(text), "func "+name+"(") {
				return true
			}
		}
	}

	return false
}
