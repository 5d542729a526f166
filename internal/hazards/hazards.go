// Package hazards lists the names of the hazards, which reports show and --skip takes. Package replay knows what each means.
package hazards

// Names are those of all hazards.
var Names = []string{
	"forgotten-term", "outdated-configuration", "commit-past-request", "candidate-again", "missed-voters", "commit-before-flush",
}
