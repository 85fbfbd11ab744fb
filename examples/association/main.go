// Command association prints each entry of a subscription, with a Watermill router. It continues where it stopped, also
// after a restart of Tavolo. It imports nothing of Tavolo, so you can copy it. See docs/associations.md.
//
// To try it, start the demo with `task run -- --feeds-nats 127.0.0.1:4222`, and create a subscription on /following. Set
// FEED_TOKEN to its access code, and FEED_ID to the field "subscription" of /v1/feeds/entries.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/plugin"
	"github.com/nats-io/nats.go"
)

func main() {
	url := flag.String("nats", nats.DefaultURL, "the address that the page /feeds names")
	cursorFile := flag.String("cursor", "feed.cursor", "the file with the number of the last handled entry")
	flag.Parse()

	id, token := os.Getenv("FEED_ID"), os.Getenv("FEED_TOKEN")
	if id == "" || token == "" {
		log.Fatal("set FEED_ID and FEED_TOKEN to the id and the access code of your subscription")
	}

	feed := &subscriber{url: *url, token: token, cursorFile: *cursorFile}
	router := message.NewDefaultRouter(watermill.NewSlogLogger(nil))
	router.AddPlugin(plugin.SignalsHandler)
	router.AddConsumerHandler("print", id, feed, printEntry)

	err := router.Run(context.Background())
	if err := cmp.Or(err, feed.Err()); err != nil {
		log.Fatal(err)
	}
}

// printEntry is the part to replace. After an error or a crash it gets the same entry again, under the same msg.UUID.
func printEntry(msg *message.Message) error {
	var event struct {
		Data struct {
			N     string
			Entry struct {
				Decision, Question string
				Summary            struct{ Wording, Label string }
			}
		}
	}
	if err := json.Unmarshal(msg.Payload, &event); err != nil {
		return err
	}

	entry := event.Data.Entry
	_, err := fmt.Printf("%s %s %s %q\n",
		event.Data.N, entry.Decision, entry.Summary.Label, cmp.Or(entry.Summary.Wording, entry.Question))
	return err
}
