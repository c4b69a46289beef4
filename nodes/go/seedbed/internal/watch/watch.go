// Package watch lets seedbedtest add records to those of a node, without a public method for that.
package watch

// Node is set by the package seedbed. It makes node, a *seedbed.Node, call poll regularly and
// before the node ends, and send each record that poll returns. Poll returns nil if it has none,
// and may be called from any goroutine.
var Node func(node any, poll func() map[string]any)
