// Package find finds the logs and Kafka's disks in finished files.
package find
