package find

import "github.com/tracecheck/tracecheck/check/internal/decode"

// beginsAsClient reports whether the file is recognised only because it quotes an error of some system. The kubelet's log
// does that with "etcdserver: request timed out".
func (f file) beginsAsClient() bool {
	isServer := func(a *decode.Choice) bool { return a != nil && !decode.TraitsOf(a).Quoted }
	for _, p := range f.parts {
		if isServer(f.adapterOf(p)) {
			return false
		}
	}
	return f.err == nil && (len(f.parts) > 0 || f.adapter != nil) && !isServer(f.adapter) && f.kind().Recognised()
}

// isOfClient is [file.beginsAsClient] for the whole file, which it reads.
func (f file) isOfClient() bool {
	if !f.beginsAsClient() {
		return false
	}
	src, err := f.Open(0)
	if err != nil {
		return false // its trace reports the error
	}
	defer src.Close()
	a, passed := recogniseWell(src)
	return a == nil && passed.tooLong == 0 && src.Err() == nil
}
