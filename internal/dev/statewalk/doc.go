// Package statewalk searches for false alarms in recordings of states. Its test proposes random steps to a cluster, keeps those
// that Core.tla allows, and records each as a library's hook would. The check must accept the recording, unless a step is in the
// short list of what the paper demands beyond the proof.
package statewalk
