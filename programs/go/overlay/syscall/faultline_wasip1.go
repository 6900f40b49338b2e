package syscall

import "unsafe"

// These have the values of Linux.
const (
	LOCK_SH = 1
	LOCK_EX = 2
	LOCK_NB = 4
	LOCK_UN = 8

	PROT_NONE  = 0
	PROT_READ  = 1
	PROT_WRITE = 2
	PROT_EXEC  = 4

	MAP_FILE      = 0
	MAP_SHARED    = 1
	MAP_PRIVATE   = 2
	MAP_ANON      = 0x20
	MAP_ANONYMOUS = MAP_ANON
	MAP_NORESERVE = 0x4000
	MAP_POPULATE  = 0x8000

	MADV_NORMAL     = 0
	MADV_RANDOM     = 1
	MADV_SEQUENTIAL = 2
	MADV_WILLNEED   = 3
	MADV_DONTNEED   = 4

	MS_ASYNC      = 1
	MS_INVALIDATE = 2
	MS_SYNC       = 4

	SYS_MADVISE = 28

	SOL_SOCKET   = 1
	SO_REUSEADDR = 2
	SO_KEEPALIVE = 9
	TCP_NODELAY  = 1

	faultlineOFDSetLock     = 37
	faultlineOFDSetLockWait = 38
	// This bit tells the simulator that a lock is one of fcntl(2).
	faultlineRecordLock = 16
)

const (
	O_DSYNC     = O_SYNC
	EWOULDBLOCK = EAGAIN
)

// The packages internal/poll and os/signal set these. They import this package, so it cannot call them.
var (
	FaultlineWait   func(ticket int32)
	FaultlineSignal func(Signal) (isHandled bool)
)

const faultlineFirstTicket = 1 << 30

var faultlineCalls uint32

// FaultlineCall blocks only the calling goroutine. The simulator answers EINPROGRESS, and has the result when the call
// is repeated with the same ticket. It keeps no address meanwhile, because the goroutine's stack may move.
func FaultlineCall(attempt func(ticket int32) Errno) Errno {
	if FaultlineWait == nil {
		return attempt(0)
	}
	faultlineCalls++
	ticket := int32(faultlineFirstTicket + faultlineCalls%faultlineFirstTicket)
	for {
		if errno := attempt(ticket); errno != EINPROGRESS {
			return errno
		}
		FaultlineWait(ticket)
	}
}

// WASI's reads and writes take addresses as numbers, which Go does not update when it moves a stack. These take pointers.
//
//go:wasmimport faultline read
//go:noescape
func faultlineRead(ticket, fd int32, start *byte, length uint32, offset int64, done *uint32) Errno

//go:wasmimport faultline write
//go:noescape
func faultlineWrite(ticket, fd int32, start *byte, length uint32, offset int64, done *uint32) Errno

const faultlineNoOffset = -1

func faultlineTransfer(writes bool, fd int, b []byte, offset int64) (int, error) {
	var done uint32
	errno := FaultlineCall(func(ticket int32) Errno {
		if writes {
			return faultlineWrite(ticket, int32(fd), unsafe.SliceData(b), uint32(len(b)), offset, &done)
		}
		return faultlineRead(ticket, int32(fd), unsafe.SliceData(b), uint32(len(b)), offset, &done)
	})
	return int(done), errnoErr(errno)
}

func Read(fd int, b []byte) (int, error) {
	return faultlineTransfer(false, fd, b, faultlineNoOffset)
}

func Write(fd int, b []byte) (int, error) {
	return faultlineTransfer(true, fd, b, faultlineNoOffset)
}

func Pread(fd int, b []byte, offset int64) (int, error) {
	if offset < 0 {
		return 0, EINVAL
	}
	return faultlineTransfer(false, fd, b, offset)
}

func Pwrite(fd int, b []byte, offset int64) (int, error) {
	if offset < 0 {
		return 0, EINVAL
	}
	return faultlineTransfer(true, fd, b, offset)
}

//go:wasmimport faultline fd_datasync
func faultlineDatasync(ticket, fd int32) Errno

func Fdatasync(fd int) error {
	return errnoErr(FaultlineCall(func(ticket int32) Errno { return faultlineDatasync(ticket, int32(fd)) }))
}

//go:wasmimport faultline fd_allocate
func faultlineAllocate(ticket, fd int32, offset, length int64) Errno

func Fallocate(fd int, mode uint32, offset, length int64) error {
	if mode != 0 {
		return ENOTSUP
	}
	return errnoErr(FaultlineCall(func(ticket int32) Errno { return faultlineAllocate(ticket, int32(fd), offset, length) }))
}

//go:wasmimport faultline lock
func faultlineLock(ticket, fd, how int32, belongsToProcess bool) Errno

func Flock(fd, how int) error {
	return errnoErr(FaultlineCall(func(ticket int32) Errno { return faultlineLock(ticket, int32(fd), int32(how), false) }))
}

