package store

const MaxFoldBytes = maxFoldBytes
