package recordjson

import (
	"bytes"
	"regexp"
)

// secret matches the value of a configuration, a part of a credential, or the id of a delegation token. The line may be cut off inside it.
var secret = regexp.MustCompile(`("(?:value|salt|saltedPassword|storedKey|serverKey|tokenId)": ?)"(?:[^"\\]|\\.?)*"?`)

// Hide returns a line without the secrets of its metadata record. It returns any other line as it is.
func Hide(line []byte) []byte {
	for _, recordType := range []string{`CONFIG_RECORD"`, `SCRAM_CREDENTIAL_RECORD"`, `DELEGATION_TOKEN_RECORD"`} {
		if bytes.Contains(line, []byte(recordType)) {
			return secret.ReplaceAll(line, []byte(`$1"(hidden)"`))
		}
	}
	return line
}
