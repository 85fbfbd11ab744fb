// Package architecture tests the architecture: which packages may import which, and why. It contains only tests.
package architecture
