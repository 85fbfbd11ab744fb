package decision

// Among few people a secret can be guessed from the result, so the screens warn and do not promise
// (docs/rules/agreements.md, docs/rules/secret.md).

func (s *State) areFewAnswers(answers int64) bool { return answers < int64(s.SmallCells.Current()) }

// FewCanAnswer reports whether so few people can confirm or deny an agreement that a denial would point at them.
// signedIn lists each person with an identity of their own once.
func (s *State) FewCanAnswer(signedIn []string, canonicalID func(string) string) bool {
	var people int64
	for _, person := range signedIn {
		people += oneIf(s.MayAnswer(person, canonicalID))
	}
	return s.areFewAnswers(people)
}

// FewCanVote is FewCanAnswer for an open secret vote. A blind vote takes no ballot until enough people have a paper.
func (s *State) FewCanVote(signedIn []string, canonicalID func(string) string) bool {
	if s.Phase != Open || !s.hasSecretBallotBox() || s.Blind() {
		return false
	}

	canCast := map[string]bool{}
	for _, person := range signedIn {
		canCast[person] = true
	}

	var people int64
	for _, elector := range s.Electors {
		people += oneIf(canCast[canonicalID(elector.Participant)] && s.canVoteInPerson(elector))
	}
	return people < FewestInSecret
}
