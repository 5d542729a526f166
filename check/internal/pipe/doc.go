// Package pipe copies and replays input that can be read only once.
package pipe
