package source

import (
	"fmt"
	"math/rand"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEmptyLineEndsValue(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		lines := []string{"sasl.mechanism=PLAIN ", `sasl.jaas.config=x required \`, ` username="u" password="p"; \`, "", "security.protocol=SASL_SSL "}
		a, err := accessBy(t, strings.Join(lines, end))
		require.NoError(t, err)
		require.NotNil(t, a.tls)
		require.Equal(t, "p", a.password)
	}
}

func TestMalformedEscape(t *testing.T) {
	_, err := accessBy(t, "# Windows\n\nssl.truststore.location=C:\\users\\hunter2")
	require.ErrorContains(t, err, `client.properties:3: \u needs four`)
	require.NotContains(t, err.Error(), "hunter2")
}

// TestPropertiesAgainstJava has java.util.Properties read generated files.
func TestPropertiesAgainstJava(t *testing.T) {
	if _, err := exec.LookPath("javac"); err != nil || testing.Short() {
		t.Skip("it needs a JDK, and is left out of the short tests")
	}
	pieces := []string{
		"a", "b.c", "n", "t", "u", "00e4", "=", ":", " ", "\t", "\f", "\v", "#", "!", `\`, `\`, `\\`, "\n", "\n", "\r", "\r\n", "\\\n", "\\\r\n",
		`\u0041`, `\ud83d\ude00`, "\xe4", `"`,
	}
	random := rand.New(rand.NewSource(1))
	files := make([]string, 50_000)
	var input strings.Builder
	for i := range files {
		for range random.Intn(24) {
			files[i] += pieces[random.Intn(len(pieces))]
		}
		fmt.Fprintf(&input, "%x\n", files[i])
	}
	java := exec.Command("java", "-XX:TieredStopAtLevel=1", "testdata/Load.java")
	java.Stdin = strings.NewReader(input.String())
	output, err := java.Output()
	require.NoError(t, err)
	answers := strings.Split(string(output), "\n")
	require.Len(t, answers, len(files)+1)
	for i, file := range files {
		values, err := parseProperties(file)
		var got, want []string
		if err != nil {
			got = []string{"refused"}
		}
		for key, value := range values {
			if key != "" {
				got = append(got, fmt.Sprintf("%x=%x", key, value))
			}
		}
		for _, entry := range strings.Fields(answers[i]) {
			if entry[0] != '=' { // Java makes an empty key of a lone backslash at the end, and nobody asks for that key
				want = append(want, entry)
			}
		}
		require.ElementsMatch(t, want, got, "%q", file)
	}
}

func FuzzProperties(f *testing.F) {
	f.Add("a\\ b : c\\u00e4\\\n d\n#e\\\nsasl.password=\\")
	f.Fuzz(func(t *testing.T, text string) {
		// Nothing before an empty line can swallow the key after it.
		if values, err := parseProperties(text + "\n\n\nsecurity.protocol=SSL"); err == nil {
			require.Equal(t, "SSL", values["security.protocol"])
		}
	})
}
