// Package merge reads the logs of a cluster as one ordered input.
package merge
