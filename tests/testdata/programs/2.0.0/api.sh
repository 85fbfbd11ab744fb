# The API as a program of this release calls it, with the operator's token.

call() {
	curl -sS --fail-with-body -H "Authorization: Bearer $TOKEN" --json "$2" "$TAVOLO/tavolo.api.v1.$1"
}

record() { call "$1" '{"workspace": "dsm", '"$2}"; }

# subscribe opens a public group, and sets feed_token and webhook.
subscribe() {
	record WorkspaceService/FoundWorkspace '"name": {"clear": "DSM del Lago"}'
	record InitiativeService/OpenInitiative '"initiative": "centre", "title": {"clear": "Day centre"}'
	await has_group
	record InitiativeService/SetPublication '"initiative": "centre", "public": true'

	made=$(call FeedService/CreateSubscription '{"label": "Association", "scope": {}}')
	feed_token=$(echo "$made" | jq -er .token)
	request=$(echo "$made" | jq '{subscription: .subscription.id, url: env.WEBHOOK}')
	webhook=$(call FeedService/AddWebhook "$request" | jq -er .webhook.id)
}

has_group() { record InitiativeService/GetInitiative '"initiative": "centre"' | grep -q 'Day centre'; }

# expect_webhook sent|held
expect_webhook() {
	: >"$RECEIVED"
	call FeedService/TestWebhook '{"webhook": "'"$webhook"'"}'
	if [ -s "$RECEIVED" ]; then got=sent; else got=held; fi
	[ $got = "$1" ] || fail "the webhook was $got, want $1"
}
