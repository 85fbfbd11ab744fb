// Package privacy groups what protects names, texts and counts: audiences, sealing, keys, the list of erasures and the
// list of published counts. Code belongs here if several services must protect something in the same way. The package's
// own code finds the encrypted texts of a commit.
package privacy
