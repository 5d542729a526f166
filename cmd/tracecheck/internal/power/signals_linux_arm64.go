package power

// restartInterruptedCalls can do nothing here, because this kernel decides about EINTR before a tracer sees the signal.
func restartInterruptedCalls(int) {}

// callsOfTracers need no watching, since we are in no tracer's way.
var callsOfTracers []call
