package adapters

// Shared is a [Decoder] for a library that several programs use. Logs of different programs are never one cluster.
type Shared interface {
	// Program returns the program that has written the lines so far, such as "Nomad", or "" if they do not show it.
	Program() string
}
