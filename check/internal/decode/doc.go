// Package decode chooses the adapter of one log, and turns its lines into actions.
package decode
