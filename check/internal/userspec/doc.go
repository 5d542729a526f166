// Package userspec makes an adapter from a user's TLA+ specification.
package userspec
