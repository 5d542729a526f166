package hunt

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/replay"
)

// shortRun is after how many election timeouts a run on the virtual clock begins no further scene.
const shortRun = 20

// explore is the run that alternates scenes with random faults.
func (r *run) explore() {
	started := r.now()
	if r.timeout == 0 {
		r.measureTimeout()
	}
	end := r.now() + r.timeouts(shortRun)
	if !r.virtual {
		r.length = cmp.Or(r.For, max(defaultLength, r.timeouts(defaultTimeouts).Round(time.Second)))
		end = started + r.length
		r.due = end
	}
	for r.hasTime() && r.now() < end && (!r.virtual || time.Since(r.began) < r.length) {
		switch r.Faults {
		case Partitions:
			r.partitionAtRandom()
		case Random:
			r.recover()
			r.readBack()
			r.playRandomFaults(6)
		default:
			r.playScene(r.nextScene())
			r.playRandomFaults(1.5)
		}
	}
	if r.PowerLoss && r.isFirst() {
		r.provokeLoss()
	}
	r.finish()
}

// nextScene chooses among the scenes that fit the cluster. It prefers those that were played least, and of them those with
// situations that have not occurred. One that was given up soon gets a second try.
func (r *run) nextScene() (best *scene) {
	lowest := math.Inf(1)
	for i, s := range scenes {
		if s.fits != nil && !s.fits(r) {
			continue
		}
		r.completed.add(counts{s.name: 0})
		turn := r.rand.Float64()
		if r.firstScene > 0 {
			turn = float64((i+r.firstScene)%len(scenes)) / float64(len(scenes))
		}
		rank := float64(r.completed[s.name]) + 0.6*float64(r.givenUp[s.name]) + turn/2
		isMissing := func(situation replay.Situation) bool {
			return situation.Count == 0 && slices.Contains(s.causes, situation.Name)
		}
		if slices.ContainsFunc(r.situations, isMissing) {
			rank -= 0.25
		}
		if rank < lowest {
			best, lowest = s, rank
		}
	}
	return best
}

// playScene plays a scene. It begins with a whole network, a leader that all follow, and no client at work.
func (r *run) playScene(sc *scene) {
	r.recover()
	r.restoreVoters()
	r.readBack()
	key := r.newKey()
	r.do(r.leader, key, write)
	if r.sleep(0.3); !r.hasTime() { // until the followers know that it is committed
		return
	}
	s := &stage{run: r, first: r.leader, firstTerm: r.term, others: r.besides(r.leader), register: key, mark: r.count}
	r.doing = sc.name
	r.note("scene %s, while %s leads term %d", sc.name, s.first, s.firstTerm)
	sc.play(s)
	r.flush()
	switch {
	case !r.hasTime():
	case s.missed == "":
		r.completed.add(counts{sc.name: 1})
	default:
		r.note("give up the scene: %s did not come", s.missed)
		r.givenUp.add(counts{sc.name: 1})
	}
}

// besides returns all servers but some, in a random order.
func (r *run) besides(some ...string) []string {
	names := slices.DeleteFunc(slices.Clone(r.names), func(name string) bool { return slices.Contains(some, name) })
	r.rand.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names
}
