package observer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/tracecheck/tracecheck/internal/asked"
)

// This file runs one round of polling. It asks each controller of a KRaft quorum who leads, discovers further controllers in the answers,
// and chooses the leader from which the [Mirror] fetches the log. It also writes the answers as text, for the adapter kraftmetadata.

// answerTime is how long a controller may take to answer, with its login.
const answerTime = 5 * time.Second

// Views asks every controller at the same time, and then those that the answers list. Those that do not answer are left out; if
// none does that is an error.
func (q *Quorum) Views(ctx context.Context) ([]View, error) {
	q.asked = nil
	for done := 0; done < len(q.controllers); {
		next := q.controllers[done:]
		done = len(q.controllers)
		lacksAddresses := q.lacksAddresses()
		next = slices.DeleteFunc(slices.Clone(next), func(c *controller) bool { return !q.isWanted(c) })
		var all sync.WaitGroup
		for _, c := range next {
			all.Go(func() { c.poll(ctx, lacksAddresses) })
		}
		all.Wait()
		q.asked = append(q.asked, next...)
		for _, c := range next {
			q.learnFrom(c)
		}
	}
	q.chooseLeader()
	q.surveyPartitions(ctx)
	var views []View
	var failed []error
	for _, c := range q.wanted() {
		if failed = append(failed, c.err); c.err == nil {
			views = append(views, c.last)
		}
	}
	if len(views) == 0 {
		return nil, errors.Join(failed...)
	}
	return views, nil
}

// isWanted is false for a controller that only the cluster has listed, and that does not vote. Kafka goes on listing one that was removed.
func (q *Quorum) isWanted(c *controller) bool {
	isLeader := func(o *controller) bool { return o.err == nil && o.last.Leader == c.id }
	return c.named || q.voters == nil || slices.Contains(q.voters, c.id) || slices.ContainsFunc(q.controllers, isLeader)
}

func (q *Quorum) wanted() []*controller {
	return slices.DeleteFunc(slices.Clone(q.asked), func(c *controller) bool { return !q.isWanted(c) })
}

func (q *Quorum) lacksAddresses() bool {
	return slices.ContainsFunc(q.voters, func(id int32) bool {
		return !slices.ContainsFunc(q.controllers, func(c *controller) bool { return c.id == id })
	})
}

// poll asks a controller. One that has timed out is only probed in the background, so that it does not hold up the others.
func (c *controller) poll(ctx context.Context, forAddresses bool) {
	if c.probe != nil && !c.answersAgain(ctx) {
		return
	}
	limited, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	was, isNew := c.last, c.err != nil
	if isNew {
		c.requests, c.err = c.apiKeys(limited)
		c.isBroker = slices.Contains(c.requests, kmsg.Metadata)
	}
	if c.err == nil {
		c.last, c.err = c.view(limited)
	}
	if c.err != nil {
		switch {
		case limited.Err() == nil:
		case c.isBroker:
			// It waits for a leader to whom it can pass the request. Kafka answers in order, so that connection is blocked.
			c.last, c.err = View{Address: c.address, Leader: -1}, c.connect()
		default:
			c.err = fmt.Errorf("%s: no answer within %v", c.address, answerTime)
			c.startProbe(ctx)
		}
		return
	}
	if !c.last.Described || !was.Described || c.last.Epoch != was.Epoch {
		c.rises = 0
	} else if c.last.HighWatermark > was.HighWatermark {
		c.rises++
	}
	// An old controller logs an error for this request, so it is not repeated without a reason.
	if isNew || c.last.Leader != was.Leader || forAddresses && c.listed != nil {
		c.describeCluster(limited)
	}
}

func (c *controller) startProbe(ctx context.Context) {
	inTime := make(chan bool, 1)
	c.probe = inTime
	go func() {
		ctx, cancel := context.WithTimeout(ctx, answerTime)
		defer cancel()
		_, _ = c.apiKeys(ctx) // the next poll reports a refusal
		inTime <- ctx.Err() == nil
	}()
}

func (c *controller) answersAgain(ctx context.Context) (answers bool) {
	select {
	case answers = <-c.probe:
		if c.probe = nil; !answers {
			c.startProbe(ctx)
		}
	default:
	}
	return answers
}

// apiKeys returns the requests that the address serves.
func (c *controller) apiKeys(ctx context.Context) (keys []kmsg.Key, err error) {
	r := kmsg.NewPtrApiVersionsRequest()
	r.ClientSoftwareName, r.ClientSoftwareVersion = "tracecheck", "1"
	answer, err := c.ask(ctx, r)
	if err != nil {
		return nil, err
	}
	for _, k := range answer.(*kmsg.ApiVersionsResponse).ApiKeys {
		keys = append(keys, kmsg.Key(k.ApiKey))
	}
	return keys, nil
}

// describeCluster asks for the cluster's id and its registered controllers (KIP-919). That needs no leader. Before Kafka 3.7, or
// without the permission, they stay unknown.
func (c *controller) describeCluster(ctx context.Context) {
	if !slices.Contains(c.requests, kmsg.DescribeCluster) {
		return
	}
	const ofControllers = 2
	r := kmsg.NewPtrDescribeClusterRequest()
	if !c.isBroker {
		r.EndpointType = ofControllers
	}
	answer, err := c.ask(ctx, r)
	if d, ok := answer.(*kmsg.DescribeClusterResponse); err == nil && ok && d.ErrorCode == 0 {
		if c.cluster = d.ClusterID; !c.isBroker {
			c.listed = d.Brokers
		}
	}
}

