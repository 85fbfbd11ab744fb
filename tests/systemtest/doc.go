// Package systemtest starts the whole of Tavolo for tests, and plays its users. The tests below tests/ and those of the
// command line import it with a dot, because its names are the vocabulary of their every line.
//
//   - [StartServer], [StartMeeting] and [StartWithExample] run all services in the test's process.
//   - [Program], [Serve] and [Launcher] run the built program, which a test may kill.
//   - A [Browser] calls the API as one person, and a [Tab] fills in forms without JavaScript.
//
// Such a package lies two folders below the module's root, and its TestMain calls [Main].
package systemtest
