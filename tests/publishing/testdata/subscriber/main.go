// Command subscriber prints a page of entries, with the types that the command in docs/associations.md generates.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"

	"google.golang.org/protobuf/encoding/protojson"

	feedv1 "example.org/follow/tavolo/feed/v1"
)

func main() {
	response, err := http.Get(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil {
		log.Fatal(err)
	}

	var page feedv1.EntryPage
	if err := protojson.Unmarshal(body, &page); err != nil { // strict, so that a missing field fails the test
		log.Fatalf("decode %s: %v", body, err)
	}

	for _, numbered := range page.Entries {
		fmt.Println(numbered.N, numbered.Entry.Kind, numbered.Entry.Summary.Label)
	}
	fmt.Println(page.Next)
}
