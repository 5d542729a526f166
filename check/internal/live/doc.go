// Package live checks lines as they arrive, and saves the state.
package live