func hostPort[Port int32 | uint16](host string, port Port) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// learnFrom adds the controllers that the answer of c names. It adds none if c is a broker, because the credentials that the user has
// given for a broker are not meant for the controllers.
func (q *Quorum) learnFrom(c *controller) {
	if c.err != nil {
		return
	}
	if q.cluster == "" {
		q.cluster = c.cluster
	}
	if c.cluster != "" && c.cluster != q.cluster {
		c.err = fmt.Errorf("%s: it is in cluster %s, and the others are in %s", c.address, c.cluster, q.cluster)
	}
	if c.err != nil || c.isBroker {
		return
	}
	for _, b := range c.listed {
		q.addListed(b.NodeID, hostPort(b.Host, b.Port))
	}
	if c.last.Described {
		c.id = c.last.Leader
	} else if c.last.endpoint != "" {
		q.addListed(c.last.Leader, c.last.endpoint)
	}
}

func (q *Quorum) addListed(id int32, address string) {
	const most = 64 // a quorum has five or so
	if len(q.controllers) < most {
		if c, err := q.add(address); err == nil { // otherwise the voter has no answer
			c.id = id
		}
	}
}

// chooseLeader picks whom to fetch from. A leader of an earlier epoch than before may be deposed without knowing it. It counts only
// once it is seen to commit.
func (q *Quorum) chooseLeader() {
	var best *controller
	for _, c := range q.wanted() {
		answersAsLeader := c.err == nil && !c.isBroker && c.last.Described // a broker only passes on the leader's answer
		isCurrent := c.last.Epoch >= q.epoch || c.rises >= 2
		if answersAsLeader && isCurrent && q.prefers(c, best) {
			best = c
		}
	}
	if q.leader = slices.Index(q.controllers, best); best == nil {
		return
	}
	if best.last.Epoch > q.epoch {
		for _, c := range q.controllers {
			c.rises = 0
		}
	}
	q.followed, q.epoch, q.voters = best, best.last.Epoch, nil
	for _, voter := range best.last.Voters {
		q.voters = append(q.voters, voter.ID)
	}
}

// prefers reports whether c is a better leader to fetch from than best, which may be nil.
func (q *Quorum) prefers(c, best *controller) bool {
	if best == nil {
		return true
	}
	keepsConnection := c.last.Epoch == best.last.Epoch && c == q.followed // a leader may have two addresses
	return c.last.Epoch > best.last.Epoch || keepsConnection
}

// answers returns the answers of the last round as text. Each leader is described once, even if it has two addresses, and the followed one comes last.
func (q *Quorum) answers() string {
	var text strings.Builder
	var all []asked.Controller
	var leaders []View
	if q.cluster != "" {
		fmt.Fprintf(&text, "ClusterId:              %s\n", q.cluster)
	}
	if q.leader >= 0 {
		leaders = append(leaders, q.followed.last)
	}
	for _, c := range q.wanted() {
		all = append(all, c.summary())
		isSame := func(v View) bool { return v.Leader == c.last.Leader && v.Epoch == c.last.Epoch }
		switch {
		case c.err != nil || c.last.Leader < 0:
		case !c.last.Described:
			text.WriteString(c.last.Status())
		case !slices.ContainsFunc(leaders, isSame):
			leaders = append(leaders, c.last)
		}
	}
	for _, v := range slices.Backward(leaders) {
		text.WriteString(v.Status() + v.Replication())
	}
	return text.String() + q.survey.news() + line(asked.Controllers, all)
}

func (c *controller) summary() asked.Controller {
	s := asked.Controller{Address: c.address, ID: c.id, Named: c.named, Broker: c.isBroker, Leader: -1}
	if c.err == nil {
		s.Leader, s.Epoch, s.Leads = c.last.Leader, max(c.last.Epoch, 0), c.last.Described && !c.isBroker
	} else if s.Error = strings.TrimPrefix(c.err.Error(), c.address+": "); strings.HasSuffix(s.Error, asked.Refused) {
		s.Error = asked.Refused
	}
	return s
}

// isCalm reports whether all have answered, and name one leader from whom all voters fetch.
func (q *Quorum) isCalm() bool {
	all := q.wanted()
	isNew := func(r Replica) bool { return r.LogEndOffset < 0 }
	return !slices.ContainsFunc(all, func(c *controller) bool {
		knowsNoLeader := c.last.Leader < 0 && !c.isBroker // a broker is no member of the quorum
		disagrees := c.last.Leader != all[0].last.Leader
		awaitsVoter := slices.ContainsFunc(c.last.Voters, isNew) // a leader learns a voter's offset from its first fetch
		return c.err != nil || knowsNoLeader || disagrees || awaitsVoter
	})
}

// refusedLogin returns the error of a controller that has refused the login, or nil.
func (q *Quorum) refusedLogin() error {
	for _, c := range q.controllers {
		for _, refusal := range []error{kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.ClusterAuthorizationFailed} {
			if c.named && errors.Is(c.err, refusal) {
				return fmt.Errorf("the login was rejected: %w", c.err)
			}
		}
	}
	return nil
}

// BehindBrokers reports whether only brokers were reached. They pass on the leader's description, and not the metadata log.
// controllers has the voters' addresses if that description names them.
func (q *Quorum) BehindBrokers() (controllers []string, is bool) {
	for _, c := range q.controllers {
		if c.err == nil && !c.isBroker {
			return nil, false
		}
		if is = is || c.isBroker; c.last.listeners != nil {
			controllers = c.last.listeners
		}
	}
	return controllers, is
}
