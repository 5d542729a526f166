package kraftcheck

// Event is a line of Kafka's quorum, also for a mapping with `decoded: true`. A key is left out if the line does
// not show it. Servers are numbers, and -1 is none. spec/formal/kraft.md explains the keys to users.
type Event struct {
	Action  string   `json:"action"`
	Server  int      `json:"server"`
	Version int      `json:"version,omitempty"` // 3 or 4
	Founder *int     `json:"founder,omitempty"` // the server again, if it starts in epoch 0 as a voter
	From    *State   `json:"from,omitempty"`
	To      *State   `json:"to,omitempty"`
	Request *Request `json:"request,omitempty"`
	Voters  []int    `json:"voters,omitempty"`

	Source       Source `json:"-"`
	VotersOffset uint64 `json:"-"` // of the latest record of voters that the server has logged
}

// State is one side of a transition.
type State struct {
	Role     string `json:"role"`
	Epoch    uint64 `json:"epoch"`
	Leader   *int   `json:"leader,omitempty"`
	VotedFor *int   `json:"votedFor,omitempty"`
}

// Request asks for a vote or a pre-vote.
type Request struct {
	Candidate int    `json:"candidate"`
	Epoch     uint64 `json:"epoch"`
	LastEpoch uint64 `json:"lastEpoch"`
	EndOffset uint64 `json:"endOffset"`
	PreVote   bool   `json:"preVote"`
}
