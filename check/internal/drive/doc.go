// Package drive replays one input, and tells its report and its watchers what it finds.
package drive
