package ask

import "time"

func init() { Beat = 5 * time.Millisecond }
