package ask

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/ingest/protobuf"
)

// etcd is one round of questions. It keeps the answers as etcdctl prints them.
type etcd struct {
	*session
	tokens     map[string]string // by host
	leaderless map[string]bool   // by host, as it was before the login
	revisions  map[*member]uint64
	statuses   map[*member]object
}

func askEtcd(s *session) error {
	s.samples = nil
	e := &etcd{s, map[string]string{}, map[string]bool{}, map[*member]uint64{}, map[*member]object{}}
	if err := e.findMembers(); err != nil {
		return err
	}
	if err := s.catchUp(e.stand); err != nil {
		return err
	}
	e.askAboutPeers()
	learners := slices.DeleteFunc(slices.Clone(s.members), func(m *member) bool { return !m.Learner || !m.Named })
	s.members = slices.DeleteFunc(s.members, func(m *member) bool { return m.Learner })
	if err := e.compareVoters(); err != nil || len(learners) == 0 || len(s.rows) > 0 {
		return err
	}
	if s.survey.Leader == "" { // no voter has given a token for them
		return nil
	}
	s.members = append(s.members, learners...) // they give no hash, so it takes all keys to compare them
	return e.readData([]*table{{name: "keys", read: e.readKeys}}, e.stand)
}

func (e *etcd) compareVoters() error {
	for range 2 { // one sample proves little
		if err := e.sampleStatus(); err != nil {
			return err
		}
	}
	if err := e.compareKeys(); err != nil {
		return err
	}
	if len(e.members) < 2 || len(e.rows) > 0 {
		return nil // nothing can be compared, or the keys have settled it
	}
	return e.compareAccounts()
}

// compareKeys reads the keys only if their hashes leave a doubt.
func (e *etcd) compareKeys() error {
	equal, err := e.sampleHashes()
	if err != nil || equal && e.Judge(e.answers()) != Broken {
		return err
	}
	e.tell("the hashes do not show that the members agree; reading their keys")
	return e.readData([]*table{{name: "keys", read: e.readKeys}}, e.stand)
}

// A header says who has answered.
type header struct {
	Cluster  uint64 `json:"cluster_id"`
	Member   uint64 `json:"member_id"`
	Revision uint64 `json:"revision"`
}

func headerOf(answer message) header {
	h, _ := parseMessage([]byte(answer.text(1))) // a broken one names no member
	return header{h.numbers[1], h.numbers[2], h.numbers[3]}
}

func hexID(id uint64) string { return strconv.FormatUint(id, 16) }

// isServer asks without a login. Even a named host is asked so first, or a port that expects TLS would get the password without.
func (e *etcd) isServer(host string) (bool, error) {
	status, err := e.call(host, "", "Maintenance/Status", nil, cheap)
	if err != nil {
		return strings.Contains(err.Error(), "etcdserver: "), err
	}
	return headerOf(status).Member != 0, nil
}

// callAt asks whoever answers at a host. It logs in before the first question, and once more if the token has expired.
func (e *etcd) callAt(host, method string, question []byte, timeout time.Duration) (answer message, err error) {
	if err := e.vet(host, e.isServer); err != nil {
		return answer, err
	}
	for range 2 {
		if _, known := e.tokens[host]; !known && e.login.user != "" {
			if e.tokens[host], err = e.logIn(host); err != nil {
				delete(e.tokens, host)
				return answer, err
			}
		}
		if answer, err = e.call(host, e.tokens[host], method, question, timeout); !errors.Is(err, errOldToken) {
			break
		}
		delete(e.tokens, host)
	}
	if errors.Is(err, errRefused) && e.leaderless[host] {
		err = errNoLeader
	}
	return answer, err
}

// logIn returns a token, or "" if a host can give none. A login goes through the Raft log, so it needs a leader and a voter.
func (e *etcd) logIn(host string) (string, error) {
	if status, err := e.call(host, "", "Maintenance/Status", nil, cheap); err == nil {
		e.leaderless[host] = status.numbers[leaderField] == 0
	} else {
		e.leaderless[host] = strings.Contains(e.metrics(host), "etcd_server_has_leader 0")
	}
	if e.leaderless[host] {
		return "", nil
	}
	answer, err := e.call(host, "", "Auth/Authenticate", withText(withText(nil, 1, e.login.user), 2, e.login.password), cheap)
	switch {
	case errors.Is(err, errLearner):
		return cmp.Or(slices.Sorted(maps.Values(e.tokens))...), nil // it knows those of the voters
	case errors.Is(err, errNoAuth):
		return "", nil
	}
	return answer.text(2), err
}

// ask asks a member, and makes sure that the answer is its own.
func (e *etcd) ask(m *member, method string, question []byte, timeout time.Duration) (message, error) {
	answer, err := e.callAt(m.Host, method, question, timeout)
	if err == nil && hexID(headerOf(answer).Member) != m.id {
		err = fmt.Errorf("%s: %w", m.Host, errOtherMember)
	}
	return answer, err
}

// leaderField is where a status has the id of the leader.
const leaderField = 4

