package systemtest

import (
	"context"
	"net/http"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	LifeSession     = Orari + ":laboratorio"
	MinSecretVoters = 5 // voters that a secret vote needs at least
)

// Cookie always sends the cookie that a device got when its owner entered.
type Cookie string

func (c Cookie) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Cookie", string(c))
	return http.DefaultTransport.RoundTrip(r)
}

func ContributionsWithText(room *apiv1.SessionView, text string) (list []*apiv1.ContributionView) {
	for _, i := range room.Items {
		for _, c := range i.Contributions {
			if c.Text == text {
				list = append(list, c)
			}
		}
	}

	return list
}

func Get(client *http.Client, url string) (body string, status int) {
	response, data, err := Send(context.Background(), client, http.MethodGet, url, "")
	if err != nil {
		return err.Error(), 0
	}
	return string(data), response.StatusCode
}
