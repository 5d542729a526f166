package jsonline

// Slowly runs f while no line is read by a template.
func Slowly(f func()) {
	ignoreTemplates = true
	defer func() { ignoreTemplates = false }()
	f()
}
