package ingest

import (
	"bytes"
	"unicode"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// Stamp is the time that a line says it was written.
type Stamp struct {
	Time  int64 // nanoseconds since 1970, by the writer's clock; UTC if the stamp has no zone
	Grain int64 // the smallest difference that the stamp can show, in nanoseconds
}

// Stamps reads the time stamps of one source. It knows ISO 8601 and similar formats, Unix time in any unit, and
// syslog, klog and Redis, whose missing year becomes 1970. It looks first where the previous line had its stamp.
type Stamps struct {
	at     int  // where the last one began
	before byte // the byte in front of it, such as a quotation mark
	form   form

	day  [10]byte // the last date that was read, and its midnight
	days int64

	year, month int64 // of the last line of Redis; the year is 0 if none has shown it

	second  [19]byte `state:"-"` // the last date and time that were read, without the fraction
	seconds int64    `state:"-"` // the same since 1970; 0 if there was none
}

// form is a way to write a time. It is a number and not a function, so that it can be saved with a state.
type form uint8

const (
	noForm form = iota
	datedForm
	epochForm
	syslogForm
	klogForm
	redisForm
)

// readers return false if line[at:] does not begin with a time in their form.
var readers = [...]func(s *Stamps, line []byte, at int) (Stamp, bool){
	datedForm: dated, epochForm: epoch, syslogForm: syslog, klogForm: klog, redisForm: redis,
}

// Read finds the stamp of a line.
func (s *Stamps) Read(line []byte) (Stamp, bool) {
	if s.form != noForm && s.at < len(line) && (s.at == 0 || line[s.at-1] == s.before) {
		if stamp, ok := readers[s.form](s, line, s.at); ok {
			return stamp, true
		}
	}
	if at := s.shifted(line); at > 0 {
		if stamp, ok := dated(s, line, at); ok {
			s.at, s.form, s.before = at, datedForm, '"'
			return stamp, true
		}
	}
	return s.search(line)
}

// timeOf is the time of [Stamps.Read], for the lines of a busy log. Nearly all are in the second of the line before, and need no call.
func (s *Stamps) timeOf(line []byte) int64 {
	const second, withFraction = 19, 28 // bytes
	if at := s.at; s.form == datedForm && at+withFraction < len(line) && s.seconds != 0 {
		isInPlace := at == 0 || line[at-1] == s.before
		if !isInPlace && s.before == '"' {
			at = s.shifted(line)
			isInPlace = at > 0
		}
		text := (*[withFraction]byte)(line[at:])
		value, places := shape.FewDigits(text[second+1:])
		if isInPlace && sameSecond((*[second]byte)(text[:]), &s.second) && text[second] == '.' && text[second+1+places] == 'Z' {
			s.at = at
			return s.seconds*1e9 + value*10
		}
	}
	stamp, _ := s.Read(line)
	return stamp.Time
}

// Of returns the time of a record: that of its line, or else that of its wrapper.
func (s *Stamps) Of(rec *Record) (Stamp, bool) {
	stamp, ok := s.Read(rec.Data)
	if !ok && rec.Time != 0 && len(rec.Data) > 0 && rec.Data[0] == '{' { // text has it in front, unless it continues a line
		return Stamp{rec.Time, 1e6}, true
	}
	return stamp, ok
}

// stampKeys are the JSON keys that may hold a time. "time" comes last, because it may also be a duration.
var stampKeys = [][]byte{[]byte(`"ts":`), []byte(`"@timestamp":`), []byte(`"timestamp":`), []byte(`"time":`)}

// searched is how much of the beginning of a line is searched for a date.
const searched = 256

func (s *Stamps) search(line []byte) (Stamp, bool) {
	if len(line) == 0 {
		return Stamp{}, false
	}
	if rest, ok := bytes.CutPrefix(line, []byte(`{"time":`)); ok { // as the hooks write it; a command further on may have a "timestamp" of its own
		if stamp, ok := s.try(line, len(line)-len(bytes.TrimLeft(rest, " ")), epochForm); ok {
			return stamp, true
		}
	}
	if line[0] == '{' {
		for _, key := range stampKeys {
			at := endOfKey(line, key)
			if at < 0 {
				continue
			}
			for at < len(line) && (line[at] == ' ' || line[at] == '"') {
				at++
			}
			if stamp, ok := s.try(line, at, datedForm, epochForm); ok {
				return stamp, true
			}
		}
	}
	if stamp, ok := s.try(line, 0, syslogForm, klogForm); ok {
		return stamp, true
	}
	if bytes.HasPrefix(line, []byte("LIBRAFT ")) || bytes.HasPrefix(line, []byte("LIBDQLITE ")) { // "LIBRAFT   1798241547652036505 src/start.c"
		_, rest, _ := bytes.Cut(line, []byte(" "))
		if stamp, ok := s.try(line, len(line)-len(bytes.TrimLeft(rest, " ")), epochForm); ok {
			return stamp, true
		}
	}
	if at := shape.RedisProcess(line); at > 0 {
		if stamp, ok := s.try(line, at, redisForm); ok {
			return stamp, true
		}
	}
	if bytes.IndexByte(line, ':') < 0 { // the other forms have a time of day
		return Stamp{}, false
	}
	head := line[:min(len(line), searched)]
	// Look for a date anywhere near the start: four digits and a separator, as in "2026-".
	for at := 4; at < len(head); at++ {
		if c := head[at]; dateMark(c) && (at == 4 || !digit(head[at-5])) {
			if stamp, ok := s.try(line, at-4, datedForm); ok {
				return stamp, true
			}
		}
	}
	// Last, try each capitalised word: "Dec  1" or "I1201" may follow a prefix.
	for at := 1; at < min(len(head), longestPrefix) && head[0] != '{'; at++ {
		if head[at]-'A' < 26 && (head[at-1] == ' ' || head[at-1] == ':') {
			if stamp, ok := s.try(line, at, syslogForm, klogForm); ok {
				return stamp, true
			}
		}
	}
	return Stamp{}, false
}

// shifted returns where the time of zap begins if that is one byte from the last one, or else 0. Its level comes first, and
// has four or five letters.
func (s *Stamps) shifted(line []byte) int {
	const key = `"ts":"`
	for _, at := range [...]int{s.at - 1, s.at + 1} {
		if at >= len(key) && at < len(line) && string(line[at-len(key):at]) == key && line[0] == '{' {
			return at
		}
	}
	return 0
}

// endOfKey returns the place after the first occurrence of a key and its colon, or -1. It hops to each last letter of the key,
// because [bytes.Index] would stop at every quotation mark.
func endOfKey(line, key []byte) int {
	tail := key[len(key)-len(`s":`):]
	for end := 0; ; {
		at := bytes.Index(line[end:], tail)
		if at < 0 {
			return -1
		}
		if end += at + len(tail); bytes.HasSuffix(line[:end], key) {
			return end
		}
	}
}

// longestPrefix is how much may come before a stamp without a year, such as the name of a container.
const longestPrefix = 80

// try reads a stamp at a place in one of several forms and remembers which it was.
func (s *Stamps) try(line []byte, at int, forms ...form) (Stamp, bool) {
	for _, f := range forms {
		if stamp, ok := readers[f](s, line, at); ok {
			s.at, s.form = at, f
			if at > 0 {
				s.before = line[at-1]
			}
			return stamp, true
		}
	}
	return Stamp{}, false
}

func dateMark(c byte) bool { return c == '-' || c == '/' || c == '.' }

func digit(c byte) bool { return c-'0' <= 9 }

// number reads exactly n digits.
func number(text []byte, at, n int) (v int64, ok bool) {
	if at+n > len(text) {
		return 0, false
	}
	for _, c := range text[at : at+n] {
		if !digit(c) {
			return 0, false
		}
		v = v*10 + int64(c-'0')
	}
	return v, true
}

// dated reads 2026-12-01T05:17:20.503Z: the date with - or / or dots, a blank in place of
// the T, fractions of any length behind . or a comma, a zone or none.
func dated(s *Stamps, line []byte, at int) (Stamp, bool) {
	if at+19 > len(line) {
		return Stamp{}, false
	}
	if s.seconds != 0 && sameSecond((*[19]byte)(line[at:]), &s.second) {
		return withFraction(s.seconds, line, at+19), true
	}
	if text := line[at : at+10]; [10]byte(text) != s.day {
		if text[4] != text[7] || !dateMark(text[4]) {
			return Stamp{}, false
		}
		year, ok := number(text, 0, 4)
		month, ok2 := number(text, 5, 2)
		day, ok3 := number(text, 8, 2)
		if !ok || !ok2 || !ok3 || month < 1 || month > 12 || day < 1 || day > 31 || year < 1970 {
			return Stamp{}, false
		}
		s.days = daysOf(year, month, day)
		copy(s.day[:], text)
	}
	if c := line[at+10]; c != 'T' && c != ' ' && c != 't' && c != '_' && c != '|' {
		return Stamp{}, false
	}
	kibana := line[at+11] == '@' // 2026-12-01 @ 05:17:20
	if kibana {
		at += 2
	}
	seconds, ok := clock(line, at+11)
	if !ok {
		return Stamp{}, false
	}
	seconds += s.days * 86400
	if !kibana {
		s.second, s.seconds = [19]byte(line[at:]), seconds
	}
	return withFraction(seconds, line, at+19), true
}

// sameSecond is *a == *b without the call that the compiler makes of that.
func sameSecond(a, b *[19]byte) bool {
	return [8]byte(a[11:]) == [8]byte(b[11:]) && [8]byte(a[3:]) == [8]byte(b[3:]) && [4]byte(a[:]) == [4]byte(b[:])
}

// withFraction adds to seconds the fraction and the zone that follow them.
func withFraction(seconds int64, line []byte, at int) Stamp {
	nanos, grain, end := fraction(line, at)
	if end < len(line) && line[end] != 'Z' {
		seconds -= zone(line, end)
	}
	return Stamp{seconds*1e9 + nanos, grain}
}

// clock reads 05:17:20 as seconds.
func clock(line []byte, at int) (int64, bool) {
	if at+8 > len(line) {
		return 0, false
	}
	b := line[at : at+8 : at+8]
	h, m, sec := two(b[0], b[1]), two(b[3], b[4]), two(b[6], b[7])
	return h*3600 + m*60 + sec, b[2] == ':' && b[5] == ':' && h < 24 && m < 60 && sec <= 60
}

// two reads two digits. It returns 100 for anything else.
func two(a, b byte) int64 {
	a, b = a-'0', b-'0'
	if a > 9 || b > 9 {
		return 100
	}
	return int64(a)*10 + int64(b)
}

// fraction reads the fraction of a second, if there is one.
func fraction(line []byte, at int) (nanos, grain int64, end int) {
	grain = 1e9
	if at+1 >= len(line) || line[at] != '.' && line[at] != ',' || !digit(line[at+1]) {
		return 0, grain, at
	}
	digits, places := line[at+1:], 0
	if value, n := shape.FewDigits(digits); n > 0 {
		return value * 10, grains[n], at + 1 + n
	}
	for _, c := range digits[:min(len(digits), 9)] {
		if !digit(c) {
			break
		}
		nanos = nanos*10 + int64(c-'0')
		places++
	}
	for end = at + 1 + places; places == 9 && end < len(line) && digit(line[end]); {
		end++
	}
	return nanos * grains[places], grains[places], end
}

// grains is the resolution in nanoseconds, by number of decimal places.
var grains = [...]int64{1e9, 1e8, 1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1}

// zone converts +01:00, +0100 or +01 to seconds. A space may come first.
func zone(line []byte, at int) int64 {
	if at+1 < len(line) && line[at] == ' ' && (line[at+1] == '+' || line[at+1] == '-') {
		at++
	}
	if at >= len(line) || line[at] != '+' && line[at] != '-' {
		return 0
	}
	sign := int64(1)
	if line[at] == '-' {
		sign = -1
	}
	h, ok := number(line, at+1, 2)
	if !ok || h > 14 {
		return 0
	}
	at += 3
	if at < len(line) && line[at] == ':' {
		at++
	}
	m, ok := number(line, at, 2)
	if !ok || m > 59 {
		m = 0
	}
	return sign * (h*3600 + m*60)
}

// daysOf is the number of days from 1970-01-01 to a date.
func daysOf(year, month, day int64) int64 {
	// Start the year in March, so that the leap day comes last. (153*m+2)/5 is then the number of days before month m.
	if month <= 2 {
		year, month = year-1, month+12
	}
	return 365*year + year/4 - year/100 + year/400 + (153*(month-3)+2)/5 + day - 719469
}

// epoch reads Unix time. The number of digits gives the unit.
func epoch(_ *Stamps, line []byte, at int) (Stamp, bool) {
	from, v := at, int64(0)
	for ; at < len(line) && digit(line[at]) && at-from < 19; at++ {
		v = v*10 + int64(line[at]-'0')
	}
	if at < len(line) && digit(line[at]) {
		return Stamp{}, false
	}
	switch at - from {
	case 10:
		nanos, grain, _ := fraction(line, at)
		return Stamp{v*1e9 + nanos, grain}, true
	case 13:
		return Stamp{v * 1e6, 1e6}, true
	case 16:
		return Stamp{v * 1e3, 1e3}, true
	case 19:
		return Stamp{v, 1}, v > 0
	}
	return Stamp{}, false
}

const months = "JanFebMarAprMayJunJulAugSepOctNovDec"

// syslog reads Dec  1 05:17:20.
func syslog(_ *Stamps, line []byte, at int) (Stamp, bool) {
	if at+15 > len(line) || line[at+3] != ' ' || line[at+6] != ' ' {
		return Stamp{}, false
	}
	month := bytes.Index([]byte(months), line[at:at+3])
	day, ok := number(line, at+4, 2)
	if line[at+4] == ' ' {
		day, ok = number(line, at+5, 1)
	}
	seconds, ok2 := clock(line, at+7)
	if month < 0 || month%3 != 0 || !ok || !ok2 {
		return Stamp{}, false
	}
	nanos, grain, _ := fraction(line, at+15)
	return Stamp{timeOn(noYear, int64(month/3+1), day, seconds*1e9+nanos), grain}, true
}

// klog reads I1201 05:17:20.123456, and with the year as CockroachDB writes it, I261201 05:17:20.123456.
func klog(_ *Stamps, line []byte, at int) (Stamp, bool) {
	if at+14 > len(line) || bytes.IndexByte([]byte("IWEFD"), line[at]) < 0 {
		return Stamp{}, false
	}
	year := int64(noYear)
	if y, ok := number(line, at+1, 2); ok && line[at+5] != ' ' && line[at+7] == ' ' {
		year = 2000 + y
		at += 2
	}
	if line[at+5] != ' ' {
		return Stamp{}, false
	}
	month, ok := number(line, at+1, 2)
	day, ok2 := number(line, at+3, 2)
	seconds, ok3 := clock(line, at+6)
	if !ok || !ok2 || !ok3 || month < 1 || month > 12 {
		return Stamp{}, false
	}
	nanos, grain, _ := fraction(line, at+14)
	return Stamp{timeOn(year, month, day, seconds*1e9+nanos), grain}, true
}

// redis reads 01 Dec 2026 05:17:20.503. Redis before 5.0 leaves out the year. So did RedisRaft in 2020, between the lines of a
// Redis that has it: such a line gets its year from those before it.
func redis(s *Stamps, line []byte, at int) (Stamp, bool) {
	if at+15 > len(line) || line[at+2] != ' ' || line[at+6] != ' ' {
		return Stamp{}, false
	}
	day, ok := number(line, at, 2)
	name := bytes.Index([]byte(months), line[at+3:at+6])
	year, hasYear := number(line, at+7, 4)
	if at += len("01 Dec "); hasYear {
		at += len("2026 ")
	}
	seconds, ok2 := clock(line, at)
	if name < 0 || name%3 != 0 || !ok || !ok2 {
		return Stamp{}, false
	}
	month := int64(name/3 + 1)
	if !hasYear {
		if year = s.year; year != 0 && s.month == 12 && month == 1 {
			year++
		}
	}
	s.year, s.month = year, month
	nanos, grain, _ := fraction(line, at+8)
	return Stamp{timeOn(max(year, noYear), month, day, seconds*1e9+nanos), grain}, true
}

// Logged is [Stamps.Of] for a line that may be no line of the log, but a heading or a remark that says when the log was
// collected. Such a line has its time in a new place, and either words before it or none behind it.
func (s *Stamps) Logged(rec *Record) (Stamp, bool) {
	at, known := s.at, s.form != noForm
	stamp, ok := s.Of(rec)
	line := rec.Data
	if !ok || line[0] == '{' || s.at >= len(line) || bytes.HasPrefix(line, []byte(`    {"`)) { // Consul indents its JSON too
		return stamp, ok
	}
	const longestTime = len("2026-03-01T10:00:00.000000000+00:00")
	if rest := line[s.at:]; len(rest) <= longestTime && !bytes.ContainsFunc(rest[min(len(rest), len("Mar")):], unicode.IsLower) {
		return Stamp{}, false
	}
	if lead := line[:s.at]; (!known || s.at != at) && hasWords(lead) {
		return Stamp{}, false
	}
	return stamp, true
}

// hasWords reports whether the text before a time has a word in lower case and a blank, as prose has and a logger has not.
func hasWords(lead []byte) bool {
	return bytes.ContainsRune(lead, ' ') && bytes.ContainsFunc(lead, unicode.IsLower)
}
