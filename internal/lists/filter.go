package lists

// Filter returns the values that pass a test, in a new slice. It is nil if none does.
func Filter[T any](values []T, passes func(T) bool) (passed []T) {
	for _, v := range values {
		if passes(v) {
			passed = append(passed, v)
		}
	}
	return passed
}

// Map returns what a function makes of each value.
func Map[T, U any](values []T, convert func(T) U) []U {
	converted := make([]U, len(values))
	for k, v := range values {
		converted[k] = convert(v)
	}
	return converted
}
