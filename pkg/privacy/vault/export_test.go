package vault

// SealedSize returns the length of the ciphertext for a text of textBytes bytes.
func SealedSize(textBytes int) int { return paddedSize(textBytes) + gcmOverhead }
