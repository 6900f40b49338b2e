package signal

import (
	"syscall"
	"time"
)

var faultlineWanted, faultlineIgnored [256]bool

// The only signals are those that the program sends to itself.
func init() {
	syscall.FaultlineSignal = func(signal syscall.Signal) bool {
		isHandled := faultlineWanted[signal] || faultlineIgnored[signal]
		process(signal)
		return isHandled
	}
}

// Go's own loop never blocks on WASI. This one keeps a timer, so that waiting for a signal is no deadlock.
func loop() {
	for {
		time.Sleep(time.Hour)
	}
}

func enableSignal(signal int) {
	faultlineWanted[signal] = true
	faultlineIgnored[signal] = false
}

func disableSignal(signal int) {
	faultlineWanted[signal] = false
}

func ignoreSignal(signal int) {
	faultlineWanted[signal] = false
	faultlineIgnored[signal] = true
}

func signalIgnored(signal int) bool {
	return faultlineIgnored[signal]
}
