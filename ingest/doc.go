// Package ingest turns bytes into records with positions.
//
// It opens files, folders and standard input, decompresses them if needed, splits them into lines, and gives each
// line a [spec.Ref]. A record says if its line is too long, cut off, not UTF-8 or binary. No line is dropped, and no
// file is loaded whole. Package adapters decides what a line means.
package ingest
