package report

// partitionsDocument is how Kafka's partitions and brokers stand. Its keys follow the names of Kafka's own metrics.
type partitionsDocument struct {
	Total           int      `json:"total"`
	Offline         int      `json:"offline"`
	UnderReplicated int      `json:"underReplicated"`
	UnderMinIsr     int      `json:"underMinIsr"`
	Brokers         int      `json:"brokers"`
	Fenced          int      `json:"fencedBrokers"`
	FailedDirectory int      `json:"brokersWithOfflineLogDirectory"`
	Steps           []string `json:"steps,omitempty"`
}

func (r *Report) partitionsDocument() *partitionsDocument {
	c := r.Census
	if c == nil {
		return nil
	}
	return &partitionsDocument{
		Total: c.Partitions, Offline: c.Offline.Count, UnderReplicated: c.UnderReplicated.Count, UnderMinIsr: c.BelowMinimum.Count,
		Brokers: c.Brokers, Fenced: len(c.Fenced), FailedDirectory: len(c.FailedDirectory), Steps: c.Steps,
	}
}
