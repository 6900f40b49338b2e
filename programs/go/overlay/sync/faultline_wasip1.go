package sync

import _ "unsafe" // for go:linkname

//go:wasmimport faultline choose_pause
func faultlineChoosePause(function, block uint32) (nanoseconds uint32)

//go:linkname faultlineSleep
func faultlineSleep(nanoseconds int64)

// Now and then, a goroutine loses its processor before it takes a lock. The seed says where, and for how long.
func faultlinePause(caller uintptr) {
	if pause := faultlineChoosePause(uint32(caller>>16), uint32(caller&0xffff)); pause > 0 {
		faultlineSleep(int64(pause))
	}
}
