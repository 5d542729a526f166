// Package roster says which logs are one server, which servers are one cluster, and how their clocks differ.
package roster
