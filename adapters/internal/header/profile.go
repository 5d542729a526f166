package header

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/oldnames"
	"github.com/tracecheck/tracecheck/spec"
)

// Presets are the profiles that a header may name.
var Presets = map[string]spec.Profile{
	"raft":  {Name: "raft", SelfVoteOnTimeout: true, SendsAfterStepDown: true},
	"paper": {Name: "paper", CommitMayFall: true},
	"etcd-raft": {Name: "etcd-raft", SelfVoteOnTimeout: true, AsksBeforeVoting: true, SelfAck: true, ConfigOnApply: true,
		BootstrapTerm: 1, RolesAnnounced: true, WholeRequests: true},
	"hashicorp": {Name: "hashicorp", SelfVoteOnTimeout: true, BootstrapTerm: 1, AppliesCommandsOnly: true,
		SendsAfterStepDown: true, AsksBeforeVoting: true, StoresTermFirst: true, CountsByFormerConfig: true, BareHeartbeats: true, CommitsPastRequest: true},
	"ccf": {Name: "ccf", SelfVoteOnTimeout: true, UncheckedConfigs: true, SignedCommits: true, BootstrapTerm: 2,
		ReplyInRequestTerm: true, VoteAnswersUnsent: true, RolesAnnounced: true},
}

// DefaultProfile is the preset of a trace that names none.
const DefaultProfile = "raft"

// readProfile reads the name of a preset, or an object that says where the implementation differs from the preset that it names.
func (l *Line) readProfile(v gjson.Result) {
	name := cmp.Or(v.Str, DefaultProfile)
	if own := v.Get("name"); own.Type == gjson.String {
		name = own.Str
	}
	preset, isPreset := Presets[name]
	if !isPreset {
		preset = Presets[DefaultProfile]
		preset.Name = name
	}
	l.Profile, l.Flags, l.IsKRaft = preset, map[string]bool{}, name == "kraft"
	if v.Type != gjson.String {
		l.object("profile", v, l.readProfileKey)
	} else if !isPreset && !l.IsKRaft {
		l.unknownWord("profile", v, slices.Sorted(maps.Keys(Presets)))
	}
}

func (l *Line) readProfileKey(key string, v gjson.Result) {
	flag := slices.IndexFunc(spec.ProfileKeys, func(k spec.ProfileKey) bool { return k.Name == key })
	switch {
	case flag >= 0:
		l.Flags[key] = l.truth(key, v)
		*spec.ProfileKeys[flag].Field(&l.Profile) = l.Flags[key]
	case key == "name":
		if v.Type != gjson.String {
			l.wrong(key, v, "a string")
		}
	case key == "bootstrapTerm":
		term, err := strconv.ParseUint(v.Raw, 10, 64)
		if err != nil {
			l.wrong(key, v, "a whole number from 0 to 2^64-1")
		}
		l.Profile.BootstrapTerm = term
	case slices.Contains(oldnames.ProfileKeys, key):
		l.truth(key, v)
	default:
		l.unknown(key, profileKeys())
	}
}

// Override gives a profile the flags that the header writes out.
func (h *Header) Override(p *spec.Profile) {
	for _, k := range spec.ProfileKeys {
		if is, isSet := h.Flags[k.Name]; isSet {
			*k.Field(p) = is
		}
	}
}

func profileKeys() []string {
	keys := []string{"name", "bootstrapTerm"}
	for _, k := range spec.ProfileKeys {
		keys = append(keys, k.Name)
	}
	return keys
}
