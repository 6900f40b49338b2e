package poll

import "syscall"

func init() {
	serverInit.Do(runtime_pollServerInit)
	// The poller takes a ticket for a descriptor, which becomes readable when its call has a result.
	syscall.FaultlineWait = func(ticket int32) {
		descriptor, _ := runtime_pollOpen(uintptr(ticket))
		runtime_pollWait(descriptor, 'r')
		runtime_pollUnblock(descriptor)
		runtime_pollClose(descriptor)
	}
}
