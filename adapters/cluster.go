package adapters

// Member is a [Decoder] that needs to know when it reads one server's log while other decoders fill the same groups.
// Member is called after Introduce and before the first line. Groups that the decoder infers from its file alone then
// carry the server's name, so they cannot collide.
type Member interface {
	Member(server string)
}

// Hosted is a [Decoder] for a store in which a node holds a replica of many groups, and each replica has an id of its own.
// The log is then that of the node. Node returns the node that a line says it is from, or nil.
type Hosted interface {
	Node(line []byte) []byte
}

// Clocked is a [Decoder] whose lines may have a logical (Lamport) clock. That orders several logs better than time
// stamps.
type Clocked interface {
	// Clock returns the clock of the line that was decoded last; ok is false if it has none.
	Clock() (n int64, ok bool)
}

// Declaring is a [Decoder] whose traces have a header about the whole cluster. Declared returns it in a form that is
// equal for all files of a cluster, or "".
type Declaring interface {
	Declared() string
}