func (e *etcd) stand(m *member) (position, error) {
	const version, size, leader, committed, term, applied, alarms = 2, 3, leaderField, 5, 6, 7, 8
	status, err := e.ask(m, "Maintenance/Status", nil, cheap)
	if err != nil {
		return position{}, err
	}
	h, n := headerOf(status), status.numbers
	m.Leads, m.Term, m.Alarms = n[leader] == h.Member, n[term], nil
	m.State, m.Size = stateOf(n[leader] == 0), n[size]
	for _, other := range e.met {
		// A learner never campaigns, so it names its last leader for ever.
		if other.id == hexID(n[leader]) && !m.Learner && (m.Leads || e.survey.Leader != other.Name) {
			e.survey.Leader, e.survey.Witness = other.Name, m.Name
		}
	}
	for _, alarm := range status.texts(alarms) {
		m.Alarms = append(m.Alarms, e.quote(alarm))
	}
	e.revisions[m] = h.Revision
	e.statuses[m] = object{"Endpoint": m.Host, "Status": object{
		"header": h, "version": status.text(version), "leader": n[leader], "raftTerm": n[term], "raftAppliedIndex": n[applied], "errors": m.Alarms,
	}}
	return position{committed: n[committed], applied: cmp.Or(n[applied], n[committed])}, nil // before 3.4 it shows only the one
}

// sample keeps the answers of all members, as those of one command.
func (e *etcd) sample(answers map[*member]object) {
	var all []object
	for _, m := range e.members {
		all = append(all, answers[m])
	}
	if all != nil {
		e.samples = append(e.samples, encode(all))
	}
}

func (e *etcd) sampleStatus() error {
	err := e.each(func(m *member) error {
		if _, err := e.stand(m); err != nil {
			return err
		}
		list, err := e.ask(m, "Cluster/MemberList", nil, cheap)
		if err == nil {
			e.samples = append(e.samples, encode(object{"header": headerOf(list), "members": membersOf(list)}))
		}
		return err
	})
	e.sample(e.statuses)
	return err
}

// hashes is one hash of each member.
type hashes struct {
	answers           map[*member]object
	sums, compactions map[uint64]bool
	tooLate           bool // a member has compacted the revision
}

// hashesAt asks one member after the other for its hash at a revision; 0 is its latest.
func (e *etcd) hashesAt(revision uint64) (h hashes, err error) {
	h = hashes{answers: map[*member]object{}, sums: map[uint64]bool{}, compactions: map[uint64]bool{}}
	err = e.each(func(m *member) error {
		if h.tooLate {
			return nil
		}
		if e.isSlow() {
			e.tell("asking %s for the hash of its keys", m.Name)
		}
		answer, err := e.ask(m, "Maintenance/HashKV", withNumber(nil, 1, revision), costly)
		if h.tooLate = errors.Is(err, errCompacted); h.tooLate {
			return nil
		} else if err != nil {
			return err
		}
		own, sum, compacted := headerOf(answer), answer.numbers[2], max(int64(answer.numbers[3]), 0)
		h.sums[sum], h.compactions[uint64(compacted)] = true, true
		h.answers[m] = object{"Endpoint": m.Host, "HashKV": object{"header": own, "hash": sum, "compact_revision": compacted, "hash_revision": cmp.Or(revision, own.Revision)}}
		return nil
	})
	return h, err
}

// commonHashes asks for the hashes at the latest revision that all members have reached.
func (e *etcd) commonHashes() (h hashes, revision uint64, err error) {
	clear(e.revisions)
	err = e.each(func(m *member) error {
		_, err := e.stand(m)
		return err
	})
	reached := slices.Sorted(maps.Values(e.revisions))
	if err != nil || len(reached) < 2 {
		return h, 0, err
	}
	revision = reached[0]
	if h, err = e.hashesAt(revision); h.tooLate && revision == reached[len(reached)-1] {
		revision = 0 // an idle member may refuse its latest revision by number, once that is compacted
		h, err = e.hashesAt(revision)
	}
	return h, revision, err
}

// sampleHashes reports whether the hashes are equal. If not, it asks for them twice.
func (e *etcd) sampleHashes() (equal bool, err error) {
	const attempts = 3 // a compaction between two members spoils one
	var h hashes
	var revision uint64
	for range attempts {
		if h, revision, err = e.commonHashes(); err != nil || len(e.members) < 2 {
			return true, err
		}
		if !h.tooLate && len(h.compactions) == 1 {
			break
		}
		e.sleep(Beat / 2)
	}
	if h.tooLate {
		return false, nil
	}
	if e.sample(h.answers); len(h.sums) == 1 {
		return true, nil
	}
	e.sleep(Beat)
	if h, err = e.hashesAt(revision); err == nil && !h.tooLate {
		e.sample(h.answers)
	}
	return false, err
}

// readKeys reads a member's own keys, in pages of a few megabytes.
func (e *etcd) readKeys(m *member, row rowFunc) error {
	const key, end, limit, serializable, kvs, more = 1, 2, 3, 7, 2, 3
	const pageBytes, mostKeys = 4 << 20, 20_000
	for from, keys := "\x00", 64; ; {
		question := withNumber(withNumber(withText(withText(nil, key, from), end, "\x00"), limit, uint64(keys)), serializable, 1)
		page, err := e.ask(m, "KV/Range", question, costly)
		if err != nil {
			return err
		}
		size, before := 1, from
		for _, kv := range page.bytes[kvs] {
			name, written, contents := keyValue(kv)
			row(name, written, contents)
			from, size = name+"\x00", size+len(kv)
		}
		if page.numbers[more] == 0 {
			return nil
		}
		if from <= before {
			return errors.New("its pages of keys do not advance")
		}
		keys = max(1, min(2*keys, keys*pageBytes/size, mostKeys))
	}
}

// keyValue returns the value and the lease as the contents. Once a member has skipped a write, all its revisions are shifted.
func keyValue(kv []byte) (name string, written uint64, contents []byte) {
	var value []byte
	var lease uint64
	protobuf.Fields(kv, func(field int, v uint64, b []byte) {
		switch field {
		case 1:
			name = string(b)
		case 3:
			written = v
		case 5:
			value = b
		case 6:
			lease = v
		}
	})
	return name, written, append(binary.BigEndian.AppendUint64(nil, lease), value...)
}
