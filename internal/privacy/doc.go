// Package privacy groups the rules for what each reader may get of names, texts, sides and decisions. Its own code
// finds the encrypted texts of a commit.
package privacy
