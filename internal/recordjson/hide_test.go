package recordjson

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec/metadata"
)

func TestHide(t *testing.T) {
	for line, want := range map[string]string{
		`{"type":"CONFIG_RECORD","data":{"name":"a","value":"b\\"}}`:                        `{"type":"CONFIG_RECORD","data":{"name":"a","value":"(hidden)"}}`,
		`{"type":"CONFIG_RECORD","data":{"name":"a","value":null}}`:                         `{"type":"CONFIG_RECORD","data":{"name":"a","value":null}}`,
		`{"type":"CONFIG_RECORD","data":{"name":"a","value":"cut of`:                        `{"type":"CONFIG_RECORD","data":{"name":"a","value":"(hidden)"`,
		`{"type":"USER_SCRAM_CREDENTIAL_RECORD","data":{"salt":"c2E=","serverKey":"a2U="}}`: `{"type":"USER_SCRAM_CREDENTIAL_RECORD","data":{"salt":"(hidden)","serverKey":"(hidden)"}}`,
		`{"type":"DELEGATION_TOKEN_RECORD","data":{"owner":"User:ann","tokenId":"a"}}`:      `{"type":"DELEGATION_TOKEN_RECORD","data":{"owner":"User:ann","tokenId":"(hidden)"}}`,
		`{"event":"Apply","value":"x"}`:                                                     `{"event":"Apply","value":"x"}`,
	} {
		require.Equal(t, want, string(Hide([]byte(line))))
	}
}

// FuzzRead: no record makes the reader or the image panic.
func FuzzRead(f *testing.F) {
	f.Add(uint8(metadata.PartitionChange), `{"topicId":"EsUA7Qt4eRBftGrw8kaAhw","partitionId":0,"isr":[2],"leader":2,"directories":[]}`)
	f.Add(uint8(metadata.Quota), `{"entity":[{"entityType":"user","entityName":null}],"key":"k","value":1.5,"remove":false}`)
	f.Add(uint8(metadata.RegisterBroker), `{"brokerId":1,"features":[{"name":"metadata.version","maxSupportedVersion":7}],"fenced":false}`)
	f.Fuzz(func(_ *testing.T, kind uint8, data string) {
		image := metadata.New(true)
		apply := func(t metadata.Type, data string) {
			r := &metadata.Record{Type: t, Leader: metadata.Same}
			Read(r, gjson.Parse(data))
			image.Apply(r, 1)
			image.EndBatch()
		}
		apply(metadata.FeatureLevel, `{"name":"metadata.version","featureLevel":27}`)
		apply(metadata.Topic, `{"name":"orders","topicId":"EsUA7Qt4eRBftGrw8kaAhw"}`)
		apply(metadata.Partition, `{"topicId":"EsUA7Qt4eRBftGrw8kaAhw","partitionId":0,"replicas":[1,2],"isr":[1],"leader":1}`)
		apply(metadata.Type(kind), data)
	})
}
