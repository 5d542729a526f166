package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/metrics"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/report"
)

// A poll is --follow for a running cluster. It prints a report only if that says something else than the one before.
type poll struct {
	*checkRun
	*source.Poll
	options check.Options
	series  *metrics.Polled // nil if no metrics are served
	said    string          // the gist of the last outcome
	blind   bool            // that could not decide
	office  office
}

// followMembers asks a cluster at intervals, until it is interrupted. Only a failure of the first time ends it.
func (r *checkRun) followMembers(target *source.Poll, o check.Options) error {
	if r.state != "" {
		return exit{2, errors.New("--state is for files; a running cluster is asked anew each time")}
	}
	r.endless = true
	ctx := r.interrupt.listen()
	p := &poll{checkRun: r, Poll: target, options: o}
	return r.withOutputs(func() error {
		if r.metrics != nil {
			p.series = r.metrics.Polled(p.Name)
		}
		for first, ticks := true, time.Tick(p.Every); ; first = false {
			result, failed := p.ask(ctx)
			switch {
			case ctx.Err() != nil:
				return nil
			case failed != nil && first:
				return failure(failed)
			case first:
				p.announce(check.Following, fmt.Sprintf("asking %s every %v", p.Name, p.Every))
			}
			if err := p.take(result, failed); err != nil {
				return err
			}
			select {
			case <-ctx.Done():
				return nil
			case <-ticks:
			}
		}
	})
}

func (p *poll) ask(ctx context.Context) (check.Result, error) {
	batch, done, err := gather(ctx, []string{p.Address}, source.Settings{Poll: p.Poll}, p.options)
	if err != nil {
		return check.Result{}, err
	}
	defer done()
	for results, err := range batch.Run(ctx, func(check.Pass) {}) {
		if err != nil {
			return check.Result{}, err
		}
		return results[0], nil
	}
	return check.Result{}, errors.New("there is no answer to check")
}

// take passes one outcome on to the metrics, the events and the outputs.
func (p *poll) take(result check.Result, failed error) error {
	blind := failed != nil || report.ExitCode(result.Report.Summary.Verdict) > 1
	if failed == nil {
		p.followLeader(result.Report)
	}
	if p.series != nil {
		p.series.Count(result.Report, blind)
	}
	wasBlind, said := p.blind, p.said
	p.blind, p.said = blind, gist(result.Report, failed)
	switch {
	case failed != nil && p.said != said:
		p.announce(check.NotChecked, failed.Error())
		p.announce(check.HealthChanged, "The health of the cluster is unknown, because it could not be asked")
	case blind && !wasBlind:
		p.announce(check.NotChecked, "the answers of "+p.Name+" do not show whether its members agree")
	case !blind && wasBlind:
		p.announce(check.Checked, p.Name+" is checked again")
	}
	if failed != nil || p.said == said {
		return nil
	}
	return p.conclude(result, false)
}

func (p *poll) followLeader(r *report.Report) {
	leader, known := r.Status.Leader()
	if !known {
		return
	}
	event, changed := p.office.see(leader.Name, leader.Term, time.Now())
	if !changed {
		return
	}
	p.emit(event)
	if p.series != nil {
		p.series.Lead(leader.Name, p.office.Leadership)
	}
}

func (p *poll) announce(kind check.EventKind, text string) {
	p.emit(check.Event{Kind: kind, Text: text, Time: time.Now()})
}

func (p *poll) emit(e check.Event) {
	p.inform(report.Plain(e.Text))
	p.writeEvent(p.Name, e)
}

// gist returns a text that changes exactly if an outcome is worth printing.
func gist(r *report.Report, failed error) string {
	if failed != nil {
		return "no answer"
	}
	text := fmt.Sprint(r.Summary.Verdict) + "\n" + r.Health.Situation()
	for _, f := range r.Findings {
		text += "\n" + f.Message
	}
	return text
}
