package net

import (
	"context"
	"net/netip"
	"os"
	"syscall"
	"time"
)

//go:wasmimport faultline listen
func faultlineListen(ip string, port int32, fd *int32) syscall.Errno

//go:wasmimport faultline connect
func faultlineConnect(ip string, port int32, fd *int32) syscall.Errno

// This returns EINPROGRESS during the handshake, and then its result.
//
//go:wasmimport faultline check_handshake
func faultlineCheckHandshake(fd int32) syscall.Errno

//go:wasmimport faultline accept
func faultlineAccept(fd int32, accepted *int32) syscall.Errno

//go:wasmimport faultline address
func faultlineAddress(fd int32, ofPeer bool, start *byte, length *uint32) syscall.Errno

//go:wasmimport faultline resolve
func faultlineResolve(name string, start *byte, length *uint32) syscall.Errno

//go:wasmimport faultline set_option
func faultlineSetOption(fd int32, name string, value int64) syscall.Errno

// The function that a program gives to set options on the raw socket is not called, because there is no raw socket.
func socket(ctx context.Context, net string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	if family == syscall.AF_UNIX {
		// Go serves these in the program's own memory.
		return stock_socket(ctx, net, family, sotype, proto, ipv6only, laddr, raddr, control)
	}
	if sotype != syscall.SOCK_STREAM {
		return nil, os.NewSyscallError("socket", syscall.EPROTONOSUPPORT)
	}
	var number int32
	if raddr == nil {
		local := laddr.(*TCPAddr)
		if errno := faultlineListen(ipEmptyString(local.IP), int32(local.Port), &number); errno != 0 {
			return nil, os.NewSyscallError("bind", errno)
		}
		fd := faultlineOpen(net, number)
		fd.setAddr(fd.faultlineAddr(false), nil)
		return fd, nil
	}
	peer := raddr.(*TCPAddr)
	if errno := faultlineConnect(ipEmptyString(peer.IP), int32(peer.Port), &number); errno != 0 {
		return nil, os.NewSyscallError("connect", errno)
	}
	fd := faultlineOpen(net, number)
	if err := fd.faultlineAwaitHandshake(ctx); err != nil {
		fd.Close()
		return nil, err
	}
	fd.setAddr(fd.faultlineAddr(false), fd.faultlineAddr(true))
	return fd, nil
}

func faultlineOpen(net string, number int32) *netFD {
	fd := newFD(net, int(number))
	// The poller for WASI accepts every descriptor.
	_ = fd.init()
	return fd
}

func (fd *netFD) faultlineAwaitHandshake(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { fd.pfd.SetWriteDeadline(aLongTimeAgo) })
	var errno syscall.Errno
	err := fd.pfd.RawWrite(func(number uintptr) bool {
		errno = faultlineCheckHandshake(int32(number))
		return errno != syscall.EINPROGRESS
	})
	if !stop() {
		return mapErr(ctx.Err())
	}
	if errno != 0 {
		return os.NewSyscallError("connect", errno)
	}
	return err
}

func (fd *netFD) faultlineAddr(ofPeer bool) Addr {
	var text [64]byte
	length := uint32(len(text))
	faultlineAddress(int32(fd.pfd.Sysfd), ofPeer, &text[0], &length)
	return TCPAddrFromAddrPort(netip.MustParseAddrPort(string(text[:length])))
}

func (fd *netFD) accept() (*netFD, error) {
	if fd.fakeNetFD != nil {
		return fd.stock_accept()
	}
	var number int32
	err := fd.pfd.RawRead(func(listener uintptr) bool { return faultlineAccept(int32(listener), &number) == 0 })
	if err != nil {
		return nil, err
	}
	accepted := faultlineOpen(fd.net, number)
	accepted.setAddr(accepted.faultlineAddr(false), accepted.faultlineAddr(true))
	return accepted, nil
}

func (r *Resolver) lookupHost(_ context.Context, host string) ([]string, error) {
	var text [64]byte
	length := uint32(len(text))
	if faultlineResolve(host, &text[0], &length) != 0 {
		return nil, newDNSError(errNoSuchHost, host, "")
	}
	return []string{string(text[:length])}, nil
}

func (r *Resolver) lookupIP(ctx context.Context, _, host string) ([]IPAddr, error) {
	found, err := r.lookupHost(ctx, host)
	if err != nil {
		return nil, err
	}
	return []IPAddr{{IP: ParseIP(found[0])}}, nil
}

// The callers look for the index in the table themselves.
func interfaceTable(int) ([]Interface, error) {
	return []Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagRunning | FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagRunning},
	}, nil
}

func interfaceAddrTable(only *Interface) (addresses []Addr, _ error) {
	own, _ := os.Hostname()
	for index, name := range []string{"localhost", own} {
		found, err := DefaultResolver.lookupHost(context.Background(), name)
		if err == nil && (only == nil || only.Index == index+1) {
			addresses = append(addresses, &IPNet{IP: ParseIP(found[0]), Mask: CIDRMask(8, 32)})
		}
	}
	return addresses, nil
}

func (fd *netFD) faultlineSet(name string, value int64) error {
	if fd.fakeNetFD != nil {
		return nil
	}
	return fd.pfd.RawControl(func(number uintptr) { faultlineSetOption(int32(number), name, value) })
}

// In the settings of keep-alive, zero asks for Go's default, and a negative value changes nothing.
func (fd *netFD) faultlineSetProbes(name string, value, usual int64) error {
	if value < 0 {
		return nil
	}
	if value == 0 {
		value = usual
	}
	return fd.faultlineSet(name, value)
}

func setKeepAlive(fd *netFD, isOn bool) error {
	if isOn {
		return fd.faultlineSet("keepAlive", 1)
	}
	return fd.faultlineSet("keepAlive", 0)
}

func setKeepAliveIdle(fd *netFD, idle time.Duration) error {
	return fd.faultlineSetProbes("idle", int64(idle), int64(defaultTCPKeepAliveIdle))
}

func setKeepAliveInterval(fd *netFD, interval time.Duration) error {
	return fd.faultlineSetProbes("interval", int64(interval), int64(defaultTCPKeepAliveInterval))
}

func setKeepAliveCount(fd *netFD, count int) error {
	return fd.faultlineSetProbes("count", int64(count), defaultTCPKeepAliveCount)
}

func setLinger(fd *netFD, seconds int) error {
	return fd.faultlineSet("linger", int64(seconds))
}

// The simulated TCP never delays small writes, and sizes its buffers itself.
func setNoDelay(*netFD, bool) error    { return nil }
func setReadBuffer(*netFD, int) error  { return nil }
func setWriteBuffer(*netFD, int) error { return nil }
