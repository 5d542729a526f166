// Package lists has the operations on slices and maps that the standard library lacks.
package lists

import "slices"

// GroupBy divides values by a key. The groups are in the order of their first values.
func GroupBy[T any, K comparable](values []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	for _, v := range values {
		k := key(v)
		if _, known := index[k]; !known {
			index[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], v)
	}
	return groups
}

// AppendLatest appends to a list, and drops its oldest item if it has the most already.
func AppendLatest[T any](list []T, item T, most int) []T {
	if len(list) >= most {
		list = slices.Delete(list, 0, 1)
	}
	return append(list, item)
}

// NonNil replaces nil by an empty slice, for where nil would mean that something is absent.
func NonNil[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// With sets a key of a map, which it makes if it is nil, and returns that map.
func With[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	if m == nil {
		m = make(map[K]V)
	}
	m[key] = value
	return m
}
