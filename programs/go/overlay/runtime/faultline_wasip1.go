package runtime

import "unsafe"

var faultlineSwitches uint32

// WebAssembly has no monitor thread, so Go polls only when no goroutine can run. A goroutine that yields in a loop
// would then keep those that wait for the disk or the network from ever running.
func faultlinePoll() {
	faultlineSwitches++
	if faultlineSwitches%64 == 0 && netpollinited() && netpollAnyWaiters() {
		ready, delta := netpoll(0)
		injectglist(&ready)
		netpollAdjustWaiters(delta)
	}
}

// Mappings lie outside the heap, where their unused pages cost no real memory and do not delay the garbage collector.
//
//go:linkname faultlineReserve syscall.faultlineReserve
func faultlineReserve(length uintptr) (start unsafe.Pointer) {
	systemstack(func() {
		lock(&memlock)
		start = memAlloc(length)
		unlock(&memlock)
	})
	return start
}

//go:linkname faultlineSleep sync.faultlineSleep
func faultlineSleep(nanoseconds int64) {
	timeSleep(nanoseconds)
}
