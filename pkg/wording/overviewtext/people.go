package overviewtext

func (w Writer) subject() string {
	if w.Broad {
		return w.say("page/first-users-broad")
	}
	return w.say("page/first-users")
}
