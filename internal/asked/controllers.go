package asked

// Package observer polls all controllers of a KRaft quorum in rounds, and writes their answers as text. The adapter kraftmetadata reads
// that text. This file defines the last line of a round, which sums up what each address has answered.

// Controllers begins the line that ends each round of answers of a KRaft quorum. A list of [Controller] follows, in JSON.
const Controllers = "Controllers:"

// WhyRound is the reason with which the adapter marks that line as ignored. The errors in the line come from our own client, so they
// must not be reported as the warnings of a server.
const WhyRound = "the answers of the controllers"

// Refused is the error of an address at which nothing listens.
const Refused = "connection refused"

// Controller is what one address of a KRaft quorum has answered.
type Controller struct {
	Address string `json:"address"`
	ID      int32  `json:"id"`               // -1 if it is unknown
	Named   bool   `json:"named,omitempty"`  // by the user, and not only by the cluster
	Broker  bool   `json:"broker,omitempty"` // it passes on what the leader says
	Error   string `json:"error,omitempty"`

	Epoch  int32 `json:"epoch"`
	Leader int32 `json:"leader"` // -1 if it knows none
	Leads  bool  `json:"leads,omitempty"`
}
