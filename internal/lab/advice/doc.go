// Package advice tests `tracecheck survivors` by following its advice on real clusters.
//
// A cluster of each system lives through one history, and its disks are put on a shelf at several moments. Each bad state
// takes disks from the shelf and damages some. The test runs survivors on them, carries out the printed steps in the worst
// order that they allow, and counts the acknowledged writes that are left. If any are lost, it tries every other way to make
// a new cluster, none of which may keep more. Some states are chosen, and the others are made from a seed.
package advice
