package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClusterOfAFileAndItsFolder(t *testing.T) {
	folder := t.TempDir()
	t.Chdir(folder)
	require.NoError(t, os.WriteFile("n1.log", nil, 0o600))

	args, err := withClusters(nil, map[string]string{"./n1.log": "c", folder: "c"})
	require.NoError(t, err)
	require.Contains(t, args, folder)

	args, err = withClusters([]string{"n1.log"}, map[string]string{folder: "c"})
	require.NoError(t, err)
	require.Equal(t, []string{"n1.log"}, args, "beside an argument, the folder only names its cluster")
}
