package find

import "github.com/tracecheck/tracecheck/check/internal/decode"

// BeginsAsClient reports whether the file is recognised only because it quotes an error of some system. The kubelet's log
// does that with "etcdserver: request timed out".
func (f File) BeginsAsClient() bool {
	isServer := func(a *decode.Choice) bool { return a != nil && !decode.Quoted(a) }
	for _, p := range f.parts {
		if isServer(f.adapterOf(p)) {
			return false
		}
	}
	return f.err == nil && (len(f.parts) > 0 || f.adapter != nil) && !isServer(f.adapter) && f.Recognised()
}

// IsOfClient is [File.BeginsAsClient] for the whole file, which it reads.
func (f File) IsOfClient() bool {
	if !f.BeginsAsClient() {
		return false
	}
	src, err := f.Open(0)
	if err != nil {
		return false // its job reports the error
	}
	defer src.Close()
	return decode.LacksServerLines(src)
}
