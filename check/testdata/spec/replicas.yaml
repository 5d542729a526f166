spec: Replicas.tla
network: net
event: $event
kind: $kind
shows:
  - term[$server] = $term
  - Len(log[$server]) = $entries
messages:
  ask vote copy ack: m.kind = $kind /\ m.from = $peer /\ m.to = $server /\ m.term = $of /\ m.index = $index
steps:
  campaign: Campaign($server)
  ask: Ask($server, $peer)
  lead: Lead($server)
  write: Write($server)
  copy: Copy($server, $peer, $entries)
  commit: Commit($server)
  receive: Receive(m)
