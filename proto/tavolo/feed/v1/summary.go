package feedv1

// Summarized is any message that describes a decision.
type Summarized interface {
	GetSummary() *Summary
	GetQuestion() string
}

// Wording returns the current text of a decision: its amended text if it was amended, and otherwise its question. It
// returns "" if that text is missing or was erased.
func Wording(decision Summarized) string {
	if summary := decision.GetSummary(); summary.GetAmended() {
		return summary.Wording
	}
	return decision.GetQuestion()
}

// Addressee returns the stable code of who was asked: management or other_body. It returns "" without a request.
func (r *RequestSummary) Addressee() string {
	switch {
	case r == nil:
		return ""
	case r.ToOtherBody:
		return "other_body"
	}
	return "management"
}

// AnswerSource returns the stable code of who entered the answer: addressee or written_down. It returns "" without an
// answer.
func (r *RequestSummary) AnswerSource() string {
	switch {
	case r.GetAnswer() == "":
		return ""
	case r.WrittenDown:
		return "written_down"
	}
	return "addressee"
}
