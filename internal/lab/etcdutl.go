package lab

import "path/filepath"

// Etcdutl installs etcd's tool for files, of a release from 3.6 on, and returns the path of the program.
func Etcdutl(version string) (string, error) {
	s := &System{Name: "etcdutl", Version: version, tool: goProgram("etcdutl", "go.etcd.io/etcd/etcdutl/v3", version)}
	folder, err := s.Install()
	return filepath.Join(folder, "bin", "etcdutl"), err
}