type Flock_t struct {
	Type   int16
	Whence int16
	Start  int64
	Len    int64
	Pid    int32
}

// FcntlFlock takes and releases locks on whole files only.
func FcntlFlock(fd uintptr, command int, lock *Flock_t) error {
	if lock.Whence != 0 || lock.Start != 0 || lock.Len != 0 {
		return ENOTSUP
	}
	how := map[int16]int32{F_RDLCK: LOCK_SH, F_WRLCK: LOCK_EX, F_UNLCK: LOCK_UN}[lock.Type] | faultlineRecordLock
	switch command {
	case F_SETLK, faultlineOFDSetLock:
		how |= LOCK_NB
	case F_SETLKW, faultlineOFDSetLockWait:
	default:
		return ENOTSUP
	}
	belongsToProcess := command == F_SETLK || command == F_SETLKW
	return errnoErr(FaultlineCall(func(ticket int32) Errno { return faultlineLock(ticket, int32(fd), how, belongsToProcess) }))
}

//go:linkname faultlineReserve
func faultlineReserve(length uintptr) unsafe.Pointer

// This returns how much memory a mapping gets, which may be less than its length.
//
//go:wasmimport faultline measure_mapping
func faultlineMeasureMapping(length int64) uint32

//go:wasmimport faultline map
func faultlineMap(ticket, fd int32, start unsafe.Pointer, offset, length int64, isWritable bool) Errno

//go:wasmimport faultline unmap
func faultlineUnmap(start unsafe.Pointer) Errno

var (
	// The size of the memory of each mapping; 0 for an anonymous one, which lies on the heap.
	faultlineMapped = map[unsafe.Pointer]uint32{}
	// The memory of earlier mappings, by its size. The simulator has cleared it.
	faultlineUnmapped = map[uint32][]unsafe.Pointer{}
)

// Mmap returns memory into which the simulator copies the file, and every later change of it.
func Mmap(fd int, offset int64, length, protection, flags int) ([]byte, error) {
	if length <= 0 {
		return nil, EINVAL
	}
	if flags&MAP_ANON != 0 {
		data := make([]byte, length)
		faultlineMapped[unsafe.Pointer(&data[0])] = 0
		return data, nil
	}
	size := faultlineMeasureMapping(int64(length))
	var start unsafe.Pointer
	if free := faultlineUnmapped[size]; len(free) > 0 {
		start = free[0]
		faultlineUnmapped[size] = free[1:]
	} else if start = faultlineReserve(uintptr(size)); start == nil {
		return nil, ENOMEM
	}
	errno := FaultlineCall(func(ticket int32) Errno {
		return faultlineMap(ticket, int32(fd), start, offset, int64(length), protection&PROT_WRITE != 0)
	})
	if errno != 0 {
		faultlineUnmapped[size] = append(faultlineUnmapped[size], start)
		return nil, errno
	}
	faultlineMapped[start] = size
	return unsafe.Slice((*byte)(start), min(length, int(size))), nil
}

func Munmap(data []byte) error {
	start := unsafe.Pointer(unsafe.SliceData(data))
	size, isMapped := faultlineMapped[start]
	if !isMapped {
		return EINVAL
	}
	delete(faultlineMapped, start)
	if size > 0 {
		faultlineUnmap(start)
		faultlineUnmapped[size] = append(faultlineUnmapped[size], start)
	}
	return nil
}

// Mappings are always in memory, so advice and pinning change nothing.
func Madvise([]byte, int) error { return nil }
func Mlock([]byte) error        { return nil }
func Munlock([]byte) error      { return nil }

func Syscall(trap, a1, a2, a3 uintptr) (uintptr, uintptr, Errno) {
	if trap == SYS_MADVISE {
		return 0, 0, 0
	}
	return stock_Syscall(trap, a1, a2, a3)
}

// UnixRights lets the clients of systemd's journal compile. No other process could receive the descriptors.
func UnixRights(...int) []byte { return nil }

//go:wasmimport faultline process_id
func faultlineProcessID() int32

// Getpid is a constant in Go's own port, so a server would take the pid file of its last start for that of a living rival.
func Getpid() int { return int(faultlineProcessID()) }

func Kill(pid int, signal Signal) error {
	isOwn := pid <= 0 || pid == Getpid()
	if isOwn && (signal == 0 || signal != SIGKILL && FaultlineSignal != nil && FaultlineSignal(signal)) {
		return nil
	}
	return stock_Kill(pid, signal)
}

//go:wasmimport faultline host_name
//go:noescape
func faultlineHostName(start *byte, length *uint32) Errno

func Sysctl(key string) (string, error) {
	if key != "kern.hostname" {
		return stock_Sysctl(key)
	}
	var name [256]byte
	length := uint32(len(name))
	errno := faultlineHostName(&name[0], &length)
	return string(name[:length]), errnoErr(errno)
}
